"""A site at a Slurm that has accounting with limits, and takes tokens."""
import getpass
import os
import re
import unittest
from unittest import mock

from cluster import TESTBED, ClusterTest, sites


class Limits(ClusterTest):
    TESTBED_OPTIONS = ("--accounting", "--jwt")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        with open(cls.conf, "a", encoding="utf-8") as conf:
            conf.write("AccountingStorageEnforce=limits,qos\n")
        if os.getuid() != 0:
            cls().shell(f"sacctmgr -i add user {getpass.getuser()} account=root")
        cls().shell(f"for act in kill start; do {TESTBED}/daemon slurm $act alpha.slurmctld; sleep 1; done")

    def limit(self, name, value, flags=""):
        self.shell(f"sacctmgr -i modify qos normal set {name}={value} {flags}")
        self.addCleanup(self.shell, f"sacctmgr -i modify qos normal set {name}=-1 flags=-1 || true")
        sites.wait_until(lambda: re.search(rf"{name}\w*={value}\b", self.shell("scontrol show assoc_mgr flags=qos")),
                         "Slurm has the limit")

    def says(self, job, words):
        sites.wait_until(lambda: words in self.shell(f"hansa why {job}"), f"hansa why {job} names {words}")

    def waits_behind_another_job(self, reason):
        first = self.site.submit("--wrap", "sleep 600")
        self.site.wait_for(first, "RUNNING")
        second = self.site.submit("--wrap", "true")
        self.says(second, f"PENDING ({reason})")
        self.shell(f"hansa cancel {first}")
        self.site.wait_for(second, "COMPLETED")

    def test_a_job_waits_for_the_limit_on_submitted_jobs_and_names_it(self):
        self.limit("GrpSubmitJobs", 1)
        self.waits_behind_another_job("QOSGrpSubmitJobsLimit")

    def test_a_job_waits_for_the_limit_on_running_jobs_and_names_it(self):
        self.limit("GrpJobs", 1)
        self.waits_behind_another_job("QOSGrpJobsLimit")

    def test_a_job_beyond_a_limit_for_good_names_it_and_runs_at_another_site(self):
        self.limit("MaxWall", 2, "flags=DenyOnLimit")
        job = self.site.submit("--wrap", "echo $HANSA_SITE")
        self.says(job, "QOSMaxWallDurationPerJobLimit")
        self.start_other()
        self.assertEqual(self.output(job), "beta\n")

    def test_a_site_is_not_well_until_slurm_would_take_its_trial_job(self):
        site = sites.Site(str(self.folder), "delta", [], extra=["--backend", "slurm"])
        site.set("slurm", f'conf = "{self.conf}"\naccount = "late"')
        self.addCleanup(site.kill)
        self.assertRegex(self.shell(f"hansad --check {site.config} 2>&1; echo $?"), "Invalid account.*\n78")
        site.start()
        sites.wait_until(lambda: "Invalid account" in site.hansa("status").stdout, "the status names the account")
        self.assertEqual(site.hansa("status").returncode, 1)
        self.shell(f"sacctmgr -i add account late && sacctmgr -i add user {getpass.getuser()} account=late")
        sites.wait_until(lambda: site.hansa("status").returncode == 0, "the site is well")
        self.assertEqual(self.shell(f"hansad --check {site.config} 2>&1 && squeue -h -t all -A late"), "")

    def test_a_site_without_munge_submits_by_its_token_and_keeps_it_from_jobs(self):
        conf = self.folder / "without-munge.conf"
        self.shell(f"sed s,AuthInfo=socket=,\\&/none, {self.conf} > {conf}")
        self.shell(f"! SLURM_CONF={conf} squeue")
        site = sites.Site(str(self.folder), "gamma", [], extra=["--backend", "slurm"])
        site.set("slurm", f'conf = "{conf}"')
        self.addCleanup(site.kill)
        token = self.shell("scontrol token").removeprefix("SLURM_JWT=")
        with mock.patch.dict(os.environ, SLURM_JWT=token):
            site.start()
        job = site.submit("--wrap", "env; tr '\\0' '\\n' < /proc/$PPID/environ; true")
        site.wait_for(job, "COMPLETED")
        variables = site.hansa("logs", job).stdout
        self.assertIn("HANSA_SITE=gamma", variables)
        self.assertNotIn(token, variables)


if __name__ == "__main__":
    unittest.main(verbosity=2)
