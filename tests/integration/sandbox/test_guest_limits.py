"""The guest that takes too much is the one that fails.

Each site has a small disk of its own, and each greedy script stops by itself a little above its limit.
"""
import fcntl
import glob
import json
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
import companies
import own_machine
from person import Person
from sites import PROGRAMS, wait_until

POOL = "name=cpu,nodes=1,cpus=8,memory_gb=1"
TAKE_MEMORY = "/usr/bin/python3 -c 'b\"x\" * (700 << 20)'"
TAKE_DISK = "head -c 1300M /dev/zero"
TAKE_PROCESSES = """/usr/bin/python3 -c 'import _thread, time
_thread.stack_size(65536)
try:
    for _ in range(1500): _thread.start_new_thread(time.sleep, (600,))
except RuntimeError: time.sleep(600)'"""


def loop_files_of(site):
    listed = subprocess.check_output(["losetup", "--noheadings", "--output", "BACK-MAJ:MIN"], text=True)
    device = os.stat(f"{site.folder}/state").st_dev
    return listed.split().count(f"{os.major(device)}:{os.minor(device)}")


def hold_up_writers(file):
    """A writer that opens it waits until it is closed here. False while one has it open."""
    fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
    try:
        return fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK) == 0
    except BlockingIOError:
        return False


class SmallSites(companies.PlatformSite):
    pools = {"wujiang": POOL}

    @classmethod
    def configure(cls):
        for site in cls.sites.sites.values():
            os.makedirs(state := f"{site.folder}/state", exist_ok=True)
            subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1200m,mode=755", "none", state], check=True)
            cls.addClassCleanup(subprocess.run, ["umount", "--lazy", state], check=True)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.alpha, cls.beta = cls.company("Alpha"), cls.company("Beta")

    def submit(self, company, script, *options):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        return company.hansa("submit", "--parsable", "--time", "5m", "--export", "NONE", *options,
                             "--wrap", script, cwd=folder)

    def start(self, company, script, *options):
        done = self.submit(company, script, "--sites", "wujiang", *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def end_of(self, job):
        ended = self.home.wait_for(job, "COMPLETED", "FAILED", "OUT_OF_MEMORY")
        return f"{ended['state']} {ended['outcome']['reason']}".strip()


class BesideDeletableFiles(SmallSites):
    """The host has 176 MiB above its reserve, and a guest gets three quarters of its room at most."""

    def completes(self, script, *options):
        job = self.start(self.beta, script, "--cpus", "8", *options)
        self.assertEqual(self.end_of(job), "COMPLETED")
        self.beta.hansa("wait", job)

    def test_files_of_ended_runs_and_idle_volumes_count_as_free(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        Path(folder, "zeros").write_bytes(bytes(70 << 20))
        for words in (["add", "idle", folder], ["copy", "idle", "wujiang"]):
            self.assertEqual(self.alpha.hansa("dataset", *words).returncode, 0)
        for _ in range(3):
            self.completes("head -c 100M /dev/zero > scratch; touch done", "--output", "done")


class UnderRoot(SmallSites):
    pools = {"wujiang": POOL, "taihu": "name=cpu,nodes=1,cpus=2,memory_gb=1"}

    def test_a_job_completes_beside_guests_that_take_all_they_can(self):
        saves = (f"until [ -e {self.sites.witness}/greed.released ]; do "
                 "head -c 5M /dev/zero > /tmp/model || exit 9; sleep .2; done")
        modest = self.start(self.beta, saves)
        self.home.wait_for(modest, "RUNNING")
        scripts = {f"{TAKE_MEMORY}; {TAKE_DISK} > /tmp/all; {TAKE_PROCESSES}": "^(FAILED|OUT_OF_MEMORY) it ",
                   TAKE_MEMORY: "OUT_OF_MEMORY .*share of 128 MiB.*--mem",
                   TAKE_PROCESSES: "FAILED .*more than 1,?024 processes",
                   "cd /tmp; seq 50000 | xargs touch 2> /dev/null": "FAILED .*more files",
                   f"{TAKE_DISK} > $HOME/all; true": r"FAILED .*more than \d+ MiB of disk space"}
        for job, reason in [(self.start(self.alpha, script), reason) for script, reason in scripts.items()]:
            self.assertRegex(self.end_of(job), reason)
        self.sites.release("greed")
        self.assertEqual(self.end_of(modest), "COMPLETED")
        wait_until(lambda: loop_files_of(self.home) == 0, "no loop device is left")

    def test_the_log_counts_as_disk_space(self):
        self.assertRegex(self.end_of(self.start(self.alpha, TAKE_DISK)), "FAILED .*disk space")

    def test_a_quote_names_the_memory_that_the_job_then_gets(self):
        self.assertRegex(self.submit(self.alpha, "true", "--test-only").stdout, r"without --mem: .*128(\.0)? MiB \(wujiang")
        self.assertNotIn("--mem", self.submit(self.alpha, "true", "--test-only", "--mem", "1G").stdout)
        self.assertEqual(self.alpha.log_of(self.start(self.alpha, "echo $HANSA_MEMORY_MB")), "128\n")

    def test_a_job_that_overflows_keeps_its_share_of_a_node_at_home(self):
        taihu = self.sites.taihu
        filler = taihu.submit("--sites", "taihu", "--cpus", "2",
                              "--wrap", f"echo $HANSA_MEMORY_MB; {self.sites.until_released('full')}")
        taihu.wait_for(filler, "RUNNING")
        me = Person(taihu)
        self.assertEqual(me.output("echo $HANSA_SITE $HANSA_MEMORY_MB"), "wujiang 512")
        self.assertEqual(me.output("echo $HANSA_MEMORY_MB", "--sites wujiang"), "128")
        self.sites.release("full")
        taihu.wait_for(filler, "COMPLETED")
        self.assertEqual(taihu.hansa("logs", filler).stdout, "0\n", "a site's own jobs have no limit")

    def test_a_guests_disk_outlasts_the_daemon_and_ends_with_its_wrapper(self):
        me, host = Person(self.home), self.sites.taihu
        me.shell("echo old | tee kept changed gone")
        job = me.sbatch("echo new >> changed; rm gone; echo made > made; echo ready; sleep 600", "--sites taihu")
        wait_until(lambda: me.run(f"hansa logs {job}").stdout == "ready\n", "it has written")
        host.kill()
        host.start().sees(self.home)
        wait_until(lambda: me.run(f"hansa logs {job}").stdout == "ready\n", "the new daemon reads its log")
        wait_until(lambda: loop_files_of(host) == 1, "only this guest has a loop device")
        host.kill()
        disk, = glob.glob(f"{host.folder}/state/runs/*/disk")
        os.kill(int(os.readlink(f"{os.path.dirname(disk)}/control/claim").split()[1]), 9)
        wait_until(lambda: loop_files_of(host) == 0, "the kernel frees the loop device")
        with open(disk, "rb") as held:
            wait_until(lambda: hold_up_writers(held), "the disk has no writer")
            host.start().sees(self.home)
            host.wait_for(host.submit("--sites", "taihu", "--wrap", "true"), "COMPLETED")
            self.assertTrue(os.path.exists(disk), "other runs don't wait for its recovery")
        self.assertIn("ready", me.log(job))
        self.assertEqual(me.shell("cat kept changed made; test ! -e gone").split(), ["old", "old", "new", "made"])
        self.assertFalse(os.path.exists(disk))

    def test_a_guest_whose_writes_a_full_host_lost_ends_as_a_node_failure(self):
        me, host = Person(self.home), self.sites.taihu
        me.shell("echo old > model")
        job = me.sbatch(f"echo ready; {self.sites.until_released('lost')}", "--sites taihu --no-requeue")
        wait_until(lambda: me.run(f"hansa logs {job}").stdout == "ready\n", "it runs")
        disk, = Path(host.folder).glob("state/runs/*/disk")
        subprocess.run(f"cat /dev/zero > filler; dd if=/dev/urandom of={disk.parent}/live/work/model bs=1M count=16 "
                       "conv=fsync; rm filler", shell=True, cwd=f"{host.folder}/state",
                       stderr=subprocess.DEVNULL, check=True)
        self.sites.release("lost")
        ended = self.home.wait_for(job, "NODE_FAIL", "COMPLETED", "FAILED")
        self.assertEqual((ended["state"], ended["outcome"]["reason"].split(";")[0]), ("NODE_FAIL", "disk full"))
        self.assertEqual(me.shell("cat model").split(), ["old"])

    def test_a_guest_whose_results_find_no_room_at_its_end_is_a_node_failure(self):
        me, state = Person(self.home), Path(self.sites.taihu.folder, "state")
        job = me.sbatch(f"head -c 15M /dev/urandom > model; sync -f .; echo ready; {self.sites.until_released('late')}",
                        "--sites taihu --no-requeue")
        wait_until(lambda: me.run(f"hansa logs {job}").stdout == "ready\n", "it runs")
        disk, = state.glob("runs/*/disk")
        try:
            subprocess.run("cat /dev/zero > filler", shell=True, cwd=state, stderr=subprocess.DEVNULL, check=False)
            self.sites.release("late")
            wait_until(lambda: not disk.exists(), "it has left its disk")
        finally:
            (state / "filler").unlink()
        ended = self.home.wait_for(job, "NODE_FAIL", "COMPLETED", "FAILED")
        self.assertEqual((ended["state"], ended["outcome"]["reason"].split(";")[0]), ("NODE_FAIL", "disk full"))
        self.assertNotIn("\0", me.run(f"hansa logs {job}").stdout)

    def test_when_the_disk_is_full_an_operator_still_suspends_and_cancels(self):
        company = self.company("Gamma")
        job = self.start(company, "sleep 600")
        self.home.wait_for(job, "RUNNING")
        filler = Path(self.home.folder, "state/filler")
        writer = self.enterContext(subprocess.Popen(["sh", "-c", f"while :; do cat /dev/zero >> {filler}; sleep .05; done"],
                                                    stderr=subprocess.DEVNULL))
        self.addCleanup(filler.unlink)
        self.addCleanup(writer.kill)
        wait_until(lambda: shutil.disk_usage(filler.parent).free == 0, "the disk is full")
        for words in (["cancel", job], ["org", "suspend", "Gamma", "--reason", "disk"]):
            done = self.home.hansa(*words)
            self.assertEqual(done.returncode, 0, done.stderr)


class UnderAnOrdinaryUser(SmallSites):
    @classmethod
    def configure(cls):
        super().configure()
        subprocess.run(["chown", "-R", str(own_machine.UID), cls.home.folder], check=True)
        cls.home.programs = shutil.copytree(PROGRAMS, f"{cls.sites.folder}/bin", symlinks=True)
        cls.home.inside = own_machine.AS_ADA

    def test_the_daemon_measures_and_names_that_gap(self):
        forks = self.start(self.alpha, TAKE_PROCESSES)
        writes = self.start(self.alpha, "trap '' TERM; head -c 100M /dev/zero > /tmp/all; sleep 600")
        self.assertRegex(self.end_of(writes), r"FAILED .*more than \d+ MiB of disk space")
        self.assertRegex(self.end_of(forks), "FAILED .*processes")
        self.assertRegex(self.home.hansa("status").stdout, "disk space beyond their share +no +only measured")
        self.assertIn("仅靠测量", subprocess.check_output(
            ["script", "-qc", f"{PROGRAMS}/hansa status", "/dev/null"], text=True, stdin=subprocess.DEVNULL,
            env={"LC_ALL": "zh_CN.UTF-8", "HANSA_SOCKET": f"{self.home.folder}/hansa.sock"}))


class BesideAnUpgradedHost(SmallSites):
    pools = {"wujiang": POOL, "taihu": POOL}

    @classmethod
    def configure(cls):
        cls.sites.taihu.drop_keys("sandbox_guests")
        cls.sites.taihu.set("", 'labels = ["hansa:sandbox"]')

    def test_a_new_platform_avoids_it_and_an_upgraded_one_names_it(self):
        self.assertRegex(self.sites.taihu.hansa("status").stdout, "files and sockets +no +set backend.sandbox_guests = true")
        self.assertIn("no sandbox", self.submit(self.alpha, "true", "--sites", "taihu").stderr)
        self.home.stop()
        self.home.drop_keys("sandboxing_hosts_only")
        self.home.start().sees(self.sites.taihu)
        warning, = json.loads(self.home.hansa("status", "--json").stdout)["problems"]
        self.assertEqual((warning["code"], warning["values"]), ("hosts_without_sandbox", {"sites": "taihu"}))
        job = self.submit(self.alpha, "echo $HANSA_MEMORY_MB", "--sites", "taihu").stdout.strip()
        self.assertEqual(self.alpha.log_of(job), "0\n")


if __name__ == "__main__":
    own_machine.enter()
    unittest.main()
