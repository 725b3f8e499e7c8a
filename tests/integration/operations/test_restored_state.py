"""A restore does to each kind of state what "x-states" of docs/api/openapi.json says.

A platform is backed up, every route that changes something is called, its disk is lost, and it is restored. Each kind
of state is a class here: `prepare` runs before the backup, `change` after it, and `look` shows the state.
"""
import contextlib
import gzip
import json
import re
import shutil
import sqlite3
import time
import unittest
from pathlib import Path
from urllib.parse import quote

import support  # noqa: F401
from companies import Member
from images import Image
from sites import free_port_pair, wait_until
from strangers import Strangers, all_connected, must
from web_site import Client

API = json.loads((Path(__file__).resolve().parents[3] / "docs/api/openapi.json").read_text(encoding="utf-8"))
ROUTES = {operation["operationId"]: (method.upper(), path, operation["x-changes"])
          for path, item in API["paths"].items() for method, operation in item.items()
          if method not in ("get", "parameters") and operation["x-changes"] != "nothing"}
# Routes that can't be part of this story, and why.
LEFT_OUT = {
    "create_federation": "the platform has its federation", "join_federation": "the platform has its federation",
    "leave_federation": "the platform needs its peers", "rotate_key": "test_years.py restores a site that did",
    "forget_site": "the story calls it after the restore", "adopt_site": "no peer is lost", "entrust_site": "no peer is lost",
    "write_off": "no run is given up", "import_bill": "no peer has left",
    "stop_machine": "it is cancel_job by another name",
    **dict.fromkeys(("resize_service", "stop_service", "create_service_key", "revoke_service_key"),
                    "services/test_own_users.py restores a site with services"),
    "finish_code_flow": "no provider", "finish_device_flow": "no provider",
    "put_chunk": "the command sends it", "put_volume_chunk": "the command sends it", "put_volume": "the command sends it",
}
POOL = "name=cpu,nodes=2,cpus=2,memory_gb=4,price=3600"
PASSWORD = "green tea leaves 7"


class Platform:
    """hub, with the members away and rogue, the configured peer pardoned, and the company Silk."""

    def __init__(self, world):
        self.world, self.called, self.changing = world, set(), None
        self.hub = world.make("hub", "--currency", "CNY", pool=POOL)
        self.port, self.backups = free_port_pair(), f"{world.folder}/backups"
        self.hub.set("", f'http = "127.0.0.1:{self.port}"')
        self.hub.set("platform", 'enabled = true\napplications = true\ntemplates = "templates.toml"')
        self.hub.set("backup", f"folder = '{self.backups}'\ndatasets = true\ninputs = true")
        Path(self.hub.folder, "templates.toml").write_text('[[template]]\nname = "t"\ntitle = "T"\ncommand = ["true"]\n')
        self.hub.write_policy("[[lend]]\nprice_factor = 0.5\n")
        self.hub.know(world.make("pardoned"))
        must(self.hub.start(), "federation", "create", "city")
        for name in ("away", "rogue"):
            world.start(name, "--currency", "CNY", pool=POOL)
            world.join(name, self.hub)
        self.away = world.sites["away"]
        all_connected(self.hub, self.away, world.sites["rogue"])
        self.hub.sees(self.away)
        self.away.sees(self.hub)
        self.operator = Client(self.port, must(self.hub, "token", "create", "--user", "chief", "--role", "operator"))
        self.ana = self.company("Silk")
        self.org = self.ana.org
        self.call("top_up", self.org, body={"amount": "100000", "reference": "first"})

    def call(self, route, *arguments, body=None, by=None, query=""):
        method, path, state = ROUTES[route]
        if state == self.changing:
            self.called.add(route)
        target = re.sub(r"\{\w+\}", "{}", path).format(*(quote(each) for each in arguments)) + query
        while True:
            answer = (by or self.operator).ask(target, body if body is not None or method == "DELETE" else {}, method)
            assert answer.status < 300, (route, answer.body)
            found = json.loads(answer.body or "{}")
            if found.get("state") != "storing":
                return found

    def get(self, path, by=None):
        return (by or self.operator).json(f"/v1/{path}")

    def newcomer(self):
        return Member.by_link(self.port, self.call("invite_newcomer"))

    def applicant(self, name):
        founder = self.newcomer()
        self.call("register_organisation", body={"name": name, "contact": "office@example.org"}, by=founder)
        return founder

    def company(self, name):
        founder = self.applicant(name)
        self.call("approve_organisation", founder.org)
        return founder

    def ended(self, script="true", site="away", **fields):
        job = self.ana.submit(script, placement={"sites": [site]}, resources={"time_limit_s": 60}, **fields)
        self.ana.hansa("wait", job)
        return job

    def wait_until_peers_have_all(self):
        state = Path(self.hub.folder, "state")
        with contextlib.closing(sqlite3.connect(state / "platform.db")) as db:
            wait_until(lambda: not db.execute("SELECT 1 FROM changes WHERE NOT is_sent").fetchall(), "the changes are sealed")
        wait_until(lambda: (state / "revocations").read_text().endswith("\n[]\n"), "the revocations are sealed")
        with contextlib.closing(sqlite3.connect(state / "journal.db")) as db:
            note = "SELECT 1 FROM documents WHERE name = 'billing/unlinked' AND instr(bytes, CAST('pardoned' AS BLOB))"
            wait_until(lambda: db.execute(note).fetchall(), "the note of unlinked members names pardoned (C19)")
        self.ended()  # its messages follow them

    def upload(self, name, content):
        piece = json.dumps([{"path": "file", "size": len(content), "length": len(content)}]).encode()
        self.call("put_upload_pieces", name, body=piece + b"\n" + content, by=self.ana, query="?selection=a")


def fields(rows, *names):
    return sorted(json.dumps([row.get(name) for name in names]) for row in rows)


class State:
    """One kind. A subclass has the kind's name, in capitalised words."""

    def __init__(self, platform):
        self.site, self.call, self.get = platform, platform.call, platform.get
        self.ana, self.org = platform.ana, platform.org

    def prepare(self):
        pass


class Runs(State):
    def prepare(self):
        self.jobs = [self.ana.submit(held=True, placement={"sites": ["away"]}, resources={"time_limit_s": 60}) for _ in range(2)]

    def change(self):
        self.call("cancel_job", self.jobs[0])
        self.call("cancel_jobs", body={"jobs": [self.jobs[0]]}, query="?state=PENDING")
        self.call("release_job", self.jobs[1])
        self.ana.hansa("wait", self.jobs[1])

    def look(self):
        return [self.get(f"jobs/{job}")["state"] for job in self.jobs]


class Votes(State):
    def change(self):
        self.call("name_sponsor", "away")
        self.call("evict_site", "rogue")

    def look(self):
        return fields(self.get("federation")["sites"], "site", "votes_against", "sponsor_votes")


class EndedInvitations(State):
    def prepare(self):
        self.for_site = [self.call("invite_site") for _ in range(2)]
        self.for_member, self.for_newcomer = self.call("invite_person", self.org), self.call("invite_newcomer")

    def change(self):
        self.call("withdraw_invitation", self.for_site[0]["invitation"])
        must(self.site.world.start("late"), "join", self.for_site[1]["line"])
        self.call("withdraw_link", self.org, self.for_member["id"])
        self.call("withdraw_newcomer_link", self.for_newcomer["id"])

    def look(self):
        still_open = str([self.get(path)["invitations"] for path in ("federation", "invitations", f"organisations/{self.org}/invitations")])
        return [each in still_open for each in (*(one["invitation"] for one in self.for_site), self.for_member["id"], self.for_newcomer["id"])]


class Bans(State):
    def prepare(self):
        self.call("ban_site", "pardoned")

    def change(self):
        for site in ("rogue", "late"):  # the backup does not know the second
            self.call("ban_site", site)
        self.call("ban_site", "pardoned", body={"lift": True})

    def look(self):
        return fields(self.get("federation")["sites"], "site", "banned")


class Revocations(State):
    def prepare(self):
        self.tokens = [self.call("create_token", body={"user": "script"}), self.call("create_token", by=self.ana)]
        self.sessions = [self.site.operator.session(), self.ana.session()]

    def change(self):
        for token in self.tokens:
            self.call("revoke_token", token["id"])
        for session in self.sessions:
            self.call("end_session", by=session)

    def look(self):
        clients = [*(Client(self.site.port, token["token"]) for token in self.tokens), *self.sessions]
        return [each.ask("/v1/me").status for each in clients]


class Organisations(State):
    def prepare(self):
        self.ids = [self.site.applicant(name).org for name in ("Approved", "Rejected")]
        self.ids += [self.site.company(name).org for name in ("Suspended", "Corrected")]

    def change(self):
        for route, each in zip(("approve_organisation", "reject_organisation", "suspend_organisation"), self.ids):
            self.call(route, each)
        self.call("correct_organisation", self.ids[3], body={"registry_number": "91320500MA1M000000"})

    def look(self):
        return fields((self.get(f"organisations/{each}") for each in self.ids), "name", "state", "registry_number")


class Members(State):
    def prepare(self):
        self.boss = self.site.company("Members")
        self.removed, self.demoted = self.boss.invite("Removed"), self.boss.invite("Demoted", "administrator")
        self.joiner = self.site.newcomer()

    def change(self):
        org = self.boss.org
        self.call("remove_member", org, self.removed.me["person"]["id"])
        self.call("set_member_role", org, self.demoted.me["person"]["id"], body={"role": "member"})
        self.call("join_by_link", body={"secret": self.call("invite_person", org)["secret"]}, by=self.joiner)
        self.call("set_own_password", body={"email": "boss@example.org", "password": PASSWORD}, by=self.boss)

    def look(self):
        return fields(self.get(f"organisations/{self.boss.org}/members")["members"], "id", "role"), self.get("me/password", self.boss)


class Budgets(State):
    def prepare(self):
        self.boss = self.site.company("Budgets")
        self.call("create_budget", body={"name": "old", "members": ["bo"]})
        self.call("request_top_up", self.boss.org, body={"amount": "5"}, by=self.boss)

    def change(self):
        org, money = self.boss.org, {"amount": "7", "reference": "second"}
        self.call("create_budget", body={"name": "new", "members": ["bo"]})
        self.call("update_budget", "old", body={"closed": True})
        self.call("add_to_budget", "new", body=money)
        self.call("top_up", org, body={**money, "amount": "70"})
        self.call("dismiss_top_up_request", org, f"{org.upper()}T1")
        self.call("request_top_up", org, body={"amount": "6"}, by=self.boss)
        self.call("create_own_budget", org, body={"name": "lab", "members": []}, by=self.boss)
        self.call("move_money", org, body={"from": "main", "to": "lab", **money}, by=self.boss)
        self.call("update_own_budget", org, "lab", body={"closed": True}, by=self.boss)

    def look(self):
        budgets = [each for each in self.get("budgets")["budgets"] if self.org not in each["name"]]
        return fields(budgets, "name", "closed", "available"), self.get("top-up-requests")


class Selling(State):
    def prepare(self):
        self.secret = f"{self.site.world.folder}/city.key"
        self.key = must(self.site.hub, "voucher", "key", self.secret)
        self.boss = self.site.company("Selling")
        self.call("top_up", self.boss.org, body={"amount": "1", "reference": "selling"})

    def change(self):
        self.call("set_selling", body={"margin": "12"})
        self.call("set_city", body={"key": self.key, "name": "苏州市"})
        for percent in ("10", "20"):
            signed = must(self.site.hub, "voucher", "sign", "--key", self.secret, "--city", "苏州市", "--org", self.boss.org,
                          "--percent", percent, "--cap", "50", "--origin", self.get("vouchers")["origin_key"],
                          "--currency", "CNY", "--from", "2020-01", "--until", "2099-12")
            self.call("add_voucher", body=json.loads(signed))
        self.call("withdraw_voucher", self.get("vouchers")["vouchers"][0]["id"])
        self.call("close_statement", self.boss.org, body={"month": "2026-01"})

    def look(self):
        return self.get("selling"), self.get("vouchers"), self.get(f"organisations/{self.boss.org}/statement?month=2026-01")


class Bills(State):
    def prepare(self):
        self.guests = [self.site.away.submit("--sites", "hub", "--wrap", "sleep 0.1") for _ in range(2)]
        for job in self.guests:
            self.site.away.wait_for(job, "COMPLETED")
        self.own = self.site.ended("sleep 0.1")

    def change(self):
        self.call("refund_charge", body={"job": self.guests[0], "amount": "0.01", "reason": "slow"})
        hosted = self.call("close_bills", body={"site": "away", "until_ms": int(time.time() * 1000)})["bills"][0]["id"]
        self.call("correct_charge", hosted, body={"charge": 2, "amount": "-0.01", "reason": "agreed"})
        self.call("sign_bill", hosted)
        self.call("record_payment", hosted, body={"reference": "T-1"})
        sent = json.loads(must(self.site.away, "bill", "close", "--until", "now", "--json"))["bills"][0]["id"]
        wait_until(lambda: sent in str(self.get("bills")), "the bill has come")
        self.call("object_to_charge", sent, body={"charge": 1, "reason": "too long"})

    def look(self):
        lines = [each for each in self.get("charges")["charges"] if each["origin"] == "away"]
        return fields(self.get("bills")["bills"], "id", "total", "paid", "signatures", "objections"), fields(lines, "amount", "text")


class Rentals(State):
    def change(self):
        offer = {"to": "away", "pool": "cpu", "nodes": 1, "from": "tomorrow", "days": 1, "price": "1"}
        for _ in range(2):
            self.call("offer_rental", body=offer)
        self.call("end_rental", "hub-r1")
        must(self.site.away, *"rental offer --to hub --pool cpu --nodes 1 --from tomorrow --days 1 --price 1".split())
        wait_until(lambda: "away-r1" in str(self.get("rentals")), "the offer has come")
        self.call("accept_rental", "away-r1", body={"organisation": self.org})
        wait_until(lambda: "waits for" not in must(self.site.hub, "rental"), "the host has confirmed")

    def look(self):
        return fields(self.get("rentals")["rentals"], "id", "state")


class Jobs(State):
    """They wait for a time that does not come."""

    def prepare(self):
        self.jobs = [self.ana.submit(begin_after_s=86_400, held=i > 1, resources={"time_limit_s": 60}) for i in range(4)]
        self.done = self.site.ended()

    def change(self):
        self.call("hold_job", self.jobs[0])
        self.call("act_on_jobs", body={"act": "hold", "jobs": [self.jobs[1]]})
        self.call("release_job", self.jobs[2])
        self.call("update_job", self.jobs[3], body={"name": "changed"})
        self.call("submit_jobs", body={"script": "#!/bin/sh\n", "held": True}, by=self.ana)
        self.call("submit_template", "t", body={"options": {"time": "1m"}}, by=self.ana)
        self.call("rerun_job", self.done)
        running = self.ana.submit("sleep 600", placement={"sites": ["hub"]}, resources={"time_limit_s": 60})
        self.site.hub.wait_for(running, "RUNNING")
        self.call("requeue_job", running)
        self.call("cancel_job", running)

    def look(self):
        jobs = [self.get(f"jobs/{job}") for job in self.jobs]
        return [(job["state"], job["name"], "Held" in job["reason"]) for job in jobs]


class Datasets(State):
    def prepare(self):
        self.image = gzip.compress(Path(Image().archive(f"{self.site.world.folder}/image").partition(":")[2]).read_bytes(), 1)
        self.add("removed")
        self.save("removed")
        self.job = self.site.ended("mkdir out; echo result > out/file", outputs=["out"])

    def add(self, name):
        self.site.upload(name, name.encode())
        self.call("finish_upload", name, by=self.ana, query="?selection=a&files=1")

    def save(self, name):
        self.site.upload("image", self.image)
        self.call("save_image", body={"name": name, "upload": "image", "selection": "a"}, by=self.ana)

    def change(self):
        self.add("uploaded")
        self.call("put_dataset_file", "added", body=b"file", by=self.ana, query="?path=file")
        self.call("add_dataset", body={"name": "added"}, by=self.ana)
        self.call("add_results_as_dataset", "results", by=self.ana, query=f"?job={self.job}")
        self.call("add_folder_as_dataset", "shared", by=self.ana, query="?workspace=changed")
        self.save("saved")
        for route in ("remove_dataset", "remove_image"):
            self.call(route, "removed", by=self.ana)

    def look(self):
        return [fields(self.get(path, self.ana)[path], "name") for path in ("datasets", "images")]


class DatasetSites(State):
    def prepare(self):
        self.restrict("narrowed", [])
        self.restrict("widened", ["hub"])
        self.restrict("again", [])
        self.restrict("replaced", ["hub"])

    def restrict(self, name, sites, content=b"file"):
        self.call("put_dataset_file", name, body=content, by=self.ana, query="?path=file")
        self.call("add_dataset", body={"name": name, "sites": sites}, by=self.ana)

    def change(self):
        for name, sites in (("narrowed", ["rogue"]), ("narrowed", ["hub", "away"]), ("widened", [])):
            self.restrict(name, sites)
        for name, content in (("again", b"file"), ("replaced", b"public")):
            self.ana.ask(f"/v1/datasets/{name}", method="DELETE")
            self.restrict(name, ["away"], content)

    def look(self):
        sets = {each["name"]: each for each in self.get("datasets", self.ana)["datasets"]}
        has_private_file = sets["replaced"]["bytes"] == len(b"file")
        assert sets["replaced"]["sites"] == (["hub"] if has_private_file else ["away"]), sets["replaced"]
        return [sets[name]["sites"] for name in ("narrowed", "widened", "again")]


class Workspaces(State):
    def prepare(self):
        for name in ("changed", "removed"):
            self.site.ended("echo 1 > ~/file", workspace=name)
        self.call("start_machine", "kept", body={"options": {"time": "9m", "sites": "away"}, "limit_s": 540}, by=self.ana)
        self.call("stop_machine", "kept", by=self.ana)
        wait_until(lambda: self.get("machines", self.ana)["machines"][0]["state"] == "stopped", "the machine has stopped")

    def change(self):
        self.site.ended("echo 2 > ~/file", workspace="changed")
        self.call("remove_workspace", "removed", by=self.ana)
        self.call("save_workspace", "changed", by=self.ana)
        self.call("start_machine", "kept", body={"options": {"cpus": "2"}, "limit_s": 540}, by=self.ana)
        self.call("set_machine_time", "kept", body={"time_s": 0}, by=self.ana)
        wait_until(lambda: self.get("machines", self.ana)["machines"][0]["state"] == "stopped", "the machine's time is over")

    def look(self):
        return (fields(self.get("workspaces")["workspaces"], "name", "version", "hash"),
                fields(self.get("machines", self.ana)["machines"], "name", "options", "time_s"))


class Settings(State):
    def prepare(self):
        self.call("change_price", "cpu", body={"price": 3000})

    def change(self):
        self.call("reset_price", "cpu")
        self.call("change_price", "cpu", body={"price": 3300})

    def look(self):
        return self.get("prices")


class Invitations(State):
    def change(self):
        member = self.ana.me["person"]["id"]
        self.ids = [self.call("invite_site")["invitation"], self.call("invite_person", self.org)["id"],
                    self.call("invite_newcomer")["id"], self.call("make_member_link", self.org, member)["id"]]

    def look(self):
        still_open = str([self.get(path)["invitations"] for path in ("federation", "invitations", f"organisations/{self.org}/invitations")])
        return sum(each in still_open for each in getattr(self, "ids", []))


class Credentials(State):
    def prepare(self):
        self.tokens, self.form = [], {"email": "ana@example.org", "password": PASSWORD}
        self.call("set_own_password", body=self.form, by=self.ana)
        self.link = self.call("invite_newcomer")

    def change(self):
        made = [self.call("create_token", body={"user": "later"}), self.call("begin_session", by=self.ana),
                self.call("sign_in_by_link", body={"secret": self.link["secret"]}), self.call("sign_in_by_password", body=self.form)]
        self.tokens = [each["token"] for each in made]

    def look(self):
        return sum(Client(self.site.port, token).ask("/v1/me").status == 200 for token in self.tokens)


class Registrations(State):
    def change(self):
        self.site.applicant("Pending 1")
        self.call("apply_to_join", body={"email": "new@example.org", "password": PASSWORD, "organisation": {"name": "Pending 2"}})

    def look(self):
        return [each["name"] for each in self.get("organisations")["organisations"] if each["name"].startswith("Pending")]


class Results(State):
    def prepare(self):
        self.jobs = [self.site.ended("echo result > file", outputs=["file"]) for _ in range(2)]

    def change(self):
        self.call("delete_outputs", self.jobs[0])

    def look(self):
        return [job for job in self.jobs if b'"file"' in self.ana.ask(f"/v1/jobs/{job}/outputs").body]


class Uploads(State):
    def prepare(self):
        self.site.upload("discarded", b"begun")

    def change(self):
        self.site.upload("unfinished", b"begun")
        self.call("discard_upload", "discarded", by=self.ana)
        self.call("put_dataset_file", "draft", body=b"file", by=self.ana, query="?path=file")
        self.call("upload_file", body=b"file", by=self.ana)

    def look(self):
        return fields(self.get("uploads", self.ana)["uploads"], "name")


class Cache(State):
    def prepare(self):
        self.call("put_dataset_file", "cached", body=b"cached", by=self.ana, query="?path=cached")
        self.call("add_dataset", body={"name": "cached"}, by=self.ana)

    def change(self):
        wait_until(lambda: self.call("copy_dataset", "cached", body={"site": "hub"}, by=self.ana) and self.look(), "it is copied")

    def look(self):
        return [each.name for each in Path(self.site.hub.folder).glob("state/cache/*/files/cached")]


class Drains(State):
    def change(self):
        self.call("reclaim_pool", body={"pool": "cpu"})
        self.call("resume_site")
        self.call("drain_site")

    def look(self):
        return self.get("status")["draining"]


class Checks(State):
    def change(self):
        self.call("note_check", "cpu", query="?passed=false")
        wait_until(self.look, "status warns")

    def look(self):
        return "failed its last check" in json.dumps(self.get("status"))


class Systems(State):
    def change(self):
        folder = Path(self.site.world.folder, "system")
        folder.mkdir()
        (folder / "file").write_text("software")
        root = json.loads(must(self.site.hub, "dataset", "add", "--json", "root", str(folder)))
        system = {"architecture": "x86_64", "parts": [{"mount": "/", "hash": root["hash"]}]}
        self.call("publish_system", body=system)
        self.call("withdraw_system")
        self.call("publish_system", body=system)

    def look(self):
        return self.get("system")["systems"]


def name_of(state):
    return re.sub(r"(?<=.)([A-Z])", r" \1", type(state).__name__).lower()


@unittest.skipUnless(shutil.which("skopeo") and shutil.which("busybox"), "needs skopeo and busybox")
class Restore(unittest.TestCase):
    def test_each_kind_of_state_comes_back_as_it_is_declared_and_the_commands_say_so(self):
        platform = Platform(self.enterContext(Strangers()))
        hub = platform.hub
        states = {name_of(state): state for state in (kind(platform) for kind in State.__subclasses__())}
        for state in states.values():
            state.prepare()
        before = {name: state.look() for name, state in states.items()}
        must(hub, "backup", "--now")
        for platform.changing, state in states.items():
            state.change()
        after = {name: state.look() for name, state in states.items()}
        self.assertEqual(platform.called, set(ROUTES) - set(LEFT_OUT))
        self.assertEqual([name for name in states if before[name] == after[name]], [])
        platform.wait_until_peers_have_all()

        hub.kill()
        shutil.move(hub.folder, f"{platform.world.folder}/lost")
        said = must(hub, "restore", platform.backups, hub.folder)
        hub.start()
        wait_until(lambda: platform.operator.ask("/v1/me").status == 200, "the changes return, though pardoned is absent")
        platform.call("forget_site", "pardoned")  # jobs and money wait for every peer
        for name, state in states.items():
            kind = API["x-states"][name]["restore"]
            with self.subTest(name):
                if kind == "disposable":
                    self.assertFalse(state.look())
                else:
                    expected = (after if kind == "peers" else before)[name]
                    wait_until(lambda: state.look() == expected, f"{state.look()} is {expected}", 40)

        lists = dict(zip(("backup", "peers", "disposable"), said.split("\n\n")[1:]))
        for row in API["x-states"].values():
            self.assertIn(row["en"], lists[row["restore"]])
        must(hub, "backup", f"{platform.backups}/by hand")
        for backup, leaves_out_workspaces in ((platform.backups, False), (f"{platform.backups}/by hand", True)):
            self.assertEqual("workspaces" in must(hub, "backup", "verify", backup), leaves_out_workspaces)


if __name__ == "__main__":
    unittest.main()
