"""The web page in headless Chromium, against real sites. The steps are in page.mjs; screenshots stay in build/screenshots."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from sites import DEADLINE_S, PROGRAMS
from web_site import WebSite


@unittest.skipUnless(shutil.which("chromium"), "needs chromium")
class Page(WebSite):
    def test_people_work_through_the_page_alone(self):
        world = {"port": self.port, "token": self.user("mei").token, "operator": self.hansa_web().geturl(),
                 "home": self.home.process.pid, "away": self.sites.taihu.process.pid, "witness": self.sites.witness,
                 "build": str(Path(PROGRAMS).parent), "chromium": shutil.which("chromium"), "deadline": DEADLINE_S * 1000}
        steps = subprocess.run(["node", Path(__file__).with_name("page.mjs")], check=False,
                               env=dict(os.environ, WORLD=json.dumps(world)))
        self.assertEqual(steps.returncode, 0)


if __name__ == "__main__":
    unittest.main()
