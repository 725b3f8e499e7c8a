#!/usr/bin/env python3
"""Runs the checks that CI has no time for, and records in tests/long/green.txt at which commit each last passed.

Without names it takes all parts, the stalest first. It goes on after a part that fails.
"""
import argparse
import math
import re
import subprocess
import sys
import time
from dataclasses import dataclass
from pathlib import Path

PARTS = Path("tests/long/parts.sh")
GREEN = Path("tests/long/green.txt")
PICTURES = "docs/*/pictures/*"  # the parts that follow a tutorial make these anew
HEAD = """\
# Each part of ./dev long, the last commit at which it passed, and the minutes that it took then. ./dev long writes this.
# A part with "never" has no recorded run, and its minutes are an estimate.
"""
NEVER = "never"
NEW_PART_MINUTES = 30
CANNOT_RUN_HERE = 77


@dataclass
class Part:
    name: str
    about: str
    commit: str = NEVER
    minutes: int = NEW_PART_MINUTES

    def commits_since(self) -> float:
        """Infinite if it never passed, or at a commit that this clone lacks."""
        return float(git("rev-list", "--count", f"{self.commit}..HEAD") or math.inf)


def git(*words: str) -> str:
    return subprocess.run(["git", *words], text=True, capture_output=True, check=False).stdout.strip()


def read_parts() -> dict[str, Part]:
    described = re.findall(r"^(?:# (.*)\n)?long_(\w+)\(\)", PARTS.read_text(encoding="utf-8"), re.MULTILINE)
    parts = {name: Part(name, about) for about, name in described}
    for number, line in enumerate(GREEN.read_text(encoding="utf-8-sig", errors="replace").splitlines(), 1):
        if not (words := line.partition("#")[0].split()):
            continue
        if len(words) != 3 or not words[2].isdecimal():
            raise SystemExit(f"{GREEN}:{number}: expected a part, a commit and whole minutes, in UTF-8")
        if part := parts.get(words[0]):
            part.commit, part.minutes = words[1], int(words[2])
    return parts


def record(name: str, commit: str, minutes: int) -> None:
    parts = read_parts()  # again, since another run may have recorded a part meanwhile
    parts[name].commit, parts[name].minutes = commit, minutes
    GREEN.write_text(HEAD + "".join(f"{part.name:<13} {part.commit:<9} {part.minutes:>4}\n" for part in parts.values()), encoding="utf-8")


def clean_commit() -> str:
    """The commit that the checkout equals; empty when it has changes, which no commit stands for."""
    return "" if git("status", "--porcelain", "--", ".", f":!{GREEN}", f":!{PICTURES}") else git("rev-parse", "--short=8", "HEAD")


def run(part: Part) -> str:
    """How it ended, for the summary."""
    print(f"==> {part.name}: {part.about}", flush=True)
    commit, begun = clean_commit(), time.monotonic()
    code = subprocess.run(["./dev", "long-part", part.name], check=False).returncode
    minutes = math.ceil((time.monotonic() - begun) / 60)
    if code == CANNOT_RUN_HERE:
        return "skipped: this machine lacks what it needs"
    if code != 0:
        return f"FAILED after {minutes} min; repeat it with ./dev long {part.name}"
    if not commit or commit != clean_commit():
        return f"passed in {minutes} min, but is not recorded: the checkout had changes"
    record(part.name, commit, minutes)
    return f"passed in {minutes} min"


def run_all(parts: list[Part], minutes: float) -> int:
    end = time.monotonic() + 60 * minutes
    outcomes = {part.name: run(part) for part in parts if 60 * part.minutes <= round(end - time.monotonic(), 0)}
    print()
    for name, outcome in outcomes.items():
        print(f"{name:<13} {outcome}")
    if left := [part.name for part in parts if part.name not in outcomes]:
        print(f"no time was left for: {' '.join(left)}")
    return 1 if any(outcome.startswith("FAILED") for outcome in outcomes.values()) else 0


def print_list(parts: list[Part]) -> None:
    print(f"{'PART':<13} {'PASSED AT':<9} {'MIN':>4}  CHECKS")
    for part in parts:
        print(f"{part.name:<13} {part.commit:<9} {part.minutes:>4}  {part.about}")


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev long", description=__doc__)
    parser.add_argument("--minutes", type=int, default=math.inf, metavar="N", help="start only the parts that should end within N minutes")
    parser.add_argument("names", nargs="*", metavar="PART", help="'list' names the parts")
    asked, parts = parser.parse_intermixed_args(), read_parts()
    stalest_first = sorted(parts.values(), key=Part.commits_since, reverse=True)
    if asked.names == ["list"]:
        print_list(stalest_first)
        return 0
    if unknown := [name for name in asked.names if name not in parts]:
        parser.error(f"no part is called '{unknown[0]}'; the parts are: {' '.join(parts)}")
    if asked.minutes < 1:
        parser.error("--minutes must be 1 or more")
    return run_all([parts[name] for name in dict.fromkeys(asked.names)] or stalest_first, asked.minutes)


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
