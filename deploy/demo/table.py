"""The table of jobs: where each ran, and why there."""
from collections import Counter

from jobs import Job
from story import Story, place_of

HEADER = ("JOB", "FROM", "RAN AT", "WHY THERE")


def why_there(story: Story, job: Job, rows: list[dict]) -> str:
    """The sentence of hansa why, with the name of the job's own site. For an array, that on its first task which left."""
    row = next((row for row in rows if row["host"] != row["origin"]), rows[0])
    if how := story.note(job, row).get("how"):
        return how.replace("this site", job.origin)
    return "its own site could start it at once" if row["host"] == row["origin"] else ""


def row_of(story: Story, job: Job) -> tuple[str, ...]:
    rows = story.rows(job)
    places = ", ".join(place for place, _ in Counter(map(place_of, rows)).most_common())
    return job.label, job.origin, places, why_there(story, job, rows)


def table_of(story: Story, jobs: list[Job]) -> list[tuple[str, ...]]:
    return [HEADER, *(row_of(story, job) for job in jobs)]
