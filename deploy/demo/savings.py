"""What federating saved. hansa simulate replays the demo's jobs on its sites, once isolated and once federated.

The real jobs end after seconds, so that the demo is short. In the replay, each runs for the time that it asked for.
"""
import csv
import json
import subprocess
from dataclasses import dataclass
from pathlib import Path

from centres import MARGIN
from command import DemoError
from jobs import Job
from narrator import span
from scenario import SitePlan
from story import Story, seconds_between

MODES = ("isolated", "federated")
COLUMNS = ("site", "job", "submit_s", "run_s", "limit_s", "nodes", "gpus", "cpus", "models", "wish")


@dataclass(frozen=True)
class Outcome:
    """Sums over jobs or tasks."""
    wait_s: float = 0
    cost: float = 0

    def __add__(self, other: "Outcome") -> "Outcome":
        return Outcome(self.wait_s + other.wait_s, self.cost + other.cost)


def site_toml(plan: SitePlan, is_behind_centres: bool) -> str:
    """The simulator's centres take no margin, so the prices behind them include both."""
    factor = float((1 + MARGIN) ** 2) if is_behind_centres else 1
    text = f'[[site]]\nname = "{plan.name}"\nregion = "{plan.region}"\nfederation = "{"far" if is_behind_centres else "near"}"\n'
    for pool in plan.pools:
        keys = {**pool, "price": round(pool["price"] * factor, 6)}
        text += "[[site.pool]]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items())
    return text


def trace_line(row: dict, begin: str) -> tuple:
    """A job as its site has recorded it."""
    asked, limit_s = row["request"], row["time_limit_s"]
    return (row["origin"], row["id"], seconds_between(begin, row["submitted"]), limit_s, limit_s, asked["nodes"],
            asked["nodes"] * asked["accelerators_per_node"], asked["nodes"] * asked["cores_per_node"],
            " ".join(asked["models"]), asked.get("prefer", ""))


def write_input(folder: Path, rows: list[dict], near: list[SitePlan], far: list[SitePlan]) -> None:
    folder.mkdir()
    (folder / "sites.toml").write_text('currency = "CNY"\n' + "".join(site_toml(plan, plan in far) for plan in near + far))
    begin = min(row["submitted"] for row in rows)
    with open(folder / "jobs.csv", "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows([COLUMNS, *(trace_line(row, begin) for row in rows)])


def simulate(programs: Path, folder: Path) -> dict[tuple[str, str], Outcome]:
    """By mode and job."""
    done = subprocess.run([programs / "hansa", "simulate", "--jobs", "jobs.csv", "--capacity", "sites.toml", "--csv", "results.csv"],
                          cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise DemoError(f"hansa simulate failed: {done.stderr}")
    with open(folder / "results.csv", newline="", encoding="utf-8") as file:
        lines = [line for line in csv.DictReader(file) if line["mode"] in MODES]
    if never := [line["job"] for line in lines if not line["host"]]:
        raise DemoError(f"{never[0]} never ran in the replay, so its waits can't be compared")
    return {(line["mode"], line["job"]): Outcome(float(line["wait_s"]), float(line["cost"])) for line in lines}


class Savings:
    """Compares `jobs`. The `fillers` only occupy their sites, alike in both modes."""

    def __init__(self, story: Story, jobs: list[Job], fillers: list[Job], near: list[SitePlan], far: list[SitePlan]) -> None:
        folder = story.federation.folder / "replay"
        rows = {job.id: story.rows(job) for job in fillers + jobs}
        write_input(folder, [row for own in rows.values() for row in own], near, far)
        outcomes = simulate(story.federation.programs, folder)
        self.by_job = {job.label: [sum((outcomes[mode, row["id"]] for row in rows[job.id]), Outcome()) for mode in MODES]
                       for job in jobs}
        self.isolated, self.federated = (sum(column, Outcome()) for column in zip(*self.by_job.values()))

    def table(self) -> list[tuple[str, ...]]:
        rows = {**self.by_job, "all": [self.isolated, self.federated]}
        return [("JOB", "WAIT ISOLATED", "WAIT FEDERATED", "CNY ISOLATED", "CNY FEDERATED"),
                *((label, span(alone.wait_s).rjust(13), span(joined.wait_s).rjust(14), f"{alone.cost:12.2f}", f"{joined.cost:13.2f}")
                  for label, (alone, joined) in rows.items())]

    def sentence(self) -> str:
        wait_s, cost = self.isolated.wait_s - self.federated.wait_s, self.isolated.cost - self.federated.cost
        if wait_s <= 0 or cost <= 0:
            raise DemoError(f"federating saved {wait_s:.0f} s of waiting and {cost:.2f} CNY, and should have saved both")
        return (f"Federating saved {span(wait_s)} of waiting, summed over all tasks, and {cost:.2f} CNY, "
                f"which is {cost / self.isolated.cost:.0%} of the cost.")
