"""A real Slurm, a site that has it, and a site that starts processes in pools of the same size."""
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from collections import Counter
from pathlib import Path

from login_node import sites

TESTBED = Path(__file__).resolve().parents[3] / "deploy/slurm-testbed"
POOLS = ["name=cpu,nodes=2,cpus=32,memory_gb=62", "name=a100,model=a100,nodes=2,accelerators=8,cpus=64,memory_gb=125"]


class ClusterTest(unittest.TestCase):
    SLURM_SETTINGS = "poll_max_ms = 1000"
    TESTBED_OPTIONS = ()
    OTHER_POOLS = ()

    @classmethod
    def configure(cls):
        pass

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(tempfile.mkdtemp(prefix="hansa-scripts-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.folder.chmod(0o755)
        cls.addClassCleanup(subprocess.run, [TESTBED / "down", cls.folder / "slurm"], check=False)
        subprocess.run([*sites.at_site(cls.folder, "alpha"), TESTBED / "up", cls.folder / "slurm", "alpha",
                        *cls.TESTBED_OPTIONS], check=True, stdout=subprocess.DEVNULL)
        (cls.folder / ".hansaignore").write_text("/slurm/\n/homes/\n", encoding="utf-8")
        cls.conf = f"{cls.folder}/slurm/alpha/slurm.conf"
        cls.site = sites.Site(str(cls.folder), "alpha", [], extra=["--backend", "slurm"])
        cls.site.set("slurm", f'conf = "{cls.conf}"\n{cls.SLURM_SETTINGS}')
        cls.other = sites.Site(str(cls.folder), "beta", [*POOLS, *cls.OTHER_POOLS], extra=["--label", "cpu"])
        for site, peer in ((cls.site, cls.other), (cls.other, cls.site)):
            site.know(peer)
            cls.addClassCleanup(site.kill)
        cls.site.spare_network_notice()
        cls.configure()
        cls.site.start()

    def start_other(self):
        self.addCleanup(self.other.stop)
        self.other.start().sees(self.site)
        self.site.sees(self.other)

    def shell(self, line):
        """A line of bash in the submit folder, with the commands of Slurm and of its site."""
        environment = dict(os.environ, HANSA_SOCKET=f"{self.site.folder}/hansa.sock", SLURM_CONF=self.conf,
                           PATH=f"{sites.PROGRAMS}:{os.environ['PATH']}")
        done = subprocess.run(["bash", "-c", line], env=environment, cwd=self.folder, text=True, capture_output=True,
                              timeout=sites.DEADLINE_S, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def requests(self):
        """How many of each kind Slurm's controller has got."""
        counts = re.findall(r"REQUEST_(\w+) .*count:(\d+)", self.shell("sdiag"))
        return Counter({kind: int(count) for kind, count in counts if kind != "STATS_INFO"})

    def year_of_slurm(self):
        return int(self.shell("sinfo --version").split()[1][:2])

    def write(self, name, text):
        (self.folder / name).write_text(text, encoding="utf-8")

    def output(self, job):
        self.site.wait_for(job, "COMPLETED")
        return self.site.hansa("logs", job).stdout
