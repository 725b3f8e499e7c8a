"""Cheapest, greenest, deadlines and cost limits, as people type them."""
import csv
import io
import json
import os
import re
import subprocess
import time
import unittest
from datetime import datetime, timedelta, timezone

import support  # noqa: F401
from paying_sites import answer, charge_of, charges, must, set_policy, total
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until

CARDS = "nodes=1,accelerators=2,cpus=4,memory_gb=8"
JOB = ("--gpus", "1", "--time", "1h")


class Wishes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(east=[f"name=h800,model=nvidia-h800,{CARDS},tflops=990,price=28,watts=900",
                                     f"name=a100,model=nvidia-a100,{CARDS},tflops=312,price=12,watts=500"],
                               west=[f"name=h100,model=nvidia-h100,{CARDS},tflops=990,price=20,watts=800",
                                     f"name=v100,model=nvidia-v100,{CARDS},tflops=125,price=10,watts=1000"])
        cls.addClassCleanup(cls.sites.close)
        cls.east, cls.west = cls.sites.east, cls.sites.west
        cls.east.set("billing", 'currency = "CNY"\ncarbon_g_per_kwh = 582.7')
        cls.west.set("billing", f'currency = "CNY"\ncarbon_g_per_kwh = {[150] * 24}')
        for site in (cls.east, cls.west):
            site.set("placement", "answer_by_ms = 1000")
        cls.sites.start()

    def tearDown(self):
        self.east.hansa("cancel", "--me")

    def slurm(self, command, *words):
        return subprocess.run([f"{PROGRAMS}/hansa-{command}", *words], text=True, capture_output=True, check=False,
                              env=dict(os.environ, HANSA_SOCKET=f"{self.east.folder}/hansa.sock"), cwd=self.sites.witness,
                              timeout=DEADLINE_S)

    def ranked(self, *words):
        def all_four():
            lines = [line for line in answer(self.east, "quote", *JOB, *words)["quotes"] if line["offers"]]
            return len(lines) >= 4 and sorted(lines, key=lambda line: line["rank"])
        return wait_until(all_four, "both sites offer both pools")

    def waits_as(self, job, reason):
        wait_until(lambda: self.east.job(job)["reason_code"] == reason, f"{job} waits as {reason}")

    def test_quote_why_and_placement_agree_on_the_cheapest_of_all_pools(self):
        self.assertEqual([(line["pool"], line["cost"], line["chosen"]) for line in self.ranked("--prefer", "cheapest")],
                         [("v100", "10.00", True), ("a100", "12.00", False), ("h100", "20.00", False), ("h800", "28.00", False)])
        self.assertRegex(must(self.east, "quote", *JOB, "--prefer", "cheapest"), r"v100 .* 10\.00 CNY +1 +0\.15 +<- would run")
        job = self.east.submit(*JOB, "--prefer", "cheapest", "--wrap", "true")
        self.assertEqual(charge_of(self.east, job)["pool"], "v100")
        self.assertIn("west is the cheapest: 10.00 CNY in its pool v100", must(self.east, "why", job))
        for words in (("quote", *JOB, "--prefer", "cheapest"), ("why", job)):
            self.assertEqual(re.findall(r" nvidia-(\w+) ", must(self.east, *words)), ["v100", "a100", "h100", "h800"])

    def test_a_stated_speed_divides_the_cost(self):
        best = self.ranked("--prefer", "cheapest", "--speed", "h800=4")[0]
        self.assertEqual((best["pool"], best["cost"], best["at_most"]), ("h800", "7.00", "28.00"))

    def test_green_work_goes_to_clean_power_and_its_charge_shows_the_estimate(self):
        job = self.east.submit(*JOB, "--prefer", "greenest", "--wrap", "sleep 0.5")
        charge = charge_of(self.east, job)
        self.assertEqual(charge["pool"], "h100")
        self.assertAlmostEqual(charge["estimated_kwh"], 0.8 * charge["billed_s"] / 3600)
        self.assertAlmostEqual(charge["estimated_co2_kg"], charge["estimated_kwh"] * 0.15)
        row, = csv.DictReader(io.StringIO(must(self.east, "usage", "--pool", "h100", "--csv")))
        self.assertAlmostEqual(float(row["estimated_kwh"]), charge["estimated_kwh"], places=5)
        for verb in ("charges", "usage"):
            self.assertRegex(must(self.east, verb), r"EST\. KWH +EST\. CO2 KG")

    def test_a_deadline_waits_for_the_night_unless_that_is_too_late(self):
        night = [(datetime.now(timezone.utc) + timedelta(hours=hours)).strftime("%H:00") for hours in (4, 10)]
        set_policy(self.west, f'[[prices.rule]]\nhours = "{night[0]}-{night[1]}"\nprice_factor = 0.5\n')
        self.addCleanup(set_policy, self.west, "")
        patient = self.east.submit(*JOB, "--deadline", "12h", "--wrap", "true")
        self.waits_as(patient, "better_hour")
        self.assertRegex(self.east.job(patient)["next"], f"T{night[0]}:0.Z for a better offer of west: 5.00 CNY")
        urgent = self.east.submit(*JOB, "--deadline", "2h", "--wrap", "true")
        self.assertEqual(charge_of(self.east, urgent)["unit_price"], "10.00")

    def test_an_impossible_deadline_is_refused_at_once(self):
        for done in (self.east.hansa("submit", *JOB, "--deadline", "30m", "--wrap", "true"),
                     self.slurm("sbatch", "--gpus=1", "--time=60", "--deadline=now+30minutes", "--wrap", "true")):
            self.assertEqual(done.returncode, 1)
            self.assertIn("can't end by its deadline", done.stderr)

    def test_sbatch_removes_a_job_that_can_no_longer_end_by_its_deadline(self):
        deadline = time.strftime("%Y-%m-%dT%H:%M:%S", time.localtime(time.time() + 68))
        job = self.slurm("sbatch", "--parsable", "--gpus=1", "--hold", "--time=1", f"--deadline={deadline}", "--wrap", "true")
        number = job.stdout.strip()
        self.assertIn(f"Deadline={deadline}", self.slurm("scontrol", "show", "job", number).stdout, job.stderr)
        self.east.wait_for(number, "CANCELLED")
        self.assertIn("JobState=DEADLINE Reason=DeadLine", self.slurm("scontrol", "show", "job", number).stdout)

    def test_a_longer_time_limit_brings_that_removal_forward(self):
        number = self.slurm("sbatch", "--parsable", "--gpus=1", "--hold", "--time=1", "--deadline=now+1hour",
                            "--wrap", "true").stdout.strip()
        self.assertEqual(self.slurm("scontrol", "update", f"JobId={number}", "TimeLimit=90").stderr, "")
        self.waits_as(number, "deadline_missed")

    def test_a_descendant_that_runs_again_stays_within_the_max_cost_of_its_ancestor(self):
        parent = self.east.submit(*JOB, "--max-cost", "11", "--sites", "west", "--wrap",
                                  "sbatch --parsable --gpus=1 --time=60 --wrap true")
        self.east.wait_for(parent, "COMPLETED")
        child = re.search(r"^\d+", must(self.east, "logs", parent), re.MULTILINE)[0]
        self.east.wait_for(child, "COMPLETED")
        again = must(self.east, "rerun", child).split()[-1]
        self.assertRegex(must(self.east, "job", again), r"max cost +11\.00")

    def test_tasks_beyond_the_max_cost_wait(self):
        job = self.east.submit(*JOB, "--max-cost", "10.001", "--array", "1-3", "--wrap", "sleep 0.5")
        wait_until(lambda: charges(self.east, job), "the first task is charged")
        self.waits_as(f"{job}_3", "max_cost")
        self.assertEqual(len(charges(self.east, job)), 1)
        self.assertLessEqual(total(charges(self.east, job), "booked"), 10)
        quote = json.loads(must(self.east, "quote", *JOB, "--max-cost", "5", "--json"))
        self.assertFalse(any(line["chosen"] for line in quote["quotes"]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
