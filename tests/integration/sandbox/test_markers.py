"""Three users and two hosts call every route with each other's ids, names and hashes, and learn nothing.

Each user's jobs hold a marker in script, environment, comment, input, log, result and workspace. No answer to another caller has
it, and a question about these jobs is answered like one about jobs that never existed. HANSA_TEST_SEED chooses markers,
names, hosts and the order of the calls.
"""
import json
import os
import random
import re
import unittest
from pathlib import Path

import support  # noqa: F401
import api_calls
from companies import Member
from person import Person, needs_root
from sites import Federation, free_port_pair

SEED = int(os.environ.get("HANSA_TEST_SEED", "1"))
PATHS = json.loads((Path(__file__).resolve().parents[3] / "docs/api/openapi.json").read_text(encoding="utf-8"))["paths"]
ROUTES = [(method.upper(), path) for path, item in PATHS.items() for method in item if method != "parameters"]
QUERIES = {"signal": "?signal=9&to=all", "content": "?slice=0,99,result", "events": "?after=0"}
HELD = {"script": "#!/bin/sh\n", "held": True}


def request(method, target, body=None):
    query = QUERIES.get(target.rpartition("/")[2], "")
    return {"method": method, "target": target + query, "body": json.dumps(body) if isinstance(body, dict) else body}


def program(requests):
    source = Path(api_calls.__file__).read_text(encoding="utf-8")
    return f"#!/usr/bin/python3\n{source}\nimport json\nprint(json.dumps(call_all({requests!r})))\n"


class Caller:
    def __init__(self, name, call_all):
        self.name, self.call_all = name, call_all

    def json(self, *words):
        [(status, body)] = self.call_all([request(*words)])
        assert status < 300, (self.name, words, body)
        return json.loads(body)

    def job_at(self, host):
        """Calls through the socket of a job of this user, as its host can."""
        def call_all(requests):
            job = self.json("POST", "/v1/jobs", {"script": program(requests), "placement": {"sites": [host]}})["id"]
            self.json("GET", f"/v1/jobs/{job}?wait=170")
            return self.json("GET", f"/v1/jobs/{job}/download?path=.hansa/stdout")
        return Caller(f"a job of {self.name} at {host}", call_all)


class Belongings:
    """What others may know or guess of a user's jobs. Until submit() they are jobs that never existed."""

    def __init__(self, dice):
        self.marker, self.name, self.key = (dice.randbytes(12).hex() for _ in range(3))
        self.ended, self.running, self.array = dice.sample(range(50_000, 60_000), 3)
        self.hashes = [dice.randbytes(32).hex() for _ in range(2)]

    def submit(self, owner, home, host):
        file = owner.json("POST", "/v1/files", self.marker + "i")
        job = {"name": self.name, "environment": {"MARK": self.marker}, "passed_through": {"comment": self.marker},
               "inputs": {"entries": [{"path": "input", **file}]}, "outputs": ["result"], "placement": {"sites": ["home"]}}
        script = f"#!/bin/sh\necho {self.marker} | tee result\n"
        forms = [{"script": script + "cp result ~/file\n", "idempotency_key": self.key, "workspace": self.name},
                 {"script": script + "exec sleep 600\n", "placement": {"sites": [host]}},
                 {"script": script + "exec sleep 600\n", "array": "1-3%1"}]
        self.ended, self.running, self.array = (owner.json("POST", "/v1/jobs", job | form)["number"] for form in forms)
        for name, state in ((self.ended, "COMPLETED"), (self.running, "RUNNING"), (f"{self.array}_1", "RUNNING")):
            home.wait_for(str(name), state)
        entries = owner.json("GET", f"/v1/jobs/{self.ended}/outputs")["entries"]
        self.hashes = file["chunks"] + next(entry["chunks"] for entry in entries if entry["path"] == "result")
        return self

    def questions(self):
        tasks = [f"{self.array}_{task}" for task in (1, 2, 9)]  # one runs, one waits, one is none
        for job in (f"home-{each}" for each in (self.ended, self.running, self.array, self.array * 10**7 + 1, *tasks)):
            for method, path in ROUTES:
                if "{job}" in path:
                    body = {"name": "taken"} if path.endswith("update") else None
                    yield request(method, path.format(job=job, hash=self.hashes[1], port="web"), body)
            yield request("GET", f"/v1/jobs/{job}/stream") | {"websocket": True}
            yield request("POST", f"/v1/jobs/{job}/ports/6006/ticket")
            yield request("POST", "/v1/jobs/actions", {"act": "cancel", "jobs": [job]})
            for query in ("", f"?name={self.name}"):
                yield request("POST", "/v1/jobs/cancel" + query, {"jobs": [job]})
            yield request("GET", f"/v1/jobs?history=all&fields=all&job={job}")
            for query in ("", "?test_only=1"):
                yield request("POST", "/v1/jobs" + query, HELD | {"dependencies": [{"kind": "afterok", "job": job}]})
        for query in (f"name={self.name}", f"search={self.name[:9]}", f"number={self.array}&arrays=fold"):
            yield request("GET", f"/v1/jobs?history=all&{query}")
        for target in (f"workspaces/{self.name}/files", f"workspaces/{self.name}/content?path=file", f"workspaces/{self.name}/archive"):
            yield request("GET", f"/v1/{target}")
        for target in (f"workspaces/{self.name}/save", f"datasets/taken/folder?workspace={self.name}"):
            yield request("POST", f"/v1/{target}")
        yield request("POST", "/v1/jobs", HELD | {"workspace_copy": self.name})
        for chunk in self.hashes:
            entry = {"path": "input", "size_bytes": len(self.marker) + 1, "chunks": [chunk]}
            yield request("PUT", f"/v1/chunks/{chunk}", "")
            yield request("POST", "/v1/chunks/missing", {"hashes": [chunk]})
            yield request("POST", "/v1/jobs", HELD | {"inputs": {"entries": [entry]}})


def without_ids(answer):
    return answer[0], re.sub(r"home-\d+|[0-9a-f]{8,}", "ID", answer[1])


@needs_root
class Markers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        print(f"HANSA_TEST_SEED={SEED}")
        dice, port, pool = random.Random(SEED), free_port_pair(), "name=cpu,nodes=1,cpus=8,memory_gb=16"
        sites = Federation(home=pool, east=pool, west=pool)
        cls.addClassCleanup(sites.close)
        cls.home = sites.home
        cls.home.set("", f'http = "127.0.0.1:{port}"')
        cls.users = cls.start_with_users(sites, port)
        cls.belongings = {user: Belongings(dice).submit(user, cls.home, dice.choice(["east", "west"])) for user in cls.users}
        cls.addClassCleanup(cls.home.hansa, "cancel",
                            *(str(job) for each in cls.belongings.values() for job in (each.running, each.array)))

    @classmethod
    def start_with_users(cls, sites, port):
        sites.start()
        token = cls.home.hansa("token", "create", "--user", "games").stdout.strip()
        return [cls.login("games"), cls.login("man"),
                Caller("the token games", lambda requests: api_calls.call_all(requests, port, token))]

    @classmethod
    def login(cls, name):
        person = Person(cls.home, name)
        return Caller(name, lambda requests: json.loads(person.shell("python3 -I -", input=program(requests))))

    def setUp(self):
        self.dice = random.Random(f"{SEED} {self.id()}")

    def states(self, others):
        jobs = [self.home.job(str(job)) for each in others for job in (each.ended, each.running, f"{each.array}_1")]
        return [(job["name"], job["state"], job["epoch"]) for job in jobs]

    def assert_like_jobs_that_never_were(self, caller, others):
        unknown = list(Belongings(self.dice).questions())
        questions = [pair for each in others for pair in enumerate(each.questions())]
        self.dice.shuffle(questions)
        answers = caller.call_all(unknown + [question for _, question in questions])
        for (index, question), answer in zip(questions, answers[len(unknown):], strict=True):
            self.assertEqual(without_ids(answer), without_ids(answers[index]), question)
            self.assertLess(answer[0], 500, question)
        return answers

    def assert_unnamed_by_other_routes(self, caller, others):
        last = self.dice.randbytes(8).hex()
        questions = [request("POST", "/v1/jobs", HELD | {"idempotency_key": each.key, "name": last}) for each in others]
        questions += [request("GET", f"/v1/jobs?history=all&user={user}") for user in ("", "games", "man")]
        questions += [request(method, re.sub(r"{\w+}", "east", path)) | {"last_event": last}
                      for method, path in ROUTES if "{job}" not in path]
        answers = caller.call_all(questions)
        self.assertEqual(answers[0][0], 201)
        for question, (_, body) in zip(questions, answers, strict=True):
            for each in others:
                self.assertNotRegex(body, rf"{each.name}|home-({each.ended}|{each.running}|{each.array})(?!\d)", question)
        return answers

    def assert_learns_nothing(self, caller, others):
        with self.subTest(caller.name):
            before = self.states(others)
            answers = self.assert_like_jobs_that_never_were(caller, others)
            answers += self.assert_unnamed_by_other_routes(caller, others)
            crossed = sum(body.count(each.marker) * len(each.marker) for _, body in answers for each in others)
            print(f"{caller.name}: {len(answers)} calls, {crossed} marker bytes")
            self.assertEqual(crossed, 0)
            self.assertEqual(self.states(others), before)

    def test_owners_get_their_markers_by_the_same_questions(self):
        for user, own in self.belongings.items():
            questions = [each for each in own.questions() if each["method"] == "GET"]
            told = {question["target"].partition("?")[0].rpartition("/")[2]
                    for question, (_, body) in zip(questions, user.call_all(questions)) if own.marker in body}
            self.assertLessEqual({"jobs", "why", "logs", "source", "download", "content", "archive"}, told, user.name)
            [(_, file), (status, _)] = user.call_all([request("GET", f"/v1/workspaces/{own.name}/content?path=file"),
                                                      request("GET", f"/v1/jobs/{own.running}/stream") | {"websocket": True}])
            self.assertEqual((file.strip(), status), (own.marker, 101))
            self.assertEqual(user.json("POST", "/v1/chunks/missing", {"hashes": own.hashes[:1]})["missing"], [])

    def test_no_user_learns_of_anothers_jobs(self):
        for user in self.users:
            self.assert_learns_nothing(user, [each for owner, each in self.belongings.items() if owner is not user])

    def test_no_host_learns_of_other_jobs_even_of_its_guests_user(self):
        for user, host in zip(self.dice.sample(self.users, 2), ("east", "west")):
            self.assert_learns_nothing(user.job_at(host), list(self.belongings.values()))


class CompanyMarkers(Markers):
    """The same between two companies and a local user, at a platform that is as open as its settings allow."""

    @classmethod
    def start_with_users(cls, sites, port):
        cls.home.show_all_jobs()
        cls.home.set("", "tokens_are_local_users = true")
        cls.home.set("limits", "chunks_present_for_all = true")
        cls.home.set("platform", "enabled = true")
        sites.start()
        return [cls.company("Silk", port), cls.company("Tea", port), cls.login("games")]

    @classmethod
    def company(cls, name, port):
        founder = Member.by_link(port, json.loads(cls.home.hansa("org", "invite", "games", "--json").stdout))
        founder.json("/v1/organisations", {"name": name, "contact": "office@example.org"})
        cls.home.hansa("org", "approve", name, check=True)
        token = founder.json("/v1/tokens", {"name": "markers"})["token"]
        return Caller(name, lambda requests: api_calls.call_all(requests, port, token))


if __name__ == "__main__":
    unittest.main()
