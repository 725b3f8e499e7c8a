"""What a site costs a real Slurm and its file system: while it is idle, and with N and 10 N sleeping guests."""
import os
import re
import subprocess
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/slurm"))
import cluster  # noqa: E402

SECONDS = 4 if os.environ.get("HANSA_BENCH_BRIEF") else 120


class Load(cluster.ClusterTest):
    SLURM_SETTINGS = ""

    def measure(self, guests):
        time.sleep(SECONDS / 4)
        before, trace = self.requests(), self.folder / "trace"
        subprocess.run(["timeout", str(SECONDS), "strace", "-fqy", "-s200", "-e", "%file,getdents64", "-o", trace,
                        "-p", str(self.site.process.pid)], check=False)
        calls = trace.read_text().splitlines()
        commands = sum(bool(re.search(r'execve\("/usr/bin/s(info|queue|control|batch|acct)', call)) for call in calls)
        of_runs = sum(bool(re.search(r"[0-9a-f]{32}-\d+", call)) for call in calls)
        requests = ", ".join(f"{count * 60 / SECONDS:g} {kind}" for kind, count in (self.requests() - before).items())
        print(f"{guests} sleeping guests: {commands * 60 / SECONDS:g} commands a minute ({requests}); "
              f"{of_runs / SECONDS / max(guests, 1):.2f} file calls a second for each")

    def test_the_guests_run_on_while_they_are_measured(self):
        self.start_other()
        jobs = []
        for guests in (0, 4, 40):
            while len(jobs) < guests:
                jobs.append(self.other.submit("--sites", "alpha", "--time", "1h", "--wrap", "sleep 3000"))
            for job in jobs:
                self.other.wait_for(job, "RUNNING")
            self.measure(guests)
        self.assertEqual({self.other.state(job) for job in jobs}, {"RUNNING"})


if __name__ == "__main__":
    unittest.main()
