"""Scripts written for sbatch, at a site whose jobs run in a real Slurm."""
import unittest

from cluster import ClusterTest, sites

ARRAY = """#!/bin/bash
#SBATCH --job-name=sweep
#SBATCH --array=1-3
#SBATCH --mem=100mb
#HANSA --input data
cd $SLURM_SUBMIT_DIR && echo "$SLURM_ARRAY_TASK_ID of $SLURM_ARRAY_TASK_COUNT: $SLURM_JOB_NAME, $(cat data)"
"""
# As Environment Modules define it.
MODULE = """module() {  echo "module $*"
 echo loaded
}; export -f module; """
REQUESTS = [
    "--time=UNLIMITED --export=all",
    "--nodes=2 --tasks-per-node=3 --account=Lab",
    "-n3 -c2 --mem-per-cpu=200mb --time=00:00:30",
    "--exclusive --mem=1gb -C cpu",
    "--mincpus=4 --array=[2-2]",
    "-n2 --hint=nomultithread -m block:cyclic --ntasks-per-core=1",
    "-p a100 --gres=gpu:2",
    "-p a100 --gpus=a100:2 --cpus-per-gpu=3 --mem-per-gpu=1G",
    "-p a100 --gpus-per-task=1 -n3",
    "-p a100 --gpus=2 --ntasks-per-gpu=2",
    "-p a100 --gpus=16",
    "-p a100 --gpus=a100",
    "-p a100 --ntasks-per-node=2 --gpus-per-task=2 --cpus-per-gpu=3 -J=odd",
    "-p a100 -N2 --gpus-per-node=2 --gpus-per-task=1",
    "--hint=multithread --profile=task,energy --cpu-freq=low-high:ondemand",
    "-n2 --hint=memory_bound --profile=all --mem-bind=local -m plane=2",
    "-n64",
    "-N1 -n1 --ntasks-per-node=4 --array=2-3:50",
    "-N2 -n4 --ntasks-per-node=3 -m *:*,NoPack --mem-bind=sort",
    "--nodelist=alpha-c[1-2] --ntasks-per-node=2",
    "--nodelist=alpha-c[1-2] -n1",
    "--overcommit -n100 -c2 --job-name=",
]
# Slurm 24.11 wants the number of tasks with --gpus-per-task, and never starts the overcommitted job.
REFUSED_BY_24 = [request for request in REQUESTS if "--gpus-per-task" in request and " -n" not in request
                 or "--overcommit" in request]
# A process host keeps its released answers where --ntasks-per-node allows more tasks than the job has.
AS_IN_22 = [request for request in REQUESTS if " -n" in request and request.startswith("-N") and "per-node" in request]
STEPS = [
    "-p a100 -n1 --gpus-per-node=2 --exclusive",
    "-p a100 --gres=gpu:1 --exclusive",
    "-p a100 -n2 --gpus=2 --exclusive",
    "-p a100 --gpus=2 --ntasks-per-gpu=2",
    "-p a100 --gpus=16",
    "-p a100 -n2 --gpus-per-task=1 --gpu-bind=closest",
    "--overcommit -n4",
]
# DefMemPerCPU of the test cluster is no part of a request.
PROBE = ("env | grep -E '^SLURM_(ARRAY_TASK|CPU|DIST|GPUS|HINT|JOB_(ACCOUNT|CPUS|NAME|NUM|PART)|MEM|N(NODES|TASKS)|"
         "OVERCOMMIT|PROFILE|TASKS|THREADS)' | grep -vx SLURM_MEM_PER_CPU=100")
STEP_PROBE = ("echo $SLURM_GPUS_ON_NODE\n"
              "srun sh -c 'echo $SLURM_PROCID: $(echo $CUDA_VISIBLE_DEVICES | tr , \" \" | wc -w)' | sort")


class Scripts(ClusterTest):
    def test_a_job_finds_at_both_kinds_of_host_what_plain_sbatch_gives_it(self):
        self.start_other()
        jobs, year = {}, self.year_of_slurm()
        requests = [request for request in REQUESTS if year < 24 or request not in REFUSED_BY_24]
        for number, request in enumerate(requests):
            self.write("job.sh", f"#!/bin/sh\n#SBATCH {request}\n{PROBE}\n")
            self.shell(f"sbatch -o plain-{number} job.sh")
            jobs[request] = [self.shell(f"hansa-sbatch --parsable --sites {host} job.sh") for host in ("alpha", "beta")]
        sites.wait_until(lambda: not self.shell("squeue -h"), "Slurm has run its jobs")
        for number, request in enumerate(requests):
            with self.subTest(request):
                plain = set(self.shell(f"cat plain-{number}").split())
                task = "_2" if "--array" in request else ""
                in_slurm, as_process = (set(self.output(job + task).split()) for job in jobs[request])
                self.assertEqual(in_slurm, plain)
                if year == 22 or (year > 22 and request not in AS_IN_22):
                    self.assertEqual(plain - as_process, set())

    def test_tasks_of_a_step_see_as_many_accelerators_as_after_plain_sbatch(self):
        self.start_other()
        for request in STEPS:
            self.write("steps.sh", f"#!/bin/sh\n#SBATCH {request}\n{STEP_PROBE}\n")
            jobs = [self.shell(f"hansa-sbatch --parsable --sites {host} steps.sh") for host in ("alpha", "beta")]
            plain = self.shell("sbatch -Q -W -o plain-steps steps.sh; grep -v ^slurmstepd plain-steps")
            with self.subTest(request):
                in_slurm, as_process = (self.output(job).strip() for job in jobs)
                if self.year_of_slurm() < 21 and "gpu" in request:  # it lacks SLURM_GPUS_ON_NODE
                    as_process = as_process.partition("\n")[2]
                self.assertEqual([in_slurm, as_process], [plain, plain])

    def test_tasks_that_are_bound_to_no_accelerator_see_all_of_their_step(self):
        self.start_other()
        self.write("free.sh", f"#!/bin/sh\n#SBATCH -p a100 -n2 --gpus-per-task=1 --gpu-bind=none\n{STEP_PROBE}\n")
        self.assertEqual(self.output(self.shell("hansa-sbatch --parsable --sites beta free.sh")), "2\n0: 2\n1: 2\n")

    def test_each_task_of_an_array_does_its_own_work(self):
        self.write("array.sh", ARRAY)
        self.write("data", "input\n")
        job = self.shell("hansa-sbatch --parsable array.sh")
        self.assertEqual([self.output(f"{job}_{task}") for task in (1, 2, 3)],
                         [f"{task} of 3: sweep, input\n" for task in (1, 2, 3)])

    def test_a_script_calls_module(self):
        self.write("module.sh", "#!/bin/bash\nmodule load gcc\n")
        for command in ("hansa-sbatch", "hansa submit"):
            with self.subTest(command):
                self.assertEqual(self.output(self.shell(f"{MODULE} {command} --parsable module.sh")),
                                 "module load gcc\nloaded\n")

    def test_a_job_without_a_time_limit_fits_into_an_hour(self):
        self.shell("scontrol update partition=cpu maxtime=60")
        self.addCleanup(self.shell, "scontrol update partition=cpu maxtime=infinite")
        self.assertEqual(self.output(self.shell("hansa-sbatch --parsable --wrap 'echo ran'")), "ran\n")

    def test_scancel_of_what_is_pending_leaves_alone_what_runs(self):
        job = self.shell("hansa-sbatch --parsable --array=1-3%1 --wrap 'sleep 4; echo whole'")
        self.site.wait_for(f"{job}_1", "RUNNING")
        self.shell(f"hansa-scancel --state=PENDING {job}")
        self.assertEqual(self.output(f"{job}_1"), "whole\n")
        self.assertEqual(self.shell(f"hansa-squeue -h -j {job}"), "", "the other tasks never start")


if __name__ == "__main__":
    unittest.main(verbosity=2)
