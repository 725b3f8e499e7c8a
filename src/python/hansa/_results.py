"""Unpacks results. A host chose their names, so nothing is written outside the folder, and no link leads out of it."""
from __future__ import annotations

import os
import shutil
import tarfile
import uuid
import warnings
from pathlib import Path
from typing import Any

from ._errors import Error


def is_within(root: Path, path: Path) -> bool:
    real = Path(os.path.realpath(path))
    return real == root or root in real.parents


def write_file(content: Any, entry: tarfile.TarInfo, path: Path) -> None:
    """Writes the file under a temporary name first, so that it appears whole or not at all."""
    draft = path.with_name(f".hansa-partial-{uuid.uuid4().hex}")
    try:
        with draft.open("xb") as file:
            shutil.copyfileobj(content, file, 1 << 20)
        draft.chmod(entry.mode & 0o775)
        if entry.mtime:
            os.utime(draft, (entry.mtime, entry.mtime))
        draft.replace(path)
    finally:
        draft.unlink(missing_ok=True)


def write_link(root: Path, path: Path, target: str) -> None:
    # After normpath, ".." occurs only at the start, so no link that is unpacked later can redirect this one.
    target = os.path.normpath(target)
    if os.path.isabs(target) or not is_within(root, path.parent / target):
        return warnings.warn(f"hansa: {str(path)!r} is not fetched: it is a link that leads out of the folder")
    path.unlink(missing_ok=True)
    path.symlink_to(target)


def name_streams(written: set[Path]) -> None:
    """Moves stdout and stderr up out of .hansa, unless a result already has that name."""
    for path in written:
        place = path.parent.parent / path.name
        if path.parts[-2:] in ((".hansa", "stdout"), (".hansa", "stderr")) and place not in written and not place.is_dir():
            path.replace(place)
            if not any(path.parent.iterdir()):
                path.parent.rmdir()


def unpack(stream: Any, root: Path) -> None:
    root.mkdir(parents=True, exist_ok=True)
    written = set()
    with tarfile.open(fileobj=stream, mode="r|", encoding="utf-8") as archive:
        for entry in archive:
            path = root / entry.name
            if ".." in path.parts or not is_within(root, path.parent):
                raise Error("refused", "result_outside", f"{entry.name!r} would lie outside {root}: fetch into a new folder")
            (path if entry.isdir() else path.parent).mkdir(parents=True, exist_ok=True)
            if entry.issym():
                write_link(root, path, entry.linkname)
            elif entry.isfile():
                write_file(archive.extractfile(entry), entry, path)
                written.add(path)
    name_streams(written)
