"""The command's habits: questions and bare nouns at a terminal, periods, JSON, and what it says of keys and data sets."""
import json
import os
import pty
import select
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from paying_sites import answer, charge_of, charges, must
from sites import DEADLINE_S, PROGRAMS, UnixConnection, wait_until
from strangers import Strangers, all_connected, line_of

QUESTION = "Go on? [y/N]"


def at_terminal(site, *words, typed="", language="C", **streams):
    """Runs hansa on a pseudo-terminal, types once it asks, and returns the exit code and the screen."""
    keyboard, terminal = pty.openpty()
    variables = {**os.environ, "HANSA_SOCKET": f"{site.folder}/hansa.sock", "LC_ALL": language}
    with open(keyboard, "r+b", buffering=0) as screen:
        command = subprocess.Popen([f"{PROGRAMS}/hansa", *words], env=variables,
                                   **{"stdin": terminal, "stdout": terminal, "stderr": terminal, **streams})
        os.close(terminal)
        shown = b""
        try:
            while select.select([screen], [], [], DEADLINE_S)[0]:
                shown += screen.read(65536)
                if shown.endswith(b"[y/N] "):
                    screen.write(typed.encode())
        except OSError:  # the command has closed the terminal
            command.wait(DEADLINE_S)
        command.kill()
        return command.wait(), shown.decode()


class TwoMembers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.world = Strangers()
        cls.addClassCleanup(cls.world.close)
        pool = "name=cpu,nodes=1,cpus=2,memory_gb=4,price=3600"
        cls.home, cls.away = (cls.world.make(name, "--currency", "CNY", pool=pool) for name in ("home", "away"))
        cls.away.set("datasets", f'imagenet = "{cls.world.folder}"')
        for site in (cls.home, cls.away):
            site.start()
        cls.founded = answer(cls.away, "federation", "create", "east")
        cls.joined = answer(cls.home, "join", line_of(cls.away))
        all_connected(cls.home, cls.away)
        cls.home.sees(cls.away)

    def run_away(self):
        job = self.home.submit("--sites", "away", "--wrap", "sleep 0.1")
        self.home.wait_for(job, "COMPLETED")
        charge_of(self.home, job)
        return job


class Questions(TwoMembers):
    def make_token(self):
        return answer(self.home, "token", "create", "--user", "ana")["id"]

    def test_only_yes_agrees_and_every_other_answer_changes_nothing(self):
        token = self.make_token()
        for typed in ("\n", "n\n", "yes please\n", "\x04"):
            code, screen = at_terminal(self.home, "token", "revoke", token, typed=typed)
            self.assertEqual(code, 1, screen)
            self.assertRegex(screen, rf"(?s)revokes the token or key {token}.*can't be undone.*nothing was changed")
        self.assertIn("无法撤销", at_terminal(self.home, "token", "revoke", token, typed="\n", language="zh_CN.UTF-8")[1])
        self.assertIn(QUESTION, at_terminal(self.home, "token", "revoke", token, typed="\n", stdout=subprocess.DEVNULL)[1])
        self.assertIn(token, must(self.home, "token", "list"))
        self.assertEqual(at_terminal(self.home, "token", "revoke", token, typed=" Yes\n")[0], 0)
        self.assertNotIn(token, must(self.home, "token", "list"))

    def test_nothing_is_asked_with_yes_or_of_a_script(self):
        unseen = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
        for words, streams in ((["--yes"], {}), ([], {"stdin": subprocess.DEVNULL}), ([], unseen)):
            token = self.make_token()
            self.assertEqual(at_terminal(self.home, "token", "revoke", token, *words, **streams), (0, ""))
            self.assertNotIn(token, must(self.home, "token", "list"))

    def test_cancelling_asks_only_for_a_filter(self):
        jobs = [self.home.submit("--hold", "--name", "sweep", "--wrap", "true") for _ in range(3)]
        self.assertIn("3 jobs", at_terminal(self.home, "cancel", "--name", "sweep", typed="\n")[1])
        self.assertEqual(at_terminal(self.home, "cancel", jobs[0]), (0, ""))
        self.assertEqual(at_terminal(self.home, "cancel", jobs[1], "--yes"), (0, ""))
        self.assertEqual([self.home.state(job) for job in jobs], ["CANCELLED", "CANCELLED", "PENDING"])
        self.assertEqual(at_terminal(self.home, "cancel", "--name", "sweep", typed="y\n")[0], 0)
        self.assertEqual(self.home.state(jobs[2]), "CANCELLED")

    def test_bare_bill_closes_only_after_a_yes(self):
        self.run_away()
        self.assertIn("hansa bill list", at_terminal(self.away, "bill", typed="\n")[1])
        self.assertEqual(at_terminal(self.away, "bill", "--until", "now", typed="\n")[0], 1)
        self.assertEqual(answer(self.away, "bill", "list")["bills"], [])
        self.assertEqual(at_terminal(self.away, "bill", "--until", "now", typed="y\n")[0], 0)
        self.assertEqual(len(answer(self.away, "bill", "list")["bills"]), 1)

    def test_leave_says_when_it_takes_the_only_sponsor_out(self):
        for site, is_sponsor in ((self.away, True), (self.home, False)):
            code, screen = at_terminal(site, "leave", typed="\n")
            self.assertEqual((code, QUESTION in screen, "only sponsor" in screen), (1, True, is_sponsor), screen)
            self.assertEqual(answer(site, "sites", "--trust")["standing"], "member")

    def test_bare_nouns_list_for_a_person_and_stay_a_mistake_in_a_script(self):
        for noun, head in {"dataset": "imagenet", "workspace": "VERSION", "template": "TITLE", "token": "ROLE", "job": "JOBID",
                           "policy": "in force", "audit": "ACTOR", "site": "away", "federation": "east", "key": "KEY"}.items():
            code, screen = at_terminal(self.home, noun)
            self.assertEqual((code, head in screen), (0, True), screen)
            self.assertEqual(self.home.hansa(noun).returncode, 2, noun)


class Leaving(TwoMembers):
    def test_a_yes_leaves_and_json_has_the_new_standing(self):
        report = Path(self.world.folder, "left.json")
        with report.open("w") as file:
            self.assertEqual(at_terminal(self.home, "leave", "--json", typed="y\n", stdout=file)[0], 0)
        left = json.loads(report.read_text())
        self.assertNotEqual(left["standing"], "member")
        self.assertIn("left the federation", " ".join(left["text"]))
        refused = self.away.hansa("evict", "nobody", "--json")
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))


class Reports(TwoMembers):
    def listed(self, site, command, field, *period):
        return answer(site, *command.split(), *period)[field]

    def test_history_goes_by_the_end_of_jobs_and_limits_what_is_left(self):
        late = self.home.submit("--hold", "--name", "timed", "--wrap", "true")
        early = self.home.submit("--name", "timed", "--wrap", "true")
        self.home.wait_for(early, "COMPLETED")
        must(self.home, "cancel", late)
        border = self.home.job(late)["ended"]
        for period, job in ((["--since", border], late), (["--until", border], early)):
            self.assertEqual([each["id"] for each in self.listed(self.home, "history --name timed --limit 1", "jobs", *period)], [job])

    def test_charges_their_sums_guests_and_bills_keep_to_the_period(self):
        first, second = self.run_away(), self.run_away()
        border = charge_of(self.home, second)["written"]
        self.assertEqual([each["job"] for each in charges(self.home, "--since", border)], [second])
        self.assertEqual(charges(self.home, "--until", border)[-1]["job"], first)
        self.assertEqual([(each["runs"], each["amount"]) for each in self.listed(self.home, "usage", "usage", "--since", border)],
                         [(1, charge_of(self.home, second)["booked"])])
        for site in (self.home, self.away):
            self.assertEqual(self.listed(site, "usage", "usage", "--since", "1d"), self.listed(site, "usage", "usage"))
        guests = self.listed(self.away, "history --guests", "jobs")
        self.assertEqual(self.listed(self.away, "history --guests --limit 1", "jobs", "--until", guests[-1]["ended"]), guests[-2:-1])
        must(self.away, "bill", "close", "--until", "now")
        must(self.away, *"rental offer --to home --pool cpu --nodes 1 --from today --days 2 --price 1".split())
        self.addCleanup(must, self.away, "rental", "end", "away-r1")
        must(self.away, "budget", "create", "lab", "--members", "nobody")
        must(self.away, "budget", "add", "lab", "5", "--reference", "order 7")
        for command, field in {"bill list": "bills", "rental": "rentals", "budget show lab": "entries", "lending": "months",
                               "audit list": "lines", "usage": "usage", "history --guests": "jobs"}.items():
            self.assertTrue(self.listed(self.away, command, field, "--since", "yesterday", "--until", "2099-01"), command)
            self.assertFalse(self.listed(self.away, command, field, "--until", "2001-01"), command)
            self.assertFalse(self.listed(self.away, command, field, "--since", "2099-01"), command)
        self.assertIn("from_ms", answer(self.home, "capacity", "--since", "yesterday", "--until", border))

    def test_the_audit_log_is_split_at_a_moment_without_a_gap(self):
        must(self.home, "token", "create", "--user", "ana")
        lines = wait_until(lambda: self.listed(self.home, "audit list", "lines"), "the log has lines")
        before, after = (self.listed(self.home, "audit list", "lines", end, lines[-1]["at"]) for end in ("--until", "--since"))
        self.assertIn(lines[-1], after)
        self.assertEqual((before + after)[:len(lines)], lines)

    def test_verbs_that_report_in_sentences_have_json_too(self):
        folder = Path(self.world.folder)
        job = self.run_away()
        self.assertEqual((self.founded["name"], self.joined["name"]), ("east", "east"))
        self.assertEqual(answer(self.home, "fetch", job, str(folder / "results"))["folder"], str(folder / "results"))
        self.assertEqual(answer(self.home, "init", str(folder / "new"), "--site", "new")["site"], "new")
        backup = answer(self.home, "backup", str(folder / "backup"))
        self.assertEqual(backup["bytes"], (folder / "backup").stat().st_size)
        self.assertEqual(answer(self.home, "backup", "verify", backup["file"])["site"], "home")
        restored = answer(self.home, "restore", backup["file"], str(folder / "restored"))
        self.assertIn("Stop the original", " ".join(restored["text"]))
        self.assertTrue(answer(self.home, "audit", "verify")["valid"])
        self.assertEqual(answer(self.home, "voucher", "key", str(folder / "city"))["key"],
                         must(self.home, "voucher", "key", str(folder / "city")).strip())
        self.assertIn("away", [site["site"] for site in answer(self.home, "ban", "away")["sites"] if site["banned"]])
        must(self.home, "ban", "away", "--lift")
        all_connected(self.home, self.away)
        self.home.sees(self.away)
        again = answer(self.home, "rerun", job)["jobs"][0]["new_job"]
        self.home.wait_for(again, "COMPLETED")

    def test_verify_names_each_signature_whose_key_was_not_given(self):
        golden = Path(__file__).parents[2] / "golden"
        bill, claim = (str(golden / kind / "0.4.0.json") for kind in ("bills", "claims"))
        host, origin = (each["key"] for each in answer(self.home, "bill", "verify", bill)["signatures"])
        for keys, checked in (([], [False, False]), ([host], [True, False]), ([origin], [False, True]), ([origin, host], [True, True])):
            words = ["bill", "verify", bill, *(f"--key={key}" for key in keys)]
            said = must(self.home, *words)
            self.assertEqual([f"the signature of {site} was not checked" not in said for site in ("changshu", "kunshan")], checked)
            self.assertEqual([each["checked"] for each in answer(self.home, *words)["signatures"]], checked)
        city = "--city=f293b25bf2065f7cd1e4204726915d816fae561733f2d59bb2d2cac68e55b070"
        self.assertIn("the signature of changshu was not checked", must(self.home, "voucher", "verify", claim, city))
        verdict = answer(self.home, "voucher", "verify", claim, city, "--host", host, "--bill", bill)
        self.assertNotIn("not checked", " ".join(verdict["text"]))
        self.assertTrue(verdict["claims"][0]["bills"][0]["signature"]["checked"])

    def test_a_data_set_that_no_site_has_is_named_and_the_job_is_still_taken(self):
        typo = self.home.hansa("submit", "--hold", "--parsable", "--dataset", "imagnet", "--dataset", "imagenet", "--wrap", "true")
        self.assertEqual(self.home.state(typo.stdout.strip()), "PENDING")
        self.assertIn("no known site has a data set imagnet,", typo.stderr)
        self.assertNotIn("imagenet", typo.stderr)
        sbatch = subprocess.run([f"{PROGRAMS}/hansa-sbatch", "--hold", "--dataset", "imagnet", "--wrap", "true"], check=True, text=True,
                                env={"HANSA_SOCKET": f"{self.home.folder}/hansa.sock"}, cwd=self.home.folder, capture_output=True)
        self.assertIn("no known site has a data set imagnet,", sbatch.stderr)
        self.assertIn("imagnet", self.home.hansa("submit", "--hold", "--dataset", "imagnet:require", "--wrap", "true").stderr)
        jobs = [{"script": "#!/bin/sh\n", "held": True, "placement": {"datasets": [{"name": name}]}} for name in ("cifar", "cifar", "imagenet")]
        api = UnixConnection(f"{self.home.folder}/hansa.sock")
        self.addCleanup(api.close)
        api.request("POST", "/v1/jobs", json.dumps({"jobs": jobs}), {"Content-Type": "application/json"})
        said = json.load(api.getresponse())
        self.assertEqual([(each["code"], each["values"]) for each in said.get("host_warnings", [])],
                         [("dataset_unknown", {"dataset": "cifar"})], said)


if __name__ == "__main__":
    unittest.main()
