"""A job that looks, at another site, for a file that exists only at home does not succeed in silence."""
import json
import os
import unittest

import support  # noqa: F401
from leaving import Leaving
from person import needs_root
from sites import wait_until

# Hansa can't read this path from the script. The job goes on without the file, as many programs do.
LOOK = 'look() { cat "$(rev <<< "$1")" 2>/dev/null || echo default; }'


def look(path):
    return f"look '{str(path)[::-1]}'"


@needs_root
@unittest.skipUnless(os.access("/dev/fuse", os.W_OK), "needs /dev/fuse")
class Misses(Leaving):
    def setUp(self):
        super().setUp()
        self.put("~/table", "7")
        self.table = self.me.home / "table"

    def submit(self, body, options=""):
        self.script(f"{LOOK}\n{body}")
        return self.me.shell(f"sbatch --parsable --travel always {options} job.sh")

    def job(self, job):
        return json.loads(self.me.shell(f"hansa job --json {job}"))

    def ended(self, job):
        self.me.run(f"hansa wait {job}")
        return self.job(job)

    def test_a_miss_in_the_last_moment_fails_the_job_which_leaves_only_the_names_of_the_files(self):
        job = self.submit(f"echo half; exec > result; {look(self.table)}")
        self.assertEqual(self.ended(job)["state"], "FAILED")
        self.assertEqual(self.job(job)["missed_files"], [str(self.table)])
        self.assertRegex(self.me.log(job), f"^hansa: the run at away was stopped.*'{self.table}'.*hansa prepare --missed")
        self.assertFalse((self.me.folder / "result").exists())

    def test_a_long_run_is_stopped_and_with_requeue_gives_the_result_of_home(self):
        job = self.submit(f"{look(self.table)} >> result; [ $HANSA_SITE = home ] || sleep 600", "--requeue")
        wait_until(lambda: "was stopped" in self.me.shell(f"hansa why {job}"), "the run is stopped")
        self.home.hansa("resume")
        self.assertEqual(self.ended(job)["state"], "COMPLETED")
        self.assertEqual(self.me.read("result"), "7")

    def test_a_step_that_reports_its_end_by_a_file_is_told_to_allow_a_second_run(self):
        self.script("true python3 -m snakemake --mode 2 && touch 1.jobfinished || touch 1.jobfailed")
        self.me.shell("hansa prepare; hansa prepare --vouch -- snakemake")
        self.assertIn("sbatch --requeue", self.me.run("hansa-sbatch -W job.sh").stderr)
        for options in ("--requeue", "--travel never"):
            self.assertNotIn("Snakemake waits", self.me.shell(f"hansa-sbatch -H {options} job.sh 2>&1"))

    def test_files_that_home_lacks_too_or_hides_from_the_user_are_no_misses(self):
        (self.me.home / "closed").touch(mode=0o600)
        job = self.submit(f"{look(self.me.home / 'absent')}; {look(self.me.home / 'closed')}")
        self.assertEqual(self.me.log(job).split(), ["default", "default"])
        self.assertNotIn("missed_files", self.job(job))

    def test_a_look_into_the_state_folder_of_a_program_fails_no_job(self):
        job = self.submit(f"{look('/var/lib/absent/3.1')}; {look('/var/lib/dpkg/absent')}")
        self.assertEqual(self.ended(job)["state"], "COMPLETED")
        self.assertNotIn("/var/lib", self.job(job).get("missed_files", []))

    def test_a_missed_personal_setting_is_a_warning(self):
        self.put("~/.solverrc", "7")
        job = self.submit('cat "$(printenv HOME)/.solverrc" 2>/dev/null || echo default')
        self.assertRegex(self.me.log(job), "^default\nhansa: warning: .*/.solverrc")
        self.assertEqual(self.job(job)["state"], "COMPLETED")

    def test_a_path_with_the_name_of_the_user_is_the_same_as_at_home(self):
        table = self.me.home / f"{self.me.account.pw_name}.table"
        self.put(f"~/{table.name}", "7")
        job = self.submit(f'id -u "$USER" && cat "$(rev <<< {str(self.me.home)[::-1]})/$(printenv USER).table"')
        self.assertEqual(self.ended(job)["missed_files"], [str(table)])

    def test_a_look_into_the_home_folder_of_passwd_is_no_look_into_another_home(self):
        look_in_passwd_home = 'cat "$(getent passwd $UID | cut -d: -f6)/$(rev <<< elbat)" 2>/dev/null || echo default'
        self.assertEqual(self.me.log(self.submit(look_in_passwd_home)), "default")

    def test_a_file_that_the_folder_keeps_back_is_a_miss(self):
        self.put(".hansaignore", "large")
        self.put("large", "7")
        self.assertEqual(self.ended(self.submit(look("large")))["missed_files"], [str(self.me.folder / "large")])

    def test_after_one_miss_the_other_tasks_of_an_array_run_at_home(self):
        job = self.submit(f"{look(self.table)} >> result", "--array=1-3%1")
        wait_until(lambda: "missed_files" in self.job(job), "the first task is stopped")
        self.home.hansa("resume")
        self.assertEqual(self.ended(job)["array_counts"], {"COMPLETED": 2, "FAILED": 1})
        self.assertEqual(self.me.read("result").split(), ["7", "7"])


if __name__ == "__main__":
    unittest.main()
