"""docs/companies/first-model.md in Chromium. The steps are in tutorial.mjs, and its pictures go to build/screenshots.

With HANSA_JUPYTERLAB, a conda environment that was made for /opt/conda, the image has real JupyterLab and TensorBoard, and both
languages are played. Without it, the notebook's steps are typed into the terminal.
"""
import io
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import unittest
import zipfile
from pathlib import Path

from fixtures import DEADLINE_S, PROGRAMS
from images import Image
from machine_sites import MachineSites
from sites import free_ports

ROOT = Path(__file__).resolve().parents[3]
JUPYTERLAB = os.environ.get("HANSA_JUPYTERLAB")
sys.path.append(str(ROOT / "deploy/demo"))
from python_image import PYTHON, files_of, with_dependencies  # noqa: E402


def software():
    with io.BytesIO() as packed:
        with tarfile.open(fileobj=packed, mode="w") as layer:
            for path in sorted(set(files_of(with_dependencies(PYTHON)))):
                layer.add(path, recursive=False)
            if JUPYTERLAB:
                layer.add(JUPYTERLAB, "opt/conda")
        return packed.getvalue()


def wheel():
    """It stands in for the package of that name, since tests reach no index."""
    about = {"METADATA": "Metadata-Version: 2.1\nName: tabulate\nVersion: 1\n", "RECORD": "", "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n"}
    with io.BytesIO() as packed:
        with zipfile.ZipFile(packed, "w") as files:
            files.writestr("tabulate.py", "def tabulate(rows): return '\\n'.join(f'{name:8}{value:.2f}' for name, value in rows)")
            for name, text in about.items():
                files.writestr(f"tabulate-1.dist-info/{name}", text)
        return packed.getvalue()


@unittest.skipUnless(shutil.which("chromium"), "needs chromium")
class Tutorial(MachineSites):
    @classmethod
    def make_image(cls, path):
        variables = {"PATH": "/opt/conda/bin:/usr/bin:/bin", "PIP_NO_INDEX": "1", "PIP_FIND_LINKS": "/wheels"}
        return Image({"wheels/tabulate-1-py3-none-any.whl": wheel()}, variables, base=software).archive(path)

    def play(self, language, page):
        parts = Path(self.sites.folder, language, "parts")
        parts.mkdir(parents=True)
        (parts / "line-1.csv").write_text("diameter_mm,grade\n" + "25.0,good\n25.06,rework\n24.94,scrap\n" * 200)
        install, cell = re.findall(r"```\w*\n(.*?)```", (ROOT / page).read_text(encoding="utf-8"), re.DOTALL)
        world = dict(freePort=free_ports(1), port=self.port, token=self.operator.token, language=language, parts=str(parts), install=install.strip(), cell=cell,
                     hasJupyter=bool(JUPYTERLAB), build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
        subprocess.run(["node", Path(__file__).with_name("tutorial.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))

    def test_a_new_company_goes_from_sign_up_to_a_trained_model(self):
        self.play("en", "docs/companies/first-model.md")
        self.assertIn("terminal", str(self.operator.json("/v1/audit")) + self.sites.taihu.hansa("audit").stdout)
        if JUPYTERLAB:
            self.play("zh", "docs/zh/companies/first-model.md")


if __name__ == "__main__":
    unittest.main()
