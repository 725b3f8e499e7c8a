"""OpenSSH through a stream, to an sshd that runs in the job as its user (src/clients/command/reach/ssh_config.cpp)."""
from __future__ import annotations

import asyncio
import os
import queue
import re
import shlex
import subprocess
import sys
import threading
from concurrent.futures import Future
from pathlib import Path

from ._address import Address, settings_folder
from ._errors import Error
from ._own_files import replace_private_file
from ._stream import PIECE_BYTES, JobStream, Kind

HOST_NAME = re.compile(r"\w[\w.-]{0,127}", re.ASCII)
NO_SSHD = "hansa: the job has no sshd: install OpenSSH's server in its image"


def key_path() -> Path:
    """Returns the path of the private key for ssh. The key is made at first use."""
    key = settings_folder() / "ssh" / "key"
    key.parent.mkdir(0o700, parents=True, exist_ok=True)
    try:
        if not key.exists():
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "hansa", "-f", str(key)], stdin=subprocess.DEVNULL, check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise Error("refused", "no_ssh_key", f"can't make the key {key}: install OpenSSH's client ({error})") from error
    return key


async def open_for_sshd(address: Address, job: str, *command: str) -> JobStream:
    return await JobStream.open(address, job, [*(f"argument={word}" for word in command), "sshd=1"])


async def account_in_job(address: Address, job: str) -> str:
    """Returns the job's user name. It is checked strictly: the host chose it, and it goes into ssh's configuration."""
    said = bytearray()

    async def read() -> bytes:
        return b""

    async def write(kind: int, payload: bytes) -> None:
        if kind == Kind.DATA and len(said) < 256:
            said.extend(payload)

    code = await (await open_for_sshd(address, job, "id", "-un")).carry(read, write)
    if code != 0 or not re.fullmatch(rb"[\w.@][\w.@-]{0,254}\n?", said):
        raise Error("refused", "no_account", "the job's user has no name that ssh can use")
    return said.decode().strip()


def with_forward_slashes(path: object) -> str:
    """The ssh of Git for Windows would drop backslashes, and Windows accepts forward slashes too."""
    return str(path).replace("\\", "/") if sys.platform == "win32" else str(path)


def proxy_command(address: Address, job: str) -> str:
    """Spells out all settings but the token, since an editor starts ssh in any folder, without our variables."""
    words = [sys.executable, Path(__file__).resolve().parent, "ssh-proxy", "--site", address.url, "--settings", settings_folder().parent]
    if authorities := os.environ.get("HANSA_CA_FILE"):
        words += ["--authorities", os.path.abspath(authorities)]
    texts = [with_forward_slashes(word) for word in [*words, job]]
    if sys.platform == "win32":  # Windows' own ssh fails on a quoted program name that has no space
        return " ".join(text if re.fullmatch(r"[\w:/.-]+", text) else f'"{text}"' for text in texts)
    return shlex.join(texts)


def ssh_entry(address: Address, job: str, name: str) -> str:
    """Returns the Host entry. It checks no host key, because the stream has already proved which job answers."""
    if not HOST_NAME.fullmatch(name) or not HOST_NAME.fullmatch(job):
        raise Error("usage", "bad_option", "a job's id, and the name for ssh, have only letters, digits, '-', '_' and '.'")
    lines = [f"User {asyncio.run(account_in_job(address, job))}", f"ProxyCommand {proxy_command(address, job)}",
             f'IdentityFile "{with_forward_slashes(key_path())}"', "IdentitiesOnly yes", "PreferredAuthentications publickey",
             "StrictHostKeyChecking no", "UserKnownHostsFile /dev/null", "ForwardAgent no", "ForwardX11 no", "LogLevel ERROR"]
    return f"Host {name}\n" + "".join(f"  {line.replace('%', '%%')}\n" for line in lines)


def write_entry(path: Path, name: str, entry: str) -> None:
    """Puts the entry first, since ssh uses each setting's first value. The `Host *` after it keeps the settings at
    the top of the user's file valid for all hosts."""
    old = path.read_bytes() if path.exists() else b""
    if b"\0" in old:
        raise Error("refused", "bad_ssh_config", f"{path} is saved as UTF-16, which ssh can't read: save it as UTF-8")
    begin, end = f"# Begin of Hansa's entry {name}".encode(), f"# End of Hansa's entry {name}".encode()
    old = re.sub(rb"(?ms)^%s\r?$.*?^%s\r?$\n?" % (re.escape(begin), re.escape(end)), b"", re.sub(b"^\xef\xbb\xbf", b"", old))
    replace_private_file(path, b"%s\n%sHost *\n%s\n%s" % (begin, entry.encode(), end, old))


class StandardInput:
    """Reads on a thread, since Windows can't wait for a pipe and a socket at once. The thread must not block exit."""

    def __init__(self) -> None:
        self._requests: queue.Queue[Future[bytes]] = queue.Queue()
        threading.Thread(target=self._serve, daemon=True).start()

    async def read(self) -> bytes:
        request: Future[bytes] = Future()
        self._requests.put(request)
        return await asyncio.wrap_future(request)

    def _serve(self) -> None:
        while (request := self._requests.get()).set_running_or_notify_cancel():
            try:
                request.set_result(os.read(0, PIECE_BYTES))
            except OSError as error:
                request.set_exception(error)


def write_frame(kind: int, payload: bytes) -> None:
    while payload and kind in (Kind.DATA, Kind.ERROR_DATA):
        payload = payload[os.write(1 if kind == Kind.DATA else 2, payload):]


async def proxy_ssh(address: Address, job: str) -> int:
    script = Path(__file__).with_name("start_sshd.sh").read_text("utf-8")
    key = key_path().with_suffix(".pub").read_text("utf-8").strip()
    stream = await open_for_sshd(address, job, "/bin/sh", "-c", script, "sshd", key, NO_SSHD)
    loop = asyncio.get_running_loop()
    return await stream.carry(StandardInput().read, lambda kind, payload: loop.run_in_executor(None, write_frame, kind, payload))
