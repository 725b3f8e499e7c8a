"""The scenario east-west: a region joins Suzhou, and each kind of work finds its place."""
import dataclasses
import json
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

import checks
from command import DemoError
from federation import READY_S, Federation, free_ports
from jobs import Job, copied, resources
from story import RUN_S, Story
from watch import Watch

WEST = "cn/west"
NEAR_MS = 10
A100 = ("--gpu", "a100", "--gpus", "8")


class EastWest(Story):
    def __init__(self, federation: Federation, watch: Watch) -> None:
        super().__init__(federation, watch)
        self.sites = federation.sites
        self.west = [name for name, site in self.sites.items() if site.plan.region.startswith(WEST)]
        self.east = [name for name in self.sites if name not in self.west]
        self.charges: dict[str, dict] = {}  # by job

    def tell(self) -> None:
        self.open_east()
        self.open_west()
        live = self.keep_work_east()
        self.send_work_west()
        self.wait_for_all([job for job in self.jobs if job is not live])
        self.cancel_services([live])
        self.bring_home()
        self.add_up_bills()

    def open_east(self) -> None:
        self.watch.say("Suzhou's nine sites open; the city's ledgers lie at taihu")
        self.federation.make()
        self.add_distance()
        self.ledgers = self.make.ledger("ledgers").rename(self.federation.folder / "ledgers")
        self.sites["taihu"].configure("datasets", f'ledgers = "{self.ledgers}"')
        self.federation.open(self.east, self.wait)

    def add_distance(self) -> None:
        """The relay runs in the federation's folder, and so ends with it."""
        ports = free_ports(2 * len(self.sites))
        routes = {}
        for site in self.sites.values():
            control, bulk = ports.pop(), ports.pop()
            site.configure("", f'advertise = ["tcp://127.0.0.1:{control}"]')
            site.configure("", f'bulk_advertise = ["tcp://127.0.0.1:{bulk}"]')
            routes[site.name] = {"rtt_ms": site.plan.rtt_ms, "ports": {control: site.ports[0], bulk: site.ports[1]}}
        relay = subprocess.Popen([sys.executable, "-B", Path(__file__).with_name("distance.py"), json.dumps(routes)],
                                 cwd=self.federation.folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                 stderr=subprocess.DEVNULL, start_new_session=True)
        if not relay.stdout or not relay.stdout.readline():
            raise DemoError("the relay between the sites did not start")

    def open_west(self) -> None:
        self.watch.say(f"the west joins as a region: wujiang invites {self.west[0]}, which invites the others")
        self.federation.open(self.west, self.wait, self.join_as_region)
        self.wait(READY_S, lambda: all(self.round_trips("huqiu").get(name) for name in self.west), "round trips")
        measured = self.round_trips("huqiu")
        self.watch.say("huqiu measures " + ", ".join(f"{measured[name]:.0f} ms to {name}" for name in self.west))

    def join_as_region(self, names: list[str]) -> None:
        sponsor = self.sites[names[0]]
        sponsor.must("join", self.sites["wujiang"].must("invite", "--region", WEST, "--sponsor", "--quiet"))
        for name in names[1:]:
            self.sites[name].must("join", sponsor.must("invite", "--site", name, "--quiet"))

    def round_trips(self, origin: str) -> dict[str, float]:
        """In ms; 0 until it is measured."""
        answer = self.sites[origin].get("/v1/sites") or {"sites": []}
        return {site["site"]: 1000 * (site["rtt_s"] or 0) for site in answer["sites"]}

    def keep_work_east(self) -> Job:
        self.watch.say(f"a live service wants the cheapest site within {NEAR_MS} ms; urgent work starts at once; "
                       "the audit can wait, but its data lie at taihu")
        service = self.make.service("huqiu", "live")
        options = [*resources("--name", "live", *A100, "--prefer", "cheapest", "--within", f"{NEAR_MS}ms"),
                   *service.options[service.options.index("--workdir"):]]
        live = self.submit(dataclasses.replace(service, options=options, hosts=set(self.east)))
        self.submit(self.make.train("urgent", "taihu", *A100, "--prefer", "fastest", hosts=["taihu"]))
        self.submit(Job("audit: data-heavy", "wujiang",
                        [*resources("--name", "data-heavy", *A100, "--deadline", "8h", "--dataset", "ledgers:require"),
                         "--workdir", ".", "--output", "total-*.json", "--wrap",
                         'ln -s "$HANSA_DATASET_LEDGERS/ledger.csv" . && python3 books.py year'],
                        copied(self.desk / "audit", "books.py"),
                        lambda results: checks.year(results, self.ledgers / "ledger.csv"), hosts={"taihu"}))
        self.wait(RUN_S, lambda: self.state(live) == "RUNNING", "the live service to run")
        return live

    def send_work_west(self) -> None:
        self.watch.say("patient work has eight hours and takes the cheapest place; green work takes the cleanest power")
        for name, origin, words, host in (
                ("patient", "taihu", (*A100, "--deadline", "8h"), "gansu"),
                ("patient-npu", "taihu", ("--gpu", "ascend910b", "--gpus", "8", "--deadline", "8h"), "guizhou"),
                ("green", "wujiang", (*A100, "--prefer", "greenest"), "sichuan")):
            self.submit(self.make.train(name, origin, *words, hosts=[host]))

    def has_charge(self, job: Job) -> bool:
        for charge in json.loads(self.at(job).must("charges", "--format", "json"))["charges"]:
            self.charges[charge["job"]] = charge
        return job.id in self.charges

    def add_up_bills(self) -> None:
        self.wait(RUN_S, lambda: all(self.has_charge(job) for job in self.jobs), "the charges")
        self.money.settle()
        self.billed = sum((Decimal(bill["total"]) for bill in self.money.bills), Decimal(0))
        self.booked = sum((Decimal(charge["booked"]) for charge in self.charges.values() if charge["host"] != charge["origin"]),
                          Decimal(0))
        if abs(self.billed - self.booked) > Decimal("0.005") * len(self.money.bills):
            raise DemoError(f"the hosts' bills come to {self.billed} CNY, but the origins booked {self.booked}")

    def print_money(self) -> None:
        if self.failed:
            return
        print("\nWhat each job was charged, in CNY; energy and CO2 are estimates:")
        print(f"  {'JOB':<13}{'HOST':<9}{'REGION':<17}{'A UNIT-HOUR':>12}{'COST':>9}{'WH':>7}{'G CO2':>7}{'G A KWH':>9}")
        for job in self.jobs:
            charge = self.charges[job.id]
            kwh, kg = charge["estimated_kwh"], charge["estimated_co2_kg"]
            print(f"  {job.name:<13}{charge['host']:<9}{self.sites[charge['host']].plan.region:<17}"
                  f"{Decimal(charge['unit_price']):>12.2f}{Decimal(charge['booked']):>9.4f}{1000 * kwh:>7.1f}{1000 * kg:>7.1f}"
                  f"{1000 * kg / kwh if kwh else 0:>9.0f}")
        self.money.print()
        print(f"\nThe bills add up: {self.billed:.2f} CNY, each rounded to cents, for {self.booked:.4f} that the origins booked.")
