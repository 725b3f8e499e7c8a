"""Write-back with real daemons: deletions, shared tables, rights, crashes, and folders that go."""
import os
import shutil
import unittest
from pathlib import Path

import support  # noqa: F401
from person import USER, AtHome, needs_root
from sites import wait_until

AWAY = "--sites away"


class Merge(AtHome):
    def running(self, mark, script, options=AWAY):
        job = self.me.sbatch(f"{script}; {self.sites.witnessed(mark, self.sites.until_released(mark))}", options)
        wait_until(lambda: self.sites.starts_of(mark), "the job has written")
        self.home.wait_for(job, "RUNNING")
        return job

    def wait(self, job):
        return self.me.run(f"hansa wait {job}").returncode

    def test_deleted_files_can_be_fetched_for_the_retention_time(self):
        self.me.shell("mkdir d; for n in $(seq 70); do echo $n >d/$n; done")
        job = self.me.sbatch("rm -r d", f"-W {AWAY} -o /dev/null")
        self.assertEqual(self.me.shell("ls -A"), "")
        self.home.kill()
        self.home.start()
        self.me.shell(f"hansa fetch --deleted {job} .")
        self.assertEqual(self.me.shell("cat d/1 d/70"), "1\n70")
        self.home.stop()
        for kept in Path(self.home.folder).glob("state/outputs/deleted-*"):
            os.utime(kept, (0, 0))
        self.home.start().sees(self.sites.away)
        self.assertIn("no longer kept", self.me.run(f"hansa fetch --deleted --list {job}").stderr)

    def test_nothing_is_deleted_while_a_result_is_missing(self):
        self.me.shell("echo 1 >data")
        job = self.me.sbatch(r"mv data $'\xff'", AWAY)
        self.assertEqual((self.wait(job), self.me.read("data")), (74, "1"))
        self.assertIn("'data' was deleted by the job, but stays at home", self.me.log(job))

    def test_each_task_adds_its_line_once_though_the_daemon_is_killed(self):
        self.me.shell("mkdir t; for n in $(seq 40); do echo head >t/$n; done")
        job = self.me.sbatch("echo done | tee -a t/*", f"{AWAY} -a 1-4 -o log --open-mode=append")
        wait_until(lambda: "done" in self.me.read("t/1"), "the write-back has begun")
        self.home.kill()
        self.home.start().sees(self.sites.away)
        self.assertEqual(self.wait(job), 0)
        self.assertEqual(self.me.shell("grep -hc done t/* log | uniq; ls -A").split(), ["4", "log", "t"])

    def test_tasks_that_add_the_same_line_to_a_new_file_lose_none(self):
        job = self.me.shell(f"sbatch --parsable {AWAY} -a 1-2 --wrap 'echo done >>progress'")
        self.wait(job)
        self.assertEqual(self.me.shell("cat progress*"), "done\ndone")

    def test_a_read_only_folder_changes_only_if_the_job_unlocks_it(self):
        self.addCleanup(self.me.shell, "chmod -R u+w .")
        self.me.shell("for d in kept gone opened closed; do mkdir $d; touch $d/a; chmod 555 $d; done")
        self.me.sbatch("rm -f kept/a; chmod u+w gone opened closed; rm -r gone; mv opened/a closed/b; chmod u-w closed",
                       f"-W {AWAY} -o /dev/null")
        self.assertEqual(self.me.shell("stat -c %n:%a *; echo */*").split(),
                         ["closed:555", "kept:555", "opened:755", "closed/a", "closed/b", "kept/a"])

    def test_the_only_log_replaces_an_empty_file_and_gets_the_remarks(self):
        job = self.running("logs", "echo 1 >~/kept", f"{AWAY} -o /dev/null -e errors")
        self.me.shell("touch errors")
        self.sites.release("logs")
        self.assertEqual(self.wait(job), 0)
        self.assertIn("'~/kept'", self.me.read("errors"))

    def test_a_link_by_the_folders_absolute_path_comes_home(self):
        self.me.shell("touch old; ln -s $PWD/old latest")
        job = self.me.sbatch("echo 1 >step; ln -sf $PWD/step latest", AWAY)
        self.assertEqual((self.wait(job), self.me.read("latest")), (0, "1"))

    def test_modes_and_acls_come_out_as_at_home(self):
        if not shutil.which("setfacl") or self.me.run("setfacl -m u:daemon:x .").returncode != 0:
            self.skipTest("no ACLs here")
        for mask in ("002", "077"):
            seen = [self.me.shell(
                f"mkdir {site}{mask}; cd {site}{mask}; umask {mask}; mkdir shared; echo 1 | tee a b c;"
                "setfacl -m u:daemon:rw a b c; setfacl -dm u:daemon:rwx shared;"
                f"sbatch -QW --sites {site} -o log --wrap 'mkdir d shared/d; echo 2 | tee a d/f shared/d/f >>b;"
                "mv c e';"
                "find . | sort | xargs getfacl") for site in ("home", "away")]
            self.assertEqual(*seen)

    @needs_root
    def test_files_of_another_user_keep_their_owner_and_their_writers(self):
        for name, mode in (("shared", 0o666), ("closed", 0o644), ("open", 0o666)):
            (self.me.folder / name).write_text("1\n")
            (self.me.folder / name).chmod(mode)
        with open(self.me.folder / "open", "a", encoding="utf-8"):
            job = self.me.sbatch("echo 2 | tee shared closed open", AWAY)
            self.assertEqual(self.wait(job), 74)
        self.assertEqual(self.me.shell("for f in shared* closed* open*; do echo $(stat -c %U $f):$(<$f); done").split(),
                         ["root:2", "root:1", f"{USER}:2", "root:1", f"{USER}:2"])

    def test_results_stay_out_of_a_folder_that_took_the_name(self):
        job = self.running("replaced", "echo 1 >result")
        self.me.shell("cd; rmdir project; mkdir project")
        self.sites.release("replaced")
        self.assertEqual((self.wait(job), self.me.shell("ls -A")), (74, ""))
        self.me.run(f"hansa fetch {job} copy")
        self.assertEqual(self.me.read("copy/result"), "1")

    def test_a_waiting_job_fails_when_its_folder_is_gone(self):
        busy = self.running("busy", "true", f"{AWAY} --gpus 4")
        self.addCleanup(self.sites.release, "busy")
        script = self.sites.witnessed("never", "touch result")
        queued = self.me.sbatch(script, f"{AWAY} --gpus 4")
        held = [self.me.sbatch(script, f"-H --sites {site}") for site in ("home", "away")]
        wait_until(lambda: self.home.job(queued)["host"], "it waits at its host")
        self.me.shell(f"cd; mv project old; mkdir project; hansa release {' '.join(held)}")
        for job in (queued, *held):
            self.assertIn("was deleted, moved or replaced", self.home.wait_for(job, "FAILED", "COMPLETED")["reason"])
        self.assertEqual((self.sites.starts_of("never"), self.me.shell("ls -A"), self.home.state(busy)),
                         (0, "", "RUNNING"))

    def test_a_deleted_folder_is_refused_at_submission(self):
        done = self.me.run("mkdir d; cd d; rmdir ../d; sbatch --wrap true")
        self.assertEqual(done.returncode, 1)
        self.assertIn("the current folder was deleted", done.stderr)

    def test_a_run_that_was_given_up_writes_nothing(self):
        self.me.shell("echo 1 >data")
        job = self.running("lost", f"if mkdir {self.sites.witness}/first; then rm data; touch stale; fi")
        self.sites.away.kill()
        self.sites.release("lost")
        wait_until(lambda: self.home.hansa("site", "forget", "away").returncode == 0, "away is given up")
        self.sites.away.start().sees(self.home)
        self.wait(job)
        self.assertEqual((self.sites.starts_of("lost"), self.me.shell("ls -A").split()),
                         (2, ["data", f"slurm-{job}.out"]))


if __name__ == "__main__":
    unittest.main()
