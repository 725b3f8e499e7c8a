"""The scenario east-west: two centres connect Suzhou to the west, and each kind of work finds its place."""
import json
import subprocess
import sys
from decimal import Decimal
from pathlib import Path

import bills
import checks
from centres import EAST_CENTRE, MARGIN, WEST_CENTRE, Centres
from command import DemoError
from federation import Federation, free_ports
from jobs import Job, request
from narrator import Narrator
from story import RUN_S, Story, place_of
from table import table_of

WEST = "cn/west"
NEAR_MS = 10
A100 = ("--gpu", "a100", "--gpus", "8")


class EastWest(Story):
    def __init__(self, federation: Federation, narrator: Narrator) -> None:
        super().__init__(federation, narrator)
        self.centres = Centres(federation)
        self.west = [name for name, site in self.sites.items() if site.plan.region.startswith(WEST)]
        self.east = [name for name in self.sites if name not in self.west]
        self.charges: dict[str, dict] = {}  # by job

    def tell(self) -> None:
        self.open_east()
        self.open_west()
        live = self.keep_work_east()
        self.send_work_west()
        self.wait_for_all([job for job in self.jobs if job is not live])
        self.wait_for_log(live, "ready")
        self.cancel(live)
        self.wait_for_all([live])
        self.look_at_results()
        self.add_up_bills()

    def open_east(self) -> None:
        self.narrator.chapter("Two centres connect Suzhou to the west")
        self.narrator.say("Suzhou's nine sites and its centre open. The city's ledgers lie at taihu.")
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
        self.narrator.say(f"The west is a federation of its own. Only its centre {WEST_CENTRE} talks to {EAST_CENTRE}.")
        self.federation.open(self.west, self.wait, "west")
        regions = {self.sites[name].plan.region for name in self.west}
        for origin in ("taihu", "wujiang"):
            self.centres.wait_until_seen(self.sites[origin], regions, self.wait)
        self.narrator.say("Suzhou sees no western site, only sums:")
        self.narrator.typed("hansa sites", "...\n" + self.sites["wujiang"].must("sites").split("\n\n")[1])

    def keep_work_east(self) -> Job:
        self.narrator.chapter("Each kind of work finds its place")
        self.narrator.say(f"A live service wants the cheapest site within {NEAR_MS} ms. Urgent work wants the fastest. "
                          "Data-heavy work can wait, but its data lie at taihu.")
        live = self.submit(self.make.service("live", "huqiu", *A100, "--prefer", "cheapest", "--within", f"{NEAR_MS}ms",
                                             hosts=set(self.east) - {EAST_CENTRE}))
        self.submit(self.make.train("urgent", "taihu", *A100, "--prefer", "fastest", hosts=["taihu"]))
        self.submit(Job("data-heavy", "wujiang",
                        [*request("data-heavy", *A100, "--deadline", "8h", "--dataset", "ledgers:require"),
                         "--output", "total-*.json", "--wrap", 'ln -s "$HANSA_DATASET_LEDGERS/ledger.csv" . && python3 books.py'],
                        self.make.folder_with("audit", "books.py"),
                        lambda results: checks.year(results, self.ledgers / "ledger.csv"), hosts={"taihu"}))
        self.wait(RUN_S, lambda: self.is_running(live), "the live service to run")
        return live

    def send_work_west(self) -> None:
        self.narrator.say("Patient work has eight hours, and wants the cheapest place. Green work wants the cleanest power. "
                          f"Suzhou's sites get every western offer from their centre, {EAST_CENTRE}.")
        for name, origin, words, host in (
                ("patient", "taihu", (*A100, "--deadline", "8h"), "gansu"),
                ("patient-npu", "taihu", ("--gpu", "ascend910b", "--gpus", "8", "--deadline", "8h"), "guizhou"),
                ("green", "wujiang", (*A100, "--prefer", "greenest"), "sichuan")):
            self.submit(self.make.train(name, origin, *words, hosts=[self.sites[host].plan.region]))

    def look_at_results(self) -> None:
        found = [(job.name, self.verify(job)) for job in self.jobs]
        self.narrator.table(table_of(self, self.jobs))
        self.narrator.say("Their outputs came home, and were opened:")
        self.narrator.table(found)

    def has_charge(self, job: Job) -> bool:
        for charge in json.loads(self.at(job).must("charges", "--format", "json"))["charges"]:
            self.charges[charge["job"]] = charge
        return job.id in self.charges

    def add_up_bills(self) -> None:
        self.wait(RUN_S, lambda: all(self.has_charge(job) for job in self.jobs), "the charges")
        signed = bills.settle(self)
        prices = {site.plan.region: pool["price"] for site in self.sites.values() for pool in site.plan.pools}
        for job in self.jobs:
            if region := self.rows(job)[0].get("region_behind"):
                self.centres.check_price(self.charges[job.id], prices[region])
        self.centres.check_margins(signed)
        to_origins = [bill for bill in signed if bill["origin"] not in (EAST_CENTRE, WEST_CENTRE)]
        billed = sum((Decimal(bill["total"]) for bill in to_origins), Decimal(0))
        booked = sum((Decimal(charge["booked"]) for charge in self.charges.values() if charge["host"] != charge["origin"]),
                     Decimal(0))
        if abs(billed - booked) > Decimal("0.005") * len(to_origins):
            raise DemoError(f"the bills to the origins come to {billed} CNY, but the origins booked {booked}")
        self.narrator.chapter("The bills add up")
        self.narrator.say("The offers were for each job's whole time limit, but a job pays only for the seconds that it ran. "
                          "These are its charges in CNY, with estimates of its energy and CO2:")
        self.narrator.table([("JOB", "PAID TO", "REGION", "PER UNIT-HOUR", "COST", "Wh", "g CO2", "g/kWh"),
                             *map(self.charge_row, self.jobs)])
        self.narrator.say(f"What each owner earned and owes, by {len(signed)} bills that both sides signed:")
        self.narrator.table(bills.balances(self, signed))
        self.narrator.say(f"The bills to the jobs' origins come to {billed:.2f} CNY, each rounded to cents, for {booked:.4f} "
                          "that the origins booked. The other bills pass that money on: "
                          f"each centre earned what it owes, plus its margin of {MARGIN:.0%}.")

    def charge_row(self, job: Job) -> tuple[str, ...]:
        charge, place = self.charges[job.id], place_of(self.rows(job)[0])
        region = self.sites[place].plan.region if place in self.sites else place
        kwh, kg = charge["estimated_kwh"], charge["estimated_co2_kg"]
        return (job.name, charge["host"], region, f"{Decimal(charge['unit_price']):.2f}", f"{Decimal(charge['booked']):.4f}",
                f"{1000 * kwh:.1f}", f"{1000 * kg:.1f}", f"{1000 * kg / kwh if kwh else 0:.0f}")
