"""Under root's daemon, a job has those rights in Slurm that its account has."""
import unittest
from pathlib import Path

from cluster import TESTBED, ClusterTest, sites
from person import Person, needs_root

WHO = "/usr/bin/squeue -h -j $HANSA_SLURM_JOB_ID -o '%u %P'"


@needs_root
class Access(ClusterTest):
    """Slurm's accounting knows nobody, the account of guests. It does not know news, that of beta's user man."""
    TESTBED_OPTIONS = ("--accounting",)
    SLURM_SETTINGS = "poll_min_ms = 200\npoll_max_ms = 500"

    @classmethod
    def configure(cls):
        cls.site.drop_keys("sandbox_guests")  # these guests ask Slurm who they are
        with open(cls.conf, "a", encoding="utf-8") as conf:
            conf.write("AccountingStorageEnforce=associations,qos\n")
        cls().shell("sacctmgr -i add account guests,physics && sacctmgr -i add user nobody account=guests")
        cls().shell(f"for act in kill start; do {TESTBED}/daemon slurm $act alpha.slurmctld; sleep 1; done")
        Path(cls.site.folder, "policy.toml").write_text('[accounts]\n"man@beta" = "news"\n', encoding="utf-8")

    def setUp(self):
        self.start_other()
        self.known, self.unknown = Person(self.other), Person(self.other, "man")
        self.addCleanup(self.restrict)

    def restrict(self, rule=""):
        self.shell("scontrol update partition=a100 allowgroups=all rootonly=no allowaccounts=all allowqos=all denyqos=")
        if rule:
            self.shell(f"scontrol update partition=a100 {rule}")

    def assert_kept_out(self, guest, rule):
        self.restrict(rule)

        def is_declined():
            job = guest.sbatch("true", "--sites alpha --gpus a100:1")
            said = sites.wait_until(lambda: guest.run(f"hansa why {job} | grep -E 'closed to|permitted|COMPL'").stdout,
                                    "the job has a reason")
            guest.run(f"scancel {job}")
            self.assertNotIn("COMPL", said)
            return f"({rule.partition('=')[0]})" in said
        sites.wait_until(is_declined, f"the site declines for {rule}")

    def test_a_guest_owns_its_job_starts_steps_from_any_script_and_gains_no_rights(self):
        self.known.shell("echo 'srun echo step' > launch.sh")
        said = self.known.output(f"{WHO}; sh launch.sh; grep NoNewPrivs /proc/self/status", "--sites alpha")
        self.assertEqual(said.split(), ["nobody", "cpu", "step", "NoNewPrivs:", "1"])

    def test_a_partition_that_is_closed_to_the_account_is_not_offered(self):
        for rule in ("AllowGroups=staff", "AllowAccounts=physics", "DenyQos=normal"):
            self.assert_kept_out(self.known, rule)

    def test_root_submits_for_an_unknown_account_only_where_that_account_may_run(self):
        for rule in ("AllowGroups=staff", "RootOnly=YES", "AllowAccounts=root"):
            self.assert_kept_out(self.unknown, rule)
        self.restrict("AllowGroups=news")
        said = self.unknown.output(f"{WHO}; srun true", "--sites alpha --gpus a100:1")
        self.assertRegex(said, "^root a100\n.*can't start steps")

    def test_guests_and_the_sites_own_jobs_take_the_partition_that_is_open(self):
        self.assert_kept_out(self.known, "AllowGroups=staff")
        own = self.site.submit("--sites", "alpha", "--gpus", "1", "--wrap", WHO)
        self.assertEqual(self.known.output(WHO, "--sites alpha --gpus 1"), "nobody 910b")
        self.assertEqual(self.output(own), "nobody 910b\n")

    def test_a_job_that_reports_its_end_and_goes_on_is_cancelled(self):
        report = r"printf 'ending 1\n0\nunsettled 1\n%s\n' $SLURM_ARRAY_TASK_ID > ${0%/*}/user.status"
        self.known.run("sbatch -W -a 0,1 --sites alpha", input=f"#!/bin/sh\n{report}; sleep 600\n")
        sites.wait_until(lambda: not self.shell("squeue -h"), "Slurm runs nothing")


if __name__ == "__main__":
    unittest.main(verbosity=2)
