"""A service stays up through renewals, updates, reclaims, lost hosts and restarts."""
import http.client
import unittest

from service_sites import Load, ServiceSites, wait_until


class Lasting(ServiceSites):
    @classmethod
    def configure(cls):
        super().configure()
        cls.lend(cls.sites.taihu)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana = cls.paying("Silk")

    def jobs(self, name, state="ready"):
        return {each["job"] for each in self.service(self.ana, name)["replicas"] if each["state"] == state}

    def bring_back(self, host):
        """A restarted host bids only when all its peers have answered it (H54), which may be seconds after home sees it."""
        self.home.sees(host.start())
        wait_until(lambda: '"offers":true' in self.ana.hansa("quote", "--json", "--sites", host.name, "--wrap", "true").stdout,
                   f"{host.name} bids again")

    def test_a_renewal_loses_no_request(self):
        shop = self.serving(self.ana, "renewed", "--replicas", "2", "--time", "90s", "--lease", "40s")  # which is renewed every 5 s
        first = self.jobs("renewed")
        with Load(shop.ask_slowly) as load:
            wait_until(lambda: not first & self.jobs("renewed"), "both have successors")
        self.assertEqual(load.failures, [])
        self.assertEqual({each["site"] for each in self.settled(self.ana, "renewed")["replicas"]}, {"taihu", "kunshan"})

    def test_a_broken_update_leaves_the_old_version_and_a_good_one_loses_no_request(self):
        shop = self.serving(self.ana, "updated", "--replicas", "2")
        first = self.jobs("updated")
        with Load(shop.ask_slowly) as load:
            self.ana.hansa("submit", "--serve", "updated", "--wrap", "echo '~no such model'; exit 3", check=True)
            wait_until(lambda: "> ~no such model" in self.mails.read_text(encoding="utf-8"), "the log is mailed")
            wait_until(lambda: "replicas in a row failed" in self.ana.hansa("services").stderr, "it starts more slowly")
            self.assertEqual(self.jobs("updated"), first)
            self.assertIn("this updates the service", self.submit(self.ana, "updated", arguments=("2",)).stderr)
            service = self.settled(self.ana, "updated")
        self.assertEqual((service["problems"], service["replicas_wanted"]), ([], 2))
        self.assertEqual((load.failures, shop.ask().value["version"]), ([], "2"))

    def test_the_old_version_returns_when_a_finished_update_is_cancelled_or_crashes(self):
        shop = self.serving(self.ana, "undone")
        self.submit(self.ana, "undone", arguments=("2",))
        self.ana.hansa("cancel", self.settled(self.ana, "undone")["job"], check=True)
        wait_until(lambda: shop.ask().value.get("version") == "1", "the cancel has brought the old version back")
        self.ana.hansa("submit", "--serve", "undone", "--exclude", "wujiang", "--input", "server.py", "--wrap",
                       f"python3 server.py 3 & {self.sites.until_released('crash')}; exit 1", cwd=self.sites.folder, check=True)
        self.settled(self.ana, "undone")
        self.assertEqual(shop.ask().value["version"], "3")
        self.sites.release("crash")
        wait_until(lambda: any(each["is_of_older_version"] and each["state"] == "ready"
                               for each in self.service(self.ana, "undone")["replicas"]), "the old version serves again")

    def test_replicas_share_the_only_site_that_they_can_pay(self):
        for person, limit in ((self.ana, ("--max-cost", "13")), (self.paying("Thrifty", 30), ("--prefer", "cheapest"))):
            self.submit(person, "thrifty", "--replicas", "2", *limit)
            self.assertEqual({each["site"] for each in self.settled(person, "thrifty")["replicas"]}, {"taihu"})

    def test_a_company_is_told_when_the_operator_stops_its_service(self):
        self.submit(self.ana, "banned")
        self.home.hansa("cancel", "--reason", "abuse", self.settled(self.ana, "banned")["job"], check=True)
        wait_until(lambda: "banned: cancelled by the operator of wujiang: abuse" in self.mails.read_text(encoding="utf-8"), "a mail")

    def test_replicas_leave_a_site_at_which_they_fail(self):
        self.ana.hansa("submit", "--serve", "picky", "--replicas", "2", "--sites", "taihu,kunshan", "--wrap",
                       '[ $HANSA_SITE = kunshan ] && exec python3 -m http.server $HANSA_PORT_API', check=True)
        self.addCleanup(self.ana.hansa, "services", "stop", "picky")
        replicas = self.settled(self.ana, "picky")["replicas"]
        self.assertEqual({each["site"] for each in replicas}, {"kunshan"})
        self.assertLessEqual(int(replicas[-1]["job"].split("_")[1]), 4)

    def test_a_reclaim_loses_no_request(self):
        shop = self.serving(self.ana, "lent", "--reclaimable", "--prefer", "cheapest")
        first = self.jobs("lent")
        self.assertEqual(shop.ask().value["site"], "taihu",
                         f"{self.home.hansa('why', *first).stdout}\n{self.home.log()[-3000:]}\n{self.sites.taihu.log()[-3000:]}")
        with Load(shop.ask_slowly) as load:
            self.sites.taihu.hansa("reclaim", "cpu", check=True)
            self.addCleanup(self.sites.taihu.hansa, "reclaim", "--end", "cpu")
            wait_until(lambda: self.jobs("lent", "ending") == first, "its successor is ready")
        self.assertEqual((load.failures, shop.ask().value["site"]), ([], "kunshan"))

    def test_a_killed_host_fails_only_the_requests_that_it_had(self):
        shop = self.serving(self.ana, "killed", "--replicas", "2")
        streams = [shop.begin("/events").getresponse() for _ in range(2)]
        by_site = {each.readline().decode().split()[1]: each for each in streams}
        self.sites.taihu.kill()
        self.addCleanup(self.bring_back, self.sites.taihu)
        self.assertRaises(http.client.IncompleteRead, by_site["taihu"].read)
        self.assertEqual({shop.ask().value["site"] for _ in range(4)}, {"kunshan"})
        shop.ask("/release")
        self.assertEqual(by_site["kunshan"].read(), b"\n")

    def test_address_keys_and_replicas_outlast_the_daemon_and_a_resize(self):
        shop = self.serving(self.ana, "kept")
        first = self.jobs("kept")
        self.ana.hansa("services", "resize", "kept", "2", check=True)
        self.settled(self.ana, "kept")
        both = self.jobs("kept")
        self.home.kill()
        self.home.start()
        self.settled(self.ana, "kept")
        self.assertEqual((self.jobs("kept"), shop.ask().status), (both, 200))
        self.ana.hansa("services", "resize", "kept", "1", check=True)
        self.settled(self.ana, "kept")
        self.assertEqual(self.jobs("kept"), first)
        self.ana.hansa("services", "stop", "kept", check=True)
        self.assertEqual(self.ana.json(f"/v1/jobs/{first.pop()}?wait=60")["state"], "CANCELLED")
        wait_until(lambda: shop.ask().value["error"]["code"] == "service_closed", "the address is closed")

    def test_a_company_sees_the_cost_of_a_day_and_is_warned_before_its_money_ends(self):
        bo = self.paying("Poor", 30)
        self.assertIn("a day of all replicas costs about 12.00 CNY", self.submit(bo, "dear", "--prefer", "cheapest").stderr)
        wait_until(lambda: "The budget of the service dear" in self.mails.read_text(encoding="utf-8"), "the company is warned")
        self.assertIn("less than three days", bo.hansa("services").stderr)

    def test_a_service_without_money_says_so_and_returns_after_a_top_up(self):
        cho = self.paying("Broke", "0.0015")
        self.submit(cho, "unpaid", "--sites", "taihu", "--time", "10s", "--max-cost", "0.0015")
        wait_until(lambda: "The service unpaid has stopped" in self.mails.read_text(encoding="utf-8"), "the company is told")
        self.assertIn("can't pay for the term", cho.hansa("services").stderr)
        self.operator.json(f"/v1/organisations/{cho.org}/top-ups", {"amount": "10", "reference": "again"})
        wait_until(lambda: self.service(cho, "unpaid")["replicas_ready"], "it is back, since --max-cost limits each term")

    def test_a_replica_that_no_site_takes_points_to_the_reason(self):
        self.submit(self.ana, "apart", "--sites", "kunshan")
        job = self.settled(self.ana, "apart")["replicas"][0]["job"]
        self.sites.kunshan.hansa("drain", check=True)
        self.addCleanup(self.sites.kunshan.hansa, "resume")
        self.ana.hansa("cancel", job, check=True)
        wait_until(lambda: "hansa why" in self.ana.hansa("services").stderr, "its user is told")


if __name__ == "__main__":
    unittest.main()
