"""A platform with its own prices. Both prices are markers: a company must never find the host's, nor a host the platform's."""
import contextlib
import http.client
import json
import os
import re
import shutil
import struct
import subprocess
import time
import unittest
from decimal import Decimal
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite, refusal
from paying_sites import answer, charge_of, charges, must, set_policy, total
from sites import DEADLINE_S, PROGRAMS, wait_until
from web_site import Client

HOSTS, SOLD = "7391.76", "9239.70"  # of a core-hour, without and with the margin
AN_HOUR = {"resources": {"time_limit_s": 3600}, "placement": {"sites": ["taihu"]}}
# What a job can learn, and so its host too. It sleeps so that its charge is large enough to be a marker on any machine.
LOOKS_AROUND = """sleep 1; env
for verb in "job $HANSA_JOB_ID" "why $HANSA_JOB_ID" queue sites "submit --test-only --time 60 --wrap true"; do hansa $verb --json; done"""


def spellings(amount):
    """As text, and as messages and journals encode it."""
    millionths = int(Decimal(amount) * 10**6)
    assert millionths >> 16, f"{amount} is no marker: msgpack writes it in so few bytes that they also occur by chance"
    return [amount.rstrip("0").encode(), struct.pack(">d", float(amount)),
            struct.pack(">BQ", 0xcf, millionths) if millionths >> 32 else struct.pack(">BI", 0xce, millionths)]


def found_in(texts, *amounts):
    return [(where, amount) for where, text in texts.items() for amount in amounts if any(each in text for each in spellings(amount))]


class Selling(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=8000", "taihu": f"name=cpu,nodes=2,cpus=4,memory_gb=8,price={HOSTS}"}

    @classmethod
    def configure(cls):
        cls.away, cls.mail = cls.sites.taihu, Path(cls.sites.folder, "mail.sent")
        mailer = cls.mail.with_suffix("")
        mailer.write_text('#!/bin/sh\n{ echo "$@"; cat; } >> "$0.sent"\n')
        mailer.chmod(0o755)
        cls.mail.touch()
        cls.home.set("", f'mailer = "{mailer}"')
        cls.home.set("billing", "warn_percent = 100")
        cls.home.set("placement", "call_again_ms = 200")
        cls.home.set("platform", "front_page = true")
        cls.away.set("billing", 'utc_offset = "+00:00"')
        cls.away.set("", 'labels = ["public=yes"]')

    def setUp(self):
        self.operator.json("/v1/selling", {"margin": "25", "prices": {"cpu": "none"}, "storage_price": "0"})

    def customer(self, name, paid="20000"):
        company = self.company(name)
        must(self.home, "org", "top-up", paid, "--org", name, "--reference", name)
        return company

    def events_of(self, member, last_job):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            connection.request("GET", "/v1/events?after=0", headers={"Authorization": f"Bearer {member.token}"})
            stream, text = connection.getresponse(), b""
            while f'"{last_job}"'.encode() not in text:
                text += stream.readline() or self.fail("the events end")
            return text

    def all_answers(self, member, jobs):
        """Of every route that can be read, so a new one is swept too."""
        names = {"organisation": member.org, "budget": f"{member.org}:main", "rental": "taihu-r1", "site": "taihu"}
        paths = [path for path, methods in member.json("/v1/openapi.json")["paths"].items() if "get" in methods]
        targets = {re.sub(r"{(\w+)}", lambda slot: {**names, "job": job}.get(slot[1], "0"), path) for path in paths for job in jobs}
        targets.add(f"/v1/organisations/{member.org}/statement?format=csv")
        return {target: member.ask(target).body or b"" for target in targets}

    def waiting_job(self, member, code, **fields):
        job = member.submit(**{**AN_HOUR, **fields})
        self.addCleanup(member.hansa, "cancel", job)
        wait_until(lambda: code.encode() in member.ask(f"/v1/jobs/{job}/why").body, f"{job} waits with {code}")
        return job

    def state_of_host(self):
        state = {}
        for file in Path(self.away.folder).rglob("*"):
            with contextlib.suppress(FileNotFoundError):
                if file.is_file() and file.stat().st_size < 64 << 20:
                    state[str(file)] = file.read_bytes()
        return state

    def test_a_company_finds_no_price_of_the_host_and_the_host_no_selling_price(self):
        acme = self.customer("Acme", "1000000")
        must(self.away, "rental", "offer", "--to=wujiang", "--pool=cpu", "--nodes=1", "--from=tomorrow", "--days=1", "--price", HOSTS)
        must(acme, "org", "budget", "rent", "--members", acme.invite("Li").me["user"])
        must(acme, "org", "move", "900000", "--to", "rent")
        accept = {"organisation": acme.org, "budget": "rent"}
        wait_until(lambda: self.operator.ask("/v1/rentals/taihu-r1/accept", accept).status == 200, "the platform accepts")
        ended = acme.submit(LOOKS_AROUND, max_run_cost=SOLD, **AN_HOUR)
        charge, log = charge_of(self.home, ended), acme.log_of(ended)
        self.assertEqual([word for word in ("HANSA_JOB_ID=", '"price_per_hour"', '"price_per_unit_hour"', '"cost"') if word not in log], [], log)
        must(self.away, "charges", "refund", ended, "0.001", "--reason", f"too slow for {HOSTS}")
        wait_until(lambda: len(charges(acme, ended)) == 2, "the refund arrives")
        self.assertIn(f"{ended} · a correction<", must(acme, "org", "statement", "--print", "--month", charge["month"]))
        running = acme.submit("sleep 600", resources=AN_HOUR["resources"], placement={"prefer": "cheapest"})
        self.addCleanup(acme.hansa, "cancel", running)
        self.home.wait_for(running, "RUNNING")
        jobs = [ended, running, self.waiting_job(acme, "bid_above_max_cost", max_cost="8000"),
                self.waiting_job(acme, "bid_above_run_cost", max_run_cost="8000"),
                self.waiting_job(acme, "bid_not_covered", resources={"time_limit_s": 36000})]
        seen = self.all_answers(acme, jobs)
        seen["quote"] = must(acme, "submit", "--test-only", "--json", "--time", "60", "--wrap", "true", cwd=self.sites.witness).encode()
        seen["front page"] = Client(self.port).ask("/v1/front").body
        set_policy(self.away, "[credit]\nwujiang = 1\n")
        self.addCleanup(set_policy, self.away, "")
        declined = self.waiting_job(acme, "platform_credit")
        seen["declined"] = acme.ask(f"/v1/jobs/{declined}/why").body
        seen["events"] = self.events_of(acme, declined)
        wait_until(lambda: "CNY" in self.mail.read_text(), "mail tells of the balance")
        seen["mail"] = self.mail.read_bytes()

        self.assertEqual(found_in(seen, HOSTS, "73917.60", "709608.96", charge["amount"]), [])
        priced = {"quote", "front page", "/v1/sites", "/v1/charges", "/v1/rentals", *(f"/v1/jobs/{job}/why" for job in jobs[:4])}
        self.assertEqual(priced - {where for where, _ in found_in(seen, SOLD)}, set())
        state = {**self.state_of_host(), "log": log.encode()}
        self.assertEqual(found_in(state, SOLD, charge["sold"]), [], log)
        self.assertTrue(found_in(state, charge["amount"]), "the sweep reads the journal")

    def test_earnings_are_the_statement_less_what_the_host_charged(self):
        rival = self.customer("Rival")
        must(self.home, "selling", "price", "CPU", "10000")
        self.assertRegex(must(self.home, "selling", "discount", "Rival", "10%"), "Rival +10.00%")
        job = rival.submit(**AN_HOUR)
        self.assertEqual(charge_of(self.home, job)["unit_price"], HOSTS)
        self.assertEqual(charges(rival, job)[0]["unit_price"], "9000.00")
        for form in ("table", "csv"):
            self.assertIn(charge_of(self.home, job)["margin"], must(self.home, "charges", job, "--format", form))
        data = Path(self.sites.folder, "data")
        data.mkdir()
        (data / "noise").write_bytes(os.urandom(3 << 20))
        must(rival, "dataset", "add", "noise", str(data))
        must(self.home, "selling", "storage", "1024", "--free", "0.000977")
        stored, *_ = wait_until(lambda: charges(rival, "--pool", "storage"), "storage is charged")
        self.assertAlmostEqual(float(stored["amount"]), 2 * 0.9, delta=0.1)
        self.assertIn("921.60 CNY a day", must(rival, "org", "balance"))
        for words in (["charges"], ["org", "statement"]):
            self.assertRegex(must(rival, *words), r"storage .*:59:59")

        earned = [row for row in answer(self.home, "selling", "earnings")["organisations"] if row["name"] == "Rival"]
        sales, bought = total(earned, "sales"), total(charges(self.away, job))
        self.assertEqual((total(earned, "purchases"), total(earned, "margin")), (bought, sales - bought))
        self.assertEqual(total(earned, "storage"), Decimal(stored["amount"]))
        self.assertEqual(total(answer(rival, "usage")["usage"]), sales)
        self.assertEqual(total(answer(rival, "org", "usage", "--since", "2001-01")["usage"]), sales)
        earnings = answer(self.home, "selling", "earnings")
        self.assertEqual(answer(self.home, "selling", "earnings", "--since", "2001-01"), earnings)
        self.assertEqual(answer(self.home, "selling", "earnings", "--until", "2001-01"), {"months": [], "organisations": []})
        self.assertEqual(Decimal(answer(rival, "org", "statement")["closing"]), 20000 - sales)
        self.assertEqual(Decimal(answer(rival, "org", "balance")["balance"]), 20000 - sales)
        self.assertRegex(must(self.home, "selling", "earnings"), r"SALES +PURCHASES +MARGIN[\s\S]*Rival")

    def test_a_listed_price_must_cover_each_hour_that_a_run_can_reach(self):
        thrifty = self.customer("Thrifty", "1000000")
        self.addCleanup(set_policy, self.away, "")
        must(self.home, "selling", "price", "cpu", "7000")

        def cheap_between(first, last):
            hour = time.gmtime().tm_hour
            set_policy(self.away, f'[[prices.rule]]\nhours = ["{(hour + first) % 24:02}:00-{(hour + last) % 24:02}:00"]\nprice_factor = 0.5\n')

        cheap_between(-2, 10)
        self.assertEqual(charge_of(self.home, thrifty.submit(**AN_HOUR))["unit_price"], "3695.88")
        self.waiting_job(thrifty, "above_selling_price", resources={"time_limit_s": 86400})
        cheap_between(3, 15)
        self.waiting_job(thrifty, "above_selling_price", resources={"time_limit_s": 86000})

    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_the_operator_sets_prices_and_reads_earnings_on_the_page(self):
        charge_of(self.home, self.customer("Buyer").submit("sleep 1", **AN_HOUR))
        world = dict(port=self.port, token=self.operator.token, build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"),
                     deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("selling.mjs")], env=dict(os.environ, WORLD=json.dumps(world)), check=True)

    def test_wrong_settings_are_refused_and_change_nothing(self):
        before = answer(self.home, "selling")
        for words in (("margin", "-5"), ("margin", "1,5"), ("price", "", "1"), ("discount", "Nobody", "5"), ("storage", "1", "--free", "x")):
            self.assertNotEqual(self.home.hansa("selling", *words).returncode, 0, words)
        self.assertEqual(refusal(self.operator.ask("/v1/selling", {"prices": []}))[0], 400)
        self.assertEqual(answer(self.home, "selling"), before)


if __name__ == "__main__":
    unittest.main()
