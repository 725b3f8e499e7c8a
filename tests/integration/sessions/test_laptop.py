"""`python -m hansa` on a computer without the command: it signs in over TLS, and reaches a job at another site."""
import os
import random
import socket
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from fixtures import DEADLINE_S, PROGRAMS, Federation, wait_until
from entering import answer_of, read_until
from person import needs_root
from sites import free_ports

CLIENT = Path(__file__).resolve().parents[3] / "src/python"
sys.path.insert(0, str(CLIENT))
from hansa import _ssh  # noqa: E402
from hansa._address import Address  # noqa: E402

PASSWORD = "三只 blind mice"
# Answers with all that it was sent, once that has ended.
ECHO = """import os, socketserver
class Echo(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(self.rfile.read())
socketserver.ThreadingUnixStreamServer(os.environ["HANSA_PORT_WEB_SOCKET"], Echo).serve_forever(print("ready", flush=True))"""


@needs_root
class Laptop(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(**dict.fromkeys(("hub", "far"), "name=cpu,nodes=1,cpus=4,memory_gb=8")))
        hub, port = cls.sites.hub, free_ports(1)
        cls.url, cls.pem = f"https://127.0.0.1:{port}", f"{hub.folder}/site.pem"
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=hub -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out site.pem",
                       shell=True, cwd=hub.folder, check=True, capture_output=True)
        hub.set("", f'http = "127.0.0.1:{port}"\ntls_certificate = "{cls.pem}"\ntls_key = "{hub.folder}/tls.key"')
        hub.set("platform", "enabled = true")
        cls.sites.start()
        cls.token = hub.hansa("token", "create", "--user", "mei", check=True).stdout.strip()

    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="Mei Li 100% ")))
        self.variables = dict(PATH="/usr/bin:/bin", HOME=str(self.home), PYTHONPATH=str(CLIENT), HANSA_CA_FILE=self.pem, PYTHONDONTWRITEBYTECODE="1")

    def call(self, *words, stdin=b"", code=0, **variables):
        done = subprocess.run(words, input=stdin, env=self.variables | variables, cwd=self.home, capture_output=True, timeout=DEADLINE_S)
        said = (done.stdout + done.stderr).decode()
        self.assertEqual(done.returncode, code, said)
        self.assertNotIn("Traceback", said)
        return said

    def hansa(self, *words, **options):
        return self.call(sys.executable, "-m", "hansa", *words, **options)

    def sign_in(self):
        self.hansa("login", self.url, "--with-token", stdin=self.token.encode())

    def running(self, *command):
        job = self.call(f"{PROGRAMS}/hansa", "submit", "--parsable", "--time", "5m", "--sites", "far", "--port", "web", "--", *command).strip()
        self.addCleanup(self.sites.hub.hansa, "cancel", job)
        wait_until(lambda: "ready" in self.sites.hub.hansa("logs", job).stdout, f"{job} runs")
        return job

    def forwarding(self, job, ports):
        process = self.enterContext(subprocess.Popen([sys.executable, "-m", "hansa", "forward", job, ports], env=self.variables, bufsize=0,
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process, ("127.0.0.1", int(read_until(process.stdout, "\n").strip("/\n").rpartition(":")[2]))

    def test_a_link_and_a_password_sign_in_and_the_command_shares_the_sign_in(self):
        invitation = self.sites.hub.hansa("org", "invite", "Ana", check=True).stdout
        self.assertIn("as Ana", self.hansa("login", f"{self.url}/#/join/{invitation.split('#/join/')[1].split()[0]}"))
        self.call(f"{PROGRAMS}/hansa", "login", "--set-password", "--email", "ana@example.org", stdin=PASSWORD.encode())
        self.assertIn("signed out", self.hansa("logout"))
        self.assertIn("not signed in", self.hansa("forward", "hub-1", "80", code=2))
        self.hansa("login", self.url, "--email", "ana@example.org", stdin=b"another password", code=1)
        for saved in (f"{PASSWORD}\r\n".encode("utf-16"), f"{PASSWORD}\r\n".encode("utf-8-sig")):
            self.assertIn("as Ana", self.hansa("login", self.url, "--email", "ana@example.org", stdin=saved))
        logins = self.home / ".config/hansa/logins"
        self.assertEqual((logins.stat().st_mode & 0o777, len(logins.read_text().splitlines())), (0o600, 1))

    def test_a_port_carries_many_connections_at_once_and_ends_with_its_job(self):
        def echoed(content):
            with socket.create_connection(address, DEADLINE_S) as connection, connection.makefile("rb") as answer:
                connection.sendall(content)
                connection.shutdown(socket.SHUT_WR)
                return answer.read() == content

        self.sign_in()
        job = self.running("python3", "-c", ECHO)
        process, address = self.forwarding(job, "web")
        with ThreadPoolExecutor(8) as pool:
            self.assertTrue(all(pool.map(echoed, [random.Random(size).randbytes(size) for size in (0, 124, 125, 65_535, 5 << 20) * 3])))
        with socket.create_connection(address, DEADLINE_S) as cut:
            self.assertTrue(echoed(b"after the one that will be cut"))
            self.sites.far.kill()
            self.assertRaises(ConnectionResetError, cut.recv, 1)
        self.sites.far.start()
        self.sites.hub.sees(self.sites.far)
        self.sites.hub.hansa("cancel", job)
        self.assertEqual(process.wait(DEADLINE_S), 1)
        self.assertNotIn(b"Traceback", process.stderr.read())

    def test_a_forward_names_what_is_wrong_and_serves_no_other_user(self):
        self.sign_in()
        job = self.running("python3", "-c", ECHO)
        self.assertIn("no port named board", self.hansa("forward", job, "board", code=1))
        self.assertIn("has no job", self.hansa("forward", "hub-999", "80", code=1))
        self.assertIn("up to 65535", self.hansa("forward", job, "70000", code=2))
        self.assertIn("HANSA_CA_FILE", self.hansa("forward", job, "web", code=1, HANSA_CA_FILE=""))
        process, address = self.forwarding(job, "0:6006")
        self.assertIsNone(answer_of(address))
        read_until(process.stderr, "no process of the job listens on port 6006")
        subprocess.run(["bash", "-c", f"cat < /dev/tcp/127.0.0.1/{address[1]}"], user="nobody", cwd="/", capture_output=True, timeout=DEADLINE_S)
        read_until(process.stderr, "another user")

    def test_an_editor_reaches_each_new_job_by_one_name_without_the_shells_variables(self):
        self.sign_in()
        config = self.home / "config"
        config.write_bytes(b"\xef\xbb\xbfServerAliveInterval 7\r\nHost *\r\n  User other\r\n  ProxyCommand false\r\n")
        (self.home / "json.py").write_text("raise SystemExit('a file of the project was imported')")
        (self.home / "data").write_bytes(random.Random(1).randbytes(3 << 20))
        ssh = ["env", "-i", "PYTHONDONTWRITEBYTECODE=1", "/usr/bin/ssh", "-F", config]
        for _ in range(2):
            job = self.running("sh", "-c", "echo ready; sleep 290")
            self.call(sys.executable, CLIENT / "hansa", "ssh-config", job, "--name", "lab", "--write", config)
            self.assertEqual(self.call(*ssh, "-T", "lab", stdin=b"echo $HANSA_JOB_ID; exit 3", code=3), f"{job}\n")
        self.call("sh", "-ec", "scp -F config data lab:; scp -F config lab:data back; cmp data back")
        self.assertEqual(config.read_text().count("Host lab"), 1)
        self.assertIn("serveraliveinterval 7", self.call(*ssh, "-G", "elsewhere"))
        self.assertNotIn(self.token, config.read_text())

    def test_a_configuration_that_powershell_saved_is_left_alone(self):
        config = self.home / "config"
        config.write_text("Host a\n", "utf-16")
        self.assertRaisesRegex(Exception, "UTF-16", _ssh.write_entry, config, "lab", "Host lab\n")
        self.assertEqual(config.read_text("utf-16"), "Host a\n")

    def test_on_windows_only_paths_with_spaces_are_quoted_and_none_has_a_backslash(self):
        with mock.patch.multiple(sys, platform="win32", executable=r"C:\Program Files\Python\python.exe"), mock.patch.dict(os.environ, HANSA_CA_FILE=""):
            command = _ssh.proxy_command(Address(url="https://hub.example"), "hub-7")
        self.assertRegex(command, r'^"C:/Program Files/Python/python.exe" .* --site https://hub.example .* hub-7$')


if __name__ == "__main__":
    unittest.main()
