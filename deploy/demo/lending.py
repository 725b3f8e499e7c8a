"""An owner lends its accelerators and takes them back. The guest's training ends elsewhere with the same weights."""
from pathlib import Path
from typing import TYPE_CHECKING

from checks import found, need, read_json
from federation import Federation
from jobs import Job

if TYPE_CHECKING:
    from story import Story

NOTICE_AFTER_EPOCH = 5
OWNER, OTHER = "guoke", "wujiang"
RULE = '\n[[lend]]\npools = ["a100"]\nprice_factor = 0.4\nnotice = "2m"\nleast_run = "0s"\n'
NODE = ("--gpu", "a100", "--gpus", "8")


def write_rule(federation: Federation) -> None:
    with open(federation.sites[OWNER].folder / "policy.toml", "a", encoding="utf-8") as policy:
        policy.write(RULE)


def check(results: Path, undisturbed: Path) -> str:
    began = read_json(found(results, "metrics.json", 1)[0])["went_on_after"]
    need(began > 0, "it did not go on from a checkpoint")
    weights = [found(folder, "weights.json", 1)[0].read_bytes() for folder in (results, undisturbed)]
    need(weights[0] == weights[1], "its weights differ from those of an undisturbed training")
    return f"{OWNER} reclaimed it after epoch {began}; ended at {OTHER} with an undisturbed run's weights"


def lend_and_take_back(story: "Story") -> None:
    story.watch.say(f"{OWNER} lends its idle accelerators at 40 % of their price")
    undisturbed: Job = next(job for job in story.jobs if job.name == "cars")
    guest = story.make.train("thrifty", "kunshan", *NODE, "--reclaimable", "--checkpoint", "state",
                             "--sites", f"{OWNER},{OTHER}", hosts=[OTHER], pause_after=NOTICE_AFTER_EPOCH)
    guest.check = lambda results: check(results, story.fetch(undisturbed))
    story.submit(guest)
    story.wait_for_log(guest, f"epoch {NOTICE_AFTER_EPOCH} of")
    story.watch.say(f"a user of {OWNER} needs them: {guest.id} gets notice, saves its state and goes on elsewhere")
    service = story.submit(story.make.service(OWNER, "owner", *NODE))
    story.wait_for_all([guest])
    story.wait_for_log(service, "ready")
    story.cancel(service)
    story.wait_for_all([service])
