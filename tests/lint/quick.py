#!/usr/bin/env python3
"""The checks that take seconds: the format of all C++, and the linters of Python and shell for all but exempt files."""
import subprocess
import sys

from selection import all_files, checked_files
from versions import is_usable


def written_in(language: str, files: set[str]) -> list[str]:
    def is_one(name: str) -> bool:
        with open(name, "rb") as file:
            first = file.readline(64).rstrip()
        return first.startswith(b"#!") and first.endswith((b"python3",) if language == "py" else b"sh")
    return sorted(name for name in files if name.endswith(f".{language}") or is_one(name))


def main() -> int:
    checked = checked_files()
    python = written_in("py", checked)
    checks = [
        (["clang-format-14", "--dry-run", "--Werror"], sorted(name for name in all_files() if name.endswith((".cpp", ".hpp")))),
        (["shellcheck", "--external-sources"], written_in("sh", checked)),
        (["flake8", "--select=E4,E7,E9,F"], python),
        (["mypy", "--cache-dir=/dev/null", "--ignore-missing-imports", "--follow-imports=silent", "--disallow-untyped-defs"],
         [name for name in python if not name.startswith("tests/")]),
    ]
    failed = False
    for command, files in checks:
        if not is_usable(command[0]):
            continue
        passed = not files or subprocess.run([*command, *files], check=False).returncode == 0
        print(f"{command[0]}: {len(files)} files" + ("" if passed else ", with findings"), flush=True)
        failed |= not passed
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
