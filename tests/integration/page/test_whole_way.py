"""Three companies go the whole way through the demo's platform, in Chromium. The steps are in whole_way.mjs and own_way.mjs."""
import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from urllib.parse import urlsplit

import support  # noqa: F401
from images import Image
from sites import DEADLINE_S, PROGRAMS

DEMO = Path(__file__).resolve().parents[3] / "deploy/demo"
PROJECT = {
    **dict.fromkeys((".git/config", ".env", "py311/pyvenv.cfg", "py311/bin/pip"), ""),
    "train.sh": """#!/bin/sh
cat /mark
echo $(cat $HANSA_DATASET_PARTS/*/*.csv | wc -l) rows, and $(cat $HANSA_DATASET_LINE_2/*.csv | wc -l) rows
cp 图表/loss.svg .
echo '<script>top.scriptRan = true</script>' > report.html
sleep 1
""",
    "图表/loss.svg": """<svg xmlns="http://www.w3.org/2000/svg" width="480" height="300" viewBox="0 0 480 300" fill="none">
<script>top.scriptRan = true</script><path d="M30 20v250h430" stroke="gray"/>
<path d="M40 30C90 220 200 240 450 252" stroke="royalblue" stroke-width="4"/></svg>""",
}


def own_code(folder):
    """A company's folder, and its image, which has no bash."""
    for path, text in PROJECT.items():
        (folder / "project" / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / "project" / path).write_text(text)
    Image({"mark": "own image\n"}).archive(folder / "视觉 v2.tar")
    return {"project": str(folder / "project"), "image": str(folder / "视觉 v2.tar")}


class WholeWay(unittest.TestCase):
    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_from_the_front_page_to_the_statement_on_a_desk_and_a_phone_in_chinese(self):
        build = Path(PROGRAMS).parent
        world = json.loads(subprocess.check_output([sys.executable, DEMO / "public_platform.py", build, "--json", "--no-month"]))
        self.addCleanup(subprocess.run, [DEMO / "end", world["folder"]], check=True)
        world.update(own_code(Path(world["folder"])))
        world.update(port=urlsplit(world["url"]).port, build=str(build), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("whole_way.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))


if __name__ == "__main__":
    unittest.main()
