"""python -m hansa: sign in, and reach your jobs, also from Windows and macOS."""
from __future__ import annotations

import argparse
import asyncio
import os
import sys
from pathlib import Path

if not __package__:  # ssh runs this package by its path, so nothing is imported from ssh's working folder
    sys.path[0] = str(Path(__file__).resolve().parents[1])

from hansa import _forward, _login, _ssh  # noqa: E402
from hansa._address import Address, find_address, not_signed_in, stored_logins  # noqa: E402
from hansa._errors import EXIT_CODES, Error  # noqa: E402
from hansa._terminal import remark  # noqa: E402


def parser_of_words() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m hansa", description="Sign in, and reach your running jobs.")
    verbs = parser.add_subparsers(dest="verb", required=True, metavar="{login,logout,forward,ssh-config}")
    login = verbs.add_parser("login", help="sign in with a password, a link or the site's identity provider")
    login.add_argument("address", nargs="?", default="", help="the site's page, a link of invitation, or a link for a further device")
    login.add_argument("--email", default="", help="sign in with this address and its password")
    login.add_argument("--name", default="", help="your name, for a link of invitation")
    login.add_argument("--with-token", action="store_true", help="read a token from the terminal or the input")
    verbs.add_parser("logout", help="end a sign-in").add_argument("address", nargs="?", default="")
    forward = verbs.add_parser("forward", help="open a job's port on this computer")
    forward.add_argument("job")
    forward.add_argument("ports", metavar="[LOCAL:]PORT", help="a number, or a name that the job got with --port")
    config = verbs.add_parser("ssh-config", help="make a job a host for ssh, scp and VS Code")
    config.add_argument("job")
    config.add_argument("--name", help="the host's name, by default the job's id")
    config.add_argument("--write", nargs="?", const="~/.ssh/config", metavar="FILE",
                        help="put the entry into ~/.ssh/config or this file, instead of printing it")
    proxy = verbs.add_parser("ssh-proxy")  # only ssh calls this, as its ProxyCommand
    for name in ("job", "--site", "--settings", "--authorities"):
        proxy.add_argument(name, default="")
    return parser


def signed_in_site(url: str = "") -> Address:
    address = find_address(url, "", "")
    if not address.token:
        raise not_signed_in()
    return address


def configure_ssh(job: str, name: str, file: str | None) -> None:
    address = signed_in_site()
    entry = _ssh.ssh_entry(address, job, name)
    if address.url not in (each.url for each in stored_logins()):
        remark("an editor does not have your HANSA_TOKEN: sign in with python -m hansa login")
    if file is None:
        return print(entry, end="")
    _ssh.write_entry(Path(file).expanduser(), name, entry)
    print(f"{name} is now a host in {file}: run ssh {name}, or pick it in VS Code's Remote SSH")


def run(words: argparse.Namespace) -> int:
    if words.verb == "login":
        _login.login(words.address, words.email, words.name, words.with_token)
    elif words.verb == "logout":
        _login.logout(words.address)
    elif words.verb == "forward":
        _forward.forward(signed_in_site(), words.job, words.ports)
    elif words.verb == "ssh-config":
        configure_ssh(words.job, words.name or words.job, words.write)
    else:
        os.environ.update(XDG_CONFIG_HOME=words.settings, HANSA_CA_FILE=words.authorities)
        return asyncio.run(_ssh.proxy_ssh(signed_in_site(words.site), words.job))
    return 0


def main() -> int:
    getattr(sys.stdout, "reconfigure")(errors="replace")  # the code page of a Windows pipe may lack a name's letters
    try:
        return run(parser_of_words().parse_args())
    except Error as error:
        remark(error.detail)
        return EXIT_CODES.get(error.kind, 1)
    except OSError as error:
        remark(str(error))
        return 1
    except (KeyboardInterrupt, EOFError):
        return 130


if __name__ == "__main__":
    sys.exit(main())
