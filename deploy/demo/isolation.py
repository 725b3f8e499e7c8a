"""What this machine can't give to guests, as a running site has found out. The demos go on without it, and say so once."""
from federation import Site

NO_SANDBOX = ("Note: guests have no sandbox here, since this machine does not let this user create namespaces, as in a container.\n"
              "The demo's jobs can see each other and this machine's files, and no notebook opens. See docs/operators/isolation.md.")
NO_NETWORK = ("Note: guests have no network here, since slirp4netns is missing or this user can't open /dev/net/tun.\n"
              "The jobs of the demo need none. See docs/operators/isolation.md.")


def has_sandbox(site: Site) -> bool:
    return any(each["self"] and "hansa:sandbox" in each.get("isolation", []) for each in site.ask("/v1/sites")["sites"])


def note_on_guests(site: Site) -> str:
    """Empty on a machine that lacks nothing. `site` runs its jobs as processes."""
    if not has_sandbox(site):
        return NO_SANDBOX
    gaps = {gap["code"] for gap in site.ask("/v1/status")["not_enforced"]}
    return NO_NETWORK if "gap_outbound" in gaps else ""
