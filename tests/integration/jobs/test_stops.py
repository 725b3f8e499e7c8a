"""Orderly stops while jobs end: each daemon ends by itself, and the next one goes on where it was.

HANSA_STOPS says how many there are; ./dev stops 500 takes many."""
import itertools
import os
import signal
import threading
import unittest

import support  # noqa: F401
from sites import DEADLINE_S, Federation, wait_until

STOPS = int(os.environ.get("HANSA_STOPS", "8"))


class Stops(unittest.TestCase):
    def setUp(self):
        self.federation = Federation(one="name=cpu,nodes=16,cpus=4,memory_gb=64")
        self.site = self.federation.sites["one"]
        self.site.set("backend", 'kind = "fake"')
        self.site.set("limits", "history_s = 60")
        self.site.set("limits", "retention_s = 60")
        self.site.start()

    def tearDown(self):
        self.federation.close()

    def make_busy(self):
        """Hundreds of tasks end a second from now on, so that some do between any two steps of a stop."""
        array = self.site.submit("--array", "1-3000", "--wrap", "sleep 0.02")
        self.site.wait_for(f"{array}_1", "COMPLETED")
        return array

    def test_no_stop_crashes_while_jobs_end(self):
        for number in range(STOPS):
            array = self.make_busy()
            self.site.process.send_signal(signal.SIGTERM)
            self.assertEqual(self.site.process.wait(timeout=DEADLINE_S), 0, f"stop {number + 1}: {self.site.log()[-4000:]}")
            self.site.start()
            self.site.hansa("cancel", array)

    def test_no_key_rotation_crashes_while_jobs_end(self):
        for number in range(max(1, STOPS // 8)):
            array = self.make_busy()
            self.assertEqual(self.site.hansa("key", "rotate").returncode, 0)
            wait_until(lambda: self.site.log().count("event=ready") == number + 2 or self.site.process.poll() is not None,
                       "the daemon has begun anew")
            self.assertIsNone(self.site.process.poll(), self.site.log()[-4000:])
            self.site.hansa("cancel", array)


class StopsWithProcesses(unittest.TestCase):
    def test_no_stop_ends_a_job_or_loses_one_that_was_acknowledged(self):
        federation = Federation(one="name=cpu,nodes=1,cpus=16,memory_gb=64").start()
        self.addCleanup(federation.close)
        site, acknowledged, done = federation.one, {}, threading.Event()
        long = site.submit("--time", "2h", "--wrap", federation.witnessed("long", federation.until_released("long")))
        site.wait_for(long, "RUNNING")

        def submit():
            for mark in map(str, itertools.count()):
                if done.is_set():
                    return
                answer = site.hansa("submit", "--parsable", "--wrap", federation.witnessed(mark, "sleep 0.1"))
                if answer.returncode == 0:
                    acknowledged[mark] = answer.stdout.strip()

        user = threading.Thread(target=submit)
        user.start()
        try:
            for _ in range(STOPS):
                before = len(acknowledged)
                wait_until(lambda: len(acknowledged) > before, "another job is acknowledged")
                site.process.send_signal(signal.SIGTERM)
                self.assertEqual(site.process.wait(timeout=DEADLINE_S), 0, site.log()[-4000:])
                site.start()
        finally:
            done.set()
            user.join()
        federation.release("long")
        for mark, job in {"long": long, **acknowledged}.items():
            self.assertEqual((site.hansa("wait", job).returncode, federation.starts_of(mark)), (0, 1), job)
        print(f"{STOPS} stops, {len(acknowledged)} acknowledged jobs, each completed once")


if __name__ == "__main__":
    unittest.main(verbosity=2)
