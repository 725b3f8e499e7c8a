"""How long trivial jobs take through a site with Slurm, against plain sbatch on the same Slurm, in turns.

A user's jobs run in their folder. Those of root run as another account, in a copy whose changes come back.
"""
import getpass
import os
import shlex
import shutil
import statistics
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/slurm"))
import cluster  # noqa: E402

JOBS = 10 if os.environ.get("HANSA_BENCH_BRIEF") else 200
TURNS = int(os.environ.get("HANSA_TURNS", "6"))
USER = "nobody" if os.getuid() == 0 else getpass.getuser()
CASES = [(USER, "--wrap true"), (USER, "--wrap 'echo done'")]
if os.getuid() == 0:
    CASES.append(("root", "-o /dev/null --wrap true"))


class TrivialJobs(cluster.ClusterTest):
    SLURM_SETTINGS = ""  # the defaults: a site that asks Slurm every second while it is idle slows the reference

    def seconds(self, prefix, user, words):
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        (folder / "input").write_text("a file that goes with a copy\n")
        folder.chmod(0o755)
        shutil.chown(folder, user)
        line = (f"cd {folder}; for i in $(seq {JOBS}); do {prefix}sbatch -Q -t 5 {words}; done; "
                f'while [ -n "$({prefix}squeue -h)" ]; do sleep 0.1; done')
        if user != getpass.getuser():
            line = f"runuser -u {user} -- env PATH=\"$PATH\" bash -c {shlex.quote(line)}"
        begin = time.monotonic()
        self.shell(line)
        return time.monotonic() - begin

    def turn(self, number, user, words):
        """Each goes first in every other turn: Slurm gets slower with each job that it remembers."""
        order = ["hansa-", ""] if number % 2 else ["", "hansa-"]
        seconds = {prefix: self.seconds(prefix, user, words) for prefix in order}
        return seconds[""], seconds["hansa-"]

    def test_all_complete(self):
        for user, words in CASES:
            turns = [self.turn(number, user, words) for number in range(TURNS)]
            self.assertEqual(self.shell(f"hansa history --limit {JOBS * TURNS}").count("COMPLETED"), JOBS * TURNS)
            print(f"{JOBS} jobs of {user} with {words}, sbatch / hansa-sbatch: "
                  + ", ".join(f"{a:.1f} / {b:.1f} s" for a, b in turns)
                  + f"; median {statistics.median(b / a for a, b in turns):.2f} times as long")


if __name__ == "__main__":
    unittest.main()
