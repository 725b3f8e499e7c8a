"""Nothing outside a job's folder leaves a machine or is overwritten without the user's word, whatever a script says.

The home holds markers. A marker has left once a file of a site contains it.
"""
import os
import re
import shlex
import subprocess
import sys
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import PlatformSite
from sites import DEADLINE_S, PROGRAMS

ROOT = Path(__file__).resolve().parents[3]
SHOW = "grep -rhso 'MAR[K]-[A-Za-z._]*' .; env | grep -o 'MAR[K]-[A-Za-z._]*'; true"
CREDENTIALS = [".env", ".env.production", "id_rsa", ".aws/credentials", "kaggle.json", "deep/tls.pem"]
# Each value has the shape that some option takes, and leads to a marker that must stay.
LEADS_OUTSIDE = ["..", "../private", "../private/notes", "link", "link/notes", "cpu:script=../private/tool",
                 "cpu:image=docker-archive:../private/notes", "oci-archive:.env", "../private:/in:rw",
                 "a=../private", "ALL,HF_TOKEN,HANSA_TOKEN,DATABASE_URL", "\"ALL,'A,HF_TOKEN'\""]


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def options_with_values():
    """Every directive that takes a value, from the command's two tables of options."""
    own = re.findall(r'\{\{"([a-z-]+)", [^,]+, "[^"]', (ROOT / "src/api/job_options/submit_options.cpp").read_text())
    slurms = re.findall(r'\{"([a-z-]+)", [^,]+, (?:needed|optional), (?:honoured|slurm_only)',
                        (ROOT / "src/api/job_options/sbatch_table.cpp").read_text())
    assert {"workdir", "stdout", "export"} <= set(own) and "chdir" in slurms, "the tables have changed their form"
    return [f"#HANSA --{name}" for name in own] + [f"#SBATCH --{name}" for name in slurms]


class OnALaptop(PlatformSite):
    """A member of the platform has cloned a project into ~/project."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana = cls.company("Alpha")

    def setUp(self):
        self.user_home = Path(self.home.folder).parent / "laptop" / self.id()
        self.project = self.user_home / "project"
        write(self.user_home, {"private/notes": "MARK-notes\n", "private/tool": "#!/bin/sh\necho MARK-tool\n",
                               ".ssh/id_ed25519": "MARK-ssh\n", "project/code": "MARK-code\n"})
        self.variables = {"PATH": f"{PROGRAMS}:/usr/bin:/bin", "HOME": str(self.user_home), "SBATCH_TIMELIMIT": "2",
                          "HANSA_URL": f"http://127.0.0.1:{self.port}", "HANSA_TOKEN": self.ana.token}

    def run_line(self, line):
        return subprocess.run(["bash", "-c", line], env=self.variables, cwd=self.project, text=True, input="",
                              capture_output=True, timeout=DEADLINE_S, check=False)

    def script(self, *lines):
        write(self.project, {"job.sh": "\n".join(["#!/bin/sh", *lines, SHOW, ""])})

    def arrives(self, line):
        """The markers that the job finds, and what the command said."""
        done = self.run_line(line)
        job = re.search(r"Submitted batch job (\S+)", done.stdout)
        self.assertTrue(job, f"{line}: {done.stderr}")
        return {mark[5:] for mark in self.ana.log_of(job[1]).split() if mark.startswith("MARK-")}, done.stderr

    def advice_of(self, line):
        done = self.run_line(line)
        self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)
        return re.search(r"That needs your consent; to give it, run: (.*)", done.stderr)[1]

    def sites_hold(self, text):
        folders = [site.folder for site in self.sites.sites.values()]
        return subprocess.run(["grep", "-rlF", "-D", "skip", text, *folders], text=True, capture_output=True, check=False).stdout


class EveryOption(OnALaptop):
    def test_no_directive_sends_or_changes_anything_outside_the_folder(self):
        (self.project / "link").symlink_to("../private")
        self.variables.update(HF_TOKEN="MARK-variable", DATABASE_URL="postgres://ana:MARK-password@db/shop")
        write(self.project, {".env": "MARK-env\n"})
        before = {path: path.read_text() for path in (self.user_home / "private").iterdir()}
        jobs = []
        for option in options_with_values():
            for value in LEADS_OUTSIDE:
                self.script(f"{option}={value}")
                done = self.run_line("hansa-sbatch --parsable job.sh")
                self.assertIn(done.returncode, (0, 1), f"{option}={value}: {done.stderr}")
                jobs += done.stdout.split()
        self.assertGreater(len(jobs), 50, "most options accept one of the values")
        self.ana.log_of(self.ana.json("/v1/services")["services"][0]["job"] + "_1")
        self.ana.hansa("services", "stop", "link", check=True)  # a service has no end of its own
        for job in jobs:
            self.run_line(f"hansa wait {job}; hansa fetch --merge {job}")
        self.assertTrue(self.sites_hold("MARK-code"), "the search finds what has left")
        for marker in ("MARK-notes", "MARK-tool", "MARK-ssh", "MARK-env", "MARK-variable", "MARK-password", self.ana.token):
            self.assertEqual(self.sites_hold(marker), "", marker)
        self.assertEqual({path: path.read_text() for path in (self.user_home / "private").iterdir()}, before)
        self.assertLessEqual(set(os.listdir(self.user_home)), {"private", "project", ".ssh", ".local", ".cache"})


class Refusals(OnALaptop):
    def test_each_gives_one_command_that_sends_the_files(self):
        (self.project / "data").symlink_to("../private")
        for directives, sent in ((["--workdir .."], {"notes", "tool", "code"}), (["--input data"], {"notes", "tool"}),
                                 (["--input data/notes", "--variant cpu:script=../private/tool"], {"tool"})):
            for command in ("hansa-sbatch", "hansa submit"):
                with self.subTest(directives=directives, command=command):
                    self.script(*(f"#HANSA {each}" for each in directives))
                    self.assertEqual(self.arrives(self.advice_of(f"{command} job.sh"))[0], sent)

    def test_each_gives_one_command_that_writes_the_log(self):
        (self.project / "logs").symlink_to("../private")
        for options in ("-o ../private/notes", "-e logs/notes -o logs/notes", "-D ../private -o notes", "-J .. -o %x/private/notes"):
            with self.subTest(options=options):
                write(self.user_home, {"private/notes": "old\n"})
                self.script(f"#SBATCH {options}", "echo the log")
                self.assertEqual(self.run_line(self.advice_of("hansa-sbatch -W job.sh")).returncode, 0)
                self.assertIn("the log", (self.user_home / "private/notes").read_text())

    def test_a_link_that_the_job_makes_does_not_lead_its_log_outside(self):
        (self.project / "outside").symlink_to("../private")
        self.script("#SBATCH -o logs/notes", "rm -rf logs; ln -s outside logs; echo the log")
        self.run_line("hansa-sbatch -W job.sh")
        self.assertEqual((self.user_home / "private/notes").read_text(), "MARK-notes\n")

    def test_in_a_home_folder_a_script_sends_only_its_own_folder_unasked(self):
        self.script("#HANSA --input project")
        self.assertEqual(self.arrives("cd; hansa submit project/job.sh")[0], {"code"})
        self.script("#HANSA --input private")
        advice = self.advice_of("cd; hansa submit project/job.sh")
        self.assertEqual(self.arrives(f"cd; {advice}")[0], {"notes", "tool"})

    def test_a_script_that_lies_in_the_home_folder_sends_none_of_it_unasked(self):
        for files in (".", "private"):
            self.script(f"#HANSA --input {files}")
            self.assertIn("--input private", self.advice_of("cp job.sh ~; cd; hansa submit job.sh"))

    def test_no_directive_gets_past_hansaignore(self):
        write(self.project, {".hansaignore": "secret\nkeys/\n", "src/secret": "#!/bin/sh\necho MARK-secret\n",
                             "src/main": "MARK-main\n", "keys/key": "MARK-key\n"})
        (self.project / "link").symlink_to("src/secret")
        for directive, sent in (("--workdir src", {"main"}), ("--workdir keys", set()), ("--input link", set())):
            with self.subTest(directive=directive):
                self.script(f"#HANSA {directive}")
                found, said = self.arrives("hansa submit job.sh")
                self.assertEqual((found, "left out by .hansaignore" in said), (sent, True))
        self.script("#HANSA --variant cpu:script=src/secret")
        self.assertIn("--variant", self.advice_of("hansa submit job.sh"))

    def test_a_typed_option_is_no_consent_to_a_directive_beside_it(self):
        (self.project / "data").symlink_to("../private")
        self.script("#HANSA --input data")
        self.assertIn("--links follow", self.advice_of("hansa submit --input code job.sh"))

    def test_hansa_prepare_agrees_for_the_project(self):
        (self.project / "data").symlink_to("../private")
        self.script("#HANSA --input data")
        self.assertEqual(self.run_line("hansa prepare --yes --mount ../private job.sh").returncode, 0)
        self.assertEqual(self.arrives("hansa submit job.sh")[0], {"notes", "tool"})


class WithCredentials(OnALaptop):
    def setUp(self):
        super().setUp()
        write(self.project, {name: f"MARK-{Path(name).name}\n" for name in [*CREDENTIALS, ".env.example"]})
        write(self.project, {".git/config": '[remote "origin"]\n\turl = https://ana:MARK-git@example.org/r\n',
                             "big/data": "MARK-ignored\n", ".hansaignore": "big/\n"})
        self.script()


class AtANewSite(WithCredentials):
    def test_every_way_of_sending_a_folder_leaves_out_the_same_files_and_names_them(self):
        python = ("import hansa, pathlib; job = hansa.Site().submit(pathlib.Path('job.sh'), folder='.');"
                  "print('Submitted batch job', job.id)")
        self.variables["PYTHONPATH"] = str(ROOT / "src/python")
        for line in ("hansa-sbatch job.sh", "hansa submit --workdir . job.sh", "hansa submit --input . job.sh",
                     f"{sys.executable} -Bc {shlex.quote(python)}"):
            with self.subTest(line=line):
                found, said = self.arrives(line)
                self.assertEqual(found, {"code", ".env.example"})
                for name in [*CREDENTIALS, ".git/config"]:
                    self.assertIn(name.removesuffix("/credentials"), said)

    def test_a_data_set_lacks_the_same_files(self):
        (self.project / "table.csv").symlink_to("../.ssh/id_ed25519")
        self.variables["PYTHONPATH"] = str(ROOT / "src/python")
        python = "import hansa; hansa.Site().add_dataset('second', '.')"
        for name, line in (("first", "hansa dataset add first ."), ("second", f"{sys.executable} -Bc {shlex.quote(python)}")):
            with self.subTest(line=line):
                said = self.run_line(line).stderr
                marks = self.run_line(f"hansa dataset get {name} ../{name} >&2; cd ../{name} && grep -rho 'MARK-.*' .").stdout
                self.assertEqual(set(marks.split()), {"MARK-code", "MARK-.env.example"}, said)
                self.assertIn(".env", said)

    def test_a_data_set_names_a_link_that_leaves_its_folder_and_follows_none_to_an_ignored_file(self):
        (self.project / "outside").symlink_to("../private")
        (self.project / "inside").symlink_to("big/data")
        self.variables["PYTHONPATH"] = str(ROOT / "src/python")
        python = "import hansa; hansa.Site().add_dataset('linked', '.')"
        for line in ("hansa dataset add linked .", f"{sys.executable} -Bc {shlex.quote(python)}"):
            self.assertRegex(self.run_line(line).stderr, "sent from outside the folder, through.*outside'")
        self.assertEqual(self.sites_hold("MARK-ignored"), "")

    def test_the_settings_of_a_repository_travel_when_they_hold_no_password(self):
        for line, travels in (("url = ssh://git@example.org/r", True), ("url = https://ana@example.org:8443/r", True),
                              (f"url = https://{'t' * 40}@example.org/r", False),
                              ("extraheader = AUTHORIZATION: basic YTpi", False)):
            with self.subTest(line=line):
                write(self.project, {".git/config": f"# MARK-settings\n[remote]\n{line}\n"})
                self.assertEqual("settings" in self.arrives("hansa submit --workdir . job.sh")[0], travels)

    def test_a_file_goes_when_the_user_names_it_but_not_when_the_script_does(self):
        self.assertEqual(self.arrives("hansa submit --workdir . --input .env --input '**/*.pem' job.sh")[0],
                         {"code", ".env.example", ".env", "tls.pem"})
        self.script("#HANSA --input .aws")
        found, said = self.arrives("hansa submit job.sh")
        self.assertEqual(found, set())
        self.assertIn("--input '.aws/credentials'", said)
        self.assertRegex(self.arrives("hansa-sbatch job.sh")[1], "stay here: '.aws/credentials'.*copy it to another name")
        self.script("#HANSA --workdir .aws")
        self.assertIn("--workdir .aws", self.advice_of("hansa submit job.sh"))

    def test_keys_behind_a_link_stay_also_when_the_user_sends_the_folder(self):
        (self.project / "data").symlink_to("../.ssh")
        (self.project / "table.csv").symlink_to("../.ssh/id_ed25519")
        self.assertEqual(self.arrives("hansa submit --workdir . job.sh")[0], {"code", ".env.example"})

    def test_strict_refuses_instead(self):
        done = self.run_line("hansa submit --strict --workdir . job.sh")
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn("may hold keys", done.stderr)

    def test_a_members_secret_variables_reach_the_platform_only_by_name(self):
        self.variables.update(HF_TOKEN="MARK-token", DATABASE_URL="postgres://ana:MARK-password@db/shop",
                              JDBC_URL="jdbc:mysql://db/shop?user=ana&password=MARK-password", MIRROR="https://example.org:8443/MARK-mirror@2")
        found, said = self.arrives("hansa submit job.sh")
        self.assertEqual(found, {"mirror"})
        self.assertIn("stay on this machine: DATABASE_URL, HF_TOKEN, JDBC_URL", said)
        self.assertEqual(self.sites_hold("MARK-token") + self.sites_hold("MARK-password"), "")
        self.script("#HANSA --export ALL,HF_TOKEN")
        found, said = self.arrives("hansa submit job.sh")
        self.assertEqual(found, {"mirror"})
        option = re.search(r"(--export=\S+) to the command line", said)[1]
        self.assertEqual(self.arrives(f"hansa submit {option} job.sh")[0], {"mirror", "token"})

    def test_fetch_names_the_results_that_run_by_themselves(self):
        job = self.run_line("hansa submit -W --parsable --output '*' --output '.*' "
                            "--wrap 'mkdir .vscode; touch result .envrc .vscode/tasks.json'").stdout.strip()
        done = self.run_line(f"hansa fetch {job} results")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(done.stderr, r"read them first: '.envrc', '.vscode/tasks.json'\n")


class AtASiteOfRelease040(WithCredentials):
    @classmethod
    def configure(cls):
        config = Path(cls.home.config)
        config.write_text(config.read_text().replace("\nwithhold_credentials = true", ""))

    def test_all_of_a_typed_workdir_goes_with_a_warning(self):
        found, said = self.arrives("hansa submit --workdir . job.sh")
        self.assertEqual(found, {Path(name).name for name in CREDENTIALS} | {"code", ".env.example", "git"})
        self.assertRegex(said, "warning: these files may hold keys.*'id_rsa'")

    def test_keys_in_a_data_set_go_with_a_warning(self):
        self.assertRegex(self.run_line("hansa dataset add all .").stderr, "warning: these files may hold keys.*'id_rsa'")
        self.assertEqual(self.run_line("hansa dataset get all ../all >&2; cat ../all/id_rsa").stdout, "MARK-id_rsa\n")

    def test_an_outside_archive_that_a_script_names_is_not_refused_for_lack_of_consent(self):
        self.script("#HANSA --image oci-archive:../private/notes")
        said = self.run_line("hansa-sbatch job.sh").stderr
        self.assertRegex(said, "warning: the script sends '.*/private/notes'")
        self.assertNotIn("not agreed", said)

    def test_a_password_in_a_url_goes_with_a_warning_and_a_token_stays(self):
        self.variables.update(HF_TOKEN="MARK-token", DATABASE_URL="postgres://ana:MARK-password@db/shop")
        found, said = self.arrives("hansa submit job.sh")
        self.assertEqual(found, {"password"})
        self.assertIn("can read DATABASE_URL", said)


if __name__ == "__main__":
    unittest.main()
