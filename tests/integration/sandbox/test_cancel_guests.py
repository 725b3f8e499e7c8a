"""A host's operator sees and ends the jobs of other sites on the host's machines."""
import json
import unittest
from pathlib import Path

import support  # noqa: F401
from paying_sites import ME, PayingSites, answer, charge_of, charges, must, total
from sites import Federation, wait_until

REASON = "cancelled by the operator of away: 机房 & smoke"
WHY = ("--reason", "机房 & smoke")


def guests(site, verb="queue"):
    return {job["id"]: job["state"] for job in answer(site, verb, "--guests")["jobs"]}


class CancelGuests(PayingSites):
    def assert_cancelled(self, site, job):
        site.wait_for(job, "CANCELLED")
        self.assertEqual(site.job(job)["reason"], REASON)

    def test_running_and_waiting_tasks_end_with_the_reason_for_free_and_on_record(self):
        self.open_budget(100_000)
        array = self.send("--array", "1-3", "-c", "4", "--requeue", script=self.sites.until_released("a"))
        wait_until(lambda: sorted(guests(self.away).values()) == ["PENDING", "RUNNING", "RUNNING"], "all are there")
        tasks = guests(self.away)
        wait_until(lambda: all(self.home.job(task)["expected_start"] or self.home.job(task)["started"] for task in tasks),
                   "all are confirmed")
        self.refused(self.away, ["cancel", "--state", "RUNNING"], "no pending or running job matches")
        self.refused(self.away, ["cancel", "--user", f"{ME}@home"], "--guests")
        self.assertNotIn("no site has been chosen", must(self.home, "why", array))
        self.refused(self.away, ["cancel", array, "--reason", "a\x1b[2J"], "reason", code=2)
        must(self.away, "cancel", array, *WHY)
        for task, state in tasks.items():
            self.assert_cancelled(self.home, task)
            if state == "RUNNING":
                self.assertEqual(charge_of(self.home, task)["cause"], "cancelled_at_host")
        self.assertEqual((len(charges(self.away)), total(charges(self.away))), (2, 0))
        wait_until(lambda: self.budget("available") == 100_000, "nothing stays set aside")
        self.assertEqual(guests(self.away, "history"), dict.fromkeys(tasks, "CANCELLED"))
        for site in (self.away, self.home):
            self.refused(site, ["cancel", array], "has already ended (CANCELLED)")
        self.assertEqual(must(self.home, "job", array).count(REASON), 1)
        wait_until(lambda: any("a guest of home: 机房 & smoke" in log.read_text(encoding="utf-8")
                               for log in Path(self.away.folder).glob("**/audit/*.jsonl")), "the audit log has it")

    def test_a_guest_shows_its_size_and_ends_while_its_origin_is_away_and_the_host_restarts(self):
        job = self.start_job("a", "--exclusive")
        self.home.stop()
        self.assertEqual(self.away.job(job)["request"]["cores_per_node"], 4)
        must(self.away, "cancel", "--guests", *WHY)
        self.away.kill()
        self.away.start()
        self.assert_cancelled(self.away, job)
        self.home.start()
        self.assert_cancelled(self.home, job)

    def test_cancel_and_drain_tell_a_script_what_they_did(self):
        named, filtered = (self.home.submit("--hold", "--wrap", "true") for _ in range(2))
        partly = self.home.hansa("cancel", "--json", named, "home-999")
        self.assertEqual((partly.returncode, json.loads(partly.stdout)), (1, {"cancelled": [named]}))
        self.assertEqual(answer(self.home, "cancel", "--state", "PENDING"), {"cancelled": [filtered]})
        first = self.start_job("a")
        self.assertEqual(answer(self.away, "cancel", "--guests", *WHY), {"cancelled": [first]})
        self.assert_cancelled(self.home, first)
        second = self.start_job("b")
        planned = answer(self.away, "drain", "--at", "+2h")
        self.assertEqual((planned["draining"], planned["guests"]), (False, [second]))
        self.assertRegex(planned["maintenance"]["from"], r"^\d{4}-")
        drained = answer(self.away, "drain", "--cancel-guests", *WHY)
        self.assertEqual((drained["draining"], drained["guests"], drained["cancelled"]), (True, [], [second]))
        self.assert_cancelled(self.home, second)

    def test_drain_and_ban_name_what_still_runs_and_end_only_guests(self):
        own = self.away.submit("--sites", "away", "--wrap", self.sites.until_released("a"))
        job = self.start_job("a")
        self.assertRegex(must(self.away, "drain"), f"(?s){job}.*hansa drain --cancel-guests")
        self.refused(self.away, ["drain", "--at", "+2h", "--cancel-guests"], "not both", code=2)
        self.refused(self.away, ["leave", "--cancel-guests"], "federation")
        self.assertEqual(guests(self.away), {job: "RUNNING"})
        self.assertIn(job, must(self.away, "ban", "home", "--cancel-guests", *WHY))
        self.assert_cancelled(self.home, job)
        self.away.wait_for(own, "RUNNING")
        must(self.away, "cancel", own, *WHY)
        self.assert_cancelled(self.away, own)

    def test_the_advice_of_a_ban_tells_the_origin_and_a_plain_cancel_says_that_it_does_not(self):
        self.open_budget(100_000)
        jobs = [self.start_job("a"), self.start_job("a")]
        advice = must(self.away, "ban", "home").splitlines()[-1]
        self.refused(self.away, ["cancel", jobs[0], *WHY], "only after hansa ban home --lift", code=0)
        for command in advice.split("&&"):
            must(self.away, *command.split()[1:])
        for job in jobs:
            self.home.wait_for(job, "CANCELLED")
        wait_until(lambda: self.budget("available") == 100_000, "nothing stays set aside")
        self.assertIn("banned here", must(self.away, "sites", "--trust"))

    def follow_advice(self, site, code):
        def advice():
            return [each["text"] for each in json.loads(site.hansa("status", "--json").stdout)["problems"] if each["code"] == code]
        text, = wait_until(advice, f"the status of {site.name} says {code}")
        self.assertIn("300.00 CNY", text)
        for command in text[text.index("hansa "):].split("&&"):
            must(site, *command.split()[1:])
        self.assertEqual(advice(), [])

    def test_the_status_of_a_host_settles_a_guest_that_has_ended_during_its_ban(self):
        self.open_budget(1000)
        job = self.start_job("a")
        must(self.away, "ban", "home")
        self.sites.release("a")
        charge = charge_of(self.away, job)
        self.follow_advice(self.away, "set_aside_by_banned_origin")
        self.assertEqual((self.budget("set_aside"), self.budget("charged")), (0, total([charge])))
        self.assertIn("banned here", must(self.away, "sites", "--trust"))

    def test_the_status_of_both_sites_settles_a_job_at_a_host_that_its_origin_has_banned(self):
        self.open_budget(1000)
        job = self.start_job("a")
        must(self.home, "ban", "away")
        self.follow_advice(self.home, "set_aside_at_former_host")
        self.assertEqual(self.budget("available"), 1000)
        self.sites.release("a")
        charge_of(self.away, job)
        self.follow_advice(self.away, "set_aside_by_silent_origin")

    def test_a_cancelled_array_counts_the_tasks_that_never_began(self):
        array = self.send("--array", "0-1000%2", script=self.sites.until_released("a"))
        self.home.wait_for(array, "RUNNING")
        must(self.home, "cancel", array)
        self.home.wait_for(array, "CANCELLED")
        self.assertIn("1001 CANCELLED", must(self.home, "job", array))

    def test_a_job_that_returns_all_its_files_and_makes_none_has_no_reason(self):
        job = self.send("--output", "*")
        self.home.wait_for(job, "COMPLETED")
        self.assertNotIn("names nothing", must(self.home, "history"))

    def test_why_says_once_that_a_site_drains_and_that_nobody_bid(self):
        must(self.away, "drain", "--at", "+2m")
        job = self.send()
        wait_until(lambda: "draining" in must(self.home, "why", job), "away has declined")
        self.assertNotRegex(must(self.home, "why", job), "draining: draining|no site made a bid")

    def test_a_site_leaves_once_it_has_ended_its_guests(self):
        must(self.away, "federation", "create", "east")
        job = self.start_job("a")
        refused = self.away.hansa("leave")
        self.assertEqual((refused.returncode, job in refused.stdout), (1, True))
        self.assertIn("hansa leave --cancel-guests", refused.stdout)
        self.assertNotIn("1 jobs", refused.stderr)
        self.assertIn("left the federation", must(self.away, "leave", "--cancel-guests", *WHY))
        self.assert_cancelled(self.home, job)


class OlderOrigin(unittest.TestCase):
    def test_an_origin_of_the_last_release_shows_the_reason(self):
        pool = "name=cpu,nodes=1,cpus=2,memory_gb=4"
        with Federation(released=["home"], home=pool, away=pool).start() as sites:
            job = sites.home.submit("--sites", "away", "--wrap", sites.until_released("a"))
            sites.home.wait_for(job, "RUNNING")
            must(sites.away, "drain", "--cancel-guests", *WHY)
            sites.home.wait_for(job, "CANCELLED")
            self.assertEqual(sites.home.job(job)["reason"], REASON)


if __name__ == "__main__":
    unittest.main()
