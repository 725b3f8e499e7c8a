"""A job that gets MPI ranks from its own site's Slurm gets them at every host that takes it."""
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from cluster import ClusterTest, sites
from person import Person

RANKS = "srun sh -c 'echo $PMI_RANK of $PMI_SIZE at $HANSA_SITE' | sort"
SUM = "from mpi4py import MPI\nprint(MPI.COMM_WORLD.allreduce(1), end=' ')"
HAS_MPI = shutil.which("mpirun.openmpi") and Path("/usr/lib/python3/dist-packages/mpi4py").exists()


class Ranks(ClusterTest):
    """The Slurm of alpha has MpiDefault=pmi2, and that of gamma has none. beta starts processes, without a network."""
    TESTBED_OPTIONS = ("gamma",)

    @classmethod
    def configure(cls):
        conf = Path(cls.conf)
        conf.write_text(re.sub("MpiDefault=.*", "MpiDefault=pmi2", conf.read_text(encoding="utf-8")), encoding="utf-8")
        reconfigure = f"export SLURM_CONF={conf}; scontrol reconfigure; scontrol show config | grep 'MpiDefault.*pmi2'"
        sites.wait_until(lambda: subprocess.run(["sh", "-c", reconfigure], capture_output=True, check=False).returncode == 0,
                         "Slurm has its new default")
        cls.third = sites.Site(str(cls.folder), "gamma", [], extra=["--backend", "slurm"])
        cls.third.set("slurm", f'conf = "{cls.folder}/slurm/gamma/slurm.conf"\n{cls.SLURM_SETTINGS}')
        cls.third.know(cls.site)
        cls.site.know(cls.third)
        cls.addClassCleanup(cls.third.kill)
        cls.other.write_policy('[network]\notherwise = "none"\n')
        cls.third.start()
        cls.other.start()

    def setUp(self):
        self.site.sees(self.other, self.third)
        self.me = Person(self.site)

    def test_a_slurm_host_with_another_default_gives_the_ranks_of_home(self):
        for host in ("alpha", "gamma"):
            self.assertEqual(self.me.output(RANKS, f"-n2 --sites {host}"), f"0 of 2 at {host}\n1 of 2 at {host}")

    def test_a_step_at_a_slurm_host_has_the_zone_of_home_whatever_it_exports(self):
        zones = self.me.output("srun --export=NONE /usr/bin/printenv TZ; echo $TZ", "-n2 --sites gamma").split()
        self.assertEqual(zones, zones[:1] * 3)

    def test_a_watched_run_asks_no_files_of_slurm_of_a_host(self):
        self.me.shell("hansa prepare --yes --run -n2 --wrap 'srun perl -MText::Abbrev -e 1'")
        listed = self.me.output("srun perl -MText::Abbrev -e 1; printenv HANSA_SYSTEM_FILES")
        self.assertIn("Abbrev.pm", listed)
        self.assertNotIn("slurm", listed)

    def test_a_host_without_slurm_gets_no_job_that_would_have_ranks(self):
        self.me.shell("echo 'srun true' > step.sh")
        self.me.shell("cat > step.py", input="import subprocess\nsubprocess.run(['srun', 'true'])")
        for body in (RANKS, "srun -n1 true; bash step.sh", "python3 step.py"):
            refused = self.me.run("sbatch -n2 --sites beta", input=f"#!/bin/bash\n{body}\n")
            self.assertIn("can't give MPI ranks", refused.stderr, body)

    def test_a_job_that_would_have_no_ranks_goes_to_any_host(self):
        for options, body in (("-n1", "srun"), ("-n2", "srun -n1"), ("-n2", "srun --mpi=none"), ("-n2", "")):
            self.assertEqual(self.me.output(f"{body} printenv HANSA_SITE | uniq", f"{options} --sites beta"), "beta")

    def test_a_guest_without_a_network_finds_localhost_by_its_only_address(self):
        find = "import socket as s; print(s.getaddrinfo('localhost', 1, s.AF_INET, flags=s.AI_ADDRCONFIG)[0][4][0])"
        said = self.me.output(f'python3 -c "{find}"; ip -4 -o address | wc -l', "--sites beta")
        self.assertEqual(said.split(), ["127.0.0.1", "1"])

    @unittest.skipUnless(HAS_MPI, "needs openmpi-bin and python3-mpi4py")
    def test_mpirun_works_in_a_guest_without_a_network(self):
        self.me.shell("cat > sum.py", input=SUM)
        self.assertEqual(self.me.output("mpirun --bind-to none python3 sum.py", "-n2 --mem=2G --sites beta"), "2 2")


if __name__ == "__main__":
    unittest.main(verbosity=2)
