"""Real modules at sites as hansa init makes them. HANSA_MODULE_HOME names Lmod in place of Environment Modules."""
import json
import os
import unittest
from pathlib import Path
from unittest import mock

import support  # noqa: F401
from homes import homes_of
from leaving import Leaving
from person import Person, needs_root
from sites import Federation, Site

MODULE_HOME = os.environ.get("HANSA_MODULE_HOME", "/usr/share/modules")
POOL = "name=cpu,nodes=2,cpus=4,memory_gb=8"


def install(top, name, more=""):
    program, file = top / name / "bin" / name.split("/")[0], top / "modules" / name
    for path, text in ((program, f"#!/bin/sh\necho {name} $HANSA_SITE\n"),
                       (file, f"#%Module\n{more}\nset root {top}/{name}\nprepend-path PATH $root/bin\n")):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)


@needs_root
@unittest.skipUnless(Path(MODULE_HOME, "init/bash").exists(), "needs Environment Modules")
class Modules(Leaving):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, away=POOL)
        cls.addClassCleanup(cls.sites.close)
        cls.home, away = cls.sites.home, cls.sites.away
        cls.own, theirs = (homes_of(cls.sites.folder, name) / "apps" for name in ("home", "away"))
        for name, more in (("base/1", ""), ("solver/9", ""), ("solver/10", "module load base/1"), ("paid/1", ""),
                           ("addon/1", "module load paid"), ("gmx/2", "")):
            install(cls.own, name, more)
        for name, more in (("gmx/2", "module load fft"), ("fft/3", ""), ("closed/1", ""), ("above/1", "module load closed"),
                           ("gone/1", f"prepend-path PATH {theirs}/none/bin"), ("wide/1", f"setenv SCRATCH {theirs.parent}")):
            install(theirs, name, more)
        (cls.own / "modules/solver/README").write_text("Not the newest version.\n")
        (theirs / "closed").chmod(0o700)
        cls.home.set("backend", cls.found_by_init("a", cls.own) + 'modules_kept = ["paid"]')
        away.set("backend", cls.found_by_init("b", theirs).replace("false", "true") + 'module_aliases = ["GROMACS/2.0=gmx/2"]')
        away.set("", 'labels = ["hansa:apptainer"]')
        Path(away.folder, "policy.toml").write_text('[sandbox]\nunfiltered = ["*"]\n', encoding="utf-8")
        cls.sites.start()

    @classmethod
    def found_by_init(cls, name, top):
        with mock.patch.dict(os.environ, MODULEPATH=f"/none:{top}/modules", MODULESHOME=MODULE_HOME):
            lines = Path(Site(cls.sites.folder, name, [POOL]).config).read_text(encoding="utf-8").splitlines(True)
        return "".join(line for line in lines if line.startswith(("module_", "offer_modules")))

    def log_in(self, more="true"):
        variables = self.me.shell(f". {MODULE_HOME}/init/bash; module use {self.own}/modules; {more}; env -0")
        self.me.environment = dict(each.split("=", 1) for each in variables.split("\0") if each)

    def test_a_site_announces_only_what_it_offers_and_a_guest_can_load(self):
        sites = json.loads(self.me.shell("hansa sites --json"))["sites"]
        self.assertEqual({site["site"]: {each[7:] for each in site["labels"] if each.startswith("module:")} for site in sites},
                         {"home": set(), "away": {"gmx=2", "fft=3", "GROMACS=2.0", "GROMACS"}})
        self.assertIn("closed/1 is not announced", self.sites.away.log())

    def test_a_guest_loads_a_module_also_by_the_name_that_it_stands_for(self):
        self.log_in()
        for name in ("gmx/2", "GROMACS/2.0", "GROMACS"):
            self.assertEqual(self.result(f"--wrap 'module load {name} 2>/dev/null; gmx; fft'"), "gmx/2 away\nfft/3 away")

    def test_own_users_keep_the_modules_that_guests_are_not_offered(self):
        self.home.hansa("resume")
        self.assertEqual(self.me.output("module load gmx/2; gmx"), "gmx/2 home")

    def test_prepare_sends_a_module_along_with_those_that_it_loads(self):
        self.log_in()
        self.script("module load solver 2>/dev/null; solver; base")
        self.assertNotIn("solver/9", self.follow_advice())
        self.assertEqual(self.result(), "solver/10 away\nbase/1 away")

    def test_prepare_sends_no_module_that_the_operator_keeps(self):
        for before, body in (("true", "module load addon; addon"), ("module load paid", "paid")):
            self.log_in(before)
            self.script(body)
            self.assertIn("keeps the module paid/1", self.me.shell("hansa prepare --yes job.sh"))
            self.assertNotIn("hansa prepare", self.why_it_stays())

    def test_a_script_that_calls_apptainer_goes_only_where_that_is_announced(self):
        words = "--wrap 'echo $HANSA_SITE || srun -n 1 singularity exec a.sif true'"
        self.assertEqual(self.result(words), "away")
        self.home.hansa("resume")
        self.assertIn("hansa:apptainer", Person(self.sites.away).run(f"sbatch --sites home {words}").stderr)

    def test_a_module_that_only_the_setup_step_loads_is_needed_too(self):
        self.log_in()
        self.put("hansa.toml", "setup = 'module load base/1; base'")
        self.assertIn("modules/base/1", self.me.shell("hansa prepare --wrap true"))

    def test_prepare_sends_a_module_that_a_host_has_only_when_it_is_asked_to(self):
        self.log_in()
        self.script("module load gmx/2; command -v gmx")
        self.assertNotIn("gmx/2", self.me.shell("hansa prepare --yes job.sh"))
        self.me.shell("hansa prepare --modules --yes job.sh")
        self.assertEqual(self.result(), f"{self.own}/gmx/2/bin/gmx")


if __name__ == "__main__":
    unittest.main()
