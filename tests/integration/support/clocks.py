"""Daemons that live on another day. Static programs, such as the command and the wrapper, keep the real clock."""
import atexit
import functools
import glob
import os
import tempfile
from pathlib import Path


@functools.cache
def list_of_pids():
    """A file to which each started program adds its process id. What those leave is removed when the test ends."""
    descriptor, name = tempfile.mkstemp(prefix="hansa-clocks-")
    os.close(descriptor)
    atexit.register(remove_shared_memory, Path(name))
    return name


def remove_shared_memory(pids):
    """The libfaketime of Debian 12 ignores FAKETIME_DISABLE_SHM, and a program that is killed can't remove its files."""
    for pid in pids.read_text(encoding="ascii").split():
        for name in f"faketime_shm_{pid}", f"sem.faketime_sem_{pid}":
            Path("/dev/shm", name).unlink(missing_ok=True)
    pids.unlink()


def with_clock_ahead(seconds):
    """The words that start a program with its wall clock ahead of the real one, or behind it for negative seconds."""
    library = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0]
    return ["sh", "-c", 'echo $$ >>"$0"; exec "$@"', list_of_pids(),
            "env", f"LD_PRELOAD={library}", f"FAKETIME={int(seconds):+d}", "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "NO_FAKE_STAT=1", "FAKETIME_DISABLE_SHM=1"]
