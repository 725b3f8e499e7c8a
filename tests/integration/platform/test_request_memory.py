"""Reading or refusing a request takes at most twenty times its size plus 32 MiB."""
import json
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, free_port_pair
from web_site import Client

MIB = 1 << 20
LINES = {"Content-Type": "application/x-ndjson"}


def compact(value):
    return json.dumps(value, separators=(",", ":"))


def jobs(count, **fields):
    return [{"script": "x", **fields}] * count


def lines(values):
    return "\n".join(map(compact, values))


def script(*directives, body=""):
    return compact({"script": "#!/bin/sh\n" + "".join(f"#SBATCH {each}\n" for each in directives) + body})


class RequestMemory(unittest.TestCase):
    def setUp(self):
        self.site = self.enterContext(Federation(home="name=cpu,nodes=1,cpus=2,memory_gb=4")).home
        port = free_port_pair()
        self.site.set("", f'http = "127.0.0.1:{port}"')
        Path(self.site.folder, "policy.toml").write_text("[users]\njobs_max = 10\n", encoding="ascii")
        self.site.start()
        self.user, self.operator = (
            Client(port, self.site.hansa("token", "create", "--user", "ann", "--role", role).stdout.strip())
            for role in ("user", "operator"))

    def of_daemon(self, name):
        return Path(f"/proc/{self.site.process.pid}/{name}").read_text("utf-8")

    def peak(self):
        return int(re.search(r"VmHWM:\s*(\d+)", self.of_daemon("status"))[1]) * 1024

    def check(self, status, target, body, headers=None, client=None):
        """429 is the quota's answer: the whole request was read."""
        with self.subTest(target=target, body=body[:60]):
            self.site.kill()  # memory that an earlier request freed would hide this one's
            self.site.start()
            before = self.peak()
            answer = (client or self.user).ask(target, body, headers=headers)
            self.assertEqual(answer.status, status, answer.body[:300])
            if "libasan" not in self.of_daemon("maps"):
                self.assertLessEqual(self.peak() - before, 20 * len(body) + 32 * MIB)

    def test_json_that_is_deep_dense_or_malformed(self):
        for target in ("/v1/jobs", "/v1/scripts", "/v1/chunks/missing"):
            self.check(400, target, "[" * 4 * MIB)
        for body in ("[" + "{}," * 2 * MIB + "0]", "[[" + "0," * MIB + "0]]", "\n" * 8 * MIB + "x", '"' + "x" * 8 * MIB):
            self.check(400, "/v1/jobs", body)
        deep = '{"job":' + "[" * 500_000 + "]" * 500_000 + "}"
        self.check(400, "/v1/policy/test", deep, client=self.operator)
        tables = "".join(f"k{number}{'.a' * 20}=1\n" for number in range(20_000))
        self.check(400, "/v1/policy/test", compact({"policy": tables}), client=self.operator)

    def test_jobs_that_are_short_to_write_and_large_to_keep(self):
        self.check(400, "/v1/jobs", lines(jobs(1000, array="1-100000")), LINES)
        self.check(400, "/v1/jobs", compact({"jobs": jobs(1000, array="1-100000")}))
        self.check(429, "/v1/jobs", lines(jobs(60, array="1-100000")), LINES)
        self.check(400, "/v1/jobs", lines(jobs(4000, passed_through={"constraint": "a&" * 500 + "a"})), LINES)

    def test_as_many_jobs_as_a_request_may_have_are_read(self):
        many = jobs(20_000, name="a", held=True, resources={"nodes": 1, "time_limit_s": 60}, environment={"A": "1"})
        self.check(429, "/v1/jobs", compact({"jobs": many}))
        self.check(429, "/v1/jobs", lines(jobs(20_000)), LINES)

    def test_an_operator_can_allow_more(self):
        self.site.set("limits", 'request_memory_bytes = "128MiB"')
        self.site.kill()
        self.site.start()
        self.assertEqual(self.user.ask("/v1/jobs", lines(jobs(100, array="1-100000")), headers=LINES).status, 429)

    def test_scripts(self):
        self.check(200, "/v1/scripts", script(*["-w n[1-99999] -a 1-999999"] * 900))
        self.check(200, "/v1/scripts", script(f"-w {'n' * 240}[1-99999]"))
        self.check(200, "/v1/scripts", script(f"-w {'n' * 55}[1-99999] -n 99998 -a 1-999999 -d 1?" + "1," * 16_000))
        self.check(400, "/v1/scripts", script("-J " + "n" * 16_000, "-o " + "%x" * 8000))
        self.check(400, "/v1/scripts", script("-d " + "1," * 900_000))
        self.check(200, "/v1/scripts", script(body="srun x\n" + "a\n" * 1_000_000))


if __name__ == "__main__":
    unittest.main()
