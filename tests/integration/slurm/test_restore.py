"""A platform and a Slurm site lose their daemons at once. drill.py has the other orders, and compares the days."""
import unittest

from drill_day import Day, sites
from restored_site import RestoredSite


class BothAtOnce(Day):
    def test_a_clone_touches_no_run_and_the_restored_sites_lose_none(self):
        self.morning()
        clone = RestoredSite(str(self.folder), self.site, f"{self.folder}/backups-alpha")
        self.addCleanup(clone.kill)
        clone.launch()
        self.assertEqual(clone.process.wait(sites.DEADLINE_S), 78)
        self.assertIn("is still in charge of its runs", clone.log())
        self.lose_and_restore(self.site, self.platform)
        self.evening()


if __name__ == "__main__":
    unittest.main(verbosity=2)
