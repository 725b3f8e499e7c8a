"""squeue, sinfo and scancel beside Slurm's own, with jobs at both kinds of host."""
import os
import signal
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from cluster import ClusterTest, sites
from person import Person

HOSTS = ("alpha", "beta")
# The script and its first step say which signals they get.
LISTENS = """for signal in USR1 TERM HUP; do trap "echo $who $signal" $signal; done
echo "$who ready"; touch ready; while :; do sleep 0.1 & wait $!; done 2>/dev/null
"""
WITH_STEPS = """#!/bin/bash
#SBATCH -n2 -J listens --mem-per-cpu=100
rm -f ready; who=zero srun -u --exact -n1 -J first bash listens.sh 2>/dev/null &
until [ -e ready ]; do sleep 0.1; done
srun --exact -n1 sleep 600 2>/dev/null &
who=script; . ./listens.sh
"""
# Hangs on the signal that wakes a wrapper, until it is let go.
SLOW_TO_WAKE = f"""#!/bin/sh
cd "$(dirname "$0")"
if [ "$1" = --signal={signal.SIGUSR2.value} ]; then echo >> calls; until [ -e go ]; do sleep 0.1; done; fi
exec /usr/bin/scancel "$@"
"""
HELD = "-H -J held -t 90 -N2 --ntasks-per-node=3 -c2 --mem=2G -C cpu --comment=why --contiguous -x alpha-g1 --tmp=0"
FORMATS = [
    "-o '%j|%a|%b|%f|%g|%h|%k|%l|%m|%n|%p|%q|%r|%t|%u|%v|%w|%x|%y|%z'",
    "-o '%B|%C|%D|%E|%G|%H|%I|%J|%K|%L|%M|%N|%O|%Q|%R|%S|%T|%U|%W|%X|%Y|%Z'",
    "-O NumTasks:.7,NTPerNode:17/,cpus-per-task,MaxNodes,BatchFlag,Deadline,exit_code,StdIn,RestartCnt,Profile",
    "--noconvert --states=pd --nohead -O MinMemory,TimeLimit,Name",
]
ANSWERS = [
    "squeue -h -u 0 -n nothing", "squeue -h -s999.0", "squeue -h -R none", "squeue -h -L none", "squeue -s -n nothing",
    "squeue -j abc", "squeue -j 999999", "squeue -t asleep", "squeue 7 >&2", "scancel", "scancel -s LOUD 1", "scancel -w n9",
    "scancel -s USR1 999999", "scancel -t asleep 1", "scancel -A nobodys", "squeue -M nosuch",
    "sinfo -T", "sinfo -R", "sinfo -h -p none",
    "sinfo -h -p cpu -n nosuch", "sinfo -p cpu -t down -s", "sinfo -t asleep", "sinfo -h -p cpu -t 'idle&mix'",
    "SINFO_PARTITION=910b SINFO_FORMAT='%P %a %l %s %r %h %g %D %T %c %m %z %G' sinfo", "sinfo -h -V | cut -c1-5",
]


class Commands(ClusterTest):
    def setUp(self):
        self.me = Person(self.site)
        self.me.environment["SLURM_CONF"] = self.conf
        del self.me.environment["SBATCH_TIMELIMIT"]
        self.addCleanup(self.me.shell, "scancel --me; /usr/bin/scancel --me")

    def both(self, line):
        """Exit code and output of Slurm's own command, then of Hansa's."""
        return [(done.returncode, done.stdout) for done in (self.me.run(f"PATH=/usr/bin:/bin; {line}"), self.me.run(line))]

    def test_options_give_slurms_output_and_exit_codes(self):
        self.start_other()
        for line in ANSWERS:
            with self.subTest(line):
                self.assertEqual(*self.both(line))

    def test_the_columns_of_a_job_are_slurms(self):
        self.both(f"sbatch {HELD} --wrap true")
        for words in FORMATS:
            with self.subTest(words):
                self.assertEqual(*self.both(f"squeue -n held {words}"))
        self.assertEqual(*self.both("SQUEUE_NAMES=held SQUEUE_FORMAT='%j %D' squeue"))
        self.assertEqual(*self.both("squeue -n nothing -o %all | tr '|' '\\n' | grep ."))

    def test_a_range_gives_the_nodes_that_are_free_at_both_kinds_of_host(self):
        self.start_other()
        probe = "echo $SLURM_NNODES $SLURM_TASKS_PER_NODE $SLURM_GPUS_ON_NODE; srun printenv SLURM_NODEID | sort"
        for request in ("-N1-4", "-N1-2 --use-min-nodes", "-N1-2 --ntasks-per-node=2", "-N1-2 -n2", "-N1-2 -n1",
                        "-N1-2 -p a100 --gres=gpu:2", "-N1-2 -p a100 --gpus=2"):
            plain = self.me.shell(f"PATH=/usr/bin:/bin; sbatch -Q -W -o plain {request} --wrap '{probe}'; cat plain")
            with self.subTest(request):
                self.assertEqual([self.me.output(probe, f"{request} --sites {host}") for host in HOSTS], [plain] * 2)

    def test_a_choice_of_features_leads_to_a_partition_that_has_one_of_them(self):
        self.assertEqual(self.me.output("echo $SLURM_JOB_PARTITION", "-G1 -C 'cpu|npu' --sites alpha"), "910b")

    def test_the_records_of_a_range_count_the_nodes_that_it_got(self):
        job = self.me.sbatch("true", "-W -N1-2 -p a100 --gres=gpu:2 --mem=1G --sites alpha")
        self.assertEqual(self.me.shell(f"sacct -nPX -j {job} -o AllocTRES"), "cpu=2,gres/gpu=4,mem=2048M,node=2")

    def test_steps_are_listed_and_signalled_at_both_kinds_of_host(self):
        self.start_other()
        self.me.shell("cat > listens.sh", input=LISTENS)
        self.me.shell("cat > job.sh", input=WITH_STEPS)
        for host in HOSTS:
            with self.subTest(host):
                self.signal_a_job_at(host)

    def signal_a_job_at(self, host):
        job = self.me.shell(f"sbatch --parsable --sites {host} job.sh")
        heard = []

        def hears(command, *lines):
            self.me.shell(command)
            heard.extend(lines)
            sites.wait_until(lambda: sorted(self.heard_by(job)) == sorted(heard), f"{lines} at {host}")

        def steps():
            return self.me.shell(f"squeue -h -s -j {job} -o '%i %j %A'").replace(job, "").splitlines()

        sites.wait_until(lambda: steps() == [".0 first 1", ".1 sleep 1", ".batch batch 1"], "the steps run")
        hears("true", "zero ready", "script ready")
        hears(f"scancel -b -s USR1 {job}", "script USR1")
        hears(f"scancel -s HUP {job}.0", "zero HUP")
        self.me.shell(f"scancel {job}.1")
        sites.wait_until(lambda: steps() == [".0 first 1", ".batch batch 1"], "the step has ended")
        self.assertEqual(self.me.run(f"scancel {job}.7").returncode, 1)
        hears("scancel -s TERM -n listens", "zero TERM")
        hears(f"scancel -f -s USR1 {job}", "script USR1", "zero USR1")
        self.assertEqual(self.post(f"/v1/jobs/{job}/signal?signal=9"), 200)
        sites.wait_until(lambda: steps() == [".batch batch 1"], "the steps have ended")
        hears(f"scancel -s HUP {job}.batch", "script HUP")
        self.assertEqual(self.me.shell(f"squeue -h -j {job} -o %T; scancel {job}"), "RUNNING")
        self.site.wait_for(job, "CANCELLED")
        self.assertEqual(self.me.shell(f"sacct -nP -j {job}.0,{job}.1 -o JobName,State").split(),
                         ["first|CANCELLED", "sleep|CANCELLED"])

    def test_a_cluster_stands_for_the_jobs_that_run_there(self):
        self.start_other()
        here, there = (self.me.sbatch("sleep 600", f"-J both --sites {host}") for host in HOSTS)
        for job in (here, there):
            self.site.wait_for(job, "RUNNING")
        self.me.shell("scancel -M beta -n both")
        self.site.wait_for(there, "CANCELLED")
        self.assertEqual(self.site.state(here), "RUNNING")

    def test_a_slow_slurm_holds_up_neither_the_signals_of_others_nor_files(self):
        slow = self.folder / "slow"
        slow.mkdir()
        self.write("slow/scancel", SLOW_TO_WAKE)
        (slow / "scancel").chmod(0o755)
        self.restart_with(f"{slow}:{os.environ['PATH']}")
        self.addCleanup(self.restart_with, os.environ["PATH"])
        self.addCleanup((slow / "go").touch)
        jobs = [self.me.sbatch("trap '' USR1; echo ready; sleep 600") for _ in range(3)]
        for job in jobs:
            sites.wait_until(lambda job=job: self.me.run(f"hansa logs {job}").stdout == "ready\n", "it runs")
        with ThreadPoolExecutor(len(jobs)) as people:
            signals = [people.submit(self.me.run, f"scancel -b -s USR1 {job}") for job in jobs]
            sites.wait_until(lambda: (slow / "calls").exists() and (slow / "calls").stat().st_size == len(jobs),
                             "Slurm is asked for all of them")
            self.assertEqual(self.me.shell(f"hansa logs {jobs[0]}"), "ready")
            (slow / "go").touch()
            self.assertEqual([each.result().stderr for each in signals], [""] * len(jobs))

    def restart_with(self, path):
        self.site.stop()
        with mock.patch.dict(os.environ, PATH=path):
            self.site.start()

    def post(self, target):
        connection = sites.UnixConnection(f"{self.site.folder}/hansa.sock")
        connection.request("POST", target)
        with connection.sock, connection.getresponse() as answer:
            return answer.status

    def heard_by(self, job):
        return [line for line in self.me.shell(f"hansa logs {job}").splitlines() if line.startswith(("zero", "script"))]


if __name__ == "__main__":
    unittest.main(verbosity=2)
