#!/usr/bin/env python3
"""make_platform.py RELEASE: as make_state.py, for the platform kunshan and its host changshu.

It also writes what they and a city have signed to tests/golden. Nothing of it expires."""
import contextlib
import shutil
import sqlite3
import sys
from pathlib import Path

from make_state import run, write_folders
from play import World

SETTINGS = ["billing.carbon_g_per_kwh = 580", "billing.tax_percent = 6",
            'billing.tax_number = "91320500"', 'billing.bank = "Lake Bank"', 'billing.bank_account = "6222 0001"']
HOST_POLICY = """
[[prices.rule]]
hours = ["22:00-06:00"]
price_factor = 0.5

[[lend]]
price_factor = 0.4
least_run = "0s"
"""
YEAR_9999_MS = 253_370_764_800_000

PEOPLE = r"""
mkdir company; cd company
sign_in() { curl -fsS $TCP/v1/sign-in/link --json "{\"secret\": \"$(field secret)\"}" | field token; }
hansa org invite Ana --json | sign_in > ana
as_member ana org register 湖畔机器人 --contact office@example.org --purpose 'defect detection'
hansa org approve 湖畔机器人
as_member ana org invite Mei --json | sign_in > mei
as_member ana org invite Li --json | field secret > invitation
curl -fsS -X PUT $TCP/v1/me/password -H "Authorization: Bearer $(cat mei)" \
  --json '{"email": "mei@example.org", "password": "seven reeds by the lake"}'
as_member mei token create --name screen --role reader > screen
hansa org invite Bo --json | sign_in > bo
as_member bo org register Loom --contact loom@example.org
"""
MONEY = """
cd company
hansa org top-up 5000 --org 湖畔机器人 --reference BANK-114
as_member ana org budget vision --members Mei
as_member ana org move 2000 --to vision --reference m1
hansa budget create staff --members zhu
hansa budget add staff 120.50 --reference PO-1
curl -fsS --unix-socket $HANSA_SOCKET -X PUT localhost/v1/prices/cpu --json '{"price": 1700}'
hansa selling margin 15
hansa selling price cpu 5000
hansa selling reclaimable 40
hansa selling discount 湖畔机器人 5
as_member ana org pay 300
city=$(hansa voucher key ../city.key)
hansa voucher trust Suzhou $city
hansa voucher sign --key ../city.key --city Suzhou --origin $(hansa voucher --json | field origin_key) \\
  --org $(as_member ana org show --json | field id | head -1) --percent 30 --cap 80000 --currency CNY \\
  --from 2020-01 --until 9999-12 --covers-margin --reference GRANT-1 > ../vouchers.json
as_member ana voucher add ../vouchers.json
"""
WORK = """
mkdir scans
for version in first second; do echo $version > scans/part; as_member company/mei dataset add scans scans; done
submit() { as_member company/mei submit --time 1m --export NONE --wrap 'sleep 1; cat $HANSA_DATASET_SCANS/part' "$@"; }
submit --name trains --sites changshu --dataset scans --wait
submit --name tests --sites kunshan --dataset scans --wait
submit --name waits --sites changshu --dataset scans@1 --max-cost 100 --prefer cheapest --hold
in_lab() { as_member company/mei submit --workspace lab --sites changshu --export NONE --wait "$@"; }
in_lab --name installs --time 1m --reclaimable --wrap 'cd; echo first > note; echo echo ran > tool; chmod +x tool'
in_lab --name edits --time 1m --wrap 'cd; echo second > note; ln -s note link'
hansa submit --name overnight --sites changshu --time 24h --export NONE --wait --wrap true  # with prices by hour
until test $(hansa charges --json | field job | wc -l) = 5; do sleep 0.1; done
"""
BILLS = """
host() { HANSA_SOCKET=changshu/hansa.sock hansa "$@"; }
close() {
  bill=$(host bill close --until now --contract SZ-7 --json | field id)
  until hansa bill show $bill; do sleep 0.1; done
}
sign() {
  host bill sign $bill
  hansa bill sign $bill
  while (host bill export $bill; hansa bill export $bill) | grep -q '"signed_at": null'; do sleep 0.1; done
}
close
hansa bill object $bill 1 --reason 节点故障
sign
host bill correct $bill 1 -0.25 --reason agreed
host bill paid $bill 0.50 --reference T-1
host bill export $bill > bills.json
close
sign
hansa voucher claim $(hansa voucher --json | field id) > claims.json
"""


def never_expire(path):
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        for table in ("credentials", "links"):
            database.execute(f"UPDATE {table} SET expires = ?", [YEAR_9999_MS])


def start_as_platform(world, name, host_policy=""):
    """Restarts all sites: the named one as a platform, and the others with this addition to their policy."""
    for site in world.sites.values():
        site.stop()
        if site.name == name:
            site.set("platform", "enabled = true\nisolating_hosts_only = false")
        else:
            with open(f"{site.folder}/policy.toml", "a", encoding="utf-8") as file:
                file.write(host_policy)
    world.start("sites")


def main(release):
    with World(release, ["kunshan", "changshu"], settings=SETTINGS) as world:
        start_as_platform(world, "kunshan", HOST_POLICY)
        for commands in (PEOPLE, MONEY, WORK, BILLS):
            run(world, commands)
        for site in world.sites.values():
            site.kill()
        never_expire(f"{world.folder}/kunshan/state/platform.db")
        write_folders(world, [*world.sites, "company"])
        for kind in ("bills", "claims", "vouchers"):
            folder = Path(world.environment["GOLDEN"], kind)
            folder.mkdir(exist_ok=True)
            shutil.copy(f"{world.folder}/{kind}.json", folder / f"{Path(release).name}.json")


if __name__ == "__main__":
    main(sys.argv[1])
