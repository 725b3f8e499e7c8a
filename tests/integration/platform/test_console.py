"""The API of the front page, of prices and of the audit log's search, at real daemons."""
import gzip
import json
import signal
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, free_port_pair, wait_until
from web_site import Client

GPUS = "name=gpu,model=a100,nodes=1,accelerators=8,cpus=8,memory_gb=8,tflops=300,price="
POLICY = "# the operator's own words\n[prices]\ncpu = 0.2\n"
OLD_LINES = 60_000  # more than one request reads


def old_audit_lines(numbers):
    lines = ({"n": n, "at": "2020-01-01T00:00:00.000Z", "act": "old", "actor": "Rare 王" if n == 2 else "usual",
              "subject": "x" * (n % 97), "allowed": n != 3, "text": "", "prev": "0" * 64} for n in numbers)
    return "".join(json.dumps(line, separators=(",", ":")) + "\n" for line in lines).encode()


class Console(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(city="name=cpu,nodes=1,cpus=4,memory_gb=8,price=0.1", frank=GPUS + "6.8", shy=GPUS + "1.234")
        cls.addClassCleanup(cls.sites.close)
        cls.city, port = cls.sites.city, free_port_pair()
        cls.city.set("", f'http = "127.0.0.1:{port}"')
        cls.city.set("billing", 'currency = "CNY"')
        cls.city.set("platform", 'front_page = true\nname = "算力平台"\ncontact = "desk@example.org"\njoin = "Ask.\\nWait."')
        cls.sites.frank.drop_keys("labels")
        cls.sites.frank.set("", 'labels = ["public=yes"]')
        cls.sites.frank.set("billing", 'currency = "EUR"')
        cls.policy = Path(cls.city.folder, "policy.toml")
        cls.city.write_policy(POLICY)
        cls.written_policy = cls.policy.read_text()
        audit = Path(cls.city.folder, "audit")
        audit.mkdir(exist_ok=True)
        (audit / "000000000001.jsonl.1.gz").write_bytes(gzip.compress(old_audit_lines(range(1, 3000))))
        (audit / "000000003000.jsonl").write_bytes(old_audit_lines(range(3000, OLD_LINES)))
        cls.sites.start()
        cls.anybody = Client(port)
        cls.operator, cls.reader = (Client(port, cls.city.hansa("token", "create", "--user", "zhu", "--role", role).stdout.strip())
                                    for role in ("operator", "reader"))

    def search(self, query):
        found = self.operator.json(f"/v1/audit?{query}")
        yield from found["lines"]
        while "before" in found:
            found = self.operator.json(f"/v1/audit?{query}&before={found['before']}")
            yield from found["lines"]

    def wait_for_price(self, price):
        def gossiped():
            sites = json.loads(self.sites.shy.hansa("sites", "--json").stdout)["sites"]
            return [site["pools"][0]["price_per_unit_hour"] for site in sites if site["site"] == "city"]
        wait_until(lambda: gossiped() == [price], f"a peer sees the price {price}")

    def wait_for_free(self, count):
        wait_until(lambda: self.anybody.json("/v1/front")["totals"][0]["units_free"] == count, f"{count} are free")

    def test_a_site_without_consent_counts_in_the_totals_only(self):
        self.wait_for_free(16)
        front = self.anybody.json("/v1/front")
        self.assertEqual((front["name"], front["join"], front["sites"]), ("算力平台", "Ask.\nWait.", 3))
        self.assertEqual([(row["site"], row["price_per_unit_hour"], row["currency"]) for row in front["prices"]],
                         [("city", 0.2, "CNY"), ("frank", 6.8, "EUR")])
        self.assertNotRegex(json.dumps(front), r"shy|1\.234")

    def test_nothing_is_free_at_a_draining_site(self):
        self.sites.frank.hansa("drain")
        self.addCleanup(self.sites.frank.hansa, "resume")
        self.wait_for_free(8)

    def test_no_request_without_a_token_names_a_site_that_did_not_consent(self):
        for path, methods in self.anybody.json("/v1/openapi.json")["paths"].items():
            if "get" in methods:
                self.assertNotRegex(self.anybody.ask(path).body or b"", rb"\bshy\b", path)
        self.assertEqual(self.anybody.ask("/metrics").status, 401)
        self.assertEqual(self.reader.ask("/metrics").status, 200)

    def test_the_changed_price_outlasts_a_kill_and_a_reload_and_leaves_the_policy_file_alone(self):
        self.assertEqual(self.operator.ask("/v1/prices/cpu", {"price": 0.35, "own_price": 0.05}, "PUT").status, 200)
        self.wait_for_price(0.35)
        line = wait_until(lambda: next(self.search("act=price&limit=1"), None), "the change is in the audit log")
        self.assertEqual(line["text"], "from 0.20 CNY to 0.35 CNY (own users 0.05 CNY)")
        self.city.kill()
        self.city.start()
        self.city.process.send_signal(signal.SIGHUP)
        wait_until(lambda: "reloaded" in self.city.log(), "the policy is read again")
        quote = self.operator.json("/v1/jobs?test_only=1", {"arguments": ["true"], "placement": {"sites": ["city"]}})
        self.assertEqual([each["unit_price"] for each in quote["quotes"] if each["offers"]], ["0.05"])
        self.assertIn('# "cpu" = 0.35', self.city.hansa("policy", "show").stdout)
        self.assertEqual(self.policy.read_text(), self.written_policy)
        backup = Path(self.sites.folder, "backup")
        self.city.hansa("backup", backup, self.city.folder).check_returncode()
        self.city.hansa("restore", backup, f"{backup}-restored").check_returncode()
        self.assertIn("0.35", Path(f"{backup}-restored/state/prices.toml").read_text())
        self.operator.ask("/v1/prices/cpu", method="DELETE")
        self.wait_for_price(0.2)

    def test_wrong_prices_and_filters_are_refused(self):
        for body in ({}, {"price": -1}, {"price": "1"}, {"price": 1e10}, {"price": 1, "own": 1}, "1,5"):
            self.assertEqual(self.operator.ask("/v1/prices/cpu", body, "PUT").status, 400, body)
        self.assertEqual(self.operator.ask("/v1/prices/c*", {"price": 1}, "PUT").status, 404)
        self.assertEqual(self.reader.ask("/v1/prices/cpu", {"price": 1}, "PUT").status, 403)
        for query in ("limit=0", "limit=1001", "before=-1", "allowed=perhaps", "from_ms=today"):
            self.assertEqual(self.operator.ask(f"/v1/audit?{query}").status, 400, query)

    def test_the_search_reaches_the_first_lines_of_a_long_and_rotated_log(self):
        self.assertEqual([line["n"] for line in self.search("actor=rARE%20%E7%8E%8B")], [2])
        self.assertEqual([line["n"] for line in self.search("before=9&allowed=false&until_ms=1577836800000")], [3])
        self.assertEqual(list(self.search("before=9&from_ms=1577836800001")), [])
        self.assertEqual([line["n"] for line in self.search("before=7000")], list(range(6999, 0, -1)))


if __name__ == "__main__":
    unittest.main()
