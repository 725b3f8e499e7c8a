"""A company runs at another owner's site. Both finance offices get their papers, and the owner its report."""
import csv
import json
import os
import shutil
import subprocess
import sys
import unittest
from datetime import datetime, timedelta
from decimal import ROUND_HALF_UP, Decimal
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from companies import PlatformSite  # noqa: E402
from paying_sites import answer, charge_of, must, set_policy, total  # noqa: E402
from sites import DEADLINE_S, PROGRAMS, free_port_pair, wait_until  # noqa: E402

OWNERS = {"wujiang": dict(legal_name="吴江算力 <平台> 有限公司", tax_number="91320509MA00000W1X", bank="示例银行吴江支行",
                          bank_account="1102 0000 0000 0000 001"),
          "taihu": dict(legal_name="苏州太湖智算科技有限公司", tax_number="91320506MA00000T2Y", bank="示例银行太湖新城支行",
                        bank_account="3225 0000 0000 0000 002")}
COMPANY = {"name": "湖畔机器人", "contact": "office@example.org", "registry_number": "91320594MA00000H3Z"}


def cents(amount):
    return str(amount.quantize(Decimal("0.01"), ROUND_HALF_UP))


class Finance(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=1800",
             "taihu": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=3600000,watts=1000000"}

    @classmethod
    def configure(cls):
        cls.away, cls.away_port = cls.sites.taihu, free_port_pair()
        cls.away.set("", f'http = "127.0.0.1:{cls.away_port}"')
        for name, owner in OWNERS.items():
            settings = dict(owner, tax_percent=6, power_price=400, utc_offset="+08:00")
            cls.sites.sites[name].set("billing", "\n".join(f"{key} = {json.dumps(value, ensure_ascii=False)}" for key, value in settings.items()))

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        set_policy(cls.away, '[[lend]]\nnotice = "30s"\nleast_run = "10m"\n')
        cls.boss = cls.newcomer("李梅")
        cls.operator.json(f"/v1/organisations/{cls.boss.json('/v1/organisations', COMPANY)['id']}/approve", {})
        must(cls.home, "org", "top-up", "100000", "--org", cls.boss.org, "--reference", "first")
        job = must(cls.boss, "submit", "--parsable", "--sites", "taihu", "-t", "1", "--name", "训练", "--wrap", "sleep 0.1", cwd=cls.empty_folder())
        cls.sold = charge_of(cls.home, job.strip())
        cls.lent = charge_of(cls.home, cls.home.submit("--sites", "taihu", "--reclaimable", "--wrap", "sleep 0.1"))
        charge_of(cls.away, cls.away.submit("--sites", "taihu", "--wrap", "sleep 0.1"))
        cls.bill, = answer(cls.away, "bill", "--until", "now", "--contract", "SZ-7")["bills"]
        wait_until(lambda: cls.bill["id"] in must(cls.home, "bill", "list"), "the origin has the bill")

    @classmethod
    def empty_folder(cls):
        folder = Path(cls.sites.folder, "empty")
        folder.mkdir()
        return folder

    def check_paper(self, page, amount, *texts):
        first_page = page.partition('class="charges"')[0]
        tax = cents(Decimal(cents(amount)) * 6 / 106)
        for text in (f"{cents(amount)} CNY", f"{tax} CNY", "6%", "人民币", "no tax invoice", "Sums by pool", "&lt;平台&gt;", *texts):
            self.assertIn(text, first_page)
        self.assertNotRegex(page, r"\d\.\d{3}")

    def test_both_owners_print_the_same_bill_with_what_finance_needs(self):
        page = must(self.home, "bill", "print", self.bill["id"])
        self.assertEqual(page, must(self.away, "bill", "print", self.bill["id"]))
        due = datetime.fromisoformat(self.bill["closed"]) + timedelta(days=30, hours=8)
        self.check_paper(page, total([self.sold, self.lent]), f"Due date: {due.date()}", OWNERS["wujiang"]["tax_number"], *OWNERS["taihu"].values())
        self.assertEqual(page.count("least run"), 1)
        file = Path(self.sites.folder, "bill.json")
        file.write_text(must(self.home, "bill", "export", self.bill["id"]))
        self.assertIn(OWNERS["taihu"]["bank_account"], must(self.home, "bill", "verify", file))
        self.assertIn(f"hansa bill sign {self.bill['id']}", must(self.home, "status"))

    def test_a_statement_is_rounded_on_paper_and_exact_in_json(self):
        self.check_paper(must(self.boss, "org", "statement", "--print"), total([self.sold]), COMPANY["registry_number"],
                         OWNERS["wujiang"]["tax_number"], OWNERS["wujiang"]["bank_account"], "nothing is due")
        self.assertEqual(answer(self.boss, "org", "statement")["paper"]["pools"][0]["sum"], self.sold["amount"])

    def test_excel_gets_the_same_rows_behind_one_mark(self):
        for who, *words in ((self.home, "charges"), (self.home, "usage"), (self.away, "lending", "--to", "2020-01"), (self.boss, "org", "statement")):
            self.assertEqual(must(who, *words, "--csv", "--excel"), "\ufeff" + must(who, *words, "--csv").lstrip("\ufeff"))
        rows = csv.DictReader(must(self.home, "charges", "--csv", "--host", "taihu").splitlines())
        self.assertEqual([(row["job"], row["notice_s"], row["least_run_s"]) for row in rows],
                         [(self.sold["job"], "", ""), (self.lent["job"], "30", "600")])
        self.assertEqual(self.home.hansa("charges", "--json", "--excel").returncode, 2)

    def test_a_request_stands_before_the_operator_until_it_is_booked_or_dismissed(self):
        boss = self.company("Silk Works")
        self.assertIn(OWNERS["wujiang"]["bank_account"], must(boss, "org", "pay"))
        self.assertEqual([boss.hansa("org", "pay", amount).returncode for amount in ("0", "-5", "1.005", "5,000", "50")], [2, 2, 2, 2, 0])
        first, second = (each["reference"] for each in answer(boss, "org", "pay", "70")["requests"])
        self.assertIn("hansa org requests", must(self.home, "status"))
        self.assertRegex(must(self.home, "org", "requests"), f"{second} +70.00 CNY.*Silk Works")
        must(self.home, "org", "top-up", "50", "--org", boss.org, "--reference", first)
        must(self.home, "org", "dismiss", second, "--org", boss.org)
        self.assertEqual((answer(boss, "org", "pay")["requests"], answer(boss, "org", "balance")["balance"]), ([], "50.00"))

    def test_the_owner_sees_use_earnings_power_and_a_bid_that_was_too_dear(self):
        self.assertEqual(charge_of(self.home, self.home.submit("--prefer", "cheapest", "--wrap", "true"))["host"], "wujiang")
        wait_until(lambda: answer(self.away, "lending")["origins"][0]["bids_lost_free"], "the bid counts as lost")
        report = answer(self.away, "lending")
        must(self.home, "submit", "--test-only", "--wrap", "true")
        self.assertEqual(answer(self.away, "lending")["origins"], report["origins"], "a quote is no lost bid")
        whole, = report["totals"]
        guests = [self.sold, self.lent]
        self.assertEqual((Decimal(whole["earned"]), whole["bids_won"]), (total(guests), 2))
        self.assertAlmostEqual(float(whole["power_cost"]), 400 * sum(each["estimated_kwh"] for each in guests), 2)
        self.assertGreater(min(total(report["months"], field) for field in ("own_unit_hours", "guest_unit_hours")), 0)
        self.assertRegex(must(self.away, "lending"), f"total +{cents(total(guests))}")

    def test_the_page_does_the_same(self):
        papers = {f"{kind}-{language}": must(who, *words, "--language", language) for language in ("en", "zh")
                  for kind, who, *words in (("bill", self.home, "bill", "print", self.bill["id"]), ("statement", self.boss, "org", "statement", "--print"))}
        host = must(self.away, "token", "create", "--user", "zhu", "--role", "operator").strip()
        world = dict(port=self.port, token=self.boss.token, chief=self.operator.token, host=host, hostPort=self.away_port, owners=OWNERS,
                     papers=papers, build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("finance.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))
        self.assertEqual(Decimal(answer(self.boss, "org", "balance")["balance"]), 105000 - total([self.sold]))


if __name__ == "__main__":
    unittest.main()
