"""Drains and maintenance windows as an operator and the users of another site see them, and a leave that is refused."""
import os
import subprocess
import unittest

import support  # noqa: F401
from paying_sites import answer, must
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=4"


class Maintenance(unittest.TestCase):
    def setUp(self):
        self.sites = self.enterContext(Federation(released=["home"], home=POOL, away=POOL).start())
        self.home, self.away = self.sites.home, self.sites.away

    def start_job(self, origin, host, mark):
        job = origin.submit("--sites", host.name, "--wrap", self.sites.until_released(mark))
        origin.wait_for(job, "RUNNING")
        return job

    def reasons(self):
        return [window["reason"] for window in answer(self.away, "status")["maintenance_windows"]]

    def test_an_emergency_drain_keeps_the_windows_and_each_resume_says_what_it_did(self):
        must(self.away, "drain", "--at", "2099-02-01T03:00Z", "--until", "+3h", "--reason", "firmware")
        must(self.away, "drain", "--at", "2099-01-01T03:00Z", "--until", "+3h", "--reason", "换交换机")
        must(self.away, "drain", "--reason", "smoke")
        self.away.kill()
        self.away.start()
        self.assertRegex(must(self.away, "status"), "drained until hansa resume: smoke\n.*2099.*换交换机\n.*2099.*firmware\n")
        self.assertNotIn("2099", must(self.away, "sites"))
        self.assertEqual(answer(self.away, "status")["maintenance"]["reason"], "换交换机")
        self.assertNotIn("cancelled", must(self.away, "resume"))
        self.assertEqual(self.reasons(), ["换交换机", "firmware"])
        self.assertRegex(must(self.away, "resume"), "not drained.*cancelled.*换交换机\n.*still planned.*firmware")
        self.assertEqual(answer(self.away, "resume")["cancelled_window"]["reason"], "firmware")
        for words in (["--reason", "a\x1b[2J"], ["--reason", "x" * 501], ["--at", "+1h", "--wait"]):
            self.assertEqual(self.away.hansa("drain", *words).returncode, 2, words)
        self.assertEqual((answer(self.away, "status")["draining"], self.reasons()), (False, []))

    def test_another_site_shows_the_drain_in_capacity_and_why(self):
        must(self.home, "drain")
        wait_until(lambda: "drained" in must(self.away, "capacity"), "away knows")
        self.assertRegex(must(self.away, "capacity"), r"(?s)away +alive.*home +drained")
        job = self.away.submit("--sites", "home", "--wrap", "true")
        self.assertIn("home could run it, but is drained", must(self.away, "why", job))
        must(self.home, "resume")
        self.away.wait_for(job, "COMPLETED")

    def test_drain_waits_for_guests_and_own_jobs_and_fails_when_the_site_is_resumed(self):
        def waiting():
            command = subprocess.Popen([f"{PROGRAMS}/hansa", "drain", "--wait"], text=True, stdout=subprocess.DEVNULL,
                                       stderr=subprocess.PIPE, env=dict(os.environ, HANSA_SOCKET=f"{self.away.folder}/hansa.sock"))
            self.enterContext(command)
            self.addCleanup(command.kill)
            self.assertTrue(any("waiting until" in line for line in command.stderr))
            self.assertIn(f"{own} (RUNNING)", command.stderr.readline())
            return command

        guest, own = self.start_job(self.home, self.away, "guest"), self.start_job(self.away, self.away, "own")
        command = waiting()
        must(self.away, "resume")
        self.assertEqual(command.wait(DEADLINE_S), 1)
        command = waiting()
        self.sites.release("guest")
        self.home.wait_for(guest, "COMPLETED")
        self.assertIsNone(command.poll())
        self.sites.release("own")
        self.assertEqual((command.wait(DEADLINE_S), self.away.state(own)), (0, "COMPLETED"))
        self.assertEqual(answer(self.away, "drain", "--wait")["guests"], [])

    def test_a_refused_leave_neither_drains_nor_returns_nor_cancels(self):
        must(self.away, "federation", "create", "east")
        must(self.away, "drain", "--at", "2099-01-01T03:00Z", "--reason", "firmware")
        guest, sent = self.start_job(self.home, self.away, "guest"), self.start_job(self.away, self.home, "sent")
        queued = self.home.submit("--sites", "away", "-c", "2", "--wrap", "true")
        wait_until(lambda: self.home.job(queued)["expected_start"], "it waits at away")
        for words in ([], ["--cancel-guests"]):
            refused = self.away.hansa("leave", *words)
            self.assertEqual((refused.returncode, "Nothing was changed" in refused.stderr), (1, True), refused.stderr)
            guests = {job["id"]: job["state"] for job in answer(self.away, "queue", "--guests")["jobs"]}
            self.assertEqual(guests, {guest: "RUNNING", queued: "PENDING"})
            self.assertFalse(answer(self.away, "status")["draining"])
        self.sites.release("sent")
        self.away.wait_for(sent, "COMPLETED")
        self.assertIn(guest, must(self.away, "leave", "--cancel-guests"))
        self.assertEqual((self.home.state(guest), self.reasons()), ("CANCELLED", ["firmware"]))


if __name__ == "__main__":
    unittest.main()
