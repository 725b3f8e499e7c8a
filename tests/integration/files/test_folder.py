"""People's own accounts and their submission folders, at home and at another site."""
import json
import unittest
from pathlib import Path

import support  # noqa: F401
from person import USER, AtHome, Person, needs_root
from sites import free_port_pair, wait_until

AWAY = "--sites away"


class Folder(AtHome):
    @classmethod
    def configure(cls):
        cls.http = f"127.0.0.1:{free_port_pair()}"
        cls.home.set("", f'http = "{cls.http}"')
        cls.home.set("limits", 'folder_bytes_max = "1M"')
        cls.sites.away.set("", 'labels = ["path:/data/shared"]')

    def test_at_home_a_job_runs_as_its_user_in_the_folder_itself(self):
        job = self.me.sbatch(f"id -un; pwd; echo $SLURM_SUBMIT_DIR; {self.sites.until_released('live')}")
        expected = f"{USER}\n{self.me.folder}\n{self.me.folder}"
        wait_until(lambda: self.me.shell(f"hansa logs {job}") == expected, "its log grows while it runs")
        self.assertEqual(self.me.read(f"slurm-{job}.out"), expected)
        self.sites.release("live")
        self.assertEqual(self.me.log(job), expected)

    def test_a_silent_job_leaves_an_empty_file_and_at_home_no_copy_of_it(self):
        for site, is_kept in (("home", False), ("away", True)):
            with self.subTest(site):
                job = self.me.sbatch("true", f"-W --sites {site}")
                self.assertEqual((self.me.read(f"slurm-{job}.out"), self.me.shell(f"hansa logs {job}")), ("", ""))
                self.assertEqual(f"slurm-{job}.out" in self.me.shell(f"hansa fetch --list {job}"), is_kept)

    def test_streams_lie_where_sbatch_puts_them(self):
        for site in ("home", "away"):
            with self.subTest(site):
                self.me.shell(f"mkdir {site}; echo old > {site}/out")
                job = self.me.sbatch("echo out; echo err >&2", f"-W --sites {site} -D {site} -o out -e ~/%x.%j -J name")
                self.assertEqual((self.me.read(f"{site}/out"), self.me.read(f"../name.{job}")), ("out", "err"))

    def test_elsewhere_new_and_changed_files_and_deletions_come_back(self):
        self.me.shell("echo 1 | tee kept changed deleted")
        inode = (self.me.folder / "kept").stat().st_ino
        self.me.output("echo 2 >> changed; rm deleted; mkdir -p out/empty; cp kept out/.new; ln -s out latest", AWAY)
        self.assertEqual(self.me.shell("cat changed deleted latest/.new; ls out").split(), ["1", "2", "1", "empty"])
        self.assertEqual(self.me.shell(f"find . ! -user {USER}"), "")
        self.assertEqual((self.me.folder / "kept").stat().st_ino, inode)

    def test_a_file_that_was_changed_at_home_is_kept_and_both_are_told(self):
        self.me.shell("echo sent > table")
        job = self.me.sbatch(f"echo job > table; {self.sites.until_released('edit')}", AWAY)
        self.home.wait_for(job, "RUNNING")
        self.me.shell("echo mine > table")
        self.home.kill()
        self.sites.release("edit")
        self.home.start().sees(self.sites.away)
        for told in (self.me.log(job), self.home.job(job)["reason"]):
            self.assertIn(f"'table' was changed at home meanwhile: the job's copy is 'table.{job}'", told)
        self.assertEqual((self.me.read("table"), self.me.read(f"table.{job}")), ("mine", "job"))

    def test_a_result_that_cannot_be_written_is_told_and_can_be_fetched(self):
        self.me.shell("mkdir -m 555 closed; echo closed > .hansaignore")
        job = self.me.sbatch("mkdir closed; echo 1 > closed/result", AWAY)
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 74)
        self.me.run(f"hansa fetch {job} copy")
        self.assertEqual(self.me.read("copy/closed/result"), "1")

    def test_a_job_behind_others_finds_their_results(self):
        first = job = self.me.sbatch("echo 0 > chain", f"-H {AWAY} -J link")
        for step, options in enumerate((AWAY, "--sites home", f"{AWAY} --array=1-2%1"), 1):
            job = self.me.sbatch(f"echo {step} >> chain", f"{options} -d afterok:{job} -J link")
        last = self.me.sbatch("cat chain", f"{AWAY} -d singleton -J link")
        self.me.shell(f"scontrol release {first}")
        self.assertEqual(self.me.log(last).split(), ["0", "1", "2", "3", "3"])

    def test_the_tasks_of_an_array_each_bring_their_results(self):
        self.me.shell("echo in > input")
        self.me.sbatch("cp input result.$SLURM_ARRAY_TASK_ID", f"-W -a 1-20 {AWAY}")
        self.assertEqual(self.me.shell("cat result.*").split(), ["in"] * 20)

    def test_keys_and_ignored_files_stay_at_home(self):
        self.me.shell("mkdir -p .ssh sub/.aws; touch .ssh/id sub/.aws/credentials big data; echo big > .hansaignore")
        self.assertEqual(self.me.output("find . -type f ! -name slurm-$SLURM_JOB_ID.out | sort", AWAY).split(),
                         ["./.hansaignore", "./data"])

    def test_a_home_folder_and_a_large_one_keep_the_job_at_home(self):
        self.assertRegex(self.me.run("cd; hansa-sbatch --wrap true").stderr, "stays at home.*is a home folder")
        self.assertRegex(self.me.run("truncate -s 2M model.bin; hansa-sbatch --wrap true").stderr, "stays at home.*'model.bin'")
        self.assertEqual(self.me.output("ls; echo ran", AWAY), "ran")

    def with_unreadable_file(self, options, task=""):
        """Submits a job, and waits until its folder could not be copied."""
        job = self.me.sbatch("echo $HANSA_SITE", f"-H {options}")
        self.me.shell(f"echo > half.tmp; chmod 0 half.tmp; hansa release {job}")
        wait_until(lambda: "half.tmp" in self.me.run(f"hansa why {job}{task}").stdout, "hansa why names the file")
        self.assertNotIn("sites to which the job is limited", self.me.shell(f"hansa why {job}{task}"))
        return job

    def fill_home(self):
        job = self.me.sbatch("exec sleep 600", "--sites home --gpus 4 -t 600 -o /dev/null")
        self.addCleanup(self.me.run, f"hansa cancel {job}; hansa wait {job}")
        self.home.wait_for(job, "RUNNING")
        return job

    def test_tasks_leave_when_their_folder_can_be_copied_again(self):
        self.fill_home()
        job = self.with_unreadable_file("--gpus 1 -a 1-2", "_2")
        self.assertEqual(self.me.shell(f"rm -f half.tmp; hansa wait {job} >&2; cat slurm-*").split(), ["away", "away"])

    def test_a_failed_copy_does_not_keep_a_job_at_home_after_a_restart(self):
        self.fill_home()
        job = self.with_unreadable_file("--gpus 1")
        self.home.kill()
        self.me.shell("rm -f half.tmp")
        self.home.start().sees(self.sites.away)
        self.assertEqual(self.me.log(job), "away")

    def test_a_job_whose_folder_cannot_be_copied_starts_at_home(self):
        first = self.fill_home()
        job = self.with_unreadable_file("--gpus 1")
        self.me.shell(f"hansa cancel {first}")
        self.assertEqual(self.me.log(job), "home")

    def test_a_script_with_absolute_paths_runs_where_they_are(self):
        self.home.hansa("drain")
        self.addCleanup(self.home.hansa, "resume")
        bound = self.me.sbatch("true /data/own/file; echo $HANSA_SITE")
        self.assertEqual(self.me.output("true /data/shared/file /dev/null; echo $HANSA_SITE"), "away")
        self.home.hansa("resume")
        self.assertEqual(self.me.log(bound), "home")

    def test_a_folder_that_the_run_cannot_see_is_copied(self):
        hidden = Path(self.home.folder) / "project"
        hidden.mkdir()
        hidden.chmod(0o777)
        self.me.folder = hidden
        self.me.shell("echo seen > input")
        self.assertEqual(self.me.output("cat input", "--sites home"), "seen")

    @needs_root
    def test_a_job_of_root_runs_as_nobody_in_a_copy(self):
        root = Person(self.home, "root")
        root.shell("echo in > input")
        self.assertEqual(root.output("id -un; cp input result"), "nobody")
        self.assertEqual(root.read("result"), "in")

    @needs_root
    def test_a_token_has_an_account_only_where_root_assigned_one(self):
        for words, account in (([], "nobody"), (["--account", USER], USER)):
            token = json.loads(self.home.hansa("token", "create", "--json", "--user", USER, *words).stdout)["token"]
            job = self.me.shell(f"HANSA_SOCKET= HANSA_URL=http://{self.http} HANSA_TOKEN={token} "
                                "hansa submit --parsable --wait -- id -un")
            self.assertEqual(self.home.hansa("logs", job).stdout.strip(), account)

    @needs_root
    def test_a_run_at_another_site_gets_neither_the_account_nor_another_folder(self):
        self.me.shell("mkdir ../private; touch ../private/diary")
        self.me.output(f"HANSA_FOLDER={self.me.home}/private sbatch --parsable --sites home --wrap 'id -un; ls' > child", AWAY)
        self.assertEqual(self.me.shell("hansa logs -f $(cat child)"), "hansa-guest")


if __name__ == "__main__":
    unittest.main()
