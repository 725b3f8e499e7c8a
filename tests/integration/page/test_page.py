"""The web page in headless Chromium, against real sites. The steps are in page.mjs; screenshots stay in build/screenshots."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from nginx import NGINX, start_nginx
from sites import DEADLINE_S, PROGRAMS, free_ports
from web_site import WebSite


class PageSite(WebSite):
    def node(self, script, **world):
        world.update(port=self.port, build=str(Path(PROGRAMS).parent))
        done = subprocess.run(["node", Path(__file__).with_name(script)], check=False,
                              env=dict(os.environ, WORLD=json.dumps(world)))
        self.assertEqual(done.returncode, 0)


class Page(PageSite):
    @classmethod
    def configure(cls):
        Path(cls.home.folder, "policy.toml").write_text('[images]\nregistries = ["127.0.0.1:1/team"]\n')  # else the form asks for no address

    def test_logs_times_and_reasons_are_read_and_written_for_people(self):
        self.node("page_texts.mjs")

    @unittest.skipUnless(shutil.which("chromium") and NGINX, "needs chromium and nginx")
    def test_people_work_through_the_page_alone(self):
        self.node("page.mjs", token=self.user("mei").token,
                  operator=self.hansa_web().geturl(), proxy=start_nginx(self, free_ports(1)), witness=self.sites.witness,
                  home=self.home.process.pid, away=self.sites.taihu.process.pid,
                  chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)


class GuestsPage(PageSite):
    home_pool = "name=gpu,model=nvidia-a100,nodes=1,accelerators=8,cpus=8,memory_gb=64,price=5"

    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_an_operator_cancels_a_guest_with_a_reason(self):
        origin = self.sites.taihu
        job = origin.submit("--sites", self.home.name, "--gpus", "8", "--wrap", self.sites.until_released("a"))
        origin.wait_for(job, "RUNNING")
        self.node("page_guests.mjs", operator=self.hansa_web().geturl(), job=job,
                  chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        origin.wait_for(job, "CANCELLED")
        self.assertEqual(origin.job(job)["reason_values"]["why"], "a fan fails")


class RentalsPage(PageSite):
    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_an_operator_accepts_makes_and_withdraws_offers(self):
        self.sites.taihu.hansa(*"rental offer --to wujiang --pool gpu --nodes 1 --from tomorrow --days 30 --price 6".split())
        self.node("page_rentals.mjs", operator=self.hansa_web().geturl(), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)


if __name__ == "__main__":
    unittest.main()
