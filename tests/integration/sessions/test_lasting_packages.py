"""What a job with a workspace installs in an image is there for the next job, at any site."""
import os
import re
import shutil
import subprocess
import unittest
import zipfile
from pathlib import Path

from fixtures import AtHome
from images import Image, needs_image_tools
from person import needs_root

PYTHON = Path("/usr/bin/python3").resolve()
PACKAGES = f"lib/{PYTHON.name}/site-packages"
PIP = "python3 -m pip -q install --no-index --disable-pip-version-check"


def files_of_python():
    """Debian's Python with its pip, which refuses to install anything."""
    unused = re.compile("/(test|lib2to3|pydoc_data|ensurepip|config-3[^/]*|__pycache__)/")
    paths = [path for folder in (f"/usr/lib/{PYTHON.name}", "/usr/lib/python3/dist-packages/pip") for path in Path(folder).rglob("*")]
    paths = [str(path) for path in paths if path.is_file() and not unused.search(str(path))]
    linked = subprocess.check_output(["ldd", PYTHON, *(path for path in paths if "_ctypes." in path)], text=True)
    return {path[1:]: Path(path).read_bytes() for path in [*paths, "/usr/bin/python3", *re.findall(r"(/\S+) \(0x", linked)]}


def write_wheel(folder, version):
    about = {"METADATA": f"Metadata-Version: 2.1\nName: silk\nVersion: {version}\n", "RECORD": "",
             "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n", "entry_points.txt": "[console_scripts]\nsilk = silk:main\n"}
    with zipfile.ZipFile(folder / f"silk-{version}-py3-none-any.whl", "w") as wheel:
        wheel.writestr("silk.py", f"def main(): print('silk {version}')")
        for name, text in about.items():
            wheel.writestr(f"silk-{version}.dist-info/{name}", text)


@needs_root
@needs_image_tools
class LastingPackages(AtHome):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        files = {**files_of_python(), f"usr/local/lib/{PYTHON.name}/dist-packages/empty": "",
                 "opt/venv/pyvenv.cfg": "home = /usr/bin\n", "opt/venv/bin/python3": PYTHON.read_bytes(),
                 f"opt/venv/{PACKAGES}/pip.pth": "/usr/lib/python3/dist-packages\n", f"opt/venv/{PACKAGES}/silk.py": "def main(): print('old')"}
        variables = {"PATH": "/usr/local/bin:/usr/bin:/bin:/opt/venv/bin"}
        cls.image = Image(files, variables).archive(Path(cls.sites.folder, "python.tar"))

    def setUp(self):
        super().setUp()
        write_wheel(self.me.folder, 1)

    def in_image(self, line, site="away", options=None):
        options = f"--workspace {self.me.home.name.replace('_', '')}" if options is None else options
        return self.me.log(self.me.shell(f"sbatch --parsable --sites {site} --image {self.image} {options}", input=f"#!/bin/sh\n{line}\n"))

    def test_a_plain_pip_install_lasts_with_its_commands(self):
        self.assertEqual(self.in_image(f"{PIP} silk*.whl && silk"), "silk 1")
        self.assertEqual(self.in_image("silk", "home"), "silk 1")
        self.assertNotIn("silk 1", self.in_image("silk", options=""))

    def test_it_lasts_also_if_the_images_python_is_a_venv_with_an_older_version(self):
        self.assertEqual(self.in_image(f"/opt/venv/bin/{PIP} silk*.whl && silk"), "silk 1")
        self.assertEqual(self.in_image("/opt/venv/bin/python3 -c 'import silk; silk.main()'"), "silk 1")

    def test_a_venv_of_the_user_and_a_named_target_get_their_own_packages(self):
        self.assertEqual(self.in_image(f"python3 -m venv --without-pip --system-site-packages ~/own && ~/own/bin/{PIP} silk*.whl && "
                                       f"{PIP} --target ~/named silk*.whl && find ~ -name silk.py | sort").split(),
                         ["/hansa-home/named/silk.py", f"/hansa-home/own/{PACKAGES}/silk.py"])

    def test_a_setup_step_takes_no_later_installation_into_its_temporary_folder(self):
        workspace = "--workspace after-setup"
        self.in_image(f"{PIP} silk*.whl", options=f"{workspace} --setup true")
        self.assertEqual(self.in_image("silk", options=workspace), "silk 1")

    @unittest.skipUnless(shutil.which("micromamba"), "needs micromamba")
    def test_a_new_conda_environment_lasts(self):
        program = os.path.realpath(shutil.which("micromamba"))
        linked = subprocess.check_output(["ldd", program], text=True)
        files = {path[1:]: Path(path).read_bytes() for path in re.findall(r"(/\S+) \(0x", linked)}
        self.image = Image({**files, "usr/bin/micromamba": Path(program).read_bytes(), "opt/conda/envs/empty": ""},
                           {"MAMBA_ROOT_PREFIX": "/opt/conda"}).archive(self.me.home / "conda.tar")
        self.in_image("micromamba create -qy --offline -n lab")
        self.assertIn("/hansa-home/.conda/envs/lab", self.in_image("micromamba env list", "home"))


if __name__ == "__main__":
    unittest.main()
