"""The scenario east-west: two centres connect Suzhou to the west, and each kind of work finds its place."""
import dataclasses
import json
import subprocess
import sys
from decimal import Decimal
from functools import partial
from pathlib import Path

import checks
from centres import EAST_CENTRE, MARGIN, WEST_CENTRE, Centres
from command import DemoError
from federation import READY_S, Federation, free_ports
from jobs import Job, copied, resources
from story import RUN_S, Story, place_of
from watch import Watch

WEST = "cn/west"
NEAR_MS = 10
A100 = ("--gpu", "a100", "--gpus", "8")


class EastWest(Story):
    def __init__(self, federation: Federation, watch: Watch) -> None:
        super().__init__(federation, watch)
        self.centres = Centres(federation)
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
        self.watch.say("Suzhou's nine sites and its centre open; the city's ledgers lie at taihu")
        self.federation.make()
        self.add_distance()
        self.centres.connect()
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
        self.watch.say(f"the west is a federation of its own; only its centre {WEST_CENTRE} talks to {EAST_CENTRE}")
        self.watch.also_asks.add(self.west[0])
        self.federation.open(self.west, self.wait, self.found_west, apart=True)
        regions = {self.sites[name].plan.region for name in self.west}
        for origin in ("taihu", "wujiang"):
            self.wait(READY_S, partial(self.sees_free_cards, origin, regions), f"{origin} to see the west")
        self.watch.say(f"Suzhou sees no western site, only sums: {', '.join(sorted(regions))}")

    def found_west(self, names: list[str]) -> None:
        founder = self.sites[names[0]]
        founder.must("federation", "create", "west")
        for name in names[1:]:
            self.sites[name].must("join", founder.must("invite", "--site", name, "--quiet"))

    def sees_free_cards(self, origin: str, regions: set[str]) -> bool:
        sums = (self.sites[origin].get("/v1/sites") or {}).get("other_regions", [])
        return regions <= {row["region"] for row in sums if row["units_free"]}

    def keep_work_east(self) -> Job:
        self.watch.say(f"a live service wants the cheapest site within {NEAR_MS} ms; urgent work starts at once; "
                       "the audit can wait, but its data lie at taihu")
        service = self.make.service("huqiu", "live")
        options = [*resources("--name", "live", *A100, "--prefer", "cheapest", "--within", f"{NEAR_MS}ms"),
                   *service.options[service.options.index("--workdir"):]]
        live = self.submit(dataclasses.replace(service, options=options, hosts=set(self.east) - {EAST_CENTRE}))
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
            self.submit(self.make.train(name, origin, *words, hosts=[self.sites[host].plan.region]))

    def has_charge(self, job: Job) -> bool:
        for charge in json.loads(self.at(job).must("charges", "--format", "json"))["charges"]:
            self.charges[charge["job"]] = charge
        return job.id in self.charges

    def add_up_bills(self) -> None:
        self.wait(RUN_S, lambda: all(self.has_charge(job) for job in self.jobs), "the charges")
        self.money.settle()
        prices = {site.plan.region: pool["price"] for site in self.sites.values() for pool in site.plan.pools}
        for job in self.jobs:
            if region := self.rows(job)[0].get("region_behind"):
                self.centres.check_price(self.charges[job.id], prices[region])
        self.centres.check_margins(self.money.bills)
        to_origins = [bill for bill in self.money.bills if bill["origin"] not in (EAST_CENTRE, WEST_CENTRE)]
        self.billed = sum((Decimal(bill["total"]) for bill in to_origins), Decimal(0))
        self.booked = sum((Decimal(charge["booked"]) for charge in self.charges.values() if charge["host"] != charge["origin"]),
                          Decimal(0))
        if abs(self.billed - self.booked) > Decimal("0.005") * len(to_origins):
            raise DemoError(f"the bills to the origins come to {self.billed} CNY, but the origins booked {self.booked}")

    def print_money(self) -> None:
        if self.failed:
            return
        print("\nWhat each job was charged, in CNY; energy and CO2 are estimates:")
        print(f"  {'JOB':<13}{'PAID TO':<9}{'REGION':<17}{'A UNIT-HOUR':>12}{'COST':>9}{'WH':>7}{'G CO2':>7}{'G A KWH':>9}")
        for job in self.jobs:
            charge = self.charges[job.id]
            place = place_of(self.rows(job)[0])
            region = self.sites[place].plan.region if place in self.sites else place
            kwh, kg = charge["estimated_kwh"], charge["estimated_co2_kg"]
            print(f"  {job.name:<13}{charge['host']:<9}{region:<17}"
                  f"{Decimal(charge['unit_price']):>12.2f}{Decimal(charge['booked']):>9.4f}{1000 * kwh:>7.1f}{1000 * kg:>7.1f}"
                  f"{1000 * kg / kwh if kwh else 0:>9.0f}")
        self.money.print()
        print(f"\nThe bills add up: {self.billed:.2f} CNY, each rounded to cents, for {self.booked:.4f} that the origins booked.")
        print(f"Each centre earned what it owes, plus its margin of {MARGIN:.0%}.")
        print("\nWhat hansa sites shows of the west at wujiang:")
        print(self.sites["wujiang"].must("sites").partition("\n\n")[2])
