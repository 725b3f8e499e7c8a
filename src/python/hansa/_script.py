"""Turns options into #HANSA lines, which the site parses. So all options of its `hansa submit` work, even new ones."""
from __future__ import annotations

import codecs
import re
import shlex
from datetime import datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Iterator, Mapping, Sequence, Sized, Union

from ._errors import Error

Command = Union[str, Path, Sequence[object]]
WITH_COMMAS = {"gpu", "arch", "pool", "sites", "exclude", "array", "dependency"}
# Options that the site would accept but only the command `hansa` acts on, each with what to use here instead.
INSTEAD = {"workdir": "folder=", "input": "folder=", "in_place": "Site.submit()", "links": ".hansaignore", "strict": ".hansaignore",
           "wrap": "the first argument", "wait": "Job.wait()", "test_only": "Site.quote()", "export": "env="}


def value_text(value: object) -> str:
    if isinstance(value, timedelta):
        return f"{value.total_seconds():.0f}s"
    if isinstance(value, datetime):  # with its zone, since the site's clock may have another
        return value.astimezone().isoformat(timespec="seconds")
    if isinstance(value, (float, Decimal)):  # amounts are exact to a millionth
        return f"{value:.6f}".rstrip("0").rstrip(".")
    return str(value)


def option_words(name: str, value: object) -> Iterator[str]:
    if name in INSTEAD:
        raise Error("usage", "bad_option", f"{name} is an option of the command only: use {INSTEAD[name]}")
    flag = "--" + name.replace("_", "-")
    if name in ("sites", "array") and isinstance(value, Sized) and not len(value):
        raise Error("usage", "bad_option", f"{name} is empty: name at least one, or leave the option out")
    if name == "array" and isinstance(value, range) and value.step > 0:
        yield f"{flag}={value[0]}-{value[-1]}:{value.step}"
    elif isinstance(value, (list, tuple, set, range)):
        texts = [str(each) for each in value]
        yield from (f"{flag}={text}" for text in ([",".join(texts)] if texts and name in WITH_COMMAS else texts))
    elif isinstance(value, dict):
        yield from (f"{flag}={key}={each}" for key, each in value.items())
    elif value is not None and value is not False:
        yield flag if value is True else f"{flag}={value_text(value)}"


def text_of(command: Command) -> bytes:
    if isinstance(command, Path):
        text = command.read_bytes()
        if b"\0" in text:
            raise Error("usage", "bad_option", f"{command} is a program or UTF-16: name a script, saved as UTF-8")
    else:
        text = (command if isinstance(command, str) else "exec " + shlex.join(map(str, command))).encode()
    text = re.sub(b"^" + codecs.BOM_UTF8, b"", text)
    return text if text.startswith(b"#!") or isinstance(command, Path) else b"#!/bin/sh\n" + text + b"\n"


def script_of(command: Command, options: Mapping[str, object]) -> bytes:
    """Returns the script with the options as #HANSA lines. They follow the script's own lines, and so override them."""
    words = [word for name, value in options.items() for word in option_words(name, value)]
    for word in words:
        if "\n" in word or "\r" in word:
            raise Error("usage", "bad_option", f"{word!r} has a line break: write an option in one line")
    text = text_of(command)
    head: bytes = re.findall(rb"\A(?:[ \t\r]*(?:#.*)?\n)*", text)[0]
    line_end = "\r\n" if head.endswith(b"\r\n") else "\n"
    return head + "".join(f"#HANSA {shlex.quote(word)}{line_end}" for word in words).encode() + text[len(head):]


def without_added_line(error: Error, command: Command, script: bytes) -> Error:
    """Drops the line number from an error about a line that script_of() added, since the caller never saw it."""
    place = re.match(r"the script, line (\d+): ", error.detail)
    if not place or script.split(b"\n")[int(place[1]) - 1] in text_of(command).split(b"\n"):
        return error
    return Error(error.kind, error.code, error.detail[place.end():], error.values, error.status)
