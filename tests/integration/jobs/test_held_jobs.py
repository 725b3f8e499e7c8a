"""What `hansa release` and `hansa wait` say about a job that does not start."""
import os
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

import support  # noqa: F401
from paying_sites import must
from sites import DEADLINE_S, PROGRAMS, Federation

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "src/python"))
import hansa  # noqa: E402


class HeldJobs(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(home="name=cpu,nodes=1,cpus=2,memory_gb=4").start())
        cls.home = cls.sites.home
        cls.environment = dict(os.environ, HANSA_SOCKET=f"{cls.home.folder}/hansa.sock")

    def after(self, job, *words):
        return self.home.submit("--dependency", f"afterok:{job}", *words, "--wrap", "true")

    def scontrol(self, *words):
        return subprocess.run([f"{PROGRAMS}/hansa-scontrol", *words], env=self.environment, text=True, capture_output=True,
                              timeout=DEADLINE_S, check=True)

    def test_release_names_all_that_still_holds_the_job_on_standard_error(self):
        first = self.home.submit("--hold", "--wrap", "true")
        second = self.after(first, "--hold")
        self.scontrol("update", f"JobId={second}", "StartTime=now+1hour")
        for said in (self.home.hansa("release", second), self.scontrol("release", second)):
            self.assertEqual((said.returncode, said.stdout), (0, ""))
            self.assertRegex(said.stderr, f"{second} still waits for its begin time\n.*the jobs that it depends on")
        self.assertEqual(self.home.hansa("release", first).stderr, "")

    def test_release_says_when_a_second_one_would_accept_missing_results(self):
        first = self.home.submit("--output", "pipe", "--wrap", "mkfifo pipe")
        second = self.after(first, "--hold", "--array", "1-2")
        self.assertEqual(self.home.hansa("wait", first).returncode, 74)
        self.assertRegex(self.home.hansa("release", second).stderr, f"results of {first} are missing.*hansa release {second} again")
        self.assertEqual(self.home.hansa("release", second).stderr, "")
        must(self.home, "wait", second)

    def test_the_timeout_of_wait_leaves_the_job_alone_and_holds_when_the_daemon_is_stuck(self):
        held, failed = self.home.submit("--hold", "--wrap", "true"), self.home.submit("--wrap", "exit 3")
        self.assertEqual(self.home.hansa("wait", "--timeout", "10m", failed).returncode, 3)
        self.assertEqual(self.home.hansa("wait", "--timeout", "0", failed).returncode, 3)
        late = self.home.hansa("wait", "--timeout", "1", failed, held)
        self.assertEqual((late.returncode, f"{held} is still PENDING" in late.stderr), (124, True), late.stderr)
        for wrong in ("soon", "-1", "", "9" * 30):
            self.assertEqual(self.home.hansa("wait", f"--timeout={wrong}", held).returncode, 2, wrong)
        self.home.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.home.process.send_signal, signal.SIGCONT)
        self.assertEqual(self.home.hansa("wait", "--timeout", "0", held).returncode, 124)

    def test_wait_names_a_dependency_that_fails_meanwhile_and_goes_on_when_it_is_repaired(self):
        second = self.after(self.home.submit("--wrap", self.sites.until_released("first") + "; exit 1"))
        third = self.after(second)
        command = self.enterContext(subprocess.Popen([f"{PROGRAMS}/hansa", "wait", "--timeout", str(int(DEADLINE_S)), third],
                                                     env=self.environment, text=True, stderr=subprocess.PIPE))
        self.addCleanup(command.kill)
        self.sites.release("first")
        self.assertIn(f"{third} waits for {second}, which has a dependency that can never be met", command.stderr.readline())
        with mock.patch.dict(os.environ, self.environment), self.assertWarnsRegex(UserWarning, f"{second} has a dependency"):
            self.assertRaises(TimeoutError, hansa.Site().job(third).wait, timeout=0)
        self.scontrol("update", f"JobId={second}", "Dependency=")
        self.assertEqual((command.wait(DEADLINE_S), command.stderr.read()), (0, ""))


if __name__ == "__main__":
    unittest.main()
