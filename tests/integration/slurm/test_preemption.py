"""A cluster's own users submit straight to Slurm, and get the machines that guests hold."""
import os
import subprocess
import unittest
from decimal import Decimal
from pathlib import Path
from unittest import mock

from cluster import TESTBED, ClusterTest, sites
from paying_sites import charge_of, charges
from person import Person

LEND = '[[lend]]\npools = ["cpu"]\nnotice = "5m"\nleast_run = "0s"\n'
GOES_ON = '[ ! -s state/saved ] || exec echo "went on at $HANSA_SITE"\n'
# It saves a second after the signal, when a script without a trap is long dead.
TRAINER = """sh -c 'trap "sleep 1; date >state/saved; exit 0" TERM; echo training; while :; do sleep 0.2; done'"""
# Makes an older squeue answer as that of Slurm 26.05 does: ordinary jobs have OverSubscribe=NO and Exclusive=NO.
NEWER_SQUEUE = """#!/bin/bash
set -o pipefail
[ "$1" != --version ] || exec echo slurm 26.05.3
/usr/bin/squeue "${@/Exclusive:0/OverSubscribe:0@}" | sed 's/;NO@/;NODE/; s/;OK@/;NO/; s/;OK;/;NO;/'
"""


class Lender(ClusterTest):
    POLICY = LEND

    @classmethod
    def configure(cls):
        for site in (cls.site, cls.other):
            site.set("billing", 'currency = "CNY"')
        with open(Path(cls.site.folder, "policy.toml"), "a", encoding="utf-8") as policy:
            policy.write(f'\n[prices]\ncpu = 36\na100 = 0\n{cls.POLICY}')

    def setUp(self):
        self.start_other()
        self.me = Person(self.other)

    def tearDown(self):
        self.me.run("scancel --me")
        self.shell("/usr/bin/scancel --name owner")
        sites.wait_until(lambda: not self.shell("/usr/bin/squeue -h"), "the cluster is empty")

    def train(self, body, options):
        job = self.me.shell(f"hansa submit --parsable --sites alpha --pool cpu --time 10m {options}",
                            input=f"#!/bin/sh\n{body}\n")
        sites.wait_until(lambda: "training" in self.logs(job), f"{job} trains")
        return job

    def logs(self, job):
        return self.me.run(f"hansa logs {job}").stdout

    def owner_comes(self, options="-N2 --exclusive", command="true"):
        return self.shell(f"/usr/bin/sbatch --parsable -J owner -p cpu -t 10 -o /dev/null {options} --wrap '{command}'")

    def in_slurm(self, job, words):
        sites.wait_until(lambda: words in self.shell(f"/usr/bin/squeue -h -t all -j {job} -o '%T %r'"), f"{job} is {words}")

    def preempted_charge(self, job):
        """Of a job that went on from what it saved."""
        self.other.wait_for(job, "COMPLETED", "FAILED")
        self.assertIn("went on", self.logs(job))
        charge, = sites.wait_until(lambda: [each for each in charges(self.other, job) if each["cause"] != "exit"], "a charge")
        self.assertEqual((charge["cause"], charge["state"]), ("preempted", "PREEMPTED"))
        return Decimal(charge["amount"])

    def check(self):
        return subprocess.run([f"{sites.PROGRAMS}/hansad", "--check", self.site.config], text=True, capture_output=True,
                              check=True).stderr


class SlurmPreempts(Lender):
    TESTBED_OPTIONS = ("--preempt", "CANCEL")
    SLURM_SETTINGS = 'poll_max_ms = 1000\nlend_arguments = ["--partition=low"]'

    def test_a_lent_script_hears_of_the_grace_time_and_firm_jobs_are_offered_no_low_partition(self):
        job = self.train(f"{GOES_ON}{TRAINER}; true", "--reclaimable --checkpoint state")
        self.assertEqual(self.shell("/usr/bin/squeue -h -o %P"), "low")
        self.assertNotIn("low", self.site.hansa("capacity").stdout.split())
        self.in_slurm(self.owner_comes(), "COMPLETED")
        self.assertGreater(self.preempted_charge(job), 0)

    def test_lent_steps_that_succeed_at_a_preemption_which_slurm_has_forgotten_run_again(self):
        job = self.train(f"{GOES_ON}srun {TRAINER}", "--reclaimable --checkpoint state --nodes 2 --ntasks 2")
        sites.wait_until(lambda: self.logs(job).count("training") == 2, "both tasks train")
        self.site.kill()
        self.in_slurm(self.owner_comes(), "COMPLETED")
        daemon = f"{TESTBED}/daemon {self.folder}/slurm"
        self.shell(f"{daemon} kill alpha.slurmctld; rm slurm/alpha/state/job_state*; echo FirstJobId=1000 >>{self.conf}\n"
                   f"{daemon} start alpha.slurmctld")
        self.assertEqual(self.shell("/usr/bin/squeue -h -t all"), "")
        self.site.start()
        self.preempted_charge(job)

    def test_the_check_compares_the_notice_with_the_grace_time_less_a_poll(self):
        self.assertNotIn("GraceTime", self.check())
        self.addCleanup(self.shell, "/usr/bin/scontrol update partition=low gracetime=600")
        self.shell("/usr/bin/scontrol update partition=low gracetime=300")
        self.assertRegex(self.check(), "pool cpu: Slurm's GraceTime for lent jobs is 300 s.*raise it to 301 s")


class SlurmPreemptsFirmGuests(Lender):
    TESTBED_OPTIONS = ("--preempt", "CANCEL")
    SLURM_SETTINGS = 'poll_max_ms = 1000\norigin_arguments = ["* --partition=low"]'
    POLICY = ""

    def test_steps_that_save_and_succeed_while_the_daemon_is_down_are_preempted_and_their_checkpoint_is_paid(self):
        job = self.train(f"{GOES_ON}srun {TRAINER}", "--requeue --checkpoint state --nodes 2 --ntasks 2")
        sites.wait_until(lambda: self.logs(job).count("training") == 2, "both tasks train")
        self.site.kill()
        self.in_slurm(self.owner_comes(), "COMPLETED")
        self.site.start()
        self.assertGreater(self.preempted_charge(job), 0)


class SlurmSuspends(Lender):
    TESTBED_OPTIONS = ("--preempt", "SUSPEND,GANG")
    SLURM_SETTINGS = SlurmPreemptsFirmGuests.SLURM_SETTINGS
    POLICY = ""

    def test_suspended_time_counts_neither_for_the_limit_nor_for_the_charge(self):
        witness = self.folder / "witness"
        witness.mkdir()
        job = self.train(f"echo training; until [ -e {witness}/back ]; do sleep 0.2; done; sleep 0.5", "--time 15s")
        owner = self.owner_comes(command="sleep 15")
        sites.wait_until(lambda: "suspended by Slurm" in self.me.shell(f"hansa job {job}"), "its user is told")
        self.in_slurm(owner, "COMPLETED")
        (witness / "back").touch()
        self.assertEqual(self.other.wait_for(job, "COMPLETED", "TIMEOUT")["state"], "COMPLETED")
        self.assertLess(float(charge_of(self.other, job)["billed_s"]), 15)

    def test_a_job_under_a_lease_is_declined(self):
        job = self.me.shell("hansa submit --parsable --sites alpha --time 1m --on-partition rerun -- true")
        sites.wait_until(lambda: "lease" in self.me.shell(f"hansa why {job}"), "the host declines")
        self.assertEqual(self.other.state(job), "PENDING")


class HansaVacates(Lender):
    POLICY = LEND.replace('"cpu"', '"cpu", "a100"')

    def test_a_guest_leaves_for_a_waiting_job_that_then_fits_and_for_no_other(self):
        blocker = self.owner_comes("-w alpha-c1 --exclusive", "sleep 600")
        self.in_slurm(blocker, "RUNNING")
        job = self.train(f"{GOES_ON}{TRAINER}; true", "--reclaimable --checkpoint state")
        for options in ("-w alpha-c1 --exclusive", "-x alpha-c2 --exclusive", "-N2 --exclusive"):
            in_vain = self.owner_comes(options)
            self.in_slurm(in_vain, "Resources")
            self.output(self.site.submit("--sites", "alpha", "--gpus", "1", "--wrap", "sleep 1"))  # a poll later
            self.assertEqual(list(Path(self.site.folder).glob("state/runs/*/control/notice")), [])
            self.shell(f"/usr/bin/scancel {in_vain}")
        self.in_slurm(self.owner_comes("--exclusive"), "COMPLETED")
        self.assertGreater(self.preempted_charge(job), 0)

    def test_an_ordinary_job_of_slurm_26_05_does_not_need_whole_nodes(self):
        if self.year_of_slurm() < 26:
            (self.folder / "newer").mkdir()
            self.write("newer/squeue", NEWER_SQUEUE)
            (self.folder / "newer/squeue").chmod(0o755)
        self.site.stop()
        self.addCleanup(self.site.start)
        with mock.patch.dict(os.environ, PATH=f"{self.folder}/newer:{os.environ['PATH']}"):
            self.site.start()
        self.addCleanup(self.site.stop)
        half_of_each_node = "-p a100 -N2 --gpus-per-node 4"
        self.in_slurm(self.owner_comes(half_of_each_node, "sleep 600"), "RUNNING")
        self.train(f"{GOES_ON}{TRAINER}; true", "--reclaimable --checkpoint state --gpus a100:4 --mem 1G")
        self.in_slurm(self.owner_comes(half_of_each_node), "COMPLETED")

    def test_guests_get_notice_together_for_a_line_of_jobs_but_not_for_those_behind_one_that_does_not_fit(self):
        def noticed():
            return sum("told" in self.logs(job) for job in jobs)

        stays = "trap 'echo told' TERM; echo training; while :; do sleep 1; done"
        self.in_slurm(self.owner_comes("-p a100 --gpus 4", "sleep 600"), "RUNNING")
        jobs = [self.train(stays, "--reclaimable --gpus a100:4 --mem 1G") for _ in range(3)]
        too_wide = self.owner_comes("-p a100 --gpus 16")
        self.owner_comes("-p a100 --ntasks 2 --gpus-per-task 2 --array 1-2")
        self.in_slurm(too_wide, "Resources")
        self.output(self.site.submit("--sites", "alpha", "--pool", "cpu", "--wrap", "sleep 1"))  # a poll later
        self.assertEqual(noticed(), 0)
        self.shell(f"/usr/bin/scancel {too_wide}")
        sites.wait_until(lambda: noticed() == 2, "one guest is told for each task")
        self.owner_comes("-p a100 --gpus 4")
        sites.wait_until(lambda: noticed() == 3, "one more is told for the job behind them")
        self.me.run("scancel --me --full --signal KILL")


if __name__ == "__main__":
    unittest.main()
