#!/usr/bin/env python3
"""make_rental.py RELEASE: as make_state.py, for the platform taicang, which rents a node of wuxi for a company.

A rental lasts a year at most, so the daemons' clocks show fixed days of the past. The rental covers 30 March to
2 April 2026, and the sites are left on its second day. The bill for its first day goes to tests/golden."""
import shutil
import sys
from pathlib import Path

from make_platform import start_as_platform
from make_state import run, write_folders
from play import World

HELPERS = """
host() { HANSA_SOCKET=wuxi/hansa.sock hansa "$@"; }
member() { HANSA_SOCKET= hansa "$@"; }
"""
ACCEPT = """
echo 'seven reeds by the lake' | member login $TCP --apply Reeds --name Jin --email jin@example.org
hansa org approve Reeds
hansa org top-up 1000 --org Reeds --reference BANK-1
hansa selling margin 25
until host rental offer --to taicang --pool cpu --nodes 1 --from today --days 4 --price 2; do sleep 0.1; done
until hansa rental accept wuxi-r1 --org Reeds; do sleep 0.1; done
until hansa rental list --json | field state | grep -q active; do sleep 0.1; done
hansa selling margin 50
host rental offer --to taicang --pool cpu --nodes 1 --from 2026-04-10 --days 1 --price 1
member submit --name rented --hold --time 1m --export NONE --wrap 'echo $HANSA_SITE'
"""
BILL = """
until hansa charges --json | field job | grep -q .; do sleep 0.1; done
bill=$(host bill close --until now --json | field id)
until hansa bill show $bill; do sleep 0.1; done
host bill sign $bill
hansa bill sign $bill
while (host bill export $bill; hansa bill export $bill) | grep -q '"signed_at": null'; do sleep 0.1; done
host bill export $bill > bill.json
"""


def main(release):
    with World(release, ["taicang", "wuxi"], clock="2026-03-30T23:50Z") as world:
        world.sites["taicang"].set("platform", "applications = true")
        start_as_platform(world, "taicang")
        run(world, HELPERS + ACCEPT)
        for site in world.sites.values():
            site.stop()
        world.set_clocks("2026-03-31T00:01Z")
        world.start("sites")
        run(world, HELPERS + BILL)
        for site in world.sites.values():
            site.kill()
        write_folders(world, world.sites)
        shutil.copy(f"{world.folder}/bill.json", f"{world.environment['GOLDEN']}/bills/{Path(release).name}-rental.json")


if __name__ == "__main__":
    main(sys.argv[1])
