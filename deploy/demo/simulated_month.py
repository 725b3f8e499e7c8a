"""A made-up month of 35 sites for the screen "Supply and demand". The same seed gives the same month.

Most models have room to spare. Twice in the month, companies want more H800s than there are.
"""
import random
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

from command import DemoError

HOUR_S, DAY_S = 3_600, 86_400
MONTH_S = 31 * DAY_S
CARDS_PER_NODE = 8
REGIONS = {"cn/east/suzhou": 15, "cn/east/wuxi": 5, "cn/east/shanghai": 5, "cn/west/guizhou": 5, "cn/west/gansu": 5}
REGION_TITLES = {"cn/east": ("East China", "东部"), "cn/west": ("West China", "西部"), "cn": ("China", "全国"),
                 "cn/east/suzhou": ("Suzhou", "苏州"), "cn/east/wuxi": ("Wuxi", "无锡"), "cn/east/shanghai": ("Shanghai", "上海"),
                 "cn/west/guizhou": ("Guizhou", "贵州"), "cn/west/gansu": ("Gansu", "甘肃")}
WEST_PRICE_FACTOR = 0.65
JOB_NODES, JOB_HOURS = 4, (8, 36)


@dataclass(frozen=True)
class Model:
    name: str
    tflops: int
    price: float
    load: float  # the share of its cards that jobs ask for on a usual day
    rush_days: tuple[int, ...] = ()  # they ask for twice as much


A100 = Model("nvidia-a100", 312, 9.0, 0.6, (15,))
H800 = Model("nvidia-h800", 990, 22.0, 0.65, (8, 9, 22, 23))
ASCEND = Model("huawei-ascend910b", 320, 7.5, 0.5)
V100 = Model("nvidia-v100", 125, 4.0, 0.25)


@dataclass(frozen=True)
class Centre:
    name: str
    region: str
    model: Model
    nodes: int

    def is_west(self) -> bool:
        return "/west/" in self.region

    def as_toml(self) -> str:
        return f"""
[[site]]
name = "{self.name}"
region = "{self.region}"
rtt_ms = {15 if self.is_west() else 1}
  [[site.pool]]
  name = "gpu"
  model = "{self.model.name}"
  nodes = {self.nodes}
  accelerators = {CARDS_PER_NODE}
  cpus = 128
  memory_gb = 1024
  tflops = {self.model.tflops}
  price = {self.model.price * (WEST_PRICE_FACTOR if self.is_west() else 1):.2f}
"""


def draw_centres(rng: random.Random, regions: dict[str, int]) -> Iterator[Centre]:
    for region, count in regions.items():
        models = (A100, ASCEND) if "/west/" in region else (A100, H800, ASCEND, A100, V100)
        for i in range(count):
            yield Centre(f"{region.rpartition('/')[2]}-{i + 1:02}", region, models[i % len(models)], rng.choice((4, 4, 8)))


def draw_jobs(rng: random.Random, model: Model, centres: list[Centre]) -> Iterator[str]:
    """Lines of CSV. All jobs are submitted in the east, most of them by day."""
    origins = [centre.name for centre in centres if not centre.is_west()]
    node_s_a_day = DAY_S * sum(centre.nodes for centre in centres if centre.model == model)
    wanted = 0.0
    for day in range(MONTH_S // DAY_S):
        wanted += node_s_a_day * model.load * (2 if day in model.rush_days else 0.6 if day % 7 > 4 else 1)
        while wanted > 0:
            submit_s = day * DAY_S + round(rng.triangular(0, DAY_S))
            run_s = round(rng.uniform(*JOB_HOURS) * HOUR_S)
            wanted -= JOB_NODES * run_s
            yield f"{rng.choice(origins)},{submit_s},{min(run_s, MONTH_S - submit_s)},{run_s},{JOB_NODES * CARDS_PER_NODE},{model.name}"


def write_scenario(folder: Path, regions: dict[str, int]) -> None:
    rng = random.Random(1)
    centres = list(draw_centres(rng, regions))
    jobs = [line for model in (A100, H800, ASCEND, V100) for line in draw_jobs(rng, model, centres)]
    folder.mkdir()
    (folder / "sites.toml").write_text('currency = "CNY"\n' + "".join(centre.as_toml() for centre in centres))
    (folder / "jobs.csv").write_text("\n".join(["site,submit_s,run_s,limit_s,gpus,models", *jobs, ""]))


def region_titles_line() -> str:
    """The key of hansad.toml that gives the month's regions their titles."""
    titles = ", ".join(f'"{region}" = {{ en = "{en}", zh = "{zh}" }}' for region, (en, zh) in REGION_TITLES.items())
    return f"region_titles = {{ {titles} }}"


def simulate_month(programs: Path, folder: Path, state: Path) -> None:
    """Writes the scenario into `folder`, and its history into the state folder of a site that has not started yet."""
    write_scenario(folder, REGIONS)
    done = subprocess.run([programs / "hansa", "simulate", "--jobs", "jobs.csv", "--capacity", "sites.toml", "--mode", "central",
                           "--capacity-history", state / "capacity.db"],
                          cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise DemoError(f"hansa simulate failed: {done.stderr}")
