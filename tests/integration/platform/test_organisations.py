"""Organisations at a platform: registration, members, who sees what, and where their jobs run."""
import http.client
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from api_calls import read_events
from companies import Member, PlatformSite, refusal
from sites import DEADLINE_S, PROGRAMS, wait_until

JOB = {"script": "#!/bin/sh\n"}
AT_HOME = {"sites": ["wujiang"]}
UPLOADS = [("POST", "/v1/jobs"), ("POST", "/v1/files"), ("PUT", f"/v1/chunks/{'0' * 64}"), ("POST", "/v1/datasets"),
           ("PUT", "/v1/datasets/a/files?path=a"), ("PUT", f"/v1/volumes/chunks/{'0' * 64}")]


def org(who, *words):
    done = who.hansa("org", *words)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout) if "--json" in words else done.stdout


class Organisations(PlatformSite):
    pools = {**PlatformSite.pools, "bare": "name=cpu,nodes=1,cpus=4,memory_gb=8"}

    @classmethod
    def configure(cls):
        cls.home.show_all_jobs()
        cls.home.set("", 'tokens_are_local_users = true\ntrusted_hosts = ["*"]')
        cls.sites.bare.set("backend", "isolate_guests = false")
        Path(cls.home.folder, "policy.toml").write_text('[network]\n"org:*" = "none"\n')

    def events(self, who):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=DEADLINE_S)
        connection.request("GET", "/v1/events?after=0", headers={"Authorization": f"Bearer {who.token}"})
        return self.enterContext(connection.getresponse())

    def assert_cannot_work(self, who, code):
        for method, target in UPLOADS:
            self.assertEqual(refusal(who.ask(target, method=method)), (403, code), target)

    def test_a_newcomer_works_only_after_approval(self):
        ana = Member.by_link(self.port, org(self.home, "invite", "Ana", "--json"))
        self.assert_cannot_work(ana, "organisation_needed")
        self.assertIn("pending", org(ana, "register", "\u3000丝绸 ", "--contact", "0512"))
        self.assert_cannot_work(ana, "organisation_needed")
        self.assertIn("only an operator", ana.hansa("org", "approve", "丝绸").stderr)
        org(self.home, "reject", "丝绸", "--reason", "no number")
        self.assertIn("no number", org(ana, "show"))
        org(ana, "register", "丝绸", "--contact", "0512", "--registry-number", "9132")
        org(self.home, "approve", "丝绸")
        self.assertRegex(org(ana, "list", "--noheader"), rf"^{ana.org} +丝绸 +approved .*\n$")
        self.assertEqual(ana.log_of(ana.submit("echo $HANSA_JOB_USER")), f"org:{ana.org}:{ana.me['person']['id']}\n")
        acts = {"org-invite", "org-register", "org-reject", "org-approve"}
        wait_until(lambda: acts <= {line["act"] for line in self.operator.json("/v1/audit")["lines"]}, "all is audited")

    def test_a_wrong_registration_names_its_field(self):
        ana = self.newcomer()
        for field, value in (("name", " "), ("name", "a\x1b[2J"), ("name", "名" * 67), ("contact", 1), ("purpose", "a" * 1501),
                             ("state", "approved")):
            answer = ana.ask("/v1/organisations", {"name": "a", "contact": "b", field: value})
            self.assertEqual(answer.status, 400)
            self.assertIn(field, json.loads(answer.body)["detail"])

    def test_an_administrator_manages_members_and_links(self):
        ana = self.company("Members")
        mei = Member.by_link(self.port, org(ana, "invite", "Mei", "--json"))
        for words in (["invite"], ["remove", "Ana"], ["role", "Mei", "administrator"], ["link", "Ana"]):
            self.assertIn("only an administrator", mei.hansa("org", *words).stderr)
        before = mei.me
        self.assertEqual(Member.by_link(self.port, org(ana, "link", "Mei", "--json")).me, before)
        link = org(ana, "invite", "--expires", "2d", "--json")
        self.assertIn(link["id"], org(ana, "invitations"))
        org(ana, "withdraw", link["id"])
        self.assertRaisesRegex(AssertionError, "link_over", Member.by_link, self.port, link)
        self.assertIn("needs an administrator", ana.hansa("org", "leave").stderr)
        org(ana, "role", "Mei", "administrator")
        org(ana, "leave")
        self.assertRegex(org(self.home, "members", "--org", "Members", "--noheader"), r"^\w+ +Mei +administrator .*\n$")

    def test_a_removal_ends_sessions_tokens_and_streams(self):
        ana = self.company("Removal")
        mei = ana.invite("Mei")
        script = Member(self.port, mei.json("/v1/tokens", {"name": "script"})["token"])
        job, stream = script.submit(held=True), self.events(mei)
        org(ana, "remove", "Mei")
        ana.json(f"/v1/jobs/{job}/cancel", {})
        self.assertEqual([who.ask("/v1/me").status for who in (mei, script)], [401, 401])
        self.assertNotIn(b"CANCELLED", stream.read())

    def test_a_sign_in_by_a_colleagues_link_ends_with_that_colleagues_role(self):
        ana = self.company("Sponsors")
        ana.invite("Mei", "administrator")
        by_operator = Member.by_link(self.port, org(self.home, "link", "Mei", "--org", ana.org, "--json"))
        mei = Member(self.port, by_operator.json("/v1/tokens", {})["token"])  # a token outlasts the links below
        for words in (["remove", "Bo"], ["role", "Bo", "member"]):
            as_mei = Member.by_link(self.port, org(mei.invite("Bo", "administrator"), "link", "Mei", "--json"))
            derived = [as_mei, as_mei.session(), Member(self.port, as_mei.json("/v1/tokens", {})["token"])]
            for name in ("Mei", "Ana"):
                self.assertIn("colleague's link", as_mei.hansa("org", "link", name).stderr)
            org(mei, *words)
            self.assertEqual([who.ask("/v1/me").status for who in (mei, *derived)], [200] + [401] * 3)

    def test_a_suspended_organisation_reads_and_cancels_and_starts_nothing(self):
        ana = self.company("Suspended")
        first, second = ana.submit(held=True), ana.submit(held=True)
        org(self.home, "suspend", "Suspended")
        self.assert_cannot_work(ana, "organisation_suspended")
        for target in (f"/v1/jobs/{first}/release", "/v1/jobs/actions"):
            self.assertEqual(refusal(ana.ask(target, {"act": "release", "jobs": [first]})), (403, "organisation_suspended"))
        self.assertEqual(ana.hansa("cancel", first).returncode, 0)
        self.home.hansa("cancel", "--user", f"org:{ana.org}", check=True)
        self.assertEqual(ana.json(f"/v1/jobs/{second}")["state"], "CANCELLED")
        org(self.home, "approve", "Suspended")
        self.assertIn(ana.submit(held=True), ana.hansa("queue", "--me").stdout)

    def test_a_suspended_organisation_is_frozen_for_all_but_the_operator(self):
        ana = self.company("Frozen")
        mei = ana.invite("Mei")
        links = [org(ana, *words, "--json") for words in (["invite"], ["link", "Mei"])]
        org(self.home, "suspend", "Frozen")
        for link in links:
            self.assertRaisesRegex(AssertionError, "link_of_suspended", Member.by_link, self.port, link)
        for who, *words in ((ana, "org", "remove", "Mei"), (mei, "org", "leave"), (mei, "dataset", "remove", "a")):
            self.assertIn("suspended", who.hansa(*words).stderr)
        rows = [line.split() for line in org(self.home, "sign-ins", "--org", "Frozen", "--noheader").splitlines()]
        self.assertEqual([row[1] for row in rows], ["Mei", "Ana"])
        self.home.hansa("token", "revoke", rows[0][0], check=True)
        self.assertEqual(mei.ask("/v1/me").status, 401)
        org(self.home, "approve", "Frozen")
        self.assertEqual(Member.by_link(self.port, links[0]).org, ana.org)
        org(self.home, "remove", "Ana", "--org", "Frozen")
        self.assertEqual(ana.ask("/v1/me").status, 401)

    def test_a_members_work_is_seen_by_the_administrator_and_by_no_other_user(self):
        ana = self.company("Seen")
        self.operator.json(f"/v1/organisations/{ana.org}/top-ups", {"amount": "100", "reference": "1"})
        self.assertIn(ana.org, self.operator.ask("/metrics").body.decode())
        mei = ana.invite("Mei")
        job, user = mei.submit("echo silk", placement=AT_HOME), mei.me["user"]
        self.assertEqual(ana.log_of(job), "silk\n")
        wait_until(lambda: mei.json("/v1/charges")["charges"], "the job is charged")
        lists = ["/v1/jobs?history=all", f"/v1/jobs/{job}", "/v1/charges", "/v1/usage?by=user", f"/v1/charges?user={user}",
                 f"/v1/charges?organisation={ana.org}", f"/v1/jobs?history=all&user=org:{ana.org}"]
        others = [self.company("Blind"), self.local("zhu")]
        for who in [ana, self.operator, ana.invite("Li"), *others]:
            sees = who in (ana, self.operator)
            for target in lists:
                self.assertEqual(user in who.ask(target).body.decode(), sees, (target, who.json("/v1/me")))
            self.assertEqual(who.ask(f"/v1/jobs/{job}/steps").status, 200 if sees else 404)
            self.assertEqual(user.encode() in read_events(self.events(who), who.submit(held=True)), sees)
        for who in [*others, self.local("screen", "reader")]:
            for target in ("/v1/shares", "/v1/budgets", "/v1/status", "/metrics", "/v1/organisations", *lists):
                self.assertNotIn(ana.org, who.ask(target).body.decode(), target)

    def test_another_organisation_is_like_one_that_does_not_exist(self):
        ana, other = self.company("Asking"), self.company("Hidden")
        names = {"person": other.me["person"]["id"], "id": org(other, "invite", "--json")["id"]}
        paths = {path: item for path, item in ana.json("/v1/openapi.json")["paths"].items() if "/organisations/" in path}
        for path, item in paths.items():
            below = "".join("/" + names.get(part.strip("{}"), part.strip("{}")) for part in path.split("/")[4:])
            for method in item.keys() - {"parameters"}:
                real, unreal = (ana.ask(f"/v1/organisations/{each}{below}", method=method.upper())
                                for each in (other.org, "00000000"))
                self.assertEqual((real.status // 100, real.body), (4, unreal.body), path)
        for method, below in (("DELETE", "members/{person}"), ("POST", "members/{person}/link"), ("DELETE", "invitations/{id}")):
            self.assertEqual(ana.ask(f"/v1/organisations/{ana.org}/{below.format(**names)}", method=method).status, 404)

    def test_jobs_and_their_children_are_guests_at_the_platform_itself(self):
        ana, other = self.company("Guests"), self.company("Neighbours")
        mark = os.path.basename(self.sites.folder) + "-mark"
        self.addCleanup(self.sites.release, mark)
        other.submit(f"touch {mark} /tmp/{mark} /dev/shm/{mark}; {self.sites.witnessed(mark, self.sites.until_released(mark))}",
                     placement=AT_HOME)
        wait_until(lambda: self.sites.starts_of(mark), "the neighbour runs")
        look = (f"ls /tmp/{mark} /dev/shm/{mark} /proc/*/cwd/{mark} {self.home.folder}/state/runs/*/work/{mark} "
                f"{self.home.folder}/state/platform.db 2>/dev/null; readlink /proc/self/ns/net")
        parent = ana.submit(f"{look}; sbatch --parsable --sites wujiang --wrap '{look}'", placement=AT_HOME)
        *seen, child = ana.log_of(parent).splitlines()
        for lines in (seen, ana.log_of(child).splitlines()):
            self.assertEqual(len(lines), 1, lines)
            self.assertNotEqual(lines[0], os.readlink("/proc/self/ns/net"))

    def test_a_job_gets_no_folder_no_mail_and_no_other_user(self):
        ana = self.company("Folders")
        made = ana.json("/v1/jobs", {"script": "#!/bin/sh\npwd\n", "folder": {"path": self.sites.witness}, "placement": AT_HOME,
                                     "passed_through": {"mail-type": "END", "mail-user": "root"}})
        self.assertRegex(" ".join(made["notes"]), "without its submission folder.*can't use --mail-type")
        self.assertIn("/state/runs/", ana.log_of(made["id"]))
        self.assertEqual(ana.ask("/v1/jobs", JOB | {"user": "nobody"}).status, 400)
        self.assertIn(b"does not fetch", ana.ask("/v1/jobs", JOB | {"image": f"oci-archive:{self.sites.witness}/a.tar"}).body)
        for name in (ana.me["user"], f"org:{ana.org}"):
            self.assertEqual(self.operator.ask("/v1/tokens", {"user": name}).status, 400)

    def test_no_job_goes_to_a_host_that_cannot_keep_guests_apart(self):
        answer = self.company("Careful").ask("/v1/jobs", JOB | {"placement": {"sites": ["bare"]}})
        self.assertIn(b"host_cannot_isolate", answer.body)

    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_the_page_does_the_same(self):
        world = {"port": self.port, "build": str(Path(PROGRAMS).parent), "token": self.operator.token,
                 "chromium": shutil.which("chromium"), "deadline": DEADLINE_S * 1000}
        subprocess.run(["node", Path(__file__).with_name("page_organisations.mjs")], check=True,
                       env=dict(os.environ, WORLD=json.dumps(world)))


class WithoutIsolation(PlatformSite):
    @classmethod
    def configure(cls):
        cls.home.set("platform", "isolating_hosts_only = false")
        for site in cls.sites.sites.values():
            site.set("backend", "isolate_guests = false")

    def test_jobs_leave_a_platform_that_cannot_keep_them_apart(self):
        ana = self.company("Away")
        self.assertIn(b"host_cannot_isolate", ana.ask("/v1/jobs", JOB | {"placement": AT_HOME}).body)
        of_her_laptop = {"home": True, "paths": ["/home/ana"], "strict": True}
        self.assertEqual(ana.log_of(ana.submit("echo $HANSA_SITE", needs=of_her_laptop)), "taihu\n")


class WithSeparateNetworksOnly(PlatformSite):
    pools = {"wujiang": PlatformSite.pools["wujiang"]}

    @classmethod
    def configure(cls):
        cls.home.set("platform", "isolating_hosts_only = false\nseparate_networks_only = true")
        config = Path(cls.home.config)
        config.write_text(config.read_text().replace("\nsandbox_guests = true", ""))

    def test_no_job_runs_where_guests_share_a_network(self):
        self.assertIn(b"hansa:separate-network", self.company("Apart").ask("/v1/jobs", JOB | {"placement": AT_HOME}).body)


class Durability(PlatformSite):
    pools = {"wujiang": PlatformSite.pools["wujiang"]}

    @classmethod
    def configure(cls):
        cls.home.set("", "reruns_pass_limits = true")

    def test_a_rerun_counts_towards_an_organisations_limit_where_those_of_local_users_do_not(self):
        ana = self.company("Reruns")
        ended = ana.submit(held=True)
        ana.json(f"/v1/jobs/{ended}/cancel", {})
        ana.submit(array="1-10000%1", held=True)
        self.assertEqual(refusal(ana.ask(f"/v1/jobs/{ended}/rerun", {})), (429, "user_jobs_limit"))

    def test_an_organisations_members_share_one_limit_of_jobs_also_after_a_kill(self):
        ana, many = self.company("Flood"), {"array": "1-6000%1", "held": True}
        mei = ana.invite("Mei")
        ana.submit(**many)
        self.assertEqual(refusal(mei.ask("/v1/jobs", JOB | many)), (429, "user_jobs_limit"))
        self.home.kill()
        self.home.start()
        self.assertEqual(refusal(mei.ask("/v1/jobs", JOB | many)), (429, "user_jobs_limit"))
        self.company("Dry").submit(**many)

    def test_organisations_outlast_a_kill_and_come_back_from_a_backup(self):
        ana = self.company("Lasting")
        before, backup = ana.me, f"{self.sites.folder}/backup"
        self.home.kill()
        self.home.start()
        self.home.hansa("backup", backup, check=True)
        self.home.stop()
        shutil.move(self.home.folder, f"{self.sites.folder}/lost")  # earlier jobs may still write there
        self.home.hansa("restore", backup, self.home.folder, check=True)
        self.home.start()
        wait_until(lambda: ana.ask("/v1/me").status != 503, "the site knows what was revoked")
        self.assertEqual(ana.me, before)


if __name__ == "__main__":
    unittest.main()
