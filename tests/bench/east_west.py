#!/usr/bin/env python3
"""The scenario east-west on a real trace: the table and the plot of docs/contributors/quality.md.

The trace tells when jobs came, how long they ran and on how many accelerators. Homes, wishes and sizes are drawn.
"""
import argparse
import csv
import gzip
import json
import os
import random
import subprocess
import tempfile
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EAST, BOTH = (ROOT / "deploy/scenarios" / name / "scenario.toml" for name in ("suzhou", "east-west"))
LOAD = 0.7
DAY_S = 86400
# The kind of a job is its name, which the figures are summed by.
KINDS = {"patient": 0.5, "urgent": 0.3, "green": 0.1, "live": 0.05, "data-heavy": 0.05}
EAST_COLOUR, WEST_COLOUR, GREEN_COLOUR, ALONE_COLOUR = "#0b5cad", "#d9822b", "#2f8f5b", "#9aa3ad"


def accelerators_by_site():
    sizes = {site["name"]: sum(pool["nodes"] * pool.get("accelerators", 0) for pool in site["pool"])
             for site in tomllib.loads(EAST.read_text())["site"]}
    return {name: size for name, size in sizes.items() if size}


def drawn_jobs(trace, days, seed):
    """As many of the trace's jobs as load the east's accelerators to LOAD. Each fits the largest pool of the east."""
    with (gzip.open if trace.suffix == ".gz" else open)(trace, "rt") as file:
        rows = [row for row in csv.DictReader(file) if float(row["submit_s"]) < days * DAY_S and 0 < float(row["gpus"]) <= 64]
    sizes, rng = accelerators_by_site(), random.Random(seed)
    span_s = max(float(row["submit_s"]) for row in rows)
    demand = sum(float(row["gpus"]) * min(float(row["run_s"]), span_s - float(row["submit_s"])) for row in rows)
    jobs = []
    for row in rows:
        if rng.random() >= LOAD * sum(sizes.values()) * span_s / demand:
            continue
        site, = rng.choices(list(sizes), sizes.values())
        kind, = rng.choices(list(KINDS), KINDS.values())
        jobs.append({"job": len(jobs), "site": site, "user": f"{kind}-{rng.randrange(4)}", "name": kind,
                     "submit_s": row["submit_s"], "run_s": row["run_s"], "gpus": row["gpus"],
                     "wish": {"patient": "patient", "green": "greenest"}.get(kind, "fastest"),
                     "within_ms": 10 if kind == "live" else "", "input_gb": 0.2, "output_gb": 1,
                     "image": f"image-{rng.randrange(3)}", "image_gb": 8,
                     "dataset": f"{kind}-{rng.randrange(4)}", "dataset_gb": 400 if kind == "data-heavy" else 5})
    return jobs


def simulate(jobs, scenario, folder):
    """The figures, and the line of each job with its kind."""
    with open(folder / "jobs.csv", "w", newline="") as file:
        table = csv.DictWriter(file, list(jobs[0]))
        table.writeheader()
        table.writerows(jobs)
    figures = json.loads(subprocess.check_output([
        os.environ.get("HANSA_PROGRAMS", ROOT / "build/bin") / Path("hansa"), "simulate", "--jobs", folder / "jobs.csv",
        "--capacity", scenario, "--mode", "federated", "--csv", folder / "fates.csv", "--json"]))
    regions = {site["site"]: site["region"] for site in figures["by_site"]}
    with open(folder / "fates.csv", newline="") as file:
        figures["fates"] = [{**fate, "kind": job["name"], "is_west": regions[fate["host"]].startswith("cn/west")}
                            for job, fate in zip(jobs, csv.DictReader(file)) if fate["host"]]
    return figures


def runs_of(jobs):
    plain = [{**job, "wish": ""} for job in jobs]
    with tempfile.TemporaryDirectory() as folder:
        return {title: simulate(which, scenario, Path(folder)) for title, which, scenario in (
            ("east alone, no wishes", plain, EAST), ("east alone, with wishes", jobs, EAST), ("east and west", jobs, BOTH))}


def run_through_centres(jobs):
    """It takes minutes, since centres ask each other for their sums in every simulated second."""
    with tempfile.TemporaryDirectory() as folder:
        apart = Path(folder, "apart.toml")
        apart.write_text('federation = "west"\n' + BOTH.read_text().replace('"../suzhou/scenario.toml"', json.dumps(str(EAST))))
        return simulate(jobs, apart, Path(folder))


def of_kind(run, kind):
    return [fate for fate in run["fates"] if fate["kind"] == kind]


def unit_hours(fates):
    return sum(float(fate["gpus"]) * float(fate["run_s"]) for fate in fates) / 3600


def per_unit_hour(fates, column):
    return sum(float(fate[column]) for fate in fates) / unit_hours(fates)


def mean_wait_s(fates):
    return sum(float(fate["wait_s"]) for fate in fates) / len(fates)


def share_in_east(fates):
    return sum(not fate["is_west"] for fate in fates) / len(fates)


def print_table(runs):
    print("| | " + " | ".join(runs) + " |\n|---" + "|---" * len(runs) + "|")
    for title, cell in (
            ("jobs that ran", lambda run: f"{run['jobs']:,}"),
            ("cost, CNY", lambda run: f"{run['cost']:,.0f}"),
            ("CO2, kg (estimate)", lambda run: f"{run['co2_kg']:,.0f}"),
            ("mean wait, s", lambda run: f"{mean_wait_s(run['fates']):,.0f}"),
            ("mean wait of urgent jobs, s", lambda run: f"{mean_wait_s(of_kind(run, 'urgent')):,.0f}"),
            ("urgent jobs that ran in the east", lambda run: f"{share_in_east(of_kind(run, 'urgent')):.0%}"),
            ("mean wait of patient jobs, s", lambda run: f"{mean_wait_s(of_kind(run, 'patient')):,.0f}"),
            ("promised deadlines met", lambda run: f"{run['deadlines_met']:.2%}" if run["deadlines_met"] is not None else "-"),
            ("files between sites, GiB", lambda run: f"{run['transferred_gb']:,.0f}")):
        print(f"| {title} | " + " | ".join(cell(run) for run in runs.values()) + " |")


def plot(alone, both, path):
    from matplotlib.figure import Figure
    figure = Figure(figsize=(11, 3.9), layout="constrained")
    where, *others = figure.subplots(1, 4, sharey=True, width_ratios=(1.3, 1, 1, 1))
    kinds = ["live", "data-heavy", "urgent", "patient", "green"]
    left = [0.0] * len(kinds)
    for label, colour, is_there in (("east", EAST_COLOUR, lambda fate: not fate["is_west"]),
                                    ("Sichuan", GREEN_COLOUR, lambda fate: fate["host"] == "sichuan"),
                                    ("other west", WEST_COLOUR, lambda fate: fate["is_west"] and fate["host"] != "sichuan")):
        shares = [100 * unit_hours(filter(is_there, of_kind(both, kind))) / unit_hours(of_kind(both, kind)) for kind in kinds]
        bars = where.barh(kinds, shares, left=left, color=colour, label=label)
        where.bar_label(bars, [f"{share:.0f}" if share > 7 else "" for share in shares], label_type="center", color="white")
        left = [a + b for a, b in zip(left, shares)]
    where.set(title="Accelerator-hours by place, %", xlim=(0, 100))
    where.invert_yaxis()
    for axes, (title, form, measure) in zip(others, (
            ("CNY an accelerator-hour", "%.1f", lambda fates: per_unit_hour(fates, "cost")),
            ("g CO2 an accelerator-hour", "%.0f", lambda fates: 1000 * per_unit_hour(fates, "co2_kg")),
            ("Mean wait, minutes", "%.1f", lambda fates: mean_wait_s(fates) / 60))):
        for shift, label, colour, run in ((-0.2, "east alone, no wishes", ALONE_COLOUR, alone), (0.2, "east and west", "#1b2430", both)):
            bars = axes.barh([i + shift for i in range(len(kinds))], [measure(of_kind(run, kind)) for kind in kinds], 0.38,
                             color=colour, label=label)
            axes.bar_label(bars, fmt=form, padding=2, fontsize=9)
        axes.set_title(title)
        axes.margins(x=0.2)
    for axes in figure.axes:
        axes.title.set_fontsize(11)
        axes.spines[["top", "right"]].set_visible(False)
    for axes in (where, others[1]):
        axes.legend(loc="upper center", bbox_to_anchor=(0.5, -0.1), ncols=3, frameon=False, columnspacing=1).set_in_layout(axes is where)
    figure.savefig(path, dpi=110)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("trace", nargs="?", type=Path, default=ROOT / "tests/data/philly_jobs.csv.gz")
    parser.add_argument("--days", type=float, default=2)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--plot", type=Path, default=ROOT / "docs/contributors/east-west.png")
    asked = parser.parse_args()
    jobs = drawn_jobs(asked.trace, asked.days, asked.seed)
    runs = {**runs_of(jobs), "through two centres": run_through_centres(jobs)}
    print_table(runs)
    plot(runs["east alone, no wishes"], runs["east and west"], asked.plot)


if __name__ == "__main__":
    main()
