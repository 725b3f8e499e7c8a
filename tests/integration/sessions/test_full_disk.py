"""A development machine outlives a download that is too large for its disk."""
import os
import unittest

from fixtures import wait_until
from machine_sites import MachineSites


class FullDisk(MachineSites):
    @classmethod
    def configure(cls):
        super().configure()
        for name, has_disks in (("taihu", "true"), ("kunshan", "false")):
            getattr(cls.sites, name).set("backend", f"guest_disk_bytes_max = {16 << 20}\nguest_disks = {has_disks}")

    def fill_and_make_room(self, company, site, warning):
        """What the download printed."""
        ana = self.customer(company)
        job = self.started(ana, "create", "dev", "--image", "none", "--sites", site, "--gpu", "nvidia-a100" if site == "taihu" else "none")
        said = self.inside(ana, job, "head -c 100M /dev/zero 2>&1 >model.bin; true")
        wait_until(lambda: warning in ana.hansa("logs", job).stdout, "the log has the warning")
        self.inside(ana, job, "sleep 7; rm model.bin; echo kept >note")  # a batch job gets five seconds
        wait_until(lambda: "has room again" in ana.hansa("logs", job).stdout, "the warning is taken back")
        ana.hansa("machine", "stop", "dev", check=True)
        self.assertEqual(self.when(ana, "stopped")["job"]["state"], "CANCELLED")
        self.assertEqual(ana.ask("/v1/workspaces/dev/content?path=note").body, b"kept\n")
        return said

    @unittest.skipUnless(os.getuid() == 0 and os.access("/dev/loop-control", os.W_OK), "needs root and loop devices")
    def test_on_a_disk_of_its_own_the_write_fails_and_the_machine_goes_on(self):
        self.assertIn("No space left", self.fill_and_make_room("Silk", "taihu", "this session's disk is full"))

    def test_a_host_that_measures_warns_and_leaves_time_to_make_room(self):
        self.assertEqual(self.fill_and_make_room("Tea", "kunshan", "over its limit of 16 MiB"), "")


if __name__ == "__main__":
    unittest.main()
