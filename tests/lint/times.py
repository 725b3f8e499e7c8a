#!/usr/bin/env python3
"""times.py REPORT: each test's wall and CPU time from ctest's report in JUnit's format, with the most CPU time last."""
import re
import sys
from xml.etree import ElementTree


def cpu_seconds(case: ElementTree.Element) -> float:
    """As timed.py has printed them. A test that ctest killed has none."""
    printed = re.findall(r"^CPU time: ([\d.]+) s$", case.findtext("system-out", ""), re.MULTILINE)
    return float(printed[-1]) if printed else 0


def main() -> None:
    rows = sorted((cpu_seconds(case), float(case.attrib["time"]), case.attrib["name"])
                  for case in ElementTree.parse(sys.argv[1]).iter("testcase"))
    rows.append((sum(row[0] for row in rows), sum(row[1] for row in rows), f"all {len(rows)} tests"))
    print(f"\n{'WALL S':>8}{'CPU S':>8}  TEST")
    for cpu, wall, name in rows:
        print(f"{wall:8.1f}{cpu:8.1f}  {name}")


if __name__ == "__main__":
    main()
