"""Arrays at another site and the listing of a queue, beside the same at home and beside Slurm where it is installed.

Each system has 16 slots. The systems take turns, and a figure is the median of its turns.
"""
import argparse
import contextlib
import os
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "integration" / part) for part in ("slurm", "support")]
from cluster import TESTBED  # noqa: E402
from sites import PROGRAMS, Federation, wait_until  # noqa: E402
from sizes import ask  # noqa: E402

BRIEF = bool(os.environ.get("HANSA_BENCH_BRIEF"))
TURNS = int(os.environ.get("HANSA_TURNS", "3"))
SLOTS = 16
POOL = f"name=cpu,nodes=1,cpus={SLOTS},memory_gb=16"


def shell(line, folder, **variables):
    """Runs in a new, empty folder, so that no logs of earlier turns travel with the jobs."""
    return subprocess.run(["bash", "-ec", line], cwd=tempfile.mkdtemp(dir=folder), env=os.environ | variables,
                          check=True, text=True, stdout=subprocess.PIPE).stdout


def seconds_of(pid):
    return time.clock_gettime((~pid << 3) | 2)  # the id of a process's CPU clock


def seconds_of_children(pid):
    """The CPU time of the processes that `pid` has waited for. For a daemon, these are its wrappers and their jobs."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def seconds_of_commands():
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def in_turns(acts, *clocks, turns=TURNS):
    """For each act, the median of what each clock advanced by. The order of the acts alternates."""
    found = {name: [] for name in acts}
    for turn in range(turns):
        for name, act in list(acts.items())[::-1 if turn % 2 else 1]:
            before = [clock() for clock in clocks]
            act()
            found[name].append([clock() - begin for clock, begin in zip(clocks, before)])
    return {name: [statistics.median(column) for column in zip(*rows)] for name, rows in found.items()}


class Hansa:
    def __init__(self, sites):
        self.sites = sites
        for site in sites.sites.values():
            site.drop_keys("nice")
            site.set("backend", "nice = 0")  # as Slurm's jobs
        sites.start()
        self.controller = sites.home.process.pid

    def shell(self, line):
        return shell(f"{PROGRAMS}/hansa-{line}", self.sites.folder, HANSA_SOCKET=f"{self.sites.home.folder}/hansa.sock")

    def array(self, site, tasks, script):
        self.shell(f"sbatch -Q -W --sites {site} -t 10 -a 1-{tasks} --wrap '{script}'")

    def fill(self, jobs):
        self.sites.home.wait_for(self.sites.home.submit("-c", str(SLOTS), "--wrap", "sleep 300"), "RUNNING")
        job = {"arguments": ["true"], "resources": {"cores_per_node": 1, "time_limit_s": 600}}
        ask(self.sites.home, "/v1/jobs", {"jobs": [job] * (jobs - 1)})


class Slurm:
    def __init__(self, folder):
        self.folder = folder
        self.controller = int(Path(folder, "pids/alpha.slurmctld").read_text().split()[0])

    def shell(self, line):
        return shell(line, self.folder, SLURM_CONF=f"{self.folder}/alpha/slurm.conf")

    def array(self, tasks, script):
        """The node has 32 cores. `sbatch -W` would notice the end seconds late."""
        self.shell(f"sbatch -Q -w alpha-c1 -c {32 // SLOTS} -t 10 -a 1-{tasks} --wrap '{script}'")
        wait_until(lambda: not self.shell("squeue -h"), "Slurm's array ends")

    def fill(self, jobs):
        self.shell("scontrol update partition=cpu state=down; "
                   f"seq {jobs} | xargs -P4 -I@ sbatch -Q -t 10 --wrap true")


@contextlib.contextmanager
def slurm_if_installed():
    if not all(shutil.which(name, path="/usr/sbin") for name in ("slurmctld", "slurmd", "munged")):
        print("Slurm is not installed")
        yield None
        return
    folder = tempfile.mkdtemp(prefix="hansa-bench-")
    try:
        subprocess.run([TESTBED / "up", folder], check=True, stdout=subprocess.DEVNULL)
        yield Slurm(folder)
    finally:
        subprocess.run([TESTBED / "down", folder], check=False)


def array_at_peer():
    tasks = 16 if BRIEF else 112
    with Federation(home=POOL, far=POOL) as sites, slurm_if_installed() as slurm:
        hansa = Hansa(sites)
        acts = {"at a peer": lambda: hansa.array("far", tasks, "true"),
                "at home": lambda: hansa.array("home", tasks, "true")}
        if slurm:
            acts["Slurm"] = lambda: slurm.array(tasks, "true")
        home, far = sites.home.process.pid, sites.far.process.pid
        found = in_turns(acts, time.monotonic, lambda: seconds_of(home), lambda: seconds_of(far),
                         lambda: seconds_of_children(home) + seconds_of_children(far))
    ms = {name: [1000 * seconds / tasks for seconds in figures] for name, figures in found.items()}
    for name in ("at a peer", "at home"):
        print("a trivial task of {} {}: {:.1f} ms; CPU of the origin {:.1f} ms, of the peer {:.1f} ms, "
              "of wrapper, sandbox and job {:.1f} ms".format(tasks, name, *ms[name]))
    if slurm:
        print(f"in Slurm: {ms['Slurm'][0]:.1f} ms; at a peer ÷ Slurm: {ms['at a peer'][0] / ms['Slurm'][0]:.2f}")


def short_tasks():
    tasks = 16 if BRIEF else 128
    with Federation(home=POOL, far=POOL) as sites:
        hansa = Hansa(sites)
        acts = {site: lambda site=site: hansa.array(site, tasks, "sleep 0.5") for site in ("far", "home")}
        (there,), (here,) = in_turns(acts, time.monotonic).values()
    print(f"{tasks} tasks of half a second on {SLOTS} cores: {there:.2f} s at a peer, {here:.2f} s at home; "
          f"ratio {there / here:.2f}")


def cpu_of_listing(name, system, jobs):
    def list_all():
        assert system.shell("squeue -h").count("\n") == jobs

    system.fill(jobs)
    found = in_turns({name: list_all}, time.monotonic, seconds_of_commands, lambda: seconds_of(system.controller),
                     turns=5 * TURNS)
    wall, command, daemon = (1000 * seconds for seconds in found[name])
    print(f"{name}'s squeue of {jobs} jobs: {wall:.1f} ms; CPU of the command {command:.1f} ms, "
          f"of the daemon {daemon:.1f} ms")
    return command + daemon


def listing():
    jobs = 100 if BRIEF else 3_000
    with Federation(home=POOL) as sites, slurm_if_installed() as slurm:
        ours = cpu_of_listing("Hansa", Hansa(sites), jobs)
        if slurm:
            print(f"CPU of command and daemon, Hansa ÷ Slurm: {ours / cpu_of_listing('Slurm', slurm, jobs):.2f}")


def main():
    sections = {"array-at-peer": array_at_peer, "short-tasks": short_tasks, "listing": listing}
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("section", choices=sections)
    sections[words.parse_args().section]()


if __name__ == "__main__":
    main()
