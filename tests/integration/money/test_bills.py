"""Two owners close, dispute, sign, pay, export and verify a bill."""
import contextlib
import csv
import html
import json
import subprocess
import tomllib
import unittest
from decimal import Decimal
from pathlib import Path
from xml.etree import ElementTree

import support  # noqa: F401
from paying_sites import OWNERS, PayingSites, answer, charge_of, charges, must, set_policy, total
from sites import PROGRAMS, UnixConnection, wait_until
from metrics import values

NAME = '=1+1,"<script>训练'
GOLDEN = Path(__file__).resolve().parents[2] / "golden/bills"


def key_of(site):
    return tomllib.loads(subprocess.check_output([f"{PROGRAMS}/hansad", "--peer", site.config], text=True))["peer"][0]["identity_key"]


class Bills(PayingSites):
    def setUp(self):
        super().setUp()
        self.open_budget(1000)
        self.charges = [charge_of(self.home, self.send("--name", name, script="sleep 0.1")) for name in (NAME, "plain")]
        self.bill = self.close("--contract", "SZ-7")
        self.name = self.bill["id"]

    def close(self, *words):
        bill, = answer(self.away, "bill", "--until", "now", *words)["bills"]
        wait_until(lambda: bill["id"] in must(self.home, "bill", "list"), "the origin has the bill")
        return bill

    def sign(self):
        for site in (self.away, self.home):
            must(site, "bill", "sign", self.name)
        wait_until(lambda: all("away,home" in must(site, "bill", "list") for site in (self.home, self.away)), "both have signed")

    def verify(self, text, *keys, encoding="utf-8"):
        file = Path(self.sites.folder, "bill.json")
        file.write_text(text, encoding=encoding)
        return self.home.hansa("bill", "verify", file, *(f"--key={key}" for key in keys))

    def test_a_signed_bill_is_verified_without_a_daemon_and_every_change_is_found(self):
        self.assertEqual(Decimal(self.bill["sum"]), total(self.charges))
        self.assertEqual(answer(self.away, "bill", "--until", "now")["bills"], [])
        keys = key_of(self.home), key_of(self.away)
        self.assertIn("has not signed", self.verify(must(self.home, "bill", "export", self.name), *keys).stderr)
        self.sign()
        text = must(self.home, "bill", "export", self.name)
        self.assertEqual(text, must(self.away, "bill", "export", self.name))
        self.home.kill()
        self.away.kill()
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            self.assertIn(OWNERS["away"], self.verify(text.replace("\n", "\r\n"), *keys, encoding=encoding).stdout)
        self.assertEqual(self.verify(text, "ab" * 32).returncode, 1)
        whole = json.loads(text)
        first, second = whole["charges"]
        for lines, code in (([first, second], 0), ([first, {**second, "amount": "0.01"}], 1)):
            self.assertEqual(self.verify(json.dumps({"charges": lines, "bill": whole["bill"]}), *keys).returncode, code)
        changed = [json.dumps({**whole, "charges": lines}) for lines in ([first], [second], [second, first], [first, second, second],
                                                                         [{**first, "amount": "0.01"}, second], [first, second, 5])]
        changed += [text.replace("SZ-7", "SZ-8"), text.replace('"total"', '"total": "1.00", "total"'), text[:-9], "", "[" * 100_000]
        changed += [text.replace(old, new).replace(old.encode().hex(), new.encode().hex())
                    for old, new in (("SZ-7", "SZ-8"), ("plain", "fancy"))]
        for number, each in enumerate(changed):
            self.assertEqual(self.verify(each).returncode, 1, number)
        for kept in GOLDEN.iterdir():
            must(self.home, "bill", "verify", kept)

    def test_an_objection_reaches_the_host_and_its_correction_is_a_line_of_the_next_bill(self):
        refund = "-" + self.charges[0]["amount"]
        must(self.home, "bill", "object", self.name, "1", "--reason", "a slow node")
        wait_until(lambda: "a slow node" in must(self.away, "bill", "show", self.name), "the host has the objection")
        for site, amount in ((self.home, refund), (self.away, "300")):
            self.assertNotEqual(site.hansa("bill", "correct", self.name, "1", amount, "--reason", "no").returncode, 0)
        reserved = self.away.hansa("bill", "correct", self.name, "1", refund, "--reason", "charged again after a restore")
        self.assertIn("in other words", reserved.stderr)
        must(self.away, "bill", "correct", self.name, "1", refund, "--reason", "agreed")
        line, = charges(self.home, "--bill", self.close()["id"])
        self.assertEqual((line["amount"], line["corrects"], line["text"]), (refund, 1, "agreed"))
        self.assertEqual(charges(self.home, "--bill", self.name), self.charges)
        self.assertEqual(self.budget("charged"), total(self.charges[1:]))

    def test_a_payment_counts_once_and_frees_credit(self):
        set_policy(self.away, "[credit]\nhome = 300.05\n")
        self.assertAlmostEqual(values(self.away)['hansa_credit_used{currency="CNY",origin="home"}'], float(self.bill["sum"]), delta=0.01)
        job = self.send()
        wait_until(lambda: "credit" in must(self.home, "why", job), "the host declines for its credit limit")
        self.assertEqual(self.home.hansa("bill", "paid", self.name, "--reference", "T-1").returncode, 1)
        for reference in ("T-1", "T-1", "T-2"):
            bill, = answer(self.away, "bill", "paid", self.name, "--reference", reference)["bills"]
            self.assertEqual((bill["paid"], bill["open"], len(bill["payments"])), (self.bill["total"], "0.00", 1))
        self.home.wait_for(job, "COMPLETED")

    def get(self, target):
        with contextlib.closing(UnixConnection(f"{self.home.folder}/hansa.sock")) as connection:
            connection.request("GET", f"/v1/{target}")
            return json.load(connection.getresponse())

    def test_the_api_pages_charges_and_describes_each_field(self):
        for target in ("charges", f"bills/{self.name}/charges"):
            first = self.get(f"{target}?limit=1")
            rest = self.get(f"{target}?cursor={first['next']}")
            self.assertEqual((first["charges"] + rest["charges"], rest["next"]), (self.charges, None))
        schemas = self.get("openapi.json")["components"]["schemas"]

        def check(value, name):
            for item in value if isinstance(value, list) else [value]:
                for field in item if isinstance(item, dict) else []:
                    schema = schemas[name]["properties"][field]
                    check(item[field], schema.get("items", schema).get("$ref", "").split("/")[-1])
        for target, name in (("budgets", "Budgets"), ("budgets/lab", "Budget"), ("charges", "Charges"), ("usage", "Usage"),
                             ("bills", "Bills"), (f"bills/{self.name}", "Bill")):
            check(self.get(target), name)
        check(self.get("jobs/1")["cost"], "Cost")

    def test_every_format_has_the_same_sum_and_keeps_text_as_text(self):
        self.sign()

        def rows(*words):
            return list(csv.DictReader(must(self.home, *words).splitlines()))
        plain, focus = rows("charges", "--csv"), rows("usage", "--format", "focus")
        records = ElementTree.fromstring(must(self.home, "usage", "--format", "ogf"))
        self.assertEqual({total(plain), total(focus, "BilledCost"), total(rows("usage", "--by", "site,month", "--csv")),
                          total(answer(self.away, "usage")["usage"]), sum(Decimal(each.findtext("{*}Charge")) for each in records)},
                         {Decimal(self.bill["sum"])})
        self.assertEqual(total(rows("usage", "--format", "focus", "--bill", self.name), "BilledCost"), Decimal(self.bill["total"]))
        self.assertEqual((plain[0]["name"], focus[0]["ResourceName"], records[0].findtext("{*}JobName")), ("'" + NAME, "'" + NAME, NAME))
        self.assertEqual([focus[0][column] for column in ("ProviderName", "SubAccountId", "InvoiceId")], [OWNERS["away"], "lab", self.name])
        self.assertTrue(focus[0]["BillingPeriodStart"].endswith("T16:00:00Z"))
        self.assertEqual(rows("usage", "--month", "2020-01", "--csv"), [])
        for language, word in (("en", "Total"), ("zh", "合计")):
            page = must(self.home, "bill", "print", self.name, "--language", language)
            for text in (word, NAME, "SZ-7", f"{self.bill['total']} CNY", *OWNERS.values()):
                self.assertIn(html.escape(text), page)


if __name__ == "__main__":
    unittest.main()
