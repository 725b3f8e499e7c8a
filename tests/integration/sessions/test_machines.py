"""A development machine remembers its settings, keeps its files, and stops at the chosen time."""
import json
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from decimal import Decimal
from pathlib import Path

from fixtures import PROGRAMS, refusal, wait_until
from machine_sites import MachineSites


class Machines(MachineSites):
    def quote(self, person, **options):
        return person.json("/v1/machines/dev/start?test_only=1", {"options": options})

    def test_it_starts_again_with_another_card_or_none_at_any_owner_and_keeps_the_rest(self):
        ana = self.customer("Silk")
        Path(self.sites.folder, "scans").mkdir()
        Path(self.sites.folder, "scans/a").write_text("scan")
        ana.hansa("dataset", "add", "scans", f"{self.sites.folder}/scans", check=True)
        facts = "echo $HANSA_SITE $HANSA_GPUS $HANSA_CPUS $PWD $(cat /mark $HANSA_DATASET_SCANS/a ~/note)"
        first = self.started(ana, "create", "dev", "--gpu", "nvidia-a100", "-c", "2", "--image", "listed:python", "--dataset", "scans")
        self.assertEqual(self.inside(ana, first, f"echo kept >~/note; {facts}"), "taihu 1 2 /hansa-home in the imagescankept")
        self.assertIn("started already", ana.hansa("machine", "start", "dev").stderr)
        self.assertIn("end it first", ana.hansa("machine", "remove", "dev").stderr)
        second = self.started(ana, "start", "dev", "--gpu", "none", "--restart", "--sites", "kunshan")
        self.assertEqual(self.inside(ana, second, facts), "kunshan 0 1 /hansa-home in the imagescankept")
        ana.hansa("machine", "stop", "dev", check=True)
        self.when(ana, "stopped")
        self.assertRegex(ana.hansa("machine", "list", "-h").stdout, f"dev +stopped +- +listed:python +{second} ")
        self.assertEqual([each["path"] for each in ana.json("/v1/workspaces/dev/files")["files"]], ["hansa-data", "note"])
        self.assertEqual(ana.ask("/v1/workspaces/dev/content?path=note").body, b"kept\n")
        ben = ana.invite("Ben", "administrator")
        self.assertEqual(ben.json("/v1/machines"), {"machines": []})
        self.assertEqual(refusal(ben.ask("/v1/workspaces/dev/content?path=note")), (404, "workspace_not_found"))
        ana.hansa("machine", "remove", "dev", check=True)
        self.assertEqual((ana.json("/v1/machines")["machines"], ana.json("/v1/workspaces")["workspaces"]), ([], []))

    def test_a_link_to_a_data_set_holds_at_the_next_owner_and_in_a_job(self):
        ana = self.customer("Reed")
        Path(self.sites.folder, "reviews").mkdir()
        Path(self.sites.folder, "reviews/a").write_text("good ")
        ana.hansa("dataset", "add", "reviews", f"{self.sites.folder}/reviews", check=True)
        read = "cat ~/mine/a ~/hansa-data/reviews/a; touch ~/mine/new 2>/dev/null || echo $HANSA_SITE"
        first = self.started(ana, "create", "dev", "--dataset", "reviews", "--gpu", "nvidia-a100")
        self.assertEqual(self.inside(ana, first, f"ln -s $HANSA_DATASET_REVIEWS ~/mine; {read}"), "good good taihu")
        second = self.started(ana, "start", "dev", "--restart", "--gpu", "none", "--sites", "kunshan", "--image", "listed:python")
        self.assertEqual(self.inside(ana, second, read), "good good kunshan")
        job = ana.hansa("submit", "--parsable", "--workspace-copy", "dev", "--dataset", "reviews", "--gpus", "1",
                        "--time", "5m", "--wrap", read, check=True).stdout.strip()
        ana.hansa("wait", job)
        self.assertEqual(ana.hansa("logs", job).stdout, "good good taihu\n")

    def test_it_warns_and_stops_at_the_extended_time_also_after_a_restart_and_costs_no_more_than_shown(self):
        ana = self.customer("Tea")
        ana.ask("/v1/me/password", {"email": "ana@tea.example", "password": "green tea leaves 7"}, "PUT")
        job = self.started(ana, "create", "dev", "--gpu", "nvidia-a100", "--time", "10m")
        self.assertEqual(self.machine(ana)["job"]["time_limit_s"], 86400)
        self.assertIn("hansa:workspace-copies", self.machine(ana)["job"]["request"]["labels"], "no host of 0.4.0 takes it")
        self.assertIn("--restart", ana.hansa("machine", "extend", "dev", "24h").stderr)
        with ThreadPoolExecutor(6) as pool:
            answers = pool.map(lambda _: ana.hansa("machine", "extend", "dev", "10m", "--json").stdout, range(6))
        self.assertEqual(sorted(json.loads(each)["time_s"] for each in answers), list(range(1200, 4201, 600)))
        self.home.stop()
        self.home.start()
        wait_until(lambda: ana.hansa("shell", "-n", job, "true").returncode == 0, "the machine can be entered again")
        self.assertEqual(self.machine(ana)["time_s"], 4200)
        with subprocess.Popen([f"{PROGRAMS}/hansa", "shell", "-t", job, "echo open; exec sleep 600"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              env={"HANSA_URL": f"http://127.0.0.1:{self.port}", "HANSA_TOKEN": ana.token}, text=True) as terminal:
            terminal.stdout.readline()
            left_s = datetime.fromisoformat(self.machine(ana)["stops_at"]).timestamp() - time.time()
            time_s = 4200 - int(left_s) + 30
            ana.json("/v1/machines/dev/time", {"time_s": time_s})
            self.assertRegex(terminal.stdout.read(), "(?s)this machine stops in .*延长时间")
        stopped = self.when(ana, "stopped")
        self.assertEqual((stopped["job"]["state"], stopped["ran_out_of_time"]), ("CANCELLED", True))
        self.assertLess(self.cost_of(ana, job), Decimal("6.8") * (time_s + 60) / 3600)
        wait_until(lambda: f"The session {job} reaches the end of its time" in self.mails.read_text(), "the warning is mailed")

    def test_the_limit_leaves_four_fifths_of_the_balance_for_jobs(self):
        poor = self.customer("Rice", balance=170)
        limits = [self.quote(poor, gpu="nvidia-a100", time=span)["limit_s"] for span in ("1h", "7h")]
        self.assertEqual(limits, [5 * 3600, 7 * 3600])
        self.assertEqual(self.quote(poor, gpu="nvidia-a100")["for_limit"]["quotes"][0]["at_most"], "34.00")
        self.assertIn("extended to 5:00:00 in all, which costs at most 34.00 CNY",
                      poor.hansa("machine", "create", "dev", "--gpu", "nvidia-a100", "--test-only").stdout)
        self.assertEqual(poor.json("/v1/machines"), {"machines": []})

    def test_the_balance_names_what_holds_its_money_but_not_to_a_colleague(self):
        ana = self.customer("Plum", balance=170)
        job = self.started(ana, "create", "dev", "--gpu", "nvidia-a100", "--time", "1h")
        (budget,) = ana.json(f"/v1/organisations/{ana.org}/balance")["budgets"]
        self.assertEqual([(each["job"], each["held"]) for each in budget["holders"]], [(job, budget["set_aside"])])
        self.assertRegex(ana.hansa("org", "balance").stdout, f"{job} .* 34")
        self.assertEqual(ana.invite("Ben").json(f"/v1/organisations/{ana.org}/balance")["budgets"][0]["holders"], [])

    def test_a_restart_counts_what_the_old_run_frees_and_is_refused_if_the_money_is_not_enough(self):
        ana = self.customer("Lotus", balance=20)
        job = self.started(ana, "create", "dev", "--gpu", "nvidia-a100", "--time", "2h")
        self.assertIn("goes on as it is", ana.hansa("machine", "start", "dev", "--restart", "--time", "3h").stderr)
        self.assertEqual((self.machine(ana)["state"], self.machine(ana)["job"]["id"]), ("running", job))
        self.assertIn("at taihu, that time costs at most 17.00 CNY", ana.hansa("machine", "start", "dev", "--restart", "--time", "150m").stderr)
        self.assertEqual(self.when(ana, "running")["time_s"], 9000)
        self.assertEqual(self.machine(ana)["job"]["request"]["max_run_cost"], "17.34")
        running = self.machine(ana)["job"]["id"]
        for act in (f"{job}/rerun", f"{running}/rerun", f"{running}/requeue"):
            self.assertEqual(refusal(ana.ask(f"/v1/jobs/{act}", {}))[1], "machine_not_rerun", act)

    def test_a_failed_save_prevents_a_restart_and_after_a_stop_is_told_wherever_the_older_files_are_used(self):
        ana = self.customer("Moss")
        job = self.started(ana, "create", "dev")
        self.inside(ana, job, "dd if=/dev/null of=big bs=1G seek=300 2>&1")
        self.assertIn("goes on as it is, because its files could not be saved", ana.hansa("machine", "start", "dev", "--restart").stderr)
        self.assertEqual((self.machine(ana)["state"], self.machine(ana)["job"]["id"]), ("running", job))
        ana.hansa("machine", "stop", "dev", check=True)
        self.when(ana, "stopped")
        self.assertIn(f"its job {job} could not save", ana.hansa("submit", "--workspace-copy", "dev", "--wrap", "true").stderr)
        self.assertRegex(ana.hansa("machine", "start", "dev").stderr, f"older files.*--from-host .* {job}")
        self.assertEqual(self.when(ana, "running")["unsaved_job"], job)

    def test_a_machine_that_waits_can_be_stopped_but_not_removed(self):
        ana = self.customer("Jade", balance=1)
        ana.json("/v1/machines/dev/start", {"options": {"gpu": "nvidia-a100"}})
        wait_until(lambda: "dev waits as Budget" in ana.hansa("machine", "list").stderr, "the list says why it waits")
        self.assertEqual(refusal(ana.ask("/v1/workspaces/dev", method="DELETE"))[1], "workspace_has_job")
        ana.json("/v1/machines/dev/stop", {})
        self.when(ana, "stopped")
        self.assertEqual(refusal(ana.ask("/v1/machines/dev/time", {"time_s": 9}))[1], "machine_stopped")
        self.assertEqual(ana.ask("/v1/workspaces/dev", method="DELETE").status, 204)

    def test_a_mistake_is_named_and_creates_nothing(self):
        ana = self.customer("Fan")
        for words, cause in (("start typo", "no development machine typo"), ("create 开发", "not a name for a workspace"),
                             ("create a --image listed:torch", "lists these: python, cann"), ("create a --time soon", "soon"),
                             ("create a --image python:3.12", "docker.io"), ("stop a --gpu none", "only machine create")):
            self.assertIn(cause, ana.hansa("machine", *words.split()).stderr)
        self.assertEqual(refusal(ana.ask("/v1/machines/a/start", {"options": {"array": "1-9"}}))[0], 400)
        self.assertEqual(refusal(ana.ask("/v1/machines/a/start", {})), (404, "machine_not_found"))
        self.assertEqual(ana.json("/v1/workspaces"), {"workspaces": []})

    def test_its_host_can_neither_give_it_time_nor_read_a_selling_price(self):
        ana = self.customer("Ink")
        self.operator.json("/v1/selling", {"margin": "0"})
        job = self.started(ana, "create", "dev")
        for words in ("extend dev 1h", "stop dev", "create other", "list"):
            self.assertNotEqual(ana.hansa("shell", "-n", job, f"hansa machine {words}").returncode, 0, words)
        for words in ("quote --gpus 1", "submit --test-only --gpus 1 --wrap true", "capacity"):
            told = self.inside(ana, job, f"hansa {words} 2>&1")
            self.assertRegex(told, "(?s)hidden.*a job is not told the prices")
            self.assertNotRegex(told, r"0\.00|6\.8")
        self.assertEqual(self.machine(ana)["time_s"], 7200)


if __name__ == "__main__":
    unittest.main()
