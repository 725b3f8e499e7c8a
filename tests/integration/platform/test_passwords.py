"""Passwords, applications and the mail of a platform."""
import json
import re
import shutil
import sqlite3
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import support  # noqa: F401
from companies import Member, refusal
from signing_in import SigningIn
from sites import wait_until
from web_site import Client

FIRST, SECOND = "green tea 绿茶 7", "black tea leaves"


def set_password(person, name, password=FIRST, **more):
    return person.ask("/v1/me/password", dict(email=f"{name}@example.org", password=password, **more), "PUT")


def status(*people):
    return [each.ask("/v1/me").status for each in people]


class WithPasswords(SigningIn):
    def attempt(self, name, password=FIRST):
        return Client(self.port).ask("/v1/sign-in/password", {"email": f"{name}@example.org", "password": password})

    def member(self, answer):
        self.assertEqual(answer.status, 201, answer.body)
        return Member(self.port, json.loads(answer.body)["token"])

    def apply(self, name, password=FIRST, **more):
        form = {"email": f"{name}@example.org", "password": password, "organisation": {"name": name, **more}}
        return Client(self.port).ask("/v1/sign-in/apply", form)

    def path(self, person):
        return f"/v1/organisations/{person.org}/members/{person.me['person']['id']}"

    def by_link(self, maker, person):
        return Member.by_link(self.port, maker.json(self.path(person) + "/link", {}))


class NewPlatform(WithPasswords):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=1,price=1"}

    @classmethod
    def configure(cls):
        cls.home.set("platform", "applications = true\nfront_page = true")
        cls.home.set("limits", "history_s = 60")
        cls.mailer = Path(cls.sites.folder, "mail")
        cls.mailer.write_text('#!/bin/sh\necho "$3" $(cat) >> "$0.sent"\n')
        cls.mailer.chmod(0o755)
        cls.mailer.with_suffix(".sent").touch()
        cls.home.set("", f'mailer = "{cls.mailer}"')

    def test_an_applicant_returns_however_the_keyboard_spells_and_only_a_hash_is_stored(self):
        me = self.member(self.apply("ana")).me
        self.assertEqual(me["organisation"]["state"], "pending")
        self.assertEqual(self.member(self.attempt(" Ａna", FIRST.replace("7", "７"))).me, me)
        self.assertEqual(refusal(self.attempt("ana", FIRST.upper())), (409, "password_wrong"))
        self.assertEqual(self.attempt("nobody").body, self.attempt("ana", SECOND).body)
        stored = Path(self.home.folder, "state/platform.db").read_bytes()
        self.assertEqual((b"$argon2id$v=19$m=65536,t=2" in stored, FIRST.encode() in stored), (True, False))

    def test_a_refused_application_leaves_nothing(self):
        self.member(self.apply("bo"))
        before = self.operator.json("/v1/organisations")
        for name, password, code in (("BO", FIRST, "email_taken"), ("-x", FIRST, "email_invalid"),
                                     ("a@b.cn,c", FIRST, "email_invalid"), ("x", "九个汉字还是太短了", "password_short"),
                                     ("x", "1234567890", "password_plain"), ("x", "x@example.org", "password_plain")):
            self.assertEqual(refusal(self.apply(name, password))[1], code)
        self.assertEqual(self.apply("x", FIRST * 100).status, 400)
        self.assertEqual(self.operator.json("/v1/organisations"), before)

    def test_nothing_that_stems_from_a_token_sets_a_password(self):
        chen = self.company("Tokens")
        token = Member(self.port, chen.json("/v1/tokens", {})["token"])
        for each in (token, token.session(), token.session().session(), self.by_link(token, chen)):
            self.assertEqual(refusal(set_password(each, "chen")), (409, "password_by_token"))

    def test_a_change_needs_the_password_and_a_reset_anothers_link_and_both_end_other_sign_ins(self):
        dai = self.company("Resets")
        set_password(dai, "dai")
        other, token = self.member(self.attempt("dai")), Client(self.port, dai.json("/v1/tokens", {})["token"])
        for each in (dai, self.by_link(dai, dai)):
            self.assertEqual(refusal(set_password(each, "dai", SECOND))[1], "current_password_wrong")
        set_password(dai, "dai", SECOND, current=FIRST)
        self.assertEqual(status(dai, other, token), [200, 401, 200])
        again = self.by_link(self.operator, dai)
        self.assertEqual([set_password(again, "dai").status for _ in range(2)], [204, 409])
        self.assertEqual(status(again, dai), [200, 401])
        self.assertEqual([self.attempt("dai", each).status for each in (FIRST, SECOND)], [201, 409])
        self.operator.json(f"/v1/organisations/{again.org}/suspend", {})
        self.assertEqual(set_password(again, "dai", SECOND, current=FIRST).status, 204)

    def test_a_link_that_another_made_cannot_be_opened_unnoticed(self):
        def subjects(name):
            lines = self.mailer.with_suffix(".sent").read_text().splitlines()
            return [words for line in lines for words in ("has a new password", "sign-in link", "new mail address")
                    if line.startswith(f"{name}@example.org ") and words in line]

        boss = self.company("Noticed")
        lan = boss.invite("Lan")
        set_password(lan, "lan")
        own_device, link = self.member(self.attempt("lan")), boss.json(self.path(lan) + "/link", {})
        self.assertEqual(status(lan, own_device), [200, 200])
        intruder = Member.by_link(self.port, link)
        self.assertEqual(status(lan, own_device, intruder), [401, 401, 200])
        set_password(intruder, "elsewhere", SECOND)
        wait_until(lambda: subjects("lan") == ["has a new password", "sign-in link", "new mail address"], "she is told")
        audit = str(self.operator.json("/v1/audit"))
        for words in (f"made by {boss.me['user']}", "instead of lan@example.org"):
            self.assertIn(words, audit)

    def test_a_link_to_oneself_signs_in_a_further_device(self):
        ning = self.company("Devices")
        self.assertEqual(status(self.by_link(ning, ning), ning), [200, 200])

    def test_a_password_from_a_colleagues_link_has_that_links_limits(self):
        fei = self.company("Colleagues")
        for ending in (("/role", {"role": "member"}, "POST"), ("", None, "DELETE")):
            colleague = fei.invite("Gu", "administrator")
            way_back = self.path(fei) + "/link"
            set_password(self.by_link(colleague, fei), "fei")
            back = self.member(self.attempt("fei"))
            self.assertEqual(refusal(back.ask(way_back, {}))[1], "signed_in_by_colleague")
            self.assertEqual(set_password(back, "fei", SECOND, current=FIRST).status, 204)
            self.operator.ask(self.path(colleague) + ending[0], *ending[1:])
            self.assertEqual((status(back), self.attempt("fei", SECOND).status), ([401], 409))
            fei = Member.by_link(self.port, self.operator.json(way_back, {}))

    def test_wrong_attempts_stop_one_address_and_not_the_owner_at_another(self):
        self.member(self.apply("hua"))
        with ThreadPoolExecutor(14) as pool:
            answers = list(pool.map(lambda _: refusal(self.attempt("hua", SECOND)), range(14)))
        self.assertEqual(answers.count((429, "password_attempts")), 4)
        form = json.dumps({"email": "hua@example.org", "password": FIRST}).encode()
        proxied = urllib.request.Request(f"{self.url}/v1/sign-in/password", form, {"X-Forwarded-For": "192.0.2.7"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(proxied) as answer:
            self.assertEqual(answer.status, 201)

    def test_the_command_applies_changes_the_password_and_returns(self):
        self.output("login", self.url, "--apply", "Shell", "--name", "Jin", "--email", "jin@example.org", typed=FIRST)
        self.assertIn("pending", self.output("org", "show"))
        self.output("login", "--set-password", typed=f"{FIRST}\n{SECOND}\n")
        self.output("logout")
        self.assertIn("as Jin,", self.output("login", self.url, "--email", "jin@example.org", typed=f"\ufeff{SECOND}\r\n"))
        self.output("login", self.operator.json("/v1/invitations", {})["url"], "--email", "kai@example.org", typed=FIRST)
        self.member(self.attempt("kai"))

    def test_the_page_applies_and_returns(self):
        self.in_browser("password", link=self.operator.json("/v1/invitations", {"name": "Wen"})["url"])

    def test_mail_tells_once_of_approval_expiring_results_and_a_low_balance(self):
        def mails(name, words):
            lines = self.mailer.with_suffix(".sent").read_text().splitlines()
            return [line for line in lines if line.startswith(f"{name}@example.org ") and words in line]

        mei = self.member(self.apply("mei", contact="王 0512-1234，Desk@example.org"))
        org = f"/v1/organisations/{mei.org}"
        for _ in range(2):
            self.operator.json(f"{org}/approve", {})
        self.operator.json(f"{org}/top-ups", {"amount": "100", "reference": "in"})
        gone = mei.submit("echo 0")
        wait_until(lambda: mei.ask(f"/v1/jobs/{gone}/outputs", method="DELETE").status == 204, "she discards results")
        job = mei.submit("echo 1 > result", outputs=["result"])
        wait_until(lambda: mails("mei", f"/#/jobs/{job}"), "she hears of her results")
        self.assertNotIn(gone, mails("mei", f"/#/jobs/{job}")[0])
        self.home.stop()
        self.home.start()
        self.operator.json(f"{org}/top-ups", {"amount": "-99", "reference": "out"})
        wait_until(lambda: mails("mei", "has only") and mails("desk", "只剩"), "both hear of the balance")
        self.assertEqual([len(mails(name, words)) for name in ("mei", "desk") for words in ("approved", "deleted")], [1, 1, 1, 0])

    def test_mail_warns_before_an_idle_session_stops(self):
        yun = self.member(self.apply("yun"))
        self.operator.json(f"/v1/organisations/{yun.org}/approve", {})
        self.operator.json(f"/v1/organisations/{yun.org}/top-ups", {"amount": "100", "reference": "yun"})
        # It outlasts the stop's TERM, so that a slow machine has time too.
        job = yun.submit("trap '' TERM; seq 99999; sleep 600", passed_through={"idle": "4"})
        sent = self.mailer.with_suffix(".sent")
        wait_until(lambda: re.search(f"yun@example.org .*The session {job} is idle", sent.read_text()), "she is warned")


class UpgradedPlatform(WithPasswords):
    @classmethod
    def configure(cls):
        config = Path(cls.home.config)
        config.write_text(config.read_text().replace("passwords = true", ""))

    def test_it_has_neither_passwords_nor_applications(self):
        answers = self.attempt("ana"), set_password(self.newcomer(), "ana"), self.apply("ana")
        self.assertEqual([refusal(each)[1] for each in answers], ["passwords_off", "passwords_off", "applications_off"])


class RestoredPlatform(WithPasswords):
    pools = dict(WithPasswords.pools, taihu="name=cpu,nodes=1,cpus=1,memory_gb=1")

    def is_sealed(self):
        with closing(sqlite3.connect(f"{self.home.folder}/state/platform.db")) as db:
            return not db.execute("SELECT 1 FROM changes WHERE NOT is_sent").fetchall()

    def test_what_was_revoked_since_the_backup_never_works_and_a_new_password_returns(self):
        ana, newcomer, script = self.company("Silk"), self.newcomer(), self.local("script")
        people = {"ana": ana, "bo": newcomer}
        for name, person in people.items():
            set_password(person, name)
        stolen, backup = self.member(self.attempt("ana")), f"{self.sites.folder}/backup"
        self.home.hansa("backup", backup, check=True)
        self.home.hansa("token", "revoke", script.token.split("_")[1], check=True)
        for name, person in people.items():
            set_password(person, name, SECOND, current=FIRST)
        wait_until(self.is_sealed, "the changes are sealed")
        self.home.hansa("submit", "--sites", "taihu", "--wait", "--wrap", "true", cwd=self.own_folder, check=True)  # follows them
        self.home.stop()
        shutil.move(self.home.folder, f"{self.sites.folder}/lost")
        self.home.hansa("restore", backup, self.home.folder, check=True)
        self.sites.taihu.stop()
        for _ in range(2):
            self.home.stop()
            self.home.start()
            self.assertEqual(status(stolen, script, self.local("new")), [503, 503, 200])
            self.assertEqual(refusal(self.attempt("ana")), (503, "revocations_awaited"))
        self.sites.taihu.start()
        wait_until(lambda: self.assertNotIn(200, status(stolen, script)) or status(ana) == [200], "the changes return")
        self.assertEqual(status(stolen, script), [401, 401])
        self.assertEqual([self.attempt(*each).status for each in (["ana"], ["bo"], ["ana", SECOND])], [409, 409, 201])


class RestoredWithoutItsPeer(WithPasswords):
    pools = RestoredPlatform.pools

    def test_people_get_in_and_compute_once_the_peer_is_forgotten(self):
        ana, backup = self.company("Silk"), f"{self.sites.folder}/backup"
        set_password(ana, "ana")
        self.home.hansa("backup", backup, check=True)
        self.home.stop()
        self.sites.taihu.kill()
        shutil.move(self.home.folder, f"{self.sites.folder}/lost")
        self.home.hansa("restore", backup, self.home.folder, check=True)
        self.home.start()
        self.assertEqual(status(ana), [503])
        wait_until(lambda: self.home.hansa("site", "forget", "taihu").returncode == 0, "taihu is forgotten")
        for _ in range(2):
            wait_until(lambda: status(ana) == [200], "she gets in")
            self.home.wait_for(self.member(self.attempt("ana")).submit("true"), "COMPLETED")
            self.home.stop()
            self.home.start()


if __name__ == "__main__":
    unittest.main()
