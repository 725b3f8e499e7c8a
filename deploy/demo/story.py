"""What each story can do with its jobs. Each wait has an end, and each job knows how it should end."""
import time
from abc import ABC, abstractmethod
from collections.abc import Callable
from datetime import datetime
from pathlib import Path

from checks import CheckFailed
from command import DemoError
from federation import Federation, Site
from jobs import Job, Jobs
from narrator import Narrator

RUN_S = 600  # when to give up: jobs that compute take long on a busy machine
PACE_S = 0.2
FINAL = {"COMPLETED", "FAILED", "CANCELLED", "TIMEOUT", "OUT_OF_MEMORY", "NODE_FAIL", "PREEMPTED"}


def place_of(row: dict) -> str:
    """A job's host, or the region if a centre hides the host."""
    return row.get("region_behind") or row["host"] or "-"


def seconds_between(first: str, last: str) -> float:
    return max(0.0, (datetime.fromisoformat(last) - datetime.fromisoformat(first)).total_seconds())


class Story(ABC):
    def __init__(self, federation: Federation, narrator: Narrator) -> None:
        self.federation, self.narrator = federation, narrator
        self.sites = federation.sites
        self.users = federation.folder / "users"
        self.make = Jobs(self.users)
        self.jobs: list[Job] = []
        self.last_rows: dict[str, list[dict]] = {}  # by job, for the moments in which its origin does not answer

    @abstractmethod
    def tell(self) -> None:
        """Raises DemoError as soon as something is not as the story says."""

    def at(self, job: Job) -> Site:
        return self.sites[job.origin]

    def submit(self, job: Job) -> Job:
        answer = self.at(job).hansa("submit", "--parsable", *job.options, cwd=job.folder)
        if answer.code != 0:
            raise DemoError(f"{job.name} was not taken at {job.origin}: {answer.err}")
        job.id = answer.out.splitlines()[-1].strip()
        self.jobs.append(job)
        return job

    def cancel(self, job: Job) -> None:
        self.at(job).must("cancel", job.id)

    def fetch(self, job: Job) -> Path:
        """The folder of its results. Those of a job from sbatch are in the user's folder already."""
        if job.is_in_place:
            return job.folder
        results = self.users / "results" / job.id
        if not results.exists():
            for row in self.rows(job):
                self.at(job).must("fetch", row["id"], results / row["id"])
        return results

    def rows(self, job: Job) -> list[dict]:
        """The job's row; of an array, those of its tasks."""
        if answer := self.at(job).get(f"/v1/jobs?job={job.id}&history=all&guests=0"):
            self.last_rows[job.id] = [row for row in answer["jobs"] if job.tasks == 1 or row["task"] is not None]
        return self.last_rows.get(job.id, [])

    def note(self, job: Job, row: dict) -> dict:
        """What hansa why knows of the choice of a site. Empty if no other site was asked."""
        note = (self.at(job).get(f"/v1/jobs/{row['id']}/why") or {}).get("note")
        return note if isinstance(note, dict) else {}

    def is_running(self, job: Job) -> bool:
        return any(row["state"] == "RUNNING" for row in self.rows(job))

    def is_over(self, job: Job) -> bool:
        rows = self.rows(job)
        return len(rows) == job.tasks and all(row["state"] in FINAL and row["outputs_home"] for row in rows)

    def wait_for_all(self, jobs: list[Job]) -> None:
        for job in jobs:
            self.wait(RUN_S, lambda: self.is_over(job), f"the end of {job.id}")

    def wait_for_log(self, job: Job, words: str) -> None:
        self.wait(RUN_S, lambda: words in self.at(job).hansa("logs", job.id).out, f"{job.id} to print '{words}'")

    def wait(self, seconds: float, holds: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + seconds
        while not holds():
            if time.monotonic() > deadline:
                raise DemoError(f"waited {seconds} s in vain for {what}")
            time.sleep(PACE_S)

    def verify(self, job: Job) -> str:
        """Checks how and where the job ended. Returns what was found in its outputs."""
        for row in self.rows(job):
            if row["state"] != job.ends:
                log = self.at(job).hansa("logs", "--tail", "5", row["id"]).out
                raise DemoError(f"{row['id']} ended {row['state']} ({row['reason']}), not {job.ends}\n{log}".strip())
            if job.hosts and place_of(row) not in job.hosts:
                raise DemoError(f"{row['id']} ran at {place_of(row)}, not at {' or '.join(sorted(job.hosts))}")
        try:
            return job.check(self.fetch(job))
        except CheckFailed as failed:
            raise DemoError(f"{job.id}: {failed}") from failed

    def unfinished(self) -> list[str]:
        """What a demo that failed was waiting for. The sites' folders are gone afterwards."""
        lines = [f"{row['id']} is {row['state']} {row['reason']} at {row['host'] or 'no site'}, outputs "
                 f"{'home' if row['outputs_home'] else 'not home'}, last heard of {row['age_s']:.0f} s ago"
                 for job in self.jobs for row in self.rows(job) if row["state"] not in FINAL or not row["outputs_home"]]
        return lines + [f"{site.name}'s last word: {site.last_words()}" for site in self.federation.running()]
