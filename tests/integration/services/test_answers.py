"""Real answers count as health, and a replica that has loaded its model is not given up lightly."""
import time
import unittest
from contextlib import closing

from service_sites import Load, ServiceSites, wait_until


class Answers(ServiceSites):
    pools = {**ServiceSites.pools, "small": "name=cpu,nodes=1,cpus=2,memory_gb=8,price=2"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana = cls.paying("Silk")

    def submit(self, person, name, *options, arguments=("1",)):
        return super().submit(person, name, "--sites", "taihu,kunshan", *options, arguments=arguments)

    def replicas(self, name, state="ready"):
        return {each["job"] for each in self.service(self.ana, name)["replicas"] if each["state"] == state}

    def mailed(self, text):
        wait_until(lambda: text in self.mails.read_text(encoding="utf-8"), f"a mail says: {text}")

    def test_a_replica_that_answers_only_errors_is_avoided_and_replaced_but_not_for_bad_requests(self):
        shop, careless = self.serving(self.ana, "card", "--replicas", "2"), self.customer(self.ana, "card")
        first = self.replicas("card")
        self.assertEqual({careless.ask("/slow?poison").status for _ in range(10)}, {500})
        self.assertEqual(shop.ask("/slow").status, 200)
        shop.ask("/break")
        with Load(shop.ask_slowly) as load:
            self.mailed("while other replicas answered them well")
        self.assertLess(len(load.failures), 15)
        self.assertEqual(len(first & {each["job"] for each in self.settled(self.ana, "card")["replicas"]}), 1)

    def test_an_update_that_answers_only_errors_does_not_replace_the_good_version(self):
        shop = self.serving(self.ana, "worse")
        good = self.replicas("worse")
        with Load(shop.ask_slowly) as load:
            wait_until(lambda: load.answers, "the service is in use")
            self.submit(self.ana, "worse", arguments=("broken",))
            wait_until(lambda: "so the old version serves them" in self.ana.hansa("services").stderr, "its user is told")
        self.assertLess(len(load.failures), 10)
        self.assertLessEqual(good, self.replicas("worse"))
        self.mailed("The new version of the service worse answers requests only with errors")
        self.home.stop()
        self.home.start()
        wait_until(lambda: self.replicas("worse") - good, "the new version is ready again")
        time.sleep(33)  # an update on trial takes over after 30 s without a request
        wait_until(lambda: good <= self.replicas("worse"), "the old version outlasts a restart")

    def test_the_old_version_of_a_quiet_service_comes_back_if_the_update_refuses_its_first_requests(self):
        shop = self.serving(self.ana, "quiet")
        good = self.replicas("quiet")
        self.submit(self.ana, "quiet", arguments=("moved",))
        wait_until(lambda: (ready := self.replicas("quiet")) and not ready & good, "the update has taken over")
        wait_until(lambda: shop.ask("/slow").status == 200, "the old version answers again")

    def test_a_request_that_its_client_gives_up_after_a_long_silence_is_an_error(self):
        shop = self.serving(self.ana, "hangs")
        with closing(shop.begin("/hold")):
            time.sleep(6)
        wait_until(lambda: self.service(self.ana, "hangs")["errors"] == 1, "it is counted")

    def test_a_server_that_takes_only_a_local_name_serves_its_customers(self):
        self.submit(self.ana, "local", arguments=("local",))
        self.settled(self.ana, "local")
        headers = self.customer(self.ana, "local").ask(Host="compute.example.org").value["headers"]
        self.assertEqual((headers["Host"], headers["X-Forwarded-Host"]), ("localhost", "compute.example.org"))

    def test_a_server_that_is_never_ready_is_reported_after_its_first_start(self):
        self.submit(self.ana, "slow", "--start-timeout", "2s", arguments=("1", "/absent"))
        self.mailed("_1 of the service slow failed: it was not ready after")
        self.assertIn("--start-timeout", self.ana.hansa("services").stderr)

    def test_on_full_machines_an_update_replaces_one_replica_after_the_other(self):
        shop = self.serving(self.ana, "full", "--replicas", "2", "--sites", "small")
        with Load(shop.ask_slowly, threads=1) as load:
            self.submit(self.ana, "full", "--sites", "small", arguments=("2",))
            wait_until(lambda: self.service(self.ana, "full")["is_updating"], "the update has begun")
            self.settled(self.ana, "full")
        self.assertEqual((load.failures, {shop.ask().value["version"] for _ in range(4)}), ([], {"2"}))

    def test_a_replica_whose_host_was_unheard_serves_again(self):
        self.serving(self.ana, "unheard")
        replica, = self.service(self.ana, "unheard")["replicas"]
        host = self.sites.sites[replica["site"]]
        host.kill()
        wait_until(lambda: self.replicas("unheard") - {replica["job"]}, "it has a successor")
        time.sleep(1)  # in which the supervisor would retire it
        self.home.sees(host.start())
        wait_until(lambda: [each["job"] for each in self.settled(self.ana, "unheard")["replicas"]] == [replica["job"]], "it stays")


if __name__ == "__main__":
    unittest.main()
