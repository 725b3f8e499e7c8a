"""The chemist's home folder: a Slurm script, its input, and a program that no site has installed."""
import math
import shlex
import shutil
import subprocess
from itertools import combinations
from pathlib import Path

from checks import need
from command import USER_PATH, Answer, DemoError, hansa
from federation import Site
from jobs import WORKLOADS, Job

SCRIPT, START, RESULT = "job.sh", "argon.xyz", "relaxed.xyz"
DIRECTIVES = "#!/bin/bash\n#SBATCH --job-name=argon --gres=gpu:a100:4 --time=2:00:00\n"
LOWEST_ENERGY = -279.248470  # of 55 Lennard-Jones atoms, which form an icosahedron of two shells


def icosahedron() -> list[tuple[float, ...]]:
    """Its centre, its inner and outer corners, and the middles of its outer edges. The spacing is a little too wide."""
    golden = (1 + math.sqrt(5)) / 2
    scale = 1.15 / math.hypot(1, golden)
    flat = [(0, scale * a, scale * b) for a in (1, -1) for b in (golden, -golden)]
    corners = [(*point[i:], *point[:i]) for point in flat for i in range(3)]
    edges = [(a, b) for a, b in combinations(corners, 2) if math.dist(a, b) < 2.1 * scale]
    sums = [tuple(x + y for x, y in zip(a, b)) for a, b in [*zip(corners, corners), *edges]]
    return [(0, 0, 0), *corners, *sums]


def check(folder: Path) -> str:
    need((folder / RESULT).is_file(), f"{RESULT} is not in the user's folder")
    energy = float((folder / RESULT).read_text().splitlines()[1].split()[1])
    need(abs(energy - LOWEST_ENERGY) < 1e-3, f"the energy is {energy}, not {LOWEST_ENERGY}")
    return "the atoms have their lowest energy"


class Chemist:
    """The program is in a virtual environment if `has_venv`, and else in the job's folder.

    A host can show an environment at its own path only where it can give jobs their own mounts.
    """

    def __init__(self, home: Path, site: Site, has_venv: bool) -> None:
        self.home, self.site, self.has_venv = home, site, has_venv
        call = "source ~/venv/bin/activate\nrelax" if has_venv else "python3 relax.py"
        self.script = f"{DIRECTIVES}{call} {START} {RESULT}\n"
        if has_venv:
            self.install()

    def install(self) -> None:
        """Does what pip would do, which a plain machine may lack."""
        venv = self.home / "venv"
        made = subprocess.run(["python3", "-m", "venv", "--without-pip", venv], env={"PATH": USER_PATH}, text=True,
                              capture_output=True, check=False)
        if made.returncode != 0:
            raise DemoError(f"python3 -m venv failed: {made.stdout}{made.stderr}")
        shutil.copy(WORKLOADS / "relax.py", next(venv.glob("lib/python*/site-packages")))
        python = shlex.quote(f"{venv}/bin/python3")  # a line with #! could not name a path that has a space
        (venv / "bin/relax").write_text(f"#!/bin/sh\nexec {python} -c 'from relax import main; main()' \"$@\"\n")
        (venv / "bin/relax").chmod(0o755)

    def job_in(self, name: str, host: str) -> Job:
        """Makes a folder with the script and its input."""
        folder = self.home / name
        folder.mkdir(parents=True)
        (folder / SCRIPT).write_text(self.script)
        atoms = [f"Ar {x:.6f} {y:.6f} {z:.6f}" for x, y, z in icosahedron()]
        (folder / START).write_text("\n".join([str(len(atoms)), "argon", *atoms, ""]))
        if not self.has_venv:
            shutil.copy(WORKLOADS / "relax.py", folder)
        return Job("argon", self.site.name, [], folder, check, hosts={host}, is_in_place=True)

    def sbatch(self, job: Job) -> Answer:
        """Submits with Hansa's sbatch, and gives the job its id."""
        answer = hansa(self.site.programs / "slurm/sbatch", self.site.socket, SCRIPT, cwd=job.folder, home=self.home)
        if answer.code != 0:
            raise DemoError(f"sbatch failed at {self.site.name}: {answer.err}")
        job.id = f"{self.site.name}-{answer.out.split()[-1]}"
        return answer
