"""Two centres, which connect Suzhou's federation to that of the west."""
import re
import subprocess
from collections.abc import Callable
from decimal import Decimal

from command import DemoError
from federation import READY_S, Federation, Site
from scenario import SitePlan

EAST_CENTRE, WEST_CENTRE = "jiangsu", "lanzhou"
MARGIN = Decimal("0.03")
# The centres add no distance, so the way through both is as long as the scenario's direct one.
PLANS = (SitePlan(EAST_CENTRE, "Jiangsu's scheduling centre", "cn/east/suzhou", title="江苏调度中心"),
         SitePlan(WEST_CENTRE, "the west's scheduling centre", "cn/west/gansu", title="西部调度中心"))


class Centres:
    def __init__(self, federation: Federation) -> None:
        self.east, self.west = map(federation.add, PLANS)

    def connect(self) -> None:
        """Writes what each centre's operator adds to hansad.toml, and removes the pool that hansa init made."""
        for site in (self.east, self.west):
            text = site.config.read_text(encoding="utf-8")
            site.config.write_text(re.sub(r"(?m)^\[\[pool\]\]\n(?:[^\[\n].*\n|\n)*", "", text), encoding="utf-8")
            site.configure("centre", f"margin = {MARGIN}")
        for site, other in ((self.east, self.west), (self.west, self.east)):
            table = subprocess.check_output([other.programs / "hansad", "--peer", other.config], text=True)
            with open(site.config, "a", encoding="utf-8") as config:
                config.write(f"\n{table}")

    def wait_until_seen(self, origin: Site, regions: set[str], wait: Callable) -> None:
        def sees_free_cards() -> bool:
            sums = (origin.get("/v1/sites") or {}).get("other_regions", [])
            return regions <= {row["region"] for row in sums if row["units_free"]}
        wait(READY_S, sees_free_cards, f"{origin.name} to see the west")

    def check_passed(self, runs: int) -> None:
        """By its own count, each centre has passed so many runs to the west."""
        for site, direction in ((self.east, "outward"), (self.west, "inward")):
            own = next(row for row in site.ask("/v1/sites")["sites"] if row["self"])
            if own["passed"][direction] < runs:
                raise DemoError(f"the centre {site.name} has passed {own['passed'][direction]} runs on, not {runs}")

    def check_price(self, charge: dict, list_price: float) -> None:
        if abs(Decimal(charge["unit_price"]) - Decimal(list_price) * (1 + MARGIN) ** 2) > Decimal("0.001"):
            raise DemoError(f"{charge['job']} cost {charge['unit_price']} CNY a unit-hour, not {list_price} plus two margins")

    def check_margins(self, bills: list[dict]) -> None:
        """Each bill is rounded to cents, so a centre's books may be off by half a cent for each."""
        for name in (EAST_CENTRE, WEST_CENTRE):
            earned, owes = (sum(Decimal(bill["total"]) for bill in bills if bill[side] == name) for side in ("host", "origin"))
            if not owes or abs(earned - owes * (1 + MARGIN)) > Decimal("0.006") * len(bills):
                raise DemoError(f"the centre {name} earned {earned} CNY and owes {owes}, which is no margin of {MARGIN:.0%}")
