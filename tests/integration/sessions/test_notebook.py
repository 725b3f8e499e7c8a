"""The demo's real Jupyter, in Chromium. The steps are in notebook.mjs."""
import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from urllib.parse import urlsplit

from fixtures import DEADLINE_S, PROGRAMS, Member

DEMO = Path(__file__).resolve().parents[3] / "deploy/demo"


class Notebook(unittest.TestCase):
    @unittest.skipUnless(shutil.which("chromium") and shutil.which("jupyter-notebook"), "needs chromium and jupyter-notebook")
    def test_a_cell_runs_and_after_a_stop_its_file_is_at_another_owners_site(self):
        build = Path(PROGRAMS).parent
        world = json.loads(subprocess.check_output([sys.executable, DEMO / "public_platform.py", build, "--json", "--no-month"]))
        self.addCleanup(subprocess.run, [DEMO / "end", world["folder"]], check=True)
        operator = Member(urlsplit(world["url"]).port, world["operator_token"])
        ana = Member.by_link(operator.port, operator.json("/v1/invitations", {"name": "Ana"}))
        company = ana.json("/v1/organisations", {"name": "Lakeside", "contact": "office@example.org"})["id"]
        operator.hansa("org", "approve", company, check=True)
        operator.hansa("org", "top-up", "500", "--org", company, "--reference", "bank 1", check=True)
        world.update(port=ana.port, token=ana.token, build=str(build), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("notebook.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))


if __name__ == "__main__":
    unittest.main()
