"""The page's menu and messages, and the overview of a site with cards, as a platform's operator sees them (frame.mjs)."""
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, free_port_pair

NODE = "nodes=1,accelerators=8,cpus=8,memory_gb=64"


@unittest.skipUnless(shutil.which("chromium"), "needs chromium")
class Frame(unittest.TestCase):
    def test_an_operator_sees_first_what_matters(self):
        with Federation(taihu=[f"name=v100,model=nvidia-v100,{NODE}", f"name=910b,model=huawei-ascend910b,{NODE}"]) as sites:
            site, port = sites.taihu, free_port_pair()
            site.set("", f'http = "127.0.0.1:{port}"')
            site.set("platform", "enabled = true")
            sites.start()
            token = site.hansa("token", "create", "--user", "op", "--role", "operator", check=True).stdout.strip()
            site.wait_for(site.submit("--gpus", "8", "--gpu", "v100", "--wrap", "exec sleep 280"), "RUNNING")
            world = dict(port=port, token=token, build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"),
                         deadline=DEADLINE_S * 1000)
            subprocess.run(["node", Path(__file__).with_name("frame.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))


if __name__ == "__main__":
    unittest.main()
