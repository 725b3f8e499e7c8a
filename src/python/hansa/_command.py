"""The command `hansa` knows hansa.toml, mounts and environments. Where it is installed, the client asks it."""
from __future__ import annotations

import json
import os
import shutil
import subprocess
import warnings
from pathlib import Path
from typing import Mapping

from ._address import Address
from ._errors import EXIT_CODES, Error
from ._script import Command, option_words, script_of

KINDS_BY_EXIT_CODE = {code: kind for kind, code in EXIT_CODES.items()}


def words_of(command: Command) -> list[str]:
    if isinstance(command, Path):
        return [str(command.resolve())]
    return ["--wrap", command] if isinstance(command, str) else ["--", *map(str, command)]


class InstalledCommand:
    """Runs the command `hansa` in the job's folder, with this process's variables and those of `env`."""

    def __init__(self, address: Address, folder: Path, env: Mapping[str, object] | None) -> None:
        self._address, self._folder, self._program = address, folder, shutil.which("hansa")
        self._named = {name: str(value) for name, value in (env or {}).items()}

    def _run(self, words: list[str], script: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        """`words[0]` is argv[0], by which the program knows whether to act as hansa or as hansa-sbatch."""
        site = {"HANSA_SOCKET": self._address.socket and os.path.abspath(self._address.socket),
                "HANSA_URL": self._address.url, "HANSA_TOKEN": self._address.token}
        variables = {name: value for name, value in {**os.environ, **self._named, **site}.items() if value or name not in site}
        return subprocess.run(words, executable=os.path.abspath(self._program or ""), cwd=self._folder, env=variables,
                              input=script, capture_output=True, check=False)

    def submit(self, command: Command, key: str, options: Mapping[str, object]) -> str:
        """Returns the job's id, or its number."""
        if not self._program:
            raise Error("usage", "no_command", "in_place=True needs the command hansa in PATH: your site's page /downloads/ has it")
        if not self._folder.is_dir():
            raise Error("usage", "bad_folder", f"{self._folder} is not a folder")
        typed = [word for name, value in options.items() for word in option_words(name, value)]
        own = [f"--idempotency-key={key}", *(["--export=" + ",".join(["ALL", *self._named])] if self._named else [])]
        if not self._address.socket:  # only hansa-sbatch sends a remote folder; only typed options count as consent
            consent = [word for word in typed if word.startswith(("--mount=", "--image="))]
            done = self._run(["hansa-sbatch", *own, *consent], script_of(command, options))
        elif isinstance(command, str) and command.startswith("#!"):
            done = self._run(["hansa", "submit", "--in-place", *own, *typed], command.encode())
        else:
            done = self._run(["hansa", "submit", "--in-place", *own, *typed, *words_of(command)])
        said = done.stderr.decode(errors="replace").strip()
        if done.returncode != 0:
            error = Error(KINDS_BY_EXIT_CODE.get(done.returncode, "refused"), "command_failed", said)
            error.idempotency_key = key
            raise error
        for line in said.splitlines():
            warnings.warn(line)
        return done.stdout.decode().split()[-1]

    def warn_of_what_stays(self, command: Command) -> None:
        """Warns of what the job needs but will lack, since it gets only a copy of its folder."""
        try:
            needs = json.loads(self._run(["hansa", "prepare", "--json", *words_of(command)]).stdout)["needs"]
        except (OSError, ValueError):  # the command is not installed, or is too old for `prepare`
            warnings.warn("hansa: the job gets only its folder, without your Python environment or other files. "
                          "To send those, install the command hansa and pass in_place=True; in_place=False ends this warning")
            return
        if needs:
            warnings.warn(f"hansa: the job gets only its folder, but it {'; '.join(needs[:5])}. "
                          "Pass in_place=True to submit it as sbatch does; in_place=False ends this warning")
