"""What a service's address lets through, to whom, and who may change the service."""
import http.client
import json
import socket
import unittest
from pathlib import Path

from service_sites import Customer, ServiceSites, wait_until


class Entrance(ServiceSites):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana = cls.paying("Silk")

    def test_replicas_at_two_owners_take_turns_and_see_no_key(self):
        shop = self.serving(self.ana, "turns", "--replicas", "2")
        answers = [shop.ask("/v1/chat?x=1", b"x" * 300_000, Cookie="mine=1") for _ in range(4)]
        self.assertEqual({each.value["site"] for each in answers}, {"taihu", "kunshan"})
        last = answers[-1]
        self.assertEqual((last.value["path"], last.value["bytes"]), ("/v1/chat?x=1", 300_000))
        self.assertFalse({"Authorization", "Cookie"} & set(last.value["headers"]))
        self.assertEqual((last.getheader("Set-Cookie"), last.getheader("X-Accel-Buffering")), (None, "no"))
        self.assertIn("sandbox", last.getheader("Content-Security-Policy"))
        shown = self.ana.hansa("services").stdout
        self.assertRegex(shown, r"turns +2/2 +4 +0 +\d+ ms +36\.00 CNY")
        self.assertIn(f"curl -H \"Authorization: Bearer $KEY\" '{shop.address.geturl()}/health'", shown)

    def test_a_key_opens_its_service_and_nothing_else_until_it_is_revoked(self):
        shop = self.serving(self.ana, "first")
        self.submit(self.ana, "second")
        base = f"http://127.0.0.1:{self.port}"
        for address, key in ((self.service(self.ana, "second")["address"], shop.key), (f"{base}/v1/jobs", shop.key),
                             (shop.address.geturl() + "x", shop.key), (shop.address.geturl(), self.ana.token)):
            self.assertEqual(Customer(address, key).ask("").status, 401, address)
        held = shop.begin("/events").getresponse()
        key, = json.loads(self.ana.hansa("token", "list", "--service", "first", "--json").stdout)["keys"]
        self.assertNotEqual(self.paying("Other").hansa("token", "revoke", key["id"]).returncode, 0)
        self.ana.hansa("token", "revoke", key["id"], check=True)
        self.assertEqual(shop.ask().value["error"]["code"], "service_key_invalid")
        self.assertRaises(http.client.IncompleteRead, held.read)

    def test_a_second_request_on_a_connection_never_reaches_the_replica(self):
        shop = self.serving(self.ana, "piped")
        head = f"GET {shop.address.path}/hold HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {shop.key}\r\n\r\n"
        with socket.create_connection(("127.0.0.1", self.port)) as client:
            client.sendall(head.encode() * 2)
            wait_until(lambda: shop.ask().value["holding"] == 1, "the first request is held")
        wait_until(lambda: shop.ask().value["holding"] == 0, "the replica sees that its client has left")
        self.assertEqual(self.service(self.ana, "piped")["errors"], 0)

    def test_a_large_body_passes_and_an_unknown_transfer_encoding_does_not(self):
        shop = self.serving(self.ana, "bodies")
        self.assertEqual(shop.ask("/", b"x" * (65 << 20)).value["bytes"], 65 << 20)
        self.assertEqual(shop.ask(**{"Transfer-Encoding": "identity"}).status, 400)

    def test_only_pages_of_a_named_origin_may_call_a_service(self):
        shop = self.serving(self.ana, "pages", "--allow-origin", "HTTPS://App.example.org:443/")
        for origin, allowed in (("https://app.example.org", "https://app.example.org"), ("https://example.org", None)):
            question = http.client.HTTPConnection(shop.address.netloc)
            self.addCleanup(question.close)
            question.request("OPTIONS", shop.address.path + "/v1", headers={"Origin": origin, "Access-Control-Request-Method": "POST"})
            for answer in (question.getresponse(), shop.ask(Origin=origin)):
                self.assertEqual(answer.getheader("Access-Control-Allow-Origin"), allowed)

    def test_a_sticky_service_keeps_each_key_at_one_replica_and_the_list_counts_by_key(self):
        shops = self.serving(self.ana, "sticky", "--replicas", "2", "--sticky"), self.customer(self.ana, "sticky")
        sites = [{shop.ask().value["site"] for _ in range(4)} for shop in shops]
        self.assertCountEqual(sites, [{"taihu"}, {"kunshan"}])
        shops[0].ask("/absent")
        counts = [(each["requests"], each["refusals"]) for each in self.service(self.ana, "sticky")["keys"]]
        self.assertCountEqual(counts, [(5, 1), (4, 0)])
        self.assertRegex(self.ana.hansa("services", "show", "sticky").stdout, r"(?s)sticky +2/2 +9 +0 .*/sticky +1\n.*\n\w+ +5 +0 +1\n")

    def test_a_server_takes_256_requests_while_its_owner_opens_a_shell(self):
        shop = self.serving(self.ana, "busy")
        held = [shop.begin("/hold") for _ in range(256)]
        wait_until(lambda: shop.ask().value["holding"] == 256, "all are at the server")
        replica, = self.service(self.ana, "busy")["replicas"]
        self.assertEqual(self.ana.hansa("shell", "-n", replica["job"], "echo in").stdout, "in\n")
        shop.ask("/release")
        self.assertEqual({each.getresponse().status for each in held}, {200})
        wait_until(lambda: self.service(self.ana, "busy")["replicas"][0]["open_requests"] == 0, "none is open")

    def test_an_answer_without_a_length_ends_well_or_as_an_error(self):
        shop = self.serving(self.ana, "ends")
        cut = shop.begin("/events").getresponse()
        site = cut.readline().decode().split()[1]
        self.sites.sites[site].kill()
        self.addCleanup(self.home.sees, self.sites.sites[site])
        self.assertRaises(http.client.IncompleteRead, cut.read)
        self.sites.sites[site].start()
        wait_until(lambda: shop.ask("/release").status == 200, "it serves again")
        self.assertRegex(shop.begin("/events").getresponse().read(), rb"data: \w+\n\n")

    def test_only_a_ready_replica_gets_requests(self):
        ready = Path(self.sites.witness, "ready")
        self.submit(self.ana, "loads", arguments=("1", str(ready)))
        shop = self.customer(self.ana, "loads")
        wait_until(lambda: "status 503" in self.ana.hansa("services", "show", "loads").stdout, "its check fails")
        refused = shop.ask()
        self.assertEqual((refused.status, refused.getheader("Retry-After")), (503, "2"))
        ready.touch()
        wait_until(lambda: shop.ask().status == 200, "it serves")

    def test_no_job_and_no_colleague_changes_a_service(self):
        self.submit(self.ana, "mine", "--replicas", "2")
        service = self.settled(self.ana, "mine")
        own, sibling = (each["job"] for each in service["replicas"])
        for line in ("submit --serve mine --wrap true", "submit --serve new --wrap true", "services stop mine",
                     "services resize mine 3", "token create --service mine", f"cancel {service['job']}", f"hold {service['job']}",
                     f"cancel {sibling}"):
            self.assertNotEqual(self.ana.hansa("shell", "-n", own, f"hansa {line}").returncode, 0, line)
        self.assertEqual(self.ana.hansa("shell", "-n", own, f"hansa job {own}").returncode, 0)
        ben = self.ana.invite("Ben")
        self.assertIn("a colleague runs", ben.hansa("submit", "--serve", "mine", "--wrap", "true").stderr)
        self.assertIn("no running service", ben.hansa("services", "stop", "mine").stderr)
        self.assertEqual([each["job"] for each in self.settled(self.ana, "mine")["replicas"]], [own, sibling])

    def test_what_cannot_be_a_service_is_refused_with_its_cause(self):
        for words, cause in (("--replicas 2", "--serve NAME"), ("--serve Chat", "not a name"), ("--serve a --array 1-2", "--array"),
                             ("--serve a --replicas 101", "100"), ("--serve a --health health", "as in /health")):
            self.assertIn(cause, self.ana.hansa("submit", *words.split(), "--wrap", "true").stderr)

    def test_a_suspension_closes_the_address_and_ends_the_replicas_while_it_lasts(self):
        cho = self.paying("Late")
        shop = self.serving(cho, "chat")
        self.operator.json(f"/v1/organisations/{cho.org}/suspend", {})
        self.assertEqual(shop.ask().value["error"]["code"], "service_closed")
        wait_until(lambda: not self.service(cho, "chat")["replicas"], "no replica costs money")
        self.assertIn("suspended", cho.hansa("services").stderr)
        self.operator.json(f"/v1/organisations/{cho.org}/approve", {})
        wait_until(lambda: shop.ask().status == 200, "it is back")

    def test_no_colleague_takes_the_name_that_the_keys_of_a_stopped_service_open(self):
        self.submit(self.ana, "former")
        self.customer(self.ana, "former")
        self.ana.hansa("services", "stop", "former", check=True)
        self.assertIn("has made keys", self.ana.invite("Eve").hansa("submit", "--serve", "former", "--wrap", "true").stderr)


if __name__ == "__main__":
    unittest.main()
