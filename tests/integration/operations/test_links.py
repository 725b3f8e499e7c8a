"""Two sites that reach a third only through real proxies: joining, dead connections, caps, and the way by ssh -R."""
import json
import os
import pathlib
import random
import re
import shutil
import sys
import time
import unittest

import support  # noqa: F401
from linked_sites import Machines, peer_bytes, set_policy
from sites import wait_until

MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs/operators/links.md"
NESTED_MOUNTS = 'for at in "$0" "$0/inner"; do mkdir "$at" && mount --make-shared -t tmpfs none "$at"; done; exec "$@"'


class BehindProxies(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.machines = machines = Machines()
        cls.addClassCleanup(machines.close)
        cls.third = machines.network.address("third")
        settings = machines.folder / "tinyproxy.conf"
        settings.write_text(f"Port 3128\nListen {cls.third}\nBasicAuth ana secret\n")
        machines.serve("third", 3128, "tinyproxy", "-d", "-c", settings)
        machines.serve("third", 1080, "sh", "-c", f"microsocks -i {cls.third} -u ana -P se@cret 2>&1")
        cls.east = machines.site("east").start()
        cls.east.hansa("federation", "create", "east", check=True)
        cls.bank, cls.lab = (machines.site(name, listens=False) for name in ("bank", "lab"))
        cls.bank.inside += ["env", "-i", f"PATH={os.environ['PATH']}", f"HTTPS_PROXY=http://ana:secret@{cls.third}:3128/"]
        cls.bank.set("link", "proxy_from_environment = true")
        cls.lab.set("link", f'proxy = "socks5://ana:se%40cret@{cls.third}"')
        cls.bank.inside += ["unshare", "-m", "sh", "-c", NESTED_MOUNTS, str(machines.folder / "outer")]
        cls.bank.set("backend", "guest_disks = false")  # with one, the wrapper has mounts of its own
        machines.network.cut("bank", "lab")
        for site in (cls.bank, cls.lab):
            machines.network.cut(site.name, "east")
            joined = cls.join(site)
            assert joined.returncode == 0, joined.stderr
            site.sees(cls.east)
            cls.east.sees(site)

    @classmethod
    def join(cls, site):
        return site.start().hansa("join", cls.east.hansa("invite", "--site", site.name).stdout.strip())

    def send(self, origin, host, size):
        name = f"{self._testMethodName}-{origin.name}-{host.name}"
        (self.machines.folder / name).write_bytes(random.Random(name).randbytes(size))
        job = origin.submit("--sites", host.name, "--input", name, "--wrap", f"wc -c {name}; env", cwd=self.machines.folder)
        origin.wait_for(job, "COMPLETED")
        log = origin.hansa("logs", job).stdout
        self.assertIn(f"{size} {name}", log)
        self.assertNotIn("ana:se", log + host.log() + origin.log(), "a proxy's password stays secret")
        return job

    def test_files_pass_both_kinds_of_proxy(self):
        self.send(self.east, self.bank, 5_000_000)
        self.send(self.lab, self.east, 5_000_000)

    def test_a_shell_passes_a_proxy(self):
        job = self.east.submit("--sites", "bank", "--wrap", "sleep 300")
        self.addCleanup(self.east.hansa, "cancel", job)
        self.east.wait_for(job, "RUNNING")
        entered = self.east.hansa("shell", job, "cat", input="there and back")
        self.assertEqual(entered.stdout, "there and back", entered.stderr)

    def test_a_guests_network_unmounts_nothing_at_its_host(self):
        self.send(self.east, self.bank, 10)
        self.assertTrue("/outer/inner " in pathlib.Path(f"/proc/{self.bank.process.pid}/mounts").read_text())

    def test_a_missing_password_is_named(self):
        site = self.machines.site("late", listens=False)
        self.addCleanup(site.kill)
        site.set("link", f'proxy = "http://{self.third}:3128"')
        self.assertIn("wants a valid user and password", self.join(site).stderr)

    def test_a_connection_that_was_forgotten_beyond_the_proxy_is_made_anew(self):
        self.send(self.bank, self.east, 10)
        listed = self.machines.run("east", "ss", "-Htn", f"sport = {self.east.port + 1}")
        ports = ", ".join(re.findall(rf"{self.third}:(\d+)", listed))
        self.machines.run("third", "nft", "add table ip t; add chain ip t in { type filter hook input priority 0; }; "
                          f"add rule ip t in tcp dport {{ {ports} }} drop")
        self.addCleanup(self.machines.run, "third", "nft", "delete table ip t")
        self.east.wait_for(self.east.submit("--sites", "bank", "--wrap", "echo result"), "COMPLETED")
        self.assertRegex(self.east.log() + self.bank.log(), r"closed the bulk connection of \w+: it does not answer")

    def test_a_cap_holds_both_ways_and_bids_and_metrics_count_it(self):
        set_policy(self.east, '[[bandwidth.rule]]\nsites = "b*"\nmbit_s = 8\n')
        self.addCleanup(set_policy, self.east, "")
        for origin, host, direction in (self.east, self.bank, "sent"), (self.bank, self.east, "received"):
            before, begun = peer_bytes(self.east, direction, self.bank), time.monotonic()
            job = self.send(origin, host, 3_000_000)
            self.assertGreater(time.monotonic() - begun, 2)
            self.assertAlmostEqual(peer_bytes(self.east, direction, self.bank) - before, 3_000_000, delta=300_000)
            why = origin.hansa("why", job, "--json").stdout
            self.assertGreaterEqual(max(map(float, re.findall(r'"transfer(?:_s)?": ?([\d.]+)', why))), 3, why)

    def forward_as_the_manual_says(self, site):
        section = MANUAL.read_text().split("## Two sites that only dial out")[1].replace("third.example", self.third)
        server, keys, command = re.findall(r"```\w*\n(.*?)```", section, re.DOTALL)[:3]
        key, settings = self.machines.folder / "key", self.machines.folder / "sshd_config"
        self.machines.run("third", "ssh-keygen", "-qt", "ed25519", "-N", "", "-f", key)
        settings.write_text(f"{server}HostKey {key}\nAuthorizedKeysFile {key}.pub\nStrictModes no\nPidFile none\n")
        self.machines.serve("third", 22, "unshare", "-m", "sh", "-c",
                            f"mount -t tmpfs none /run && mkdir /run/sshd && exec /usr/sbin/sshd -D -f {settings}")
        site.stop()
        site.set("", keys)
        site.start()
        sign_in = f"-F none -i {key} -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile={key}.hosts"
        self.machines.spawn(site.name, "bash", "-c", command.replace("ssh ", f"ssh {sign_in} "))

    def test_the_missing_link_is_named_until_ssh_makes_it(self):
        wait_until(lambda: re.search(r"lab +no link", self.bank.hansa("capacity").stdout), "capacity names it")
        self.assertRegex(self.bank.hansa("status").stdout, "no link to lab.*both sites only dial out")
        self.assertIn("both sites only dial out", self.bank.hansa("site", "check", "lab").stdout)
        job = self.bank.submit("--sites", "lab", "--wrap", "echo through")
        wait_until(lambda: "NoLink(lab)" in self.bank.hansa("queue").stdout, "the queue names it")
        self.assertIn("both sites only dial out", self.bank.hansa("logs", job).stderr)
        self.assertIn("both sites only dial out", self.bank.hansa("shell", job, "true").stderr)
        self.forward_as_the_manual_says(self.lab)
        self.bank.wait_for(job, "COMPLETED")
        self.assertIn("through", self.bank.hansa("logs", job).stdout)
        problems = json.loads(self.bank.hansa("status", "--json").stdout)["problems"]
        self.assertNotIn("both_only_dial", [problem["code"] for problem in problems])


if __name__ == "__main__":
    if os.geteuid() != 0 or not all(map(shutil.which, ("tinyproxy", "microsocks", "nft", "sshd"))):
        print("skipped: needs root, tinyproxy, microsocks, nft and sshd")
        sys.exit(77)
    unittest.main(verbosity=2)
