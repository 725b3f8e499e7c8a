"""hansa logs --tail prints the last lines of a log wherever it lies, and reads only its end."""
import os
import subprocess
import unittest

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8"


def bytes_read_by(site):
    with open(f"/proc/{site.process.pid}/io", encoding="utf-8") as file:
        return int(file.readline().split()[1])


class LogTail(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, away=POOL)
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.start().home
        cls.environment = dict(os.environ, HANSA_SOCKET=f"{cls.home.folder}/hansa.sock")

    def tail(self, job, count, *words):
        done = self.home.hansa("logs", job, "--tail", str(count), *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_only_the_end_is_read_while_the_job_runs_and_afterwards(self):
        for host in self.sites.sites.values():
            with self.subTest(host=host.name):
                script = f"seq 3000000; printf open; {self.sites.until_released(host.name)}; echo; echo end"
                job = self.home.submit("--sites", host.name, "--wrap", script)
                wait_until(lambda: self.tail(job, 1) == "open", "the job has written its lines")
                before = bytes_read_by(host)
                self.assertEqual(self.tail(job, 3), "2999999\n3000000\nopen")
                self.assertLess(bytes_read_by(host) - before, 2_000_000, "of 23 MB")
                self.assertEqual(self.follow(job, host.name), "3000000\nopen\nend\n")
                self.assertEqual(self.home.hansa("wait", job).returncode, 0)
                self.assertEqual(self.tail(job, 200_002).split(), [*map(str, range(2_800_001, 3_000_001)), "open", "end"])
                self.assertEqual(self.tail(job, 0, "--follow"), "")

    def follow(self, job, mark):
        """What a follower prints who begins with two lines, and then lets the job end."""
        with subprocess.Popen(["timeout", str(DEADLINE_S), f"{PROGRAMS}/hansa", "logs", "-f", "--tail", "2", job],
                              env=self.environment, stdout=subprocess.PIPE, text=True) as follower:
            first = follower.stdout.readline()
            self.sites.release(mark)
            return first + follower.stdout.read()

    def test_each_task_and_each_stream_has_its_own_last_lines(self):
        job = self.home.submit("--array", "1-2", "-e", "err-%a", "--wrap", "seq 5; seq $SLURM_ARRAY_TASK_ID >&2")
        self.assertEqual(self.home.hansa("wait", job).returncode, 0)
        self.assertEqual(self.tail(f"{job}_1", 1), "5\n")
        self.assertEqual([self.tail(f"{job}_{task}", 1, "--stderr") for task in (1, 2)], ["1\n", "2\n"])
        self.assertIn("an array has no log of its own", self.home.hansa("logs", "--tail", "1", job).stderr)

    def test_the_lines_of_all_runs_count_together(self):
        mark = f"{self.sites.witness}/ran"
        script = f"if [ -e {mark} ]; then echo second; else touch {mark}; seq 3; sleep 300; fi"
        job = self.home.submit("--sites", "away", "--requeue", "--checkpoint", "state", "--wrap", script)
        wait_until(lambda: self.tail(job, 1) == "3\n", "the first run has written")
        subprocess.run([f"{PROGRAMS}/hansa-scontrol", "requeue", job], env=self.environment, check=True, timeout=DEADLINE_S)
        self.assertEqual(self.home.hansa("wait", job).returncode, 0)
        self.assertEqual(self.tail(job, 3), "second\n")
        self.assertEqual(self.tail(job, 3, "--all-runs"), "2\n3\nsecond\n")

    def test_a_count_that_is_no_number_is_refused(self):
        done = self.home.hansa("logs", "--tail", "-1", "1")
        self.assertEqual((done.returncode, done.stderr[:45]), (2, "hansa: --tail: must be a number of lines from"))


if __name__ == "__main__":
    unittest.main()
