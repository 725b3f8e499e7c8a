"""Slurm's commands, inside jobs and outside, at hosts that start processes."""
import unittest
from pathlib import Path

import support  # noqa: F401
from person import USER, AtHome, Person, needs_root
from sites import wait_until


class Commands(AtHome):
    @classmethod
    def configure(cls):
        cls.mail = Path(cls.sites.folder) / "mail"
        cls.mail.write_text('#!/bin/sh\necho "$@" >> "$0.sent"\n')
        cls.mail.chmod(0o755)
        cls.home.set("", f'mailer = "{cls.mail}"')

    def test_a_login_shell_still_finds_the_commands(self):
        job = self.me.shell("sbatch --parsable", input="#!/bin/bash -l\nsrun echo step; squeue -h -j $SLURM_JOB_ID -o %i\n")
        self.assertEqual(self.me.log(job).split()[-2:], ["step", job])

    def test_a_login_shell_ends_with_its_own_exit_code(self):
        (self.me.home / ".bash_logout").write_text('[ "$SHLVL" != 1 ] || false\n')  # as Debian's without a console
        for line, level in (("SHLVL=4 sbatch --parsable -W; exit", "5"), ("env -u SHLVL sbatch --parsable -W", "2")):
            job = self.me.shell(line, input="#!/bin/bash -l\nset -e\necho $SHLVL\nexit 0\n")
            self.assertEqual(self.me.log(job).split()[-1], level)

    def test_a_job_and_a_task_have_one_number_everywhere(self):
        for site in ("home", "away"):
            job = self.me.sbatch("echo $SLURM_JOB_ID; squeue --me -h -j $SLURM_JOB_ID -o %i", f"--sites {site}")
            self.assertEqual(self.me.log(job).split(), [job, job])
            array = self.me.sbatch("squeue -h -j $SLURM_JOB_ID -o %i", f"-W -a 7 -o %j --sites {site}")
            number = self.me.shell(f"sacct -nPX -j {array}_7 -o JobIDRaw")
            self.assertEqual(self.me.read(number), f"{array}_7")
            self.assertEqual(self.me.shell(f"hansa logs {number}"), f"{array}_7")

    def test_a_script_submits_itself_and_goes_on_from_its_results(self):
        for site in ("home", "away"):
            self.me.shell("cat > job.sh; sbatch job.sh", input=f"#!/bin/sh\n#HANSA --sites {site}\n"
                          f"echo x >> {site}; [ $(wc -l < {site}) = 3 ] || sbatch job.sh\n")
            wait_until(lambda: self.me.run(f"cat {site}").stdout == "x\n" * 3, f"the chain ends at {site}")

    @needs_root
    def test_a_run_can_do_what_its_user_may_at_home_and_less_elsewhere(self):
        other = self.home.submit("--hold", "--wrap", "true")
        for site, exit_for_own in (("home", "0"), ("away", "1")):
            own = self.me.sbatch("true", "-H")
            self.addCleanup(self.me.run, f"scancel {own}")
            said = self.me.output(f"exec 2>&-; scancel {own}; echo $?; scancel {other}; echo $?; hansa drain; echo $?",
                                  f"--sites {site}")
            self.assertEqual(said.split(), [exit_for_own, "1", "1"])
        self.assertEqual(self.home.hansa("submit", "--wait", "--", "hansa", "drain").returncode, 1, "of root too")

    def test_srun_starts_the_tasks_on_the_nodes(self):
        said = self.me.output("srun -l sh -c 'echo $SLURM_NODEID $SLURM_LOCALID' | sort; scontrol show hostnames\n"
                              "echo in | srun -n2 -N1 cat; srun -n1 -c2 printenv SLURM_STEP_ID", "-N2 -n4")
        self.assertEqual(said.split("\n"), ["0: 0 0", "1: 0 1", "2: 1 0", "3: 1 1", "cpu-0", "cpu-1", "in", "in", "2"])

    def test_srun_exits_with_the_highest_code_and_passes_signals_on(self):
        said = self.me.output("""exec 2> errors; srun sh -c 'exit $((SLURM_PROCID + 3))'; echo $?
            srun -K sh -c '[ $SLURM_PROCID = 0 ] && exec sleep 600'; echo $?; srun -n3 true; srun --mpi=pmix true
            srun -n1 sh -c 'trap "exit 7" USR1; touch ready; while sleep 0.1; do :; done' &
            until [ -e ready ]; do sleep 0.1; done; kill -USR1 $!; wait $!; echo $?""", "-n2")
        self.assertEqual(said.split(), ["4", "143", "7"])
        self.assertRegex(self.me.read("errors"), "(?s)task 1: Exited with exit code 4.*More processors.*by PMI")

    def test_exclusive_steps_wait_for_their_share_of_the_job(self):
        step = "srun -n1 --exclusive --gpus=1 sh -c 'd=$CUDA_VISIBLE_DEVICES; mkdir $d && sleep 0.2 && rmdir $d && echo ok'"
        self.assertEqual(self.me.output(f"for i in 1 2 3 4 5; do {step} & done; wait", "-n2 --gpus=2").split(), ["ok"] * 5)

    def test_srun_gives_each_task_its_program_and_its_file(self):
        job = self.me.sbatch(r"printf '0 echo a%%t\n* echo b%%t\n' > plan; srun -o %j-%2t --multi-prog plan", "-W -n2")
        self.assertEqual([self.me.read(f"{job}-0{task}") for task in (0, 1)], ["a0", "b1"])

    def test_srun_and_salloc_get_an_allocation_and_give_it_back(self):
        done = self.me.run("srun -J alone -n2 sh -c 'echo $(cat; id -un; pwd); exit 3'", input="hello\n")
        self.assertEqual((done.returncode, done.stdout), (3, f"hello {USER} {self.me.folder}\n" * 2), done.stderr)
        job, *tasks = self.me.shell("salloc -n2 sh -c 'echo $SLURM_JOB_ID; srun printenv HANSA_JOB_ID'").split()
        self.assertEqual(tasks, [f"home-{job}"] * 2)
        self.home.wait_for(job, "COMPLETED")

    def test_srun_gives_a_shell_a_terminal(self):
        self.assertRegex(self.me.shell("script -qec \"srun --pty bash -ic 'tty; echo \\$-'\" /dev/null"), r"/dev/pts/\d+\s+\w*m")

    def test_scontrol_changes_a_job_that_waits_in_a_queue(self):
        blocker = self.me.sbatch("sleep 600", "--gpus=4 --sites home")
        self.home.wait_for(blocker, "RUNNING")
        job = self.me.sbatch("echo $SLURM_JOB_NAME", "--gpus=1 --sites home")
        self.me.shell(f"scontrol update JobId={job} TimeLimit=+10 JobName=renamed Comment=note")
        self.assertRegex(self.me.shell(f"scontrol -o show job {job}"),
                         f"JobState=PENDING.*TimeLimit=00:15:00.*Comment=note.*StdOut={self.me.folder}/slurm-{job}.out")
        self.assertIn("no longer pending", self.me.run(f"scontrol update job {blocker} timelimit=9").stderr)
        self.me.shell(f"scancel {blocker}")
        self.assertEqual(self.me.log(job), "renamed")

    def test_a_job_requeues_itself_under_its_number(self):
        said = self.me.output('echo run$SLURM_RESTART_COUNT; [ "$SLURM_RESTART_COUNT" ] || '
                              "{ scontrol requeue $SLURM_JOB_ID; exec sleep 600; }", "--open-mode=append")
        self.assertEqual(said.split(), ["run", "run1"])

    def test_reports_show_an_ended_job_and_the_pools(self):
        job = self.me.sbatch("exit 3", "-J a-long-name-here -A lab -c2")
        self.me.log(job)
        self.assertEqual(self.me.shell(f"sacct -j {job}").split("\n")[2:],
                         [f"{job:12} a-long-na+        cpu        lab          2     FAILED      3:0 ",
                          f"{job + '.batch':12}      batch                   lab          2     FAILED      3:0"])
        self.assertRegex(self.me.shell(f"seff {job}"), r"(?s)State: FAILED \(exit code 3\).*CPU Efficiency")
        self.assertIn("no steps running", self.me.run(f"sstat -j {job}").stderr)
        self.assertIn("Nodes=home-cpu-[0-1]\n", self.me.shell("scontrol show partition cpu"))
        self.assertIn("Gres=gpu:a100:4", self.me.shell("scontrol show node away-gpu-0"))

    def test_scancel_takes_single_tasks_out_of_an_array_that_waits(self):
        job = self.me.sbatch("echo $SLURM_ARRAY_TASK_ID >> ran", "-H -a 1-6%1 --sites home")
        self.me.shell(f"scancel {job}_2 '{job}_[4-5]'; scancel -t R {job}_1; scancel -t PD {job}_6")
        self.assertEqual(self.me.shell(f"squeue -h -j {job} -o %K"), "1,3%1")
        self.me.run(f"scontrol release {job}; hansa wait {job}")
        self.assertEqual(self.me.read("ran").split(), ["1", "3"])
        self.assertEqual(self.me.shell(f"sacct -nPX -j {job}_4 -o State").split()[0], "CANCELLED")

    @needs_root
    def test_the_audit_log_names_a_waiting_task_that_an_operator_cancelled(self):
        job = self.me.sbatch("true", "-H -a 1-2")
        self.addCleanup(self.me.shell, f"scancel {job}")
        self.home.hansa("cancel", f"{job}_2")
        files = Path(self.home.folder) / "audit"
        wait_until(lambda: any(f'"home-{job}_2"' in file.read_text() for file in files.iterdir()), "it is in the log")

    def test_squeue_chooses_by_account_and_sorts_by_partition(self):
        jobs = [self.me.sbatch("true", f"-H {words}") for words in ("-p gpu -A Lab -q high", "-p cpu -A lab", "-A b")]
        self.addCleanup(self.me.shell, "scancel " + " ".join(jobs))
        self.assertEqual(self.me.shell("squeue -h -A lab -o %i").split(), [jobs[1], jobs[0]])
        self.assertEqual(self.me.shell("squeue -h -q high,low -o %i"), jobs[0])
        self.assertEqual(self.me.run("squeue -h -A b -o %i -i 1 | head -3").stdout.split(), [jobs[2]] * 2)

    def test_sinfo_has_one_line_for_nodes_that_its_format_cannot_tell_apart(self):
        self.assertEqual(self.me.shell("sinfo -h -o '%P %c'").splitlines(), ["cpu* 4", "gpu 4"])
        self.assertRegex(self.me.shell("sinfo -h -o %C"), r"^\d+/\d+/0/24$")
        self.assertIn("'idel' is not a node state", self.me.run("sinfo -t idel").stderr)

    def test_a_job_can_have_the_whole_of_each_partition_that_is_shown(self):
        self.assertEqual(self.me.shell("sinfo -h -o '%P %D'").splitlines(), ["cpu* 2", "cpu* 2", "gpu 1", "gpu 1"])
        self.assertEqual(self.me.shell("sinfo -h -p cpu -o %D").split(), ["2", "2"])
        records = [dict(word.split("=") for word in line.split())
                   for line in self.me.shell("scontrol -o show partition cpu").splitlines()]
        self.assertEqual([record["Site"] for record in records], ["home", "away"])
        for record in records:
            self.me.shell("scancel $(sbatch --parsable -H -p cpu -N {TotalNodes} -n {TotalCPUs} --wrap true)".format(**record))

    def test_sinfo_names_nodes_as_squeue_does(self):
        self.assertEqual(self.me.shell("sinfo -h -p cpu -o %N"), "home-cpu-[0-1],away-cpu-[0-1]")
        self.assertEqual(self.me.shell("sinfo -h -N -n away-cpu-1,home:gpu -o '%N %R %D'").splitlines(),
                         ["home-gpu-0 gpu 1", "away-cpu-1 cpu 1"])
        self.assertEqual(self.me.output("sinfo -h -n $SLURMD_NODENAME -o %D", "--sites away"), "1")

    def test_scancel_of_what_waits_in_an_array_spares_the_tasks_that_were_declined(self):
        job = self.me.sbatch("sleep 600", "-a 1-300 -c4 -p cpu --sites home")
        self.addCleanup(self.me.shell, f"scancel {job}")
        wait_until(lambda: self.me.shell(f"squeue -h -j {job} -o %K | grep -e -") == "257-300", "the others are queued")
        self.me.shell(f"(echo y; yes n) | scancel -i {job}")
        self.assertEqual(self.me.shell(f"squeue -h -r -j {job} -o %K | sort -n | head -256").split(),
                         [str(task) for task in range(1, 257)])
        self.assertEqual(self.me.shell(f"squeue -h -j {job}_300"), "")

    def test_jobs_are_chosen_by_their_nodes(self):
        jobs = [self.me.sbatch("sleep 600", words) for words in ("--sites home", "--sites away -p gpu -G1", "-H")]
        self.addCleanup(self.me.shell, "scancel " + ",".join(jobs))
        for job in jobs[:2]:
            self.home.wait_for(job, "RUNNING")
        for nodes, job in (("localhost", jobs[0]), ("home-cpu-[0-1]", jobs[0]), ("away:gpu", jobs[1])):
            self.assertEqual(self.me.shell(f"squeue -h -w {nodes} -o %i"), job)
        self.me.shell("echo away-gpu-0 > nodes; scancel --me -w ./nodes")
        self.home.wait_for(jobs[1], "CANCELLED")
        self.assertEqual(self.me.shell("squeue -h --me -S i -o %i").split(), [jobs[0], jobs[2]])

    @needs_root
    def test_only_its_user_and_operators_signal_a_job(self):
        job = self.me.sbatch("trap 'exit 7' USR1; touch ready; sleep 600 & wait", "--sites home")
        wait_until((self.me.folder / "ready").exists, "it runs")
        self.assertEqual(Person(self.home, "daemon").run(f"scancel -b -s HUP {job}").returncode, 1)
        Person(self.home, "root").shell(f"scancel -b -s USR1 {job}; scancel 999999")
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 7)
        self.assertIn("the job does not run", self.me.run(f"scancel -s USR1 {job}").stderr)
        files = Path(self.home.folder) / "audit"
        wait_until(lambda: any('"signal"' in file.read_text() for file in files.iterdir()), "it is in the audit log")

    def test_mail_comes_from_home_once_for_an_array(self):
        self.me.sbatch("true", "-W --mail-type=fail")
        self.me.sbatch("true", "-W --mail-type=all --mail-user=-oops")
        job = self.me.sbatch("exit 2", "-a 1-3 -J sweep --sites away --mail-type=BEGIN,FAIL --mail-user=ann@example.org")
        sent = self.mail.with_suffix(".sent")
        wait_until(lambda: sent.exists() and "Failed" in sent.read_text(), "the end is mailed")
        self.assertEqual(sent.read_text().splitlines(), [f"-s Hansa Job_id={job} Name=sweep {news} ann@example.org"
                                                         for news in ("Began", "Failed, FAILED, ExitCode 2")])


if __name__ == "__main__":
    unittest.main()
