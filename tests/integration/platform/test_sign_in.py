"""Signing in without a provider, signing out, and people's own tokens."""
import random
import sqlite3
import time
import unittest
from contextlib import closing
from datetime import datetime
from pathlib import Path

import support  # noqa: F401
from companies import Member, refusal
from signing_in import SigningIn
from sites import wait_until
from web_site import Client

DAY_S = 86_400


def works(client):
    return client.ask("/v1/me").status == 200


class SignIn(SigningIn):
    def token_of(self, maker, **form):
        made = maker.json("/v1/tokens", form)
        holder = Member(self.port, made["token"])
        holder.path, holder.expires = f"/v1/tokens/{made['id']}", made["expires"]
        return holder

    def test_a_link_signs_in_once_for_90_days_and_a_look_at_it_uses_nothing(self):
        form, visitor = {"secret": self.operator.json("/v1/invitations", {})["secret"]}, Client(self.port)
        self.assertEqual(visitor.json("/v1/sign-in/link/preview", form)["kind"], "newcomer")
        for bad in (b"[", {}, {"secret": 1}, {**form, "name": "x" * 201}, {**form, "device": "\x1b"}):
            self.assertEqual(visitor.ask("/v1/sign-in/link", bad).status, 400, bad)
        made = visitor.json("/v1/sign-in/link", {**form, "name": "梅"})
        self.assertEqual(Member(self.port, made["token"]).me["person"]["name"], "梅")
        self.assertEqual(round((datetime.fromisoformat(made["expires"]).timestamp() - time.time()) / DAY_S), 90)
        self.assertEqual(refusal(visitor.ask("/v1/sign-in/link", form)), (409, "link_over"))

    def test_a_sign_in_that_can_not_be_stored_leaves_its_link_unused(self):
        link = self.operator.json("/v1/invitations", {})
        with closing(sqlite3.connect(Path(self.home.folder, "state/platform.db"))) as store:
            store.execute("CREATE TRIGGER broken BEFORE INSERT ON credentials BEGIN SELECT raise(ABORT, 'full'); END")
            failed = Client(self.port).ask("/v1/sign-in/link", {"secret": link["secret"]})
            store.execute("DROP TRIGGER broken")
        self.assertEqual((failed.status, works(Member.by_link(self.port, link))), (500, True))

    def test_signing_out_lasts_over_a_kill(self):
        ana, mei = self.newcomer(), self.local("mei")
        stay, leave = [ana.session(), mei.session(), self.token_of(ana)], [ana, mei.session()]
        for each in leave:
            self.assertEqual(each.ask("/v1/sessions/current", method="DELETE").status, 204)
        self.home.kill()
        self.home.start()
        self.assertEqual([works(each) for each in stay + leave], [True] * 3 + [False] * 2)
        kept = b"".join(path.read_bytes() for path in Path(self.home.folder, "state").iterdir() if path.is_file())
        self.assertFalse([each for each in stay + leave if each.token[-30:].encode() in kept])

    def test_a_token_has_no_more_rights_than_its_maker(self):
        ana = self.company("Rights")
        for form in ({"role": "operator"}, {"user": "chief"}, {"account": "daemon"}, {"expires_s": 367 * DAY_S}):
            self.assertEqual(ana.ask("/v1/tokens", form).status, 400, form)
        invitations = f"/v1/organisations/{ana.org}/invitations"
        self.assertEqual(self.token_of(ana.invite("Bo")).ask(invitations, {}).status, 403)
        reader = self.token_of(ana, role="reader")
        for holder in (reader, reader.session()):
            self.assertEqual(holder.ask("/v1/jobs").status, 200)
            for path in ("/v1/tokens", "/v1/jobs", invitations):
                self.assertEqual(refusal(holder.ask(path, {})), (403, "token_reads_only"))

    def test_what_a_token_makes_ends_with_it(self):
        ana = self.company("Lives")
        token = self.token_of(ana, expires_s=DAY_S)
        session = token.session()
        for maker in (token, session):
            self.assertEqual(refusal(maker.ask("/v1/tokens", {"expires_s": 2 * DAY_S})), (409, "token_outlives_maker"))
        child, code = self.token_of(session), token.json("/v1/sessions/codes", {})["code"]
        self.assertEqual(child.expires, token.expires)
        ana.ask(token.path, method="DELETE")
        self.assertEqual([works(each) for each in (ana, token, session, child)], [True, False, False, False])
        self.assertEqual(refusal(Client(self.port, code).ask("/v1/sessions", {}))[1], "sign_in_over")

    def test_a_sign_in_by_a_link_ends_with_the_token_that_made_the_link(self):
        ana = self.company("Links")
        for person in (ana, ana.invite("Mei")):
            token, visitor = self.token_of(ana, expires_s=DAY_S), Client(self.port)
            path = f"/v1/organisations/{ana.org}/members/{person.me['person']['id']}/link"
            made = visitor.json("/v1/sign-in/link", {"secret": token.session().json(path, {})["secret"]})
            self.assertEqual(made["expires"], token.expires)
            unused = {"secret": token.json(path, {})["secret"]}
            ana.ask(token.path, method="DELETE")
            # A link that somebody else has made is a reset, which also ends the member's other sign-ins.
            self.assertEqual([works(person), works(Client(self.port, made["token"]))], [person is ana, False])
            self.assertEqual(refusal(visitor.ask("/v1/sign-in/link", unused)), (409, "link_over"))

    def test_a_token_expires(self):
        token = self.token_of(self.newcomer(), expires_s=0.2)
        wait_until(lambda: refusal(token.ask("/v1/me")) == (401, "own_token_over"), "the token expires")

    def test_only_its_person_and_an_operator_see_and_revoke_a_token(self):
        ana, other = self.newcomer(), self.newcomer()
        token = self.token_of(ana, name="mine")
        self.assertEqual(other.json("/v1/tokens")["tokens"], [])
        listed = self.operator.json("/v1/tokens")["tokens"]
        for each in listed:
            self.assertEqual(other.ask(f"/v1/tokens/{each['id']}", method="DELETE").status, 404)
        self.assertIn("mine", [each.get("name") for each in listed])
        self.operator.ask(token.path, method="DELETE")
        self.assertFalse(works(token))
        wanted = {("token-create", ana.me["user"]), ("link-use", ana.me["user"]), ("token-revoke", "operator chief")}
        wait_until(lambda: wanted <= {(line["act"], line["actor"]) for line in self.operator.json("/v1/audit")["lines"]},
                   "the audit log has them")

    def test_a_person_has_twenty_tokens_and_twenty_sign_ins(self):
        ana = self.newcomer()
        self.assertEqual([ana.ask("/v1/tokens", {}).status for _ in range(21)], [201] * 20 + [409])
        sessions = [ana.session() for _ in range(20)]
        self.assertEqual([works(each) for each in [ana, *sessions]], [False] + [True] * 20)

    def test_the_command_signs_in_by_a_link_and_comes_back_with_a_token(self):
        link = self.operator.json("/v1/invitations", {})["url"]
        self.assertIn("as 梅,", self.output("login", link, "--name", "梅"))
        self.assertEqual(self.logins.stat().st_mode & 0o777, 0o600)
        token = self.output("token", "create", "--name", "nightly")
        session = Client(self.port, self.logins.read_text().split()[1])
        self.output("logout")
        self.assertEqual((works(session), self.logins.read_text()), (False, ""))
        self.assertIn("add --email", self.hansa("login", self.url).stderr)
        self.assertIn("as 梅,", self.output("login", self.url, "--with-token", typed=token))
        self.assertIn('"name":"梅"', self.output("login", self.url, "--with-token", "--json", typed=token))
        token_id, name = self.output("token", "list", "--noheader").split()[:2]
        self.assertEqual(name, "nightly")
        self.output("token", "revoke", token_id)
        self.assertIn("hansa login", self.hansa("token", "list").stderr)

    def test_a_stored_sign_in_goes_only_to_its_address(self):
        self.output("login", f"{self.url}/#code={self.newcomer().json('/v1/sessions/codes', {})['code']}")
        self.output("token", "list", HANSA_URL=self.url + "/")
        self.assertIn("a token is needed", self.hansa("token", "list", HANSA_URL=f"http://localhost:{self.port}").stderr)

    def test_a_file_of_sign_ins_that_can_not_be_used_is_named_and_costs_no_link(self):
        link = self.operator.json("/v1/invitations", {})["url"]
        self.assertIn("can't store", self.hansa("login", link, XDG_CONFIG_HOME=self.home.config).stderr)
        self.output("login", link)
        self.logins.write_text(self.logins.read_text(), encoding="utf-8-sig", newline="\r\n")
        self.output("token", "list")
        self.logins.write_text("half")
        self.assertIn(f"{self.logins} is not as", self.hansa("queue", HANSA_URL=self.url).stderr)
        self.logins.chmod(0o644)
        self.assertIn("chmod 600", self.hansa("queue", HANSA_URL=self.url).stderr)

    def test_any_damage_to_the_file_of_sign_ins_ends_in_a_message(self):
        self.output("login", self.operator.json("/v1/invitations", {})["url"])
        whole, draw = self.logins.read_bytes(), random.Random(1)
        for _ in range(30):
            at = draw.randrange(len(whole) - 1)
            self.logins.write_bytes(whole[:at] + draw.randbytes(draw.randrange(8)) + whole[at + 9:])
            self.assertRegex(self.hansa("token", "list", HANSA_URL=self.url).stderr, "hansa login|token is (needed|not known)")

    def test_the_page_signs_in_by_a_link_and_keeps_tokens(self):
        ana = self.company("Silk <b>Works")
        self.in_browser("link", link=ana.json(f"/v1/organisations/{ana.org}/invitations", {})["url"],
                        token=self.operator.token)


if __name__ == "__main__":
    unittest.main()
