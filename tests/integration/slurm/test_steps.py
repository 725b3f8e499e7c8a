"""The same steps under plain Slurm, at a site with that Slurm, and at a site that starts processes."""
import unittest

from cluster import ClusterTest, sites
from person import Person

HOSTS = ("alpha", "beta")
ENDS = """exec 2>/dev/null; srun true; srun -n1 -N1 -J second false; srun sh -c 'kill -9 $$'"""
STUCK = """exec 2>/dev/null
stuck() { srun "$@" sh -c '[ $SLURM_PROCID = 0 ] && exit 3; exec sleep 600' || echo ends; }
stuck -K1 & stuck --wait=1 & SLURM_KILL_BAD_EXIT=1 stuck & SLURM_WAIT=1 stuck & wait
SLURM_LABELIO=1 srun echo t | sort"""
ALLREDUCE = """import os
from mpi4py import MPI
total = MPI.COMM_WORLD.allreduce(MPI.COMM_WORLD.rank)
os.write(1, f"{total} of {MPI.COMM_WORLD.size}\\n".encode())
"""


class Steps(ClusterTest):
    TESTBED_OPTIONS = ("--accounting",)
    OTHER_POOLS = ("name=910b,model=910b,nodes=2,accelerators=8,cpus=64,memory_gb=125",)

    def setUp(self):
        self.start_other()
        self.me = Person(self.site)
        self.me.environment["SLURM_CONF"] = self.conf

    def at_hosts(self, body, options):
        jobs = [self.me.sbatch(body, f"{options} --sites {host}") for host in HOSTS]
        return {job: self.me.log(job) for job in jobs}

    def plainly(self, body, options):
        return self.me.shell(f"PATH=/usr/bin:/bin; sbatch --parsable -W -o plain {options}", input=f"#!/bin/bash\n{body}\n")

    def test_sacct_has_slurms_lines_for_the_steps(self):
        def lines(sacct, job):
            text = self.me.shell(f"{sacct} -nP -j {job} -o JobID,JobName,State,ExitCode,NNodes,NTasks")
            return [line.partition(".")[2] for line in text.splitlines()[1:]]

        expected = ["batch|batch|COMPLETED|0:0|1|1", "0|true|COMPLETED|0:0|2|2", "1|second|FAILED|1:0|1|1",
                    "2|sh|CANCELLED|0:9|2|2"]
        for job in self.at_hosts(f"{ENDS}; true", "-N2 -n2"):
            self.assertEqual(lines("sacct", job), expected)
        plain = self.plainly(f"{ENDS}; true", "-N2 -n2")
        sites.wait_until(lambda: lines("/usr/bin/sacct", plain) == expected, "Slurm's own sacct says the same")

    def test_sacct_takes_every_field_of_slurms(self):
        fields = self.me.shell("/usr/bin/sacct --helpformat").split()
        job = self.me.sbatch("srun true", "-W --sites beta")
        header, *lines = self.me.shell(f"sacct -P -j {job} -o {','.join(fields)}").splitlines()
        self.assertEqual(header.lower().split("|"), [field.lower() for field in fields])
        self.assertEqual([line.count("|") + 1 for line in lines], [len(fields)] * 3)

    def test_the_use_of_a_step_counts_for_its_job(self):
        burn = "import time\nwhile time.process_time() < 1.1: pass"
        for job in self.at_hosts(f"srun python3 -c '{burn}'", "-n1"):
            whole, _, step = self.me.shell(f"sacct -nP -j {job} -o TotalCPU").split()
            self.assertGreaterEqual(whole, step)
            self.assertGreaterEqual(step, "00:00:01")

    def test_options_and_their_variables_end_a_step_whose_first_task_has_failed(self):
        self.plainly(STUCK, "-n2")
        self.assertEqual([self.me.read("plain"), *self.at_hosts(STUCK, "-n2").values()], ["ends\n" * 4 + "0: t\n1: t"] * 3)

    def test_each_task_finds_its_own_devices_in_the_vendors_variable(self):
        said = self.at_hosts("srun --gpu-bind=single:1 printenv ASCEND_RT_VISIBLE_DEVICES | sort\n"
                             "srun -n1 --export=NONE --tres-per-task=gres/gpu=1 /usr/bin/printenv ASCEND_RT_VISIBLE_DEVICES",
                             "-p 910b -N1 -n2 --tres-per-task=gres/gpu:910b:1")
        self.assertEqual(list(said.values()), ["0\n1\n0"] * 2)

    def test_launchers_learn_the_version_of_the_hosts_slurm(self):
        self.assertEqual(self.me.output("srun --version", "--sites alpha"), self.me.shell("/usr/bin/srun --version"))

    def test_mpirun_starts_ranks_on_two_nodes_that_reach_each_other(self):
        self.me.shell("cat > sum.py", input=ALLREDUCE)
        line = "mpirun --bind-to none --mca mpi_yield_when_idle 1 python3 sum.py"
        # The test Slurm's nodes have one host name, by which Open MPI names its shared memory.
        for host, before in (("alpha", "OMPI_MCA_btl=self,tcp "), ("beta", "")):
            with self.subTest(host):
                said = self.me.output(before + line, f"-N2 --ntasks-per-node=2 --mem=2G --sites {host}")
                self.assertEqual(said.count("6 of 4"), 4, said)


if __name__ == "__main__":
    unittest.main(verbosity=2)
