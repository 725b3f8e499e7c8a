#!/usr/bin/env python3
"""A site's start and its answers about money, with one charge and with a million.

One real charge is copied within the journal: for 100 users at 10 hosts over 12 months.
"""
import argparse
import contextlib
import json
import sqlite3
import statistics
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/support"))
from sites import Federation  # noqa: E402

SUMS = 12_000
COUNTING = "WITH RECURSIVE numbers(n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM numbers WHERE n + 1 < ?1) "


def copy_charge(site, count):
    with contextlib.closing(sqlite3.connect(f"{site.folder}/state/journal.db")) as journal, journal:
        journal.execute(COUNTING + """INSERT INTO charge_sums SELECT n + 2, month - n / 1000, 'site' || (n / 100 % 10), origin,
            'user' || (n % 100), budget, pool, currency, booked * ?2, ?2, billed_seconds * ?2, billed_unit_hours * ?2,
            unit_hours * ?2, 0, 0, 0 FROM numbers, charge_sums WHERE id = 1""", (SUMS, count // SUMS))
        journal.execute(COUNTING + """INSERT INTO charges SELECT NULL, zeroblob(16), n, origin, n + 2, task, n % ?2 + 2, written,
            record FROM numbers, charges WHERE id = 1""", (count, SUMS))


def seconds(site, words):
    if words == "start":
        site.stop()
    began = time.perf_counter()
    if words == "start":
        site.launch()
        while site.hansa("queue").returncode != 0:
            assert site.process.poll() is None, site.log()
    else:
        site.hansa(*words.split()).check_returncode()
    return time.perf_counter() - began


def measure(site):
    return {words: statistics.median(seconds(site, words) for _ in range(5))
            for words in ("start", "usage", "usage --by month", "usage --user user7", "charges 1", "job 1", "capacity --since 365d")}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--charges", type=int, default=84 * SUMS)
    count = parser.parse_args().charges
    with Federation(home="name=cpu,nodes=1,cpus=1,memory_gb=1,price=3600").start() as sites:
        site = sites.home
        site.submit("--wait", "--wrap", "true")
        few = measure(site)
        site.stop()
        copy_charge(site, count)
        many = measure(site)
        runs = sum(row["runs"] for row in json.loads(site.hansa("usage", "--by", "month", "--json").stdout)["usage"])
    print(f"{'median of 5':<24}{'1 charge':>12}{runs:>12,}")
    for words, first in few.items():
        print(f"{words:<24}{first * 1000:>9.0f} ms{many[words] * 1000:>9.0f} ms")


if __name__ == "__main__":
    main()
