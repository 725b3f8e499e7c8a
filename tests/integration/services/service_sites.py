"""A platform that sells the machines of two other owners, and a company's customers."""
import http.client
import json
import subprocess
import sys
import threading
from pathlib import Path
from urllib.parse import urlsplit

sys.path.append(str(Path(__file__).resolve().parents[1] / "support"))
from companies import PlatformSite  # noqa: E402
from sites import DEADLINE_S, wait_until  # noqa: E402

SERVER = "#!/usr/bin/python3\n" + Path(__file__).with_name("server.py").read_text(encoding="utf-8")


def start_nginx(test, folder, server):
    """With that text as its one server block, until the test's class ends."""
    paths = "".join(f"{kind}_temp_path {folder};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(f"daemon off; master_process off; pid {folder}/nginx.pid; events {{}} "
                                       f"http {{ access_log off; {paths} server {{ {server} }} }}", encoding="utf-8")
    nginx = subprocess.Popen(["/usr/sbin/nginx", "-e", folder / "nginx.log", "-c", folder / "nginx.conf"])
    test.addClassCleanup(nginx.wait)
    test.addClassCleanup(nginx.terminate)


class Customer:
    def __init__(self, address, key):
        self.address, self.key = urlsplit(address), key

    def begin(self, path, body=None, **headers):
        connection = http.client.HTTPConnection(self.address.netloc, timeout=DEADLINE_S)
        connection.request("POST" if body else "GET", self.address.path + path, body,
                           {"Authorization": f"Bearer {self.key}", **headers})
        return connection

    def ask(self, path="/", body=None, **headers):
        """The response, with its JSON as `value`."""
        connection = self.begin(path, body, **headers)
        try:
            response = connection.getresponse()
            response.value = json.loads(response.read())
            return response
        finally:
            connection.close()

    def ask_slowly(self):
        response = self.ask("/slow")
        assert response.status == 200, response.value


class Load:
    """Some customers ask all the time, within a `with`."""

    def __init__(self, request, threads=3):
        """`request` raises an exception when it fails."""
        self.answers, self.failures = [], []
        self.ends = threading.Event()
        self.threads = [threading.Thread(target=self.ask, args=(request,)) for _ in range(threads)]

    def ask(self, request):
        while not self.ends.is_set():
            try:
                self.answers.append(request())
            except Exception as error:
                self.failures.append(error)

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.ends.set()
        for thread in self.threads:
            thread.join()


class ServiceSites(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=1,price=9",
             "taihu": "name=cpu,nodes=1,cpus=16,memory_gb=32,price=0.5",
             "kunshan": "name=cpu,nodes=1,cpus=16,memory_gb=32,price=1"}

    @classmethod
    def configure(cls):
        cls.script = Path(cls.sites.folder, "server.py")
        cls.script.write_text(SERVER, encoding="utf-8")
        cls.mails = Path(cls.sites.folder, "mail.sent")
        cls.mails.touch()
        mailer = cls.mails.with_suffix("")
        mailer.write_text('#!/bin/sh\ncat >> "$0.sent"\n')
        mailer.chmod(0o755)
        cls.home.set("", f'mailer = "{mailer}"')

    @staticmethod
    def lend(site):
        with Path(site.folder, "policy.toml").open("a", encoding="utf-8") as policy:
            policy.write('\n[[lend]]\nnotice = "10m"\nleast_run = "0s"\nprice_factor = 0.5\n')

    @classmethod
    def paying(cls, name, balance=10_000):
        founder = cls.company(name)
        cls.operator.json(f"/v1/organisations/{founder.org}/top-ups", {"amount": str(balance), "reference": name})
        return founder

    def submit(self, person, name, *options, arguments=("1",)):
        done = person.hansa("submit", "--serve", name, "--health", "/health", "--exclude", "wujiang", *options,
                            str(self.script), *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.addCleanup(person.hansa, "services", "stop", name)
        return done

    def service(self, person, name):
        return next(each for each in person.json("/v1/services")["services"] if each["name"] == name)

    def settled(self, person, name):
        """Once it has just the replicas that it should have, all ready."""
        def look():
            service = self.service(person, name)
            states = [replica["state"] for replica in service["replicas"]]
            return states == ["ready"] * service["replicas_wanted"] and not service["is_updating"] and service
        return wait_until(look, f"{name} has its replicas")

    def customer(self, person, name):
        made = person.hansa("token", "create", "--service", name)
        self.assertEqual(made.returncode, 0, made.stderr)
        return Customer(self.service(person, name)["address"], made.stdout.strip())

    def serving(self, person, name, *options):
        self.submit(person, name, *options)
        self.settled(person, name)
        return self.customer(person, name)
