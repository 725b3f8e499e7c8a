"""Real programs give the same result at a host that sees none of their user's files, or they stay at home.

Each uses a file outside its folder in the way that its own manual describes. `./dev long programs` installs them.
"""
import os
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from leaving import Leaving
from person import Person, needs_root
from sites import Federation, wait_until

MANUAL = Path(__file__).resolve().parents[3] / "docs/users/rendering.md"
OWN_FONT = "mkdir ~/.fonts; perl -0777 -pe 's/DejaVu/Studio/g; s/D\\0e\\0j\\0a\\0V\\0u/S\\0t\\0u\\0d\\0i\\0o/g' " \
           "/usr/share/fonts/truetype/dejavu/DejaVuSerif.ttf > ~/.fonts/studio.ttf; fc-cache"


@needs_root
class Programs(Leaving):
    def compare(self, line, files, before=":"):
        """The job's line writes the file `result`."""
        for path, text in files.items():
            self.put(path, text)
        self.me.shell(before)
        self.script(f"{line}\necho $HANSA_SITE > site")
        result = self.me.folder / "result"
        self.why_it_stays()
        self.me.shell("hansa prepare --yes job.sh; rm -f hansa.toml")
        self.why_it_stays()
        self.home.hansa("resume")
        self.me.shell("sbatch -W -o log job.sh")
        at_home = result.read_bytes()
        self.assertTrue(at_home, self.me.read("log"))
        self.assertIn("the job can leave", self.me.shell("hansa prepare --run --yes job.sh"))
        self.home.hansa("drain")
        result.unlink()
        self.me.shell("sbatch -W -o log job.sh")
        self.assertEqual((self.me.read("site"), result.read_bytes()), ("away", at_home), self.me.read("log"))
        self.assertNotIn("hansa:", self.me.read("log"))

    def test_r_has_its_profile_and_the_users_library(self):
        self.compare("Rscript fit.R > result", {
            "~/.Rprofile": 'options(contrasts = c("contr.sum", "contr.poly")); .libPaths("~/R/library")',
            "~/mine/DESCRIPTION": "Package: mine\nVersion: 1.0", "~/mine/NAMESPACE": "export(twice)",
            "~/mine/R/a.R": "twice <- function(x) 2 * x",
            "fit.R": "print(mine::twice(coef(lm(weight ~ group, PlantGrowth))))"}, "mkdir -p ~/R/library; R CMD INSTALL ~/mine")

    def test_a_script_that_r_writes_and_submits_in_the_next_folder_needs_nothing_new(self):
        self.put("~/.Rprofile", "options(digits = 3)")
        self.put("fit.R", '#!/usr/bin/Rscript\ncat(format(pi), Sys.getenv("HANSA_SITE"))')
        self.me.shell("hansa prepare --run --here --yes fit.R; mkdir ../next")
        self.me.folder = self.me.home / "next"
        self.put("go.R", 'job <- tempfile(); file.copy("../project/fit.R", job); system(paste("sbatch -W -o log", job))')
        self.me.shell("Rscript go.R")
        self.assertEqual(self.me.read("log"), "3.14 away")

    def test_povray_has_the_library_path_of_its_settings(self):
        self.compare("povray +Ia.pov +Of.bmp +FB -D +W16 +H16 +WT1; cp f.bmp result", {
            "~/parts/ball.inc": "sphere{0,1 pigment{rgb x} finish{ambient 1}}", "a.pov": 'camera{location -4*z}\n#include "ball.inc"',
            "~/.povray/3.7/povray.conf": "[File I/O Security]\nnone", "~/.povray/3.7/povray.ini": f'Library_Path="{self.me.home}/parts"'})

    def test_ffmpeg_joins_the_clips_of_a_list(self):
        self.compare("ffmpeg -y -f concat -safe 0 -i clips.txt -f framemd5 result", {},
                     "mkdir ~/clips; ffmpeg -f lavfi -i testsrc=d=0.1 ~/one.mkv; "
                     "for n in {1..100}; do cp ~/one.mkv ~/clips/$n.mkv; echo file ../clips/$n.mkv; done > clips.txt")

    def test_imagemagick_writes_in_the_users_font(self):
        self.compare("convert -font Studio-Serif label:Title ppm:result", {}, OWN_FONT)

    def test_graphviz_draws_in_the_users_font(self):
        self.compare("dot -Tpng a.dot > result", {"a.dot": 'digraph { node [fontname="Studio Serif"]; one -> two }'}, OWN_FONT)

    def test_gnuplot_reads_its_start_file(self):
        self.compare("gnuplot a.gp", {"~/.gnuplot": "set angles degrees", "a.gp": "set table 'result'; plot sin(x)"})

    def test_octave_finds_the_functions_of_its_start_file(self):
        self.compare("octave-cli a.m > result", {"~/.octaverc": "addpath('~/octave'); format long", "a.m": "disp(third(1))",
                                                 "~/octave/third.m": "function y = third(x)\n  y = x / 3;\nend"})

    def test_sqlite_reads_an_attached_database(self):
        self.compare("sqlite3 < a.sql > result", {"a.sql": "attach '..' || '/tables/a.db' as a; select * from t;"},
                     "mkdir ~/tables; sqlite3 ~/tables/a.db 'create table t as select 7'")
        self.assertNotIn(":rw", self.me.read("hansa.toml"))

    def test_lammps_finds_a_potential_by_a_variable(self):
        self.compare("lmp -in in.copper", {
            "in.copper": "units metal\nlattice fcc 3.615\nregion box block 0 3 0 3 0 3\ncreate_box 1 box\ncreate_atoms 1 box\n"
                         "variable h getenv HOME\npair_style eam\npair_coeff 1 1 $h/potentials/own.eam\n"
                         "velocity all create 300 1\nfix 1 all nve\nrun 20\n"
                         "write_dump all atom result"}, "mkdir ~/potentials; cp /usr/share/lammps/potentials/Cu_u3.eam ~/potentials/own.eam")

    def test_gromacs_prefers_the_users_radii(self):
        self.me.environment["GMXLIB"] = f"{self.me.home}/top"
        self.compare("gmx -nobackup solvate -cs spc216.gro -box 2 2 2 -o box.gro; cp box.gro result", {"~/top/vdwradii.dat": "??? O 0.25\n??? H 0.1"})

    def test_bwa_has_the_index_beside_its_reference(self):
        self.compare("bwa mem ../genome/a.fa reads.fa > result", {},
                     "mkdir ~/genome; (echo '>a'; seq 900 | tr -d '\\n' | tr 0-9 ACGTTGCAGA | fold) > ~/genome/a.fa; "
                     "head -3 ~/genome/a.fa > reads.fa; bwa index ~/genome/a.fa")

    def test_gcc_finds_headers_by_its_variable(self):
        self.me.environment["CPATH"] = f"{self.me.home}/headers"
        self.compare("gcc a.c && ./a.out > result", {"~/headers/own.h": "#define N 7",
                                                     "a.c": '#include <stdio.h>\n#include <own.h>\nint main() { printf("%d", N); }'})

    def test_the_steps_of_snakemake_leave(self):
        self.put("~/.gnuplot", "set angles degrees")
        self.put("Snakefile", 'rule all:\n  input: "a", "b"\n  output: "result"\n  shell: "cat {input} > {output}"\n'
                              'rule one:\n  output: "{n,[ab]}"\n  shell: "(gnuplot -e \'print sin(90)\' 2>&1; echo ${{HANSA_SITE:-}}) > {output}"')
        self.me.shell("hansa prepare --run --here --yes -- snakemake --cores 1 a; rm a")
        self.me.shell("snakemake --jobs 2 --cluster sbatch")
        self.assertEqual(self.me.read("result").split(), ["1.0", "away"] * 2)

    def test_a_step_of_snakemake_that_misses_a_file_runs_again_at_home_as_sbatch_advises(self):
        self.put("~/table", "7")
        self.put("Snakefile", 'rule one:\n  output: "{n,[ab]}"\n  run:\n    import os\n    table = "%s"[::-1] * (wildcards.n == "b")\n'
                              '    open(output[0], "w").write(open(table).read() if os.path.exists(table) else "default")'
                 % str(self.me.home / "table")[::-1])
        self.me.shell("hansa prepare --run --here --yes -- snakemake --cores 1 a; rm a")
        self.assertIn("sbatch --requeue", self.me.shell("snakemake --jobs 1 --cluster hansa-sbatch a 2>&1"))
        self.me.shell("(snakemake --jobs 1 --cluster 'sbatch --requeue' b; touch ~/ended) >/dev/null 2>&1 &")
        wait_until(lambda: "was stopped" in self.me.run("hansa why $(squeue --me -ho %i)").stdout, "the run is stopped")
        self.home.hansa("resume")
        wait_until((self.me.home / "ended").exists, "Snakemake ends")
        self.assertEqual(self.me.read("b"), "7")

    def test_the_functions_of_submitit_leave(self):
        self.put("go.py", "import os, submitit\njobs = submitit.SlurmExecutor('logs').map_array(os.getenv, ['HANSA_SITE'] * 2)\n"
                          "print(*(job.result() for job in jobs))")
        self.me.shell("hansa prepare")
        self.assertEqual(self.me.shell(f"{os.environ['HANSA_SUBMITIT']}/bin/python go.py"), "away away")


@needs_root
class Tutorial(unittest.TestCase):
    def test_the_frames_of_several_owners_equal_those_of_home(self):
        with Federation(**dict.fromkeys(("studio", "east", "west"), "name=cpu,nodes=1,cpus=1,memory_gb=8")) as sites:
            me = Person(sites.start().studio)
            said = me.shell("set -e\n" + "".join(re.findall(r"(?s)```sh\n(.*?)```", MANUAL.read_text(encoding="utf-8"))))
            self.assertEqual(set(re.findall(r"COMPLETED +(\w+)", said)), set(sites.sites))
            me.shell("cd shot; test -s film.mp4; blender -noaudio -b shot.blend -t 1 -o //home/#### -e 12 -a")
            self.assertEqual(*(me.shell(f"ffmpeg -i shot/{place}/%04d.png -f framemd5 -") for place in ("frames", "home")))


if __name__ == "__main__":
    unittest.main()
