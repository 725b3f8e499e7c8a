"""The bills for what ran at other sites: each host closes them, and both owners sign them."""
import json
from collections import defaultdict
from decimal import Decimal

from command import DemoError
from federation import Site
from story import RUN_S, Story


def settle(story: Story) -> list[dict]:
    """Returns the bills, after their signatures were verified."""
    bills = [bill for site in story.sites.values() for bill in json.loads(site.must("bill", "--until", "now", "--json"))["bills"]]
    if not bills:
        raise DemoError("jobs ran at other sites, but no host has a bill")
    for bill in bills:
        sign_and_verify(story, bill["id"], story.sites[bill["host"]], story.sites[bill["origin"]])
    return bills


def sign_and_verify(story: Story, bill: str, host: Site, origin: Site) -> None:
    host.must("bill", "sign", bill)
    story.wait(RUN_S, lambda: (origin.get(f"/v1/bills/{bill}") or {}).get("host_owner", {}).get("signed_at"),
               f"{bill} to reach {origin.name}")
    origin.must("bill", "sign", bill)
    file = story.users / f"{bill}.json"
    file.write_text(origin.must("bill", "export", bill), encoding="utf-8")
    origin.must("bill", "verify", file, "--key", host.identity_key(), "--key", origin.identity_key())


def balances(story: Story, bills: list[dict]) -> list[tuple[str, ...]]:
    """A table of what each owner earned and owes."""
    earned: dict[str, Decimal] = defaultdict(Decimal)
    owes: dict[str, Decimal] = defaultdict(Decimal)
    for bill in bills:
        earned[bill["host"]] += Decimal(bill["total"])
        owes[bill["origin"]] += Decimal(bill["total"])
    return [("SITE", "EARNED", "OWES", "OWNER"),
            *((name, f"{earned[name]:.2f}", f"{owes[name]:.2f}", site.plan.owner)
              for name, site in story.sites.items() if earned[name] or owes[name])]
