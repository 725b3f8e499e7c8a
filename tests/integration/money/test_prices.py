"""What a company is shown and what it pays. The steps in Chromium are in prices.mjs."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite
from images import Image
from paying_sites import set_policy
from sites import DEADLINE_S, PROGRAMS, wait_until

CATALOGUE = """[[template]]
name = "nothing"
title = { en = "Nothing", zh = "空任务" }
description = { en = "Ends at once.", zh = "立即结束。" }
command = ["true"]
resources = { time = "1h" }
"""


class Prices(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=5.002",
             "taihu": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=9"}

    @classmethod
    def configure(cls):
        Path(cls.home.folder, "templates.toml").write_text(CATALOGUE, encoding="utf-8")
        cls.home.set("platform", 'templates = "templates.toml"')

    def test_a_company_gets_the_rules_of_the_list_price_and_not_the_price_of_the_staff(self):
        set_policy(self.home, "[prices.own]\ncpu = 0\n[[prices.rule]]\nprice_factor = 0.5\n")
        self.addCleanup(set_policy, self.home, "")
        ana = self.company("Parts Ltd")
        self.operator.json(f"/v1/organisations/{ana.org}/top-ups", {"amount": "10", "reference": "1"})
        self.assertEqual(self.quoted_and_charged(self.local("mei")), ("0.00", "0.00"))
        self.assertEqual(self.quoted_and_charged(ana), ("2.501", "2.501"))

    def test_no_other_site_makes_an_offer_for_a_script_whose_environment_is_on_a_laptop(self):
        cai = self.company("Models Ltd")

        def offering(line):
            job = {"script": f"#!/bin/bash\n{line}\n", "needs": {"home": True, "modules": []}}  # as the command sends it
            return {each["site"] for each in cai.json("/v1/jobs?test_only=1", job)["quotes"] if each["offers"]}

        wait_until(lambda: "taihu" in offering("true"), "taihu offers")
        self.assertEqual(offering("conda activate ml"), {"wujiang"})

    def quoted_and_charged(self, person):
        job = {"script": "#!/bin/sh\ntrue\n", "placement": {"sites": ["wujiang"]}}
        [offer] = [line for line in person.json("/v1/jobs?test_only=1", job)["quotes"] if line["offers"]]
        path = "/v1/jobs/" + person.json("/v1/jobs", job)["id"]
        wait_until(lambda: person.json(path)["cost"]["runs_charged"], "the run is charged")
        return offer["unit_price"], person.json(path)["cost"]["unit_price"]

    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_the_forms_keep_their_price_and_replace_a_waiting_original(self):
        bo = self.company("Tools Ltd")  # without money, so its jobs wait
        archive = Image().archive(Path(self.sites.folder, "Tools.tar"))
        sent = bo.hansa("submit", "--parsable", "--image", archive, "--", "true")
        self.assertEqual(sent.returncode, 0, sent.stderr)
        self.addCleanup(self.operator.ask, "/v1/prices/cpu", None, "DELETE")
        world = dict(port=self.port, token=bo.token, operator=self.operator.token, withArchive=sent.stdout.strip(),
                     build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("prices.mjs")], env=dict(os.environ, WORLD=json.dumps(world)),
                       check=True)


if __name__ == "__main__":
    unittest.main()
