"""A site's disk goes back to a snapshot: the same files as before, with older bytes."""
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=1,memory_gb=8"


class Snapshot(unittest.TestCase):
    def test_a_job_that_waited_then_and_ran_since_does_not_run_again(self):
        federation = Federation(home=POOL, away=POOL).start()
        self.addCleanup(federation.close)
        home, away = federation.sites["home"], federation.sites["away"]
        first = home.submit("--sites", "home", "--wrap", "sleep 100")
        home.wait_for(first, "RUNNING")
        job = home.submit("--sites", "home", "--wrap", federation.witnessed("once", "true"))
        home.stop()
        state = Path(home.folder, "state")
        snapshot = {path: path.read_bytes() for path in state.glob("journal*")}
        home.start().sees(away)
        home.hansa("cancel", first)
        wait_until(lambda: away.hansa("job", job).returncode == 0 and away.state(job) == "COMPLETED", "away knows of its end")
        home.stop()
        for path, content in snapshot.items():
            path.write_bytes(content)
        (state / "runs").rename(Path(home.folder, "later-runs"))  # the daemon's trial job may still work in it
        home.start()
        wait_until(lambda: "event=ready" in home.log().partition("event=site_restored")[2], "home has a new store")
        self.assertIn("event=journal_is_outdated", home.log())
        home.wait_for(job, "COMPLETED")
        self.assertEqual(federation.starts_of("once"), 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
