"""Real daemons come back after a month, and from a backup whose transport key was retired."""
import re
import shutil
import unittest
from pathlib import Path

import support  # noqa: F401
from clocks import with_clock_ahead
from sites import wait_until
from strangers import Strangers, all_connected, line_of, must, standing, trust


def on_day(day, *sites):
    for site in sites:
        site.stop()
    for site in sites:
        site.inside = with_clock_ahead(day * 86400)
        site.start()


def view_of(site, name):
    return next(each for each in trust(site)["sites"] if each["site"] == name)


def runs(origin, host):
    origin.sees(host)
    origin.wait_for(origin.submit("--sites", host.name, "--wrap", "true"), "COMPLETED")


class Founded(unittest.TestCase):
    def setUp(self):
        self.world = Strangers()
        self.addCleanup(self.world.close)
        self.founder = self.world.found("wujiang")


class Absence(Founded):
    def join_on_day_58(self, *names):
        sites = [self.world.make(name) for name in names]
        on_day(58, self.founder, *sites)
        for site in sites:
            must(site, "join", line_of(self.founder))
        all_connected(self.founder, *sites)
        return sites

    def test_a_site_that_was_off_for_33_days_says_so_and_catches_up(self):
        late, = self.join_on_day_58("late")
        expires = view_of(late, "wujiang")["expires"]
        late.stop()
        on_day(61, self.founder)
        wait_until(lambda: view_of(self.founder, "wujiang")["expires"] != expires, "the founder is renewed")
        self.founder.stop()
        on_day(91, late)
        self.assertRegex(late.hansa("status").stdout, "(?s)not well.*look expired")
        on_day(91, self.founder)
        runs(late, self.founder)

    def test_a_majority_replaces_the_expired_sponsor_and_invites_it_back(self):
        taihu, kunshan = self.join_on_day_58("taihu", "kunshan")
        self.assertIn("only wujiang may admit", taihu.hansa("status").stdout)
        on_day(91, self.founder, taihu, kunshan)
        taihu.sees(kunshan)
        kunshan.sees(taihu)
        self.assertIn("no member may admit", taihu.hansa("status").stdout)
        self.assertIn("1 of 2 votes", kunshan.hansa("federation", "sponsor", "taihu").stdout)
        self.assertNotEqual(taihu.hansa("invite").returncode, 0)
        must(taihu, "federation", "sponsor", "taihu")
        wait_until(lambda: view_of(taihu, "taihu")["sponsors_within"] == "", "taihu may admit")
        self.assertEqual(standing(taihu, "wujiang"), "expired")
        must(self.founder, "leave")
        must(self.founder, "join", line_of(taihu))
        runs(self.founder, kunshan)


class KeysAndRestores(Founded):
    """Takes three minutes: ./dev long years."""

    def test_a_backup_with_a_retired_key_rejoins_a_peer_that_only_dials(self):
        hub, spoke = self.founder, self.world.join("spoke", self.founder, dials_out_only=True)
        runs(spoke, hub)
        key, backup = Path(hub.folder, "transport.key"), f"{hub.folder}.backup"
        known = {key.read_text()}
        must(hub, "backup", backup)
        must(hub, "key", "rotate")
        wait_until(lambda: hub.log().count("event=ready") == 2, "it has restarted")
        runs(hub, spoke)
        known.add(key.read_text())
        hub.kill()
        shutil.rmtree(hub.folder)
        must(hub, "restore", backup, hub.folder)
        hub.start()
        wait_until(lambda: hub.log().count("event=ready") == 2, "it has restarted with a fresh key")
        self.assertNotIn(key.read_text(), known)
        runs(hub, spoke)
        runs(spoke, hub)

    def test_a_restored_site_that_only_dials_is_told_how_to_stop_waiting_for_another(self):
        bank, lab = (self.world.join(name, self.founder, dials_out_only=True) for name in ("bank", "lab"))
        wait_until(lambda: standing(bank, lab.name) == "member", "it has heard of the other")
        job = bank.submit("--hold", "--wrap", "true")
        must(bank, "backup", f"{bank.folder}.backup")
        bank.kill()
        shutil.rmtree(bank.folder)
        must(bank, "restore", f"{bank.folder}.backup", bank.folder)
        must(bank.start(), "release", job)
        advice = wait_until(lambda: re.search("since the backup: hansa (.*)", bank.hansa("status").stdout), "it says so")
        must(bank, *advice[1].split())
        bank.wait_for(job, "COMPLETED")
        self.assertNotIn("restored", bank.hansa("status").stdout)

    def test_a_site_comes_back_after_all_others_have_rotated_their_keys(self):
        taihu, late = self.world.join("taihu", self.founder), self.world.join("late", self.founder)
        all_connected(self.founder, taihu, late)
        late.stop()
        for site in (self.founder, taihu):
            must(site, "key", "rotate")
            wait_until(lambda: site.log().count("event=ready") == 2, "it has restarted")
            all_connected(self.founder, taihu)
        late.start()
        runs(late, taihu)
        runs(self.founder, late)


if __name__ == "__main__":
    unittest.main(defaultTest="Absence")
