"""The demo's jobs: what is submitted where, how it should end, and what its output files have to show."""
import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path

import checks

FRAMES = 12
MONTHS = 12
EPOCHS = 7
WORKLOADS = Path(__file__).parent / "workloads"


@dataclass
class Job:
    name: str
    origin: str
    options: list[str]
    folder: Path  # where the user stands when submitting
    check: Callable[[Path], str]  # takes the folder of results, and says what it found or raises CheckFailed
    ends: str = "COMPLETED"
    tasks: int = 1  # more for an array
    hosts: set[str] = field(default_factory=set)  # where it must have run; empty: wherever
    is_in_place: bool = False  # submitted with sbatch, so its results appear in `folder`
    id: str = ""

    @property
    def label(self) -> str:
        return self.name if self.tasks == 1 else f"{self.name} ({self.tasks} tasks)"


def request(name: str, *words: str) -> list[str]:
    """The options of a job that runs in a copy of its folder, for 30 minutes unless `words` give a time."""
    return ["--name", name, *([] if "--time" in words else ["--time", "30m"]), *words, "--workdir", "."]


class Jobs:
    """Makes the users' folders in `users`, and the jobs from them."""

    def __init__(self, users: Path) -> None:
        self.users = users

    def folder_with(self, name: str, *programs: str) -> Path:
        """A user's folder with these programs in it: exactly what travels with the job."""
        folder = self.users / name
        folder.mkdir(parents=True)
        for program in programs:
            (folder / program).write_text((WORKLOADS / program).read_text())
        return folder

    def filler(self, origin: str, *words: str) -> Job:
        """It occupies machines of its own site until it is cancelled."""
        return Job("filler", origin, [*request("filler", "--sites", origin, *words), "--", "sleep", "1d"],
                   self.folder_with(f"filler-{origin}"), lambda _: "", ends="CANCELLED", hosts={origin})

    def service(self, name: str, origin: str, *words: str, hosts: Iterable[str]) -> Job:
        return Job(name, origin, [*request(name, *words), "--output", "served.json", "--", "python3", "serve.py"],
                   self.folder_with(name, "serve.py", "digits.py"), checks.service, ends="CANCELLED", hosts=set(hosts))

    def train(self, name: str, origin: str, *words: str, hosts: Iterable[str] = ()) -> Job:
        return Job(name, origin, [*request(name, *words), "--output", "*.json", "--", "python3", "train.py", str(EPOCHS), "7"],
                   self.folder_with(name, "train.py", "digits.py"), checks.training, hosts=set(hosts))

    def render(self, name: str, origin: str, *words: str) -> Job:
        command = f"python3 frame.py $HANSA_ARRAY_TASK_ID {FRAMES} $(printf frame%03d.png $HANSA_ARRAY_TASK_ID)"
        return Job(name, origin, [*request(name, "--array", f"0-{FRAMES - 1}", *words), "--output", "*.png", "--wrap", command],
                   self.folder_with(name, "frame.py"), lambda results: checks.frames(results, FRAMES), tasks=FRAMES)

    def books(self, name: str, origin: str, *words: str) -> Job:
        folder = self.ledger(name)
        return Job(name, origin, [*request(name, *words), "--output", "total-*.json", "--", "python3", "books.py"],
                   folder, lambda results: checks.year(results, folder / "ledger.csv"))

    def ledger(self, name: str) -> Path:
        folder = self.folder_with(name, "books.py")
        rng = random.Random(11)
        rows = [f"{rng.randint(1, MONTHS)},{rng.randint(100, 900_000)},{rng.choice((6, 9, 13))}" for _ in range(3000)]
        (folder / "ledger.csv").write_text("\n".join(["month,fen,tax_percent", *rows]) + "\n")
        return folder
