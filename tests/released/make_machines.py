#!/usr/bin/env python3
"""make_machines.py RELEASE: as make_state.py, for the platform wuzhong, which has no peers.

A company has a development machine, a service with two keys, and a data set that is linked to a bucket. The site also has a
history of its capacity, so its clock shows a fixed day of the past. The bucket needs SeaweedFS, from ./dev setup."""
import sys
import unittest
from pathlib import Path

from make_platform import never_expire, start_as_platform
from make_state import run, write_folders
from play import World
from s3_server import READER_SECRET, SECRET, start_s3

HELPERS = 'member() { as_member reeds/jin "$@"; }\n'
COMPANY = r"""
mkdir reeds
hansa org invite Jin --json | field secret > secret
curl -fsS $TCP/v1/sign-in/link --json "{\"secret\": \"$(cat secret)\"}" | field token > reeds/jin
member org register Reeds --contact jin@example.org
hansa org approve Reeds
hansa org top-up 1000 --org Reeds --reference BANK-1
"""
MACHINE = """
member machine create lab --cpus 1 --mem 1G --time 1h --idle never
until member machine list --json | field state | grep -q running; do sleep 0.1; done
member shell -n wuzhong-1 'echo noted > ~/note'
member machine stop lab
until member machine list --json | field state | grep -q stopped; do sleep 0.1; done
"""
SERVICE = """
member submit --serve chat --time 1h --mem 1G --export NONE \\
  --wrap 'echo served > page; exec /usr/bin/python3 -m http.server --bind 127.0.0.1 $HANSA_PORT_API'
member token create --service chat --name shop > reeds/key
member token create --service chat --name lost --json > lost
field key < lost > reeds/revoked_key
member token revoke $(field id < lost)
until curl -fsS -H "Authorization: Bearer $(cat reeds/key)" $(member services --json | field address)/page; do sleep 0.1; done
"""
LINK = f"""
mkdir scans; echo scanned > scans/part
rclone copy scans ":s3,provider=Other,endpoint='$BUCKETS',access_key_id=ana,secret_access_key={SECRET}:lab/scans"
printf 'access_key_id = AKREAD\\nsecret_access_key = {READER_SECRET}\\n' |
  member dataset link scans s3://lab/scans --key-file - --endpoint $BUCKETS
"""
HISTORY = """
until hansa capacity --since 2026-05-04 --until 2026-05-04 --by site --json | field units | grep -qx 4; do sleep 1; done
"""


def main(release):
    cleanups = type("Cleanups", (unittest.TestCase,), {})
    with World(release, ["wuzhong"], settings=["backend.guest_disks = false"], clock="2026-05-04T12:00Z") as world:
        try:
            Path(world.folder, "s3").mkdir()
            world.environment["BUCKETS"] = start_s3(cleanups, Path(world.folder, "s3"))
            world.sites["wuzhong"].write_policy('[network]\notherwise = "host"\n[reach]\nusers = ["*"]\n')
            start_as_platform(world, "wuzhong")
            for commands in (COMPANY, MACHINE, SERVICE, LINK, HISTORY):
                run(world, HELPERS + commands)
        finally:
            cleanups.doClassCleanups()
        world.sites["wuzhong"].stop()
        never_expire(f"{world.folder}/wuzhong/state/platform.db")
        write_folders(world, ["wuzhong", "reeds"])


if __name__ == "__main__":
    main(sys.argv[1])
