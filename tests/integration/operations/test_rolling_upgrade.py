"""Four sites are upgraded one by one, as the manual says, while their users keep submitting jobs for each other.

With HANSA_RELEASED_PROGRAMS, the sites begin as a real older release. Without it, each only starts again."""
import itertools
import random
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import support  # noqa: F401
from paying_sites import answer, charges, must, total
from sites import PROGRAMS, RELEASED_PROGRAMS, Federation, wait_until

NAMES = ("taihu", "huqiu", "wujiang", "kunshan")
POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8,price=3600"
JOBS_BETWEEN_UPGRADES = 8 if RELEASED_PROGRAMS == PROGRAMS else 100
WAITING_MAX = 12  # of one site: more than its cores, so that every upgrade meets queues
TASKS = 3


class RollingUpgrade(unittest.TestCase):
    def setUp(self):
        self.federation = self.enterContext(Federation(released=NAMES, **dict.fromkeys(NAMES, POOL)))
        self.sites = list(self.federation.sites.values())
        if RELEASED_PROGRAMS != PROGRAMS:
            for site in self.sites:
                site.set("backend", f"guest_folders = ['{self.federation.witness}']")
        self.federation.start()
        self.acknowledged = []  # each job's origin, id, mark and task
        self.is_over = threading.Event()

    def keep_submitting(self, origin):
        """A submission that meets a stopped daemon fails, and promises nothing."""
        draw = random.Random(origin.name)
        for number in itertools.count():
            if self.is_over.wait(0.1):
                return
            if len(origin.hansa("queue", "--noheader").stdout.splitlines()) >= WAITING_MAX:
                continue
            mark, is_array = f"{origin.name}-{number}", draw.random() < 0.2
            script = self.federation.witnessed(f"{mark}_$SLURM_ARRAY_TASK_ID", f"sleep {draw.uniform(0, 2):.1f}; echo {mark}")
            where = draw.choice([[], ["--sites", draw.choice(NAMES)], ["--exclude", origin.name]])
            done = origin.hansa("submit", "--parsable", "--time", "5m", *where, *["--array", f"1-{TASKS}"] * is_array, "--wrap", script)
            for task in (range(1, TASKS + 1) if is_array else [""]) if done.returncode == 0 else []:
                self.acknowledged.append((origin, f"{done.stdout.strip()}_{task}".rstrip("_"), mark, task))

    def let_jobs_pass(self):
        goal = len(self.acknowledged) + JOBS_BETWEEN_UPGRADES
        wait_until(lambda: len(self.acknowledged) >= goal, "more jobs are submitted", deadline_s=600)

    def upgrade_under_load(self):
        with ThreadPoolExecutor(len(self.sites)) as users:
            submitting = [users.submit(self.keep_submitting, site) for site in self.sites]
            try:
                for site in self.sites:
                    self.let_jobs_pass()
                    site.stop()
                    site.programs = PROGRAMS
                    site.start()
                self.let_jobs_pass()
            finally:
                self.is_over.set()
        for each in submitting:
            each.result()

    def test_no_job_is_lost_or_started_twice_and_the_books_agree(self):
        self.upgrade_under_load()
        places = Counter()
        for origin, job, mark, task in self.acknowledged:
            must(origin, "wait", job)
            self.assertEqual((must(origin, "logs", job).split()[-1:], self.federation.starts_of(f"{mark}_{task}")), ([mark], 1), job)
            places["at home" if origin.job(job)["host"] == origin.name else "at another site"] += 1
        print(f"{len(self.acknowledged)} jobs and tasks, each started once: {dict(places)}")
        self.assertGreater(places["at another site"], 0)

        def booked(site, origin, host):
            return total(row for row in charges(site) if (row["origin"], row["host"]) == (origin.name, host.name))
        for origin, host in itertools.permutations(self.sites, 2):
            wait_until(lambda: booked(origin, origin, host) == booked(host, origin, host), f"{origin.name} and {host.name} agree")
        for site in self.sites:
            wait_until(lambda: answer(site, "status")["well"], f"{site.name} is well")


if __name__ == "__main__":
    unittest.main(verbosity=2)
