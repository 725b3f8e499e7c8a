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

    @property
    def runs(self):
        return f"{self.site.folder}/state/runs"

    def wrappers(self):
        """The processes that run the wrapper's program, of which a copy lies in the folder of runs."""
        found = subprocess.run(["pgrep", "-f", f"^{self.runs}/.shim"], text=True, capture_output=True, check=False)
        return found.stdout.split()

    def trace(self):
        """The calls of the daemon and of the wrappers that open, list, look up or measure something."""
        tracers = {}
        for name, pids in (("daemon", [str(self.site.process.pid)]), ("wrappers", self.wrappers())):
            if pids:
                tracers[name] = subprocess.Popen(["timeout", str(SECONDS), "strace", "-fqy", "-s200", "-o", self.folder / name,
                                                  "-e", "%file,%%statfs,getdents64", "-p", ",".join(pids)])
        for tracer in tracers.values():
            tracer.wait()
        return [(self.folder / name).read_text().splitlines() if name in tracers else [] for name in ("daemon", "wrappers")]

    def measure(self, guests):
        time.sleep(SECONDS / 4)
        before = self.requests()
        daemon, wrappers = self.trace()
        commands = sum(bool(re.search(r'execve\("/usr/bin/s(info|queue|control|batch|acct)', call)) for call in daemon)
        requests = ", ".join(f"{count * 60 / SECONDS:g} {kind}" for kind, count in (self.requests() - before).items())
        print(f"{guests} sleeping guests: {commands * 60 / SECONDS:g} commands a minute ({requests})")
        statfs = sum("statfs(" in call and f"{self.site.folder}/state" in call for call in daemon + wrappers)
        of_daemon, of_wrappers = ([call for call in calls if self.runs in call and "statfs(" not in call]
                                  for calls in (daemon, wrappers))
        of_runs = sum(bool(re.search(r"[0-9a-f]{32}-\d+", call)) for call in of_daemon)
        each = SECONDS * max(guests, 1)
        print(f"  file calls a second for each guest: {of_runs / each:.2f} of the daemon, {len(of_wrappers) / each:.2f} of "
              f"its wrapper; for the site: {statfs / SECONDS:.2f} statfs, {(len(of_daemon) - of_runs) / SECONDS:.1f} others")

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
