#!/usr/bin/env python3
"""failures.py REPORT: names the failed tests in ctest's report in JUnit's format, each with the lines that say why.

Their whole output is far up in a long log, which a CI service may cut.
"""
import re
import sys
from xml.etree import ElementTree

# The errors of Python and Node, a failure of GoogleTest, a browser test's step, and a complaint of the command.
CAUSE = re.compile(r"(Error|Expired): |: Failure$|Timeout \d+ms|\.mjs:\d|^hansa: (?!warning)")


def main() -> None:
    for case in ElementTree.parse(sys.argv[1]).iterfind(".//testcase[@status='fail']"):
        lines = case.findtext("system-out", "").splitlines()
        print(f"FAILED: {case.attrib['name']}")
        for line in list(filter(CAUSE.search, lines))[:5] or lines[-5:]:
            print(f"    {line.strip()[:200]}")


if __name__ == "__main__":
    main()
