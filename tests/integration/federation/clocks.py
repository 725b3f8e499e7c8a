"""Daemons that live on another day. Static programs, such as the command and the wrapper, keep the real clock."""
import glob


def with_clock_ahead(seconds):
    """The words that start a program with its wall clock ahead of the real one, or behind it for negative seconds."""
    library = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0]
    return ["env", f"LD_PRELOAD={library}", f"FAKETIME={int(seconds):+d}", "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "NO_FAKE_STAT=1", "FAKETIME_DISABLE_SHM=1"]
