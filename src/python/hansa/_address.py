"""Finds the site's address and token as the command `hansa` does (src/clients/command/http/logins.cpp)."""
from __future__ import annotations

import os
import re
import sys
from dataclasses import dataclass, field
from pathlib import Path

from ._errors import Error

SYSTEM_SOCKET = "/run/hansa/hansa.sock"
LOGINS_BYTES_MAX = 64 << 10
# A token travels without TLS only to a numeric address, such as a tunnel's.
URL = re.compile(r"(https://[\w.-]+|https?://(localhost|[\d.]+|\[[\da-fA-F:.]+\]))(:\d{1,5})?(/[!->@-~]*)?", re.ASCII)


@dataclass(frozen=True)
class Address:
    socket: str = ""
    url: str = ""
    token: str = field(default="", repr=False)


def plain_url(text: str) -> str:
    url = text.partition("#")[0].rstrip("/")
    if not URL.fullmatch(url):
        raise Error("usage", "bad_address", f"'{url}' is not the address of a site: write https://HOST[:PORT][/PATH], "
                                            "or http://127.0.0.1:PORT for this machine or a tunnel")
    return url


def settings_folder() -> Path:
    folder = os.environ.get("XDG_CONFIG_HOME", "")
    return Path(folder if os.path.isabs(folder) else os.path.expanduser("~/.config"), "hansa")


def stored_logins() -> list[Address]:
    """The stored sign-ins, latest first. Windows has no file modes to check, but keeps a user's profile private."""
    path, has_modes = settings_folder() / "logins", hasattr(os, "geteuid")
    if not os.path.isfile(path) or (has_modes and path.stat().st_uid != os.geteuid()):
        return []
    if has_modes and path.stat().st_mode & 0o077:
        raise Error("refused", "bad_logins", f"your sign-in is open to others: run chmod 600 {path}")
    words = path.read_text("utf-8-sig", "replace").split() if path.stat().st_size <= LOGINS_BYTES_MAX else None
    if words is None or len(words) % 2 or not all(map(URL.fullmatch, words[::2])):
        raise Error("refused", "bad_logins", f"{path} is not as hansa login wrote it: remove it, and sign in again")
    return [Address(url=plain_url(url), token=token) for url, token in zip(words[::2], words[1::2])]


def not_signed_in() -> Error:
    return Error("usage", "not_signed_in", "you are not signed in: run python -m hansa login ADDRESS")


def find_address(url: str, token: str, socket: str) -> Address:
    """A token from the environment or from `hansa login` is sent only to the address that it was given for."""
    usual_url = os.environ.get("HANSA_URL", "")
    if not url and not socket:
        url, socket = usual_url, os.environ.get("HANSA_SOCKET", "")
    if socket:
        return Address(socket=socket)
    if not usual_url or url.rstrip("/") == usual_url.rstrip("/"):
        token = token or os.environ.get("HANSA_TOKEN", "")
    url, token = url and plain_url(url), token.lstrip("\ufeff").strip()
    if not re.fullmatch("[!-~]*", token):
        raise Error("usage", "bad_token", "the token holds spaces or other signs that no token has: copy it again")
    for login in [] if token else stored_logins():
        if url in ("", login.url):
            return login
    if not url and sys.platform != "linux":  # a local site can run only on Linux
        raise not_signed_in()
    return Address(url=url, token=token) if url else Address(socket=SYSTEM_SOCKET)
