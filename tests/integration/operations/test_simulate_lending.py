"""hansa simulate with reclaimable jobs."""
import unittest

import test_simulate

# A day's job of `small` fits only at `owner`, whose own job of an hour comes two hours later.
SITES = "site,nodes,gpus_per_node,cpus,price\nowner,1,8,64,10\nsmall,1,0,8,1\n"
JOBS = "site,job,submit_s,run_s,gpus\nsmall,long,0,86400,8\nowner,short,7200,3600,8\n"


class Lending(test_simulate.Simulation):
    def replay(self, mode, *words):
        return self.figures("--mode", mode, *words, jobs=JOBS, sites=SITES)

    def test_the_owner_waits_for_the_notice_and_the_long_job_loses_that_hour_a_save_and_a_load(self):
        for mode in ("federated", "central"):
            run = self.replay(mode, "--wish", "reclaimable=1")
            lending = run["lending"]
            self.assertAlmostEqual(run["wait"]["max"], 120, delta=2)
            self.assertAlmostEqual(lending["reclaimable_delay_s"], 3600 + 120 + 60, delta=3)
            self.assertAlmostEqual(run["delay"]["mean"], (120 + 3780) / 2, delta=3)
            self.assertAlmostEqual(lending["work_lost"], 180 / 90180, 4)

    def test_the_owners_report_has_earnings_and_waits_against_a_replay_without_lending(self):
        owner = self.replay("federated", "--wish", "reclaimable=100%", "--report", "report")["lending"]["by_site"][0]
        self.assertAlmostEqual(owner["earned"], 8 * 4 * (86400 + 60) / 3600, 1)
        self.assertAlmostEqual(owner["own_wait_added_s"], 120 - 79200, delta=3)
        self.assertIn("What lending earned each owner", (self.folder / "report").read_text(encoding="utf-8"))

    def test_a_slow_link_adds_the_checkpoints_way_home_and_back_to_the_delay(self):
        run = self.replay("federated", "--wish", "reclaimable=1", "--bandwidth", "10")
        self.assertAlmostEqual(run["lending"]["reclaimable_delay_s"], 180 + 2 * 80 * 2**30 / 10e6, delta=5)

    def test_a_sites_own_rule_counts(self):
        (self.folder / "policy").write_text('[[lend]]\nnotice = "10s"\nleast_run = "3h"\n', encoding="utf-8")
        run = self.replay("federated", "--wish", "reclaimable=1", "--policy", "policy")
        self.assertAlmostEqual(run["wait"]["max"], 3610, delta=2)

    def test_without_the_wish_the_delay_is_the_wait(self):
        run = self.replay("federated")
        self.assertAlmostEqual(run["delay"]["mean"], run["wait"]["mean"])
        self.assertNotIn("lending", run)


if __name__ == "__main__":
    unittest.main()
