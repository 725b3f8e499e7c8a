#!/usr/bin/env python3
"""Placement on every trace of a folder (NAME_jobs.csv[.gz] with NAME_capacity*.csv), as the table of docs/quality.md."""
import argparse
import json
import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
HEADS = ["trace", "limits", "isolated, s", "federated, s", "÷ central", "÷ central fifo", "p99 ÷ fifo", "max ÷ fifo",
         "worse off", "late", "calls", "moves"]


def row(jobs, capacity, limits, repeat):
    def simulate(*words):
        return json.loads(subprocess.check_output([
            os.environ.get("HANSA_PROGRAMS", "build/bin") + "/hansa", "simulate", "--jobs", jobs, "--capacity", capacity,
            "--limits", limits, "--repeat", repeat, "--json", *words]))
    isolated, federated, central = simulate()
    wait, fifo = federated["wait"], simulate("--mode", "central", "--order", "fifo")["wait"]
    return [capacity.stem.replace("_capacity", ""), limits, f"{isolated['wait']['mean']:,.0f}",
            f"{wait['mean']:.0f} ± {wait['spread']:.0f}", f"{wait['mean'] / central['wait']['mean']:.2f}",
            *(f"{wait[each] / fifo[each]:.2f}" for each in ("mean", "p99", "max")), f"{federated['worse_off']:.2%}",
            f"{federated['late_starts']:.1%}", f"{federated['calls_per_award']:.1f}", f"{federated['moves_per_moved_job']:.2f}"]


def main():
    shared = ROOT.parent / "shared/data"
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", nargs="?", type=Path, default=shared if shared.is_dir() else ROOT / "tests/data")
    parser.add_argument("--repeat", default="5")
    asked = parser.parse_args()
    print("| " + " | ".join(HEADS) + " |\n" + "|---" * len(HEADS) + "|")
    for jobs in sorted(asked.folder.glob("*_jobs.csv*")):
        for capacity in sorted(asked.folder.glob(jobs.name.split("_jobs")[0] + "_capacity*.csv")):
            for limits in ("exact", "10"):
                print("| " + " | ".join(row(jobs, capacity, limits, asked.repeat)) + " |", flush=True)


if __name__ == "__main__":
    main()
