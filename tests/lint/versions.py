#!/usr/bin/env python3
"""The linters' findings depend on their versions, so each runs only in one version, which Debian 12 offers.

As a program, it names the linters that this machine skips.
"""
import os
import re
import shutil
import subprocess

VERSIONS = {"clang-format-14": "14.0", "clang-tidy-22": "22.1", "clang++-22": "22.1",
            "shellcheck": "0.9", "flake8": "5.0", "mypy": "1.0"}


def version_of(program: str) -> str:
    """Its first two numbers; empty if it is not installed."""
    if not shutil.which(program):
        return ""
    found = re.search(r"\d+\.\d+", subprocess.run([program, "--version"], text=True, capture_output=True, check=False).stdout)
    return found[0] if found else ""


def with_library_of_gcc() -> str:
    """The option with which clang reads the same standard library as g++."""
    library = subprocess.run(["g++", "-print-libgcc-file-name"], text=True, capture_output=True, check=True).stdout
    return f"--gcc-install-dir={os.path.dirname(library)}"


def is_usable(program: str) -> bool:
    """Says so when it is not. CI must not pass without it."""
    found = version_of(program)
    if found == VERSIONS[program]:
        return True
    cause = f"the check with {program} needs version {VERSIONS[program]}, and this machine has {found or 'none'}; run it on Debian 12"
    if os.environ.get("CI") == "true":
        raise SystemExit(cause)
    print(f"skipped: {cause}", flush=True)
    return False


if __name__ == "__main__":
    for linter in VERSIONS:
        is_usable(linter)
