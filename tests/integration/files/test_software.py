"""A site prepares the environment of its jobs, and scripts go where their modules are."""
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=1"
PREPARATION = 'export SCRATCH=/scratch\nmodule() { echo "loaded $2"; }\nexport -f module\nreturn\n'


class Software(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.federation = Federation(wujiang=POOL, taihu=POOL)
        cls.addClassCleanup(cls.federation.close)
        cls.folder = Path(cls.federation.folder)
        (cls.folder / "modules/gromacs").mkdir(parents=True)
        (cls.folder / "modules/gromacs/2023.1.lua").touch()
        (cls.folder / "modules/gmx").mkdir()
        (cls.folder / "modules/gmx/2023").write_text("#%Module\nsetenv GMX 2023\n")
        cls.preparation = cls.folder / "taihu/job.sh"
        cls.preparation.write_text(PREPARATION)
        cls.federation.taihu.set("backend", f'environment = "job.sh"\nmodule_paths = ["{cls.folder}/modules"]')
        cls.federation.taihu.set("", 'labels = ["fast"]')
        cls.federation.start()

    def output(self, lines, *arguments):
        (self.folder / "script.sh").write_text(f"#!/bin/bash\n{lines}\n")
        origin = self.federation.wujiang
        job = origin.submit("script.sh", *arguments, cwd=self.folder)
        origin.hansa("wait", job)
        return origin.hansa("logs", job).stdout

    def test_a_script_runs_where_its_module_is(self):
        for name in ("gromacs", "gromacs/2023.1"):
            self.assertEqual(self.output(f'module load {name}\necho "$HANSA_SITE $# $1"', "a  $b", ""),
                             f"loaded {name}\ntaihu 2 a  $b\n")

    def test_the_announced_folders_are_in_the_jobs_module_path(self):
        self.assertIn(f"{self.folder}/modules", self.output("module load gmx\necho $MODULEPATH"))

    @unittest.skipUnless(Path("/usr/share/modules/init/bash").exists(), "needs Environment Modules")
    def test_a_guest_loads_an_announced_module_whatever_was_loaded_at_home(self):
        self.addCleanup(self.preparation.write_text, PREPARATION)
        origin = self.federation.wujiang
        for lines in ("", ". /etc/profile.d/modules.sh\nexport MODULEPATH='/other'"):
            self.preparation.write_text(lines)
            self.assertEqual(self.output("module load gmx/2023\necho $GMX"), "2023\n")
            job = origin.submit("--export", "LOADEDMODULES=gmx/2023,_LMFILES_=/gmx/2023", "--wrap", "ml gmx; echo $GMX")
            origin.hansa("wait", job)
            self.assertEqual(origin.hansa("logs", job).stdout, "2023\n")

    def test_a_choice_of_features_leads_to_a_site_that_has_one_of_them(self):
        for constraint, site in (("old|fast", "taihu"), ("[fast|old]", "taihu"), ("old|older", "wujiang")):
            self.assertEqual(self.output(f"#SBATCH -C '{constraint}'\necho $HANSA_SITE"), f"{site}\n")

    def test_a_module_that_no_site_announces_is_looked_for_at_home(self):
        self.assertEqual(self.output("module load lammps 2>/dev/null\necho $HANSA_SITE"), "wujiang\n")

    def test_the_file_is_read_as_editors_save_it(self):
        for encoding, line_end in (("utf-8-sig", "\r\n"), ("utf-16", "\r\n"), ("utf-8", "\r")):
            self.preparation.write_bytes(PREPARATION.replace("\n", line_end).encode(encoding))
            self.assertEqual(self.output('#HANSA --sites taihu\necho "[$SCRATCH]"'), "[/scratch]\n")

    def test_a_job_starts_in_any_folder_that_its_user_can_enter(self):
        self.assertEqual(self.output("#SBATCH --chdir=/usr/share\npwd"), "/usr/share\n")
        self.assertIn("can't enter /no/such/folder", self.output("#SBATCH --chdir=/no/such/folder\npwd"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
