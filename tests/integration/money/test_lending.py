"""Reclaimable jobs between real daemons. The steps in Chromium are in lending.mjs."""
import hashlib
import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite
from paying_sites import PayingSites, answer, charges, must, set_policy
from person import Person
from sites import DEADLINE_S, PROGRAMS, wait_until

RULE = '[[lend]]\nprice_factor = 0.25\nnotice = "2m"\nleast_run = "0s"\n'
# Each run does some steps of a chain of hashes, saves at TERM, and exits with success.
TRAINING = """mkdir -p state; step=0 sum=0; [ ! -e state/at ] || read step sum <state/at
trap 'echo $step $sum >state/at; exit 0' TERM
for _ in 1 2 3; do sum=$(echo $sum | md5sum | cut -c1-32) step=$((step + 1)); done
[ $step -lt 15 ] || exec echo result $sum
echo "at step $step."; while :; do sleep 0.1; done"""


class Lending(PayingSites):
    def setUp(self):
        super().setUp()
        set_policy(self.away, RULE)

    def await_log(self, job, text):
        wait_until(lambda: text in self.home.hansa("logs", job).stdout, f"{job} prints {text}")

    def owner_runs(self):
        self.away.wait_for(self.away.submit("--sites", "away", "--nodes", "2", "--exclusive", "--wrap", "true"), "COMPLETED")

    def test_a_training_that_is_reclaimed_four_times_has_the_undisturbed_result_and_the_lower_price(self):
        job = self.send("--reclaimable", "--checkpoint", "state", "--time", "1h", script=TRAINING)
        after = self.send("--dependency", f"afterok:{job}")
        for step in (3, 6, 9, 12):
            self.await_log(job, f"at step {step}.")
            self.assertEqual(self.home.state(after), "PENDING")
            self.owner_runs()
        self.home.wait_for(after, "COMPLETED")
        expected = "0"
        for _ in range(15):
            expected = hashlib.md5(f"{expected}\n".encode()).hexdigest()
        self.await_log(job, f"result {expected}")
        wait_until(lambda: len(charges(self.home, job)) == 5, "all runs are charged")
        self.assertEqual([(row["cause"], row["unit_price"], row["fault"]) for row in charges(self.home, job)],
                         [("preempted", "900.00", "")] * 4 + [("exit", "900.00", "")])
        for verb in ("charges", "job"):
            self.assertIn("notice 2m, least run 0s", must(self.home, verb, job))

    def test_results_of_a_reclaimed_run_come_home_or_the_submission_has_warned(self):
        me = Person(self.home)
        script = "[ -e state/first ] && exec touch out/last; echo 1 | tee state/first out/first; echo saved; sleep 600"
        command = f"--parsable --sites away --reclaimable --checkpoint state --wrap 'mkdir -p out; {script}'"
        done = me.run(f"hansa submit --output state --output out {command}")
        job = done.stdout.strip()
        self.await_log(job, "saved")
        self.owner_runs()
        me.shell(f"hansa wait {job} && hansa fetch {job}")
        self.assertRegex(me.shell("find . -name first -o -name last | sort"), r"^\S*out/first\n\S*out/last\n\S*state/first$")
        self.assertNotIn("warning", me.run(f"hansa submit --test-only --output ./state/first {command}").stderr)
        self.assertIn("files do not come home", me.run(f"hansa-sbatch --test-only {command}").stderr)

    def test_a_program_may_save_after_a_trap_has_ended_its_script(self):
        script = """[ ! -e state/saved ] || exec echo went on
trap 'echo told' TERM
sh -c 'trap "sleep 1; date >state/saved; exit" TERM; echo training; while :; do sleep 0.1; done' & wait"""
        job = self.send("--reclaimable", "--checkpoint", "state", "--time", "1h", script=script)
        self.await_log(job, "training")
        self.owner_runs()
        self.await_log(job, "went on")

    def test_a_save_that_the_signal_cuts_short_is_dropped_and_a_short_one_that_ends_in_time_is_kept(self):
        script = """case $HANSA_CHECKPOINT_FROM in
"") seq 1000 >state/a; echo first; sleep 600;;
*run=1*) [ -e state/torn ] && exit 1
  if [ ${HANSA_RUN##*[!0-9]} = 2 ]; then
    # On a busy machine, a shell that starts a command may be caught with the signal blocked. This one always is.
    env --block-signal=TERM sh -c 'until [ -e state/torn ]; do :; done; echo second
      while read _ _ _ parent _ </proc/self/stat && [ $parent = $PPID ]; do :; done' &
    while :; do echo 1 | tee state/torn >state/a; sleep 0.1; done
  fi
  sh -c 'trap "" TERM; echo third; until [ -e $HANSA_NOTICE ]; do sleep 0.1; done; echo short >state/a'; true;;
*) cat state/a;;
esac"""
        job = self.send("--reclaimable", "--checkpoint", "state", "--time", "1h", script=script)
        for run in ("first", "second", "third"):
            self.await_log(job, run)
            self.owner_runs()
        self.await_log(job, "short")

    def test_a_job_that_saves_nothing_new_becomes_firm(self):
        script = "mkdir -p state; [ -e state/a ] || echo a >state/a; " + self.sites.witnessed("a", "sleep 600")
        job = self.send("--reclaimable", "--checkpoint", "state", "--time", "1h", script=script)
        for run in (1, 2, 3, 4):
            wait_until(lambda run=run: self.sites.starts_of("a") == run, f"run {run} starts")
            self.owner_runs()
        wait_until(lambda: self.sites.starts_of("a") == 5, "the last run starts")
        self.assertEqual(self.home.job(job)["cost"]["unit_price"], "3600.00")
        self.assertIn("no longer: three runs", must(self.home, "job", job))

    def test_a_job_stays_reclaimable_while_it_changes_its_folder_and_its_log_does_not_count(self):
        script = '[ "${SLURM_RESTART_COUNT:-0}" != 2 ] || echo 1 >saved; echo "run ${SLURM_RESTART_COUNT:-0}."; sleep 600'
        job = "home-" + Person(self.home).sbatch(f"#HANSA --reclaimable\n{script}", "--sites away")
        for run in range(6):
            self.await_log(job, f"run {run}.")
            self.assertEqual(self.home.job(job)["cost"]["unit_price"], "900.00", run)
            self.owner_runs()
        self.await_log(job, "run 6.")
        self.assertEqual(self.home.job(job)["cost"]["unit_price"], "3600.00")

    def test_quotes_show_the_terms_and_an_operator_takes_the_pool_back(self):
        def quote(*words):
            return self.home.hansa("submit", "--test-only", "--sites", "away", *words, "true").stdout

        self.assertIn("reclaimable: notice 2m, least run 0s", quote("--reclaimable", "--"))
        self.assertNotIn("reclaimable", quote("--reclaimable=3m", "--"))
        job = self.send("--reclaimable", "--time", "1h", script="trap '' TERM; echo deaf; " + self.sites.until_released("a"))
        self.await_log(job, "deaf")
        self.refused(self.away, ["reclaim", "gpu"], "its pools are cpu")
        self.refused(self.away, ["reclaim", "cpu", "--for", "99d"], "from 1s to 30d", 2)
        self.assertEqual(answer(self.away, "reclaim", "cpu")["runs"], 1)
        wait_until(lambda: self.home.job(job)["reason_code"] == "leaves_after_notice", "its user sees the notice")
        self.sites.release("a")
        self.home.wait_for(job, "PENDING")
        self.assertIn("lends nothing there", quote("--reclaimable", "--"))
        must(self.away, "reclaim", "--end", "cpu")
        self.home.wait_for(job, "COMPLETED")

    def test_a_wrong_rule_is_refused_with_its_cause(self):
        for text, cause in (("[lend]", "write [[lend]]"), ('[[lend]]\nnotice = "0s"', "at least 1s"),
                            ("[[lend]]\nnotice = 120", "with its unit"), ('[[lend]]\nleast_run = "31d"', "30 days"),
                            ("[[lend]]\nprice_factor = 4", "price_factor"), ('[[lend]]\npools = "gpu"', "gpu")):
            Path(self.away.folder, "policy.toml").write_text(text, encoding="utf-8")
            done = subprocess.run([f"{PROGRAMS}/hansad", "--check", self.away.config],
                                  capture_output=True, text=True, check=False)
            self.assertEqual((done.returncode != 0, cause in done.stderr), (True, True), done.stderr)


@unittest.skipUnless(shutil.which("chromium"), "needs chromium")
class Page(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=8", "taihu": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=9"}

    def test_the_form_and_the_job_show_the_terms_and_a_button_takes_the_pool_back(self):
        set_policy(self.home, RULE)
        world = dict(port=self.port, token=self.operator.token, build=str(Path(PROGRAMS).parent),
                     chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("lending.mjs")], env=dict(os.environ, WORLD=json.dumps(world)),
                       check=True)


if __name__ == "__main__":
    unittest.main()
