"""The manual, the command and the Python client, as a site serves them to anybody."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite, refusal
from nginx import NGINX, start_nginx
from person import needs_root
from sites import DEADLINE_S, PROGRAMS, Federation, free_ports
from web_site import Client


class Manual(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=1"}

    def test_it_has_the_security_policy_of_the_page(self):
        page, manual = (Client(self.port).ask(path) for path in ("/", "/manual/users/python.html"))
        self.assertIn(b"import hansa", manual.body)
        self.assertEqual(manual.headers["Content-Security-Policy"], page.headers["Content-Security-Policy"])

    def test_no_other_file_is_served(self):
        for path in ("/manual/absent.html", "/manual/../../hansa", "/downloads/%2e%2e%2f%2e%2e/hansa", "/manual/" + "a" * 5000):
            self.assertEqual(refusal(Client(self.port).ask(path)), (404, "public_file_not_found"), path)

    @unittest.skipUnless(shutil.which("chromium") and NGINX, "needs chromium and nginx")
    def test_it_is_browsed_and_searched_in_both_languages_behind_a_proxy(self):
        world = dict(proxy=start_nginx(self, free_ports(1)), build=str(Path(PROGRAMS).parent), programs=str(PROGRAMS),
                     chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("manual.mjs")], env=dict(os.environ, WORLD=json.dumps(world)), check=True)


class DownloadsOverTls(unittest.TestCase):
    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        sites, port = self.enterContext(Federation(home="name=cpu,nodes=1,cpus=2,memory_gb=4")), free_ports(1)
        pem, key = f"{sites.home.folder}/site.pem", f"{sites.home.folder}/tls.key"
        self.variables = dict(PATH=os.environ["PATH"], HOME=self.folder, HANSA_URL=f"https://127.0.0.1:{port}", HANSA_CA_FILE="site.pem")
        self.shell("openssl req -x509 -newkey ed25519 -nodes -subj /CN=home -addext subjectAltName=IP:127.0.0.1 "
                   f"-keyout {key} -out {pem} && cp {pem} .")
        sites.home.set("", f'http = "127.0.0.1:{port}"\ntls_certificate = "{pem}"\ntls_key = "{key}"')
        sites.start()
        self.variables["HANSA_TOKEN"] = sites.home.hansa("token", "create", "--user", "ana").stdout.strip()

    def shell(self, line):
        done = subprocess.run(line, shell=True, cwd=self.folder, env=self.variables, text=True, capture_output=True,
                              timeout=DEADLINE_S)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    @needs_root
    def test_the_command_runs_a_job_from_a_machine_without_any_library(self):
        self.shell("curl -fsS --cacert site.pem $HANSA_URL/downloads/hansa.tar.gz | tar -xz")
        hansa = "bwrap --bind . / --ro-bind /proc /proc --dev /dev --chdir / /hansa/bin/hansa"
        job = self.shell(f"{hansa} submit --parsable --wait --export NONE --wrap 'echo hello'").strip()
        self.assertEqual(self.shell(f"{hansa} logs --follow {job}"), "hello\n")

    def test_pip_installs_the_client_which_checks_the_certificate(self):
        self.shell(f"{sys.executable} -m pip install --no-index --cert site.pem -f $HANSA_URL/downloads/ -t . hansa")
        python = f"""{sys.executable} -Sc 'import hansa; print(*hansa.Site().submit("echo hello").follow(), end="")'"""
        self.assertEqual(self.shell(python), "hello\n")
        self.assertIn("[tls_not_trusted]", self.shell(f"! HANSA_CA_FILE= {python} 2>&1"))


if __name__ == "__main__":
    unittest.main()
