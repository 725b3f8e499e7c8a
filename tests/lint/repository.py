"""A small git repository of a test's own, in which the scripts of ./dev run."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

LINT = Path(__file__).resolve().parent
ROOT = LINT.parents[1]


class Repository(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp(prefix="hansa-gate-")).resolve()
        self.addCleanup(shutil.rmtree, self.root)
        self.run_here("git", "init", "-q")
        shutil.copy(ROOT / ".clang-tidy", self.root)
        self.write({".gitignore": "/build/\n", ".clang-format": "DisableFormat: true\n", "tests/lint/exempt.txt": ""})

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text, encoding="utf-8")

    def copy_dev(self):
        (self.root / "cmake").mkdir(exist_ok=True)
        for script in ("dev", "cmake/toolchain"):
            shutil.copy(ROOT / script, self.root / script)

    def write_programs(self, **scripts):
        """The PATH in which these lines of shell stand in for programs."""
        for name, script in scripts.items():
            self.write({f"bin/{name}": f"#!/bin/sh\n{script}\n"})
            (self.root / "bin" / name).chmod(0o755)
        return f"{self.root}/bin:{os.environ['PATH']}"

    def run_here(self, *words, **variables):
        return subprocess.run(words, cwd=self.root, env=dict(os.environ, **variables), text=True, check=False,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def commit(self):
        self.run_here("git", "add", ".")
        self.run_here("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "--allow-empty", "-qm", "step")
        return self.run_here("git", "rev-parse", "--short=8", "HEAD").stdout.strip()

    def record_as_passed(self):
        self.write({"tests/lint/passed.txt": self.commit()})

    def passes(self, done):
        self.assertEqual(done.returncode, 0, done.stdout)

    def fails(self, done, naming):
        self.assertNotEqual(done.returncode, 0, done.stdout)
        self.assertIn(naming, done.stdout)
