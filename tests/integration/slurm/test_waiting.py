"""A site offers what its Slurm would give, and a job that waits for Slurm says why."""
import getpass
import json
import unittest
from pathlib import Path

from cluster import ClusterTest, sites


class Waiting(ClusterTest):
    def setUp(self):
        self.slurm_has_no_jobs()  # those of the previous test may still be ending, and Slurm reserves no busy node

    def slurm_has_no_jobs(self):
        sites.wait_until(lambda: not self.shell("squeue -h"), "Slurm has no jobs")

    def control(self, change, undo):
        self.shell(f"scontrol {change}")
        self.addCleanup(self.shell, f"scontrol {undo}")

    def offers(self, pool, units):
        def free():
            own = next(site for site in json.loads(self.shell("hansa sites --json"))["sites"] if site["site"] == "alpha")
            return next(each["units_free"] for each in own["pools"] if each["pool"] == pool)
        sites.wait_until(lambda: free() == units, f"{units} units of {pool} are free")

    def waits(self, origin, job, reason):
        try:
            sites.wait_until(lambda: f"PENDING ({reason})" in origin.hansa("why", job).stdout, f"{job} waits for {reason}")
        except AssertionError:
            print(origin.hansa("why", job), self.shell("squeue"), self.site.log()[-2000:], sep="\n")
            raise

    def limits_are(self, words):
        sites.wait_until(lambda: self.shell("hansa-sinfo -h -M alpha -p cpu -o '%l %s'").endswith(words), f"sinfo shows {words}")

    def hold_back_new_jobs(self):
        """By a limit that Hansa does not read."""
        self.control("update partition=cpu minnodes=2", "update partition=cpu minnodes=0")

    def test_a_job_in_the_queue_of_slurm_is_pending_with_its_reason_also_at_its_origin(self):
        self.start_other()
        self.hold_back_new_jobs()
        jobs = [(origin, origin.submit("--sites", "alpha", "--wrap", "true")) for origin in (self.site, self.other)]
        for origin, job in jobs:
            self.waits(origin, job, "PartitionNodeLimit")
        self.shell("scontrol update partition=cpu minnodes=0")
        for origin, job in jobs:
            origin.wait_for(job, "COMPLETED")

    def test_jobs_that_slurm_bars_block_no_other_job_and_may_leave(self):
        self.hold_back_new_jobs()
        small, *large = [self.site.submit("--cpus", cores, *wishes, "--wrap", "echo $HANSA_SITE")
                         for cores, *wishes in (["1"], ["31", "--sites", "alpha"], ["32", "--sites", "alpha"])]
        self.addCleanup(self.slurm_has_no_jobs)  # before the limit is lifted, which would start any that is left
        self.addCleanup(self.shell, "hansa cancel " + " ".join(large))
        for job in (small, *large):
            self.waits(self.site, job, "PartitionNodeLimit")
        self.site.wait_for(self.site.submit("--nodes", "2", "--wrap", "true"), "COMPLETED")
        self.start_other()
        self.assertEqual(self.output(small), "beta\n")

    def test_a_job_above_the_partitions_limits_is_refused_and_a_guest_that_waits_is_returned(self):
        self.start_other()
        self.hold_back_new_jobs()
        own, guest = (origin.submit("--sites", "alpha", "--wrap", "true") for origin in (self.site, self.other))
        self.waits(self.other, guest, "PartitionNodeLimit")
        self.addCleanup(self.limits_are, "infinite 1-infinite")
        self.control("update partition=910b maxtime=2 maxnodes=1", "update partition=910b maxtime=infinite maxnodes=unlimited")
        self.control("update partition=cpu maxtime=2 minnodes=0 maxnodes=1",
                     "update partition=cpu maxtime=infinite maxnodes=unlimited")
        self.limits_are("2:00 1")
        self.assertIn("MaxNodes=1 MaxTime=00:02:00", self.shell("hansa-scontrol -o show partition 910b"))
        sites.wait_until(lambda: "MaxTime" in self.other.hansa("why", guest).stdout, "the guest's user is told the limit")
        self.waits(self.site, own, "PartitionTimeLimit")
        for limit, *words in (["MaxTime", "--time", "3m"], ["MaxNodes", "--time", "1m", "--nodes", "2"]):
            self.assertIn(limit, self.site.hansa("submit", "--sites", "alpha", *words, "--wrap", "true").stderr)
        self.assertEqual(self.output(self.shell("hansa-sbatch --parsable -M alpha --wrap 'echo $HANSA_SITE'")), "alpha\n")
        self.shell("scontrol update partition=cpu maxtime=infinite")
        self.site.wait_for(own, "COMPLETED")
        self.other.wait_for(guest, "COMPLETED")

    def test_the_operator_cancels_guests_that_run_or_wait_in_slurm(self):
        self.start_other()
        running = self.other.submit("--sites", "alpha", "--wrap", "sleep 600")
        self.other.wait_for(running, "RUNNING")
        self.hold_back_new_jobs()
        waiting = self.other.submit("--sites", "alpha", "--wrap", "true")
        self.waits(self.other, waiting, "PartitionNodeLimit")
        self.shell("hansa cancel --guests --reason smoke")
        for job in (running, waiting):
            self.other.wait_for(job, "CANCELLED")
            self.assertEqual(self.other.job(job)["reason"], "cancelled by the operator of alpha: smoke")
        self.slurm_has_no_jobs()

    def test_a_job_leaves_the_queue_of_slurm_for_a_site_with_room(self):
        others = [self.shell("sbatch --parsable -t 600 -n32 --wrap 'sleep 600'") for _ in range(3)]
        self.addCleanup(self.shell, "scancel " + " ".join(others))
        self.offers("cpu", 0)
        job = self.site.submit("--wrap", "echo $HANSA_SITE")
        sites.wait_until(lambda: len(self.shell("squeue -h -t pending -o %i").split()) == 2, "Slurm has the job")
        self.start_other()
        self.assertEqual(self.output(job), "beta\n")
        sites.wait_until(lambda: len(self.shell("squeue -h -t pending -o %i").split()) == 1, "Slurm has it no more")

    def test_a_job_that_sbatch_refuses_shows_its_words_between_the_tries(self):
        job = self.shell("hansa-sbatch --parsable --licenses=unheard-of --wrap true")
        self.addCleanup(self.shell, f"hansa cancel {job}")

        def told():
            why = self.shell(f"hansa why {job}")
            return "the last call for bids" in why and "Invalid license" in why
        sites.wait_until(told, "hansa why has the words of sbatch, after no other site was found")

    def test_a_job_waits_for_a_partition_that_is_not_up(self):
        for state, reason in (("down", "PartitionDown"), ("drain", "PartitionInactive")):
            self.control(f"update partition=cpu state={state}", "update partition=cpu state=up")
            self.offers("cpu", 0)
            self.assertNotRegex(self.shell("hansa capacity"), r"\d{7}\.\dh", "no wait is known")
            job = self.site.submit("--wrap", "true")
            self.waits(self.site, job, reason)
            self.shell("scontrol update partition=cpu state=up")
            self.site.wait_for(job, "COMPLETED")
            self.offers("cpu", 64)

    def test_nodes_that_are_reserved_for_others_now_or_soon_are_not_offered(self):
        for node, start, left in (("c1", "now", 32), ("c2", "now+30minutes flags=maint", 0)):
            self.control(f"create reservation={node} user=daemon nodes=alpha-{node} duration=60 starttime={start}",
                         f"delete reservation={node}")
            self.offers("cpu", left)
        self.site.wait_for(self.site.submit("--wrap", "true"), "COMPLETED")  # five minutes end before the maintenance

    def test_a_job_starts_when_a_job_without_a_time_limit_has_left_its_node(self):
        other = self.shell("sbatch --parsable -t unlimited -n32 --wrap 'sleep 600'")
        self.offers("cpu", 32)
        job = self.site.submit("--nodes", "2", "--wrap", "true")
        self.shell(f"scancel {other}")
        self.site.wait_for(job, "COMPLETED")

    def test_accelerators_that_others_took_by_task_are_not_offered(self):
        job = self.shell("sbatch --parsable -p a100 -n3 --gpus-per-task=2 --wrap 'sleep 600'")
        self.addCleanup(self.shell, f"scancel {job}")
        self.offers("a100", 10)

    def test_the_daemon_and_its_commands_take_turns_of_the_usual_length(self):
        def time_slice(process):
            return [line for line in Path(f"/proc/{process}/sched").read_text().splitlines() if "se.slice" in line]
        if not Path("/proc/self/sched").exists() or not time_slice("self"):
            self.skipTest("this kernel does not tell")
        self.assertEqual(time_slice(self.site.process.pid), time_slice("self"))

    def test_a_site_runs_jobs_in_its_own_reservation_and_in_a_hidden_partition(self):
        self.control("update partition=910b hidden=yes", "update partition=910b hidden=no")
        self.shell(f"scontrol create reservation=ours user={getpass.getuser()} nodes=alpha-n1 duration=60 starttime=now")
        site = sites.Site(str(self.folder), "gamma", ["name=910b,model=910b,nodes=1,accelerators=8,cpus=64,memory_gb=1"],
                          extra=["--backend", "slurm"])
        site.set("slurm", f'conf = "{self.conf}"\nreservation = "ours"')
        self.addCleanup(site.kill)
        site.start()
        for _ in range(2):  # the second one after Slurm has reported on its nodes
            site.wait_for(site.submit("--gpus", "1", "--wrap", "true"), "COMPLETED")


if __name__ == "__main__":
    unittest.main(verbosity=2)
