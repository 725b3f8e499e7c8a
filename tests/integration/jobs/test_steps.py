"""The steps and the nodes of a job at a host that starts processes, and what sacct says of them."""
import unittest

import support  # noqa: F401
from person import AtHome
from sites import wait_until

# A step that runs until the file `go` is there. The script goes on once it has started.
HOLD = """hold() { rm -f on; srun "$@" sh -c 'touch on; until [ -e go ]; do sleep 0.05; done' &
           until [ -e on ]; do sleep 0.05; done; }
         try() { srun -I "$@" printenv SLURMD_NODENAME 2>/dev/null || echo busy; }
"""
RENDEZVOUS = """import socket, subprocess
first = subprocess.check_output(["scontrol", "show", "hostnames"], text=True).split()[0]
server = socket.create_server((first, 0))
call = f"echo $SLURM_NODEID > /dev/tcp/{first}/{server.getsockname()[1]} && getent ahosts $SLURMD_NODENAME > /dev/null"
subprocess.run(["srun", "bash", "-c", call], check=True)
print(*sorted(server.accept()[0].recv(1).decode() for _ in range(2)))
"""


class Steps(AtHome):
    POOLS = ("name=cpu,nodes=2,cpus=4,memory_gb=8", "name=npu,model=ascend-910b,nodes=2,accelerators=2,cpus=4,memory_gb=8")

    @classmethod
    def configure(cls):
        cls.sites.away.set("backend", "private_view = false")

    def steps(self, job, fields="JobID,State,ExitCode"):
        return [line.partition(".")[2] for line in self.me.shell(f"sacct -nP -j {job} -o {fields}").split() if "." in line]

    def test_tasks_reach_the_first_node_by_its_name_with_a_private_view_and_without(self):
        self.me.shell("cat > meet.py", input=RENDEZVOUS)
        for site in ("home", "away"):
            self.assertEqual(self.me.output("python3 meet.py", f"-N2 --sites {site}"), "0 1")

    def test_a_step_takes_a_free_node_and_waits_when_there_is_none(self):
        said = self.me.output(HOLD + "hold -N1 -n1; try -N1 -n1; try -N2; try -n1 --overlap; hold -N1 -n1; try -n1 --exact\n"
                              "srun -Q -n1 ls go & sleep 0.2; touch go; wait", "-N2 -n4 -p cpu --sites home")
        self.assertEqual(said.split(), ["cpu-1", "busy", "cpu-0", "busy", "go"])

    def test_steps_share_a_node_by_the_cores_of_the_jobs_tasks(self):
        self.assertEqual(self.me.output(HOLD + "hold -n1; hold -n1; try -n1 -c1", "-N1 -n2 -c2"), "busy")

    def test_sacct_shows_a_long_comment_in_whole_characters(self):
        job = self.me.sbatch("true", f"-W --comment {'湖' * 400}")
        self.assertEqual(self.me.shell(f"sacct -nPX -j {job} -o Comment"), "湖" * 341)

    def test_a_step_within_a_step_does_not_wait_for_it(self):
        self.assertEqual(self.me.output("srun srun echo in"), "in")

    def test_the_derived_exit_code_is_the_highest_of_the_steps_alone(self):
        killed = "srun sh -c 'kill -9 $$'"
        for body, code in (("exit 3", "0:0"), (f"{killed}; true", "0:9"),
                           (f"{killed}; srun sh -c 'exit 5'; srun false; exit 7", "5:0")):
            job = self.me.sbatch(body, "--sites away")
            self.me.log(job)
            said = self.me.shell(f"sacct -nP -j {job} -o DerivedExitCode; squeue -h -t all -j {job} -O DerivedEC")
            self.assertEqual(said.split(), [code, code[0]])

    def test_wait_ends_the_other_tasks_and_what_they_started(self):
        said = self.me.output("SLURM_WAIT=1 srun sh -c '[ $SLURM_PROCID = 0 ] || sleep 600; :' | cat; echo $PIPESTATUS\n"
                              "srun --wait=soon true", "-n2")
        self.assertRegex(said, "(?s)First task exited 1s ago.*\n137\n.*'soon' is no number of seconds")

    def test_variables_stand_for_options_and_yield_to_them(self):
        said = self.me.shell("SLURM_NTASKS=2 SLURM_LABELIO=1 SRUN_CPUS_PER_TASK=2 srun printenv SLURM_CPUS_PER_TASK | sort;"
                             "SLURM_LABELIO=0 SRUN_CPUS_PER_TASK=2 srun -c1 printenv SLURM_CPUS_PER_TASK")
        self.assertEqual(said.splitlines(), ["0: 2", "1: 2", "1"])

    def test_each_node_and_each_task_has_its_own_devices(self):
        probe = "srun -l printenv ASCEND_RT_VISIBLE_DEVICES | sort | cut -c4-"
        self.assertEqual(self.me.output(probe, "-N2 --gres=gpu:2").split(), ["0,1", "2,3"])
        self.assertEqual(self.me.output(probe, "-n4 --tres-per-task=cpu=2,gres/gpu:1").split(), ["0", "1", "2", "3"])

    def test_sacct_lists_the_steps_while_the_job_runs_after_its_end_and_after_a_restart(self):
        job = self.me.sbatch("srun true; srun sh -c 'exit 3'; srun sleep 600", "--sites away")
        ended = ["0|COMPLETED|0:0", "1|FAILED|3:0"]
        wait_until(lambda: self.steps(job) == ["batch|RUNNING|0:0", *ended, "2|RUNNING|0:0"], "the third step runs")
        self.me.run(f"scancel {job}; hansa wait {job}")
        self.home.kill()
        self.home.start().sees(self.sites.away)
        self.assertEqual(self.steps(job), ["batch|CANCELLED|0:15", *ended, "2|CANCELLED|0:15"])
        self.assertEqual(self.me.shell(f"sacct -nP -j {job}.1 -o JobName"), "sh")

    def test_reports_have_the_memory_of_the_whole_job_and_of_a_core(self):
        job = self.me.sbatch("true", "-H -N2 -n4 -c2 --mem-per-cpu=512")
        self.addCleanup(self.me.shell, f"scancel {job}")
        self.assertEqual(self.me.shell(f"sacct -nP -j {job} -o ReqMem"), "4G")
        self.assertRegex(self.me.shell(f"scontrol -o show job {job}"), " NumTasks=4 CPUs/Task=2 .* MinMemoryCPU=512M ")


if __name__ == "__main__":
    unittest.main()
