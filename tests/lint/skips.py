#!/usr/bin/env python3
"""skips.py REPORT…: names the tests that skipped themselves, from ctest's reports in JUnit's format.

In CI (CI=true) it fails for a test that tests/skipped.txt does not list.
"""
import os
import re
import sys
from fnmatch import fnmatchcase
from pathlib import Path
from xml.etree import ElementTree

from selection import listed

ALLOWED = Path("tests/skipped.txt")
UNNAMED = "(unnamed)"


def skipped_in(output: str) -> set[str]:
    """By what GoogleTest and Python's unittest print. Without verbosity, unittest only counts them."""
    names = set(re.findall(r"^\[  SKIPPED \] (\S+\.[^\s,]+)(?:, where .*)? \(\d+ ms\)$", output, re.MULTILINE))
    names.update(re.findall(r"^\[ DISABLED \] (\S+)", output, re.MULTILINE))
    python = re.findall(r"^\w+ \((?:__main__\.)?([\w.]+)\)(?:\n.*)? \.\.\. skipped ", output, re.MULTILINE)
    counted = sum(map(int, re.findall(r"^OK \(.*skipped=(\d+)", output, re.MULTILINE)))
    return names | set(python) | ({UNNAMED} if counted > len(python) else set())


def skipped(report: str) -> list[tuple[str, str]]:
    """Pairs of a ctest and a test within it."""
    found = []
    for case in ElementTree.parse(report).iter("testcase"):
        is_whole = case.get("status") in ("notrun", "disabled")
        names = {"*"} if is_whole else skipped_in(case.findtext("system-out", ""))
        found += [(case.attrib["name"], name) for name in sorted(names)]
    return found


def allowed() -> list[list[str]]:
    rows = [line.split(maxsplit=2) for line in listed(ALLOWED)]
    for row in rows:
        if len(row) < 3:
            raise SystemExit(f"{ALLOWED}: '{' '.join(row)}' has no reason; write a ctest, a test and the reason")
    return rows


def main() -> int:
    rows, unlisted = allowed(), 0
    for ctest, test in (pair for report in sys.argv[1:] for pair in skipped(report)):
        reasons = [reason for outer, inner, reason in rows if fnmatchcase(ctest, outer) and fnmatchcase(test, inner)]
        print(f"skipped: {ctest} {test}: {reasons[0] if reasons else f'NOT LISTED in {ALLOWED}'}")
        unlisted += not reasons
    if unlisted and os.environ.get("CI") == "true":
        print(f"{unlisted} tests skipped themselves: give them what they need, or list them with the reason")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
