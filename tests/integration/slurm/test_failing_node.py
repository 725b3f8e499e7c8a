"""A node of a real Slurm on which every job fails."""
import re
import unittest

from cluster import ClusterTest
from login_node import sites


class FailingNode(ClusterTest):
    def wait_for_row(self, pattern):
        sites.wait_until(lambda: re.search(pattern, self.site.hansa("nodes").stdout), f"hansa nodes shows {pattern}")

    def test_the_node_has_its_name_of_slurm_and_the_site_is_well_once_it_is_drained(self):
        self.start_other()
        where = ("--sites", "alpha", "--gpu", "a100")
        long = self.site.submit(*where, "--gpus", "8", "--wrap", "sleep 300")
        self.addCleanup(self.site.hansa, "cancel", long)
        self.wait_for_row(rf"alpha-g1 +busy +8/8 +{long}")
        jobs = {site: site.submit(*where, "--gpus", "1", "--array", "1-3", "--wrap", "exit 3") for site in (self.site, self.other)}
        for site, job in jobs.items():
            site.hansa("wait", job)
        self.wait_for_row("alpha-g2 +failing")
        self.assertRegex(self.site.hansa("status").stdout, "(?s)not well.* on node alpha-g2 ")
        self.shell("scontrol update nodename=alpha-g2 state=drain reason=broken")
        self.wait_for_row(r"alpha-g2 +down \(drain")
        self.assertIn("alpha is well", self.site.hansa("status").stdout)


if __name__ == "__main__":
    unittest.main()
