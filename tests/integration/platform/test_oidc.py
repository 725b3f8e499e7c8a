"""Signing in at a real identity provider (provider.mjs)."""
import html
import json
import re
import ssl
import subprocess
import time
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import parse_qs, quote, urlencode, urlsplit

import support  # noqa: F401
from companies import Member, refusal
from nginx import NGINX, listens, start_nginx
from signing_in import BUILD, SigningIn
from sites import DEADLINE_S, PROGRAMS, free_ports, wait_until
from web_site import Client


class WithProvider(SigningIn):
    trust = None

    @classmethod
    def start_provider(cls, tls=None, **client):
        port, cls.proxy = free_ports(1), free_ports(1)
        cls.issuer = f"{'https' if tls else 'http'}://127.0.0.1:{port}"
        pages = [f"http://127.0.0.1:{cls.port}/", f"http://127.0.0.1:{cls.proxy}/portal/"]
        setup = dict(build=BUILD, issuer=cls.issuer, tls=tls, client=dict(client, client_id="hansa", redirect_uris=pages))
        provider = cls.enterClassContext(subprocess.Popen(
            ["node", Path(__file__).with_name("provider.mjs"), json.dumps(setup)], stdout=subprocess.DEVNULL))
        cls.addClassCleanup(provider.kill)
        cls.home.set("platform", f'oidc_issuer = "{cls.issuer}"\noidc_client_id = "hansa"\noidc_title = "City Account"')
        wait_until(lambda: listens(port), "the provider listens")

    def browser(self):
        return urllib.request.build_opener(urllib.request.HTTPCookieProcessor(), urllib.request.ProxyHandler({}),
                                           urllib.request.HTTPSHandler(context=self.trust))

    def consent(self, url, login="ana", **more):
        """Sends each of the provider's forms. Returns the address where that ends."""
        browser, form = self.browser(), None
        for _ in range(6):
            with browser.open(url, form, DEADLINE_S) as answer:
                text = answer.read().decode()
            if not (action := re.search(r'<form[^>]*action="([^"]+)"', text)):
                break
            hidden = dict(re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', text))
            url, form = html.unescape(action[1]), urlencode(dict(hidden, login=login, password="any", **more)).encode()
        return answer.url

    def begin(self):
        return Client(self.port).ask("/v1/sign-in/code", {"redirect_uri": self.url + "/"})

    def code_of(self, login):
        flow = json.loads(self.begin().body)
        code, = parse_qs(urlsplit(self.consent(flow["url"], login)).query)["code"]
        return {"redirect_uri": self.url + "/", "code": code, "verifier": flow["verifier"]}

    def finish(self, form):
        return Client(self.port).ask("/v1/sign-in/code/finish", form)

    def newcomer(self, name="ana"):
        return Member(self.port, Client(self.port).json("/v1/sign-in/code/finish", self.code_of(name))["token"])


class ConfidentialClient(WithProvider):
    @classmethod
    def configure(cls):
        secret, file = "a secret: 100% + more & more", Path(cls.home.folder, "oidc.secret")
        file.touch(0o600)
        file.write_text(secret + "\r\n", encoding="utf-8-sig")
        cls.home.set("platform", 'oidc_client_secret_file = "oidc.secret"')
        cls.start_provider(client_secret=secret)

    def tearDown(self):
        self.provider()

    def provider(self, **fault):
        """Returns how many requests it has left hanging."""
        with self.browser().open(f"{self.issuer}/test?{quote(json.dumps(fault))}") as answer:
            return int(answer.read())

    def invitation(self, name):
        founder = self.newcomer(name)
        org = "/v1/organisations/" + founder.json("/v1/organisations", {"name": name, "contact": "a@example.org"})["id"]
        self.operator.json(f"{org}/approve", {})
        return founder.json(f"{org}/invitations", {})

    def hansa_login(self, address, **answers):
        command = self.enterContext(subprocess.Popen([f"{PROGRAMS}/hansa", "login", address], env={"HOME": self.own_folder},
                                                     text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(command.kill)
        self.consent(re.search(r"open (\S+)", command.stdout.readline())[1], **answers)
        return command.communicate(timeout=DEADLINE_S)[0]

    def test_a_subject_stays_one_person_while_keys_rotate_and_is_no_local_user(self):
        first = self.newcomer("root").me
        self.assertEqual((first["role"], first["person"]["name"]), ("user", "root 王"))
        self.assertNotIn(first["user"], ("root", self.newcomer("bo").me["user"]))
        for algorithm in ("PS256", "ES256"):
            self.provider(algorithm=algorithm)
            self.assertEqual(self.newcomer("root").me, first)

    def test_a_code_works_once_and_only_with_its_verifier(self):
        form = self.code_of("ana")
        self.assertEqual([self.finish(each).status for each in ({**form, "verifier": "x" * 43}, form, form)], [409, 201, 409])

    def test_an_id_token_that_is_wrong_in_one_way_is_refused(self):
        self.provider(token={"claims": {"aud": ["other", "hansa"], "azp": "hansa"}})
        self.assertEqual(self.finish(self.code_of("ana")).status, 201)
        for change, words in (({"claims": {"iss": self.issuer + "/other"}}, "another issuer"),
                              ({"claims": {"aud": "other"}}, "another client"),
                              ({"claims": {"aud": ["hansa", "other"]}}, "another client"),
                              ({"claims": {"azp": "other"}}, "another client"),
                              ({"claims": {"exp": time.time() - 200}}, "has expired"),
                              ({"claims": {"exp": "never"}}, "has expired"),
                              ({"claims": {"nbf": time.time() + 3600}}, "not valid yet"),
                              ({"claims": {"iat": None}}, "when it was issued"),
                              ({"claims": {"nonce": None}}, "another sign-in"),
                              ({"claims": {"sub": ""}}, "no subject"),
                              ({"header": {"alg": "none"}}, "not signed"),
                              ({"header": {"alg": "HS256"}}, "not signed"),
                              ({"header": {"alg": "ES256"}}, "none of its keys"),
                              ({"header": {"crit": ["x"], "x": 1}}, "critical"),
                              ({"key": "second"}, "none of its keys")):
            with self.subTest(change):
                self.provider(token=change)
                self.assertIn(words, json.loads(self.finish(self.code_of("ana")).body)["detail"])

    def test_a_broken_provider_is_named(self):
        for fault, status, words in (({"drops": True}, 503, "does not answer"),
                                     ({"status": 502}, 503, "answers 502"),
                                     ({"status": 404}, 409, "openid-configuration answers 404"),
                                     ({"status": 200, "bytes": 100_000}, 409, "without JSON"),
                                     ({"status": 200, "bytes": 2_000_000}, 409, "more than 1 MiB"),
                                     ({"discovery": {"issuer": "\x1b[2J"}}, 409, "calls itself '?[2J'"),
                                     ({"discovery": {"authorization_endpoint": "javascript:1"}}, 409, "not an https")):
            self.provider(**fault)
            answer = self.begin()
            self.assertIn(words, answer.body.decode())
            self.assertEqual(answer.status, status)

    def test_a_provider_that_hangs_holds_up_only_sign_ins(self):
        ana = self.newcomer()
        self.provider(hangs=True)
        with ThreadPoolExecutor() as pool:
            begun = pool.submit(self.begin)
            wait_until(lambda: self.provider(hangs=True), "the provider is asked")
            self.assertEqual((ana.ask("/v1/me").status, begun.done()), (200, False))
            self.assertEqual(refusal(begun.result()), (503, "provider_silent"))

    def test_the_command_joins_by_the_device_flow_and_a_removal_ends_that_for_good(self):
        link = self.invitation("Devices")
        self.assertEqual(refusal(Client(self.port).ask("/v1/sign-in/link", {"secret": link["secret"]}))[1], "provider_first")
        self.assertIn("as chen 王,", self.hansa_login(link["url"], login="chen"))
        self.output("queue")
        chen = Member(self.port, self.output("token", "create").strip())
        self.operator.ask(f"/v1/organisations/{chen.org}/members/{chen.me['person']['id']}", method="DELETE")
        self.newcomer("chen")
        self.assertEqual(chen.ask("/v1/me").status, 401)
        self.assertIn("has ended", self.hansa("queue").stderr)

    def test_a_device_waits_until_the_person_answers_and_may_be_declined(self):
        visitor = Client(self.port)
        code = visitor.json("/v1/sign-in/device", {})["device_code"]
        self.assertEqual(visitor.json("/v1/sign-in/device/finish", {"device_code": code}), {"slow_down": False})
        self.assertIn("declined", self.hansa_login(self.url, abort="yes"))

    @unittest.skipUnless(NGINX, "needs nginx")
    def test_the_page_signs_in_behind_a_path_of_nginx(self):
        self.in_browser("provider", secret=self.invitation("Browsers")["secret"], proxy=start_nginx(self, self.proxy))


class PublicClientOverTls(WithProvider):
    @classmethod
    def configure(cls):
        key, cert = Path(cls.home.folder, "provider.key"), Path(cls.home.folder, "provider.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=provider", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert], check=True, capture_output=True)
        cls.trust = ssl.create_default_context(cafile=cert)
        cls.start_provider({"key": key.read_text(), "cert": cert.read_text()}, token_endpoint_auth_method="none")

    def test_its_certificate_must_be_trusted(self):
        self.assertIn(b"certificate is not trusted", self.begin().body)
        self.home.stop()
        self.home.set("platform", 'oidc_ca_file = "provider.pem"')
        self.home.start()
        self.assertEqual(self.newcomer().me["person"]["name"], "ana 王")


if __name__ == "__main__":
    unittest.main()
