"""A greedy company beside a modest one of the same platform, whose small job must end.

tests/unit/base/os/shared_resources_test.cpp tells this story for every row of the table of shared resources. Here real
daemons show that work is counted for the right company.
"""
import random
import socket
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite
from sites import wait_until

RANDOM = random.Random(72)


class TwoCompanies(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=8", "taihu": "name=cpu,nodes=1,cpus=16,memory_gb=16"}

    def setUp(self):
        self.greedy, self.modest = (self.company(f"{name} {self.id()[-30:]}") for name in ("Greedy", "Modest"))
        self.addCleanup(self.home.hansa, "cancel", "--user", f"org:{self.greedy.org}")

    def command(self, who, *words):
        done = who.hansa(*words, cwd=self.sites.witness)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def start(self, who, line, *options):
        return self.command(who, "submit", "--parsable", "--sites", "taihu", "--time", "10m", *options, "--wrap", line)

    def folder_with(self, size):
        folder = tempfile.mkdtemp(dir=self.sites.folder)
        Path(folder, "data").write_bytes(RANDOM.randbytes(size))
        return folder

    def add_datasets(self, who, count, size):
        names = [f"set{i}" for i in range(count)]
        for name in names:
            self.command(who, "dataset", "add", name, self.folder_with(size))
        return names

    def ends_first(self, modest_job, greedy_jobs):
        self.command(self.modest, "wait", modest_job)
        self.assertFalse([job for job in greedy_jobs if self.home.job(job)["outputs_home"]])


class OnAThinLink(TwoCompanies):
    """The greedy company's transfers would take many minutes."""

    @classmethod
    def configure(cls):
        for site in cls.sites.sites.values():
            site.write_policy("[bandwidth]\nmbit_s = 2\n")

    def transfers(self):
        """The volumes that the host is receiving."""
        entries = Path(self.sites.taihu.folder, "state/cache").glob("*/chunks")
        return sum(len(list(each.glob("*"))) > 0 for each in entries)

    def test_data_sets_on_their_way_to_a_host(self):
        jobs = [self.start(self.greedy.invite(name), "true", "--dataset", name) for name in self.add_datasets(self.greedy, 4, 24 << 20)]
        wait_until(lambda: self.transfers() >= 3, "three transfers have begun")
        self.ends_first(self.start(self.modest, "true", "--dataset", *self.add_datasets(self.modest, 1, 2)), jobs)

    def test_inputs_on_their_way_to_a_host(self):
        jobs = [self.start(self.greedy, "true", "--workdir", self.folder_with(12 << 20)) for _ in range(6)]
        self.ends_first(self.start(self.modest, "true", "--workdir", self.folder_with(2)), jobs)

    def test_results_and_output_data_sets_on_their_way_home(self):
        def makes(who, size, name):
            return self.start(who, f"mkdir out; head -c {size} /dev/urandom | tee result > out/file", "--output", "result",
                              "--output-dataset", f"{name}=out")

        jobs = [makes(self.greedy, "12M", f"made{i}") for i in range(4)]
        for job in jobs:
            wait_until(lambda job=job: self.home.job(job)["ended"], "it has ended")
        self.ends_first(makes(self.modest, "2", "made"), jobs)

    def test_logs_that_many_follow(self):
        loud = self.start(self.greedy, "head -c 8M /dev/urandom; sleep 600")
        wait_until(lambda: self.greedy.ask(f"/v1/jobs/{loud}/logs?offset={(8 << 20) - 1}").body, "it has written its log")
        quiet = self.start(self.modest, "echo small; sleep 600")
        self.addCleanup(self.modest.hansa, "cancel", quiet)
        wait_until(lambda: b"small" in self.modest.ask(f"/v1/jobs/{quiet}/logs").body, "it has written its log")
        request = f"GET /v1/jobs/{loud}/logs?wait=30 HTTP/1.1\r\nHost: hansa\r\nAuthorization: Bearer {self.greedy.token}\r\n\r\n"
        followers = [self.enterContext(socket.create_connection(("127.0.0.1", self.port))) for _ in range(40)]
        for follower in followers:
            follower.sendall(request.encode())
        self.assertIn("small", self.command(self.modest, "logs", quiet))
        self.assertEqual({follower.recv(12) for follower in followers}, {b"HTTP/1.1 200"})

    def test_copies_of_data_sets(self):
        names = self.add_datasets(self.greedy, 17, 2 << 20)
        self.assertIn(409, [self.greedy.ask(f"/v1/datasets/{name}/copy", {"site": "taihu"}).status for name in names])
        self.command(self.modest, "dataset", "copy", *self.add_datasets(self.modest, 1, 2), "taihu")
        self.operator.json(f"/v1/organisations/{self.greedy.org}/suspend", {})

    def test_workspaces_on_their_way_home(self):
        jobs = [self.start(self.greedy, "head -c 24M /dev/urandom > ~/large", "--workspace", f"w{i}") for i in range(5)]
        for job in jobs:
            wait_until(lambda job=job: self.home.job(job)["ended"], "it has ended")
        self.ends_first(self.start(self.modest, "echo small > ~/file", "--workspace", "lab"), jobs)


class OnAFastLink(TwoCompanies):
    @classmethod
    def configure(cls):
        cls.home.set("limits", "port_connections_max = 1024")  # also of streams that have not said what they are for

    def test_sparse_files_are_saved_or_refused_without_being_read(self):
        lines = ["truncate -s 200G ~/a"] * 3 + ["for i in 1 2 3 4 5 6; do truncate -s 200G ~/$i; done"]
        jobs = [self.start(self.greedy, line, "--workspace", f"w{i}") for i, line in enumerate(lines)]
        self.command(self.modest, "wait", self.start(self.modest, "echo small > ~/file", "--workspace", "lab"))
        self.assertEqual([self.greedy.hansa("wait", job).returncode for job in jobs], [0, 0, 0, 74])

    def test_a_sparse_file_stays_sparse_at_the_next_start(self):
        self.command(self.greedy, "wait", self.start(self.greedy, "echo a > ~/f; truncate -s 64M ~/f; echo b >> ~/f", "--workspace", "holes"))
        job = self.start(self.greedy, "du -k ~/f | cut -f1; stat -c %s ~/f; tr -d '\\0' < ~/f", "--workspace", "holes")
        used, *rest = self.greedy.log_of(job).split()[-4:]
        self.assertEqual(rest, [str((64 << 20) + 2), "a", "b"])
        self.assertLess(int(used), 1024)

    def test_streams_of_many_colleagues(self):
        colleagues = [self.greedy.invite(f"Colleague {i}") for i in range(4)]
        jobs = [self.start(each, "sleep 600") for each in (*colleagues, self.modest)]
        for job in jobs:
            self.home.wait_for(job, "RUNNING")
        for colleague, job in zip(colleagues, jobs):
            request = (f"GET /v1/jobs/{job}/stream HTTP/1.1\r\nHost: hansa\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                       f"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nAuthorization: Bearer {colleague.token}\r\n\r\n")
            for _ in range(128):
                held = self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
                held.sendall(request.encode())
                held.recv(100)
        self.assertEqual(colleagues[-1].hansa("shell", jobs[-2], "true").returncode, 75)
        self.assertEqual(self.command(self.modest, "shell", jobs[-1], "echo", "in"), "in")
        self.command(self.modest, "cancel", jobs[-1])


class Stopped(TwoCompanies):
    @classmethod
    def configure(cls):
        cls.home.write_policy("[bandwidth]\nmbit_s = 40\n")

    def is_receiving(self):
        return "/files/data" in subprocess.getoutput(f"ls -l /proc/{self.sites.taihu.process.pid}/fd")

    def test_a_suspension_ends_a_copy_under_way(self):
        name, = self.add_datasets(self.greedy, 1, 100 << 20)
        copy = f"/v1/datasets/{name}/copy"
        self.greedy.json(copy, {"site": "taihu"})
        wait_until(self.is_receiving, "the copy has begun")
        self.operator.json(f"/v1/organisations/{self.greedy.org}/suspend", {})
        wait_until(lambda: not self.is_receiving(), "the host gives the copy up")


if __name__ == "__main__":
    unittest.main()
