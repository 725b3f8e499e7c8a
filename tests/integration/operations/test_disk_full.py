"""A state folder that runs full: nothing new is taken in, what runs runs on, and its end is not lost."""
import glob
import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, Site, UnixConnection, wait_until

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8"
DISK_BYTES = 24 << 20
DISKS = "HANSA_TEST_SMALL_DISKS"  # a folder in which every folder is a small file system of its own
NEEDED = 10


def mount_disks():
    """Makes the small disks and says where. None when this process may not."""
    folder = tempfile.mkdtemp(prefix="hansa-disks-")
    os.chmod(folder, 0o755)
    for number in range(NEEDED):
        disk = os.path.join(folder, str(number))
        os.mkdir(disk)
        done = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES},mode=755", "none", disk],
                              capture_output=True, check=False)
        if done.returncode != 0:
            unmount_disks(folder)
            return None
    return folder


def unmount_disks(folder):
    for disk in os.listdir(folder):
        subprocess.run(["umount", "-l", os.path.join(folder, disk)], capture_output=True, check=False)
        os.rmdir(os.path.join(folder, disk))
    os.rmdir(folder)


def run_this(before, **environment):
    return subprocess.run([*before, sys.executable, "-W", "ignore", os.path.abspath(__file__)],
                          env=dict(os.environ, **environment), check=False).returncode


def run_on_disks():
    """Runs the tests where there are small disks: as root, or else in a namespace in which one may mount. There the
    daemon must not take itself for root, who runs jobs as another user: it gets a namespace of its own within."""
    disks = mount_disks()
    if disks:
        in_namespace = os.environ.get(DISKS) == "make"
        code = run_this(["unshare", "--user", "--map-user=1000"] if in_namespace else [], **{DISKS: disks})
        unmount_disks(disks)
        return code
    may_unshare = shutil.which("unshare") and subprocess.run(["unshare", "-rm", "true"], capture_output=True, check=False)
    if not may_unshare or may_unshare.returncode != 0:
        print("skipped: a small file system can be mounted neither here nor in a namespace (unshare -rm)")
        return 77
    return run_this(["unshare", "-rm"], **{DISKS: "make"})


FINAL = ("COMPLETED", "FAILED", "NODE_FAIL", "CANCELLED", "TIMEOUT")
FILLS_THE_DISK = "mkdir fill; cat /dev/zero > fill/big 2>/dev/null; (for i in 1 2 3; do echo x > fill/$i; done) 2>/dev/null"


class SmallDisk:
    """A site whose state lies on a file system of 24 MiB."""

    unused = []

    def __init__(self, test):
        self.federation = Federation()
        test.addCleanup(self.close)
        self.site = Site(self.federation.folder, "home", [POOL])
        self.federation.sites["home"] = self.site
        self.state = os.path.join(os.environ[DISKS], SmallDisk.unused.pop())
        self.site.keep_state_in(self.state)
        self.filler = os.path.join(self.state, "filler")

    def close(self):
        self.federation.close()

    def free_bytes(self):
        space = os.statvfs(self.state)
        return space.f_bavail * space.f_frsize

    def fill(self, leave_bytes=0):
        """Takes all but `leave_bytes` of what is free."""
        with open(self.filler, "ab", buffering=0) as file:
            while self.free_bytes() > leave_bytes:
                try:
                    file.write(b"\0" * max(1, min(65536, self.free_bytes() - leave_bytes)))
                except OSError:
                    return

    def fill_by_job(self, then):
        """The daemon removes the files of its trial job at about that time, so what the job left free is taken too."""
        filled = os.path.join(self.federation.witness, "filled")
        job = self.site.submit("--wrap", f"{FILLS_THE_DISK}; echo > {filled}; {then}")
        wait_until(lambda: os.path.exists(filled), "the job has filled the disk")
        self.fill()
        return job

    def make_room(self):
        os.unlink(self.filler)

    def statuses(self):
        """Of the runs that have ended."""
        return glob.glob(os.path.join(self.state, "runs", "*", "control", "status"))

    # What jobs see and say lies on another disk.
    def job_that_exits(self, code):
        folder = self.federation.witness
        return f"while [ ! -e {folder}/go ]; do sleep 0.1; done; echo > {folder}/ended-{code}; exit {code}"

    def let_jobs_end(self, *codes):
        """They end while not a byte can be written where their results belong."""
        folder = self.federation.witness
        with open(os.path.join(folder, "go"), "w", encoding="utf-8"):
            pass
        wait_until(lambda: all(os.path.exists(f"{folder}/ended-{code}") for code in codes), "the jobs end")


class DiskFull(unittest.TestCase):
    def start(self, least_free):
        disk = SmallDisk(self)
        disk.site.set("limits", f"disk_free_bytes_min = '{least_free}'")
        disk.site.start()
        return disk

    def wait_for_log(self, site, word):
        wait_until(lambda: word in site.log(), f"the log says {word}\n{site.log()[-2000:]}")

    @staticmethod
    def submit_when_there_is_room(site):
        return wait_until(lambda: site.hansa("submit", "--parsable", "--wrap", "true").stdout.strip(),
                          f"the site takes jobs in again\n{site.log()[-2000:]}")

    def assert_takes_nothing_in(self, site):
        refused = site.hansa("submit", "--wrap", "true")
        self.assertEqual(refused.returncode, 75, refused.stderr)
        self.assertIn("the disk of home is full: it accepts no new jobs until space is free", refused.stderr)
        self.assertEqual(len(refused.stderr.strip().splitlines()), 1)

    def test_below_the_least_that_must_stay_free_nothing_new_is_taken_in(self):
        disk = self.start("8MiB")
        site = disk.site
        running = site.submit("--wrap", disk.job_that_exits(0))
        site.wait_for(running, "RUNNING")
        disk.fill(leave_bytes=4 << 20)
        self.wait_for_log(site, "event=disk_full")
        self.assert_takes_nothing_in(site)
        self.assertIn("degraded", self.readiness(site))
        disk.let_jobs_end(0)
        self.assertEqual(site.wait_for(running, "COMPLETED", "FAILED")["state"], "COMPLETED", "what is there goes on")
        disk.make_room()
        self.wait_for_log(site, "event=disk_has_room")
        site.wait_for(site.submit("--wrap", "true"), "COMPLETED")

    def test_a_disk_that_only_an_ended_job_keeps_short_takes_the_next_job_at_once(self):
        disk = self.start("12MiB")
        site = disk.site
        job = site.submit("--output", "result", "--wrap", f"head -c 12M /dev/zero > scratch; echo > result; {disk.job_that_exits(0)}")
        self.wait_for_log(site, "event=disk_full")
        self.assert_takes_nothing_in(site)
        disk.let_jobs_end(0)
        self.assertEqual(site.hansa("wait", job).returncode, 0)
        site.wait_for(site.submit("--wrap", "true"), "COMPLETED")

    def test_the_folder_of_an_ended_job_makes_room_for_a_data_set(self):
        disk = self.start("4MiB")
        site = disk.site
        site.submit("--wait", "--output", "result", "--wrap", "head -c 10M /dev/zero > scratch; echo > result")
        disk.fill(leave_bytes=6 << 20)
        with tempfile.TemporaryDirectory() as folder:
            with open(f"{folder}/rows", "wb") as file:
                file.write(random.Random(1).randbytes(3 << 20))
            done = site.hansa("dataset", "add", "rows", folder)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_ends_of_jobs_survive_a_disk_with_no_byte_left(self):
        disk = self.start("1MiB")
        site = disk.site
        jobs = [site.submit("--wrap", disk.job_that_exits(code)) for code in (0, 3)]
        for job in jobs:
            site.wait_for(job, "RUNNING")
        disk.fill()
        self.wait_for_log(site, "event=disk_full")
        disk.let_jobs_end(0, 3)
        self.assert_takes_nothing_in(site)
        self.assertIsNone(site.process.poll(), site.log()[-2000:])
        disk.make_room()
        self.assertEqual(site.wait_for(jobs[0], "COMPLETED", "FAILED", "NODE_FAIL")["outcome"]["exit_code"], 0)
        self.assertEqual(site.wait_for(jobs[1], "COMPLETED", "FAILED", "NODE_FAIL")["outcome"]["exit_code"], 3)
        self.wait_for_log(site, "event=disk_has_room")
        site.wait_for(site.submit("--wrap", "true"), "COMPLETED")
        site.stop()
        site.start()
        for job, state in zip(jobs, ("COMPLETED", "FAILED")):
            self.assertEqual(site.state(job), state, "it is on disk by now")

    def test_a_daemon_killed_on_a_full_disk_takes_its_jobs_up_again(self):
        disk = self.start("1MiB")
        site = disk.site
        job = site.submit("--wrap", disk.job_that_exits(4))
        site.wait_for(job, "RUNNING")
        disk.fill()
        self.wait_for_log(site, "event=disk_full")
        site.kill()
        disk.let_jobs_end(4)
        disk.make_room()
        site.start()
        self.assertEqual(site.wait_for(job, "COMPLETED", "FAILED", "NODE_FAIL")["outcome"]["exit_code"], 4)

    def test_a_job_that_fills_the_disk_ends_as_its_script_does_and_its_files_make_room(self):
        disk = self.start("1MiB")
        site = disk.site
        neighbour = site.submit("--wrap", disk.job_that_exits(5))
        site.wait_for(neighbour, "RUNNING")
        job = site.submit("--output", "kept", "--wrap",
                          f"mkdir kept; echo small > kept/result; {FILLS_THE_DISK}; exit 3")
        disk.let_jobs_end(5)
        self.assertEqual(site.wait_for(job, *FINAL)["outcome"]["exit_code"], 3)
        self.assertEqual(site.wait_for(neighbour, *FINAL)["outcome"]["exit_code"], 5)
        site.wait_for(self.submit_when_there_is_room(site), "COMPLETED")
        with tempfile.TemporaryDirectory() as folder:
            self.assertEqual(site.hansa("fetch", job, cwd=folder).returncode, 0)
            found = [os.path.join(at, name) for at, _, names in os.walk(folder) for name in names if name == "result"]
            self.assertEqual(len(found), 1, "what it named as a result came home")

    def test_a_job_that_keeps_the_disk_full_can_be_cancelled_and_its_neighbours_end(self):
        disk = self.start("1MiB")
        site = disk.site
        neighbour = site.submit("--wrap", f"echo hello; {disk.job_that_exits(5)}")
        site.wait_for(neighbour, "RUNNING")
        job = disk.fill_by_job("sleep 600")
        disk.let_jobs_end(5)
        self.assertEqual(site.wait_for(neighbour, *FINAL)["outcome"]["exit_code"], 5)
        site.hansa("cancel", job)
        site.wait_for(job, "CANCELLED")
        site.wait_for(self.submit_when_there_is_room(site), "COMPLETED")

    def test_a_daemon_starts_on_a_disk_that_a_job_has_filled(self):
        disk = self.start("1MiB")
        site = disk.site
        job = disk.fill_by_job(disk.job_that_exits(4))
        site.kill()
        disk.let_jobs_end(4)
        wait_until(lambda: disk.statuses(), "its end is written down")
        disk.fill()
        site.start()
        self.assertEqual(site.wait_for(job, *FINAL)["outcome"]["exit_code"], 4)

    def test_a_site_that_started_on_a_full_disk_takes_guests_again_once_there_is_room(self):
        disk = self.start("1MiB")
        site = disk.site
        if "sandbox_guests" not in Path(site.folder, "home.inventory").read_text(encoding="utf-8"):
            self.skipTest("this machine has no sandbox")
        site.wait_for(site.submit("--wrap", "true"), "COMPLETED")
        # The wrapper of the site's trial job would outlive the daemon, and free its space after the disk was filled.
        wait_until(lambda: not glob.glob(f"{disk.state}/runs/.trial-*"), "the trial job's folder is gone")
        site.kill()
        disk.fill()
        site.launch()
        self.wait_for_log(site, "event=protection_lost")
        disk.make_room()  # so early that the daemon may never report the full disk
        wait_until(lambda: site.hansa("status").returncode == 0, "the site is well")

    def test_a_run_that_takes_more_than_one_run_may_is_ended(self):
        disk = SmallDisk(self)
        disk.site.set("limits", "disk_free_bytes_min = '1MiB'")
        disk.site.set("backend", "run_disk_bytes_max = '2MiB'")
        site = disk.site.start()
        job = site.wait_for(site.submit("--wrap", "head -c 4000000 /dev/zero > big; sleep 600"), *FINAL)
        self.assertEqual(job["state"], "FAILED")
        self.assertIn("it used more than 2 MiB of disk space", json.dumps(job))

    @staticmethod
    def readiness(site):
        path = os.path.join(site.folder, "hansa.sock")
        connection = UnixConnection(path)
        connection.request("GET", "/readyz")
        return connection.getresponse().read().decode()


if __name__ == "__main__":
    if os.environ.get(DISKS, "make") == "make":
        sys.exit(run_on_disks())
    SmallDisk.unused = sorted(os.listdir(os.environ[DISKS]))
    unittest.main(verbosity=2)
