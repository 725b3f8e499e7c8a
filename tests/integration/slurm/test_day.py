"""One day of a researcher: day/job.sh, unchanged, at home and at two hosts that see none of her files.

Here small stand-ins play conda and PyTorch. real_day.py has the real ones.
"""
import json
import random
import shutil
import sys
import time
import unittest
from pathlib import Path

from cluster import POOLS, ClusterTest, sites
from person import Person, needs_root

DAY = Path(__file__).resolve().parent / "day"
STAND_INS = r"""
base=~/miniforge3 env=~/miniforge3/envs/train
python3 -m venv --without-pip $env
mkdir -p $base/{conda-meta,etc/profile.d} $env/conda-meta
echo "conda() { export CONDA_PREFIX=$base/envs/\$2; PATH=\$CONDA_PREFIX/bin:\$PATH; }" >$base/etc/profile.d/conda.sh
printf '#!/bin/sh\nshift 5; exec python "$@"\n' >$env/bin/torchrun; chmod +x $env/bin/torchrun
cd $env/lib/*/site-packages; mkdir torch; echo 'from . import hub' >torch/__init__.py
echo 'import pathlib
def load_state_dict_from_url(url):
    return (pathlib.Path.home() / ".cache/torch/hub/checkpoints" / url[5:]).read_bytes()' >torch/hub.py
echo pretrained >~/.cache/torch/hub/checkpoints/base.pth
"""


@needs_root
class Day(ClusterTest):
    program = "train_small.py"

    @classmethod
    def configure(cls):
        cls.home = sites.Site(str(cls.folder), "home", POOLS[:1])
        cls.addClassCleanup(cls.home.kill)
        for host in (cls.site, cls.other):
            host.know(cls.home)
            cls.home.know(host)
        cls.other.start()

    def make_scratch(self):
        return self.me.home.parent / "scratch"

    def install(self):
        self.me.shell(STAND_INS)

    def setUp(self):
        self.me = Person(self.home)
        del self.me.environment["SBATCH_TIMELIMIT"]
        scratch, drawn = self.make_scratch(), random.Random(1)
        (scratch / "ana/digits").mkdir(parents=True)
        for number in range(256):
            (scratch / f"ana/digits/{number}").write_bytes(drawn.randbytes(65))
        self.me.shell("mkdir -p ~/.cache/torch/hub/checkpoints")
        self.install()
        script = (DAY / "job.sh").read_text().replace("/scratch", str(scratch)).replace("29500", str(sites.free_ports(1)))
        self.me.shell("cat >job.sh", input=script)
        self.me.shell("cat >train.py", input=(DAY / self.program).read_text())
        self.home.start()
        for host in (self.site, self.other):
            self.home.sees(host)

    def weights_from(self, site):
        """Of a job, and of a second that resumes. Leaving out home would overrule the job's needs."""
        began, runs = time.monotonic(), self.me.home / "runs"
        sbatch = f"sbatch --parsable --sites home,{site.name}"
        first = self.me.shell(f"{sbatch} job.sh")
        for job in (first, self.me.shell(f"{sbatch} --dependency afterok:{first} job.sh")):
            ended = self.me.run(f"hansa wait {job}")
            self.assertEqual(ended.returncode, 0, self.me.run(f"hansa why {job}; hansa logs {job}").stdout)
            self.assertEqual(json.loads(self.me.shell(f"hansa job --json {job}"))["host"], site.name)
        weights = [(runs / f"weights-{epoch}").read_bytes() for epoch in (1, 2)]
        shutil.rmtree(runs)
        print(f"two jobs at {site.name}: {time.monotonic() - began:.0f} s", file=sys.stderr)
        return weights

    def test_after_one_prepare_both_hosts_give_the_weights_of_a_run_at_home(self):
        at_home = self.weights_from(self.home)
        self.assertNotEqual(*at_home)
        print(self.me.shell("hansa prepare --yes job.sh"), file=sys.stderr)
        filler = self.me.shell("hansa submit --parsable --sites home -N2 --exclusive -t 10h -- sleep 36000")
        self.addCleanup(self.me.run, f"hansa cancel {filler}; hansa wait {filler}")
        self.home.wait_for(filler, "RUNNING")
        for host in (self.other, self.site):
            with self.subTest(host=host.name):
                self.assertEqual(self.weights_from(host), at_home)


if __name__ == "__main__":
    unittest.main(verbosity=2)
