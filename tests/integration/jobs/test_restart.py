"""Daemons that are killed in every state: nothing acknowledged is lost, and nothing starts twice."""
import time
import unittest
from datetime import datetime

import support  # noqa: F401
from sites import PROGRAMS, Federation, wait_until

SMALL = "name=cpu,nodes=1,cpus=1,memory_gb=4"
LARGE = "name=cpu,nodes=4,cpus=8,memory_gb=32"


class Restart(unittest.TestCase):
    def setUp(self):
        self.federation = Federation(home=SMALL, away=LARGE).start()
        self.home, self.away = self.federation.sites["home"], self.federation.sites["away"]

    def tearDown(self):
        self.federation.close()

    def submit_away(self, mark, script=None):
        """Without a script it runs until it is released."""
        script = script or self.federation.until_released(mark)
        return self.home.submit("--sites", "away", "--wrap", self.federation.witnessed(mark, script))

    def ends_once(self, job, mark, state="COMPLETED"):
        self.federation.release(mark)
        self.home.wait_for(job, state)
        self.assertEqual(self.federation.starts_of(mark), 1)

    def test_origin_killed_while_its_job_runs_away(self):
        job = self.submit_away("a")
        self.home.wait_for(job, "RUNNING")
        self.home.kill()
        self.home.start()
        self.ends_once(job, "a")

    def test_origin_away_until_long_after_the_end(self):
        job = self.submit_away("b")
        self.home.wait_for(job, "RUNNING")
        self.home.kill()
        self.federation.release("b")
        wait_until(lambda: "COMPLETED" not in self.away.hansa("queue").stdout and
                   "RUNNING" not in self.away.hansa("queue").stdout, "the run has ended")
        self.home.start()
        self.ends_once(job, "b")

    def test_a_call_that_a_restarted_host_cannot_pass_on_blames_neither_site(self):
        call = f"{PROGRAMS}/hansa queue 2>&1; {self.federation.witnessed('called', 'true')}"
        job = self.submit_away("j", f"{self.federation.until_released('j')}; {call}")
        self.home.wait_for(job, "RUNNING")
        self.away.kill()
        self.home.kill()  # so that the link is certainly still down when the host finds the call
        self.federation.release("j")
        self.away.start()
        wait_until(lambda: self.federation.starts_of("called") == 1, "the call has failed")
        self.home.start().wait_for(job, "COMPLETED")
        self.assertIn("no connection now between away", self.home.hansa("logs", job).stdout)

    def test_host_killed_while_it_runs_a_guest(self):
        job = self.submit_away("c")
        self.home.wait_for(job, "RUNNING")
        self.away.kill()
        self.away.start()
        self.ends_once(job, "c")

    def test_a_run_keeps_its_start_time_when_both_daemons_restart(self):
        job = self.submit_away("start")
        self.home.wait_for(job, "RUNNING")
        began = wait_until(lambda: self.home.job(job).get("started"), "it has a start time")
        time.sleep(5)
        for site in (self.home, self.away):
            site.kill()
        self.away.start()
        self.home.start()
        again = wait_until(lambda: self.home.job(job).get("started"), "its host has said since when it runs")
        apart = datetime.fromisoformat(again) - datetime.fromisoformat(began)
        self.assertLess(abs(apart.total_seconds()), 2, f"{began}, then {again}")
        self.ends_once(job, "start")

    def test_host_dead_until_long_after_the_end(self):
        job = self.submit_away("d")
        self.home.wait_for(job, "RUNNING")
        self.away.kill()
        self.federation.release("d")
        self.assertIn("away", self.home.wait_for(job, "UNKNOWN")["reason"])
        self.away.start()
        self.ends_once(job, "d")

    def test_host_killed_before_the_start(self):
        blockers = [self.away.submit("--sites", "away", "-c", "8", "--wrap", "sleep 600") for _ in range(4)]
        for blocker in blockers:
            self.away.wait_for(blocker, "RUNNING")
        job = self.submit_away("e", "true")
        wait_until(lambda: self.home.job(job).get("host") == "away", "it waits at away")
        self.away.kill()
        self.away.start()
        for blocker in blockers:
            self.away.hansa("cancel", blocker)
        self.ends_once(job, "e")

    def test_both_killed_while_it_runs(self):
        job = self.submit_away("f")
        self.home.wait_for(job, "RUNNING")
        self.away.kill()
        self.home.kill()
        self.away.start()
        self.home.start()
        self.ends_once(job, "f")

    def test_origin_killed_right_after_it_acknowledged(self):
        jobs = [self.home.submit("--wrap", self.federation.witnessed(f"g{i}", "true")) for i in range(10)]
        self.home.kill()
        self.home.start()
        for i, job in enumerate(jobs):
            self.ends_once(job, f"g{i}")
        self.assertEqual(len(set(jobs)), 10)
        self.assertNotIn(self.home.submit("--wrap", "true"), jobs)

    def test_cancel_reaches_a_host_that_was_dead(self):
        job = self.submit_away("h", "sleep 600")
        self.home.wait_for(job, "RUNNING")
        self.away.kill()
        self.assertEqual(self.home.hansa("cancel", job).returncode, 0)
        self.assertEqual(self.home.job(job)["reason"], "Cancelling")
        self.home.kill()
        self.home.start()
        self.away.start()
        self.ends_once(job, "h", "CANCELLED")

    def test_terminated_daemon_leaves_its_jobs_running(self):
        job = self.home.submit("--sites", "home", "--wrap", self.federation.witnessed("i", self.federation.until_released("i")))
        self.home.wait_for(job, "RUNNING")
        self.home.stop()
        self.home.start()
        self.ends_once(job, "i")

    def test_drained_host_gives_back_what_waits(self):
        blockers = [self.away.submit("--sites", "away", "-c", "8", "--wrap", "sleep 600") for _ in range(4)]
        for blocker in blockers:
            self.away.wait_for(blocker, "RUNNING")
        busy = self.home.submit("--sites", "home", "--wrap", "sleep 2")
        job = self.submit_away("j", "true")
        wait_until(lambda: self.home.job(job).get("host") == "away", "it waits at away")
        self.assertEqual(self.away.hansa("drain").returncode, 0)
        wait_until(lambda: self.home.job(job).get("host") != "away", "it is given back")
        self.assertEqual(self.away.hansa("resume").returncode, 0)
        for blocker in blockers:
            self.away.hansa("cancel", blocker)
        self.ends_once(job, "j")
        self.home.wait_for(busy, "COMPLETED")


if __name__ == "__main__":
    unittest.main(verbosity=2)
