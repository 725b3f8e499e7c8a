"""hansa login at imitations of providers, each with the habits that docs/operators/sign-in.md lists."""
import base64
import hashlib
import http.server
import json
import subprocess
import threading
import time
import unittest
from pathlib import Path
from urllib.parse import parse_qsl

import support  # noqa: F401
from companies import Member, refusal
from signing_in import SigningIn
from web_site import Client


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def openssl(*words, data=b""):
    return subprocess.run(["openssl", *words], input=data, capture_output=True, check=True).stdout


class Imitation(http.server.BaseHTTPRequestHandler):
    """The person consents at once. The server's `habits` change its answers."""

    def log_message(self, *_):
        pass

    def do_GET(self):
        form = dict(parse_qsl(self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()))
        form["login"] = base64.b64decode(self.headers.get("Authorization", "")[6:]).decode()
        answer = getattr(self, self.path.split("/")[-1].replace("-", "_"))(self.server, form)
        self.send_response(400 if "error" in answer else 200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_POST = do_GET

    def openid_configuration(self, own, _):
        paths = dict(authorization_endpoint="/", token_endpoint="/token", device_authorization_endpoint="/device",
                     jwks_uri="/keys", issuer=own.habits.get("issuer", "/common/v2.0"))
        return {"code_challenge_methods_supported": ["S256"], **{name: own.url + path for name, path in paths.items()}}

    def keys(self, own, _):
        modulus = bytes.fromhex(openssl("rsa", "-in", own.key, "-noout", "-modulus").decode().split("=")[1])
        return {"keys": [{"kty": "RSA", "e": "AQAB", "n": encoded(modulus), **own.habits.get("key", {})}]}

    def device(self, own, form):
        own.begun = form
        if not own.habits.get("demands", {}).items() <= form.items():
            return {"error": "invalid_request"}
        return {"device_code": "a.b", "user_code": "AB", "interval": 1, own.habits.get("address", "verification_uri"): own.url}

    def token(self, own, form):
        own.finished, proof = form, encoded(hashlib.sha256(form.get("code_verifier", "").encode()).digest())
        if form["device_code"] != "a.b" or own.begun.get("code_challenge", proof) != proof:
            return {"error": "invalid_grant"}
        claims = dict(iss=own.url + "/common/v2.0", aud=form["client_id"], sub="mei", iat=time.time(), exp=time.time() + 600)
        text = ".".join(encoded(json.dumps(each).encode()) for each in ({"alg": "RS256"}, claims | own.habits.get("claims", {})))
        return {"id_token": text + "." + encoded(openssl("dgst", "-sha256", "-sign", own.key, data=text.encode()))}


class Providers(SigningIn):
    @classmethod
    def configure(cls):
        own = cls.provider = cls.enterClassContext(http.server.HTTPServer(("127.0.0.1", 0), Imitation))
        own.url, own.key = f"http://127.0.0.1:{own.server_port}", f"{cls.sites.folder}/provider.key"
        openssl("genrsa", "-out", own.key, "2048")
        threading.Thread(target=own.serve_forever).start()
        cls.addClassCleanup(own.shutdown)
        for name in ("first", "second"):
            Path(cls.home.folder, name).touch(0o600)
            Path(cls.home.folder, name).write_text(name)
        cls.home.set("platform", f'oidc_issuer = "{own.url}/common/v2.0"\noidc_client_id = "hansa"')
        cls.home.set("platform", 'oidc_client_secret_file = "first"')
        cls.plain = Path(cls.home.config).read_text()

    def use(self, keys="", **habits):
        self.provider.habits = habits
        self.home.stop()
        Path(self.home.config).write_text(self.plain)
        self.home.set("platform", keys)
        self.home.start()

    def finish(self, **claims):
        self.provider.habits["claims"] = claims
        code = Client(self.port).json("/v1/sign-in/device", {})["device_code"]
        return json.loads(Client(self.port).ask("/v1/sign-in/device/finish", {"device_code": code}).body)

    def test_keycloak_gets_pkce_dex_the_secret_in_the_form_and_a_strict_one_in_the_header(self):
        self.use()
        for demands in ({"code_challenge_method": "S256"}, {"client_secret": "first"}, {"login": "hansa:first"}):
            self.provider.habits = {"demands": demands}
            self.assertIn("token", self.finish())

    def test_google_has_a_second_client_and_its_own_word_for_the_address(self):
        self.use('oidc_device_client_id = "tv"\noidc_device_client_secret_file = "second"', address="verification_url")
        self.output("login", self.url)
        self.assertEqual(self.provider.finished["login"], "tv:second")
        self.assertIn("client_id=hansa", Client(self.port).json("/v1/sign-in/code", {"redirect_uri": self.url})["url"])

    def test_entra_admits_the_listed_tenants_and_keeps_their_people_apart(self):
        def of(tenant):
            return {"tid": tenant, "iss": f"{self.provider.url}/{tenant}/v2.0"}

        self.use(issuer="/{tenantid}/v2.0")
        self.assertIn("platform.oidc_tenants", self.hansa("login", self.url).stderr)
        self.use('oidc_tenants = ["a", "b"]\noidc_device_client_id = "hansa"', issuer="/{tenantid}/v2.0",
                 key={"issuer": of("{tenantid}")["iss"]})
        self.assertEqual(len({Member(self.port, self.finish(**of(each))["token"]).me["user"] for each in "aba"}), 2)
        self.assertNotIn("first", str([self.provider.begun, self.provider.finished]))
        self.assertIn("does not list", self.finish(**of("c"))["detail"])
        self.assertIn("another issuer", self.finish(**of("c") | {"tid": "a"})["detail"])
        self.provider.habits["key"] = {"issuer": of("b")["iss"]}
        self.assertIn("key of another issuer", self.finish(**of("a"))["detail"])

    def test_casdoor_admits_the_listed_audiences(self):
        self.use('oidc_audiences = ["hansa-org-silk"]')
        self.assertIn("token", self.finish(aud=["hansa-org-silk"], azp="hansa"))
        self.assertIn("oidc_audiences", self.finish(aud=["hansa-org-tea"], azp="hansa")["detail"])
        self.use('oidc_device_client_id = "hansa-org-silk"\noidc_audiences = ["hansa"]')
        self.assertIn("token", self.finish(azp="hansa"))

    def test_a_providers_person_has_its_mail_address_and_sets_no_password(self):
        self.use()
        mei = Member(self.port, self.finish(email="Mei@example.org")["token"])
        self.assertEqual(mei.json("/v1/me/password")["email"], "mei@example.org")
        form = {"email": "mei@example.org", "password": "green tea leaves"}
        self.assertEqual(refusal(mei.ask("/v1/me/password", form, "PUT"))[1], "password_at_provider")

    def test_a_sign_in_returns_only_to_the_configured_page(self):
        self.use(f'url = "{self.url}/portal"')
        ask = Client(self.port).ask
        self.assertEqual(ask("/v1/sign-in/code", {"redirect_uri": f"{self.url}/portal/"}).status, 200)
        for page in (f"{self.url}/", f"{self.url}/portal/../", f"{self.url}/portals/"):
            for path, more in (("code", {}), ("code/finish", {"code": "1", "verifier": "2"})):
                self.assertEqual(refusal(ask(f"/v1/sign-in/{path}", {"redirect_uri": page, **more}))[1], "redirect_foreign")


if __name__ == "__main__":
    unittest.main()
