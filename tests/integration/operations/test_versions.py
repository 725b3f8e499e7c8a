"""Two protocol versions side by side: an operator upgrades one site after the other while jobs go both ways.

The older site is today's daemon, held back by link.protocol_max. HANSA_RELEASED_PROGRAMS makes it a real older one."""
import re
import subprocess
import unittest

import support  # noqa: F401
from paying_sites import ME, answer, charge_of, must, set_policy
from person import Person
from sites import DEADLINE_S, PROGRAMS, RELEASED_PROGRAMS, Federation, free_port_pair, wait_until
from restored_site import RestoredSite

POOL = "name=cpu,nodes=2,cpus=4,memory_gb=8,price=3600"
RELEASE = subprocess.check_output([f"{RELEASED_PROGRAMS}/hansad", "--version"], text=True).split()[1]
IS_BEFORE_0_3 = RELEASE.startswith("0.2.")  # it keeps no charges, and returns only a part of a folder's changes


def spoken(site, peer):
    """The protocol versions that the site agreed on with the peer, in order."""
    return [int(number) for number in re.findall(rf"event=peer_greeted peer={peer.name} protocol=(\d+)", site.log())]


class Versions(unittest.TestCase):
    def setUp(self):
        self.federation = Federation(released=["old"], old=POOL, new=POOL, other=POOL)
        self.addCleanup(self.federation.close)
        self.old, self.new, self.other = (self.federation.sites[name] for name in ("old", "new", "other"))
        if IS_BEFORE_0_3:  # 0.2.0 has no backend.guest_folders
            self.old.set("datasets", f'witness = "{self.federation.witness}"')
        elif RELEASED_PROGRAMS != PROGRAMS:  # a guest in a sandbox can't write to a data set
            self.old.set("backend", f"guest_folders = ['{self.federation.witness}']")
        self.old.set("link", "protocol_max = 1")
        self.new.set("billing", 'currency = "CNY"')
        self.federation.start()

    @staticmethod
    def speak_up_to(site, version):
        with open(site.config, encoding="utf-8") as file:
            text = file.read()
        with open(site.config, "w", encoding="utf-8") as file:
            file.write(re.sub(r"(?m)^protocol_max = \d+$", f"protocol_max = {version}", text))

    def moves(self, origin, host, mark):
        """A job of `origin` runs at `host`, once, and its output is read at home."""
        job = origin.submit("--sites", host.name, "--wrap", self.federation.witnessed(mark, "echo $HANSA_SITE"))
        self.assertEqual(origin.hansa("wait", job).returncode, 0)
        self.assertEqual(origin.job(job)["host"], host.name)
        self.assertEqual(origin.hansa("logs", job).stdout.strip(), host.name)
        self.assertEqual(self.federation.starts_of(mark), 1)

    def fails(self, origin, host):
        """The origin knows why its job failed at `host`, whichever of them is older."""
        job = origin.submit("--sites", host.name, "--wrap", "exit 3")
        origin.wait_for(job, "FAILED")
        wait_until(lambda: origin.job(job)["reason"] == "exit code 3", "the origin says why")
        if origin is self.new:
            self.assertEqual(origin.job(job)["reason_values"], {"code": 3})

    def upgrade(self, version, programs):
        """The old site starts again with these, while a job of each site runs at the other."""
        greetings = len(spoken(self.new, self.old))
        away, guest, upgraded = (f"{word}-{greetings}" for word in ("away", "guest", "upgraded"))
        meanwhile = self.federation.until_released(upgraded)
        jobs = {origin: origin.submit("--sites", host.name, "--wrap", self.federation.witnessed(mark, meanwhile))
                for origin, host, mark in ((self.old, self.new, away), (self.new, self.old, guest))}
        for origin, job in jobs.items():
            origin.wait_for(job, "RUNNING")
        self.old.kill()
        self.speak_up_to(self.old, version)
        self.old.programs = programs
        self.old.start()
        self.old.sees(self.new, self.other)
        wait_until(lambda: spoken(self.new, self.old)[greetings:][-1:] == [version], "they agree on the new version")
        self.assertEqual(spoken(self.old, self.new)[-1], version)
        self.federation.release(upgraded)
        for origin, job in jobs.items():
            origin.wait_for(job, "COMPLETED")
        self.assertEqual((self.federation.starts_of(away), self.federation.starts_of(guest)), (1, 1))
        self.moves(self.old, self.new, f"{upgraded}-to-new")
        self.moves(self.new, self.old, f"new-to-{upgraded}")
        self.fails(self.old, self.new)
        self.fails(self.new, self.old)

    def test_a_job_that_may_continue_at_a_release_before_0_5_is_warned_and_keeps_its_named_results(self):
        self.upgrade(3, RELEASED_PROGRAMS)
        script = "[ -e state/a ] && exec cp out last; echo 1 | tee out >state/a; echo saved; sleep 600"
        done = self.new.hansa("submit", "--parsable", "--sites", "old", "--checkpoint", "state", "--output", "out",
                              "--output", "last", "--wrap", script)
        self.assertEqual("older release (old)" in done.stderr, RELEASE < "0.5", done.stderr)
        job = done.stdout.strip()
        wait_until(lambda: "saved" in self.new.hansa("logs", job).stdout, "the first run has saved")
        subprocess.run([f"{PROGRAMS}/hansa-scontrol", "requeue", job], check=True,
                       env={"HANSA_SOCKET": f"{self.new.folder}/hansa.sock"})
        must(self.new, "wait", job)

    def test_a_job_is_entered_only_where_its_host_knows_streams(self):
        job = self.new.submit("--sites", "old", "--wrap", self.federation.until_released("entered"))
        self.new.wait_for(job, "RUNNING")
        done = self.new.hansa("shell", "-n", job, "echo inside")
        knows_streams = "ssh-config" in subprocess.check_output([f"{RELEASED_PROGRAMS}/hansa", "--help"], text=True)
        self.assertIn("inside" if knows_streams else "older release", done.stdout + done.stderr)
        self.federation.release("entered")
        self.new.wait_for(job, "COMPLETED")

    @unittest.skipIf(RELEASE < "0.4", "it knows no streams")
    def test_a_replica_of_a_service_runs_at_an_older_host(self):
        self.new.stop()
        self.new.set("", f'http = "127.0.0.1:{free_port_pair()}"')
        self.new.start()
        self.old.write_policy('[reach]\nusers = ["*"]\n')
        self.upgrade(3, RELEASED_PROGRAMS)
        must(self.new, "submit", "--serve", "chat", "--sites", "old", "--wrap", "exec python3 -m http.server $HANSA_PORT_API")
        wait_until(lambda: answer(self.new, "services")["services"][0]["replicas_ready"], "the replica is ready")
        key = answer(self.new, "token", "create", "--service", "chat")
        listing = subprocess.check_output(["curl", "-fs", "--noproxy", "*", "-H", f"X-Api-Key: {key['key']}", key["address"]], text=True)
        self.assertIn("Directory listing", listing)
        must(self.new, "services", "stop", "chat")

    @unittest.skipIf(RELEASE >= "0.5", "it tells a copy that the original lives")
    def test_a_copy_beside_its_living_original_stops_although_one_of_its_two_peers_is_older(self):
        self.upgrade(3, RELEASED_PROGRAMS)
        backup = f"{self.federation.folder}/backup"
        must(self.new, "backup", backup)
        copy = RestoredSite(self.federation.folder, self.new, backup)
        self.addCleanup(copy.kill)
        copy.start()
        self.assertEqual(copy.process.wait(2 * DEADLINE_S), 78)
        self.moves(self.new, self.old, "from-the-original")

    def test_a_folder_goes_to_a_release_before_0_3_only_by_name_and_with_a_warning(self):
        person = Person(self.new)
        self.assertEqual("name it with --sites" in person.run("hansa submit -H --in-place -x new,other -- true").stderr, IS_BEFORE_0_3)
        job = person.sbatch("true", "--wait --sites old")
        self.assertEqual("warning: old runs an older release" in person.shell(f"hansa job {job}"), IS_BEFORE_0_3)

    def test_a_lender_runs_an_older_sites_job_firm_and_a_reclaimed_job_goes_on_there_at_the_full_price(self):
        set_policy(self.other, '[[lend]]\nprice_factor = 0.25\nleast_run = "0s"\n')
        firm = self.old.submit("--sites", "other", "--wrap", self.federation.until_released("firm"))
        script = "cat state/at && exit; trap 'echo saved >state/at; exit' TERM; echo training; sleep 600 & wait"
        lent = self.new.submit("--sites", "other,old", "--prefer", "cheapest", "--reclaimable", "--checkpoint", "state",
                               "--wrap", script)
        self.old.wait_for(firm, "RUNNING")
        wait_until(lambda: "training" in self.new.hansa("logs", lent).stdout, "it trains")
        self.assertEqual(answer(self.other, "reclaim", "cpu")["runs"], 1)
        self.new.wait_for(lent, "COMPLETED")
        self.assertIn("saved", must(self.new, "logs", lent))
        wait_until(lambda: len(answer(self.new, "charges", lent)["charges"]) == 2, "both runs are charged")
        self.assertEqual({row["host"]: (row["unit_price"], row["fault"]) for row in answer(self.new, "charges", lent)["charges"]},
                         {"other": ("900.00", ""), "old": ("3600.00", "")})
        self.federation.release("firm")
        self.old.wait_for(firm, "COMPLETED")
        self.assertEqual(charge_of(self.other, firm)["unit_price"], "3600.00")

    def test_results_come_home_whichever_side_is_older(self):
        for origin, host in ((self.new, self.old), (self.old, self.new)):
            person = Person(origin)
            person.shell("echo 1 | tee same changed deleted; chmod 666 same")
            script = "echo 2 >>changed; rm deleted; echo 3 >made; ln made linked; echo 4 >~/kept"
            person.sbatch(script, f"--wait --sites {host.name}")
            self.assertEqual(person.shell("cat changed made linked; stat -c %a same").split(),
                             ["1", "2", "3", "3", "666"])
            self.assertEqual((person.folder / "deleted").exists(), IS_BEFORE_0_3)

    def test_old_and_new_hand_jobs_to_each_other_while_one_is_upgraded(self):
        for pair in ((self.old, self.new), (self.new, self.old), (self.old, self.other)):
            wait_until(lambda: spoken(*pair), "they greet")
            self.assertEqual(set(spoken(*pair)), {1})
        wait_until(lambda: spoken(self.new, self.other), "the new ones greet")
        self.assertEqual(set(spoken(self.new, self.other)), {3})
        self.moves(self.old, self.new, "old-to-new")
        self.moves(self.new, self.old, "new-to-old")
        self.moves(self.new, self.other, "new-to-new")

        self.upgrade(2, RELEASED_PROGRAMS)  # as release 0.1.0 speaks
        self.upgrade(3, RELEASED_PROGRAMS)  # as releases 0.2.0 to 0.4.0 speak
        if RELEASED_PROGRAMS != PROGRAMS:
            self.upgrade(3, PROGRAMS)

    @unittest.skipIf(RELEASE < "0.5", "its journal has an older format")
    def test_an_upgraded_site_goes_back_with_its_jobs_and_its_history(self):
        self.upgrade(3, PROGRAMS)
        job = self.old.submit("--wait", "--sites", "new", "--wrap", "echo kept")
        must(self.old, "drain", "--wait")
        self.old.stop()
        self.old.programs = RELEASED_PROGRAMS
        self.old.start().sees(self.new, self.other)
        must(self.old, "resume")
        self.assertEqual(must(self.old, "logs", job).strip(), "kept")
        self.assertIn("from_ms", answer(self.old, "capacity", "--since", "1h"))
        self.moves(self.old, self.new, "back-to-new")
        self.moves(self.new, self.old, "new-to-back")

    def test_runs_at_and_for_an_older_site_are_charged_and_billed(self):
        must(self.new, "budget", "create", "lab", "--members", ME, "--monthly", "1000")
        for origin, host in ((self.old, self.new), (self.new, self.old)):
            job = origin.submit("--sites", host.name, "--wrap", "sleep 0.1")
            elapsed_s = origin.wait_for(job, "COMPLETED")["outcome"]["elapsed_s"]
            charge = charge_of(self.new, job)
            self.assertAlmostEqual(float(charge["amount"]), elapsed_s, places=5)
            self.assertEqual(charge["currency"], "CNY")
        budget = answer(self.new, "budget", "show", "lab")
        self.assertEqual((budget["charged"], budget["set_aside"]), (charge["amount"], "0.00"))
        bills = answer(self.new, "bill", "--until", "now")["bills"]
        self.assertEqual([bill["one_sided"] for bill in bills], [True, True] if IS_BEFORE_0_3 else [False])
        for bill in bills:
            must(self.new, "bill", "sign", bill["id"])
            must(self.new, "bill", "verify", "-", input=must(self.new, "bill", "export", bill["id"]))

    def test_an_older_host_takes_jobs_with_wishes_and_keeps_within_their_max_cost(self):
        wishes = ("--sites", "old", "--prefer", "greenest", "--deadline", "1h", "--speed", "h800=2", "--max-cost", "300.05")
        job = self.new.submit(*wishes, "--array", "1-2", "--wrap", "sleep 0.1")
        self.assertLess(float(charge_of(self.new, job)["booked"]), 300)
        wait_until(lambda: self.new.job(f"{job}_2")["reason_code"] == "max_cost", "the second task waits")

    def test_a_version_that_is_not_known_is_refused_in_words(self):
        self.old.stop()
        self.speak_up_to(self.old, 9)
        self.old.launch()
        self.assertNotEqual(self.old.process.wait(timeout=DEADLINE_S), 0)
        self.assertIn("link.protocol_max", self.old.log())


if __name__ == "__main__":
    unittest.main(verbosity=2)
