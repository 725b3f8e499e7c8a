"""Questions and remarks for the person who runs `python -m hansa`."""
from __future__ import annotations

import codecs
import getpass
import sys


def printable(text: str) -> str:
    """Replaces control characters, so that a text from a site can't send commands to the terminal."""
    return "".join(letter if letter.isprintable() else " " for letter in text)


def remark(text: str) -> None:
    print(f"hansa: {printable(text)}", file=sys.stderr, flush=True)


def typed_secret(question: str) -> str:
    """Asks without echo, or reads the first line of piped input. That may be UTF-16, as PowerShell writes it."""
    if sys.stdin.isatty():
        return getpass.getpass(question)
    content = sys.stdin.buffer.read(16 << 10)
    is_wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return content.decode("utf-16" if is_wide else "utf-8-sig", "replace").partition("\n")[0].rstrip("\r")
