"""Which files of a folder travel. The rules are those of src/files/inputs."""
from __future__ import annotations

import os
import pkgutil
import re
import warnings
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Callable, Container, Iterator, Sequence

from ._errors import Error

CREDENTIAL_NAMES = re.findall(r"(?m)^[^#\s].*\S", (pkgutil.get_data(__package__, "credential_names.txt") or b"").decode())
GIT_REMOTES = re.compile(r"/\.git/(.*/)?(config|config\.worktree|logs/.*)$|/\.gitmodules$")
GIT_PASSWORD = re.compile(rb"://[^/\s:]*:[^/\s]+@|https?://[^/\s]{20,}@|(?i:authorization:)")


def is_named_like_credential(path: Path) -> bool:
    framed = f"/{path.as_posix()}/"
    for name in CREDENTIAL_NAMES:
        if name.startswith("!"):
            framed = framed.replace(name[1:], "/")
    return any(name in framed for name in CREDENTIAL_NAMES)


def holds_git_password(path: Path) -> bool:
    if not GIT_REMOTES.search(path.as_posix()) or not os.path.isfile(path):
        return False
    with path.open("rb") as file:
        return bool(GIT_PASSWORD.search(file.read(1 << 20)))


def holds_secrets(path: Path) -> bool:
    both = (path, Path(os.path.realpath(path)))
    return any(is_named_like_credential(each) or holds_git_password(each) for each in both) or os.path.exists(path / "hansad.toml")


def parts_match(parts: Sequence[str], names: Sequence[str]) -> bool:
    if not parts or not names:
        return not parts and not names
    if parts[0] == "**":
        return len(parts) == 1 or any(parts_match(parts[1:], names[at:]) for at in range(len(names)))
    return fnmatchcase(names[0], parts[0]) and parts_match(parts[1:], names[1:])


class IgnoreRule:
    """A line of .hansaignore."""

    def __init__(self, folder: Path, line: str) -> None:
        line = re.sub(r"(?<!\\) +$", "", line)
        self.folder, self.takes, self.folders_only = folder, line.startswith("!"), line.endswith("/")
        pattern = line[self.takes:].rstrip("/").replace("[^", "[!")
        pattern = re.sub(r"\\(.)", lambda sign: f"[{sign[1]}]" if sign[1] in "*?[" else sign[1], pattern)
        self.parts = pattern.lstrip("/").split("/") if "/" in pattern else ["**", pattern]

    def matches(self, path: Path) -> bool:
        return parts_match(self.parts, path.relative_to(self.folder).parts) and (not self.folders_only or path.is_dir())


def read_rules(folder: Path) -> list[IgnoreRule]:
    text = text_in(folder / ".hansaignore")
    return [IgnoreRule(folder, line) for line in text.split("\n") if line and not line.startswith("#")]


def ignore_filter() -> Callable[[Path], bool]:
    """Returns a test for what .hansaignore leaves out. Call that test on each folder before the folder's contents."""
    rules: dict[Path, list[IgnoreRule]] = {}

    def is_ignored(path: Path) -> bool:
        if path.parent not in rules:
            rules[path.parent] = rules.get(path.parent.parent, []) + read_rules(path.parent)
        return next((not rule.takes for rule in reversed(rules[path.parent]) if rule.matches(path)), False)
    return is_ignored


def job_filter(root: Path) -> Callable[[Path], bool]:
    """Like ignore_filter(), but also leaves out .hansa and Python environments, which only work on this machine."""
    is_ignored = ignore_filter()

    def stays(path: Path) -> bool:
        return is_ignored(path) or path == root / ".hansa" or any(os.path.exists(path / name) for name in ("pyvenv.cfg", "conda-meta"))
    return stays


def text_in(file: Path) -> str:
    text = file.read_text("utf-8-sig", "replace") if os.path.isfile(file) else ""
    if "\0" in text or "\ufffd" in text:
        raise Error("usage", "bad_folder", f"{file} is not UTF-8: save it as UTF-8")
    return text


def project_text(folder: Path) -> str:
    projects = [each / "hansa.toml" for each in (folder, *folder.parents) if os.access(each / "hansa.toml", os.R_OK)]
    return text_in(projects[0]) if projects else ""


def warn_of_project(folder: Path, given: Container[str]) -> None:
    """Warns of settings in hansa.toml that the job won't get. This client can't apply them: Python 3.8 has no TOML."""
    for option in re.findall(r"""(?m)^\s*["']?(image|setup|mount)s?["']?\s*=""", project_text(folder)):
        if option not in given:
            warnings.warn(f"hansa: the job gets no {option} from hansa.toml: pass {option}=, or in_place=True")


def travel_wish(folder: Path) -> str:
    """Whether the job may run at other sites, read from the same places, in the same order, as `hansa` does."""
    if os.environ.get("HANSA_STAY_HOME", "") not in ("", "0"):
        return "never"
    of_project = re.search(r"""(?m)^\s*["']?travel["']?\s*=\s*["']+(\w+)""", project_text(folder))
    wish = os.environ.get("HANSA_TRAVEL") or text_in(folder / ".hansa-travel") or (of_project[1] if of_project else "auto")
    return wish.strip().lower()


def obstacle(path: Path) -> str:
    if holds_secrets(path):
        return "may hold keys"
    if re.search("[\ud800-\udfff]", path.name):
        return "has a name that is not UTF-8"
    if not os.path.isfile(path) and not os.path.isdir(path):
        return "is neither a file nor a folder"
    return "leads to a folder that holds it" if path.is_symlink() and any(map(path.samefile, path.parents)) else ""


def may_follow(link: Path, root: Path, stays: Callable[[Path], bool]) -> bool:
    """Refuses a link whose target is itself left out. Follows a link that leaves the folder, with a warning."""
    target = link.resolve()
    if root.resolve() not in target.parents:
        warnings.warn(f"hansa: {str(target)!r} is sent from outside the folder, through the link {str(link)!r}")
        return True
    names = target.relative_to(root.resolve()).parts
    if not any(stays(root.joinpath(*names[:count + 1])) for count in range(len(names))):
        return True
    warnings.warn(f"hansa: {str(link)!r} is not sent: it leads to what is left out")
    return False


def walk(folder: Path, stays: Callable[[Path], bool], root: Path | None = None) -> Iterator[Path]:
    """Yields what is sent, each folder before its contents. A link is treated as its target."""
    if not folder.is_dir():
        raise Error("usage", "bad_folder", f"{folder} is not a folder: name one that exists")
    for path in sorted(folder.iterdir()):
        if stays(path):
            continue
        if why := obstacle(path):
            warnings.warn(f"hansa: {str(path)!r} is not sent: it {why}")
            continue
        if path.is_symlink() and not may_follow(path, root or folder, stays):
            continue
        yield path
        if path.is_dir():
            yield from walk(path, stays, root or folder)
