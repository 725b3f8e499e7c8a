"""The calls that tools built on Slurm make, and what they look for in the answers."""
import socket
import unittest

import support  # noqa: F401
from person import USER, AtHome


class Tools(AtHome):
    def running(self, options="", body=""):
        job = self.me.sbatch(f"{body}\nsleep 600", options)
        self.addCleanup(self.me.shell, f"scancel {job}")
        self.home.wait_for(job, "RUNNING")
        return job

    def test_python_can_open_the_sockets_of_its_workers(self):
        self.assertEqual(self.me.output("python3 -c 'import multiprocessing as m; print(m.Manager().list([1]))'"), "[1]")

    def test_submitit_finds_each_task_by_its_id_and_its_files_by_their_names(self):
        logs = f"{self.me.folder}/%A_%a_%t.out"
        job = self.me.sbatch(f"srun --unbuffered --output {logs} printenv SLURM_LOCALID",
                             "-H --array=0-1%2 --open-mode=append --signal=USR2@90 --wckey=submitit")
        states = f"sacct -o JobID,State,NodeList --parsable2 -j {job} -j 999999"
        self.assertEqual(self.me.shell(states), f"JobID|State|NodeList\n{job}_[0-1%2]|PENDING|None assigned")
        self.me.shell(f"scontrol release {job}; hansa wait {job}")
        self.assertIn(f"\n{job}_1|COMPLETED|", self.me.shell(states))
        self.assertEqual(self.me.read(f"{job}_1_0.out"), "0")

    def test_nextflow_finds_its_jobs_in_the_partition_that_it_named(self):
        job = self.running("--no-requeue --signal B:USR2@30 -p long")
        self.assertIn(f"{job} R", self.me.shell(f"squeue --noheader -o '%i %t' -t all -p long -u {USER}").split("\n"))

    def test_snakemake_finds_its_jobs_by_name_and_time_and_checks_its_account(self):
        job = self.running("--job-name 5f1c --comment rule_a -A lab --export=ALL")
        for start in ("now-2days", "$(date -d '2 days ago' +%Y-%m-%dT%H:00)"):
            self.assertEqual(self.me.shell("sacct -X --parsable2 --clusters all --noheader --format=JobIdRaw,State "
                                           f"--starttime {start} --endtime now --name 5f1c"), f"{job}|RUNNING")
        self.assertEqual(self.me.shell(f"sacctmgr -n -s list user {USER} format=account%256"), "lab")
        self.me.shell(f"scancel {job} --clusters=all")

    def test_sacct_lists_no_job_without_an_account_under_one(self):
        jobs = [self.me.sbatch("true", "-H -A lab"), self.me.sbatch("true", "-H")]
        self.assertEqual(self.me.shell(f"sacct -nXP -o JobID -A lab,other -j {','.join(jobs)}"), jobs[0])
        self.me.shell(f"scancel {' '.join(jobs)}")

    def test_parsl_reads_the_states_of_a_list_of_jobs(self):
        jobs = [self.running(), self.me.sbatch("true", "-W")]
        self.assertEqual(self.me.shell(f"sacct -X --noheader --format=jobid,state%20 --job '{','.join(jobs)}'").split(),
                         [jobs[0], "RUNNING", jobs[1], "COMPLETED"])
        self.assertEqual(self.me.shell(f"squeue --noheader --format='%i %t' --job '{','.join(jobs)}'"), f"{jobs[0]} R")

    def test_a_worker_of_dask_stays_where_its_scheduler_is(self):
        done = self.me.run("hansa-sbatch -H --wrap 'python3 -m distributed.cli.dask_worker tcp://127.0.0.1:1'")
        self.assertIn("stays at home, at this site: it uses dask", done.stderr)

    def test_one_variable_keeps_any_job_at_home(self):
        self.assertIn('"home_only":true', self.me.shell("HANSA_STAY_HOME=1 sbatch -H --json --wrap true"))

    def test_batchspawner_learns_the_machine_of_its_server(self):
        job = self.running("--get-user-env=L --chdir ~ --export=HOME", ": batchspawner-singleuser")
        self.assertEqual(self.me.shell(f"squeue -h -j {job} -o '%T %B'"), f"RUNNING {socket.gethostname()}")

    def test_open_ondemand_reads_fields_between_its_own_separators(self):
        job = self.running("-M home -J desktop --export NONE")
        ask = "squeue --all --states=all --noconvert -M home"
        for columns in ("-o '\x1e%A\x1f%j\x1f%t\x1f%Z\x1f'", "-O 'JobID:\x1f,Name:\x1f,StateCompact:\x1f,WorkDir:\x1f'"):
            cluster, _, line, _ = self.me.run(f"{ask} {columns} -j {job}").stdout.split("\n")
            self.assertEqual([cluster, *line.lstrip("\x1e").split("\x1f")],
                             ["CLUSTER: home", job, "desktop", "R", str(self.me.folder), ""])
        for command in (f"{ask} -j 999999", "scontrol -M home hold 999999"):
            self.assertIn("Invalid job id specified", self.me.run(command).stderr)
        self.assertRegex(self.me.shell("sinfo --version"), r"^slurm \d+\.\d+\.\d+$")


if __name__ == "__main__":
    unittest.main()
