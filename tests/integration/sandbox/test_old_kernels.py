"""Two sites and their commands, with only the system calls of an old Linux."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until

OLD_KERNEL = Path(PROGRAMS).parent / "tests/old_kernel"
POOL = "name=cpu,nodes=1,cpus=4,memory_gb=4"


class Linux419(unittest.TestCase):
    VERSION = "4.19"

    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, away=POOL)
        cls.addClassCleanup(cls.sites.close)
        cls.home, cls.away = cls.sites.home, cls.sites.away
        own_mounts = ["unshare", "--mount"] if os.getuid() == 0 else []
        cls.home.inside = cls.away.inside = [*own_mounts, OLD_KERNEL, cls.VERSION]
        cls.sites.start()

    def shell(self, line):
        done = subprocess.run([OLD_KERNEL, self.VERSION, "bash", "-ec", line], cwd=tempfile.mkdtemp(dir=self.sites.folder),
                              env={"PATH": f"{PROGRAMS}:/usr/bin:/bin", "HANSA_SOCKET": f"{self.home.folder}/hansa.sock"},
                              text=True, capture_output=True, timeout=DEADLINE_S, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def running(self, mark):
        """A job until it is released, its wrapper's id, and that of a process that has left its session."""
        script = f"setsid sh -c \"echo $PPID \\$\\$; exec sleep 600\" & {self.sites.until_released(mark)}"
        job = self.home.submit("--sites", "home", "--wrap", self.sites.witnessed(mark, script))
        return job, *wait_until(lambda: self.home.hansa("logs", job).stdout.split(), f"{job} runs")

    def assert_dead(self, process):
        state = subprocess.run(["ps", "-o", "state=", "-p", process], text=True, capture_output=True, check=False).stdout
        self.assertIn(state.strip(), ("", "Z"))

    def test_the_filter_refuses_later_calls_and_the_site_is_well(self):
        self.assertIn("not implemented", self.shell("! python3 -c 'import os; os.pidfd_open(os.getpid())' 2>&1"))
        self.assertIn("home is well", self.shell(f"hansad --check {self.home.config}; hansa status"))

    def test_a_guest_gets_its_files_runs_a_step_and_brings_a_result_home(self):
        script = f"srun tr a-z A-Z <in/words >result; ! cat {self.away.config}"
        printed = self.shell(f"""mkdir in; echo one >in/words
            job=$(hansa submit --parsable --sites away --input in --output result --wrap '{script}')
            hansa wait $job >&2; hansa fetch $job back >&2; cat back/result""")
        self.assertEqual(printed, "ONE\n")

    def test_a_cancelled_job_leaves_no_process(self):
        job, wrapper, left = self.running("cancelled")
        if os.getuid() == 0:  # as with a kernel that lists no children
            self.shell(f"nsenter -m -t {self.home.process.pid} mount --bind /dev/null /proc/{wrapper}/task/{wrapper}/children")
        self.shell(f"hansa cancel {job}; ! hansa wait {job}")
        self.assertEqual(self.home.state(job), "CANCELLED")
        self.assert_dead(left)

    def test_a_job_ends_at_its_time_limit(self):
        self.home.wait_for(self.home.submit("--time", "1s", "--wrap", "sleep 600"), "TIMEOUT")

    def test_the_next_daemon_finds_running_jobs_and_sees_each_kind_of_end(self):
        (ending, *_), (stopped, *_), (killed, wrapper, left) = map(self.running, marks := ("ending", "stopped", "killed"))
        self.home.kill()
        self.home.start().sees(self.away)
        self.sites.release("ending")
        self.home.wait_for(ending, "COMPLETED")
        self.shell(f"hansa cancel {stopped}; kill -KILL {wrapper}")
        self.home.wait_for(stopped, "CANCELLED")
        self.home.wait_for(killed, "FAILED")
        self.assert_dead(left)
        self.assertEqual([self.sites.starts_of(mark) for mark in marks], [1, 1, 1])


class Linux310(Linux419):
    VERSION = "3.10"

    def test_a_copied_journal_is_noticed_and_another_kernel_is_no_copy(self):
        with Federation(lone=POOL) as sites:
            for sites.lone.inside in (self.home.inside, [], self.home.inside):
                sites.lone.start().stop()
            self.assertNotIn("site_restored", sites.lone.log())
            journal = Path(sites.lone.folder, "state/journal.db")
            copy = shutil.copy(journal, sites.folder)
            journal.unlink()
            shutil.copy(copy, journal)
            self.assertIn("site_restored", sites.lone.start().log())


if __name__ == "__main__":
    unittest.main()
