"""The command passes the proxy that the page passes."""
import http.client
import http.server
import os
import subprocess
import threading
import unittest

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS
from web_site import WebSite


class Portal(http.server.BaseHTTPRequestHandler):
    """Serves the site under its own name and below /portal/ only."""

    def forward(self):
        if self.path.startswith("/down/"):
            return self.send_error(502)
        if not self.path.startswith("/portal/") or self.headers["Host"] != f"localhost:{self.server.server_port}":
            return self.send_error(404)
        site = http.client.HTTPConnection("127.0.0.1", self.server.site_port, timeout=DEADLINE_S)
        site.request(self.command, self.path.removeprefix("/portal"),
                     self.rfile.read(int(self.headers["Content-Length"] or 0)), dict(self.headers))
        answer = site.getresponse()
        self.send_response_only(answer.status)
        for name, value in answer.getheaders():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer.read())
        return site.close()

    protocol_version = "HTTP/1.1"
    do_GET = do_POST = do_PUT = forward

    def log_message(self, *_):
        pass


class Proxy(WebSite):
    def setUp(self):
        self.proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Portal))
        self.proxy.site_port = self.port
        threading.Thread(target=self.proxy.serve_forever).start()
        self.addCleanup(self.proxy.shutdown)
        self.url = f"http://localhost:{self.proxy.server_port}"
        self.token = self.user("mei").token

    def hansa(self, path, *words):
        return subprocess.run([f"{PROGRAMS}/hansa", *words], text=True, capture_output=True, timeout=DEADLINE_S, check=False,
                              env=dict(os.environ, HANSA_SOCKET="", HANSA_URL=self.url + path, HANSA_TOKEN=self.token),
                              cwd=os.path.dirname(__file__))

    def test_a_job_with_a_file_goes_through_it_and_its_log_comes_back(self):
        done = self.hansa("/portal/", "submit", "--parsable", "--wait", "--input", "test_proxy.py", "--wrap", "ls")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.hansa("/portal", "logs", done.stdout.strip()).stdout, "test_proxy.py\n")

    def test_the_page_is_named_below_the_path(self):
        self.assertRegex(self.hansa("/portal/#/jobs", "web", "--no-open").stdout, f"^{self.url}/portal/#code=")

    def test_a_proxy_without_its_daemon_counts_as_no_daemon(self):
        done = self.hansa("/down", "queue")
        self.assertEqual(done.returncode, 69)
        self.assertIn("its proxy answers 502", done.stderr)


if __name__ == "__main__":
    unittest.main()
