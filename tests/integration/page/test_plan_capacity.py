"""docs/operators/plan-capacity.md: its commands as they are written, and its screen in Chromium (plan_capacity.mjs).

The pictures and the printed reports go to build/screenshots.
"""
import csv
import json
import os
import re
import shutil
import subprocess
import sys
import time
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, free_port_pair, wait_until
from web_site import Client

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "deploy/demo"))
from simulated_month import REGIONS, region_titles_line, simulate_month, write_scenario  # noqa: E402

TUTORIAL = (ROOT / "docs/operators/plan-capacity.md").read_text(encoding="utf-8")
MAKE_TOKEN, REPORT, EXPORT, ADD_CARDS = re.findall(r"```sh\n(.*?)```", TUTORIAL, re.DOTALL)


class Planner(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(hub=[], taihu="name=gpu,model=nvidia-a100,nodes=1,accelerators=8,cpus=8,memory_gb=64,tflops=312")
        cls.addClassCleanup(cls.sites.close)
        cls.folder = Path(cls.sites.folder)
        cls.readers = {site: Client(free_port_pair()) for site in cls.sites.sites.values()}
        for site, reader in cls.readers.items():
            site.set("", f'http = "127.0.0.1:{reader.port}"')
            site.show_all_jobs()
        cls.sites.taihu.set("", 'labels = ["secret=1"]')
        cls.sites.hub.set("", region_titles_line().replace("{", '{ "cn/east/test" = "Test region",', 1))
        simulate_month(Path(PROGRAMS), cls.folder / "month", Path(cls.sites.hub.folder, "state"))
        cls.sites.start()
        for site, reader in cls.readers.items():
            reader.token = site.hansa(*MAKE_TOKEN.split()[1:], check=True).stdout.strip()

    def as_reader(self, site, commands):
        reader = self.readers[site]
        variables = {"PATH": f"{PROGRAMS}:{os.environ['PATH']}", "HANSA_URL": f"http://127.0.0.1:{reader.port}", "HANSA_TOKEN": reader.token}
        done = subprocess.run(["sh", "-ec", commands], cwd=self.folder, env=variables, text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def test_the_command_prints_the_figures_of_the_api_and_says_that_they_are_simulated(self):
        done = self.as_reader(self.sites.hub, REPORT)
        self.assertIn("simulated", done.stderr)
        self.assertRegex(done.stdout, r"cn/west/gansu +nvidia-a100")
        self.assertRegex((self.folder / "capacity.csv").read_text(encoding="utf-8"), "(?s)^\ufeff\\w.*nvidia-h800")
        table, report = (self.as_reader(self.sites.hub, f"hansa capacity --since 40d {form}").stdout for form in ("--noheader", "--json"))
        self.assertEqual([line.split()[:4] for line in table.splitlines()],
                         [[row["model"], *(f"{row[field]:.1f}" for field in ("units", "pflops", "used"))] for row in json.loads(report)["models"]])

    def capacity(self, options):
        return self.as_reader(self.sites.hub, f"hansa capacity {options}")

    def test_the_command_reports_one_region_and_model_with_the_peak_of_its_shortage(self):
        choice = "--since 40d --region cn/east/suzhou --model h800"
        report, everywhere = (json.loads(self.capacity(f"{each} --json").stdout) for each in (choice, "--since 40d --model h800"))
        model, = report["models"]
        self.assertEqual({(row["region"], row["model"]) for row in report["sites"]}, {("cn/east/suzhou", "nvidia-h800")})
        self.assertLess(report["total"]["pflops"], everywhere["total"]["pflops"])
        self.assertGreater(model["peak_missing"], 0)
        printed = self.capacity(choice).stdout
        self.assertRegex(printed, r"^Suzhou \(cn/east/suzhou\), h800\n.*\nMODEL .* HOURS SHORT +MISSING AT PEAK\n")
        self.assertRegex(printed, rf"\nnvidia-h800 .* {model['peak_missing']:.0f}\n")
        self.assertNotIn("west", printed)
        rows = list(csv.DictReader(self.capacity(f"{choice} --csv").stdout.splitlines()))
        self.assertEqual({row["model"] for row in rows}, {"", "nvidia-h800"})
        self.assertEqual({row["region"] for row in rows}, {"", "cn/east/suzhou"})
        self.assertEqual([float(row["units"]) for row in rows if row["kind"] == "peak_missing"], [model["peak_missing"]])
        self.assertRegex(self.capacity("--since 40d --by region --noheader").stdout, r"(?m)^cn/west/gansu .* Gansu$")

    def test_a_choice_without_figures_is_answered_with_the_known_regions_and_models(self):
        for form in ([], ["--csv"], ["--json"]):
            done = self.sites.hub.hansa("capacity", "--since", "40d", "--region", "suzho", *form)
            self.assertEqual((done.returncode != 0, done.stdout), (True, ""))
            self.assertRegex(done.stderr, "recorded for suzho: .*cn/east/suzhou.*nvidia-h800")

    def test_a_region_and_a_model_may_be_typed_as_the_screen_shows_them(self):
        for region in ("Suzhou", "苏州", "CN/East/Suzhou", "cn/east/suzhou/"):
            printed = self.capacity(f"--since 40d --region {region} --model 'NVIDIA H800'").stdout
            self.assertRegex(printed, r"^Suzhou \(cn/east/suzhou\).*\n.*\n.*\nnvidia-h800 ")
        self.assertIn("\nhuawei-ascend910b ", self.capacity("--since 40d --model 'Huawei Ascend 910B'").stdout)

    def test_the_period_is_named_in_the_sites_time_zone_wherever_the_reader_is(self):
        printed = self.as_reader(self.sites.hub, "TZ=EST5 hansa capacity --since 2026-03 --until 2026-03").stdout
        self.assertIn("from 2026-03-01 00:00 +0000 to 2026-04-01 00:00 +0000", printed)

    def test_shortages_are_compared_only_with_a_period_that_was_recorded_as_well(self):
        self.assertRegex(self.capacity("--since 7d").stdout, r"period before.*\n.* HOURS SHORT +MISSING AT PEAK\n")
        self.assertRegex(self.capacity("--since 25d").stdout, r"(?s)period before[^\n]*\n[^\n]* SEEN%\n.*Shortages are not compared")

    def test_a_week_is_compared_with_the_week_before(self):
        first, second, third = (time.strftime("%FT%H:00:00Z", time.gmtime(time.time() - days * 86_400)) for days in (15, 8, 1))
        before, week = (f"--since {since} --until {until} --region cn/east" for since, until in ((first, second), (second, third)))
        old, new = (json.loads(self.capacity(f"{each} --json").stdout)["total"] for each in (before, week))
        self.assertEqual(new["previous_utilisation"], old["utilisation"])
        self.assertRegex(self.capacity(week).stdout,
                         rf"(?s)since the period before.*all cards .* {old['utilisation'] * 100:.0f} -> {new['utilisation'] * 100:.0f} ")
        self.assertNotIn("period before", self.capacity("--since 40d").stdout)

    def test_a_title_of_a_region_is_one_text_or_both_languages(self):
        config = Path(self.sites.taihu.config)
        for titles, is_allowed in (('{ "cn/east" = "East" }', True), ('{ "cn/east" = { en = "East" } }', False), ('"East"', False),
                                   ('{ "CN East" = "East" }', False), ('{ cn = "" }', False), ('{ cn = { en = "a", de = "b" } }', False)):
            config.with_name("titled.toml").write_text(f"region_titles = {titles}\n{config.read_text(encoding='utf-8')}", encoding="utf-8")
            done = subprocess.run([f"{PROGRAMS}/hansad", "--check", config.with_name("titled.toml")],
                                  text=True, capture_output=True, check=False)
            self.assertEqual((done.returncode == 0, "region_titles" in done.stderr), (is_allowed, not is_allowed), (titles, done.stderr))

    def test_options_that_make_no_sense_are_refused(self):
        for line, advice in (("capacity --csv", "needs --since"), ("capacity --model a100", "needs --since"),
                             ("capacity --since 1d --model a100 --model h800", "only once"), ("capacity --since 2026-03 --until 2026-03 --region cn --csv", "no capacity in that period"),
                             ("capacity --since 1d --by user", "model, region, site"),
                             ("capacity --since 1d --csv --json", "not both"), ("sites --trust --anonymous", "not both")):
            done = self.sites.hub.hansa(*line.split())
            self.assertEqual((done.returncode != 0, done.stdout), (True, ""))
            self.assertIn(advice, done.stderr)

    def test_an_anonymous_export_has_no_names_and_replays_as_the_full_one_does(self):
        site = self.sites.taihu
        for user, name in (("secret-a", "secret-7"), ("secret-b", "secret-8"), ("secret-a", "secret-plan")):
            client = Client(self.readers[site].port, site.hansa("token", "create", "--user", user).stdout.strip())
            site.wait_for(client.submit(name=name, resources={"accelerators_per_node": 8, "cores_per_node": 1}), "COMPLETED")
        self.assertIn("of 3 jobs in both runs", self.as_reader(site, EXPORT + ADD_CARDS).stdout)
        jobs, sites, replayed = ((self.folder / name).read_text() for name in ("jobs.json", "sites.json", "before.csv"))
        self.assertNotRegex(jobs + sites, r"secret|127\.0")
        self.assertEqual([(job["user"], job["name"]) for job in json.loads(jobs)["jobs"]],
                         [("user-1", "job-b"), ("user-2", "job-b"), ("user-1", "job-c")])
        self.as_reader(site, EXPORT.replace("--anonymous", "--json") + ADD_CARDS)
        self.assertEqual((self.folder / "before.csv").read_text().replace("secret-a", "user-1").replace("secret-b", "user-2"), replayed)

    def test_the_jobs_of_a_platform_without_machines_wait_for_the_model_that_they_asked_for(self):
        job = dict(origin="hub", submitted="2026-12-01T00:00:00Z", started="2026-12-01T00:00:00Z", outcome={"elapsed_s": 900},
                   request={"accelerators_per_node": 8, "models": ["a100"]})
        (self.folder / "jobs.json").write_text(json.dumps({"jobs": [dict(job, id=f"hub-{n}") for n in range(3)]}))
        printed = self.as_reader(self.sites.hub, "hansa sites --anonymous > sites.json\n" + ADD_CARDS).stdout
        self.assertEqual(re.findall(r"mean wait, s +(\d+)", printed), ["900", "900"], "H800s don't help them")
        self.as_reader(self.sites.hub, "hansa simulate --jobs jobs.json --capacity sites.json --set placement.call_again_ms=3600000")

    def test_the_export_of_a_reader_goes_beyond_one_page(self):
        hub = self.sites.hub
        user = Client(self.readers[hub].port, hub.hansa("token", "create", "--user", "many").stdout.strip())
        job = {"script": "#!/bin/sh\n", "held": True, "resources": {"accelerators_per_node": 1, "cores_per_node": 1}}
        for _ in range(11):
            user.json("/v1/jobs", {"jobs": [job] * 910})
            hub.hansa("cancel", "--user", "many", check=True)
        jobs = json.loads(self.as_reader(hub, "hansa history --anonymous --user many").stdout)["jobs"]
        self.assertEqual(len({job["id"] for job in jobs}), 10_010)

    def test_256_more_cards_shorten_the_waits_of_the_demos_month(self):
        write_scenario(self.folder / "city", REGIONS)
        commands = ADD_CARDS.replace("jobs.json", "city/jobs.csv").replace("sites.json", "city/sites.toml")
        printed = self.as_reader(self.sites.hub, commands).stdout
        for figure in ("mean wait, s", "99th percentile, s"):
            before, after = re.findall(rf"{figure} +(\S+)", printed)
            self.assertIn(f"| {figure} | {before} | {after} |", TUTORIAL)

    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_a_reader_sees_the_month_and_the_present_load_at_a_hub(self):
        hub, reader = self.sites.hub, self.readers[self.sites.hub]
        self.addCleanup(hub.hansa, "cancel", "--name", "load")
        hub.submit("--name", "load", "--gpus", "8", "--array", "1-6", "--", "sleep", "300", cwd=self.sites.witness)

        def load():
            sites = {site["site"]: site for site in reader.json("/v1/sites")["sites"]}
            return sites["taihu"]["pools"][0]["units_used"], sites["hub"]["waiting"]
        wait_until(lambda: load() == (8, [{"model": "nvidia-a100", "units": 40}]), "one task runs, and five wait")
        world = dict(port=reader.port, token=reader.token, sites=sum(REGIONS.values()), build=str(Path(PROGRAMS).parent),
                     chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("plan_capacity.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))


if __name__ == "__main__":
    unittest.main()
