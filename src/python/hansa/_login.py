"""Signs in as `hansa login` does (src/clients/command/verbs/login.cpp), and shares its file of sign-ins."""
from __future__ import annotations

import os
import socket
import sys
import time
from typing import Any

from ._address import Address, find_address, not_signed_in, plain_url, settings_folder, stored_logins
from ._errors import Error
from ._http import Api
from ._own_files import replace_private_file
from ._terminal import printable, remark, typed_secret


def store_logins(logins: list[Address]) -> None:
    replace_private_file(settings_folder() / "logins", "".join(f"{each.url} {each.token}\n" for each in logins).encode())


def logins_beside(url: str) -> list[Address]:
    return [each for each in stored_logins() if each.url != url]


def site_meant(link: str) -> str:
    url = link or os.environ.get("HANSA_URL") or next((each.url for each in stored_logins()), "")
    if not url:
        raise Error("usage", "bad_address", "name the site's page, as in https://compute.example.org, or your link of invitation")
    return plain_url(url)


class SignIn:
    """The ways to sign in. Each by_*() method returns the site's answer, with `token` and `expires`."""

    def __init__(self, url: str) -> None:
        self._url, self._device = url, f"python -m hansa login, {printable(socket.gethostname())}"

    def ask(self, route: str, body: Any = None, token: str = "") -> Any:
        return Api(Address(url=self._url, token=token), 0).ask("GET" if body is None else "POST", route, body)

    def by_token(self, token: str) -> Any:
        if not token.strip():
            raise Error("usage", "bad_token", "the token or link is incomplete: copy all of it")
        return self.ask("sessions", {"device": self._device}, find_address(self._url, token, "").token)

    def by_password(self, email: str) -> Any:
        if not email and not sys.stdin.isatty():
            raise Error("usage", "bad_option", "a password needs your email address: add --email ADDRESS")
        form = {"email": email or input("Email: "), "password": typed_secret("Password: "), "device": self._device}
        return self.ask("sign-in/password", form)

    def by_invitation(self, secret: str, name: str) -> Any:
        if not self.ask("sign-in/link/preview", {"secret": secret}).get("needs_provider"):
            return self.ask("sign-in/link", {"secret": secret, "name": name, "device": self._device})
        session = self.by_provider()
        self.ask("me/join", {"secret": secret}, session["token"])
        return session

    def by_provider(self) -> Any:
        """Uses the device flow (RFC 8628). It keeps polling through an outage, while the person may be typing."""
        begun = self.ask("sign-in/device", {})
        remark(f"open {begun['url']} in a browser, and confirm the code {begun['user_code']}")
        pause_s, deadline = min(max(begun["interval_s"], 1), 60), time.monotonic() + min(begun["expires_s"], 1800)
        while time.monotonic() < deadline:
            time.sleep(pause_s)
            try:
                answer = self.ask("sign-in/device/finish", {"device_code": begun["device_code"], "device": self._device})
            except Error as error:
                if error.kind not in ("unreachable", "overloaded"):
                    raise
                answer = {"slow_down": True}
            if "token" in answer:
                return answer
            pause_s += 5 if answer.get("slow_down") else 0
        raise Error("refused", "code_expired", "the code has expired: sign in again")

    def by_what_fits(self, link: str, email: str, name: str) -> Any:
        if "#code=" in link:
            return self.by_token(link.partition("#code=")[2])
        if "#/join/" in link:
            return self.by_invitation(link.partition("#/join/")[2], name)
        ways = {} if email else self.ask("sign-in")
        return self.by_password(email) if email or (ways.get("passwords") and not ways.get("provider")) else self.by_provider()


def login(link: str, email: str, name: str, with_token: bool) -> None:
    url = site_meant(link)
    store_logins(stored_logins())  # if the file can't be written, fail before a one-time link is used up
    site = SignIn(url)
    session = site.by_token(typed_secret("Token: ")) if with_token else site.by_what_fits(link, email, name)
    address = find_address(url, session["token"], "")
    store_logins([address, *logins_beside(url)])
    me = site.ask("me", token=address.token)
    print(printable(f"signed in at {url} as {(me.get('person') or {}).get('name') or me['user']}, until {session['expires']}"))
    if find_address("", "", "") != address:
        remark("unset HANSA_SOCKET, HANSA_URL and HANSA_TOKEN: they take precedence over this sign-in")


def logout(link: str) -> None:
    url = site_meant(link) if link or stored_logins() else ""
    address = next((each for each in stored_logins() if each.url == url), None)
    if address is None:
        raise not_signed_in()
    store_logins(logins_beside(url))
    try:
        Api(address, 0).ask("DELETE", "sessions/current")
    except Error as error:
        if error.kind != "refused":  # "refused" means that the sign-in had ended already
            remark("the sign-in is removed from this machine, but the site did not end it: revoke it on the page")
            raise
    print(f"signed out of {url}")
