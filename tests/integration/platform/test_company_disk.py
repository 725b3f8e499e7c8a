"""An organisation that takes all the disk that it can leaves room for the next one."""
import os
import random
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite, refusal
from person import needs_root
from sites import wait_until

MIB = 1 << 20
RANDOM = random.Random(8)


class Greedy(PlatformSite):
    def folder_with(self, content):
        folder = tempfile.mkdtemp(dir=self.sites.folder)
        Path(folder, "data").write_bytes(content)
        return folder

    def command(self, who, *words):
        done = who.hansa(*words, cwd=self.sites.witness)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def submit(self, who, line, *options):
        return self.command(who, "submit", "--parsable", *options, "--wrap", line)


@needs_root
class SmallDisk(Greedy):
    pools = {"wujiang": PlatformSite.pools["wujiang"]}

    @classmethod
    def configure(cls):
        cls.disk = Path(cls.sites.folder, "disk")
        cls.disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=128m,mode=755", "none", cls.disk], check=True)
        cls.addClassCleanup(subprocess.run, ["umount", "-l", cls.disk], check=False)
        cls.home.keep_state_in(cls.disk)
        cls.home.set("limits", 'disk_free_bytes_min = "1MiB"')

    def test_a_flood_of_scripts_meets_its_share_and_cancelling_frees_the_room(self):
        ana, job = self.company("Scripts"), {"script": "#!/bin/sh\n#" + "x" * 900_000, "held": True}
        first = ana.submit(held=True)
        while (answer := ana.ask("/v1/jobs", job)).status == 201:
            pass
        self.assertEqual(refusal(answer), (429, "journal_share_used"))
        self.assertEqual(self.company("Next").ask("/v1/jobs", job).status, 201)
        self.home.stop()
        self.home.start()
        self.assertEqual(ana.invite("Mei").ask("/v1/jobs", {"jobs": [job] * 5}).status, 429)
        full = os.path.getsize(self.disk / "journal.db")
        self.home.hansa("cancel", "--user", f"org:{ana.org}", check=True)
        wait_until(lambda: os.path.getsize(self.disk / "journal.db") < full / 2, "the journal shrinks")
        self.home.kill()
        self.home.start()
        self.assertEqual(ana.ask("/v1/jobs", {"jobs": [job] * 5}).status, 201)
        self.assertEqual(ana.json(f"/v1/jobs/{first}")["state"], "CANCELLED")
        self.assertIn("no longer stored", ana.hansa("rerun", first).stderr)

    def test_copies_count_unpacked_and_idle_ones_make_room_for_an_upload(self):
        ana, room = self.company("Copies"), shutil.disk_usage(self.disk).free
        for name, part in (("a", 0.4), ("b", 0.4), ("huge", 0.7)):
            self.command(ana, "dataset", "add", name, self.folder_with(bytes(int(room * part))))
        for name in "ab":
            self.command(ana, "dataset", "copy", name, "wujiang")
        self.assertIn("unpacked", ana.hansa("dataset", "copy", "huge", "wujiang").stderr)
        self.assertEqual(len(list(self.disk.glob("cache/*/files"))), 1)
        self.command(self.company("Uploads"), "dataset", "add", "a", self.folder_with(RANDOM.randbytes(int(room * 0.4))))


class SmallStores(Greedy):
    pools = {**PlatformSite.pools, "tiny": PlatformSite.pools["taihu"]}

    @classmethod
    def configure(cls):
        cls.home.set("limits", 'chunk_store_bytes_max = "256MiB"\nupload_share_percent = 4')
        cls.sites.tiny.set("limits", 'chunk_store_bytes_max = "256MiB"\nupload_share_percent = 2')

    def test_results_count_for_the_whole_organisation_wherever_they_were_made(self):
        def result(who, site):
            job = self.submit(who, "head -c 6M /dev/urandom > out; echo log", "--sites", site, "--output", "out")
            wait_until(lambda: who.ask(f"/v1/jobs/{job}/outputs").status == 200, "its results are home")
            self.assertEqual(who.log_of(job), "log\n")
            return who.hansa("wait", job).stderr

        ana = self.company("Results")
        self.assertNotIn("share", result(ana, "taihu"))
        self.home.stop()
        self.home.start()
        self.home.sees(self.sites.taihu, self.sites.tiny)
        for site in ("taihu", "wujiang"):
            self.assertIn("share of the disk at wujiang", result(ana.invite("Mei"), site))
        self.assertNotIn("share", result(self.company("Next"), "wujiang"))

    def test_discarded_results_are_gone_and_their_room_is_free(self):
        ana = self.company("Tidy")

        def result(site, *options):
            job = self.submit(ana, "head -c 6M /dev/urandom > out", "--sites", site, "--output", "out", *options)
            return job, ana.hansa("wait", job).stderr

        first, _ = result("taihu")
        self.assertIn("hansa discard", result("taihu")[1])
        self.assertIn("has not ended", ana.hansa("discard", ana.submit(held=True)).stderr)
        for other in (self.company("Stranger"), ana.invite("Mei")):
            self.assertNotEqual(other.hansa("discard", first).returncode, 0)
        self.assertEqual(ana.ask(f"/v1/jobs/{first}/outputs").status, 200)
        self.command(ana, "discard", first, first)
        array, said = result("wujiang", "--array", "1-1")
        self.assertNotIn("share", said)
        self.command(ana, "discard", array)
        last, said = result("taihu")
        self.assertNotIn("share", said)

        self.home.hansa("org", "suspend", "Tidy", check=True)
        self.assertIn("suspended", ana.hansa("discard", last).stderr)
        self.home.hansa("discard", last, check=True)
        self.home.stop()
        self.home.start()
        self.home.sees(self.sites.taihu, self.sites.tiny)
        for job in (first, f"{array}_1", last):
            self.assertIn("were deleted", ana.hansa("fetch", "--list", job).stderr)
            self.assertEqual(refusal(ana.ask(f"/v1/jobs/{job}/logs")), (404, "results_discarded"))

    def test_inputs_count_at_their_host_and_once_for_all_tasks(self):
        def submit(who, line, *options):
            return self.submit(who, line, "--sites", "tiny", "--workdir", self.folder_with(RANDOM.randbytes(3 * MIB)), *options)

        ana, bo = self.company("Inputs"), self.company("Other")
        array = submit(ana, self.sites.until_released("inputs"), "--array", "1-2")
        for task in (1, 2):
            self.home.wait_for(f"{array}_{task}", "RUNNING")
        second = submit(ana.invite("Mei"), "true")
        wait_until(lambda: "share of the disk at tiny" in self.command(ana, "why", second), "the host returns it")
        self.command(ana, "cancel", second)
        self.assertEqual(bo.log_of(submit(bo, "echo fits")), "fits\n")
        self.sites.release("inputs")


if __name__ == "__main__":
    unittest.main()
