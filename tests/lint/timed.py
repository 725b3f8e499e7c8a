#!/usr/bin/env python3
"""timed.py COMMAND…: runs a test, and prints the CPU time of all its processes for times.py."""
import ctypes
import os
import subprocess
import sys

PR_SET_CHILD_SUBREAPER = 36


def main() -> int:
    # Daemons and jobs outlive their parents. Their time counts only if they become children of this process.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    test = subprocess.Popen(sys.argv[1:])
    while test.returncode is None:
        pid, status = os.wait()
        if pid == test.pid:
            test.returncode = os.waitstatus_to_exitcode(status)
    if test.returncode < 0:
        print(f"\nThe test was killed by signal {-test.returncode}.")
    print(f"\nCPU time: {os.times().children_user + os.times().children_system:.1f} s")
    return test.returncode if test.returncode >= 0 else 128 - test.returncode


if __name__ == "__main__":
    sys.exit(main())
