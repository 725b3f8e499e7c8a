"""Real conda and micromamba in a user's home, at a host that sees neither. Part of `./dev long software`."""
import shutil
import subprocess
import unittest

import support  # noqa: F401
from leaving import Leaving

PYTHON = "python -c 'import os, sys, mine; print(os.path.basename(sys.prefix), os.environ[\"HANSA_SITE\"])'"


class RealConda(Leaving):
    def install(self, folder, package):
        subprocess.run(["micromamba", "create", "-qy", "--always-copy", "--no-pyc", "-p", self.me.home / folder,
                        "-c", "conda-forge", package], check=True)
        subprocess.run(["chown", "-hR", f"{self.me.account.pw_name}:", self.me.home], check=True)
        self.put(f"$(~/{folder}/bin/python -m site --user-site)/mine.py", "")

    def assert_all_travel(self, *beginnings, first_line="#!/bin/bash"):
        for beginning in beginnings:
            with self.subTest(beginning):
                self.put("job.sh", f"{first_line}\n{beginning}{PYTHON}")
                self.assertEqual(self.result(), "ml away")

    def test_conda(self):
        self.install("conda", "conda")
        self.install("conda/envs/ml", "python")
        self.me.shell("~/conda/bin/conda init bash; echo '. ~/.bashrc' > ~/.bash_profile")
        self.assert_all_travel("source ~/conda/etc/profile.d/conda.sh; conda activate ml; ", "~/conda/envs/ml/bin/",
                               "source ~/.bashrc; conda activate ml; ")
        self.assert_all_travel("conda activate ml; ", first_line="#!/bin/bash -l")
        self.me.environment["PATH"] += f":{self.me.home}/conda/bin"
        self.assert_all_travel("source activate ml; ", "conda run -n ml ")
        self.me.shell("mkdir ~/far; mv ~/conda/envs/ml ~/far; ln -s far ~/near; conda config --add envs_dirs ~/near")
        self.assert_all_travel('eval "$(conda shell.bash hook)"; conda activate ml; ')

    def test_micromamba(self):
        self.install("micromamba/envs/ml", "python")
        self.me.shell(f"install -D {shutil.which('micromamba')} ~/.local/bin/micromamba;"
                      "~/.local/bin/micromamba shell init -s bash -r ~/micromamba")
        self.assert_all_travel("source ~/.bashrc; micromamba activate ml; ")
        self.me.environment["PATH"] += f":{self.me.home}/.local/bin"
        self.assert_all_travel("micromamba run -r ~/micromamba -n ml ", "export MAMBA_ROOT_PREFIX=~/micromamba;"
                               'eval "$(micromamba shell hook -s bash)"; micromamba activate ml; ')


if __name__ == "__main__":
    unittest.main()
