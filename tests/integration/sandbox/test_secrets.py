"""Variables that hold keys stay at home, and a host forgets the others."""
import re
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from person import AtHome
from sites import wait_until

SECRET = ["AWS_SECRET_ACCESS_KEY", "ALIBABA_CLOUD_ACCESS_KEY_SECRET", "HF_TOKEN", "OPENAI_API_KEY", "PGPASSWORD",
          "TENCENTCLOUD_SECRETKEY", "npm_config__authToken", "MYSQL_PWD"]
PLAIN = ["TOKENIZERS_PARALLELISM", "MAX_TOKENS", "KEYBOARD", "GIT_AUTHOR_NAME", "BYPASS"]
NAMES = "env | grep =marker- | cut -d= -f1"


def files_with(site, text):
    return subprocess.run(["grep", "-rlF", "-D", "skip", text, site.folder], text=True, capture_output=True,
                          check=False).stdout.split()


class WithSecrets(AtHome):
    def setUp(self):
        super().setUp()
        self.me.environment.update({name: f"marker-{name}" for name in SECRET + PLAIN})

    def start_away(self, body="sleep 600", options=""):
        job = self.me.sbatch(body, f"--sites away {options}")
        self.addCleanup(self.me.run, f"scancel {job}; hansa wait {job}")
        self.home.wait_for(job, "RUNNING")
        return job


class ANewSite(WithSecrets):
    def test_another_site_gets_none_of_them_and_the_job_says_which(self):
        job = self.me.sbatch(NAMES, "--sites away")
        self.assertCountEqual(self.me.log(job).split(), PLAIN)
        self.assertIn(", ".join(sorted(SECRET)), self.me.shell(f"hansa job {job}"))
        self.start_away()
        self.assertTrue(files_with(self.sites.away, "marker-KEYBOARD"))
        self.assertEqual(files_with(self.sites.away, "marker-PGPASSWORD"), [])

    def test_neither_a_task_nor_a_rerun_takes_them_along(self):
        self.me.sbatch(NAMES, "-W --sites away --array 1-2 -o task%a")
        self.assertCountEqual(self.me.read("task2").split(), PLAIN)
        job = self.me.sbatch(NAMES, "-W --sites away")
        self.me.shell(f"hansa rerun {job}")
        self.assertCountEqual(self.me.log(int(job) + 1).split(), PLAIN)

    def test_a_job_elsewhere_cannot_ask_its_origin_for_them(self):
        ask = ("python3 - <<'END'\nimport os, socket\nto = socket.socket(socket.AF_UNIX)\n"
               "to.connect(os.environ['HANSA_SOCKET'])\njob = os.environ['HANSA_JOB_ID']\n"
               "to.sendall(f'GET /v1/jobs/{job}/source HTTP/1.1\\r\\nConnection: close\\r\\n\\r\\n'.encode())\n"
               "print(to.makefile().read())\nEND")
        said = self.me.output(ask, "--sites away")
        self.assertRegex(said, "^HTTP/1.1 ")
        self.assertNotIn("marker-PGPASSWORD", said)

    def test_a_job_that_its_host_requeued_comes_home_without_them(self):
        blocker = self.me.sbatch("sleep 600", "--gpus=4 --sites home")
        self.home.wait_for(blocker, "RUNNING")
        self.me.environment["HANSA_TRAVEL"] = "always"  # the script names a path outside
        job = self.me.sbatch(f'if [ "$SLURM_RESTART_COUNT" ]; then echo $HANSA_SITE $({NAMES}); exit; fi\n'
                             f"{self.sites.until_released('requeue')}\n"
                             "scontrol requeue $SLURM_JOB_ID; exec sleep 600", "--gpus=4")
        self.home.wait_for(job, "RUNNING")
        self.me.run(f"scancel {blocker}; hansa wait {blocker}")
        self.sites.release("requeue")
        self.assertCountEqual(self.me.log(job).splitlines()[-1].split(), ["home"] + PLAIN)

    def test_a_child_of_a_job_elsewhere_gets_a_copy_of_the_folder_at_home(self):
        self.me.shell("chmod 777 . ..; echo key > .netrc")
        child = self.me.output("sbatch --parsable --sites home --wrap 'echo > .envrc; ls -A'", "--sites away")
        self.assertNotIn(".netrc", self.me.log(child))
        self.assertFalse((self.me.folder / ".envrc").exists())

    def test_a_job_at_home_has_them_all(self):
        self.assertCountEqual(self.me.output(NAMES, "--sites home").split(), SECRET + PLAIN)

    def test_one_that_export_names_travels(self):
        said = self.me.output(f"{NAMES} # HF_TOKEN", "--sites away --export ALL,HF_TOKEN")
        self.assertCountEqual(said.split(), ["HF_TOKEN"] + PLAIN)

    def test_one_that_only_a_directive_names_stays_for_jobs_at_home(self):
        script = f"#SBATCH --export=ALL,HF_TOKEN\n{NAMES}"
        self.assertCountEqual(self.me.output(script, "--sites away").split(), PLAIN)
        self.assertCountEqual(self.me.output(script).split(), SECRET + PLAIN)

    def test_a_password_in_a_url_stays_too(self):
        self.me.environment["DATABASE_URL"] = "postgres://ana:marker-url@db/shop"
        self.assertCountEqual(self.me.output("env | grep marker- | cut -d= -f1", "--sites away").split(), PLAIN)

    def test_a_script_that_names_one_waits_at_home(self):
        blocker = self.me.sbatch("sleep 600", "--gpus=4 --sites home")
        self.home.wait_for(blocker, "RUNNING")
        job = self.me.sbatch("echo $HANSA_SITE ${HF_TOKEN}", "--gpus=4")
        self.assertEqual(self.me.output("echo $HANSA_SITE $HF_TOKENS", "--gpus=4"), "away")
        self.assertIn("To let both travel, add --export=ALL,HF_TOKEN ", self.me.shell(f"hansa job {job}"))
        self.me.shell(f"scancel {blocker}")
        self.assertEqual(self.me.log(job), "home marker-HF_TOKEN")

    def test_a_user_who_sends_such_a_script_away_is_warned(self):
        for command in ("hansa-sbatch", "hansa-sbatch --parsable", "hansa submit --time 1m"):
            done = self.me.run(f"{command} --sites away --wrap 'echo $PGPASSWORD'")
            self.assertIn("PGPASSWORD, which no other site gets", done.stderr)
        self.assertEqual(self.me.run("hansa-sbatch --parsable --wrap 'echo $PGPASSWORD'").stderr, "", "this job stays, and misses nothing")

    def test_the_advice_sends_all_secrets_that_a_script_names_and_keeps_its_own_export(self):
        own = "RATE=0.1,PGPASSWORD,HF_TOKEN"
        script = f"#SBATCH --export={own}\necho $RATE $PGPASSWORD $HF_TOKEN $KEYBOARD"
        said = self.me.shell(f"hansa job {self.me.sbatch(script, '-W --sites away')}")
        option, = re.findall(r"add (\S+) to the command line; .* write its list in place of ALL", said)
        self.assertEqual(option, "--export=ALL,HF_TOKEN,PGPASSWORD")
        self.assertEqual(self.me.output(script, f"--sites away {option.replace('ALL', own)}"), "0.1 marker-PGPASSWORD marker-HF_TOKEN")

    def test_a_job_that_may_leave_without_its_file_of_keys_says_so_also_with_parsable(self):
        self.me.shell("echo A=1 > .env")
        for options in ("", "--sites away"):
            done = self.me.run(f"hansa-sbatch --parsable -W {options} --wrap true")
            self.assertIn("'.env'", done.stderr)
            self.assertIn("'.env'", self.me.shell(f"hansa job {done.stdout}"))
        self.assertEqual(self.me.run("hansa-sbatch --parsable -W --sites home --wrap true").stderr, "")

    def test_a_job_that_names_a_file_of_keys_is_told_a_way_that_sends_them(self):
        self.me.shell("echo A=1 > .env")
        self.assertIn("a copy with another name", self.me.run("hansa-sbatch -W --wrap '. ./.env'").stderr)
        self.me.shell("cp .env settings")
        self.assertEqual(self.me.output(". ./settings; echo $A", "--sites away"), "1")

    def test_the_host_forgets_the_environment(self):
        self.me.environment["LONG"] = "soon-forgotten " * 3000
        running = self.start_away()
        self.assertTrue(files_with(self.sites.away, "soon-forgotten"))
        self.me.output("true", "--sites away")
        self.me.shell(f"scancel {running}")
        wait_until(lambda: not files_with(self.sites.away, "soon-forgotten"), "no file of the host holds the value")
        self.sites.away.kill()
        self.sites.away.start()
        self.assertEqual(self.me.output("echo again", "--sites away"), "again")

    def test_a_start_file_does_not_come_home(self):
        job = self.me.sbatch("echo x > .envrc", "--sites away")
        self.assertEqual(self.me.run(f"hansa wait {job}").returncode, 74)
        self.assertIn("runs by itself", self.me.shell(f"hansa job {job}"))
        self.assertFalse((self.me.folder / ".envrc").exists())
        self.me.shell(f"mkdir apart; cd apart; hansa fetch {job}; find . -name .envrc | grep .")


class SitesThatKeepTheOldWays(WithSecrets):
    @classmethod
    def configure(cls):
        config = Path(cls.home.config)
        config.write_text(config.read_text().replace("\nwithhold_secrets = true", "\nwrite_back_start_files = true"))
        cls.sites.away.set("", "keep_guest_environments = true")

    def test_they_travel_and_user_and_operator_are_told(self):
        done = self.me.run(f"hansa-sbatch --sites away --wrap '{NAMES}; echo x > .envrc'")
        job = done.stdout.split()[-1]
        self.assertCountEqual(self.me.log(job).split(), SECRET + PLAIN)
        for said in (done.stderr, self.me.shell(f"hansa job {job}")):
            self.assertIn("can read " + ", ".join(sorted(SECRET)), said)
        self.assertIn("withhold_secrets", self.home.log())
        self.assertEqual(self.me.read(".envrc"), "x")
        self.sites.away.stop()
        self.assertTrue(files_with(self.sites.away, "marker-PGPASSWORD"))


if __name__ == "__main__":
    unittest.main()
