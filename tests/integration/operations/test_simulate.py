"""hansa simulate, and how well a federation places a slice of a real trace."""
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import PROGRAMS, Federation

DATA = Path(__file__).resolve().parents[2] / "data"
# Two jobs that each take all of site a for 100 s.
JOBS = "site,job,submit_s,run_s,cpus\na,1,0,100,8\na,2,10,100,8\n"
SITES = "site,nodes,cpus\na,1,8\nb,1,8\n"
SACCT = """JobID|Submit|Elapsed|Timelimit|AllocTRES|JobName
1|2026-01-01T00:00:00|00:01:40|UNLIMITED|cpu=8,mem=1.50G,node=1|"a|b
1.batch|2026-01-01T00:00:00|00:01:40||cpu=8|batch
2|2026-01-01T00:00:10|00:01:40|1-00:00:00|cpu=8,node=1|b
3|2026-01-01T00:00:11|00:00:00|10:00||never ran
"""


class Simulation(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, *words, jobs=JOBS, sites=SITES):
        for name, text in (("jobs", jobs), ("sites", sites)):
            (self.folder / name).write_bytes(text if isinstance(text, bytes) else text.encode())
        return subprocess.run([f"{PROGRAMS}/hansa", "simulate", "--jobs", "jobs", "--capacity", "sites", *words],
                              cwd=self.folder, text=True, capture_output=True, check=False)

    def figures(self, *words, **files):
        done = self.call("--json", *words, **files)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)


class Simulate(Simulation):
    def waits(self, *words, **files):
        return [round(mode["wait"]["mean"]) for mode in self.figures(*words, **files)]

    def test_every_format_of_a_trace_gives_the_same_waits(self):
        swf = "; a comment\n;another; of two parts\n" + "".join(f" {n}  {at} 0 100 8{' -1' * 13}\n" for n, at in ((1, 0), (2, 10)))
        saved = ("Jobs of May\n\n" + JOBS).replace(",", ";").replace("\n", "\r\n").encode("utf-16")
        for jobs in (JOBS, SACCT, swf, saved):
            self.assertEqual(self.waits(jobs=jobs), [45, 0, 0], jobs)

    def test_a_node_that_sinfo_names_in_two_partitions_counts_once(self):
        self.assertEqual(self.waits(sites="NODELIST CPUS MEMORY GRES\nn1 8 4000 (null)\nn1 8 4000 (null)\n"), [45] * 3)

    def test_a_sites_own_history_is_replayed_on_the_live_federation(self):
        with Federation(home="name=cpu,nodes=1,cpus=2,memory_gb=1").start() as sites:
            sites.home.submit("--wait", "--array", "1-3", "--wrap", "true")
            history = sites.home.hansa("history", "--json").stdout
            done = sites.home.hansa("simulate", "--jobs", "/dev/stdin", "--mode", "central", "--json", input=history)
        self.assertEqual(json.loads(done.stdout)["jobs"], 3)

    def test_a_sites_settings_and_policy_count(self):
        (self.folder / "closed").write_text('[guests]\notherwise = "decline"\n', encoding="utf-8")
        self.assertEqual(self.waits("--policy", "b=closed"), [45, 45, 0])
        self.assertEqual(self.waits("--set", "a:placement.margin_ms=600000"), [45, 45, 0])

    def test_a_mistake_is_named_with_its_line_or_the_command_to_use(self):
        for jobs, said in ((JOBS + "a,3,soon,1,1\n", "jobs, line 4: submit_s is 'soon'"),
                           ("JobID|Elapsed\n1|00:01:00\n", "use: sacct --allusers"), ("", "no job that ran")):
            done = self.call(jobs=jobs)
            self.assertEqual((done.returncode, said in done.stderr), (2, True), done.stderr)

    def test_the_seed_decides_the_output(self):
        first, again, other = (self.call("--repeat", "3", "--seed", seed).stdout for seed in "112")
        self.assertEqual(first, again)
        self.assertNotEqual(first, other)

    def test_a_job_that_waits_elsewhere_takes_a_better_offer_also_at_home(self):
        for early in "ac":
            jobs = "site,job,submit_s,run_s,limit_s,cpus\n" + "".join(
                f"{site},{site},0,{500 if site == early else 3000},{3001 if site == 'b' else 9000},8\n" for site in "abc")
            run = self.figures("--mode", "federated", "--explain", "x", jobs=jobs + "a,x,10,50,60,8\n", sites=SITES + "c,1,8\n")
            self.assertRegex(" ".join(run["story"]), f"waits at b, which expects .* starts at {early}")
            self.assertLess(run["wait"]["max"], 500)

    def test_a_report_keeps_names_as_text_and_runs_are_compared_job_by_job(self):
        files = {"jobs": JOBS.replace("a,", "=<i>,").replace("100", "1000"), "sites": SITES.replace("a,", "=<i>,")}
        self.figures("--mode", "isolated", "--csv", "before", **files)
        run = self.figures("--mode", "federated", "--compare", "before", "--report", "r.html", **files)
        self.assertEqual(run["compared"]["largest"], [{"job": "2", "change_s": -990}])
        self.assertNotIn("<i>", (self.folder / "r.html").read_text(encoding="utf-8"))
        self.assertIn("federated,'=<i>,2,", (self.folder / "r.waits.csv").read_text(encoding="utf-8"))

    def test_on_a_real_trace_the_federation_matches_one_queue_and_without_shares_beats_its_first_come_order(self):
        files = {"jobs": (DATA / "philly_jobs.csv.gz").read_bytes(), "sites": (DATA / "philly_capacity.csv").read_bytes()}
        # Fair shares give up some of the mean wait, and fifo has none.
        federated, central, fifo = (self.figures("--repeat", "2", "--set", "placement.fair_shares=false", "--mode", *words, **files)
                                    for words in (["federated"], ["central"], ["central", "--order", "fifo"]))
        self.assertEqual(federated["jobs"], central["jobs"])
        self.assertLess(federated["wait"]["mean"], min(1.15 * central["wait"]["mean"], fifo["wait"]["mean"]))
        shared = self.figures("--mode", "federated", **files)
        self.assertLess(shared["wait"]["mean"], 1.15 * federated["wait"]["mean"])
        self.assertLessEqual(max(federated["moves_max"], shared["moves_max"]), 2)

    def test_many_small_sites_wait_not_much_longer_than_one_queue(self):
        files = {"jobs": (DATA / "small35_jobs.csv.gz").read_bytes(), "sites": (DATA / "small35_capacity.csv").read_bytes()}
        federated, central = (self.figures("--repeat", "2", "--mode", mode, **files) for mode in ("federated", "central"))
        self.assertLess(federated["wait"]["mean"], 2.3 * central["wait"]["mean"])

    def test_sites_get_to_know_each_other_with_a_few_events_for_each_pair(self):
        sites = SITES + "".join(f"s{number},1,8\n" for number in range(38))
        self.assertLess(self.figures("--mode", "federated", sites=sites)["events"], 15 * 40 * 40)


if __name__ == "__main__":
    unittest.main()
