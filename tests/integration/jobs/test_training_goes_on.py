"""A training goes on after its time limit or an error, and its user hears when its checkpoint can't be copied."""
import unittest
from pathlib import Path

import support  # noqa: F401
from person import Person
from sites import Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=8,memory_gb=8"
# Each run makes one whole save and begins another, as a training that is stopped in the middle of a save.
TRAINING = """#!/bin/bash
step=$(ls state 2>/dev/null | sed -n 's/checkpoint-//p' | sort -n | tail -1)
[ -z "$step" ] || cat state/checkpoint-$step/{model,optimizer} notes >/dev/null || exit 9
echo "starts at step ${step:=0}"
[ $step -lt 80 ] || exit 0
mkdir -p state/checkpoint-$((step + 40)) state/checkpoint-$((step + 80))
echo $step | tee -a notes state/checkpoint-$((step + 40))/{model,optimizer} state/checkpoint-$((step + 80))/model >/dev/null
eval "$1"
"""


class TrainingGoesOn(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, away=POOL)
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.home
        cls.mails = Path(cls.sites.folder, "mail.sent")
        cls.mails.touch()
        mailer = cls.mails.with_suffix("")
        mailer.write_text('#!/bin/sh\ncat >> "$0.sent"\n')
        mailer.chmod(0o755)
        cls.home.set("", f'mailer = "{mailer}"')
        cls.sites.away.set("limits", "checkpoint_every_s = 1")
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.home)
        self.me.shell("cat >train.sh", input=TRAINING)

    def submit(self, options, last_step):
        job = self.me.shell(f"hansa submit --parsable --sites away --checkpoint state --time 5m {options} train.sh '{last_step}'")
        self.addCleanup(self.me.run, f"hansa cancel {job}")
        return job

    def log(self, job, options=""):
        self.me.run(f"hansa wait {job}")
        return self.me.shell(f"hansa logs {options} {job}")

    def again(self, command):
        """The new job, and all that the command has said."""
        said = self.me.shell(f"{command} 2>&1")
        return self.me.shell("grep -o 'home-[0-9_]*[0-9]' | tail -1", input=said.split("\n")[0]), said

    def test_a_requeue_and_a_rerun_that_continues_find_the_newest_whole_save(self):
        first = self.submit("--time 2s", "sleep 60")
        self.assertEqual(self.log(first), "starts at step 0")
        second, _ = self.again(f"scontrol requeue {first}")
        self.assertEqual(self.log(second), "starts at step 40")
        self.assertIn("went on from run 1 at away", self.me.shell(f"hansa job {second}"))
        third, _ = self.again(f"hansa rerun --continue {second}")
        self.assertEqual(self.log(third), "starts at step 80")
        self.assertIn("no saved state", self.me.run(f"hansa rerun --continue {third}").stderr)

    def test_a_plain_rerun_says_that_it_starts_anew(self):
        first = self.submit("", "exit 1")
        self.log(first)
        second, said = self.again(f"hansa rerun {first}")
        self.assertIn(f"hansa rerun --continue {first}", said)
        self.assertEqual(self.log(second), "starts at step 0")

    def test_each_task_of_an_array_continues_from_its_own_save(self):
        array = self.submit("--array 1-2", "exit $((SLURM_ARRAY_TASK_ID - 1))")
        self.me.run(f"hansa wait {array}")
        again, said = self.again(f"hansa rerun --continue {array}")
        self.assertEqual(said.count("Submitted"), 1)
        self.assertEqual(self.log(f"{again}_2"), "starts at step 40")

    def test_retries_go_on_by_themselves_until_they_are_used_up(self):
        enough, too_few = self.submit("--retries 2", "exit 1"), self.submit("--retries 1", "exit 1")
        self.assertRegex(self.log(enough, "--all-runs"), r"(?s)step 0\n.*step 40\n.*step 80$")
        self.assertNotIn("step 80", self.log(too_few, "--all-runs"))
        self.assertEqual((self.home.state(enough), self.home.state(too_few)), ("COMPLETED", "FAILED"))

    def test_a_job_without_a_checkpoint_keeps_the_logs_of_all_its_tries(self):
        job = self.me.shell("hansa submit --parsable --sites away --retries 2 --wrap 'echo try; exit 1'")
        self.assertEqual(self.log(job, "--all-runs").split().count("try"), 3)
        self.assertRegex(self.me.shell(f"hansa job {job}"), "retries +2 of 2 used")

    def test_a_growing_text_file_is_a_log_and_any_other_restless_file_is_named(self):
        with_log = self.submit("", "while sleep .2; do date >>state/loss; done")
        stuck = self.submit("", "while sleep .2; do date >state/status; done")
        wait_until(lambda: (self.home.job(with_log)["checkpoint"] or {}).get("copy"), "the state beside the log is copied")
        wait_until(lambda: "'state/status' changes all the time" in self.mails.read_text(encoding="utf-8"), "a mail names the file")
        self.assertIn("'state/status'", self.me.shell(f"hansa job {stuck}"))
        self.assertNotIn("state/loss", self.mails.read_text(encoding="utf-8"))


if __name__ == "__main__":
    unittest.main()
