"""A company's money from its top-up to the city's claim, by the command and on the page."""
import csv
import json
import os
import shutil
import subprocess
import unittest
from decimal import Decimal
from pathlib import Path

import support  # noqa: F401
from companies import Member, PlatformSite, refusal
from paying_sites import answer, charge_of, must, total
from sites import DEADLINE_S, PROGRAMS, free_port_pair, wait_until

NAME = '=1+1,"训练'


class City:
    """It has no daemon."""

    @staticmethod
    def hansa(*words):
        return subprocess.run([f"{PROGRAMS}/hansa", *words], env=dict(os.environ, HANSA_SOCKET="/nonexistent"), text=True,
                              capture_output=True, timeout=DEADLINE_S)


class CompanyMoney(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=1777", "taihu": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=33331"}

    @classmethod
    def configure(cls):
        cls.away, cls.away_port = cls.sites.taihu, free_port_pair()
        cls.away.set("", f'http = "127.0.0.1:{cls.away_port}"')
        cls.secret = f"{cls.sites.folder}/city.key"
        cls.key = must(City, "voucher", "key", cls.secret).strip()

    def saved(self, text, name="claim.json", encoding="utf-8"):
        file = Path(self.sites.folder, name)
        file.write_text(text, encoding=encoding)
        return str(file)

    def signing(self, company):
        return ("voucher", "sign", "--key", self.secret, "--city", "苏州市", "--org", company.org, "--percent", "33.33", "--cap", "5000",
                "--origin", answer(company, "voucher")["origin_key"], "--currency", "CNY", "--from", "2020-01", "--until", "2099-12")


class ByCommand(CompanyMoney):
    def customer(self, name):
        company = self.company(name)
        for repeated in (False, True):
            self.assertEqual(answer(self.home, "org", "top-up", "1000", "--org", name, "--reference", "bank 1")["repeated"], repeated)
        must(self.home, "voucher", "trust", "苏州市", self.key)
        return company

    def run_job(self, member, site="taihu", name=NAME):
        return charge_of(self.home, member.submit("sleep 0.2", name=name, placement={"sites": [site]}, resources={"time_limit_s": 60}))

    def signed_bill(self):
        bill, = answer(self.away, "bill", "close", "--until", "now")["bills"]
        must(self.away, "bill", "sign", bill["id"])
        wait_until(lambda: self.home.hansa("bill", "sign", bill["id"]).stdout.count("taihu,wujiang"), "both have signed")
        return bill

    def verify(self, text, *words, encoding="utf-8"):
        return City.hansa("voucher", "verify", self.saved(text, encoding=encoding), "--city", self.key, *words)

    def fails(self, done, text):
        self.assertEqual((done.returncode in (1, 2), done.stdout, text in done.stderr), (True, "", True), done.stderr)

    def test_statement_bill_and_claim_add_up_and_the_city_finds_what_is_wrong(self):
        acme, rival = self.customer("Acme"), self.customer("Rival")
        voucher = answer(acme, "voucher", "add", self.saved(must(City, *self.signing(acme))))["vouchers"][0]["id"]
        away, foreign, at_home = self.run_job(acme), self.run_job(rival, name="secret plan"), self.run_job(acme, "wujiang")
        self.assertEqual(answer(self.home, "voucher", "claim", voucher)["claim"]["waiting"], away["voucher_part"])
        self.assertIn(away["voucher_part"], must(acme, "job", away["job"]))
        self.assertIn(away["own_part"], must(acme, "charges"))
        bill = self.signed_bill()
        before_refund = must(self.home, "voucher", "claim", voucher)
        must(self.away, "bill", "correct", bill["id"], str(away["number"]), "-0.51", "--reason", "slow")
        refund = self.signed_bill()

        text = must(self.home, "voucher", "claim", voucher)
        claim, statement = json.loads(text)["claim"], answer(acme, "org", "statement")
        self.assertEqual(Decimal(statement["hosts"][0]["sum"]) + Decimal(foreign["amount"]), total([bill, refund], "sum"))
        self.assertEqual((claim["sum"], claim["total"], claim["without_bill"]),
                         (statement["voucher_sum"], statement["voucher_total"], at_home["voucher_part"]))
        self.assertAlmostEqual(float(claim["sum"]), float(statement["sum"]) * 0.3333, places=5)
        self.assertEqual(Decimal(answer(acme, "org", "balance")["balance"]), 1000 - Decimal(statement["own_sum"]))
        rows = list(csv.DictReader(must(acme, "org", "statement", "--csv").removeprefix("\ufeff").splitlines()))
        self.assertEqual([row["kind"] for row in rows], ["opening", "top_up", "charge", "charge", "correction", "closing"])
        self.assertEqual((rows[2]["name"], rows[-1]["balance"]), ("'" + NAME, statement["closing"]))
        for secret in (rival.org, "secret plan"):
            self.assertNotIn(secret.encode().hex(), text)
        self.assertEqual(answer(rival, "voucher")["vouchers"], [])

        proofs = "--host", bill["host_owner"]["key"], "--bill", self.saved(must(self.away, "bill", "export", refund["id"]), "bill.json")
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            verdict = self.verify(text.replace("\n", "\r\n"), *proofs, encoding=encoding).stdout
            self.assertRegex(verdict, f"(?s)valid: total {claim['total']} CNY.*only the platform has signed")
        self.fails(self.verify(before_refund, *proofs), "leaves out")
        self.fails(self.verify(text, self.saved(before_refund, "earlier.json")), "claimed twice")
        self.fails(self.verify(text, "--host", self.key), "no --host names")
        self.fails(self.verify(text.replace(away["amount"], "99.00")), "lines/0/amount")
        self.fails(self.verify(text.replace('"waiting": "0.00"', '"waiting": "1.00"')), "after the platform signed")
        for broken in (text[:-9], "", "[" * 100_000, text.replace('"total"', '"total": "9.00", "total"', 1)):
            self.fails(self.verify(broken), "not a whole claim")

    def test_budgets_outlast_a_crash_and_are_their_organisations_alone(self):
        boss, other = self.customer("Loom"), self.customer("Silk")
        mei = boss.invite("Li Mei")
        must(boss, "org", "budget", "视觉", "--members", "Li Mei")
        self.fails(boss.hansa("org", "budget", "视觉", "--members", other.me["user"]), "no single member")
        move = "org", "move", "300", "--to", "视觉", "--reference", "m1"
        must(boss, *move)
        self.home.kill()
        self.home.start()
        self.assertEqual([each["balance"] for each in answer(boss, *move)["budgets"]], ["700.00", "300.00"])
        self.fails(boss.hansa("org", "move", "700.01", "--to", "视觉"), "only 700.00 CNY")
        self.assertEqual(answer(mei, "org", "balance")["balance"], "300.00")
        self.run_job(mei, "wujiang")
        self.assertRegex(must(boss, "org", "usage"), "(?s)视觉 +1 .*Li Mei +1 ")
        own = f"/v1/organisations/{boss.org}"
        for who, path, body, status in ((other, "balance", None, 404), (other, "statement", None, 404), (mei, "statement", None, 403),
                                        (mei, "moves", {}, 403), (boss, "top-ups", {}, 403), (boss, "statement?month=13", None, 400)):
            self.assertEqual(who.ask(f"{own}/{path}", body).status, status, path)

    def test_a_voucher_is_taken_as_saved_but_not_as_changed(self):
        boss = self.customer("Tea")
        text = must(City, *self.signing(boss), "--models", "a100，910b")
        for encoding in ("utf-8-sig", "utf-16"):
            must(boss, "voucher", "add", self.saved(text.replace("\n", "\r\n"), encoding=encoding))
        self.assertEqual([each["models"] for each in answer(boss, "voucher")["vouchers"]], [["a100", "910b"]])
        for period, count in {"--until=2019-12": 0, "--until=2020-01": 1, "--since=2099-12-31": 1, "--since=2100-01": 0}.items():
            self.assertEqual(len(answer(boss, "voucher", period)["vouchers"]), count, period)
        forged = text.replace("a100", "h100", 1).replace(b"a100".hex(), b"h100".hex())
        for changed in (text.replace("33.33", "99"), forged, "[" * 60_000, "{}"):
            self.assertEqual(refusal(boss.ask("/v1/vouchers", changed.encode())), (400, "voucher_invalid"))
        for option in ("--percent=101", "--cap=1,000", "--org=Tea", "--until=2019-01", "--origin=x", "--models="):
            self.fails(City.hansa(*self.signing(boss), option), option.split("=")[0])


class OnThePage(CompanyMoney):
    def test_a_company_and_two_operators_do_it_all_in_a_browser(self):
        boss = self.company("湖畔机器人")
        host = Member(self.away_port, must(self.away, "token", "create", "--user", "zhu", "--role", "operator").strip())
        world = dict(port=self.port, token=boss.invite("李梅").token, boss=boss.token, chief=self.operator.token, host=host.token,
                     hostPort=host.port, key=self.key, voucher=self.saved(must(City, *self.signing(boss))),
                     build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("money.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))
        for operator, acts in ((host, "bill-close bill-correct bill-sign bill-paid"),
                               (self.operator, "top-up city-trust voucher-add budget-create budget-move bill-object bill-sign "
                                               "voucher-claim voucher-withdraw city-distrust")):
            wait_until(lambda: all(act.encode() in operator.ask("/v1/audit").body for act in acts.split()), f"the audit log has {acts}")


if __name__ == "__main__":
    unittest.main()
