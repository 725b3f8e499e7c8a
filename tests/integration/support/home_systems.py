"""A site whose machine has other software than this one, and what its jobs find at any kind of host once it is published."""
import os
import re
import shlex
import shutil
import subprocess
import unittest
from pathlib import Path

from homes import homes_of, may_mount
from person import IS_ROOT, Person
from sites import DEADLINE_S, wait_until

MODULE_HOME = "/usr/share/modules"
needs_own_software = unittest.skipUnless(
    IS_ROOT and may_mount() and os.path.islink("/lib") and shutil.which("busybox") and os.path.exists(MODULE_HOME),
    "needs root, a merged /usr, busybox and Environment Modules")
# The daemon keeps this machine's libraries, in a folder that is no part of the system. Those of the system come first,
# because the C library must be of the same release as the loader.
ENTER = """cd "$0"; mkdir -p machine; mount -n --bind -o ro /usr machine
for folder in etc opt var/lib var/cache usr; do mount -n --bind $folder /$folder; done
libraries=lib/$(uname -m)-linux-gnu; export LD_LIBRARY_PATH="/usr/$libraries:$0/machine/$libraries"; cd /; exec "$@"
"""
CERTIFICATE = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n"


class Software:
    """The system's folders of `site`, which no other site sees. Make it before the site's start."""

    def __init__(self, site):
        self.site, self.top = site, homes_of(Path(site.folder).parent, site.name) / "software"
        for folder in ("etc", "opt", "usr/bin", "usr/lib", "var/cache", "var/lib"):
            (self.top / folder).mkdir(parents=True)
        site.inside = ["sh", "-ec", ENTER, str(self.top)]
        site.drop_keys("module_paths", "module_home", "offer_modules")
        site.set("backend", f'module_paths = ["/opt/modules"]\nmodule_home = "{MODULE_HOME}"\noffer_modules = false')
        (self.top / "opt/modules").mkdir()
        self.copy("/etc/passwd", "/etc/group")

    def path(self, path):
        return self.top / re.sub(r"^/(?=bin|sbin|lib)", "/usr/", str(path))[1:]

    def write(self, path, content, mode=0o644):
        file = self.path(path)
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode() if isinstance(content, str) else content)
        file.chmod(mode)

    def copy(self, *paths):
        """Files and folders of this machine."""
        for path in paths:
            self.path(path).parent.mkdir(parents=True, exist_ok=True)
            subprocess.run(["cp", "-rLT", path, self.path(path)], check=True)

    def copy_program(self, path):
        self.copy(path, *re.findall(r"(/\S+) \(0x", subprocess.check_output(["ldd", path], text=True)))

    def add_module(self, name, more=""):
        """Its program has the module's name, and prints its version."""
        self.write(f"/opt/apps/{name}/bin/{name.split('/')[0]}", f"#!/bin/sh\necho {name} $HANSA_SITE\n", 0o755)
        self.write(f"/opt/modules/{name}", f"#%Module\n{more}\nprepend-path PATH /opt/apps/{name}/bin\n")

    def fill_with_little(self):
        """Busybox, Bash, Environment Modules with three modules, a font, and some settings."""
        self.write("/usr/bin/busybox", Path(shutil.which("busybox")).read_bytes(), 0o755)
        for name in set(subprocess.check_output(["busybox", "--list"], text=True).split()) - {"busybox", "sh"}:
            self.path(f"/usr/bin/{name}").symlink_to("busybox")
        for program in ("/usr/bin/bash", "/usr/bin/tclsh", os.path.realpath("/usr/bin/tclsh")):
            self.copy_program(program)
        self.path("/usr/bin/sh").symlink_to("bash")
        self.copy(f"{MODULE_HOME}/init/bash", *Path("/usr/share/tcltk").glob("tcl8*/init.tcl"),
                  *Path("/usr/lib").glob("*/modulecmd.tcl"), *Path("/usr/lib").glob("*/libtclenvmodules.so"))
        for name, more in (("fft/3", ""), ("solver/9", "module load fft"), ("paid/1", "")):
            self.add_module(name, more)
        self.write("/usr/share/fonts/house.ttf", "font of home\n")
        self.write("/etc/os-release", "NAME=home\n")
        self.write("/etc/ld.so.cache", "")
        self.write("/etc/ssl/certs/house.pem", CERTIFICATE)
        return self

    def publish(self):
        done = self.site.hansa("system", "publish", "--yes")
        assert done.returncode == 0, done.stdout + done.stderr + self.site.log()
        return done.stdout


class PersonAtHome(Person):
    """Has the software of the site, whose daemon must be running, and has logged in with `module`."""

    def __init__(self, site):
        super().__init__(site)
        self.site = site
        variables = self.shell(f". {MODULE_HOME}/init/bash; module use /opt/modules; env -0")
        self.environment = dict(each.split("=", 1) for each in variables.split("\0") if each)

    def run(self, line, **options):
        enter = ["nsenter", "-m", "-t", str(self.site.process.pid), "-S", str(self.account.pw_uid), "-G", str(self.account.pw_gid)]
        options.setdefault("input", "")
        return subprocess.run([*enter, "/bin/bash", "-c", f"cd {shlex.quote(str(self.folder))}; {line}"], env=self.environment,
                              text=True, capture_output=True, timeout=DEADLINE_S, check=False, **options)


class SystemRuns:
    """For a TestCase with a PersonAtHome `me`, whose site has published little, and the name `host` of another site."""

    def at_host(self, body, options="", before=":"):
        job = self.me.shell(f"{before}; sbatch --parsable --sites {self.host} {options}", input=f"#!/bin/bash\n{body}\n")
        wait_until(lambda: self.me.shell(f"squeue -h -j {job} || :") == "", f"the job ends: {self.me.shell(f'hansa why {job}')}")
        return self.me.log(job).splitlines()

    def test_a_job_and_its_steps_have_the_files_modules_and_variables_of_home(self):
        lines = self.at_host("cat /etc/os-release /usr/share/fonts/*; fft; module load solver; srun -n1 solver\n"
                             "echo $LOADEDMODULES; pwd; echo result > out", before="module load fft")
        self.assertEqual(lines, ["NAME=home", "font of home", f"fft/3 {self.host}", f"solver/9 {self.host}", "fft/3:solver/9",
                                 str(self.me.folder)])
        self.assertEqual(self.me.read("out"), "result")

    def test_a_write_outside_the_jobs_own_folders_fails(self):
        lines = self.at_host("module load fft\nfor folder in / /etc /usr/share /opt/apps/fft/3 .. /tmp .; do\n"
                             "touch $folder/new 2>/dev/null && echo written || echo refused; done", "--travel always")
        self.assertEqual(lines, ["refused"] * 5 + ["written"] * 2)
