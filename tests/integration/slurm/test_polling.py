"""What a site asks of a real Slurm, as sdiag counts it."""
import unittest

from cluster import ClusterTest, sites


class RarePolls(ClusterTest):
    SLURM_SETTINGS = "poll_min_ms = 600000\npoll_max_ms = 600000"

    def test_jobs_start_and_end_one_after_another_without_a_question_to_slurm(self):
        self.assertEqual(self.output(self.site.submit("--wrap", "echo ready")), "ready\n")
        before = self.requests()
        jobs = [self.site.submit("-p", "a100", "--gpus", "8", "--wrap", "sleep 1; exit 3") for _ in range(5)]
        for job in jobs:
            self.assertEqual(self.site.hansa("wait", job).returncode, 3)
        self.assertFalse({"JOB_INFO", "JOB_USER_INFO", "NODE_INFO"} & set(self.requests() - before))


class UsualPolls(ClusterTest):
    SLURM_SETTINGS = ""

    def test_only_own_jobs_are_listed_between_two_readings_and_a_cancellation_in_slurm_is_seen(self):
        job = self.site.submit("--wrap", "sleep 600")
        sites.wait_until(lambda: self.requests()["JOB_USER_INFO"] > 0, "the site asks for its own jobs")
        self.shell("scancel $(squeue -h -o %i)")
        self.assertNotEqual(self.site.hansa("wait", job).returncode, 0)


if __name__ == "__main__":
    unittest.main()
