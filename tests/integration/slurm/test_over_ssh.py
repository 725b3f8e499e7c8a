"""A site whose Slurm is behind an ssh: commands go over a real one, which is cut, falls silent, and comes back."""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from login_node import SSHD, LoginNode, sites

TESTBED = Path(__file__).resolve().parents[3] / "deploy/slurm-testbed"


def status(site):
    connection = sites.UnixConnection(os.path.join(site.folder, "hansa.sock"))
    connection.request("GET", "/v1/status")
    with connection.sock, connection.getresponse() as answer:
        return json.loads(answer.read())


class OverSsh(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(tempfile.mkdtemp(prefix="hansa-ssh-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.folder.chmod(0o755)
        cls.witness = cls.folder / "witness"
        cls.witness.mkdir()
        cls.witness.chmod(0o777)
        cls.addClassCleanup(subprocess.run, [TESTBED / "down", cls.folder / "slurm"], check=False)
        subprocess.run([TESTBED / "up", cls.folder / "slurm", "alpha"], check=True, stdout=subprocess.DEVNULL)
        cls.login = LoginNode(cls.folder / "login")
        cls.addClassCleanup(cls.login.cut)
        cls.login.start()
        cls.start_site()

    @classmethod
    def start_site(cls):
        """Of Slurm it knows what the login node tells: its own PATH has ssh alone, and no Slurm is named to it."""
        path = f"PATH={cls.login.folder}/bin:{os.environ['PATH']}"
        cls.site = sites.Site(str(cls.folder), "alpha", [], extra=["--backend", "slurm"],
                              inside=["env", "-u", "SLURM_CONF", path])
        cls.site.set("backend", 'ssh = "login1"')
        cls.site.set("slurm", f'conf = "{cls.folder}/slurm/alpha/slurm.conf"\npoll_max_ms = 1000')
        cls.addClassCleanup(cls.site.kill)
        cls.site.start()

    def submit(self, name, script="true", *words):
        return self.site.submit("--wrap", f"echo start >> {self.witness}/{name}; {script}", *words)

    def starts(self, name):
        path = self.witness / name
        return path.read_text().count("start") if path.exists() else 0

    def wait_for_status(self, degraded):
        return sites.wait_until(lambda: (now := status(self.site))["degraded"] == degraded and now,
                                f"degraded is {degraded}: {status(self.site)}\n{self.site.log()}")

    def test_a_job_is_submitted_by_its_account_and_starts_steps(self):
        job = self.submit("steps", "srun true && test $SLURM_JOB_UID = $(id -u)")
        self.site.wait_for(job, "COMPLETED", "FAILED")
        self.assertEqual(self.site.state(job), "COMPLETED", self.site.hansa("logs", job).stdout)

    @unittest.skipUnless(os.geteuid() == 0, "needs root, whose daemon runs jobs under another account")
    def test_an_account_whose_first_probe_lost_its_connection_still_submits_its_jobs(self):
        self.site.stop()
        (self.login.folder / "break").write_text("env -i.*scontrol")  # a command that runs as another account
        self.site.start()
        self.test_a_job_is_submitted_by_its_account_and_starts_steps()
        self.assertFalse((self.login.folder / "break").exists())

    def test_a_job_goes_through_with_its_outputs_and_its_log(self):
        job = self.submit("through", "echo in $SLURM_JOB_PARTITION; echo 42 > answer", "--output", "answer")
        self.site.wait_for(job, "COMPLETED")
        self.assertEqual(self.site.hansa("logs", job).stdout, "in cpu\n")
        self.assertEqual(self.site.hansa("fetch", job, str(self.folder / "fetched")).returncode, 0)
        self.assertEqual([path.read_text() for path in (self.folder / "fetched").rglob("answer")], ["42\n"])

    def test_a_job_gets_what_slurm_sets_and_nothing_of_the_login(self):
        job = self.submit("variables", "echo $ENVIRONMENT ${SSH_CONNECTION-unset}", "--export", "NONE")
        self.site.wait_for(job, "COMPLETED")
        self.assertEqual(self.site.hansa("logs", job).stdout, "BATCH unset\n")

    def test_a_cut_connection_degrades_the_site_and_loses_nothing(self):
        released = self.witness / "released"
        running = self.submit("running", f"until [ -e {released} ]; do sleep 0.1; done")
        self.site.wait_for(running, "RUNNING")
        self.login.cut()
        self.assertIn("Slurm does not answer", self.wait_for_status(degraded=True)["problem"])
        released.touch()
        waiting = self.submit("waiting")
        sites.wait_until(lambda: self.site.state(running) == "COMPLETED", "its end is seen without Slurm")
        self.assertEqual(self.starts("waiting"), 0)
        self.login.start()
        self.wait_for_status(degraded=False)
        self.site.wait_for(waiting, "COMPLETED")
        self.assertEqual((self.starts("running"), self.starts("waiting")), (1, 1))

    def test_a_site_that_started_without_its_login_node_takes_guests_again_once_it_is_back(self):
        if "sandbox_guests" not in Path(self.site.folder, "alpha.inventory").read_text(encoding="utf-8"):
            self.skipTest("this machine has no sandbox")
        self.site.stop()
        self.login.cut()
        try:
            self.site.start()
            self.wait_for_status(degraded=True)
            self.assertIn("event=protection_lost", self.site.log())
        finally:
            self.login.start()
        sites.wait_until(lambda: self.site.hansa("status").returncode == 0, "the site is well")

    def test_a_connection_that_falls_silent_is_replaced(self):
        self.wait_for_status(degraded=False)
        self.login.signal_connections(signal.SIGSTOP)
        job = self.submit("silent")
        self.site.wait_for(job, "COMPLETED")
        self.assertEqual(self.starts("silent"), 1)


if __name__ == "__main__":
    if not os.path.exists(SSHD) or shutil.which("ssh") is None:
        print("skipped: openssh-server and openssh-client are not installed")
        sys.exit(77)
    unittest.main(verbosity=2)
