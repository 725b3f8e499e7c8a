"""The day of test_day.py with conda and PyTorch from conda-forge, whose packages stay in ~/.cache/hansa/day."""
import ctypes
import os
import subprocess
import unittest
from pathlib import Path

import test_day

CLONE_NEWNS = 0x20000
PACKAGES = {"": ["conda"], "envs/train": ["pytorch-cpu", "numpy", "libblas=*=*openblas"]}
PRETRAIN = "import sys, torch; torch.manual_seed(1); torch.save(torch.nn.Linear(64, 10).state_dict(), sys.argv[1])"


class RealDay(test_day.Day):
    program = "train.py"

    def make_scratch(self):
        """The hosts run already, so only this process and the home site have it."""
        scratch = Path("/scratch")
        if not scratch.exists():
            scratch.mkdir()
            self.addCleanup(scratch.rmdir)
        self.assertEqual(ctypes.CDLL(None).unshare(CLONE_NEWNS), 0)
        subprocess.run(f"mount --make-rslave / && mount -nt tmpfs -o mode=755 none {scratch}", shell=True, check=True)
        self.addCleanup(subprocess.run, ["umount", "-nl", scratch], check=True)
        return scratch

    def install(self):
        base, cache = self.me.home / "miniforge3", Path.home() / ".cache/hansa/day"
        for below, packages in PACKAGES.items():
            subprocess.run(["micromamba", "create", "--yes", "--quiet", "--always-copy", "--no-pyc", "--channel", "conda-forge",
                            "--prefix", base / below, *packages],
                           env=dict(os.environ, MAMBA_ROOT_PREFIX=str(cache / "mamba")), check=True)
        subprocess.run(["chown", "-R", f"{self.me.account.pw_name}:", base], check=True)
        self.me.shell(f"{base}/envs/train/bin/python -c '{PRETRAIN}' ~/.cache/torch/hub/checkpoints/base.pth")


if __name__ == "__main__":
    unittest.main(verbosity=2)
