#!/usr/bin/env python3
"""The capacity history of 35 sites: a replayed month beside its trace, and the size and speed of three years.

It fails if used or waiting unit-hours are more than 5 % off. Without options, the month is that of the platform's demo.
"""
import argparse
import contextlib
import csv
import json
import random
import sqlite3
import statistics
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/integration/support"), str(ROOT / "deploy/demo")]
from simulated_month import REGIONS, write_scenario  # noqa: E402
from sites import Federation  # noqa: E402

# Messages between the sites take most of the replay's time.
FEWER_MESSAGES = ("--set", "gossip.digest_interval_min_ms=60000", "--set", "placement.call_again_ms=30000")


def report(site, since):
    return json.loads(site.hansa("capacity", "--since", since, "--json", check=True).stdout)


def hours_in_trace(path):
    """Up to the last submission, where the history ends."""
    with open(path, encoding="utf-8") as file:
        jobs = [[float(row[key]) for key in ("submit_s", "wait_s", "run_s", "gpus")] for row in csv.DictReader(file) if row["wait_s"]]
    end = max(job[0] for job in jobs)
    return {"used": sum(cards * max(0, min(run, end - at - wait)) for at, wait, run, cards in jobs) / 3600,
            "waiting": sum(cards * min(wait, end - at) for at, wait, _, cards in jobs) / 3600}


def compare_month(site, history, jobs, capacity):
    fates = f"{site.folder}/fates.csv"
    site.hansa("simulate", "--jobs", jobs, "--capacity", capacity, "--mode", "federated", "--csv", fates,
               "--capacity-history", history, *FEWER_MESSAGES, check=True)
    total = report(site.start(), "40d")["total"]
    for name, expected in hours_in_trace(fates).items():
        found = total[f"{name}_unit_hours"]
        print(f"{name}: {found:,.0f} unit-hours, {expected:,.0f} in the trace ({found / expected - 1:+.2%})")
        assert abs(found / expected - 1) <= 0.05, name


def fill_three_years(history):
    """Each site has three models, and always waits for a fourth. Its figures change with every step."""
    rng, now = random.Random(1), int(time.time())
    series = [(f"site{n}", f"cn/east/{n % 5}", model, "CNY") for n in range(35) for model in ("", "cpu", "a100", f"m{n % 6}", "any")]

    def figures(model, seconds):
        units = 0 if model in ("", "any") else 512 * seconds
        used, seen = rng.randint(0, units), 0 if model else seconds
        return seen, seen, units, units, used, (units - used) // 9, rng.randint(0, 99 * (seconds - seen)), units * 312.3, used * 312.3, \
            units * 6.83, 0

    with contextlib.closing(sqlite3.connect(history)) as file, file:
        file.executescript("DELETE FROM steps; DELETE FROM series; DELETE FROM marks; VACUUM")
        file.executemany("INSERT INTO series VALUES (?, ?, ?, ?, ?)", [(n, *each) for n, each in enumerate(series)])
        for step, days in ((86_400, 1_100), (3_600, 93), (300, 2)):
            for start in range((now - days * 86_400) // step * step, now, step):
                file.execute("INSERT INTO steps VALUES (?, ?)", (step, start))
                file.executemany(f"INSERT INTO sums VALUES (?{', ?' * 13})",
                                 [(step, start, n, *figures(each[2], step)) for n, each in enumerate(series)])


def seconds_for(site, since):
    began = time.perf_counter()
    report(site, since)
    return time.perf_counter() - began


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--jobs")
    parser.add_argument("--capacity")
    parser.add_argument("--brief", action="store_true", help="only a month, of seven sites")
    args = parser.parse_args()
    with Federation(hub="name=cpu,nodes=1,cpus=1,memory_gb=1") as sites:
        site, month = sites.hub, Path(sites.folder, "month")
        history = Path(site.folder, "state/capacity.db")
        history.parent.mkdir(exist_ok=True)
        write_scenario(month, {"cn/east": 5, "cn/west/gansu": 2} if args.brief else REGIONS)
        compare_month(site, history, args.jobs or month / "jobs.csv", args.capacity or month / "sites.toml")
        if args.brief:
            return
        site.stop()
        fill_three_years(history)
        print(f"three years: {history.stat().st_size / 1e6:.0f} MB")
        site.start()
        for since in ("1d", "31d", "365d", "1096d"):
            print(f"the report of {since}: {statistics.median(seconds_for(site, since) for _ in range(5)):.2f} s")


if __name__ == "__main__":
    main()
