"""The scenario: sites, their pools and prices, read from deploy/scenarios/*/scenario.toml."""
import tomllib
from dataclasses import dataclass, field
from pathlib import Path


@dataclass(frozen=True)
class SitePlan:
    name: str
    owner: str
    region: str
    pools: list = field(default_factory=list)
    backend: str = "process"
    title: str = ""
    rtt_ms: float = 0
    carbon_g_per_kwh: float = 0

    def pool_options(self):
        """As `hansa init --pool` takes them."""
        return [",".join(f"{key}={value}" for key, value in pool.items()) for pool in self.pools]


@dataclass(frozen=True)
class Scenario:
    title: str
    source: str
    sites: list


def load(path: Path) -> Scenario:
    with open(path, "rb") as file:
        data = tomllib.load(file)
    sites = [SitePlan(site["name"], site["owner"], site["region"], site["pool"],
                      title=site.get("title", ""), rtt_ms=site["rtt_ms"], carbon_g_per_kwh=site["carbon_g_per_kwh"])
             for site in ({**data, "title": "", **own} for own in data["site"])]
    before = load(path.parent / data["extends"]).sites if "extends" in data else []
    return Scenario(data["title"], data["source"], before + sites)


def load_named(name: str) -> Scenario:
    return load(Path(__file__).resolve().parents[1] / "scenarios" / name / "scenario.toml")
