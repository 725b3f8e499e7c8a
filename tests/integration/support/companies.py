"""A platform with companies: wujiang serves the page, and taihu belongs to another owner."""
import json
import os
import subprocess
import unittest

from sites import DEADLINE_S, PROGRAMS, Federation, free_port_pair, wait_until
from web_site import Client


class Member(Client):
    """A person who is signed in to the platform."""

    @classmethod
    def by_link(cls, port, link):
        return cls(port, Client(port).json("/v1/sign-in/link", {"secret": link["secret"]})["token"])

    @property
    def me(self):
        return self.json("/v1/me")

    @property
    def org(self):
        return self.me["organisation"]["id"]

    def invite(self, name, role="member"):
        return self.by_link(self.port, self.json(f"/v1/organisations/{self.org}/invitations", {"name": name, "role": role}))

    def hansa(self, *words, **options):
        variables = dict(os.environ, HANSA_URL=f"http://127.0.0.1:{self.port}", HANSA_TOKEN=self.token, HANSA_SOCKET="")
        return subprocess.run([f"{PROGRAMS}/hansa", *words], env=variables, text=True, capture_output=True,
                              timeout=DEADLINE_S, **options)

    def log_of(self, job):
        """Once it has ended."""
        wait_until(lambda: self.json(f"/v1/jobs/{job}?wait=10")["ended"], f"{job} ends")
        return self.hansa("logs", "--follow", job).stdout


def refusal(answer):
    return answer.status, json.loads(answer.body).get("code")


def until_stored(member, target, body):
    """The last answer."""
    while json.loads((answer := member.ask(target, body)).body).get("state") == "storing":
        pass
    return answer


def upload_image(member, name, content):
    piece = {"path": "image.tar", "size": len(content), "length": len(content)}
    member.ask(f"/v1/uploads/{name}/pieces?selection=a", json.dumps([piece]).encode() + b"\n" + content, "PUT")
    return until_stored(member, "/v1/images", {"name": name, "upload": name, "selection": "a"})


class PlatformSite(unittest.TestCase):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8", "taihu": "name=cpu,nodes=1,cpus=4,memory_gb=8"}

    @classmethod
    def configure(cls):
        """For further settings, before the sites start."""

    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(**cls.pools)
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.wujiang
        cls.port = free_port_pair()
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.home.set("platform", "enabled = true")
        for site in cls.sites.sites.values():
            site.set("billing", 'currency = "CNY"')
        cls.configure()
        cls.sites.start()
        cls.operator = cls.local("chief", "operator")

    @classmethod
    def local(cls, name, role="user"):
        return Client(cls.port, cls.home.hansa("token", "create", "--user", name, "--role", role).stdout.strip())

    @classmethod
    def newcomer(cls, name="Ana"):
        return Member.by_link(cls.port, cls.operator.json("/v1/invitations", {"name": name}))

    @classmethod
    def company(cls, name):
        """The administrator of a new, approved organisation."""
        founder = cls.newcomer()
        made = founder.json("/v1/organisations", {"name": name, "contact": "office@example.org"})
        cls.operator.json(f"/v1/organisations/{made['id']}/approve", {})
        return founder
