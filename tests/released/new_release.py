#!/usr/bin/env python3
"""new_release.py VERSION: records what can be listed of a release into a new folder, VERSION.

Run it as root, in a checkout of that release, with its programs in HANSA_PROGRAMS. README.md has the other steps.
"""
import re
import shutil
import subprocess
import sys
from pathlib import Path

import golden
import make_machines
import make_platform
import make_rental
import make_state
import order
from play import PROGRAMS

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
KEPT_KINDS = ("bills", "claims", "conversation", "journal", "vouchers", "wire")
USED_ALONE = {("hansa prepare", "--forget")}  # refused beside other options, so a recording must use them
OPTION = re.compile(r"^  (?:(-\w), |    )(--[\w-]+)( \S)?", re.MULTILINE)


def help_of(command):
    program, *words = command.split()
    return subprocess.run([f"{PROGRAMS}/{program}", *words, "--help"], check=True, capture_output=True, text=True).stdout


def commands():
    verbs = re.findall(r"^  ([a-z][a-z-]*)  ", help_of("hansa"), re.MULTILINE)
    of_slurm = sorted(path.name for path in Path(PROGRAMS, "slurm").iterdir())
    return [*(f"hansa {verb}" for verb in verbs), *(f"hansa-{name}" for name in of_slurm)]


def options():
    """A line for each command with all the options of its help, in both forms. A value is x."""
    lines = []
    for command in commands():
        words = [command]
        for letter, name, value in OPTION.findall(help_of(command)):
            if (command, name) in USED_ALONE:
                continue
            words += [f"{name}=x" if value else name] + ([f"{letter} x" if value else letter] if letter else [])
        lines.append(" ".join(words) + "\n")
    return "".join(lines)


def checksums():
    folder = ROOT / "tests" / "golden"
    files = sorted(path for kind in KEPT_KINDS for path in (folder / kind).rglob("*.*"))
    return "".join(f"{golden.hash_of(path)}  {path.relative_to(folder)}\n" for path in files)


def main(version):
    release = HERE / version
    for name in ("files", "recorded"):
        (release / name).mkdir(parents=True, exist_ok=True)
    make_state.main(release)
    make_platform.main(release)
    make_rental.main(release)
    make_machines.main(release)
    shutil.copy(Path(PROGRAMS).parent / "generated" / "openapi.json", release)
    (release / "order.txt").write_text(order.listing(ROOT), encoding="utf-8")
    (release / "golden.sha256").write_text(checksums(), encoding="utf-8")
    (release / "files" / "options").write_text(options(), encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1])
