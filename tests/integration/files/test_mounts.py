"""Folders, environments, data sets and images at process hosts. HANSA_IMAGE_RUNTIME names another one than bubblewrap."""
import os
import unittest
from pathlib import Path

import support  # noqa: F401
from images import needs_image_tools
from mounted_runs import IMAGE, RUNTIME, FolderRuns, ImageRuns, give_driver, hand_to_ordinary_user
from person import USER, AtHome, needs_root
from sites import wait_until

PROJECT = 59001  # a group


@needs_root
@needs_image_tools
class Host(AtHome):
    away = "--sites away"

    @classmethod
    def configure(cls):
        cls.driver = give_driver(cls.sites.away, "gpu")
        cls.sites.away.set("backend", f"image_runtime = '{RUNTIME}'")


class UnderRoot(FolderRuns, ImageRuns, Host):
    @classmethod
    def configure(cls):
        super().configure()
        groups = Path(cls.sites.folder) / "group"
        groups.write_text(f"{Path('/etc/group').read_text()}project:x:{PROJECT}:{USER},nobody\n")
        for site in (cls.home, cls.sites.away):
            site.inside = ["unshare", "--mount", "sh", "-c", 'mount -n --bind "$0" /etc/group && exec "$@"', groups]

    def test_propagate_chooses_the_limits(self):
        line = "ulimit -s 4000 -n 300; sbatch --parsable --wrap 'ulimit -s; ulimit -n' --propagate"
        stack, files = self.me.log(self.me.shell(f"{line}=stack")).split()
        self.assertEqual((stack, files == "300"), ("4000", False))
        self.assertNotIn("4000", self.me.log(self.me.shell(f"{line}=NONE")).split())
        self.assertIn("NOFILE", self.me.run(f"{line}=FILES").stderr)

    def test_hansa_submit_chooses_them_too(self):
        for option, inherits in (("", True), ("--propagate=NONE", False)):
            job = self.me.shell(f"ulimit -s 4000; hansa submit --parsable {option} --wrap 'ulimit -s'")
            self.assertEqual(self.me.shell(f"hansa logs --follow {job}") == "4000", inherits)

    def test_a_group_counts_only_at_home_and_for_its_members(self):
        account = self.me.account
        for group, site, counts in ((PROJECT, "home", True), (PROJECT, "away", False), (PROJECT + 1, "home", False)):
            self.me.account = type(account)([*account[:3], group, *account[4:]])
            self.assertEqual(self.me.output("id -g", f"--sites {site}") == str(group), counts, (group, site))

    def test_a_folder_never_covers_one_of_the_site(self):
        self.me.folder = Path(self.sites.away.folder) / "project"
        self.me.folder.parent.chmod(0o755)
        self.me.folder.mkdir()
        os.chown(self.me.folder, self.me.account.pw_uid, -1)
        self.assertRegex(self.me.output("pwd", self.away), "/state/runs/.*/work$")

    def test_the_host_declines_an_environment_in_its_own_folder(self):
        place = Path(self.sites.away.folder) / "env"
        place.parent.chmod(0o755)
        place.mkdir()
        os.chown(place, self.me.account.pw_uid, -1)
        job = self.me.shell(f"python3 -m venv --without-pip {place}; . {place}/bin/activate; "
                            f"sbatch --parsable {self.away} --wrap 'python -V'")
        wait_until(lambda: f"can't mount {place}" in self.me.run(f"hansa why {job}").stdout, "the host declines")
        self.me.shell(f"scancel {job}")

    def test_at_home_an_image_runs_in_the_folder_itself(self):
        self.away = "--sites home"
        job = self.in_image("greet > ~/kept; stat -c %i .")
        self.assertEqual((self.me.log(job), self.me.read("../kept")), (str(self.me.folder.stat().st_ino), "hello"))

    def test_a_command_in_an_image_has_its_checkpoint_folder_and_its_own_end(self):
        job = self.home.submit("--sites", "away", "--image", IMAGE.archive(self.me.home / "image.tar"), "--checkpoint", "saved",
                               "--", "sh", "-c", "greet > $HANSA_CHECKPOINT/1; cat saved/1; kill -HUP $$", cwd=self.me.folder)
        self.assertEqual(self.home.wait_for(job, "FAILED")["outcome"]["signal"], 1)
        self.assertEqual(self.home.hansa("logs", job).stdout, "hello\n")


class InAClosedFolder(ImageRuns, Host):
    """As a site in root's home."""

    @classmethod
    def configure(cls):
        super().configure()
        closed = Path(cls.sites.folder) / "closed"
        closed.mkdir(mode=0o700)
        cls.sites.away.keep_state_in(closed / "state")


class UnderOrdinaryUser(FolderRuns, ImageRuns, Host):
    @classmethod
    def configure(cls):
        super().configure()
        cls.home.set("backend", "image_runtime = '/nonexistent/bwrap'")
        cls.sites.away.spare_network_notice()
        hand_to_ordinary_user(cls.sites.away)

    def test_a_guest_sees_no_other_volume_and_no_process_of_the_host(self):
        site = self.sites.away
        look = f"ls -d {site.folder}/state/cache/* {site.config} /proc/{site.process.pid} 2>/dev/null | wc -l"
        self.assertEqual([self.me.log(self.in_image(look)), self.me.output(look, self.away)], ["0", "0"])
        self.assertTrue(os.listdir(f"{site.folder}/state/cache"))

    def test_a_site_whose_runtime_fails_says_so_and_its_jobs_run_elsewhere(self):
        self.assertRegex(self.home.log(), "no images run here.*/nonexistent/bwrap")
        self.away = ""
        self.assertEqual(self.me.log(self.in_image("echo $HANSA_SITE")), "away")


if __name__ == "__main__":
    unittest.main(verbosity=2)
