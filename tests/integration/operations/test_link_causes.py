"""A link that fails names its cause in the status, the log and `hansa site check`, and the advice works."""
import json
import os
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from clocks import with_clock_ahead
from restored_site import RestoredSite
from sites import wait_until
from strangers import Strangers, all_connected, connected, line_of, must, trust

DAY_S = 86_400


def problems(site):
    return json.loads(site.hansa("status", "--json").stdout)["problems"]


def is_well(site):
    return site.hansa("status").returncode == 0


def restart(site, clock_ahead_s=0):
    site.stop()
    site.inside = with_clock_ahead(clock_ahead_s) if clock_ahead_s else []
    site.start()


def rename(site, name):
    config = Path(site.config)
    config.write_text(re.sub(r'(?m)^site = ".*"', f'site = "{name}"', config.read_text(), count=1))
    site.name = name
    restart(site)


class LinkCauses(unittest.TestCase):
    def setUp(self):
        self.world = Strangers()
        self.addCleanup(self.world.close)
        self.wujiang = self.world.found("wujiang")
        self.taihu = self.world.join("taihu", self.wujiang, "--sponsor")
        all_connected(self.wujiang, self.taihu)

    def assert_told(self, site, other, step, words):
        """All three places have the same sentence, which contains these words."""
        wait_until(lambda: words in site.hansa("status").stdout, f"the status of {site.name} says '{words}'")
        check = site.hansa("site", "check", other)
        self.assertEqual(check.returncode, 1)
        self.assertTrue(check.stdout.startswith(f"{other}: {step}: "), check.stdout)
        cause = check.stdout.strip().removeprefix(f"{other}: {step}: ")
        self.assertIn(words, cause)
        self.assertTrue(any(cause in problem["text"] for problem in problems(site)), problems(site))
        wait_until(lambda: cause in site.log().replace('\\"', '"'), f"the log of {site.name} says '{cause}'")

    def assert_works(self, origin, host):
        origin.sees(host)
        wait_until(lambda: is_well(origin) and is_well(host), "both are well")
        must(origin, "site", "check", "--short", host.name)

    def test_a_stopped_daemon_is_logged_once(self):
        self.taihu.stop()
        self.assert_told(self.wujiang, "taihu", "route", "is refused: start the daemon of taihu")
        self.assertEqual(self.wujiang.log().count("is refused"), 1)
        self.taihu.start()
        self.assert_works(self.wujiang, self.taihu)

    def test_a_clock_behind_the_certificate(self):
        restart(self.taihu, -DAY_S)
        self.assert_told(self.taihu, "wujiang", "certificate", "the certificate of this site is not valid yet")
        self.assertFalse(is_well(self.taihu))
        self.assertEqual(trust(self.taihu)["standing"], "not valid yet")
        self.assert_told(self.wujiang, "taihu", "key", "taihu refuses the key of this site")
        restart(self.taihu)
        self.assert_works(self.wujiang, self.taihu)

    def test_a_member_that_changed_its_name(self):
        rename(self.taihu, "wuxi")
        self.assert_told(self.wujiang, "taihu", "name", "taihu now calls itself wuxi")
        self.assertNotIn("taihu", connected(self.wujiang))
        self.assert_told(self.taihu, "wujiang", "name", "its certificate has the name taihu")
        self.assertFalse(is_well(self.taihu))
        wait_until(lambda: "0 of 1 connected" in self.taihu.hansa("status").stdout, "it counts no link either")
        must(self.taihu, "leave")
        wait_until(lambda: self.taihu.hansa("join", line_of(self.wujiang)).returncode == 0, "it joins again")
        self.assert_works(self.wujiang, self.taihu)

    def test_a_renamed_host_does_not_leave_before_the_end_of_its_guest_is_home(self):
        job = self.wujiang.submit("--sites", "taihu", "--wrap", "sleep 600")
        self.wujiang.wait_for(job, "RUNNING")
        rename(self.taihu, "wuxi")
        self.wujiang.wait_for(job, "UNKNOWN")
        self.assertIn("CANCELLED when taihu answers", self.wujiang.hansa("cancel", job).stderr)
        must(self.taihu, "cancel", job)
        wait_until(lambda: "has not got its results" in self.taihu.hansa("leave").stderr, "the leave is refused")
        rename(self.taihu, "taihu")
        self.wujiang.wait_for(job, "CANCELLED")

    def test_a_site_that_a_sponsor_with_a_wrong_clock_admitted(self):
        restart(self.taihu, DAY_S)
        all_connected(self.wujiang, self.taihu)
        huqiu = self.world.join("huqiu", self.taihu, inside=with_clock_ahead(DAY_S))
        self.assert_told(huqiu, "wujiang", "certificate", "set the clocks of this site and of its sponsor taihu")
        self.assertFalse(is_well(huqiu))
        self.assert_told(self.wujiang, "huqiu", "certificate", "the certificate of huqiu is not valid yet")
        self.assert_told(self.wujiang, "taihu", "clock", "the clock of taihu is 24 hours ahead of")
        for site in self.taihu, huqiu:
            restart(site)
        must(huqiu, "leave")
        must(huqiu, "join", line_of(self.taihu))
        self.assert_works(self.wujiang, huqiu)
        wait_until(lambda: "not valid yet" not in self.wujiang.hansa("status").stdout, "the warning is gone")

    def test_a_restore_blames_no_firewall_and_cuts_off_no_site_that_joins_later(self):
        backup = os.path.join(self.world.folder, "taihu.backup")
        must(self.taihu, "backup", backup)
        restored = self.world.sites["restored"] = RestoredSite(self.world.folder, self.taihu, backup)
        self.taihu.kill()
        restored.start()
        self.assert_told(restored, "wujiang", "protocol", "as after every restore")
        self.assert_told(self.wujiang, "taihu", "protocol", "a restored or copied daemon speaks for taihu")
        wait_until(lambda: "works with no other site" in restored.hansa("status").stdout, "it is isolated")
        self.assertNotIn("firewall", restored.hansa("status").stdout)
        self.assert_works(self.wujiang, restored)
        huqiu = self.world.join("huqiu", restored)
        self.assert_works(huqiu, restored)
        self.assertNotIn("site=huqiu text=\"huqiu waits", restored.log())
        self.assertNotRegex(restored.log(), "peer_cut_off|no peer accepts")


if __name__ == "__main__":
    unittest.main(verbosity=2)
