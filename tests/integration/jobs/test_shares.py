"""One user takes all that a site gives, of everything at once. Another user and an operator are still served."""
import json
import os
import resource
import socket
import unittest

import support  # noqa: F401
from hanging_folder import with_hanging_folder
from person import USER, AtHome, Person, needs_root
from sites import DEADLINE_S, free_port_pair, wait_until
from web_site import Client

OPEN_FILES = 2048  # of the daemon: fewer than the connections that are tried
# Its own squeue comes after each round, when the daemon has seen the round's waits.
ABANDON_WAITS = """
import os, socket, subprocess
for _ in range(20):
    waits = [socket.socket(socket.AF_UNIX) for _ in range(56)]
    for each in waits:
        each.connect(os.environ["HANSA_SOCKET"])
        each.sendall(f"GET /v1/jobs/{os.environ['SLURM_JOB_ID']}?wait=300 HTTP/1.1\\r\\nHost: h\\r\\n\\r\\n".encode())
    subprocess.run(["squeue"], check=True, stdout=subprocess.DEVNULL)
    for each in waits:
        each.close()
"""


@needs_root
class BesideAGreedyUser(AtHome):
    @classmethod
    def configure(cls):
        cls.port = free_port_pair()
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.home.set("limits", 'chunk_store_bytes_max = "64MiB"\nbundle_bytes_max = "2TiB"')
        cls.home.set("backend", 'run_as = "nobody"')
        cls.hanging = f"{cls.sites.folder}/hanging"
        cls.home.inside = [*with_hanging_folder(cls.hanging), "prlimit", f"--nofile={OPEN_FILES}"]
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)

    def client(self, user, *options):
        return Client(self.port, self.home.hansa("token", "create", "--user", user, *options).stdout.strip())

    def connect(self):
        return self.enterContext(socket.create_connection(("127.0.0.1", self.port), DEADLINE_S))

    def send(self, target, headers="", body=""):
        connection = self.connect()
        head = f"{target} HTTP/1.1\r\nHost: hansa\r\nAuthorization: Bearer {self.greedy.token}\r\n{headers}\r\n"
        connection.sendall((head + body).encode())
        return connection

    def take_all(self, target, headers=""):
        """The status of the first refusal."""
        while (status := int(self.send(target, headers).recv(12, socket.MSG_WAITALL)[9:])) < 400:
            pass
        return status

    def abandon_waits(self):
        body = f"python3 - <<'END' && echo abandoned || echo failed\n{ABANDON_WAITS}END\nsleep 600"
        for job in [self.me.sbatch(body, f"--sites {site}") for site in ("home", "away")]:
            self.addCleanup(self.home.hansa, "cancel", job)
            self.assertEqual(wait_until(lambda: self.home.hansa("logs", job).stdout, "the job is through"), "abandoned\n")

    def send_a_sparse_file(self):
        job = self.me.sbatch("true", "-H --sites away")
        self.me.shell(f"truncate -s 1T sparse; scontrol release {job}")

    def fill_upload_disk(self):
        while (status := self.greedy.ask("/v1/files", os.urandom(4 << 20)).status) == 201:
            pass
        self.assertEqual(status, 429)

    def occupy_the_workers(self):
        script = json.dumps({"script": "#!/bin/sh\n" + "#SBATCH -w n[1-99999]\n" * 300})
        job = json.dumps({"script": "#!/bin/sh\n", "held": True, "folder": {"path": f"{self.hanging}/project"}})
        for target, body in [("scripts", script), ("jobs", job)] * 50:
            self.send(f"POST /v1/{target}", f"Content-Length: {len(body)}\r\n", body)

    def hold_upload_memory(self):
        """Workers give bodies back meanwhile. Taking those in tiny uploads may use up the connections first."""
        for size in (64 << 20, 1 << 20, 16 << 10, 256, 4):
            status = self.take_all("POST /v1/files", f"Content-Length: {size}\r\nExpect: 100-continue\r\n")
            self.assertIn(status, (429,) if size > 256 else (429, 503), size)

    def test_another_user_submits_and_an_operator_sees_the_status(self):
        self.greedy = self.client(USER, "--account", USER)
        self.abandon_waits()
        self.send_a_sparse_file()
        self.fill_upload_disk()
        self.occupy_the_workers()
        self.hold_upload_memory()
        self.assertEqual(self.take_all("GET /v1/events"), 503)
        for _ in range(OPEN_FILES):
            self.connect()

        remote = self.client("bob")
        self.assertEqual(remote.ask("/v1/events").status, 200)
        self.assertEqual(remote.ask("/v1/files", b"x" * (1 << 20)).status, 201)
        job = remote.json("/v1/jobs", remote.json("/v1/scripts", {"script": "#!/bin/sh\n#SBATCH -t 5\n"})["job"])
        self.home.wait_for(job["id"], "COMPLETED")
        local = Person(self.home, "man")
        calls = "sbatch -W -Q -o /dev/null --wrap true > /dev/null && squeue -h -j $SLURM_JOB_ID -o %u"
        for site in ("home", "away"):
            self.assertEqual(local.output(calls, f"--sites {site}"), "man")
        status = self.home.hansa("status")
        self.assertEqual(status.returncode, 0, status.stdout + status.stderr)
        self.assertEqual(self.client("eve", "--role", "operator").ask("/v1/status").status, 200)


if __name__ == "__main__":
    unittest.main()
