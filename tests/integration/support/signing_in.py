"""A platform, and a person's own computer with a browser and the command."""
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from companies import PlatformSite
from sites import DEADLINE_S, PROGRAMS

BUILD = str(Path(PROGRAMS).parent)


class SigningIn(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=1"}

    def setUp(self):
        self.url = f"http://127.0.0.1:{self.port}"
        self.own_folder = self.enterContext(tempfile.TemporaryDirectory())
        self.logins = Path(self.own_folder, ".config/hansa/logins")

    def hansa(self, *words, typed="", **variables):
        return subprocess.run([f"{PROGRAMS}/hansa", *words], env={"HOME": self.own_folder, **variables}, input=typed,
                              text=True, capture_output=True, timeout=DEADLINE_S, check=False)

    def output(self, *words, **options):
        done = self.hansa(*words, **options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def in_browser(self, story, **world):
        if not shutil.which("chromium"):
            self.skipTest("needs chromium")
        world.update(port=self.port, build=BUILD, chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        done = subprocess.run(["node", Path(__file__).with_name("sign_in.mjs"), story], check=False,
                              env=dict(os.environ, WORLD=json.dumps(world)))
        self.assertEqual(done.returncode, 0)
