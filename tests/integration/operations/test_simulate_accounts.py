"""hansa simulate with prices, power, files and models of different speed."""
import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

import support  # noqa: F401
import test_simulate
from sites import PROGRAMS

ROOT = Path(__file__).resolve().parents[3]
SITES = """site,region,nodes,gpus_per_node,model,price,watts,carbon_g_per_kwh,rtt_ms,mbit_s,cache_gb
home,east,1,8,a100,10,500,600,1,,
cheap,west,1,8,a100,4,500,700,30,100,15
green,west,1,8,h800,12,1000,100,30,,
"""
GIB_S = 8 * 2**30 / 100e6  # to the site `cheap`


class Accounts(test_simulate.Simulation):
    def federated(self, jobs, *words):
        return self.figures("--mode", "federated", *words, jobs=jobs, sites=SITES)

    def waits_by_user(self, jobs, *words):
        return [user["wait_mean_s"] for user in self.federated(jobs, *words)["by_user"]]

    def test_what_one_site_pays_another_earns_and_each_wish_has_its_price(self):
        run = self.federated("wish,submit_s,run_s,gpus\nfastest,0,3600,2\ncheapest,0,3600,2\ngreenest,0,3600,2\n")
        self.assertEqual([(round(site["earned"]), round(site["paid"])) for site in run["by_site"]], [(0, 32), (8, 0), (24, 0)])
        self.assertEqual([(wish["wish"], round(wish["cost"]), round(wish["co2_kg"], 2)) for wish in run["by_wish"]],
                         [("fastest", 20, 0.6), ("cheapest", 8, 0.7), ("greenest", 24, 0.2)])
        self.assertAlmostEqual(run["kwh"], 4, 2)

    def test_sites_of_two_federations_deal_through_centres_which_pass_on_no_job_with_a_round_trip(self):
        site = ('[[site]]\nname = "{}"\nfederation = "{}"\nregion = "{}"\n'
                '[[site.pool]]\nname = "gpu"\nmodel = "a100"\nnodes = 1\naccelerators = 8\ncpus = 8\nmemory_gb = 8\nprice = {}\n')
        jobs = "site,wish,submit_s,run_s,gpus,within_ms,input_gb,output_gb\nhome,cheapest,0,3600,2,,1,1\nhome,cheapest,0,3600,1,100,,\n"
        for federation, cost in ("east", 8 + 4), ("west", 8 + 10):
            scenario = 'currency = "CNY"\n' + site.format("home", "east", "east", 10) + site.format("cheap", federation, "west", 4)
            (self.folder / "two.toml").write_text(scenario, encoding="utf-8")
            run = self.figures("--mode", "federated", "--capacity", "two.toml", jobs=jobs, sites="site,nodes,cpus\nother,1,1\n")
            self.assertEqual((round(run["cost"]), round(run["transferred_gb"])), (cost, 2))

    def test_a_name_that_no_real_site_could_have_makes_a_replay_no_longer(self):
        jobs = "wish,submit_s,run_s,gpus\ncheapest,0,60,2\ncheapest,200000,60,2\n"
        sites = "site,nodes,gpus_per_node,price,currency\nhome,1,8,10,CNY\n{},1,8,4,CNY\n"
        plain, odd = (self.figures("--mode", "federated", jobs=jobs, sites=sites.format(name))
                      for name in ("cheap", "西部_1"))
        self.assertAlmostEqual(odd["cost"], plain["cost"], 2)
        self.assertLess(odd["events"], 1.05 * plain["events"])

    def test_the_mean_over_users_counts_a_user_with_many_jobs_once(self):
        jobs = "user,submit_s,run_s,gpus\n" + 3 * "ana,0,600,8\n" + "bo,5000,600,8\n"
        wait = self.federated(jobs, "--mode", "isolated")["wait"]
        self.assertEqual((round(wait["mean"], -1), round(wait["mean_over_users"], -1)), (450, 300))

    def test_a_faster_model_ends_sooner_and_may_be_the_cheapest(self):
        run = self.federated("wish,submit_s,run_s,gpus\ncheapest,0,3600,1\n", "--speed", "h800=4")
        self.assertEqual((round(run["by_wish"][0]["run_mean_s"]), round(run["cost"])), (900, 3))

    def test_a_job_that_was_traced_on_a_fast_model_takes_longer_on_a_slow_one(self):
        run = self.federated("model,submit_s,run_s,gpus\nh800,0,1800,1\n", "--speed", "h800=2", "--mode", "isolated")
        self.assertEqual(round(run["cost"]), 10)

    def test_a_patient_job_waits_for_the_night_of_its_sites_clock_unless_its_deadline_is_near(self):
        (self.folder / "night").write_text('[[prices.rule]]\nhours = ["22:00-06:00"]\nprice_factor = 0.5\n', encoding="utf-8")
        jobs = "user,Submit,Elapsed,gpus,deadline_s\na,2026-01-05 20:00,3600,1,12h\nb,2026-01-05 20:00,3600,1,90m\n"
        run = self.federated(jobs, "--policy", "night", "--set", "billing.utc_offset=+08:00")
        self.assertEqual([(round(user["wait_mean_s"] / 3600), round(user["cost"])) for user in run["by_user"]], [(2, 2), (0, 4)])
        self.assertEqual(run["deadlines_met"], 1)

    def test_hard_wishes_keep_a_job_from_the_cheapest_site(self):
        for column, value, cost in (("within_ms", 10, 10), ("region", "east", 10), ("models", "h800", 12), ("max_cost", 1, 0)):
            run = self.federated(f"wish,submit_s,run_s,gpus,{column}\ncheapest,0,3600,1,{value}\n")
            self.assertEqual(round(run["cost"] or 0), cost, column)

    def test_inputs_travel_for_each_run_and_share_their_link(self):
        jobs = "user,wish,submit_s,run_s,gpus,input_gb,output_gb\n" + "".join(
            f"{user},cheapest,{at},60,1,1,2\n" for user, at in (("a", 0), ("b", 9000), ("c", 9000)))
        self.assertEqual([round(wait / GIB_S, 1) for wait in self.waits_by_user(jobs)], [1, 2, 2])
        self.assertEqual([site["received_gb"] for site in self.federated(jobs)["by_site"]], [6, 3, 0])

    def test_a_host_keeps_a_data_set_until_its_cache_needs_the_room(self):
        jobs = "user,wish,submit_s,run_s,gpus,dataset,dataset_gb\n" + "".join(
            f"{i},cheapest,{9000 * i},60,1,{name},10\n" for i, name in enumerate("xxyx"))
        self.assertEqual([round(wait / GIB_S) for wait in self.waits_by_user(jobs)], [10, 0, 10, 10])

    def test_a_table_of_links_may_name_its_sites_in_any_order(self):
        for table in ("0,50,1\n1,0,1\n1,1,0\n", "Mbit/s\n;green;cheap;home\ngreen;;1;1\nhome;1;50;\ncheap;1;;1\n",
                      "Cheap,HOME,green\n0,1,1\n50,0,1\n1,1,0\n", "home,cheap,green,from\n1,1,,green\n,50,1,home\n1,,1,cheap\n"):
            (self.folder / "links").write_text(table, encoding="utf-8")
            wait, = self.waits_by_user("wish,submit_s,run_s,gpus,input_gb\ncheapest,0,60,1,1\n", "--bandwidth", "links")
            self.assertEqual(round(wait / GIB_S), 2)

    def test_wishes_are_drawn_and_the_report_shows_the_accounts(self):
        jobs = "user,submit_s,run_s,gpus\n" + "".join(f"<u>,{100 * i},60,1\n" for i in range(100))
        run = self.federated(jobs, "--wish", "patient=50%", "--report", "r.html")
        self.assertAlmostEqual(run["by_wish"][1]["deadlines_promised"], 50, delta=15)
        page = (self.folder / "r.html").read_text(encoding="utf-8")
        for said in ("What was read", "What each site earned", "What each wish cost", "Which user waited", "&lt;u>"):
            self.assertIn(said, page)
        self.assertIn("add up to more than 1", self.call("--wish", "patient=0.6,greenest=0.6").stderr)

    def test_on_a_real_trace_the_west_lowers_costs_and_each_kind_of_work_finds_its_place(self):
        printed = subprocess.check_output([sys.executable, "-Bc", """import east_west as ew, json
runs = ew.runs_of(ew.drawn_jobs(ew.ROOT / "tests/data/philly_jobs.csv.gz", 2, 1)[::8])
print(json.dumps(list(runs.values())))"""], cwd=ROOT / "tests/bench", env={**os.environ, "HANSA_PROGRAMS": str(PROGRAMS)})
        alone, _, both = json.loads(printed)
        self.assertLess(both["cost"], 0.85 * alone["cost"])
        self.assertGreaterEqual(both["deadlines_met"], 0.99)
        self.assertAlmostEqual(*(sum(site[side] for site in both["by_site"]) for side in ("earned", "paid")), 3)
        self.assertFalse([fate for fate in both["fates"] if fate["kind"] == "live" and fate["is_west"]])
        green = [fate["host"] for fate in both["fates"] if fate["kind"] == "green"]
        self.assertGreater(green.count("sichuan"), 0.9 * len(green))


if __name__ == "__main__":
    unittest.main()
