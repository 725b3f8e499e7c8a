"""The demo's last chapter: a job waits for its budget, and the owners sign their bills."""
import json
import os
import pwd
from collections import defaultdict
from decimal import Decimal
from typing import TYPE_CHECKING

from command import DemoError
from federation import Site

if TYPE_CHECKING:
    from story import Story

WAIT_S = 300
BUDGET = "start-up"
VOUCHER = "100"


class Money:
    def __init__(self, story: "Story") -> None:
        self.story, self.sites = story, story.federation.sites
        self.waited = ""
        self.bills: list[dict] = []

    def run_on_a_voucher(self) -> None:
        story, site = self.story, self.sites["changshu"]
        story.watch.say("a start-up with 5 CNY asks for 8 accelerators")
        site.must("budget", "create", BUDGET, "--members", pwd.getpwuid(os.geteuid()).pw_name, "--monthly", "5")
        job = story.submit(story.make.train("pilot", site.name, "--gpus", "8", "--account", BUDGET))

        def reason() -> str:
            return json.loads(site.must("job", job.id, "--json"))["reason"]
        story.wait(WAIT_S, lambda: reason().startswith(f"Budget({BUDGET})"), f"{job.id} to wait for its budget")
        waited = reason()
        story.watch.say(f"{job.id} waits as Budget({BUDGET}); the city's voucher adds {VOUCHER} CNY")
        site.must("budget", "add", BUDGET, VOUCHER, "--reference", "voucher-0042")
        story.wait_for_all([job])
        story.wait(WAIT_S, lambda: not Decimal(self.budget()["set_aside"]), f"the charge of {job.id}")
        self.waited = (f"{job.id} waited as {waited}.\nAfter a top-up of {VOUCHER} CNY it ran at {story.rows(job)[0]['host']} "
                       f"for {self.budget()['charged']} CNY; {self.budget()['balance']} CNY are left.")

    def budget(self) -> dict:
        return json.loads(self.sites["changshu"].must("budget", "show", BUDGET, "--json"))

    def settle(self) -> None:
        self.story.watch.say("each host closes its bills, and both owners sign them")
        bills = [bill for site in self.sites.values() for bill in json.loads(site.must("bill", "--until", "now", "--json"))["bills"]]
        if not bills:
            raise DemoError("jobs ran at other sites, but no host has a bill")
        for bill in bills:
            self.sign_and_verify(bill["id"], self.sites[bill["host"]], self.sites[bill["origin"]])
        self.bills = bills

    def sign_and_verify(self, bill: str, host: Site, origin: Site) -> None:
        host.must("bill", "sign", bill)
        self.story.wait(WAIT_S, lambda: (origin.get(f"/v1/bills/{bill}") or {}).get("host_owner", {}).get("signed_at"),
                        f"{bill} to reach {origin.name}")
        origin.must("bill", "sign", bill)
        file = self.story.desk / f"{bill}.json"
        file.write_text(origin.must("bill", "export", bill), encoding="utf-8")
        origin.must("bill", "verify", file, "--key", host.identity_key(), "--key", origin.identity_key())

    def print(self) -> None:
        if not self.bills:
            return
        earned: dict[str, Decimal] = defaultdict(Decimal)
        owes: dict[str, Decimal] = defaultdict(Decimal)
        for bill in self.bills:
            earned[bill["host"]] += Decimal(bill["total"])
            owes[bill["origin"]] += Decimal(bill["total"])
        print(f"\nWhat each owner earned and owes, in CNY, by {len(self.bills)} bills that both sides signed:")
        print(f"  {'SITE':<10}{'EARNED':>8}{'OWES':>8}  OWNER")
        for name, site in self.sites.items():
            print(f"  {name:<10}{earned[name]:>8.2f}{owes[name]:>8.2f}  {site.plan.owner}")
        if self.waited:
            print(f"\n{self.waited}")
