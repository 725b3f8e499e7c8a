"""A platform rents nodes for a company. The rental holds them for the day, so this story has sites of its own."""
import json
import subprocess
import time
from decimal import Decimal

from stories import HostedCompany, charge_of, must, wait_until


class RentalStory(HostedCompany):
    @classmethod
    def configure(cls):
        super().configure()
        cls.host.set("billing", f'utc_offset = "{12 - time.gmtime().tm_hour:+03d}:00"')  # far from midnight

    def rental(self, site):
        return next(iter(json.loads(must(site, "rental", "list", "--json"))["rentals"]), {})

    def run_as_administrator(self, command):
        """Only Slurm asks for that."""
        subprocess.run(f"SLURM_CONF={self.sites.folder}/slurm/alpha/slurm.conf {command}", shell=True, check=True)

    def offer(self):
        own, = (site for site in json.loads(must(self.host, "sites", "--json"))["sites"] if site["self"])
        nodes, = (pool["nodes"] for pool in own["pools"] if pool["pool"] == "cpu")
        return self.host.hansa(*f"rental offer --to wujiang --pool cpu --nodes {nodes} --from today --days 2 --price 0.5".split())

    def test_a_company_has_rented_nodes_to_itself_and_its_jobs_cost_nothing_more(self):
        offered = self.offer()
        self.assertEqual(offered.returncode, 0, offered.stderr)
        if self.BACKEND == "Slurm":
            self.assertEqual(self.rental(self.home), {})
            self.run_as_administrator(offered.stdout.splitlines()[-1])
        wait_until(lambda: self.rental(self.home), "the platform has the offer")
        must(self.home, "rental", "accept", "taihu-r1", "--org", "Lakeside")
        wait_until(lambda: self.rental(self.home)["state"] == "active", "the host has confirmed")
        self.assertIn("only 0 nodes", self.offer().stderr)

        other = self.home.submit("--sites", "taihu", "--pool", "cpu", "--image", self.image, "--wrap", "true")
        for options in ("", "--reservation taihu-r1", "--reclaimable=1m --time 5-0"):
            job = self.submit("sleep 0.2; echo trained", options)
            self.assertNotIn("no host applies", self.told(job))
            self.assertEqual(self.output(job), ["trained"])
            charge = charge_of(self.home, job)
            self.assertEqual((charge.get("rental"), Decimal(charge["amount"])), ("taihu-r1", 0))
        self.assertIsNone(self.home.job(other)["started"])
        must(self.home, "cancel", other)
        self.assertIn("no host applies --reservation", self.told(self.submit("true", "--hold --reservation taihu-r2")))
        self.assertIn("ends before", self.send("true", "--reservation taihu-r1 --time 5-0").stderr)

        seen, = self.firm.json("/v1/rentals")["rentals"]
        self.assertGreater(seen["utilisation"], 0)
        self.assertEqual(self.rental(self.host)["nodes_missing"], 0)
        self.assertEqual(self.company("Hillside").json("/v1/rentals")["rentals"], [])
        for site in (self.home, self.host):
            must(site, "rental", "end", "taihu-r1")
        wait_until(lambda: self.rental(self.home)["days"] == 1, "it ends with this day")
        self.assertEqual(json.loads(self.me.shell("hansa org balance --json"))["set_aside"], seen["day_price"])
