"""The tutorial "Open a platform", done word by word behind a real nginx.

Only paths, ports and the platform's address differ from the page, and the test stands in for apt and systemctl."""
import csv
import http.client
import os
import re
import ssl
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests/integration" / folder) for folder in ("support", "operations")]
from nginx import NGINX, listens  # noqa: E402
from sites import DEADLINE_S, PROGRAMS, free_ports, wait_until  # noqa: E402
from test_manual import Block  # noqa: E402

PAGE = ROOT / "docs/operators/open-a-platform.md"
CHINESE_PAGE = ROOT / "docs/zh/operators/open-a-platform.md"
HOST = "compute.example.org"
PASSWORD = "mulberry leaves"
# Stands for Debian's nginx.conf, which includes the page's file.
NGINX_CONFIG = """daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  include hansa.conf;
}
"""


def steps_of(page):
    """For each code block: the paragraph before it, its language and its text."""
    return re.findall(r"(?ms)^([^\n]+)\n\n```(\w+)\n(.*?)^```", page.read_text(encoding="utf-8"))


class Translation(unittest.TestCase):
    def test_the_chinese_page_has_the_same_code_blocks(self):
        self.assertEqual([step[1:] for step in steps_of(CHINESE_PAGE)], [step[1:] for step in steps_of(PAGE)])


@unittest.skipUnless(NGINX, "needs nginx")
class Tutorial(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="hansa-open-", ignore_cleanup_errors=True)))
        self.folder.chmod(0o755)
        self.site = self.folder / "site"
        self.daemon_port, self.http_port, self.https_port = (free_ports(1) for _ in range(3))
        self.certificate = self.folder / "fullchain.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=platform", "-addext", "subjectAltName=IP:127.0.0.1",
                        "-keyout", self.folder / "key.pem", "-out", self.certificate], check=True, capture_output=True)
        self.operator = self.person("operator", HANSA_SOCKET=str(self.site / "hansa.sock"))
        self.customer = self.person("customer", HANSA_CA_FILE=str(self.certificate))
        self.printed = ""

    def person(self, name, **variables):
        """The variables of that person's shell."""
        (self.folder / name).mkdir()
        sanitizers = {key: value for key, value in os.environ.items() if key.endswith("SAN_OPTIONS")}
        return {"PATH": f"{PROGRAMS}:{os.environ['PATH']}", "HOME": str(self.folder / name), **sanitizers, **variables}

    def on_this_machine(self, text):
        for written, here in {"--system": self.site, "/etc/hansa": self.site, "/etc/ssl/hansa": self.folder,
                              ":7780": f":{self.daemon_port}", f"https://{HOST}": f"https://127.0.0.1:{self.https_port}",
                              "listen 80": f"listen 127.0.0.1:{self.http_port}",
                              "listen 443": f"listen 127.0.0.1:{self.https_port}"}.items():
            text = text.replace(written, str(here))
        self.assertNotRegex(text, r"/etc/|listen (?!127\.0\.0\.1:)", "the test must stay in its folder and on loopback")
        return text

    def shell(self, person, script, typed=""):
        done = subprocess.run(["bash", "-ec", script], cwd=person["HOME"], env=person, input=typed, text=True,
                              capture_output=True, timeout=DEADLINE_S)
        self.assertEqual(done.returncode, 0, script + done.stdout + done.stderr)
        return done.stdout

    def serve(self, port, *command):
        log = self.folder / f"{port}.log"
        with log.open("wb") as file:
            server = self.enterContext(subprocess.Popen(command, stdout=file, stderr=file))
        self.addCleanup(server.terminate)
        wait_until(lambda: listens(port) or server.poll() is not None, f"{command[0]} listens")
        self.assertIsNone(server.poll(), log.read_text(encoding="utf-8"))

    def stand_in_for(self, command):
        if command == "systemctl start hansad":
            self.serve(self.daemon_port, f"{PROGRAMS}/hansad", "--config", self.site / "hansad.toml")
        elif command == "systemctl reload nginx":
            (self.folder / "nginx.conf").write_text(NGINX_CONFIG, encoding="utf-8")
            self.serve(self.https_port, NGINX, "-p", self.folder, "-c", "nginx.conf", "-e", "stderr")
        else:
            self.assertRegex(command, "^apt update && apt install ")

    def type_commands(self, person, block):
        commands = "".join(re.findall(r"(?m)^\$ (.*\n)", block))
        for part in re.split(r"(?m)^((?:apt|systemctl) .*)\n", commands):
            if part.startswith(("apt ", "systemctl ")):
                self.stand_in_for(part)
            else:
                answer = re.search(r"\b\w{8}T1\b", self.printed)[0] if "Reference: " in part else PASSWORD
                self.printed += self.shell(person, part, typed=f"{answer}\n")

    def follow_the_page(self):
        for instruction, language, written in steps_of(PAGE):
            text = self.on_this_machine(written)
            if language == "toml":
                Block(instruction, text).apply(self.site)
            elif language == "nginx":
                (self.folder / "hansa.conf").write_text(text, encoding="utf-8")
            else:
                self.assertEqual(language, "console")
                self.type_commands(self.customer if "On the customer's computer" in instruction else self.operator, text)

    def get(self, path, **headers):
        """Asks nginx as a browser does that was given the page's host name."""
        trust = ssl.create_default_context(cafile=self.certificate)
        connection = http.client.HTTPSConnection("127.0.0.1", self.https_port, context=trust, timeout=DEADLINE_S)
        self.addCleanup(connection.close)
        connection.request("GET", path, headers={"Host": HOST, **headers})
        return self.enterContext(connection.getresponse())

    def expect_the_front_page_under_its_name_only(self):
        self.assertIn(b"Suzhou Compute", self.get("/v1/front").read())
        self.assertEqual(self.get("/v1/front", Host="other.example.org").status, 421)

    def expect_uploads_websockets_and_streams_to_pass(self):
        token = self.shell(self.customer, "hansa token create --name events").strip()
        events = self.get("/v1/events", Authorization=f"Bearer {token}")
        job = self.shell(self.customer, "head -c 6000000 /dev/urandom > data\n"
                                        "hansa submit --parsable --time 5m --input data --wrap 'sleep 300'").strip()
        try:
            wait_until(lambda: job.encode() in events.readline(), "an event of the job arrives while the stream is open")
            wait_until(lambda: "RUNNING" in self.shell(self.customer, "hansa queue"), "the job runs")
            self.assertEqual(self.shell(self.customer, f"hansa shell {job} wc -c data"), "6000000 data\n")
        finally:
            self.shell(self.operator, f"hansa cancel {job}; hansa wait {job} || true")

    def test_it_leads_from_the_packages_to_a_charge_in_the_companys_statement(self):
        self.follow_the_page()
        self.assertIn("3225 0000 0000 0000 002", self.printed)
        self.assertRegex(self.printed, r"(?s)hello from suzhou\n.*suzhou-1")
        self.expect_the_front_page_under_its_name_only()
        self.expect_uploads_websockets_and_streams_to_pass()
        statement = csv.DictReader(self.shell(self.customer, "hansa org statement --csv").splitlines())
        charge, = (line for line in statement if line["reference"] == "suzhou-1")
        self.assertEqual(charge["currency"], "CNY")
        self.assertGreaterEqual(float(charge["billed_s"]), 2)
        self.assertAlmostEqual(float(charge["amount"]), 0.69 * float(charge["billed_s"]) / 3600, places=5)
        self.assertAlmostEqual(float(charge["balance"]), 500 - float(charge["amount"]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
