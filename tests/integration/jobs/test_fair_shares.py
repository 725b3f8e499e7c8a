"""Fair shares between two people, at their own site and at another."""
import unittest

import support  # noqa: F401
from paying_sites import ME, must, set_policy
from person import USER, Person, needs_root
from sites import Federation, wait_until


@needs_root
class Shares(unittest.TestCase):
    def setUp(self):
        pool = "name=cpu,nodes=1,cpus=1,memory_gb=2"
        self.sites = Federation(home=pool, away=pool)
        self.addCleanup(self.sites.close)
        self.home = self.sites.home
        self.home.show_all_jobs()
        self.sites.start()
        self.light = Person(self.home)

    def flood(self, site):
        """Its first job runs until it is released, and five more wait."""
        first = self.home.submit("--sites", site, "--time", "5", "--wrap", self.sites.until_released("first"))
        self.home.wait_for(first, "RUNNING")
        return [self.home.submit("--sites", site, "--time", "5", "--wrap", self.sites.until_released("rest")) for _ in range(5)]

    def passes(self, site):
        waiting = self.flood(site)
        job = self.light.shell(f"hansa submit --parsable --sites {site} --time 20 --wrap true")  # by its length it comes last
        wait_until(lambda: "fair shares moved it to the front" in must(self.home, "why", job), "the job has the turn")
        self.assertEqual(self.light.shell(f"sprio -h -u {USER} -o '%Y %E'"), "10000 first")
        return job, waiting

    def test_a_single_job_passes_a_flood_and_the_commands_show_it(self):
        set_policy(self.home, f"[weights.users]\n{USER} = 3\n")
        job, waiting = self.passes("home")
        self.assertIn("公平份额", self.light.shell(f"LC_ALL=zh_CN.UTF-8 script -qec 'hansa why {job}' /dev/null"))
        self.assertEqual(self.light.shell(f"sprio -h -j {waiting[0]} -o %E"), "yields")
        self.assertEqual(self.light.shell("sshare -nP"), f"home|{USER}|3|0.750000|0|0.000000|1.000000")
        self.assertIn("Invalid field", self.light.run("sshare -o Colour").stderr)
        self.sites.release("first")
        self.home.wait_for(job, "COMPLETED")

    def test_it_passes_at_a_host_too_which_keeps_usage_by_origin_and_budget_over_a_restart(self):
        must(self.home, "budget", "create", "lab", "--members", ME)
        job, _ = self.passes("away")
        operator = Person(self.sites.away, "root")

        def accounts():
            rows = [line.strip().split("|") for line in operator.shell("sshare -anP -o Account,User,RawUsage").splitlines()]
            return {(account, user): int(usage) for account, user, usage in rows}
        wait_until(lambda: accounts()["lab@home", f"{ME}@home"] >= 1, "the flood has used a second")
        self.sites.release("first")
        self.home.wait_for(job, "COMPLETED")
        self.sites.away.stop()
        self.sites.away.start()
        self.assertGreaterEqual(accounts()["home", ""], 1)


if __name__ == "__main__":
    unittest.main()
