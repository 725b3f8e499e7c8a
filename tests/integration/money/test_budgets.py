"""Budgets, as their members and the operator meet them."""
import json
import unittest
from decimal import Decimal
from pathlib import Path

import support  # noqa: F401
from paying_sites import ME, PayingSites, answer, charge_of, charges, must, set_policy, total
from person import USER, Person, needs_root
from sites import wait_until
from metrics import values


class Budgets(PayingSites):
    def waits_for_money(self, job):
        wait_until(lambda: self.home.job(job)["reason"].startswith("Budget(lab)"), f"{job} waits for its budget")

    def test_a_job_waits_for_its_budget_and_pays_the_agreed_price_after_a_top_up(self):
        self.open_budget(120)
        job = self.send("-A", "lab", script=self.sites.until_released("job"))
        self.waits_for_money(job)
        self.assertRegex(must(self.home, "job", job), r"(?s)180\.00 CNY.*--time")
        for _ in range(2):
            must(self.home, "budget", "add", "lab", "180", "--reference", "PO-7")
        self.home.wait_for(job, "RUNNING")
        self.assertEqual([self.budget(field) for field in ("balance", "set_aside", "available")], [300, 300, 0])
        set_policy(self.away, "[prices]\ncpu = 36000\n")
        wait_until(lambda: "CNY so far" in must(self.home, "job", job), "the running job shows its cost")
        self.sites.release("job")
        charge = charge_of(self.home, job)
        self.assertAlmostEqual(float(charge["amount"]), self.home.wait_for(job, "COMPLETED")["outcome"]["elapsed_s"], places=5)
        self.assertEqual([self.budget(field) for field in ("balance", "set_aside")], [300 - total([charge]), 0])
        for words in (["job", job], ["history"], ["charges"], ["usage"]):
            self.assertIn(f"{charge['amount']} CNY", must(self.home, *words))
        self.assertAlmostEqual(values(self.home)['hansa_budget_balance{budget="lab",currency="CNY"}'], float(self.budget("balance")))
        self.assertIn("180.00, reference PO-7", "".join(file.read_text() for file in Path(self.home.folder, "audit").iterdir()))

    def test_a_quote_prices_the_largest_share_of_a_node_and_sets_nothing_aside(self):
        self.open_budget(200)
        set_policy(self.home, "[prices.own]\ncpu = 60\n")
        words = ("quote", "--time", "1m", "--mem", "8G")

        def offers():
            found = {line["site"]: line for line in answer(self.home, *words)["quotes"] if "at_most" in line}
            return len(found) == 2 and found
        lines = wait_until(offers, "both sites offer")
        self.assertEqual([lines["away"][field] for field in ("at_most", "left", "time_covered_s")], ["240.00", "-40.00", 50])
        self.assertEqual(lines["home"]["at_most"], "4.00")
        self.assertIn("the budget lab has 200.00 CNY left", must(self.home, *words))

    def test_as_many_tasks_run_as_the_budget_covers_and_none_is_killed_for_money(self):
        self.open_budget(700)
        array = self.send("--array", "1-3", script=self.sites.until_released("array"))
        wait_until(lambda: len(answer(self.home, "queue", "--state", "RUNNING")["jobs"]) == 2, "two tasks run")
        self.assertEqual(self.budget("set_aside"), 600)
        must(self.home, "budget", "add", "lab", "-700", "--reference", "taken back")
        sent = self.mailer.with_suffix(".sent")
        wait_until(lambda: sent.exists() and f"runs low {ME}" in sent.read_text(), "the member is warned")
        self.sites.release("array")
        wait_until(lambda: len(charges(self.home)) == 2, "both are charged")
        must(self.home, "budget", "change", "lab", "--overdraft", "1000")
        must(self.home, "wait", array)
        wait_until(lambda: len(charges(self.home, array)) == 3, "the third is charged")
        self.assertEqual(self.budget("balance"), -total(charges(self.home)))
        self.assertEqual(Decimal(self.home.job(array)["cost"]["amount"]), total(charges(self.home)))

    def test_slurms_commands_show_budgets_as_accounts_and_a_job_keeps_to_its_parents(self):
        self.open_budget(1000, members=USER)
        self.open_budget(1000, "other", USER)
        me = Person(self.home)
        job = me.sbatch("sbatch -H -A lab --wrap true || echo refused; sbatch -H --parsable --wrap true", "-A other")
        *_, refused, child = me.log(job).splitlines()
        self.assertEqual((refused, self.home.job(child)["cost"]["budget"]), ("refused", "other"))
        amount = charge_of(self.home, job)["amount"]
        self.assertEqual(me.shell(f"sacct -nXP -j {job} -o Account,Cost,Currency"), f"other|{amount}|CNY")
        self.assertEqual(me.shell("sacctmgr -nP show assoc format=Account,User").split(), [f"lab|{USER}", f"other|{USER}"])
        self.assertEqual(me.shell(f"sacctmgr -nP show user {USER} format=DefaultAccount"), "lab")
        self.assertRegex(me.shell("hansa submit -H -A unknown --wrap true 2>&1"), "unknown.*lab")

    @needs_root
    def test_a_user_sees_and_spends_only_their_own_money(self):
        self.open_budget(1000)
        charge_of(self.home, self.send())
        me = Person(self.home)
        for line in ("submit -A lab --wrap true", "budget show lab", "budget add lab 5 --reference x", "charges -u root", "bill list"):
            self.assertEqual(me.run(f"hansa {line}").returncode, 1, line)
        for verb, field in (("budget", "budgets"), ("charges", "charges"), ("usage", "usage")):
            self.assertEqual(json.loads(me.shell(f"hansa {verb} --json"))[field], [])

    def test_a_site_that_requires_a_budget_refuses_jobs_without_an_open_one(self):
        self.open_budget(1000)
        must(self.home, "budget", "close", "lab")
        self.home.kill()
        self.home.set("billing", "require_budget = true")
        self.home.start()
        self.refused(self.home, ["submit", "--wrap", "true"], "budget")
        must(self.home, "budget", "reopen", "lab")
        self.assertEqual(charge_of(self.home, self.home.submit("--wrap", "true"))["budget"], "lab")

    def test_closing_a_budget_does_not_free_its_members_from_every_limit(self):
        self.open_budget(1000)
        must(self.home, "budget", "close", "lab")
        for words in ([], ["-A", "unknown"]):
            self.refused(self.home, ["submit", "--wrap", "true", *words], "lab is closed")
        self.open_budget(1000, "next")
        self.assertEqual(self.home.job(self.send("--hold"))["cost"]["budget"], "next")

    def test_an_array_tells_what_all_tasks_can_cost_and_what_a_waiting_one_lacks(self):
        self.open_budget(120)
        wait_until(lambda: "all 3 cost at most 900.00 CNY" in must(self.home, "quote", "-t", "5m", "-a", "1-3"), "both sites offer")
        array = self.send("--array", "1-3")
        self.waits_for_money(f"{array}_1")
        self.assertRegex(must(self.home, "job", array), r"(?s)180\.00 CNY.*--time.*cost +0\.00 CNY")

    def test_a_quote_chooses_only_a_site_that_the_budget_covers(self):
        self.open_budget(100, members=f"{ME},{USER}")
        set_policy(self.home, '[prices.own]\n"*" = 1\n"c*" = 7200\n')
        set_policy(self.away, '[prices]\n"cpu*" = 1\ncpu = 3000\n')
        lines = wait_until(lambda: [line for line in answer(self.home, "quote", "-t", "1m")["quotes"] if line["chosen"]], "away offers")
        self.assertEqual([(line["site"], line["at_most"]) for line in lines], [("away", "50.00")])
        self.assertIn("would wait for its budget", Person(self.home).run("sbatch --test-only --wrap true").stderr)

    def test_a_pasted_reference_and_a_repeated_member_count_once(self):
        made = answer(self.home, "budget", "create", "lab", "--members", "ana", "--members", "mei,ana")
        self.assertEqual(made["members"], ["ana", "mei"])
        for reference in ("PO 7", " PO 7", "PO 7\r", "\ufeffPO 7\u3000 "):
            must(self.home, "budget", "add", "lab", "5", "--reference", reference)
        self.assertIn("hansa budget add", self.home.hansa("budget", "write-off", "lab", "5").stderr)
        self.assertEqual(self.budget("balance"), 5)

    def test_a_mistyped_command_names_its_mistake_and_moves_no_money(self):
        self.open_budget(10)
        for amount in ("1,000", "1e3", "¥5", "0.0000001", "9" * 30, "nan"):
            self.refused(self.home, ["budget", "add", "lab", amount, "--reference", "x"], "is not an amount", 2)
        for line, text in (("budget add lab 5", "--reference"), ("budget add lab 5 --reference x --monthly 5", "write hansa"),
                           ("budget top lab", "choose one of"), ("usage --month 2026-13", "2026-03"), ("usage --by day", "pool"),
                           ("charges --format pdf", "focus"), ("charges --user=", "empty"), ("bill --until 18:00", "write now")):
            self.refused(self.home, line.split(), text, 2)
        self.refused(self.home, ["budget", "add", "lab", "5", "--reference", "first"], "first")
        self.assertEqual(self.budget("balance"), 10)


if __name__ == "__main__":
    unittest.main()
