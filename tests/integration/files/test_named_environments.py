"""Environments that a script names, at a host that sees none of them. real_conda.py tries the real tools."""
import os
import unittest
from pathlib import Path

import support  # noqa: F401
from leaving import Leaving
from person import needs_root

CONDA_SH = """conda() { [ $1 = activate ] || { command conda "$@"; return; }
  for envs in $CONDA_ENVS_PATH ~/conda/envs; do PATH=$envs/$2/bin:$PATH; done; }"""
TRAIN = "#!/bin/sh\necho {} $HANSA_SITE"


@needs_root
class NamedEnvironments(Leaving):
    @classmethod
    def configure(cls):
        cls.offered = Path(cls.sites.folder, "miniconda3")
        cls.offered.mkdir()
        cls.sites.away.drop_keys("guest_folders")
        cls.sites.away.set("backend", f"guest_folders = ['{cls.offered}']")

    def install_conda(self):
        for folder in ("conda", "conda/envs/ml", "conda/envs/other", "far/big"):
            self.put(f"~/{folder}/conda-meta/history", "")
            self.put(f"~/{folder}/bin/train", TRAIN.format(folder))
        self.put("~/conda/etc/profile.d/conda.sh", CONDA_SH)
        self.put("~/conda/bin/activate", ". ~/conda/etc/profile.d/conda.sh; conda activate $1")
        self.put("~/conda/bin/conda", "#!/bin/sh\n[ $1 = info ] && echo ~/conda || ~/conda/envs/$3/bin/$4")
        self.me.environment["PATH"] += f":{self.me.home}/conda/bin"

    def test_each_way_to_choose_a_conda_environment_brings_it(self):
        self.install_conda()
        self.me.environment["CONDA_PREFIX"] = f"{self.me.home}/conda"
        for body in ("source ~/conda/etc/profile.d/conda.sh; conda activate ml; train", "source activate ml; train",
                     ". $(conda info --base)/etc/profile.d/conda.sh; E=ml; conda activate $E; train",
                     "srun conda run -n ml train", "#SBATCH --export=NONE\n~/conda/envs/ml/bin/train"):
            self.script(body)
            self.assertEqual(self.result(), "conda/envs/ml away", body)
        self.assertNotIn("other", self.me.shell("hansa prepare job.sh"))
        job = self.me.shell("hansa submit --parsable --wait -- conda run -n ml train")
        self.assertEqual(self.me.shell(f"hansa logs {job}"), "conda/envs/ml away")
        for command in ("source activate missing", "source activate $UNKNOWN", "conda activate ml"):
            self.why_it_stays(f"--wrap '{command}'")

    def test_a_bashrc_goes_along_only_while_it_just_sets_up_conda(self):
        self.install_conda()
        self.put("~/.condarc", "envs_dirs:\n  - ~/far")
        self.put("~/.bashrc", "# private\nalias a='ssh private'\nPATH=~/bin:$PATH\n. ~/conda/etc/profile.d/conda.sh")
        self.script("source ~/.bashrc; conda activate big; train; grep -c private ~/.bashrc; true")
        self.assertEqual(self.result(), "far/big away\n0")
        self.me.shell("echo export SEED=1 >> ~/.bashrc")
        self.follow_advice()
        self.assertEqual(self.result(), "far/big away\n2")

    def test_a_venv_outside_travels_and_the_users_packages_where_python_sees_them(self):
        self.me.shell("python3 -m venv --without-pip ~/venv")
        self.put("$(echo ~/venv/lib/*/site-packages)/mine.py", "print('of the venv')")
        self.put("$(python3 -m site --user-site)/mine.py", "print('of the user')")
        self.put("~/.local/bin/tool", "#!/usr/bin/python3\nimport sys, mine\nsys.exit(0)")
        for body, output in (("python3 -c '__import__(\"mine\")'", "of the user"), ("~/.local/bin/tool", "of the user"),
                             ("../venv/bin/python -m mine", "of the venv"),
                             (". ~/venv/bin/activate; python -m mine", "of the venv")):
            self.script(body)
            self.assertEqual(self.result(), output)
        self.assertNotIn(".local", self.me.shell("hansa prepare job.sh"))

    def test_a_program_in_usr_local_keeps_the_job_until_it_is_copied_as_prepare_says(self):
        self.put("~/local/bin/solver", TRAIN.format("solved"))
        there = "PATH=/usr/local/bin:$PATH bwrap --dev-bind / / --bind ~/local /usr/local"
        for command in ("solver", "srun /usr/local/bin/solver"):
            job = self.me.shell(f"{there} sbatch --parsable -H --wrap '{command}'")
            self.assertRegex(self.me.shell(f"hansa why {job}"), "stays at home.*/usr/local/bin/solver")
        self.assertIn("copy it into your folder", self.me.shell(f"{there} hansa prepare --wrap solver"))
        self.me.shell("cp ~/local/bin/solver .")
        self.assertEqual(self.result("--wrap ./solver"), "solved away")

    def test_a_prompt_with_a_hash_sign_hides_no_later_line_of_a_bashrc(self):
        self.put("~/.bashrc", "PS1='here # '\nexport HF_TOKEN=1")
        self.script("source ~/.bashrc")
        self.assertIn("it holds keys", self.me.shell("hansa prepare job.sh"))

    def test_pip_and_conda_are_judged_by_the_environment_that_the_script_chose(self):
        self.install_conda()
        self.put("~/conda/envs/ml/bin/pip", TRAIN.format("pip"))
        activate = "source ~/conda/etc/profile.d/conda.sh; conda activate"
        for line in ("ml; pip install a", "ml; conda install a", "other; conda install -n ml a",
                     "other; conda run -n ml pip install a", "other; ~/conda/envs/ml/bin/pip install a"):
            self.script(f"{activate} {line}")
            self.assertRegex(self.why_it_stays(), "installs packages into the environment '[^']*/envs/ml'.*--setup")
        self.script(f"{activate} ml; conda list &>/dev/null; conda info >/dev/null; pip list")
        self.assertEqual(self.result(), "pip away")
        self.assertRegex(self.me.shell("hansa job $(sbatch --parsable -H job.sh)"), "uses the environment '[^']*/envs/ml'")

    def test_an_environment_takes_the_place_of_a_guest_folder_at_its_path(self):
        os.chown(self.offered, self.me.account.pw_uid, -1)
        for folder in (self.offered, self.offered / "envs/ml"):
            self.put(f"{folder}/conda-meta/history", "")
            self.put(f"{folder}/bin/train", TRAIN.format(folder.name))
        job = self.me.shell(f"sbatch --parsable -H --wrap '{self.offered}/bin/train; {self.offered}/envs/ml/bin/train'")
        self.me.shell(f"rm -r {self.offered}/*; hansa release {job}")
        self.assertEqual(self.me.log(job), "miniconda3 away\nml away")
        self.assertEqual(list(self.offered.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
