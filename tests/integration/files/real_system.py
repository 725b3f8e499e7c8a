"""Real programs give the result of home in its published Debian, at a host that lacks them. `./dev long programs` runs it."""
import platform
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from home_systems import PersonAtHome, Software, needs_own_software
from sites import Federation

PACKAGES = ("gnuplot-nox", "graphviz", "fonts-dejavu-core", "environment-modules", "tzdata", "ca-certificates", "libstdc++6", "strace")
POOL = "name=cpu,nodes=1,cpus=2,memory_gb=4"


@needs_own_software
class RealSystem(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        maker = Path(__file__).resolve().parents[3] / "deploy/packages/debian-root"
        root = subprocess.check_output([maker, platform.freedesktop_os_release()["VERSION_CODENAME"], *PACKAGES], text=True).strip()
        cls.sites = cls.enterClassContext(Federation(home=POOL, away=POOL))
        cls.home, software = cls.sites.home, Software(cls.sites.home)
        subprocess.run(["cp", "-a", *(f"{root}/{folder}" for folder in ("etc", "usr", "var")), software.top], check=True)
        software.path("/etc/localtime").unlink()
        software.path("/etc/localtime").symlink_to("/usr/share/zoneinfo/Asia/Kathmandu")
        software.add_module("solver/9")
        cls.sites.start()
        cls.preview = software.publish()

    def compare(self, body, needs_watch=False):
        """The job's lines write the file `result`. Returns its bytes."""
        me = PersonAtHome(self.home)
        me.shell("cat > job.sh", input=f"#!/bin/bash\nset -e\n{body}\necho $HANSA_SITE > site\n")
        self.home.hansa("resume")
        me.shell("sbatch -W -o log --travel never job.sh")
        at_home = (me.folder / "result").read_bytes()
        if needs_watch:
            self.assertIn("stays at home", me.shell("hansa why $(sbatch --parsable -H job.sh)"))
            me.shell("hansa prepare --run --yes job.sh")
        self.home.hansa("drain")
        me.shell("rm result; sbatch -W -o log job.sh")
        self.assertEqual((me.read("site"), (me.folder / "result").read_bytes(), me.read("log")), ("away", at_home, ""))
        return at_home

    def test_nothing_of_a_fresh_debian_is_taken_for_a_secret(self):
        self.assertNotIn("a password", self.preview)

    def test_graphviz_draws_with_the_fonts_of_home(self):
        self.assertIn(b"PNG", self.compare("echo 'digraph { one -> two }' | dot -Tpng > result", needs_watch=True))

    def test_gnuplot_plots_in_the_version_of_home(self):
        self.assertIn(b"PNG", self.compare("gnuplot -e 'set terminal pngcairo; plot sin(x)' > result", needs_watch=True))

    def test_a_login_shell_has_the_modules_time_zone_and_certificates_of_home(self):
        body = "bash -lc 'module purge; module load solver; command -v solver; date +%z; cat /etc/ssl/certs/*.pem | grep -c BEGIN' > result"
        self.assertRegex(self.compare(f"module load solver\n{body}"), rb"^/opt/apps/solver/9/bin/solver\n\+0545\n\d{3}\n$")


if __name__ == "__main__":
    unittest.main()
