"""A month ends while jobs run; a site without a currency meets two."""
import os
import subprocess
import tempfile
import time
import tomllib
import unittest
from datetime import datetime, timezone
from decimal import Decimal
from pathlib import Path

import support  # noqa: F401
from clocks import with_clock_ahead
from companies import PlatformSite
from paying_sites import ME, answer, charge_of, charges, must, total
from sites import PROGRAMS, Federation, wait_until


class MonthsEnd(PlatformSite):
    pools = {name: "name=cpu,nodes=1,cpus=4,memory_gb=8,price=36000" for name in ("wujiang", "taihu")}
    year = datetime.now().year + 1

    @classmethod
    def set_clocks(cls, *day_and_time):
        ahead = int(datetime(cls.year, *day_and_time, tzinfo=timezone.utc).timestamp() - time.time())
        for site in cls.sites.sites.values():
            site.inside = with_clock_ahead(ahead)

    @classmethod
    def configure(cls):
        cls.home.set("billing", 'utc_offset = "+00:00"')
        cls.set_clocks(3, 31, 23, 50)

    def statement(self, month, *words):
        return answer(self.home, "org", "statement", "--org", "Acme", "--month", month, *words)

    def start_job(self, member, site, mark):
        job = member.submit("sleep 0.2; " + self.sites.until_released(mark), placement={"sites": [site]}, resources={"time_limit_s": 3600})
        self.home.wait_for(job, "RUNNING")
        return job

    def test_a_closed_statement_stays_and_later_lines_are_marked_in_the_next(self):
        march, april, away = f"{self.year}-03", f"{self.year}-04", self.sites.taihu
        boss = self.company("Acme")
        self.assertRegex(must(boss, "org", "pay"), "payee.*ask the operator")
        must(self.home, "org", "top-up", "200000", "--org", "Acme", "--reference", "1")
        backup = f"{self.sites.folder}/backup"
        must(self.home, "backup", backup, self.home.folder)
        correction = "org", "correct", "Acme", "--registry-number", "91320594MA00000H3Z"
        self.assertIn("operator", boss.hansa(*correction).stderr)
        must(self.home, *correction)
        mei = boss.invite("Li Mei")
        here, there, late = (self.start_job(mei, *each) for each in (("wujiang", "first"), ("taihu", "first"), ("taihu", "late")))
        closing = "org", "statement", "--org", "Acme", "--month", march, "--close"
        self.assertIn("has not ended", self.home.hansa(*closing).stderr)
        self.set_clocks(4, 1, 0, 1)
        for site in (self.home, away):
            site.stop()
        self.sites.start()
        self.sites.release("first")
        first = [charge_of(self.home, job) for job in (here, there)]
        self.assertIn("operator", boss.hansa(*closing).stderr)
        closed = self.statement(march, "--close")
        self.assertEqual(Decimal(closed["sum"]), total(first))

        self.sites.release("late")
        rest = Decimal(charge_of(self.home, late)["amount"]) - 1
        must(boss, "org", "remove", "Li Mei")
        self.assertEqual(must(self.home, "charges", "refund", here, "1", "--reason", "slow"), "refunded: 1.00 CNY\n")
        following = self.statement(april)
        self.assertEqual(self.statement(march), closed)
        self.assertEqual([(each["job"], each["month"], each["late"], each["member"]) for each in following["charges"]],
                         [(job, march, True, "Li Mei") for job in (late, here)])
        self.assertEqual((following["opening"], Decimal(following["late_sum"]), following["closing"]),
                         (closed["closing"], rest, answer(boss, "org", "balance")["balance"]))
        self.assertIn(f"late, for {march}: slow", must(boss, "org", "statement"))
        self.assertIn("late_correction", must(boss, "org", "statement", "--csv"))
        self.assertEqual(total(answer(boss, "usage", "--month", march)["usage"]), total(first) + rest)
        self.assertEqual(answer(away, "bill", "close", "--month", april)["bills"][0]["month"], april)
        wait_until(lambda: answer(self.home, "bill", "list")["bills"], "the two sites have compared their lists")

        def papers():
            return [self.home.hansa("org", "statement", "--org", "Acme", "--month", month, form).stdout
                    for month in (march, april) for form in ("--print", "--csv")]

        before = papers()
        self.assertIn(correction[-1], before[0])
        self.home.stop()
        self.home.lose_folder()
        must(away, "restore", backup, self.home.folder)
        self.home.start()
        wait_until(lambda: papers() == before, "both statements are back")


class Currencies(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(**{name: f"name=cpu,nodes=1,cpus=2,memory_gb=8,price={price}"
                                  for name, price in (("home", 0), ("yuan", 700), ("dollar", 200))})
        cls.addClassCleanup(cls.sites.close)
        cls.sites.yuan.set("billing", 'currency = "CNY"')
        cls.sites.dollar.set("billing", 'currency = "USD"')
        cls.sites.start()

    def test_prices_in_two_currencies_are_not_ranked_and_a_budget_keeps_its_first(self):
        home = self.sites.home
        self.assertIn("and this job pays in", must(home, "quote", "--sites", "yuan,dollar", "--prefer", "cheapest"))
        array = home.submit("--sites", "yuan,dollar", "--array", "1-4", "--wrap", "true")
        wait_until(lambda: len(charges(home, array)) == 4, "all tasks are charged")
        self.assertEqual(len({each["currency"] for each in charges(home, array)}), 1)
        must(home, "budget", "create", "lab", "--members", ME, "--monthly", "1000")
        charge_of(home, home.submit("--sites", "yuan", "--wrap", "true"))
        home.stop()
        home.start()
        self.assertEqual(answer(home, "budget", "change", "lab", "--monthly", "2000")["currency"], "CNY")
        wait_until(lambda: "in USD, and this job pays in CNY" in home.hansa("quote", "--sites", "dollar").stdout, "dollars lose")
        self.assertIn(f"no limit now: {ME}", home.hansa("budget", "change", "lab", "--members", "ana").stderr)

    def test_usage_keeps_income_apart_from_cost(self):
        yuan = self.sites.yuan
        own, _ = (charge_of(yuan, site.submit("--sites", "yuan", "--wrap", "true")) for site in (yuan, self.sites.home))
        cost, income = answer(yuan, "usage", "--by", "pool")["usage"]
        self.assertEqual((cost["kind"], cost["amount"], income["kind"]), ("cost", own["amount"], "income"))
        self.assertIn("income", must(yuan, "usage", "--by", "month"))


class NewSite(unittest.TestCase):
    def test_it_takes_the_time_zone_of_its_machine_and_rmb_as_cny(self):
        for zone, offset in (("CST-8", "+08:00"), ("NST3:30", "-03:30")):
            with tempfile.TemporaryDirectory() as folder:
                subprocess.run([f"{PROGRAMS}/hansa", "init", folder, "--site", "new", "--currency", "RMB"], check=True,
                               capture_output=True, env=dict(os.environ, TZ=zone))
                billing = tomllib.loads(Path(folder, "hansad.toml").read_text(encoding="utf-8"))["billing"]
                self.assertEqual((billing["utc_offset"], billing["currency"]), (offset, "CNY"))

    def test_its_policy_follows_the_zone_of_a_machine_with_summer_time(self):
        for zone, written, is_told in (("Europe/Berlin", "Europe/Berlin", True), (":/usr/share/zoneinfo/Europe/Oslo", "Europe/Oslo", True),
                                       ("GMT0BST,M3.5.0/1,M10.5.0", None, True), ("Asia/Shanghai", None, False)):
            with tempfile.TemporaryDirectory() as folder:
                said = subprocess.check_output([f"{PROGRAMS}/hansa", "init", folder, "--site", "new"], text=True, env=dict(os.environ, TZ=zone))
                policy = tomllib.loads(Path(folder, "policy.toml").read_text(encoding="utf-8"))
                self.assertEqual((policy.get("time_zone"), "time_zone in policy.toml" in said), (written, is_told))


if __name__ == "__main__":
    unittest.main()
