"""What a job serves has a web origin of its own, which only its user's ticket opens."""
import http.client
import json
import socket
import unittest
from urllib.parse import urlsplit

from fixtures import DEADLINE_S, PlatformSite, refusal, wait_until

# Answers with what it was asked, and with headers that would reach beyond its origin.
SERVER = r"""exec python3 - <<'END'
import http.server, os
class Echo(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/broken":
            return self.wfile.write(b"no HTTP\r\n\r\n")
        if self.headers["Upgrade"]:
            self.wfile.write(b"HTTP/1.1 101 OK\r\n\r\n")
            return self.wfile.writelines(self.rfile)
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nSet-Cookie: own=1\r\nClear-Site-Data: \"*\"\r\n"
                         b"Set-Cookie: wide=1; DOMAIN=apps.localhost\r\nSet-Cookie: __Host-hansa=x\r\n"
                         b"Access-Control-Allow-Origin: *\r\n\r\n" + f"{self.path}\n{self.headers}".encode() + body)
    do_POST = do_GET
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["HANSA_PORT_WEB"])), Echo).serve_forever()
END"""


class Tab:
    def __init__(self, person, job, port="web", listens=True):
        self.url = urlsplit(person.json(f"/v1/jobs/{job}/ports/{port}/ticket", {})["url"])
        self.cookie = ""
        self.cookie = self.enter().headers["Set-Cookie"].split(";")[0]
        wait_until(lambda: not listens or self.ask("/").status == 200, "the job listens")

    def enter(self):
        return self.ask(f"{self.url.path}?{self.url.query}")

    def ask(self, target, headers=None, body=None):
        connection = http.client.HTTPConnection("127.0.0.1", self.url.port, timeout=DEADLINE_S)
        connection.request("POST" if body else "GET", target, body, {"Host": self.url.netloc, "Cookie": self.cookie, **(headers or {})})
        answer = connection.getresponse()
        answer.body = answer.read()
        connection.close()
        return answer


class Apps(PlatformSite):
    @classmethod
    def configure(cls):
        cls.home.set("", 'apps_domain = "apps.localhost"')

    @classmethod
    def serve(cls, person):
        job = person.submit(SERVER, passed_through={"port": "web"}, placement={"sites": ["taihu"]})
        cls.home.wait_for(job, "RUNNING")
        return job

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.boss = cls.company("Lakeside")
        cls.ben = cls.boss.invite("Ben")
        cls.job, cls.other_job = cls.serve(cls.ben), cls.serve(cls.ben)

    def test_a_job_gets_requests_without_the_cookie_and_sets_nothing_beyond_its_origin(self):
        tab, body = Tab(self.ben, self.job), bytes(range(256)) * 8192
        answer = tab.ask("/v1/me", {"Cookie": f"a=1; {tab.cookie}; b=2"}, body)
        self.assertTrue(answer.body.startswith(b"/v1/me\n") and answer.body.endswith(body))
        self.assertIn(b"Cookie: a=1; b=2\n", answer.body[:1000])
        self.assertEqual(answer.headers.get_all("Set-Cookie"), ["own=1"])
        self.assertNotRegex(str(answer.headers), "Clear-Site-Data|Access-Control")
        self.assertEqual(tab.ask("/broken").status, 502)

    def test_a_ticket_is_for_the_submitter_alone_and_works_once(self):
        for other in (self.boss, self.operator, self.company("Hillside")):
            self.assertGreaterEqual(other.ask(f"/v1/jobs/{self.job}/ports/web/ticket", {}).status, 400)
        self.assertEqual(refusal(self.ben.ask(f"/v1/jobs/{self.job}/ports/lab/ticket", {})), (404, "app_port_unknown"))
        self.assertEqual(Tab(self.ben, self.job).enter().status, 403)

    def test_neither_the_cookie_nor_the_page_of_one_job_opens_another_or_the_api(self):
        one, other = Tab(self.ben, self.job), Tab(self.ben, self.other_job)
        for headers in ({"Cookie": ""}, {"Cookie": one.cookie}, {"Cookie": other.cookie[:-4]}, {"Origin": f"http://{one.url.netloc}"},
                        {"Origin": "null"}, {"Sec-Fetch-Site": "same-site", "Sec-Fetch-Dest": "script"}):
            self.assertEqual(other.ask("/", headers).status, 403, headers)
        self.assertEqual(one.ask("/v1/me", {"Host": "localhost", "Authorization": f"Bearer {one.cookie.split('=')[1]}"}).status, 401)

    def test_a_port_opens_by_its_number_if_the_job_itself_listens_there(self):
        own, foreign = (self.ben.hansa("shell", "-n", job, "echo $HANSA_PORT_WEB").stdout.strip() for job in (self.job, self.other_job))
        tab = Tab(self.ben, self.job, own)
        self.assertEqual(tab.ask("/", {"Cookie": Tab(self.ben, self.job).cookie}).status, 403)
        self.assertGreaterEqual(self.boss.ask(f"/v1/jobs/{self.job}/ports/{own}/ticket", {}).status, 400)
        Tab(self.ben, self.other_job)
        if foreign != own:
            waiting = Tab(self.ben, self.job, foreign, listens=False).ask("/")
            self.assertEqual(waiting.status, 503)
            self.assertIn(f"<h1>{self.job}</h1>", waiting.body.decode())
        for wrong in ("0", "65536", "06006"):
            self.assertEqual(refusal(self.ben.ask(f"/v1/jobs/{self.job}/ports/{wrong}/ticket", {})), (404, "app_port_unknown"))

    def test_a_tab_outlasts_a_restart_but_not_its_run(self):
        job = self.serve(self.ben)
        tab = Tab(self.ben, job)
        self.home.stop()
        self.home.start()
        wait_until(lambda: tab.ask("/").status == 200, "the tab works again")
        self.ben.json(f"/v1/jobs/{job}/requeue", {})
        wait_until(lambda: tab.ask("/").status == 403, "the next run has another origin")

    def test_an_open_websocket_ends_with_its_token(self):
        carl = self.local("carl")
        tab = Tab(carl, self.serve(carl))
        with socket.create_connection(("127.0.0.1", self.port), DEADLINE_S) as link, link.makefile("rb") as lines:
            link.sendall(f"GET / HTTP/1.1\r\nHost: {tab.url.netloc}\r\nCookie: {tab.cookie}\r\nUpgrade: websocket\r\n\r\n".encode())
            self.assertIn(b" 101 ", list(iter(lines.readline, b"\r\n"))[0])
            link.sendall(b"echo\n")
            self.assertEqual(lines.readline(), b"echo\n")
            tokens = json.loads(self.home.hansa("token", "list", "--json").stdout)["tokens"]
            self.home.hansa("token", "revoke", next(each["id"] for each in tokens if each["user"] == "carl"))
            self.assertEqual(lines.read(), b"")
        self.assertEqual(tab.ask("/").status, 403)


if __name__ == "__main__":
    unittest.main()
