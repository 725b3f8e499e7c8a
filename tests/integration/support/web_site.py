"""Two sites, one of which serves its page and its API on a port."""
import http.client
import json
import os
import subprocess
import unittest
from urllib.parse import urlsplit

from sites import DEADLINE_S, PROGRAMS, Federation, free_port_pair


class Client:
    def __init__(self, port, token=""):
        self.port, self.token = port, token

    def ask(self, target, body=None, method=None, headers=None):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=DEADLINE_S)
        connection.request(method or ("GET" if body is None else "POST"), target,
                           json.dumps(body) if isinstance(body, dict) else body,
                           {"Authorization": f"Bearer {self.token}", **(headers or {})})
        answer = connection.getresponse()
        answer.body = None if target.startswith("/v1/events") else answer.read()
        connection.close()
        return answer

    def json(self, target, body=None):
        answer = self.ask(target, body)
        assert answer.status < 300, (target, answer.body)
        return json.loads(answer.body)

    def submit(self, command="true", **fields):
        return self.json("/v1/jobs", {"script": f"#!/bin/sh\n{command}\n", **fields})["id"]

    def session(self):
        return Client(self.port, self.json("/v1/sessions", {})["token"])


class WebSite(unittest.TestCase):
    home_pool = "name=cpu,nodes=1,cpus=4,memory_gb=8,price=0.1,watts=10"

    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(
            wujiang=cls.home_pool,
            taihu=["name=gpu,model=nvidia-a100,nodes=1,accelerators=8,cpus=8,memory_gb=64,tflops=312,price=6.8,watts=400",
                   "name=cpu,nodes=1,cpus=2,memory_gb=4,price=0.25,watts=10"])
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.wujiang
        cls.port = free_port_pair()
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"\ntitle = "吴江"')
        cls.sites.taihu.set("", 'title = "太湖 智算"')
        for site, carbon in ((cls.home, 600), (cls.sites.taihu, 100)):
            site.set("billing", f'currency = "CNY"\ncarbon_g_per_kwh = {carbon}')
        cls.configure()
        cls.sites.start()

    @classmethod
    def configure(cls):
        pass

    def user(self, name, role="user"):
        made = self.home.hansa("token", "create", "--user", name, "--role", role)
        return Client(self.port, made.stdout.strip())

    def hansa_web(self):
        """The address that it prints."""
        relay = self.enterContext(subprocess.Popen(
            [f"{PROGRAMS}/hansa", "web", "--no-open"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
            env=dict(os.environ, HANSA_SOCKET=f"{self.home.folder}/hansa.sock")))
        self.addCleanup(relay.terminate)
        return urlsplit(relay.stdout.readline().strip())
