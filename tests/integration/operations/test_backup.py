"""A site is backed up under load and restored elsewhere: after its loss, and by mistake while it still runs."""
import contextlib
import glob
import json
import os
import threading
import unittest

import support  # noqa: F401
from restored_site import RestoredSite
from sites import DEADLINE_S, Federation, wait_until

POOL = "name=cpu,nodes=2,cpus=2,memory_gb=8"


class Backup(unittest.TestCase):
    def setUp(self):
        self.federation = Federation(home=POOL, away=POOL).start()
        self.home, self.away = self.federation.sites["home"], self.federation.sites["away"]
        self.restored = None

    def tearDown(self):
        if self.restored:
            self.restored.kill()
        self.federation.close()

    def submit_held(self, mark):
        return self.home.submit("--hold", "--wrap", self.federation.witnessed(mark, "true"))

    def back_up_under_load(self):
        """Jobs come in while the backup is made."""
        backup = os.path.join(self.federation.folder, "backup")
        done = threading.Event()

        def submit():
            while not done.is_set():
                self.home.submit("--wrap", "true")
        load = threading.Thread(target=submit)
        load.start()
        try:
            made = self.home.hansa("backup", backup)
        finally:
            done.set()
            load.join()
        self.assertEqual(made.returncode, 0, made.stderr)
        self.assertEqual(os.stat(backup).st_mode & 0o777, 0o600)
        return backup

    def restore(self, backup):
        self.restored = RestoredSite(self.federation.folder, self.home, backup)
        self.restored.start()
        self.assertIn("event=site_restored", self.restored.log())

    def run_at_home(self, job):
        self.assertEqual(self.home.hansa("release", job).returncode, 0)
        self.home.wait_for(job, "COMPLETED")

    def test_after_its_loss_each_job_has_run_once(self):
        since, never = self.submit_held("since"), self.submit_held("never")
        backup = self.back_up_under_load()
        self.run_at_home(since)
        wait_until(lambda: self.away.hansa("job", since).returncode == 0 and self.away.state(since) == "COMPLETED",
                   "away has a copy of the job's end")
        self.home.kill()
        self.home.lose_folder()
        self.restore(backup)
        for job in (since, never):
            self.assertEqual(self.restored.hansa("release", job).returncode, 0)
        self.assertEqual(self.restored.job(never)["reason"], "Restored")
        self.restored.wait_for(since, "COMPLETED")
        self.restored.wait_for(never, "COMPLETED")
        self.assertEqual(self.federation.starts_of("since"), 1)
        self.assertEqual(self.federation.starts_of("never"), 1)
        self.assertNotIn("event=site_runs_twice", self.away.log() + self.restored.log())

    def restored_is_ready(self):
        return json.loads(self.restored.hansa("status", "--json").stdout)["ready"]

    def start_endless_job(self, site):
        """Returns a function that says whether a process of the job is alive."""
        job = self.away.submit("--sites", site.name, "--wrap", "sleep 600")
        self.away.wait_for(job, "RUNNING")
        run, = (name for name in os.listdir(f"{site.folder}/state/runs") if not name.startswith("."))

        def is_alive():
            for environment in glob.glob("/proc/[0-9]*/environ"):
                with contextlib.suppress(OSError), open(environment, "rb") as file:
                    if f"HANSA_RUN={run}\0".encode() in file.read():
                        return True
            return False
        wait_until(is_alive, "the job has a process")
        return is_alive

    def test_a_restored_daemon_ends_its_sites_lost_processes_but_not_those_of_a_living_daemon(self):
        backup = os.path.join(self.federation.folder, "backup")
        self.home.hansa("backup", backup, check=True)
        of_home, of_away = self.start_endless_job(self.home), self.start_endless_job(self.away)
        self.restore(backup)
        wait_until(self.restored_is_ready, "the copy has looked for strays")
        self.assertTrue(of_home(), "its own daemon lives")
        for site in (self.restored, self.home, self.away):
            site.kill()
        for site in (self.restored, self.home):
            site.lose_folder()
        self.restore(backup)
        wait_until(self.restored_is_ready, "the restored daemon has looked for strays")
        self.assertFalse(of_home())
        self.assertTrue(of_away(), "it is a job at another site")

    def test_beside_the_running_original_it_does_nothing_and_stops_until_its_operator_lets_it_take_over(self):
        job = self.submit_held("once")
        backup = self.back_up_under_load()
        self.restore(backup)
        self.assertEqual(self.restored.hansa("release", job).returncode, 0)
        self.assertEqual(self.restored.state(job), "PENDING")
        wait_until(lambda: "original_may_run" in self.restored.hansa("status", "--json").stdout, "away reports the original")
        self.run_at_home(job)
        astray = self.restored.hansa("submit", "--hold", "--wrap", "true")
        self.assertNotEqual(astray.returncode, 0)
        self.assertRegex(astray.stderr.splitlines()[-1], "restored copy, and takes no jobs because away")
        self.assertEqual(self.restored.process.wait(DEADLINE_S), 78)
        with open(os.path.join(self.restored.folder, "state/events"), encoding="utf-8") as events:
            self.assertNotIn("job_submitted", events.read())
        for site in (self.away, self.restored, self.home):
            wait_until(lambda site=site: "event=site_runs_twice" in site.log(), f"{site.folder} says that two run")
        after = self.home.submit("--sites", "away", "--wrap", self.federation.witnessed("after", "true"))
        self.home.wait_for(after, "COMPLETED")

        self.home.stop()
        self.restored.launch()
        self.assertEqual(self.restored.process.wait(DEADLINE_S), 78)
        self.assertIn(f"hansa restore --take-over {self.restored.folder},", self.restored.log())
        self.restored.hansa("restore", "--take-over", self.restored.folder, check=True)
        self.restored.start().wait_for(job, "COMPLETED")
        self.restored.submit("--hold", "--wrap", "true")
        self.assertEqual(self.federation.starts_of("once"), 1)
        self.assertEqual(self.federation.starts_of("after"), 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
