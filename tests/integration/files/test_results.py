"""What a user is told of a run in a copy, and what goes on from its results."""
import unittest

import support  # noqa: F401
from guest_runs import TRAINING, GuestRuns
from person import AtHome
from sites import wait_until


class Results(GuestRuns, AtHome):
    away = "--sites away"

    def test_only_a_job_that_failed_in_a_copy_is_told_so(self):
        failed = self.me.sbatch("printf oops; exit 3", self.away)
        at_home = self.me.sbatch("echo oops; exit 3", "--sites home")
        well = self.me.sbatch("mkdir -p ~/.cache ~/.config/tool; touch ~/.cache/x; echo well", self.away)
        self.assertRegex(self.me.log(failed), r"^oops\nhansa: the job ran at away in a copy.*#HANSA --travel never$")
        self.assertEqual((self.me.log(at_home), self.me.log(well)), ("oops", "well"))

    def test_a_link_in_place_of_the_temporary_home_brings_nothing(self):
        job = self.me.sbatch(f"rmdir ~ && ln -s {self.sites.away.folder} ~; true", f"-W {self.away}")
        self.assertEqual(self.me.shell("ls"), f"slurm-{job}.out")

    def test_tasks_that_exit_after_their_requeue_go_on_and_each_run_replaces_the_log(self):
        job = self.me.sbatch(TRAINING.format(then="exit 1"), f"-W {self.away} -a 1-2 -o ~/log%a")
        self.assertEqual(self.me.shell(f"cat state* ~/log*; hansa logs {job}_1").split(), ["3", "3", "2/2", "2/2", "2/2"])

    def test_a_job_that_a_guest_submits_adds_its_log_to_no_file_that_stayed_at_home(self):
        self.me.shell("echo mine | tee notes ~/notes; echo notes > .hansaignore")
        self.me.output(f"for log in notes ../notes; do sbatch --parsable {self.away} --open-mode=append -o $log "
                       "--wrap 'echo guest'; done > children", self.away)
        self.me.run("hansa wait $(cat children)")
        self.assertEqual(self.me.shell("head -qn1 notes.* slurm-*; cat notes ~/notes").split(), ["guest", "guest", "mine", "mine"])

    def test_a_run_that_requeues_itself_when_its_time_is_up_goes_on(self):
        self.me.shell(f"hansa submit --wait --in-place --time 3s {self.away} --wrap '[ -e state ] && exec cp state result; "
                      "trap \"echo saved > state; scontrol requeue $SLURM_JOB_ID; exit 1\" TERM; sleep 600 & wait'")
        self.assertEqual(self.me.read("result"), "saved")

    def test_a_requeued_run_hands_on_its_last_checkpoint(self):
        job = self.me.shell(f"hansa submit --parsable --wait --checkpoint ckpt {self.away} --wrap 'cat ckpt/state || "
                            "{ echo saved > ckpt/state; scontrol requeue $SLURM_JOB_ID; exec sleep 600; }'")
        self.assertEqual(self.me.shell(f"hansa logs {job}"), "saved")

    def test_sbatch_says_that_a_checkpoint_leaves_the_folder_behind_and_its_advice_sends_it(self):
        self.me.shell("echo 1 >data")
        for lines, stays in (("--checkpoint state", True), ("--checkpoint state --workdir .", False), ("--requeue", False)):
            done = self.me.run(f"hansa-sbatch --wait {self.away}", input=f"#!/bin/sh\n#HANSA {lines}\ntest -e data\n")
            self.assertEqual((done.returncode != 0, "without this folder's files" in done.stderr), (stays, stays), done.stderr)

    def test_a_requeued_run_comes_home_after_a_crash_of_both_sites(self):
        job = self.me.sbatch(f"[ -e state ] && exec cat state; trap '{self.sites.until_released('saved')}; exit' TERM\n"
                             "echo second > state; echo first; sleep 600 & wait", f"{self.away} --open-mode=append")
        wait_until(lambda: self.me.run(f"hansa logs {job}").stdout, "the first run has saved its state")
        self.me.shell(f"scontrol requeue {job}")
        self.home.kill()
        self.sites.release("saved")
        self.sites.away.kill()
        self.sites.start()
        self.assertEqual(self.me.log(job).split(), ["first", "second"])

    def test_a_conflict_is_told_everywhere_and_afterok_waits_for_a_release(self):
        self.me.shell("echo sent > best")
        array = self.me.sbatch("echo $SLURM_ARRAY_TASK_ID > best", f"{self.away} -a 1-2")
        behind = self.me.sbatch("echo ran", f"-d afterok:{array}")
        waited = self.me.run(f"hansa wait {array}")
        self.assertEqual(waited.returncode, 74)
        for told in (waited.stderr, self.me.shell("cat slurm-*")):
            self.assertIn(f"best.{array}_", told)
        self.home.kill()
        self.home.start().sees(self.sites.away)
        for line in (f"sacct -j {array} -o Reason", f"sacct -j {array} 2>&1", f"hansa job {array}"):
            self.assertIn("ResultsInConflict(1)", self.me.shell(line))
        self.assertEqual(self.me.shell(f"squeue -h -j {behind} -o %r"), "DependencyResults")
        self.assertRegex(self.me.shell(f"hansa why {behind}"), f"home-{array}_.*hansa release home-{behind}")
        self.me.shell(f"hansa release {behind}")
        self.assertEqual(self.me.log(behind), "ran")

    def test_a_result_that_stays_at_the_host_is_named_in_the_log_and_holds_up_afterok(self):
        job = self.me.sbatch("mkfifo result", self.away)
        self.assertRegex(self.me.log(job), "^hansa: missing: 'result'")
        self.assertEqual(self.home.job(self.me.sbatch("true", f"-d afterok:{job}"))["reason"], "DependencyResults")


if __name__ == "__main__":
    unittest.main()
