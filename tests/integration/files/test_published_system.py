"""An operator publishes a small system, and jobs run in it at hosts that have none of its files."""
import json
import random
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from home_systems import CERTIFICATE, PersonAtHome, Software, SystemRuns, needs_own_software
from mounted_runs import hand_to_ordinary_user
from sites import Federation, wait_until

POOL = "name=cpu,nodes=2,cpus=4,memory_gb=8"
POLICY = '[reach]\nusers = ["*"]\n[system]\nsites = ["away", "plain"]\nregions = ["cn/west"]\nkeep = ["/usr/local/licensed*", "/usr/local/Licensed"]\n'
MIB = 1 << 20


@needs_own_software
class Published(SystemRuns, unittest.TestCase):
    """Root runs the daemon of away, and an ordinary user that of plain. The site rival may not have the system."""
    host = "away"

    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(home=POOL, away=POOL, plain=POOL, rival=POOL))
        cls.home = cls.sites.home
        cls.software = software = Software(cls.home).fill_with_little()
        software.write("/usr/local/licensed-2/run", "#!/bin/sh\n", 0o755)
        software.write("/usr/local/free/notes", "for a group", 0o640)
        software.write("/usr/local/free/server.pem", CERTIFICATE.replace("CERTIFICATE", "PRIVATE KEY"))
        software.write("/usr/local/free/table", random.Random(1).randbytes(2 * MIB))
        software.write("/etc/profile.d/proxy.sh", "export https_proxy=http://site:secret@proxy\n")
        software.write("/etc/slurm/slurm.conf", "ClusterName=home\n")
        cls.home.set("backend", 'modules_kept = ["paid"]')
        cls.home.write_policy(POLICY)
        cls.sites.plain.spare_network_notice()
        hand_to_ordinary_user(cls.sites.plain)
        cls.sites.start()
        cls.preview = cls.home.hansa("system", "publish", input="")
        cls.listed_after_preview = cls.systems()
        software.publish()

    @classmethod
    def systems(cls):
        return json.loads(cls.home.hansa("system", "list", "--json").stdout)["systems"]

    def setUp(self):
        self.home.hansa("drain")
        self.me = PersonAtHome(self.home)

    def publish_again(self):
        self.home.hansa("resume")
        self.software.publish()
        self.home.hansa("drain")

    def status(self):
        return " ".join(self.home.hansa("status").stdout.split())

    def why(self, body, options=""):
        return " ".join(self.me.shell(f"hansa why {self.me.sbatch(body, '-H ' + options)}").split())

    def test_the_operator_sees_what_would_leave_and_nothing_leaves_without_a_yes(self):
        self.assertEqual((self.preview.returncode != 0, self.listed_after_preview), (True, []))
        self.assertIn("--yes", self.preview.stderr)
        sections = {title: " ".join(lines.split()) for title, lines in re.findall(r"(?m)^(\S.*)\n((?:  .*\n)+)", self.preview.stdout)}
        for title, text in (("would leave, ", "/usr/local/free 2"), ("These modules would leave", "fft/3 solver/9"),
                            ("These modules stay", "paid/1"), ("Kept back", "/opt/apps/paid/1 /opt/modules/paid/1 /usr/local/licensed-2"),
                            ("no such file", "/usr/local/Licensed"), ("a password", "/etc/profile.d/proxy.sh /usr/local/free/server.pem"),
                            ("not everybody", "/usr/local/free/notes"), ("These sites", "away plain"),
                            ("Through a centre", "cn/west")):
            self.assertIn(text, "".join(lines for each, lines in sections.items() if title in each), self.preview.stdout)

    def test_a_new_site_is_told_to_publish(self):
        told = self.home.hansa("init", f"{self.sites.folder}/new", "--site", "new", "--region", "cn", "--pool", POOL).stdout
        self.assertIn("hansa system publish", told)

    def test_a_project_that_sends_its_module_itself_still_runs(self):
        self.me.shell("cat > job.sh; hansa prepare --modules --yes job.sh", input="#!/bin/bash\nmodule load fft; fft; cat /etc/os-release\n")
        self.assertEqual(self.me.log(self.me.shell("sbatch --parsable --sites away job.sh")), "fft/3 away\nNAME=home")

    def test_prepare_proposes_nothing_that_is_published(self):
        self.me.shell("echo 1 > ~/input; cat > job.sh", input="#!/bin/bash\nmodule load fft; /opt/apps/solver/9/bin/solver < ~/input\n")
        self.assertNotIn("/opt", self.me.shell("hansa prepare --yes job.sh"))
        self.assertEqual(self.me.log(self.me.shell("sbatch --parsable --sites away job.sh")), "solver/9 away")

    def test_only_an_operator_publishes_or_withdraws(self):
        for action in ("publish", "withdraw"):
            self.assertIn("only an operator", self.me.run(f"hansa system {action} --yes").stderr)

    def test_a_host_gets_certificates_but_no_secret_no_kept_file_and_no_module_that_is_not_loaded(self):
        self.assertEqual(self.at_host("ls /etc/ssl/certs /usr/local /usr/local/free | xargs"),
                         ["/etc/ssl/certs: house.pem /usr/local: free /usr/local/free: table"])
        cached = {file.name for file in Path(self.sites.away.folder, "state/cache").rglob("*")}
        self.assertIn("house.ttf", cached)
        self.assertFalse(cached & {"proxy.sh", "slurm.conf", "group", "server.pem", "notes", "licensed-2", "run"})
        self.assertFalse([file for file in Path(self.sites.away.folder, "state/cache").rglob("paid") if file.is_file()])
        self.assertEqual(self.at_host("echo /opt/apps/*/*", "--travel always", "module load fft"), ["/opt/apps/fft/3"])

    def test_an_unchanged_script_with_a_module_leaves_by_itself(self):
        job = self.me.sbatch("module load solver 2>/dev/null; solver")
        self.assertRegex(self.me.log(job), "^solver/9 (away|plain)$")
        self.assertIn("published system", self.me.shell(f"hansa why {job}"))

    def test_the_check_of_another_site_does_not_wait_for_the_system(self):
        self.assertIn("test job OK", self.home.hansa("site", "check", "away").stdout)
        canary = int(self.me.sbatch("true", "-H")) - 1
        why = self.home.hansa("why", "--json", str(canary)).stdout
        self.assertEqual(("away" in why, "missing_bytes" in why), (True, False))

    def test_a_shell_in_the_job_is_in_the_system_too(self):
        job = self.me.sbatch("sleep 600", "--sites away")
        self.addCleanup(self.me.shell, f"scancel {job}")
        self.home.wait_for(job, "RUNNING")
        self.assertEqual(self.me.shell(f"hansa shell {job} cat /etc/os-release"), "NAME=home")

    def test_an_ordinary_users_daemon_runs_jobs_in_it_too(self):
        self.host = "plain"
        self.test_a_job_and_its_steps_have_the_files_modules_and_variables_of_home()
        self.test_a_write_outside_the_jobs_own_folders_fails()

    def test_a_site_that_may_not_have_it_and_a_job_on_several_nodes_use_the_software_of_the_host(self):
        of_host = Path("/etc/os-release").read_text(encoding="utf-8").splitlines()
        self.assertEqual(self.at_host("cat /etc/os-release", "-N2"), of_host)
        self.host = "rival"
        self.assertEqual(self.at_host("cat /etc/os-release"), of_host)
        self.assertFalse(list(Path(self.sites.rival.folder).rglob("house.ttf")))
        self.assertIn("stays at home", self.why("module load solver; solver", "--sites home,rival"))

    def test_a_job_stays_for_a_kept_module_an_unwatched_program_or_a_file_outside(self):
        self.me.shell("echo 1 > ~/input; mkdir -p ~/modules/fft; echo '#%Module' > ~/modules/fft/3")
        for body in ("module load paid; paid", "tclsh a.tcl", "module load fft; fft ~/input", "touch /opt/apps/fft/3/result"):
            self.assertIn("stays at home", self.why(body), body)
        self.me.environment["MODULEPATH"] = f"{self.me.home}/modules:/opt/modules"
        self.assertIn("stays at home", self.why("module load fft"))

    def test_a_job_stays_if_a_published_script_or_link_leads_to_a_file_outside(self):
        self.me.shell("echo 1 > ~/database")
        self.software.add_module("search/1")
        self.software.write("/opt/apps/search/1/bin/search", f"#!/bin/sh\ncat {self.me.home}/database\n", 0o755)
        self.software.path("/opt/apps/search/1/database").symlink_to(self.me.home / "database")
        self.publish_again()
        for body in ("/opt/apps/search/1/bin/search", "cat /opt/apps/search/1/database"):
            self.assertRegex(self.why(body), "stays at home.*database', which the site's published system", body)
        self.assertNotIn("stays at home", self.why("/opt/apps/fft/3/bin/fft"))

    def test_status_notices_new_software_and_an_update_sends_little_while_waiting_jobs_keep_their_version(self):
        self.publish_again()
        self.at_host("true")
        self.assertNotIn("older than", self.status())
        waiting = self.me.sbatch("ls /usr/local | grep -x bin || echo old", "-H --sites away")
        self.software.write("/usr/local/bin/new", "#!/bin/sh\n", 0o755)
        self.addCleanup(self.publish_again)
        self.addCleanup(self.software.path("/usr/local/bin").rmdir)
        self.addCleanup(self.software.path("/usr/local/bin/new").unlink)
        wait_until(lambda: "run hansa system publish" in self.status(), "status warns")
        self.publish_again()
        self.assertNotIn("older than", self.status())
        job = self.me.sbatch("ls /usr/local/bin", "--sites away")
        self.assertEqual(self.me.log(job), "new")
        self.me.shell(f"scontrol release {waiting}")
        self.assertEqual(self.me.log(waiting), "old")
        why = json.loads(self.me.shell(f"hansa why --json {job}"))
        self.assertLess(int(re.search(r'"missing_bytes": (\d+)', json.dumps(why))[1]), self.systems()[0]["bytes"] / 3)

    def test_a_job_stays_while_its_module_or_its_file_is_newer_than_the_system(self):
        self.software.add_module("mesh/1")
        self.software.write("/opt/apps/mesh/1/grid", "coarse")
        self.publish_again()
        self.software.write("/opt/apps/mesh/1/grid", "fine")
        self.assertIn("stays at home", self.why("cat /opt/apps/mesh/1/grid"))
        self.software.add_module("mesh/2")
        self.assertIn("stays at home", self.why("module load mesh; mesh"))
        wait_until(lambda: "older than" in self.status(), "status warns")
        self.publish_again()
        self.assertEqual(self.at_host("module load mesh; mesh; cat /opt/apps/mesh/1/grid"), ["mesh/2 away", "fine"])

    def test_the_list_says_when_no_site_gets_the_system_because_more_is_kept_back(self):
        self.publish_again()
        self.assertEqual(self.home.hansa("system", "list").stderr, "")
        self.home.write_policy(POLICY.replace('keep = [', 'keep = ["/usr/local/free", '))
        self.addCleanup(self.home.hansa, "reload")
        self.addCleanup(self.home.write_policy, POLICY)
        self.home.hansa("reload")
        self.assertIn("so no site gets it", " ".join(self.home.hansa("system", "list").stderr.split()))

    def test_it_outlasts_a_restart_and_after_a_withdrawal_jobs_stay_as_before(self):
        self.home.stop()
        self.home.start().sees(self.sites.away, self.sites.plain, self.sites.rival)
        self.assertEqual(self.at_host("cat /etc/os-release"), ["NAME=home"])
        self.addCleanup(self.publish_again)
        self.assertEqual(self.home.hansa("system", "withdraw", "--yes").returncode, 0)
        self.assertIn("stays at home", self.why("module load solver; solver"))
        self.assertNotIn("NAME=home", self.at_host("cat /etc/os-release"))


if __name__ == "__main__":
    unittest.main()
