"""After one consent, jobs with installed programs leave with their user's settings, and one command mends a miss."""
import json
import re
import unittest

import support  # noqa: F401
from home_systems import PersonAtHome, Software, needs_own_software
from sites import Federation, wait_until

POOL = "name=cpu,nodes=2,cpus=4,memory_gb=8"
# Like Rscript, this program reads files that the job's script does not name, and goes on without them.
PROGRAM = """foreach name $argv {
  if {[catch {open $env(HOME)/[string reverse $name]} file]} {puts default} else {puts [string trim [read $file]]}
}
"""
OF_PACKAGES = ("/etc/manpath.config", "/etc/csh/cshrc.d/site", "/etc/php/8.2/cli/php.ini", "/var/lib/gems/3.1.0/gem.rb")


def seek(path):
    """Hansa can't read the path from this line, in which variables may stand."""
    return f'cat "$(eval echo "$(echo \'{path[::-1]}\' | rev)")" 2>/dev/null || echo default'


@needs_own_software
class StandingConsent(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(home=POOL, away=POOL))
        cls.home = cls.sites.home
        software = Software(cls.home).fill_with_little()
        for path in OF_PACKAGES:
            software.write(path, "of home\n")
        software.write("/etc/wgetrc", "http_proxy = http://proxy\n")
        software.path("/var/lib/plugins/3.1").mkdir(parents=True)
        cls.sites.start()
        if "hansa:misses" not in cls.sites.away.hansa("sites", "--json").stdout:
            raise unittest.SkipTest("this machine can't mount FUSE beneath an overlay")
        software.publish()

    def setUp(self):
        self.home.hansa("drain")
        self.me = PersonAtHome(self.home)
        self.put("read.tcl", PROGRAM)
        self.put("~/.Rprofile", "digits")

    def put(self, path, text):
        self.me.shell(f'f={path}; mkdir -p "$(dirname "$f")"; cat > "$f"', input=text + "\n")

    def submit(self, *names, options="", more=""):
        reversed_names = " ".join(name[::-1] for name in names)
        return self.me.sbatch(f"{more}\ntclsh read.tcl {reversed_names}; echo $HANSA_SITE", options)

    def job(self, job):
        return json.loads(self.me.shell(f"hansa job --json {job}"))

    def mounts(self, job):
        return [mount["path"].removeprefix(f"{self.me.home}/") for mount in self.job(job)["request"].get("mounts", [])]

    def agree(self):
        return self.me.shell("hansa prepare --all-projects --yes")

    def test_a_job_leaves_with_its_settings_only_between_the_consent_and_its_withdrawal(self):
        self.put("~/.Renviron", "GITHUB_PAT=abc")
        self.assertIn("nothing was changed", self.me.shell("hansa prepare --all-projects"))
        held = self.submit(".Rprofile", options="-H")
        self.assertEqual(self.mounts(held), [])
        advice, = re.findall("(?s): (hansa prepare --all-projects)\n.*stays at home", self.me.shell(f"hansa why {held}"))
        self.assertRegex(self.me.shell(f"{advice} --yes"), r"(?s)\.Rprofile +7 B.*\.Renviron' is not sent")
        self.put("~/.ncbirc", "made later")
        job = self.submit(".Rprofile", ".ncbirc")
        self.assertEqual(self.me.log(job).splitlines(), ["digits", "made later", "away"])
        self.assertEqual(self.mounts(job), [".Rprofile", ".ncbirc"])
        self.me.shell("hansa prepare --all-projects --forget")
        held = self.submit(".Rprofile", options="-H")
        self.assertEqual(self.mounts(held), [])
        self.assertIn("stays at home", self.me.shell(f"hansa why {held}"))

    def test_a_plain_script_takes_no_settings_and_at_home_a_job_can_replace_them(self):
        self.agree()
        self.assertEqual(self.mounts(self.me.sbatch("echo plain", "-H")), [])
        self.home.hansa("resume")
        self.put("replace.tcl", "file rename -force new $env(HOME)/[string reverse eliforpR.]")
        job = self.submit(".Rprofile", more="echo new > new; tclsh replace.tcl")
        self.assertEqual((self.mounts(job), self.me.log(job).split()), ([".Rprofile"], ["new", "home"]))

    def ended(self, body, options=""):
        """The first run's log, and the files that it missed."""
        job = self.me.sbatch(body, f"--no-requeue --sites away {options}")
        return self.me.log(job), self.job(job).get("missed_files", [])

    def test_a_login_shell_and_a_job_without_variables_take_their_settings(self):
        self.agree()
        self.put("~/.profile", "GREETING=hello")
        self.put("~/.sqliterc", ".mode csv")
        job = self.me.shell("sbatch --parsable --no-requeue", input="#!/bin/bash -l\necho $GREETING $HANSA_SITE\n")
        self.assertEqual(self.me.log(job), "hello away")
        self.assertEqual(self.mounts(self.me.sbatch("bash -e --login -c true", "-H")), [".profile"])
        self.assertEqual(self.mounts(self.me.sbatch("bash -c 'ls -l'", "-H")), [])
        self.assertIn(".sqliterc", self.mounts(self.submit(options="-H --export=NONE")))

    def test_the_files_that_packages_keep_outside_usr_stop_no_run(self):
        self.agree()
        log, missed = self.ended("\n".join(seek(path) for path in (*OF_PACKAGES, "/etc/wgetrc", "/var/lib/plugins/3.1/a")))
        self.assertEqual((log.splitlines(), missed), (["of home"] * len(OF_PACKAGES) + ["default"] * 2, []))

    def test_a_path_with_the_name_of_the_user_is_the_same_as_at_home(self):
        self.put("~/$USER.table", "7")
        for name in ("$USER", "$(whoami)"):
            self.assertEqual(self.ended(seek(f"~/{name}.table"))[1], [f"{self.me.home}/{self.me.account.pw_name}.table"])

    def test_the_account_of_a_job_that_keeps_its_home_has_that_home(self):
        self.put("~/table", "7")
        self.assertEqual(self.ended(seek(f"~{self.me.account.pw_name}/table"), "--export=ALL,HOME")[1], [f"{self.me.home}/table"])

    def test_a_stopped_job_runs_again_at_home_unless_it_forbids_that(self):
        self.agree()
        self.put("~/table", "7")
        again = self.submit("table")
        once = [self.submit("table", options="--no-requeue"), self.submit("table", more="#SBATCH --no-requeue")]
        for job in once:
            self.me.run(f"hansa wait {job}")
            self.assertEqual(self.job(job)["state"], "FAILED")
        wait_until(lambda: "missed_files" in self.job(again), "the run is stopped")
        self.home.hansa("resume")
        self.assertEqual(self.me.log(again).split()[-2:], ["7", "home"])

    def test_one_command_from_any_folder_sends_missed_files_and_their_siblings(self):
        self.agree()
        names = ("mouse.nin", "mouse.nsq", ".solverrc")
        for name in names:
            self.put(f"~/{name}", name)
        self.me.shell("mkdir logs")
        job = self.submit("mouse.nin", ".solverrc", options="--no-requeue -D logs", more="cd ..")
        self.me.run(f"hansa wait {job}")
        self.assertIn(f"'{self.me.home}/mouse.nin'", self.me.shell(f"hansa job {job}"))
        advice = re.search(r"hansa prepare --missed [\w-]+", self.me.shell(f"hansa why {job}"))[0]
        self.assertIn("must agree", self.home.hansa(*advice.split()[1:], "--yes").stderr)
        self.assertRegex(self.me.shell(f"cd /; {advice}"), r"(?s)mouse.nsq +10 B.*nothing was changed")
        self.assertFalse((self.me.folder / "hansa.toml").exists())
        self.assertIn("submit it again", self.me.shell(f"cd /; {advice} --yes"))
        self.assertEqual(self.me.log(self.submit(*names)).split(), [*names, "away"])
        self.me.shell("mkdir ~/other; cp read.tcl ~/other")
        self.me.folder = self.me.home / "other"
        self.assertEqual(self.mounts(self.submit(".solverrc", options="-H")), [".Rprofile", ".solverrc"])

    def test_an_array_gets_the_files_that_its_tasks_missed(self):
        self.agree()
        self.put("~/table", "7")
        array = self.submit("table", options="--array=1-2%1 --no-requeue")
        wait_until(lambda: "missed:" in self.me.shell(f"hansa why {array}"), "the first task is stopped")
        told = self.me.shell(f"hansa prepare --yes --missed {array}")
        self.assertIn("~/table", self.me.read("hansa.toml"))
        self.me.shell(re.search(r"hansa-scancel \S+ \d+", told)[0])
        self.me.run(f"hansa wait {array}")
        self.assertEqual(self.job(array)["array_counts"], {"CANCELLED": 1, "FAILED": 1})


if __name__ == "__main__":
    unittest.main()
