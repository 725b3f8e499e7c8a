from __future__ import annotations

import os
import tempfile
from pathlib import Path


def replace_private_file(path: Path, content: bytes) -> None:
    """Replaces the file atomically, readable only by its owner. If `path` is a link, its target is replaced."""
    path = Path(os.path.realpath(path))
    path.parent.mkdir(0o700, parents=True, exist_ok=True)
    descriptor, draft = tempfile.mkstemp(dir=path.parent)
    try:
        with open(descriptor, "wb") as file:
            file.write(content)
            file.flush()
            os.fsync(descriptor)
        os.replace(draft, path)
    except OSError:
        os.unlink(draft)
        raise
