"""The units that the archive's install script writes. tests/integration/systemd runs them."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[3] / "deploy/packages"


def settings(unit):
    return dict(line.split("=", 1) for line in unit.splitlines() if "=" in line and not line.startswith("#"))


class Install(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        units = self.folder / "lib/systemd/system"
        units.mkdir(parents=True)
        shutil.copy(SOURCE / "hansad.service", units)
        shutil.copy(SOURCE / "install", self.folder)
        (self.folder / "systemctl").symlink_to(shutil.which("echo"))
        (self.folder / "sbin").mkdir()
        self.stand_in("sbin/hansad", "true")

    def stand_in(self, name, command):
        (self.folder / name).write_text(f"#!/bin/sh\n{command}\n")
        (self.folder / name).chmod(0o755)

    def install(self, *words):
        return subprocess.run([self.folder / "install", *words], text=True, capture_output=True, check=False,
                              env={"HOME": str(self.folder), "PATH": f"{self.folder}:{os.defpath}"})

    def unit(self, *words):
        return settings(self.install("--print", *words).stdout)

    def test_the_systems_unit_is_the_packages_with_the_archives_program(self):
        start = f'"{self.folder}/sbin/hansad" --config "/etc/hansa/hansad.toml"'
        reload = f'"{self.folder}/bin/hansa" reload "/etc/hansa"'
        self.assertEqual(self.unit("--system"),
                         settings((SOURCE / "hansad.service").read_text()) | {"ExecStart": start, "ExecReload": reload})

    def test_the_systems_unit_waits_for_network_file_systems_and_the_directory_of_users(self):
        self.assertLessEqual({"remote-fs.target", "nss-user-lookup.target"}, set(self.unit("--system")["After"].split()))

    def test_a_users_unit_has_all_that_jobs_need(self):
        wanted = {"Type": "notify", "KillMode": "process", "Delegate": "yes", "TasksMax": "infinity",
                  "OOMPolicy": "continue", "LimitMEMLOCK": "infinity", "WantedBy": "default.target", "After": None}
        unit = self.unit("--user", "/srv/taihu")
        self.assertEqual({key: unit.get(key) for key in wanted}, wanted)

    def test_a_folder_may_have_an_unusual_name(self):
        self.assertIn('--config "/srv/R&D 5%%|太湖/hansad.toml"', self.unit("--user", "/srv/R&D 5%|太湖/")["ExecStart"])

    def test_an_earlier_unit_is_kept_once_and_the_new_one_is_enabled(self):
        for site in "/srv/old", "/srv/new", "/srv/new":
            self.assertIn("--user reenable", self.install("--user", site).stdout)
        files = sorted((self.folder / ".config/systemd/user").iterdir())
        self.assertEqual([settings(file.read_text())["ConditionPathExists"] for file in files],
                         ["/srv/new/hansad.toml", "/srv/old/hansad.toml"])

    def test_an_archive_that_does_not_run_here_gets_no_unit(self):
        self.stand_in("sbin/hansad", "exit 126")
        self.assertIn(f"use the archive for {os.uname().machine}", self.install("--user", "/srv/taihu").stderr)
        self.assertFalse((self.folder / ".config").exists())

    def test_mistakes_are_refused_before_anything_is_written(self):
        for words in [], ["--now"], ["a", "b"], ["a\nb"], ['a"b'], ["$a"], [__file__]:
            self.assertEqual(self.install("--user", *words).returncode, 2, words)
        self.assertFalse((self.folder / ".config").exists())


if __name__ == "__main__":
    unittest.main()
