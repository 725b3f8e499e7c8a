"""A real venv, with a compiled module and an editable install, at a host that sees none of its files."""
import unittest

import support  # noqa: F401
from person import Person, needs_root
from sites import Federation

CPU = "name=cpu,nodes=2,cpus=4,memory_gb=8"
# The module is loaded as a library, so that the test needs no headers of Python.
MAKE = r"""
{python} -m venv --without-pip {venv}
packages=$(echo {venv}/lib/python3*/site-packages)
echo '#include <stdlib.h>
int answer(const char* text) {{ return atoi(text); }}' | cc -shared -fPIC -x c - -o $packages/libfast.so
echo 'import ctypes; answer = ctypes.CDLL(__file__.replace("fast.py", "libfast.so")).answer' > $packages/fast.py
mkdir ~/sources; echo 'TEXT = b"42"' > ~/sources/mine.py; echo ~/sources > $packages/__editable__.mine.pth
echo 'import fast, mine, os; print(fast.answer(mine.TEXT), os.environ["HANSA_SITE"])' > train.py
"""
OWN_PYTHON = r"""
name=$(basename $(realpath /usr/bin/python3)); mkdir -p ~/python/bin ~/python/lib/$name
cp /usr/bin/$name ~/python/bin/python3; ln -s /usr/lib/$name/* ~/python/lib/$name
"""


@needs_root
class Environment(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=CPU, away=CPU, aged="name=gpu,model=v100,nodes=1,accelerators=1,cpus=4,memory_gb=8")
        cls.addClassCleanup(cls.sites.close)
        cls.sites.aged.set("", 'labels = ["hansa:glibc=2.1"]')
        cls.home = cls.sites.start().home

    def setUp(self):
        self.me = Person(self.home)
        self.home.hansa("drain")

    def activate(self, venv, python="/usr/bin/python3"):
        self.me.shell("set -e" + MAKE.format(python=python, venv=venv))
        variables = self.me.shell(f". {venv}/bin/activate; echo $VIRTUAL_ENV $PATH").split()
        self.me.environment.update(zip(("VIRTUAL_ENV", "PATH"), variables))

    def test_it_goes_along_read_only_and_follows_changes(self):
        self.activate("~/venv")
        self.assertRegex(self.me.output("python train.py; touch $VIRTUAL_ENV/x"), "^42 away\n.*(Read-only|denied)")
        self.me.shell("sed -i s/42/43/ ~/sources/mine.py")
        self.assertEqual(self.me.output("python train.py"), "43 away")
        job = self.me.shell("hansa submit --parsable --wait --input train.py -- python train.py")
        self.assertEqual(self.me.shell(f"hansa logs {job}"), "43 away")

    def test_at_home_it_is_used_in_place(self):
        self.activate("~/venv")
        self.home.hansa("resume")
        self.assertEqual(self.me.output("python train.py; echo 1 > $VIRTUAL_ENV/x"), "42 home")
        self.assertEqual(self.me.read("../venv/x"), "1")

    def test_its_base_interpreter_goes_along(self):
        self.me.shell(OWN_PYTHON)
        self.activate("~/venv", "~/python/bin/python3")
        self.assertEqual(self.me.output("python train.py; python -c 'import sys; print(sys.base_prefix)'"),
                         f"42 away\n{self.me.home}/python")

    def test_one_inside_the_folder_travels_when_the_script_activates_it(self):
        self.me.shell(MAKE.format(python="python3", venv=".venv"))
        self.assertEqual(self.me.output(". .venv/bin/activate; python train.py"), "42 away")
        self.assertEqual(self.me.shell("HANSA_SITE=intact .venv/bin/python train.py"), "42 intact")

    def test_other_files_outside_keep_it_at_home(self):
        self.activate("~/venv")
        self.me.shell("touch ~/weights; ln -s ~/weights ~/venv/weights")
        job = self.me.sbatch("python train.py", "-H")
        self.assertRegex(self.me.shell(f"hansa why {job}"), f"stays at home.*needs '{self.me.home}/weights'")

    def test_a_host_with_an_older_c_library_does_not_get_it(self):
        self.activate("~/venv")
        self.assertRegex(self.me.run("sbatch -G 1 --wrap 'python train.py'").stderr, "uses the environment.*needs this site")


if __name__ == "__main__":
    unittest.main()
