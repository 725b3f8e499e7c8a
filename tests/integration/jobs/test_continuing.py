"""A job without a submission folder hands its files from run to run, and its user can fetch them in between."""
import unittest
from pathlib import Path

import support  # noqa: F401
from paying_sites import must, set_policy
from person import Person
from sites import Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8"
FIRST_HALF = "[ -e state/half ] || {{ mkdir -p state out; {}; echo 1 >state/half; echo first half; sleep 600; }}\n"


class Continuing(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, away=POOL)
        cls.addClassCleanup(cls.sites.close)
        cls.home, cls.away = cls.sites.home, cls.sites.away
        cls.home.set("placement", "call_again_ms = 200")
        cls.home.set("limits", 'bundle_bytes_max = "2MiB"')
        cls.away.set("limits", 'bundle_bytes_max = "4MiB"')
        cls.sites.start()
        set_policy(cls.away, '[[lend]]\nnotice = "2m"\nleast_run = "0s"\n')

    def setUp(self):
        self.me = Person(self.home)
        self.addCleanup(self.away.hansa, "reclaim", "--end", "cpu")

    def log(self, job):
        return self.me.run(f"hansa logs {job}").stdout

    def reclaimed(self, options, first, then="echo second half"):
        """A job that has run `first`, and waits for its next run."""
        self.me.shell("cat >job.sh", input="#!/bin/bash\nset -e\n" + FIRST_HALF.format(first) + then)
        job = self.me.shell(f"hansa submit --parsable --sites away --reclaimable --time 1h {options} job.sh")
        self.addCleanup(self.me.run, f"hansa cancel {job}")
        wait_until(lambda: "first half" in self.log(job), "the first run has saved")
        must(self.away, "reclaim", "cpu")
        self.home.wait_for(job, "PENDING")
        return job

    def fetched(self, job):
        return self.me.shell(f"rm -rf got; mkdir got; hansa fetch {job} got >&2; find got -type f -printf '%P\\n' | sort").split()

    def finish(self, job):
        must(self.away, "reclaim", "--end", "cpu")
        self.me.shell(f"hansa wait {job} || {{ hansa job {job}; hansa logs {job}; false; }}")
        return self.fetched(job)

    def test_the_next_run_finds_the_folder_as_it_was_left_and_only_named_results_come_home(self):
        for options in ("", "--checkpoint state"):
            self.me.shell("rm -rf got; echo old | tee gone changed")
            job = self.reclaimed(f"--workdir . --output out --output last {options}",
                                 "rm gone; echo new >changed; touch out/first out/draft .hidden; mkfifo pipe; "
                                 "ln -s /bin/sh shell; ln -s $PWD/changed link",
                                 "[ ! -e gone ]; ls .hidden; cat link; rm out/draft; touch out/second last")
            self.assertEqual(self.finish(job), ["last", "out/first", "out/second", "stdout"])
            self.assertRegex(self.log(job), "(?s)first half\n.*.hidden\nnew\n$")

    def test_a_job_that_is_submitted_again_starts_from_what_was_submitted(self):
        job = self.reclaimed("--input job.sh", "true", "true")
        self.assertEqual(self.finish(job), ["stdout"])
        self.me.shell(f"hansa rerun {job}")
        again = f"home-{int(job.split('-')[1]) + 1}"
        self.addCleanup(self.me.run, f"hansa cancel {again}")
        wait_until(lambda: "first half" in self.log(again), "it begins anew")

    def test_a_writable_mount_goes_on_beside_the_folder(self):
        self.me.shell("mkdir ~/table")
        job = self.reclaimed("--checkpoint state --output out --mount ~/table:/table:rw",
                             "echo 1 | tee /table/rows >out/rows", "echo 2 | tee -a /table/rows >>out/rows")
        self.finish(job)
        self.assertEqual(self.me.shell("cat ~/table/rows got/out/rows").split(), ["1", "2"] * 2)

    def test_a_folder_that_is_too_large_for_either_site_hands_on_its_checkpoint_and_results_and_says_so(self):
        for size in ("3M", "5M"):
            job = self.reclaimed("--checkpoint state --output out",
                                 f"head -c {size} /dev/urandom | tee state/weights >scratch; touch unpacked out/first",
                                 "[ -s state/weights ]; [ ! -e unpacked ]; echo second half")
            self.assertEqual(self.finish(job), ["out/first", "stdout"])
            self.assertIn("only its checkpoint and named results were kept", self.home.job(job)["reason"])

    def test_files_and_log_can_be_fetched_while_the_job_waits_and_after_a_cancel_and_a_restart(self):
        for size in ("1K", "5M"):
            job = self.reclaimed("--checkpoint state", f"head -c {size} /dev/urandom >state/weights; touch notes")
            latest = ["notes", "state/half", "state/weights", "stdout"]
            wait_until(lambda job=job: (self.home.job(job)["checkpoint"] or {}).get("copy"), "the checkpoint is home")
            self.assertEqual(self.fetched(job), latest)
            self.assertIn("first half", self.log(job))
            self.assertEqual(self.me.run(f"hansa fetch {job}").returncode, 1, "a script must not take them for the results")
            self.me.shell(f"hansa cancel {job}")
            self.home.stop()
            self.home.start().sees(self.away)
            self.assertEqual(self.fetched(job), latest)
            self.assertIn("first half", self.log(job))
            self.me.shell(f"hansa discard {job}")
            self.assertEqual((self.fetched(job), self.log(job)), ([], ""))
            must(self.away, "reclaim", "--end", "cpu")

    def test_a_cancel_right_after_the_reclaim_keeps_the_files(self):
        job = self.reclaimed("--checkpoint state", "true")
        self.me.run(f"hansa cancel {job}; hansa wait {job}")
        self.assertEqual(self.fetched(job), ["state/half", "stdout"])

    def test_a_later_run_that_fails_or_is_cancelled_adds_its_files_to_those_of_the_earlier_one(self):
        for end in ("exit 3", "scancel $SLURM_JOB_ID; sleep 600"):
            job = self.reclaimed("--checkpoint state", "touch first state/old", f"mv state/old state/new; touch second; {end}")
            must(self.away, "reclaim", "--end", "cpu")
            self.me.run(f"hansa wait {job}")
            self.assertEqual(self.fetched(job), ["first", "second", "state/half", "state/new", "stdout"])

    def test_the_waiting_tasks_of_an_array_give_their_files_too(self):
        job = self.me.shell("hansa submit --parsable --sites away --reclaimable --array 1-2 "
                            "--wrap 'touch of$SLURM_ARRAY_TASK_ID; echo saved; sleep 600'")
        self.addCleanup(self.me.run, f"hansa cancel {job}")
        wait_until(lambda: all("saved" in self.log(f"{job}_{task}") for task in (1, 2)), "both have saved")
        must(self.away, "reclaim", "cpu")
        wait_until(lambda: self.fetched(job) == ["1/of1", "1/stdout", "2/of2", "2/stdout"], "their files are home")

    def test_a_save_that_the_signal_cuts_short_beside_a_trap_does_not_replace_the_whole_one(self):
        job = self.reclaimed("--checkpoint state", "seq 90000 >state/weights",
                             "[ ! -e tried ] || exec wc -l state/weights; touch tried; trap 'exit 0' TERM\n"
                             "perl -e '$| = 1; warn qq(saving); print qq(part) while sleep 1' >state/weights")
        must(self.away, "reclaim", "--end", "cpu")
        wait_until(lambda: "saving" in self.log(job), "the second run saves")
        must(self.away, "reclaim", "cpu")
        self.finish(job)
        self.assertIn("90000", self.log(job))

    def test_a_program_that_saves_and_then_ends_itself_by_the_signal_keeps_that_save(self):
        job = self.reclaimed("--checkpoint state", "seq 90000 >state/weights",
                             "[ ! -e tried ] || exec cat state/weights; touch tried\n"
                             "trap 'echo pruned >state/weights; trap - TERM; kill $$' TERM; echo training\n"
                             "while :; do sleep 0.1 || :; done")
        must(self.away, "reclaim", "--end", "cpu")
        wait_until(lambda: "training" in self.log(job), "the second run trains")
        must(self.away, "reclaim", "cpu")
        self.finish(job)
        self.assertIn("pruned", self.log(job))

    def test_without_the_lists_of_results_as_after_a_restore_the_handed_on_files_can_still_be_fetched(self):
        job = self.reclaimed("", "true")
        wait_until(lambda: "Policy" in self.home.job(job)["reason"], "the job looks for its next host")
        self.home.stop()
        for listed in Path(self.home.folder, "state/outputs").iterdir():
            listed.unlink()
        self.home.start().sees(self.away)
        self.assertEqual(self.fetched(job), ["state/half"])

    def test_a_plain_requeue_starts_clean(self):
        job = self.me.shell("hansa submit --parsable --sites away --requeue --wrap "
                            "'[ ${HANSA_RUN##*[!0-9]} = 1 ] || exec test ! -e mark; touch mark; echo marked; sleep 600'")
        wait_until(lambda: "marked" in self.log(job), "the first run has written")
        self.me.shell(f"scontrol requeue {job} && hansa wait {job}")


if __name__ == "__main__":
    unittest.main()
