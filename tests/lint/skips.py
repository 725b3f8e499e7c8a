#!/usr/bin/env python3
"""skips.py REPORT: from ctest's report in JUnit's format, says which tests skipped themselves, why, and how to run them.

In CI (CI=true) it fails for a test that tests/skipped.txt does not list.
"""
import os
import re
import sys
from collections import defaultdict
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from selection import listed

ALLOWED = Path("tests/skipped.txt")
UNNAMED = "(unnamed)"
NO_REASON = "it gave no reason"


class Skip(NamedTuple):
    ctest: str
    test: str
    reason: str


def skipped_in(output: str) -> dict[str, str]:
    """Tests with their reasons, by what GoogleTest and Python's unittest print. Without -v, unittest only counts them."""
    def find(pattern: str) -> list:
        return re.findall(pattern, output, re.MULTILINE)
    found = {name: reason for reason, name in
             find(r"(?:: Skipped\n(.*)\n+)?^\[  SKIPPED \] (\S+\.[^\s,]+)(?:, where .*)? \(\d+ ms\)$")}
    found.update((name, "it is disabled") for name in find(r"^\[ DISABLED \] (\S+)"))
    python = find(r"^\w+ \((?:__main__\.)?([\w.]+)\)(?:\n.*)? \.\.\. skipped .(.*).$")
    found.update(python)
    if sum(map(int, find(r"^OK \(.*skipped=(\d+)"))) > len(python):
        found[UNNAMED] = "; ".join(find(r"^skipped .(.*).$"))
    return found


def last_words(output: str) -> str:
    lines = [line for line in output.splitlines() if line and not line.startswith("CPU time: ")]
    return lines[-1].removeprefix("skipped: ") if lines else ""


def skipped(report: str) -> list[Skip]:
    found = []
    for case in ElementTree.parse(report).iter("testcase"):
        output = case.findtext("system-out", "")
        tests = {"*": last_words(output)} if case.get("status") in ("notrun", "disabled") else skipped_in(output)
        found += [Skip(case.attrib["name"], test, reason or NO_REASON) for test, reason in tests.items()]
    return sorted(found)


def allowed() -> list[list[str]]:
    rows = [line.split(maxsplit=2) for line in listed(ALLOWED)]
    for row in rows:
        if len(row) < 3:
            raise SystemExit(f"{ALLOWED}: '{' '.join(row)}' has no reason; write a ctest, a test and the reason")
    return rows


def print_by_reason(skips: list[Skip]) -> None:
    groups: dict[str, dict[str, list[str]]] = defaultdict(lambda: defaultdict(list))
    for skip in skips:
        groups[skip.reason][skip.ctest].append(skip.test)
    for reason, ctests in groups.items():
        print(f"skipped: {reason}")
        for ctest, tests in ctests.items():
            print(f"    {ctest} {tests[0]}" + (f" and {len(tests) - 1} more" if len(tests) > 1 else ""))


def main() -> int:
    rows, expected, others = allowed(), [], []
    for skip in skipped(sys.argv[1]):
        if reasons := [reason for outer, inner, reason in rows if fnmatchcase(skip.ctest, outer) and fnmatchcase(skip.test, inner)]:
            expected.append(skip._replace(reason=reasons[0]))
        else:
            others.append(skip)
    print_by_reason(expected)
    if not others:
        return 0
    if os.environ.get("CI") == "true":
        print(f"These are NOT LISTED in {ALLOWED}. Give them what they need, or list them with the reason:")
        print_by_reason(others)
        return 1
    print_by_reason(others)
    names = " ".join(sorted({skip.ctest for skip in others}))
    print(f"To run them as root, once this machine has what they need:\n    ./dev test --as-root {names}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
