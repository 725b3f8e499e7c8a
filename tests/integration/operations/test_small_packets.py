"""A line that drops large packets: the job leaves, both sites say why, and the manual's remedy brings the site back."""
import os
import pathlib
import random
import re
import shutil
import sys
import unittest

import support  # noqa: F401
from linked_sites import Machines
from sites import wait_until

MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs/operators/links.md"


class ALineThatDropsLargePackets(unittest.TestCase):
    def setUp(self):
        self.machines = machines = Machines()
        self.addCleanup(machines.close)
        self.home, self.far = machines.site("home"), machines.site("far")
        self.home.know(self.far)
        self.far.know(self.home)
        for name in "home", "far":  # else a filter sees many packets as one large one
            machines.run(name, "ip", "link", "set", "eth0", "gso_max_segs", "1")
        machines.federation.start()

    def drop_large_packets_to(self, name):
        self.machines.run(name, "nft", "add table ip t; add chain ip t in { type filter hook input priority 0; }; "
                          "add rule ip t in iifname eth0 meta length > 1400 drop")

    def lower_mtu_as_the_manual_says(self):
        command = re.search(r"^ip route replace .*", MANUAL.read_text(), re.MULTILINE)[0]
        route = f"{self.machines.network.address('far')} dev eth0"
        self.machines.run("home", *re.sub(r"[\d.]+ via [\d.]+", route, command).split())

    def test_is_named_and_avoided_until_it_is_repaired(self):
        self.assertEqual(self.home.hansa("site", "check", "far", "--short").returncode, 0)
        self.drop_large_packets_to("far")
        (self.machines.folder / "in.bin").write_bytes(random.Random(1).randbytes(300_000))
        script = "wc -c in.bin # " + "a script that fills several packets " * 100
        job = self.home.submit("--sites", "far", "--input", "in.bin", "--wrap", script, cwd=self.machines.folder)
        wait_until(lambda: self.home.job(job)["state"] == "CONFIGURING", "the host waits for the file")
        wait_until(lambda: self.home.job(job)["state"] == "PENDING", "the host gives the run back")
        wait_until(lambda: self.home.job(job)["reason"] == "FilesStalled(far)", "the job says why it waits")
        for site, other in (self.home, "far"), (self.far, "home"):
            wait_until(lambda: f"no files travel to or from {other}" in site.hansa("status").stdout, "status names it")
        check = self.home.hansa("site", "check", "far")
        self.assertEqual(check.returncode, 1)
        self.assertRegex(check.stdout, "files: .*MTU.*ip route replace")

        self.lower_mtu_as_the_manual_says()
        self.home.wait_for(job, "COMPLETED")
        self.assertIn("300000 in.bin", self.home.hansa("logs", job).stdout)
        check = self.home.hansa("site", "check", "far")
        self.assertEqual(check.returncode, 0, check.stdout)
        for site in self.home, self.far:
            self.assertNotIn("no files travel", site.hansa("status").stdout)
            self.assertEqual(site.log().count("event=files_stalled"), 1)


if __name__ == "__main__":
    if os.geteuid() != 0 or not shutil.which("nft"):
        print("skipped: needs root and nft")
        sys.exit(77)
    unittest.main(verbosity=2)
