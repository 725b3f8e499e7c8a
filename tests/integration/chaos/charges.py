"""Whether each run has one charge, for the time that its job wrote down itself, and whether both sites keep the same.

A host that lost its journal may lack charges. A charge that it has must still be right.
"""
import getpass
from collections import defaultdict
from decimal import Decimal

PRICE = 3600  # a core's second costs 1
MARGIN = Decimal("0.1")  # of each centre
TOLERANCE_S = 2.0
FREE = {"node_failure", "preempted", "cancelled_at_host"}  # no job here has a checkpoint


def open_budget(site):
    done = site.hansa("budget", "create", "all", "--members", getpass.getuser(), "--monthly", "1000000")
    assert done.returncode == 0, done.stderr


def wrong_charges(runs, charges, lost):
    """In words. `charges` has what each site keeps; `lost` names the sites that lost their journal."""
    by_run = defaultdict(list)
    for site, kept in charges.items():
        for charge in kept:
            if charge["host"] == site:
                by_run[charge["run"]].append(charge)
    yield from (f"{run.name} at {run.site} has no charge" for run in runs if run.name not in by_run and run.site not in lost)
    witnessed_s = {run.name: run.last_s - run.first_s for run in runs}
    for name, (charge, *more) in by_run.items():
        due_s = 0 if charge["cause"] in FREE else witnessed_s.get(name, 0)
        if more:
            yield f"{name} has {len(more) + 1} charges"
        if abs(charge["billed_s"] - due_s) > TOLERANCE_S:
            yield f"{name} ({charge['cause']}) is billed for {charge['billed_s']:.2f} s instead of {due_s:.2f} s"
        if abs(float(charge["amount"]) - PRICE * charge["billed_units"] * charge["billed_s"] / 3600) > 1e-6:
            yield f"{name} costs {charge['amount']} for {charge['billed_s']} s"


def unequal_lists(charges):
    def line_of(charge):
        return charge["list"], charge["number"], charge["run"], charge["booked"]
    lines = {site: set(map(line_of, kept)) for site, kept in charges.items()}
    return [f"{other} lacks {site}'s charge of {charge['run']}, or booked another amount"
            for site, kept in charges.items() for charge in kept if not charge["one_sided"]
            for other in (charge["host"], charge["origin"]) if line_of(charge) not in lines[other]]


def wrong_margins(centre, kept, margin):
    """A centre sells each run that it has bought once, for that price and its margin."""
    def amounts(side):
        return sorted((each["run"].split("-", 1)[1], each["started"] or 0, Decimal(each["amount"])) for each in kept if each[side] == centre)
    bought, sold = amounts("origin"), amounts("host")
    if [each[:2] for each in bought] != [each[:2] for each in sold]:
        yield f"{centre} has bought {len(bought)} runs and sold {len(sold)}: {set(each[:2] for each in bought) ^ set(each[:2] for each in sold)}"
        return
    for (run, _, cost), (_, _, price) in zip(bought, sold):
        if abs(price - cost * (1 + margin)) > Decimal("0.00001"):
            yield f"{centre} bought {run} for {cost}, and sold it for {price}"


def wrong_budget(site, kept):
    status, budget = site.ask("/v1/budgets/all")
    due = sum(Decimal(charge["booked"]) for charge in kept if charge["origin"] == site.name)
    if status != 200 or Decimal(budget["charged"]) != due or Decimal(budget["set_aside"]):
        yield f"{site.name} has booked {due}, but its budget is {budget}"


def charges_at(site):
    """None while it does not answer."""
    kept, cursor = [], 0
    while cursor is not None:
        status, page = site.ask(f"/v1/charges?cursor={cursor}")
        if status != 200:
            return None
        kept, cursor = kept + page["charges"], page["next"]
    return kept


def wrong_money(world):
    charges = {site.name: charges_at(site) for site in world.sites}
    if None in charges.values():
        return ["a site does not list its charges"]
    world.counts["charges checked"] = sum(charge["host"] == site for site, kept in charges.items() for charge in kept)
    lost = {site.name for site, _ in world.losses}
    runs = [run for of_job in world.witness.runs().values() for run in of_job]
    members = world.layout.members
    return [*wrong_charges(runs, {site.name: charges[site.name] for site in members}, lost), *unequal_lists(charges),
            *(wrong for site in members if site.name not in lost for wrong in wrong_budget(site, charges[site.name])),
            *(wrong for site in world.layout.centres for wrong in wrong_margins(site.name, charges[site.name], MARGIN))]
