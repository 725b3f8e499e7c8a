#!/usr/bin/env python3
"""registered.py BUILD: fails for a file of tests that neither ctest nor a part of ./dev long runs."""
import re
import sys
from pathlib import Path

from selection import all_files, listed

PARTS = Path("tests/long/parts.sh")
OUTSIDE_CI = Path("tests/long/outside_ci.txt")


def text_of(folder: Path, pattern: str) -> str:
    return "\n".join(file.read_text(encoding="utf-8") for file in folder.rglob(pattern))


def is_run(script: Path, commands: str) -> bool:
    if re.search(rf'"discover" "-s" "[^"]*{script.parent}"', commands):
        return True
    return f"{script.parent.name}/{script.name}" in commands and "unittest.main(" in script.read_text(encoding="utf-8")


def main() -> int:
    build = Path(sys.argv[1])
    ctests = text_of(build / "tests", "CTestTestfile.cmake")
    commands = ctests + PARTS.read_text(encoding="utf-8")
    compiled = text_of(build / "tests", "unity_*.cxx") + (build / "compile_commands.json").read_text(encoding="utf-8")
    files = sorted(Path(name) for name in all_files() if name.startswith("tests/"))
    faults = [f"nothing runs {file}: end it with unittest.main(), and name it in its CMakeLists.txt or in {PARTS}"
              for file in files if file.match("test_*.py") and not is_run(file, commands)]
    faults += [f"nothing compiles {file}: name it in its CMakeLists.txt"
               for file in files if file.match("*_test.cpp") and f'{file}"' not in compiled]
    faults += [f"{OUTSIDE_CI} names {name}, which is no test" for name in listed(OUTSIDE_CI) if f'add_test("{name}"' not in ctests]
    print("\n".join(faults))
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
