"""What a guest's own disk costs its host, by the kernel's counters."""
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=2"
FLUSHES_FIELD = 15  # of a block device's statistics, from Linux 5.5 on


@unittest.skipUnless(os.getuid() == 0 and os.access("/dev/loop-control", os.W_OK), "needs root and loop devices")
class GuestsDisk(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, host=POOL)
        cls.addClassCleanup(cls.sites.close)
        cls.sites.host.set("backend", f"guest_disk_bytes_max = {8 << 30}")
        cls.home = cls.sites.start().home

    def start(self, script):
        """Holds the guest's loop device open, so that no other test's guest gets it and adds to its counters."""
        self.job = self.home.submit("--sites", "host", "--wrap", f"df --output=source . | tail -n 1; {script}",
                                    cwd=tempfile.mkdtemp(dir=self.sites.folder))
        device = Path(wait_until(lambda: self.home.hansa("logs", self.job).stdout.strip(), "it names its disk"))
        self.addCleanup(os.close, os.open(device, os.O_RDONLY))
        self.device = device.name
        disk, = Path(self.sites.host.folder).glob("state/runs/*/disk")
        self.wrapper = Path("/proc", os.readlink(disk.parent / "control/claim").split()[1])

    def await_wrapper(self):
        wait_until(lambda: not self.wrapper.exists(), "the daemon reaps the wrapper")

    def flushes(self):
        """Each flush of a loop device syncs its file to the host's disk."""
        fields = Path("/sys/block", self.device, "stat").read_text().split()
        if len(fields) <= FLUSHES_FIELD:
            self.skipTest("this kernel does not count flushes")
        return int(fields[FLUSHES_FIELD])

    def test_a_guests_own_sync_reaches_the_hosts_disk_and_its_end_syncs_nothing(self):
        sites = self.sites
        self.start(f"{sites.until_released('sync')}; echo saved > state; sync -f .; "
                   f"touch {sites.witness}/rests; {sites.until_released('end')}")
        before = self.flushes()
        sites.release("sync")
        wait_until(Path(sites.witness, "rests").exists, "the guest has synced")
        synced = self.flushes()
        self.assertGreater(synced, before)
        sites.release("end")
        self.home.wait_for(self.job, "COMPLETED")
        self.await_wrapper()
        self.assertEqual(self.flushes() - synced, 0)

    def test_a_guests_end_does_not_wait_for_its_wrappers_exit(self):
        self.start(self.sites.until_released("held"))
        with subprocess.Popen(["strace", "-o", "/dev/null", "-e", "exit_group", "-p", self.wrapper.name,
                               "-e", "inject=exit_group:delay_enter=600s"], stderr=subprocess.PIPE) as holder:
            try:
                self.assertIn(b"attached", holder.stderr.readline())
                self.sites.release("held")
                self.home.wait_for(self.job, "COMPLETED")
                self.assertIn("hansa-shim", (self.wrapper / "cmdline").read_text())
            finally:
                holder.kill()
        self.await_wrapper()

    def test_the_kernel_prepares_only_those_groups_of_blocks_that_a_guest_uses(self):
        self.start(self.sites.until_released("groups"))
        self.addCleanup(self.home.hansa, "wait", self.job)
        self.addCleanup(self.sites.release, "groups")
        figures = Path("/proc/fs/ext4", self.device, "mb_stats")
        if not figures.exists():
            self.skipTest("this kernel does not count prepared groups")
        Path("/sys/fs/ext4", self.device, "mb_stats").write_text("1")
        prepared, all_groups = map(int, re.findall(r"buddies_generated: (\d+)/(\d+)", figures.read_text())[0])
        self.assertLess(prepared, all_groups / 4)


if __name__ == "__main__":
    unittest.main()
