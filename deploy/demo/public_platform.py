#!/usr/bin/env python3
"""Starts a city's public platform on this machine, says how to use it, and leaves it running."""
import argparse
import json
import random
import shlex
import shutil
import signal
import sys
import time
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Callable

sys.dont_write_bytecode = True

from command import DemoError  # noqa: E402
from federation import Federation, Site, free_ports  # noqa: E402
from isolation import has_sandbox, note_on_guests  # noqa: E402
from python_image import build_python_image  # noqa: E402
from scenario import Scenario, load_named  # noqa: E402
from simulated_month import region_titles_line, simulate_month  # noqa: E402
from tool_image import build_image, missing_tools  # noqa: E402

HERE = Path(__file__).resolve().parent
HOME, HOSTS, NAMED_IN_PUBLIC = "wujiang", ("huqiu", "sjtu", "kunshan"), ("huqiu", "kunshan")
CITY = "苏州市"
SETTINGS = {"enabled": True, "front_page": True, "applications": True, "templates": "catalogue/templates.toml",
            "name": "苏州公共算力服务平台（演示）", "contact": "platform@example.org",
            "join": "在线申请，审核通过后即可使用。 Apply here, and start once the operator has approved."}
LISTED_IMAGE = """
[[image]]
name = "python"
title = { en = "Python 3 with Jupyter", zh = "Python 3（含 Jupyter）" }
image = "oci-archive:image/python.tar"
"""


@dataclass(frozen=True)
class Platform:
    folder: str
    url: str
    invitation: str
    operator_token: str
    sockets: dict[str, str]
    city_key: str  # the secret file
    origin_key: str
    sample: str
    month: str  # the folder of the simulated month, or empty


def scenario() -> Scenario:
    """Four owners. The platform's own site keeps only its cores, so training runs at another owner's."""
    suzhou = load_named("suzhou")
    plans = {plan.name: plan for plan in suzhou.sites}
    home = replace(plans[HOME], pools=[pool for pool in plans[HOME].pools if "model" not in pool])
    return replace(suzhou, sites=[home, *(plans[name] for name in HOSTS)])


def write_sample(folder: Path) -> None:
    """Made-up measurements of machined parts, with the grade that each got."""
    rng = random.Random(7)
    grades = {"good": (25.0, 0.8, 58), "rework": (25.06, 1.6, 58), "scrap": (24.94, 1.2, 52)}
    for line in ("line-1", "line-2"):
        rows = ["diameter_mm,roughness_um,hardness_hrc,grade"]
        for grade in rng.choices(list(grades), k=600):
            cells = [f"{rng.gauss(mean, spread):.2f}" for mean, spread in zip(grades[grade], (0.025, 0.22, 2))]
            rows.append(",".join([*cells, grade]))
        (folder / line).mkdir(parents=True)
        (folder / line / "measurements.csv").write_text("\n".join(rows) + "\n")


def make_platform(site: Site, port: int) -> None:
    catalogue = site.folder / "catalogue"
    shutil.copytree(HERE / "workloads", catalogue / "workloads")
    shutil.copy(HERE / "templates.toml", catalogue)
    build_image(catalogue / "image")
    if build_python_image(catalogue / "image/python.tar"):
        with open(catalogue / "templates.toml", "a", encoding="utf-8") as listed:
            listed.write(LISTED_IMAGE)
    site.configure("", f'http = "127.0.0.1:{port}"')
    site.configure("", 'apps_domain = "apps.localhost"')
    site.configure("billing", 'bank = "示例银行"')
    site.configure("billing", 'bank_account = "0000 0000 0000 0000"')
    for key, value in SETTINGS.items():
        site.configure("platform", f"{key} = {json.dumps(value, ensure_ascii=False)}")


def wait(seconds: float, condition: Callable[[], bool], what: str) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise DemoError(f"waited {seconds} s for {what}")
        time.sleep(0.1)


def knows_capacity(site: Site) -> bool:
    answer = site.get("/v1/sites")
    return bool(answer) and all(pool["units_free"] is not None for each in answer["sites"] for pool in each["pools"])


def run_companies_without_sandbox(site: Site) -> None:
    """Otherwise no site would take their jobs. The only companies are those that the demo's user approves."""
    site.stop()
    for key in ("sandboxing_hosts_only", "isolating_hosts_only"):
        site.configure("platform", f"{key} = false")
    site.start()
    wait(120, site.is_ready, f"{site.name} to start again")


def start(federation: Federation, with_month: bool) -> Platform:
    if missing_tools():
        raise DemoError(f"a template's image needs {', '.join(missing_tools())}: ./dev demo --platform installs them")
    federation.make()
    folder, sites, home = federation.folder, federation.sites, federation.sites[HOME]
    port = free_ports(1)[0]
    make_platform(home, port)
    for name in NAMED_IN_PUBLIC:
        sites[name].configure("", 'labels = ["public=yes"]')
    write_sample(folder / "parts")
    if with_month:
        home.configure("", region_titles_line())
        simulate_month(home.programs, folder / "month", home.folder / "state")
    federation.open(list(sites), wait)
    if note := note_on_guests(home):
        print(f"{note}\n", file=sys.stderr)
    if not has_sandbox(home):
        run_companies_without_sandbox(home)
    wait(120, lambda: knows_capacity(home), "the capacity of all sites")
    home.must("voucher", "trust", CITY, home.must("voucher", "key", folder / "city.key"))
    return Platform(folder=str(folder), url=f"http://127.0.0.1:{port}/",
                    invitation=json.loads(home.must("org", "invite", "--json"))["url"],
                    operator_token=home.must("token", "create", "--user", "operator", "--role", "operator"),
                    sockets={name: str(site.socket) for name, site in sites.items()},
                    city_key=str(folder / "city.key"), origin_key=home.identity_key(), sample=str(folder / "parts"),
                    month=str(folder / "month") if with_month else "")


def instructions(platform: Platform, programs: Path) -> str:
    planning = f"""
5. As the operator, open "Supply and demand". It shows a simulated month of 35 sites, whose jobs and sites are here:
  {platform.month}
"""
    return f"""The platform is up, with the sites of four owners. Their accelerators are only declared.
  {platform.url}

1. As a company, open this link of invitation and register. It works once.
  {platform.invitation}

2. As the operator, open {platform.url}#/sign-in in a private window, and sign in with this token.
   Approve the company, and top up its balance.
  {platform.operator_token}

3. As the company, upload this folder under "Data sets". Then choose the task "Train a classifier".
   Keep its results as a data set, and choose "Serve a classifier".
  {platform.sample}

4. Press "Start a development machine", "Start" and "Open". Its next start has your files and packages, at any site.
{planning if platform.month else ""}
The operator's and the city's commands; ORG is the company's id:
  export PATH={shlex.quote(str(programs))}:"$PATH" HANSA_SOCKET={shlex.quote(platform.sockets[HOME])}
  hansa org list
  hansa org approve ORG
  hansa org top-up 500 --org ORG --reference demo-1
  hansa voucher sign --org ORG --percent 30 --cap 10000 --currency CNY --city {CITY} --until {time.gmtime().tm_year + 1}-12 \\
    --key {shlex.quote(platform.city_key)} --origin {shlex.quote(platform.origin_key)} > voucher.json
  hansa voucher add voucher.json
  hansa org invite  # a link for another company

End it:
  {shlex.join([str(HERE / 'end'), platform.folder])}"""


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev demo --platform", description=__doc__)
    parser.add_argument("build_dir", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--json", action="store_true", help="print addresses, keys and folders for a program")
    parser.add_argument("--no-month", action="store_true", help="record the supply and demand of the demo's own sites, and simulate no month")
    asked = parser.parse_args()
    programs = asked.build_dir.resolve() / "bin"
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    federation = Federation(scenario(), programs)
    try:
        platform = start(federation, not asked.no_month)
        print(json.dumps(asdict(platform)) if asked.json else instructions(platform, programs), flush=True)
        return 0
    except BaseException:
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # a second Ctrl-C must not leave daemons behind
        federation.end()
        raise


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (DemoError, OSError) as error:
        sys.exit(f"The demo failed: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
