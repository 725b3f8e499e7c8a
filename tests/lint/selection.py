"""Which files the checks read. Paths are relative to the root of the checkout, which is the current folder."""
import functools
import re
import subprocess
from pathlib import Path

EXEMPT = Path("tests/lint/exempt.txt")
PASSED = Path("tests/lint/passed.txt")
INCLUDE = re.compile(r'^#include [<"](.+?)[>"]', re.MULTILINE)
# A raw string, a string, a character, a comment, a word or a number, or any other sign.
TOKEN = re.compile(r"""R"(\w*)\((?s:.*?)\)\1"|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])+'|//.*|\d[\w']*|\w+|\S""")


def git(*words: str) -> list[str]:
    return subprocess.run(["git", *words], check=True, text=True, capture_output=True).stdout.split("\0")[:-1]


def listed(file: Path) -> list[str]:
    """The lines of a list, without comments and empty lines."""
    lines = (line.strip() for line in file.read_text(encoding="utf-8-sig").splitlines())
    return [line for line in lines if line and not line.startswith("#")]


def all_files() -> set[str]:
    """Also those that git does not track yet."""
    return {name for name in git("ls-files", "-z", "--cached", "--others", "--exclude-standard") if Path(name).is_file()}


def checked_files() -> set[str]:
    """All but those from before the checks."""
    files, exempt = all_files(), set(listed(EXEMPT))
    if gone := sorted(exempt - files):
        raise SystemExit(f"{EXEMPT} names files that are gone: {' '.join(gone)}\n"
                         "Write the new name of a file that was moved, and remove the line of one that was deleted.")
    return files - exempt


def code_of(text: str) -> tuple[list[str], list[str]]:
    """What a compiler or a linter can object to in C++: the names of the included files, and all other tokens.
    A move changes neither, and nor does a comment, unless it speaks to the linter."""
    included = sorted(Path(name).name for name in INCLUDE.findall(text))
    tokens = (token[0] for token in TOKEN.finditer(INCLUDE.sub("", text)))
    return included, [token for token in tokens if not token.startswith("//") or "NOLINT" in token]


def with_other_code(commit: str) -> set[str]:
    """The tracked files that differ from that commit, but for C++ files that have the same code, also if they moved."""
    changed = set()
    words = iter(git("diff", "-z", "--name-status", "--find-renames=30%", "-l0", f"{commit}^{{commit}}", "--"))
    for status in words:
        before = next(words)
        name = next(words) if status.startswith("R") else before
        if status[0] in "MR" and name.endswith((".cpp", ".hpp")):
            earlier = subprocess.run(["git", "show", f"{commit}:{before}"], check=True, capture_output=True).stdout
            if code_of(earlier.decode(errors="replace")) == code_of(Path(name).read_text("utf-8", "replace")):
                continue
        changed.add(name)
    return changed


def changed_files(rules: set[str]) -> set[str]:
    """What changed since the commit up to which everything passed. That is every file in a clone that lacks this commit,
    and after a change of one of the files that hold the check's `rules`."""
    commit, = listed(PASSED)
    try:
        changed = with_other_code(commit)
    except subprocess.CalledProcessError:
        print(f"this clone does not have commit {commit[:8]}: reading every file")
        return all_files()
    changed.update(git("ls-files", "-z", "--others", "--exclude-standard"))
    return all_files() if changed & rules else changed & all_files()


@functools.cache
def direct_includes(name: str) -> list[str]:
    text = Path(name).read_text(encoding="utf-8", errors="replace")
    places = (Path(folder, spelled) for spelled in re.findall(r'^#include "(.+)"', text, re.MULTILINE)
              for folder in (".", "include", Path(name).parent))
    return [str(place.resolve().relative_to(Path.cwd())) for place in places
            if place.is_file() and place.resolve().is_relative_to(Path.cwd())]


def with_includes(name: str) -> set[str]:
    """The file, and each file of the checkout that a compiler reads for it."""
    found, open_files = {name}, [name]
    while open_files:
        new = set(direct_includes(open_files.pop())) - found
        found |= new
        open_files += new
    return found
