#!/usr/bin/env python3
"""Draws a workload with long queues from a seed, and prints the CPU time that hansa simulate takes for it.

Sites have 4 to 200 cores and a load of 0.7. A hundred users submit one-core jobs in bursts; runs last from a minute to
two days.
"""
import argparse
import json
import math
import os
import random
import resource
import subprocess
import tempfile
from pathlib import Path

USERS = 100
LOAD = 0.7


def log_uniform(rng, least, most):
    return math.exp(rng.uniform(math.log(least), math.log(most)))


def draw(folder, seed, jobs, sites):
    rng = random.Random(seed)
    cores = [round(log_uniform(rng, 4, 200)) for _ in range(sites)]
    homes = rng.choices(range(sites), weights=cores, k=USERS)
    drawn = []
    while len(drawn) < jobs:
        user, at, usual_s = rng.randrange(USERS), rng.random(), log_uniform(rng, 60, 172_800)
        for place in range(min(round(log_uniform(rng, 1, 1_000)), jobs - len(drawn))):
            drawn.append((at, place, user, round(min(max(usual_s * rng.lognormvariate(0, 0.5), 60), 172_800))))
    span_s = sum(run_s for *_, run_s in drawn) / (LOAD * sum(cores))
    rows = sorted((round(at * span_s) + place, user, run_s) for at, place, user, run_s in drawn)
    (folder / "jobs.csv").write_text("site,user,submit_s,run_s,cpus\n" + "".join(
        f"site{homes[user]},user{user},{submit_s},{run_s},1\n" for submit_s, user, run_s in rows))
    (folder / "capacity.csv").write_text("site,nodes,cpus\n" + "".join(
        f"site{site},{math.ceil(count / 32)},{count}\n" for site, count in enumerate(cores)))


def measure(folder, programs, options):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    figures = json.loads(subprocess.check_output([
        f"{programs}/hansa", "simulate", "--jobs", folder / "jobs.csv", "--capacity", folder / "capacity.csv",
        "--mode", "federated", "--json", *options]))
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu_s = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
    wait = figures["wait"]
    over_users = sum(user["wait_mean_s"] for user in figures["by_user"]) / len(figures["by_user"])
    print(f"{programs}: {cpu_s:.1f} s of CPU; waits: mean {wait['mean']:,.0f} s, over users {over_users:,.0f} s, "
          f"99th percentile {wait['p99']:,.0f} s, longest {wait['max']:,.0f} s", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="*", default=[os.environ.get("HANSA_PROGRAMS", "build/bin")],
                        help="folders with the programs to compare")
    parser.add_argument("--jobs", type=int, default=48_000)
    parser.add_argument("--sites", type=int, default=35)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--no-shares", action="store_true", help="turn fair shares off")
    parser.add_argument("--write", type=Path, metavar="FOLDER", help="only write jobs.csv and capacity.csv there")
    asked = parser.parse_args()
    if asked.write:
        asked.write.mkdir(parents=True, exist_ok=True)
        return draw(asked.write, asked.seed, asked.jobs, asked.sites)
    with tempfile.TemporaryDirectory() as folder:
        draw(Path(folder), asked.seed, asked.jobs, asked.sites)
        for programs in asked.programs:
            measure(Path(folder), programs, ["--set", "placement.fair_shares=false"] if asked.no_shares else [])


if __name__ == "__main__":
    main()
