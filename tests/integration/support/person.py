"""A person at a site: an account, a folder to submit from, and Slurm's commands under their plain names."""
import getpass
import os
import pwd
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from homes import homes_of
from sites import DEADLINE_S, PROGRAMS, Federation

IS_ROOT = os.geteuid() == 0
USER = "games" if IS_ROOT else getpass.getuser()  # an account that every Debian has
needs_root = unittest.skipUnless(IS_ROOT, "only root can act as another user")


class Person:
    def __init__(self, site, name=USER, at=None):
        """`at`: the machine with the home, if that is not the site's."""
        base = Path(site.folder).parent
        programs = base / "programs"  # the build may be out of the account's reach
        if not programs.exists():
            shutil.copytree(PROGRAMS, programs, symlinks=True, ignore=shutil.ignore_patterns("hansad", "*-init"))
        assert (programs / "slurm/sbatch").exists(), f"{PROGRAMS} is incomplete: Slurm's own commands would run"
        self.account = pwd.getpwnam(name)
        self.home = Path(tempfile.mkdtemp(dir=homes_of(base, at or site.name)))
        self.folder = self.home / "project"
        self.folder.mkdir()
        for folder in (self.home, self.folder):
            os.chown(folder, self.account.pw_uid, self.account.pw_gid)
        self.environment = {"PATH": f"{programs}/slurm:{programs}:/usr/bin:/bin", "HOME": str(self.home), "USER": name,
                            "HANSA_SOCKET": f"{site.folder}/hansa.sock", "SBATCH_TIMELIMIT": "5"}

    def run(self, line, **options):
        become = {"user": self.account.pw_uid, "group": self.account.pw_gid, "extra_groups": []} if IS_ROOT else {}
        options.setdefault("input", "")
        return subprocess.run(["bash", "-c", line], env=self.environment, cwd=self.folder, text=True,
                              capture_output=True, timeout=DEADLINE_S, check=False, **become, **options)

    def shell(self, line, **options):
        done = self.run(line, **options)
        assert done.returncode == 0, f"{line}: exit {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout.strip()

    def sbatch(self, body, options=""):
        return self.shell(f"sbatch --parsable {options}", input=f"#!/bin/bash\n{body}\n")

    def log(self, job):
        """Of a job, once it has ended."""
        self.run(f"hansa wait {job}")
        return self.read(f"slurm-{job}.out")

    def output(self, body, options=""):
        return self.log(self.sbatch(body, options))

    def read(self, name):
        return (self.folder / name).read_text(encoding="utf-8").strip()


class AtHome(unittest.TestCase):
    """`me` submits at the site home; the site away is as large."""
    POOLS = ("name=cpu,nodes=2,cpus=4,memory_gb=8", "name=gpu,model=a100,nodes=1,accelerators=4,cpus=4,memory_gb=8")

    @classmethod
    def configure(cls):
        pass

    @classmethod
    def setUpClass(cls):
        pools = list(cls.POOLS)
        cls.sites = Federation(home=pools, away=pools)
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.home
        cls.configure()
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.home)
