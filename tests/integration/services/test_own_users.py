"""Services of a site's own users, at a site that is no platform, and what becomes of them when that site is lost."""
import json
import os
import shutil
import signal
import sys
import unittest
from pathlib import Path

from service_sites import SERVER, Customer, wait_until
from paying_sites import answer, must
from sites import Federation, free_port_pair

sys.path.append(str(Path(__file__).resolve().parents[3] / "src/python"))
import hansa  # noqa: E402

POOL = "name=cpu,nodes=1,cpus=8,memory_gb=16"


class OwnUsers(unittest.TestCase):
    def setUp(self):
        self.sites = self.enterContext(Federation(home=POOL, away=POOL, third=POOL))
        self.home, self.away, self.port = self.sites.home, self.sites.away, free_port_pair()
        self.home.set("", f'http = "127.0.0.1:{self.port}"')
        self.home.set("platform", 'url = "https://compute.example.org"')
        self.away.write_policy('[reach]\nusers = ["*"]\n')
        self.script = Path(self.sites.folder, "server.py")
        self.script.write_text(SERVER, encoding="utf-8")
        self.sites.start()

    def start(self, name, *options):
        must(self.home, "submit", "--serve", name, "--sites", "away", *options, str(self.script), "1")
        self.ready(name, 1)

    def services(self):
        return {each["name"]: each for each in answer(self.home, "services")["services"]}

    def ready(self, name, count):
        """The jobs of its replicas."""
        try:
            wait_until(lambda: self.services()[name]["replicas_ready"] == count, f"{name} has {count} replicas")
        except AssertionError as error:
            self.fail(f"{error}\n{must(self.home, 'services', 'show', name)}{must(self.home, 'queue')}")
        return [each["job"] for each in self.services()[name]["replicas"]]

    def customer(self, name):
        made = answer(self.home, "token", "create", "--service", name)
        shop = Customer(made["address"].replace("https://compute.example.org", f"http://127.0.0.1:{self.port}"), made["key"])
        shop.key_id = made["id"]
        return shop

    def test_python_starts_a_service_whose_key_is_its_users_alone(self):
        site = hansa.Site(socket=f"{self.home.folder}/hansa.sock")
        site.submit(["python3", "-c", SERVER, "1"], serve="chat", replicas=2, sites="away")
        self.ready("chat", 2)
        shop = self.customer("chat")
        self.assertEqual(shop.ask(Host="compute.example.org").value["site"], "away")
        other = Customer(f"http://127.0.0.1:{self.port}/v1", must(self.home, "token", "create", "--user", "other").strip())
        self.assertEqual((other.ask("/services").value, other.ask("/service-keys").value), ({"services": []}, {"keys": []}))
        self.assertEqual(other.ask("/service-keys", json.dumps({"service": "chat"})).status, 404)

    def test_a_cancel_of_the_waiting_jobs_leaves_no_replica_running(self):
        self.start("chat")
        job, = self.ready("chat", 1)
        self.assertIn("hansa services show chat", must(self.home, "why", "1"))
        must(self.home, "cancel", "--state", "PENDING")
        self.home.wait_for(job, "CANCELLED")

    def test_a_site_without_an_http_address_names_the_setting(self):
        self.assertIn("sets http in hansad.toml", self.away.hansa("submit", "--serve", "chat", "--wrap", "true").stderr)

    def test_a_replica_ends_with_its_lease_when_its_origin_is_gone(self):
        self.start("chat", "--lease", "20s")
        job, = self.ready("chat", 1)
        self.home.kill()
        wait_until(lambda: "lease" in self.away.hansa("job", job).stdout and self.away.job(job)["ended"], "the replica ends")
        self.home.start()
        shop = self.customer("chat")
        wait_until(lambda: shop.ask().status == 200, "the service is back")

    def test_a_restore_keeps_replicas_and_keys_and_ends_what_was_revoked_stopped_or_newer_than_the_backup(self):
        self.start("chat")
        self.start("dear")
        kept, revoked = self.customer("chat"), self.customer("chat")
        self.home.set("backup", f'folder = "{self.sites.folder}/backups"')
        self.home.process.send_signal(signal.SIGHUP)
        wait_until(lambda: "event=backup_made" in self.home.log(), "a backup is made")
        must(self.home, "token", "revoke", revoked.key_id)
        must(self.home, "services", "stop", "dear")
        must(self.home, "cancel", *self.ready("chat", 1))
        wait_until(lambda: self.ready("chat", 1) == ["home-1_2"], "a second replica replaces the first")
        self.start("late")
        late, = self.ready("late", 1)
        wait_until(lambda: "RUNNING" in self.sites.third.hansa("job", late).stdout, "a peer has the last record")
        self.home.kill()
        shutil.rmtree(self.home.folder)
        self.home.folder += "-restored"
        must(self.away, "restore", os.path.join(self.sites.folder, "backups"), self.home.folder)
        self.home.start()
        wait_until(lambda: kept.ask().status == 200, "the service answers again")
        self.assertEqual((self.ready("chat", 1), revoked.ask().status, list(self.services())), (["home-1_2"], 401, ["chat"]))
        self.home.wait_for(late, "CANCELLED")


if __name__ == "__main__":
    unittest.main()
