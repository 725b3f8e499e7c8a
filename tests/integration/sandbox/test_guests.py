"""What a job at another site can't get: its user's account at home, and its host's own socket."""
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from person import USER, AtHome, needs_root
from sites import Federation, wait_until

AS_NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]


@needs_root
class TheAccountAtHome(AtHome):
    """Not even at a trusted host, where a job reaches all jobs of its user."""

    @classmethod
    def configure(cls):
        cls.home.set("", 'trusted_hosts = ["*"]')

    def test_a_job_elsewhere_starts_no_other_job_that_would_run_under_it(self):
        ended = self.me.sbatch("true", "-W --sites home")
        held = self.me.sbatch("true", "-H --sites home")
        running = self.me.sbatch("sleep 600", "--sites home")
        self.addCleanup(self.me.shell, f"scancel {held} {running}")
        self.home.wait_for(running, "RUNNING")
        for line in (f"scontrol requeue {ended}", f"scontrol requeue {running}", f"hansa rerun {ended}",
                     f"scontrol release {held}", f"scontrol update JobId={held} TimeLimit=9"):
            with self.subTest(line):
                said = self.me.output(f"{line} || echo refused", "--sites away")
                self.assertRegex(said, f"(?s)runs under the local account {USER}.*refused$")

    def test_a_job_elsewhere_starts_what_it_submitted(self):
        self.me.output("scontrol release $(sbatch --parsable -H --sites home --wrap 'id -un > who')", "--sites away")
        wait_until(lambda: self.me.run("cat who").stdout == "nobody\n", "the released job has run")

    def test_a_job_at_home_starts_others_under_it(self):
        held = self.me.sbatch("id -un", "-H --sites home")
        self.me.output(f"scontrol release {held}", "--sites home")
        self.assertEqual(self.me.log(held), USER)

    def test_a_job_that_requeued_itself_elsewhere_comes_home_without_it(self):
        blocker = self.me.sbatch("sleep 600", "--gpus=4 --sites home")
        self.home.wait_for(blocker, "RUNNING")
        job = self.me.sbatch('[ "$SLURM_RESTART_COUNT" ] && exec echo $HANSA_SITE $(id -un)\n'
                             f"while squeue -h -j {blocker} | grep -q .; do sleep 0.1; done\n"
                             "scontrol requeue $SLURM_JOB_ID; exec sleep 600", "--gpus=4")
        self.home.wait_for(job, "RUNNING")
        self.me.shell(f"scancel {blocker}")
        self.assertEqual(self.me.log(job).splitlines()[-1], "home nobody")


@needs_root
class TheHostsSocket(unittest.TestCase):
    """It lies outside the site's folder, as with the packages."""

    def setUp(self):
        self.sites = Federation(home="name=cpu,nodes=1,cpus=2,memory_gb=8", host="name=cpu,nodes=1,cpus=2,memory_gb=8")
        self.addCleanup(self.sites.close)
        self.host = self.sites.host
        self.host.programs = shutil.copytree(self.host.programs, Path(self.sites.folder) / "programs", symlinks=True)
        self.socket = Path(self.sites.witness) / "hansa.sock"
        self.host.set("", f'socket = "{self.socket}"')
        os.symlink(self.socket, Path(self.host.folder) / "hansa.sock")  # where the tests' own commands look

    def answers_to_a_guest_after_a_restart(self):
        """To its script, and to a process that has left the script's session and environment."""
        self.sites.start()
        if "jobs see neither" not in self.host.log():
            self.skipTest("this machine gives jobs no view of their own")
        ask = f"env -i HANSA_SOCKET={self.socket} {self.host.programs}/hansa queue > /dev/null 2>&1 || echo refused"
        job = self.sites.home.submit("--sites", "host", "--wrap",
                                     f"{self.sites.until_released('go')}; {ask}; setsid -f sh -c '{ask}' | cat")
        self.sites.home.wait_for(job, "RUNNING")
        self.host.stop()
        self.host.start()
        self.sites.release("go")
        self.sites.home.wait_for(job, "COMPLETED")
        return self.sites.home.hansa("logs", job).stdout.split()

    def test_it_refuses_guests_and_serves_people_of_the_same_account(self):
        self.assertEqual(self.answers_to_a_guest_after_a_restart(), ["refused", "refused"])
        login = ["unshare", "--mount", *AS_NOBODY, "env", f"HANSA_SOCKET={self.socket}"]
        subprocess.run([*login, self.host.programs / "hansa", "queue"], capture_output=True, check=True)

    def test_under_an_ordinary_users_daemon_a_guest_is_no_operator(self):
        subprocess.run(["chown", "-R", "65534:65534", self.host.folder], check=True)
        self.host.spare_network_notice()
        self.host.inside = AS_NOBODY
        self.assertEqual(self.answers_to_a_guest_after_a_restart(), ["refused", "refused"])


if __name__ == "__main__":
    unittest.main()
