"""An older copy of a site's state folder is put back: no new job gets the results of an old one."""
import os
import shutil
import tempfile
import unittest

import support  # noqa: F401
from sites import Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=8"


class OlderCopy(unittest.TestCase):
    def setUp(self):
        self.federation = Federation(home=POOL, away=POOL).start()
        self.home, self.away = self.federation.sites["home"], self.federation.sites["away"]
        self.copy = tempfile.mkdtemp(prefix="hansa-test-copy-")

    def tearDown(self):
        self.federation.close()
        shutil.rmtree(self.copy, ignore_errors=True)

    def state(self):
        return os.path.join(self.home.folder, "state")

    def take_copy(self):
        self.home.stop()
        shutil.copytree(self.state(), os.path.join(self.copy, "state"), symlinks=True)
        self.home.start()
        self.home.sees(self.away)

    def put_copy_back(self):
        """The daemon is down afterwards."""
        self.home.stop()
        shutil.rmtree(self.state())
        shutil.copytree(os.path.join(self.copy, "state"), self.state(), symlinks=True)

    def submit_away(self, mark, script="true"):
        return self.home.submit("--sites", "away", "--wrap", self.federation.witnessed(mark, f"echo {mark}; {script}"))

    def has_run(self, job, mark):
        """It came to its end, once, and the output is its own."""
        self.home.wait_for(job, "COMPLETED")
        self.assertEqual(self.federation.starts_of(mark), 1)
        self.assertEqual(self.home.hansa("logs", job).stdout.strip(), mark)

    def runs_beside(self, old):
        """A new job skips numbers (H61), because the peer that knows the old one is away."""
        self.put_copy_back()
        self.away.stop()
        self.home.start()
        new = self.submit_away("new")
        self.assertNotEqual(new, old)
        self.away.start()
        self.has_run(new, "new")

    def test_the_next_job_gets_a_new_number_and_runs(self):
        self.take_copy()
        old = self.submit_away("old")
        self.has_run(old, "old")
        self.put_copy_back()
        self.home.start()
        self.home.sees(self.away)
        wait_until(lambda: "event=journal_is_older" in self.home.log(), "home says that its journal is an older copy")
        new = self.submit_away("new")
        self.assertNotEqual(new, old)
        self.has_run(new, "new")

    def test_a_job_that_comes_before_the_peer_was_heard_leaves_the_old_number_free(self):
        self.take_copy()
        old = self.submit_away("old")
        self.has_run(old, "old")
        self.runs_beside(old)

    def test_a_run_that_is_still_alive_is_not_taken_for_the_new_job(self):
        self.take_copy()
        old = self.submit_away("old", "sleep 5")
        self.home.wait_for(old, "RUNNING")
        self.runs_beside(old)


if __name__ == "__main__":
    unittest.main(verbosity=2)
