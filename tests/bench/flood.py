#!/usr/bin/env python3
"""How long light users wait beside a flood, in hansa simulate with and without fair shares.

Each site has 32 cores. One user submits all tasks at once, of 10 to 30 minutes each, at one site or spread over several.
In the next eight hours 20 others, spread over all sites, submit 100 single jobs of 10 minutes to two hours.
"""
import argparse
import csv
import os
import random
import statistics
import subprocess
import tempfile
from pathlib import Path


def draw(folder, seed, tasks, sites, flooded):
    rng = random.Random(seed)
    rows = [f"site{task % flooded},flood-{task},flood,0,{rng.randint(600, 1_800)},1800,1" for task in range(tasks)]
    for job, submit_s in enumerate(sorted(rng.randint(60, 8 * 3_600) for _ in range(100))):
        user, run_s = rng.randrange(20), rng.randint(600, 7_200)
        rows.append(f"site{user % sites},light-{job},user{user},{submit_s},{run_s},{2 * run_s},1")
    (folder / "jobs.csv").write_text("site,job,user,submit_s,run_s,limit_s,cpus\n" + "\n".join(rows) + "\n")
    (folder / "capacity.csv").write_text("site,nodes,cpus\n" + "".join(f"site{site},1,32\n" for site in range(sites)))


def waits(folder, programs, *words):
    subprocess.run([f"{programs}/hansa", "simulate", "--jobs", folder / "jobs.csv", "--capacity", folder / "capacity.csv",
                    "--mode", "federated", "--csv", folder / "waits.csv", *words], check=True, stdout=subprocess.DEVNULL)
    with open(folder / "waits.csv", encoding="utf-8-sig") as file:
        rows = list(csv.DictReader(file))
    light, flood = ([float(row["wait_s"]) for row in rows if row["job"].startswith(kind)] for kind in ("light", "flood"))
    return f"light users wait {statistics.mean(light):,.0f} s, at most {max(light):,.0f} s; the flood {statistics.mean(flood):,.0f} s"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tasks", type=int, default=5_000)
    parser.add_argument("--sites", type=int, default=4)
    parser.add_argument("--flooded", type=int, default=1, help="at how many of them the flood is submitted")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--against", metavar="FOLDER", help="with other programs, as they are by default")
    asked = parser.parse_args()
    programs = os.environ.get("HANSA_PROGRAMS", "build/bin")
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        draw(folder, asked.seed, asked.tasks, asked.sites, min(asked.flooded, asked.sites))
        print("with shares:", waits(folder, programs))
        if asked.against:
            print(f"{asked.against}:", waits(folder, asked.against))
        else:
            print("without:", waits(folder, programs, "--set", "placement.fair_shares=false"))


if __name__ == "__main__":
    main()
