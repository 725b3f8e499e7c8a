"""How long trivial jobs take through a site with Slurm, against plain sbatch on the same Slurm, in turns."""
import statistics
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/slurm"))
import cluster  # noqa: E402

JOBS = 200
TURNS = 5


class TrivialJobs(cluster.ClusterTest):
    def seconds(self, prefix):
        begin = time.monotonic()
        self.shell(f"for i in $(seq {JOBS}); do {prefix}sbatch -Q -t 5 -o /dev/null --wrap true; done; "
                   f'while [ -n "$({prefix}squeue -h)" ]; do sleep 0.1; done')
        return time.monotonic() - begin

    def test_all_complete(self):
        turns = [(self.seconds(""), self.seconds("hansa-")) for _ in range(TURNS)]
        self.assertEqual(self.shell(f"hansa history --limit {JOBS * TURNS}").count("COMPLETED"), JOBS * TURNS)
        print(f"{JOBS} trivial jobs, sbatch / hansa-sbatch: " + ", ".join(f"{a:.1f} / {b:.1f} s" for a, b in turns)
              + f"; median {statistics.median(b / a for a, b in turns):.2f} times as long")


if __name__ == "__main__":
    unittest.main()
