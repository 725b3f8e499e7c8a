"""The TCP sockets of this machine's processes, as /proc shows them."""
import contextlib
import os
from collections.abc import Iterator
from pathlib import Path

LISTENING = "0A"


def sockets_of(pid: int) -> set[str]:
    """Names such as socket:[1234], among those of its other open files."""
    found = set()
    for descriptor in Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            found.add(os.readlink(descriptor))
    return found


def tcp_sockets() -> Iterator[tuple[str, int, int, bool]]:
    """Of each: its name, its own port, the port of its other end, and whether it listens."""
    for table in Path("/proc/net").glob("tcp*"):
        for row in map(str.split, table.read_text().splitlines()[1:]):
            yield f"socket:[{row[9]}]", int(row[1][-4:], 16), int(row[2][-4:], 16), row[3] == LISTENING
