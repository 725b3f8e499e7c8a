"""Real programs give the result of home in its published Debian, at a host that lacks them. `./dev long programs` runs it."""
import json
import platform
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from home_systems import PersonAtHome, Software, needs_own_software
from sites import Federation, wait_until

PACKAGES = ("gnuplot-nox", "graphviz", "fonts-dejavu-core", "environment-modules", "tzdata", "ca-certificates", "libstdc++6", "strace",
            "r-base-core", "python3-matplotlib", "gdal-bin", "ncbi-blast+", "git", "make", "gcc", "libc6-dev", "samtools", "imagemagick",
            "sqlite3", "perl")
POOL = "name=cpu,nodes=1,cpus=2,memory_gb=4"
SECRET = "never-leaves-4711"
LIVED_IN_HOME = f"""cd; mkdir -p .config/matplotlib .ssh .cache/pip .local/share bin blast diary perl5/lib/perl5 .config/ImageMagick
echo 'options(digits = 3)' > .Rprofile; mkdir -p $(Rscript -e 'cat(path.expand(Sys.getenv("R_LIBS_USER")))') lab/R
printf 'Package: lab\\nVersion: 1.0\\n' > lab/DESCRIPTION; echo 'export(twice)' > lab/NAMESPACE
echo 'twice <- function(x) 2 * x' > lab/R/twice.R; R CMD INSTALL lab
echo 'lines.linewidth: 9' > .config/matplotlib/matplotlibrc; echo 'set samples 7' > .gnuplot
git config --global user.name Ana; git config --global user.email ana@example.org
echo 'package Lab; sub answer {{ 42 }} 1;' > perl5/lib/perl5/Lab.pm; echo 'export GREETING=hello' > .profile
python3 -c 'import random; random.seed(1); print(">gene", "".join(random.choices("ACGT", k=900)), sep="\\n")' > gene.fa
printf '[BLAST]\\nBLASTDB=%s\\nBLAST_USAGE_REPORT=false\\n' ~/blast > .ncbirc; makeblastdb -in gene.fa -dbtype nucl -out blast/mouse
for file in .ssh/id_rsa .bash_history .Rhistory .cache/pip/wheel diary/today; do echo {SECRET} > $file; done
echo 'export HF_TOKEN={SECRET}' > .zshrc
"""
# For each program: the lines that fill its folder, and those of its job, which writes the file `result`.
FIRST_JOBS = {
    "R": ("""echo 'library(lab); print(twice(pi)); print(as.POSIXct(0, origin = "1970-01-01"))' > a.R""", "Rscript a.R > result"),
    "matplotlib": ("""echo 'import matplotlib.pyplot as p; p.plot([1, 3]); p.title("x"); p.savefig("result", format="png")' > a.py""",
                   "python3 a.py"),
    "gdal": ("", "echo 13.4 52.5 | gdaltransform -s_srs EPSG:4326 -t_srs EPSG:31468 > result"),
    "blast": ("head -c 300 ~/gene.fa > query.fa", "blastn -db mouse -query query.fa -outfmt 6 | sort > result"),
    "gnuplot": ("echo 'set terminal pngcairo; plot sin(x)' > a.gp", "gnuplot a.gp > result"),
    "graphviz": ("echo 'digraph { one -> two }' > a.dot", "dot -Tpng a.dot > result"),
    "git": ("git init -q; git commit -q --allow-empty -m first", "git log -1 --format=%an > result; git config user.email >> result"),
    "gcc": ("""echo 'int puts(const char*); int main() { puts(__VERSION__); }' > a.c""", "make -B -s a; ./a > result"),
    "samtools": ("cp ~/gene.fa .", "samtools faidx gene.fa gene:5-40 > result"),
    "imagemagick": ("", "convert -font DejaVu-Sans -pointsize 30 label:Hansa ppm:result"),
    "sqlite": ("", "sqlite3 :memory: \"select 1, datetime(0, 'unixepoch', 'localtime')\" > result"),
    "perl": ("""echo 'use lib "$ENV{HOME}/perl5/lib/perl5"; use Lab; print Lab::answer, $ENV{GREETING}' > a.pl""",
             "bash -lc 'perl a.pl' > result"),
}


def install_debian(software, suite, *packages):
    maker = Path(__file__).resolve().parents[3] / "deploy/packages/debian-root"
    root = subprocess.check_output([maker, suite, *packages], text=True).strip()
    subprocess.run(["cp", "-a", *(f"{root}/{folder}" for folder in ("etc", "usr", "var")), software.top], check=True)


def set_zone(software, zone):
    software.path("/etc/localtime").unlink()
    software.path("/etc/localtime").symlink_to(f"/usr/share/zoneinfo/{zone}")


@needs_own_software
class RealSystem(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(home=POOL, away=POOL))
        cls.home, software, of_host = cls.sites.home, Software(cls.sites.home), Software(cls.sites.away)
        install_debian(software, platform.freedesktop_os_release()["VERSION_CODENAME"], *PACKAGES)
        set_zone(software, "Asia/Kathmandu")
        install_debian(of_host, "trixie", "tzdata", "slirp4netns")
        set_zone(of_host, "America/Lima")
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

    def submit_to_host(self, me):
        """The job, once it has ended or missed a file. None if it stays at home."""
        job = me.shell("rm -f result site; sbatch --parsable -o log job.sh")
        if "stays at home" in me.shell(f"hansa why {job}"):
            me.shell(f"scancel {job}")
            return None

        def shown():
            return json.loads(me.shell(f"hansa job --json {job}"))
        wait_until(lambda: shown()["outcome"] or "missed_files" in shown(), "the run ends")
        me.run(f"scancel {job}" if "missed_files" in shown() else f"hansa wait {job}")
        return shown()

    def submissions_until_it_leaves(self, me, name):
        """Follows Hansa's advice after the first one."""
        files, body = FIRST_JOBS[name]
        me.shell(f"mkdir ~/{name}-job")
        me.folder = me.home / f"{name}-job"
        me.shell(f"cat > job.sh; {files}", input=f"#!/bin/bash\nset -e\n{body}\necho $HANSA_SITE > site\n")
        self.home.hansa("resume")
        me.shell("sbatch -W -o log --travel never job.sh")
        at_home = (me.folder / "result").read_bytes()
        self.assertTrue(at_home)
        self.home.hansa("drain")
        for count in (1, 2):
            job = self.submit_to_host(me)
            if job and "missed_files" not in job:
                self.assertEqual((me.read("site"), (me.folder / "result").read_bytes()), ("away", at_home), me.read("log"))
                return count
            advice = me.shell(f"hansa prepare --yes --missed {job['id']}" if job else "hansa prepare --yes job.sh")
            print(f"{name}, submission {count}: {advice}")
        self.fail(f"{name} has not left at its second submission")

    def test_after_one_consent_ten_of_twelve_programs_leave_at_once_and_the_rest_at_their_second_submission(self):
        me = PersonAtHome(self.home)
        me.shell(f"set -e; {LIVED_IN_HOME}")
        me.shell("hansa prepare --all-projects --yes")
        counts = {}
        for name in FIRST_JOBS:
            with self.subTest(name):
                counts[name] = self.submissions_until_it_leaves(me, name)
        print(counts)
        self.assertGreaterEqual(list(counts.values()).count(1), 10)
        at_host = [file for file in Path(self.sites.away.folder).rglob("*") if file.is_file() and file.stat().st_size < 100]
        self.assertIn(b"options(digits = 3)\n", [file.read_bytes() for file in at_host])
        self.assertEqual([file for file in at_host if SECRET.encode() in file.read_bytes()], [])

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
