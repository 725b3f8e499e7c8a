#!/usr/bin/env python3
"""clang-tidy for the C++ files that changed and are not exempt.

The sources of a build folder may be compiled together: clang-tidy then reads the whole unit, and reports on the chosen
files in it alone.
"""
import argparse
import json
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from selection import changed_files, checked_files, with_includes
from versions import is_usable, with_library_of_gcc

# The files of a unit count as headers. Warnings are the compilers' business, and g++ has options that clang lacks.
CLANG_TIDY = ["clang-tidy-22", "--quiet", "--header-filter=.*", "--extra-arg=-w", f"--extra-arg={with_library_of_gcc()}"]


def units_of(build: str) -> dict[str, list[str]]:
    """Each unit with its options, less the precompiled header: clang can't read g++'s, and it hides missing includes."""
    with open(os.path.join(build, "compile_commands.json"), encoding="utf-8") as file:
        commands = {os.path.relpath(os.path.join(entry["directory"], entry["file"])): entry["command"]
                    for entry in json.load(file)}
    return {unit: shlex.split(re.sub(r' -(include|o|c) ("[^"]*"|\S+)', "", command))[1:]
            for unit, command in sorted(commands.items()) if os.path.exists(unit)}


def choose_units(files: set[str], units: list[str]) -> list[str]:
    """Units that together read all the files. Sources come first: they bring most headers along."""
    candidates = [(unit, with_includes(unit) & files) for unit in units]
    chosen, unread = [], set(files)
    for ending in (".cpp", ".hpp"):
        for unit, read in candidates:
            if any(name.endswith(ending) for name in read & unread):
                chosen.append(unit)
                unread -= read
    if unread:
        raise SystemExit(f"no target compiles {' '.join(sorted(unread))}: add each to a CMakeLists.txt, or delete it")
    return chosen


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--all", action="store_true", help="also the files that did not change")
    parser.add_argument("build", help="a configured build folder")
    asked = parser.parse_args()
    if not is_usable(CLANG_TIDY[0]):
        return 0
    files = {name for name in checked_files() if name.endswith((".cpp", ".hpp"))}
    if not asked.all:
        files &= changed_files(rules={".clang-tidy"})
    options = units_of(asked.build)
    units = choose_units(files, list(options))
    only = "--line-filter=" + json.dumps([{"name": "/" + name} for name in sorted(files)])

    def check(unit: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([*CLANG_TIDY, only, unit, "--", *options[unit]], capture_output=True, text=True, check=False)

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        failed = [done for done in pool.map(check, units) if done.returncode != 0]
    for done in failed:
        print(done.stdout or done.stderr, end="")
    print(f"clang-tidy: {len(files)} files in {len(units)} units" + (", with findings" if failed else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
