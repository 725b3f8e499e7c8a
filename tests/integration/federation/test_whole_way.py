"""Two companies go the whole way through the demo's platform, in Chromium. The steps are in whole_way.mjs."""
import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from urllib.parse import urlsplit

from sites import DEADLINE_S, PROGRAMS

DEMO = Path(__file__).resolve().parents[3] / "deploy/demo"


class WholeWay(unittest.TestCase):
    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_from_the_front_page_to_the_statement_on_a_desk_and_a_phone_in_chinese(self):
        build = Path(PROGRAMS).parent
        world = json.loads(subprocess.check_output([sys.executable, DEMO / "public_platform.py", build, "--json"]))
        self.addCleanup(subprocess.run, [DEMO / "end", world["folder"]], check=True)
        world.update(port=urlsplit(world["url"]).port, build=str(build), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("whole_way.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))


if __name__ == "__main__":
    unittest.main()
