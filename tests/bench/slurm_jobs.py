"""How long trivial jobs take through a site with Slurm, against plain sbatch on the same Slurm, in turns.

A user's jobs run in their folder. Those of root run as another account, in a copy whose changes come back.
"""
import getpass
import os
import shlex
import statistics
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/slurm"))
import cluster  # noqa: E402

JOBS = 200
TURNS = int(os.environ.get("HANSA_TURNS", "6"))
USERS = ["nobody", "root"] if os.getuid() == 0 else [getpass.getuser()]


class TrivialJobs(cluster.ClusterTest):
    SLURM_SETTINGS = ""  # the defaults: a site that asks Slurm every second while it is idle slows the reference

    def seconds(self, prefix, user):
        line = (f"for i in $(seq {JOBS}); do {prefix}sbatch -Q -t 5 -o /dev/null --wrap true; done; "
                f'while [ -n "$({prefix}squeue -h)" ]; do sleep 0.1; done')
        if user != getpass.getuser():
            line = f"runuser -u {user} -- env PATH=\"$PATH\" bash -c {shlex.quote(line)}"
        begin = time.monotonic()
        self.shell(line)
        return time.monotonic() - begin

    def turn(self, number, user):
        """Each goes first in every other turn: Slurm gets slower with each job that it remembers."""
        order = ["hansa-", ""] if number % 2 else ["", "hansa-"]
        seconds = {prefix: self.seconds(prefix, user) for prefix in order}
        return seconds[""], seconds["hansa-"]

    def test_all_complete(self):
        for user in USERS:
            turns = [self.turn(number, user) for number in range(TURNS)]
            self.assertEqual(self.shell(f"hansa history --limit {JOBS * TURNS}").count("COMPLETED"), JOBS * TURNS)
            print(f"{JOBS} trivial jobs of {user}, sbatch / hansa-sbatch: "
                  + ", ".join(f"{a:.1f} / {b:.1f} s" for a, b in turns)
                  + f"; median {statistics.median(b / a for a, b in turns):.2f} times as long")


if __name__ == "__main__":
    unittest.main()
