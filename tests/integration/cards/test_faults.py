"""A faulty card takes no jobs, its job is not blamed, and a tool that hangs holds nothing up."""
import json
import re
import unittest

import nodes
from card_sites import OnANode, wait_until


class OfAnyVendor:
    def tearDown(self):
        self.doCleanups()
        self.node.heal()
        self.wait_for_faults([])

    def wait_for_faults(self, numbers):
        def faulty():
            return [card["number"] for card in json.loads(self.get("/v1/accelerators"))["accelerators"] if card["fault"]]
        wait_until(lambda: faulty() == numbers, f"the faulty cards are {numbers}")

    def test_none_of_twenty_jobs_fails_beside_a_dead_card_which_returns_when_it_is_healthy(self):
        self.node.set(0, lost=True)
        jobs = [self.start(self.guest, self.probe) for _ in range(20)]
        self.assertEqual([self.state_at_end(self.guest, job) for job in jobs], ["COMPLETED"] * 20)
        self.assertNotIn([0], [self.numbers_in(self.guest.shell(f"hansa logs {job}")) for job in jobs])
        wait_until(lambda: f"accelerator 0 ({self.node.cards[0]['id']})" in self.status(), "status names the card")
        self.assertRegex(self.get("/metrics"), r'hansa_accelerator_faulty\{[^}]*number="0"[^}]*\} 1\n')
        pool, = self.pools()
        wait_until(lambda: self.pools()[pool]["units_free"] == 7, "seven cards are offered")
        self.node.heal()
        self.assertEqual(len(self.numbers_in(self.output(self.guest, self.probe, "--gpus 8"))), 8)

    def test_a_run_that_fails_after_its_card_gained_errors_is_a_failure_of_the_node(self):
        script = f"{self.probe}; {self.sites.until_released(self.id())}; exit 1"
        jobs = [self.start(self.guest, script) for _ in range(2)]
        cards = [self.numbers_in(wait_until(lambda job=job: self.guest.run(f"hansa logs {job}").stdout, "it prints"))
                 for job in jobs]
        self.node.set(cards[0][0], errors=2)
        self.sites.release(self.id())
        self.assertEqual([self.state_at_end(self.guest, job) for job in jobs], ["NODE_FAIL", "FAILED"])
        self.assertIn("has errors that it can't correct", " ".join(self.guest.shell(f"hansa job {jobs[0]}").split()))
        self.wait_for_faults(cards[0])

    def test_a_card_that_a_foreign_process_fills_is_passed_over(self):
        self.node.set(0, used=self.node.total - 100)
        self.assertNotEqual(self.numbers_in(self.output(self.guest, self.probe)), [0])
        wait_until(lambda: "a process outside Hansa fills the accelerator 0" in self.status(), "status says why")


class Nvidia(OfAnyVendor, OnANode):
    NODE = nodes.Nvidia

    def test_the_list_of_nodes_shows_each_card_with_its_job_or_its_fault(self):
        self.node.set(0, lost=True)
        job, (number,) = self.hold(self.guest)
        self.wait_for_faults([0])
        listed = self.host.hansa("nodes").stdout
        self.assertRegex(listed, rf"degraded +1/8 +{job}\n")
        self.assertRegex(listed, rf"(?m)^\S+ +0 +{number} .* {job} ")
        self.assertRegex(listed, r"(?m)^\S+ +0 +0 .* does not answer")

    def test_a_card_in_mig_mode_is_passed_over_unless_the_site_lacks_the_setting(self):
        self.node.set(0, mig=True)
        self.assertNotEqual(self.numbers_in(self.output(self.guest, self.probe)), [0])
        self.host.drop_keys("skip_busy_accelerators")
        self.addCleanup(self.restart_host)
        self.addCleanup(self.host.set, "backend", "skip_busy_accelerators = true")
        self.restart_host()
        self.assertEqual(self.numbers_in(self.output(self.guest, self.probe)), [0])

    def test_while_the_tool_hangs_jobs_start_and_end_and_the_wait_is_not_their_time(self):
        with self.node.hanging_tool():
            job = self.start(self.guest, "exit 3")
            self.assertEqual(self.state_at_end(self.guest, job), "FAILED")
            self.assertLess(self.job(self.guest, job)["outcome"]["elapsed_s"], 3)  # each wait is 3 s or more
            self.restart_host()
            self.assertEqual(len(self.numbers_in(self.output(self.guest, self.probe, "--gpu-memory 80G"))), 1)
            self.assertIn("tell nothing of their state", self.status())
        self.restart_host()

    def test_a_fault_that_was_seen_before_the_tool_hung_still_makes_a_failure_that_of_the_node(self):
        job = self.start(self.guest, f"{self.probe}; {self.sites.until_released(self.id())}; exit 1")
        number, = self.numbers_in(wait_until(lambda: self.guest.run(f"hansa logs {job}").stdout, "it prints"))
        self.node.set(number, errors=2, load=37)
        wait_until(lambda: "37 % now" in self.guest.shell(f"hansa job {job}"), "the card was read")
        with self.node.hanging_tool():
            self.sites.release(self.id())
            self.assertEqual(self.state_at_end(self.guest, job), "NODE_FAIL")
        self.restart_host()

    def test_a_restart_does_not_take_a_jobs_memory_for_that_of_a_foreign_process(self):
        _, (number,) = self.hold(self.guest)
        self.node.set(number, used=70000)
        self.restart_host()
        self.assertNotIn("fills", self.status())

    def test_a_job_that_needs_the_faulty_card_is_promised_no_start_and_runs_when_it_is_back(self):
        self.node.set(0, errors=1)
        self.restart_host()
        for who in (self.guest, self.owner):
            self.assertNotIn("would run here", who.run("hansa submit --test-only --gpus 8 --wrap true").stdout)
        jobs = {who: self.start(who, "true", "--gpus 8") for who in (self.guest, self.owner)}
        self.assertEqual([self.job(*each)["expected_start"] for each in jobs.items()], [None, None])
        self.node.heal()
        self.assertEqual([self.state_at_end(*each) for each in jobs.items()], ["COMPLETED"] * 2)

    def test_with_a_broken_driver_the_site_is_not_well_and_a_check_names_the_error(self):
        self.addCleanup(self.node.build_driver)
        self.node.build_driver("INIT_ERROR=803")
        for number in range(8):
            self.node.set(number, lost=True)
        self.restart_host()
        wait_until(lambda: self.host.hansa("status").returncode == 1, "the site is not well")
        code, steps = self.check("a100")
        self.assertEqual((code, steps["outside"]["code"], steps["plain"]["result"]), (1, 803, "failed"))

    def test_a_card_with_an_error_for_its_name_gets_no_job(self):
        self.addCleanup(self.node.set, 0, product=self.node.product)
        self.node.set(0, product="[Unknown Error]")
        self.assertNotEqual(self.numbers_in(self.output(self.guest, self.probe)), [0])
        self.assertRegex(self.status(), r"accelerator 0 \S+ of \S+ does not answer")

    def test_a_card_on_which_two_users_fail_is_out_across_a_restart_until_the_probe_passes(self):
        self.addCleanup(self.node.build_driver)
        self.node.build_driver("BROKEN_CARD=0")
        for who in (self.guest, self.owner) * 3:
            self.assertEqual(self.state_at_end(who, self.start(who, self.probe)), "FAILED")
        self.wait_for_faults([0])
        self.restart_host()
        self.assertIn(f"kept failing on the accelerator 0 ({self.node.cards[0]['id']})", self.status())
        self.assertEqual(self.numbers_in(self.output(self.guest, self.probe)), [1])
        code, steps = self.check("a100")
        self.assertEqual((code, steps["withdrawn"]["code"], steps["plain"]["result"]), (1, 719, "passed"))
        self.node.build_driver()
        code, steps = self.check("a100")
        self.assertEqual((code, steps["all"]["result"]), (0, "passed"), steps)
        self.assertNotIn("kept failing", self.status())

    def test_owners_see_the_use_of_each_card_in_the_metrics(self):
        self.node.set(5, load=40, used=1024)
        wait_until(lambda: re.search(r'_load_ratio\{[^}]*number="5"[^}]*\} 0.4', self.get("/metrics")), "it is there")


class Amd(OfAnyVendor, OnANode):
    NODE = nodes.Amd

    def test_a_restart_while_a_card_is_absent_gives_no_card_to_a_second_job(self):
        first, _ = self.hold(self.guest)
        self.assertEqual(self.hold(self.guest)[1], [1])
        self.cancel(self.guest, first)
        self.node.set(0, lost=True)
        self.restart_host()
        self.wait_for_faults([0])
        self.assertEqual(self.hold(self.guest, "--gpus 6")[1], [2, 3, 4, 5, 6, 7])

    def test_a_daemon_that_starts_without_the_driver_offers_the_cards_only_once_they_are_back(self):
        for number in range(8):
            self.node.set(number, lost=True)
        self.restart_host()
        self.wait_for_faults(list(range(8)))
        self.node.heal()
        self.assertEqual(len(self.numbers_in(self.output(self.guest, self.probe, "--gpus 8"))), 8)


class Hygon(OfAnyVendor, OnANode):
    NODE = nodes.Hygon


class Ascend(OfAnyVendor, OnANode):
    NODE = nodes.Ascend

    @classmethod
    def before_init(cls):
        """The pool must have all eight cards, although the tool does not list this one."""
        cls.node.set(2, lost=True)

    def setUp(self):
        self.node.heal()
        self.wait_for_faults([])


class Cambricon(OfAnyVendor, OnANode):
    NODE = nodes.Cambricon


if __name__ == "__main__":
    unittest.main()
