"""Data sets and templates in Chromium, behind nginx. The steps are in tasks.mjs; HANSA_UPLOAD_MIB sizes the folder."""
import contextlib
import hashlib
import json
import os
import random
import re
import shutil
import subprocess
import time
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite
from nginx import NGINX, start_nginx
from sites import DEADLINE_S, PROGRAMS, free_ports

MIB = int(os.environ.get("HANSA_UPLOAD_MIB", "40"))
CATALOGUE = """[[template]]
name = "sum"
title = { en = "Checksum", zh = "计算校验和" }
description = { en = "Reads every file of a data set.", zh = "读取数据集中的每个文件。" }
command = ["sh", "-c", 'echo "$2"; cd "$1"; find . -type f | LC_ALL=C sort | xargs cat | md5sum', "sum", "{data}", "{note}"]
resources = { gpus = 1, time = "30m" }
field = [{ name = "data", type = "dataset", title = { en = "Input", zh = "输入数据" } },
         { name = "note", type = "text", title = { en = "Note", zh = "备注" } }]
"""


def write_folder(folder):
    """One large file, and three small ones for each MiB. Returns the checksum of all."""
    dice, checksum = random.Random(1), hashlib.md5()
    (folder / "小文件").mkdir(parents=True)
    for path, sizes in [("large", [1 << 20] * MIB), *((f"小文件/{i:06}", [i % 999]) for i in range(3 * MIB))]:
        with open(folder / path, "wb") as file:
            for block in map(dice.randbytes, sizes):
                file.write(block)
                checksum.update(block)
    return checksum.hexdigest()


def children(pid):
    return [int(child) for path in Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split()]


def memory_mib(pid):
    """With its descendants."""
    own = re.search(r"RssAnon:\s*(\d+)|$", Path(f"/proc/{pid}/status").read_text())[1]
    return int(own or 0) // 1024 + sum(map(memory_mib, children(pid)))


@unittest.skipUnless(shutil.which("chromium") and NGINX, "needs chromium and nginx")
class Tasks(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=0.1",
             "taihu": "name=gpu,model=nvidia-a100,nodes=1,accelerators=8,cpus=8,memory_gb=64,tflops=312,price=6.8"}

    @classmethod
    def configure(cls):
        Path(cls.home.folder, "templates.toml").write_text(CATALOGUE, encoding="utf-8")
        cls.home.set("platform", 'templates = "templates.toml"')
        cls.home.set("volumes", f"quota_bytes = {MIB * 3 << 19}")

    def watch(self, node):
        """Starts the daemon again when a step has killed it. Returns the most memory of the daemon and of the browser."""
        daemon = browser = 0
        while node.poll() is None:
            if self.home.process.poll() is not None:
                self.home.start()
            with contextlib.suppress(OSError):  # a process has just ended
                daemon = max(daemon, memory_mib(self.home.process.pid))
                browser = max(browser, sum(map(memory_mib, children(node.pid))))
            time.sleep(0.3)
        return daemon, browser

    def test_a_company_uploads_through_interruptions_and_runs_a_template(self):
        ana, folder = self.company("Parts Ltd"), Path(self.sites.folder, "My Scans")
        self.operator.json(f"/v1/organisations/{ana.org}/top-ups", {"amount": "10", "reference": "1"})
        world = dict(port=self.port, proxy=start_nginx(self, free_ports(1)), token=ana.token, home=self.home.process.pid,
                     folder=str(folder), bytes=MIB << 20, checksum=write_folder(folder), build=str(Path(PROGRAMS).parent),
                     chromium=shutil.which("chromium"), deadline=(DEADLINE_S + MIB / 4) * 1000)
        script = Path(__file__).with_name("tasks.mjs")
        with subprocess.Popen(["node", script], env=dict(os.environ, WORLD=json.dumps(world))) as node:
            daemon, browser = self.watch(node)
        print(f"a folder of {MIB} MiB: the daemon took at most {daemon} MiB, the browser {browser} MiB")
        self.assertEqual(node.returncode, 0)
        if MIB >= 2048:
            self.assertLess(daemon, 256)
            self.assertLess(browser, 1024)


if __name__ == "__main__":
    unittest.main()
