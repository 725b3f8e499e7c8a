"""A site that leaves closes its bills, and two owners finish them as files."""
import time
import unittest
from pathlib import Path

import support  # noqa: F401
from clocks import with_clock_ahead
from paying_sites import answer, charge_of, charges, must
from sites import wait_until
from strangers import Strangers, all_connected


class Settling(unittest.TestCase):
    def setUp(self):
        self.world = Strangers()
        self.addCleanup(self.world.close)
        self.home, self.away = (self.world.start(name, "--currency", "CNY", pool="name=cpu,nodes=1,cpus=2,memory_gb=4,price=3600")
                                for name in ("home", "away"))
        must(self.away, "federation", "create", "east")
        self.world.join("home", self.away)
        all_connected(self.home, self.away)
        self.home.sees(self.away)
        self.away.sees(self.home)

    def run_at(self, host, origin):
        return charge_of(origin, origin.submit("--sites", host.name, "--wrap", "sleep 0.1"))

    def exported(self, site, bill, encoding="utf-8"):
        file = Path(self.world.folder, f"{bill}.json")
        file.write_text(must(site, "bill", "export", bill), encoding=encoding, newline="\r\n")
        return file

    def test_leaving_closes_and_names_the_bills_of_both_directions_and_the_debt_stays(self):
        for host, origin in ((self.away, self.home), (self.home, self.away)):
            origin.wait_for(self.run_at(host, origin)["job"], "COMPLETED")
        must(self.away, *"rental offer --to home --pool cpu --nodes 1 --from tomorrow --days 2 --price 1".split())
        wait_until(lambda: "away-r1" in must(self.home, "rental"), "the offer has come")
        must(self.home, "rental", "accept", "away-r1")
        wait_until(lambda: "waits for" not in must(self.home, "rental"), "the host has confirmed")
        refused = self.home.hansa("leave")
        self.assertIn("hansa rental end", refused.stderr)
        self.assertIn("away-r1 has days without a charge, at 48.00 CNY each", refused.stdout)
        said = must(self.home, "leave", "--now")
        bills = {bill["origin"]: bill for bill in answer(self.away, "bill", "list")["bills"]}
        for origin, host in (("home", "away"), ("away", "home")):
            self.assertIn(f"{origin} owes {host} {bills[origin]['total']} CNY on the bill {bills[origin]['id']}", said)
        wait_until(lambda: "home (gone)" in must(self.away, "bill", "list"), "the debtor has gone")
        self.assertEqual(answer(self.away, "rental", "list")["rentals"][0]["days"], 2)
        must(self.away, "rental", "end", "away-r1")
        wait_until(lambda: answer(self.away, "rental", "list")["rentals"][0]["days"] < 2, "the host has let the renter off")
        self.away.stop()
        self.away.start()
        self.assertEqual(answer(self.away, "bill", "list")["credits"][0]["unpaid"], bills["home"]["sum"])

    def test_a_host_that_leaves_charges_no_hour_more_and_frees_the_later_days(self):
        def rental(site):
            return next(iter(answer(site, "rental", "list")["rentals"]), {})

        self.away.stop()
        self.away.set("billing", f'utc_offset = "{12 - time.gmtime().tm_hour:+03d}:00"')  # far from midnight
        self.away.start()
        self.away.sees(self.home)
        must(self.away, *"rental offer --to home --pool cpu --nodes 1 --from today --days 30 --price 1".split())
        wait_until(lambda: rental(self.home), "the offer has come")
        must(self.home, "rental", "accept", "away-r1")
        wait_until(lambda: rental(self.home)["state"] == "active", "the host has confirmed")
        must(self.away, "leave", "--now")
        wait_until(lambda: rental(self.home)["days"] == 1, "the renter knows the last day")
        self.assertEqual(rental(self.away)["nodes_missing"], 1)
        self.away.stop()
        self.away.inside = with_clock_ahead(86_400)
        self.away.start()
        wait_until(lambda: charges(self.away), "the host has charged the day")
        self.away.stop()
        self.away.inside = with_clock_ahead(40 * 86_400)
        self.away.start()
        answer(self.away, "bill")
        bill, = answer(self.away, "bill", "list")["bills"]
        for words in ("charges", "charges --format focus", f"bill print {bill['id']}"):
            self.assertIn("ay of the rental away-r1", must(self.away, *words.split()), words)

    def test_a_restored_host_leaves_without_its_renter_only_at_once_and_closes_the_rental(self):
        must(self.away, *"rental offer --to home --pool cpu --nodes 1 --from tomorrow --days 30 --price 1".split())
        wait_until(lambda: "away-r1" in must(self.home, "rental"), "the offer has come")
        must(self.home, "rental", "accept", "away-r1")
        wait_until(lambda: "waits for" not in must(self.home, "rental"), "the host has confirmed")
        backup = f"{self.world.folder}/backup"
        must(self.away, "backup", backup, self.away.folder)
        self.home.stop()
        self.away.kill()
        self.away.lose_folder()
        must(self.away, "restore", backup, self.away.folder)
        self.away.start()
        self.assertIn("only home knows which days of away-r1", self.away.hansa("leave").stderr)
        must(self.away, "leave", "--now")
        self.assertLess(answer(self.away, "rental", "list")["rentals"][0]["days"], 2)

    def test_a_bill_with_charges_that_never_travelled_is_signed_and_paid_as_a_file(self):
        jobs = [self.home.submit("--sites", "away", "--wrap", "sleep 600") for _ in range(2)]
        for job in jobs:
            self.home.wait_for(job, "RUNNING")
        self.assertIn("may still cost", must(self.away, "leave", "--now"))
        self.home.stop()
        names = []
        for job in jobs:
            must(self.away, "cancel", job, "--reason", "we have left")
            charge_of(self.away, job)
            names += [bill["id"] for bill in answer(self.away, "bill", "--until", "now")["bills"]]
        first, second = self.exported(self.away, names[0], "utf-16"), self.exported(self.away, names[1], "utf-8-sig")
        self.away.stop()
        self.home.start()
        self.assertIn("in their order", self.home.hansa("bill", "import", second).stderr)
        changed = Path(self.world.folder, "changed.json")
        changed.write_text(first.read_text("utf-16").replace('"3600.00"', '"1.00"'))
        self.assertIn("differs from what was signed", self.home.hansa("bill", "import", changed).stderr)
        self.assertEqual(charges(self.home), [])
        self.assertEqual([answer(self.home, "bill", "import", first)["repeated"] for _ in range(2)], [False, True])
        must(self.home, "bill", "sign", second)
        self.assertEqual([(each["job"], each["fault"]) for each in charges(self.home)], [(job, "") for job in jobs])
        self.away.start()
        must(self.away, "bill", "sign", self.exported(self.home, names[1]))
        must(self.away, "bill", "paid", names[1], "--reference", "bank 7")
        must(self.home, "bill", "import", self.exported(self.away, names[1]))
        self.assertEqual(must(self.home, "bill", "export", names[1]), must(self.away, "bill", "export", names[1]))
        self.assertEqual(must(self.home, "bill", "verify", second).count("signed it at"), 2)


if __name__ == "__main__":
    unittest.main()
