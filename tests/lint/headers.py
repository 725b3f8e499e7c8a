#!/usr/bin/env python3
"""headers.py [--all] [BUILD]: each header that others may include compiles alone.

Without --all it reads the headers that changed, and those that include one of them.
"""
import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from selection import all_files, changed_files, with_includes
from versions import is_usable, with_library_of_gcc

COMPILER = ["clang++-22", with_library_of_gcc(), "-std=c++23", "-fsyntax-only", "-Wall", "-Wextra", "-Wpedantic", "-Wshadow",
            "-Werror", "-Wno-missing-field-initializers", "-Wno-cpp", "-I.", "-Iinclude", "-xc++", "-"]


def compile_alone(header: str, build: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*COMPILER, f"-I{build}/generated"],
                          input=f'#include "{header}"\n', text=True, capture_output=True, check=False)


def main() -> int:
    if not is_usable(COMPILER[0]):
        return 0
    build = next((word for word in sys.argv[1:] if word != "--all"), "build")
    changed = all_files() if "--all" in sys.argv else changed_files(rules=set())
    headers = sorted(name for name in all_files() if name.startswith(("include/", "protocol/")) and name.endswith(".hpp"))
    chosen = [header for header in headers if with_includes(header) & changed]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        failed = [done for done in pool.map(lambda header: compile_alone(header, build), chosen) if done.returncode != 0]
    for done in failed:
        print(done.stderr, end="")
    print(f"headers: {len(chosen)} of {len(headers)} read" + (f", {len(failed)} do not compile alone" if failed else ""))
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
