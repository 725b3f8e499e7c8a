"""No marker crosses from a host to a guest or between two companies, at hosts exactly as `hansa init` makes them.

All of it happens on a machine of the test's own, with no way out. `nobody` has the uid of ada there, who plants the
host's markers: file permissions hide nothing.
"""
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import markers
from cluster import TESTBED
from login_node import sites
import companies
import own_machine
from own_machine import ADDRESS, AS_ADA, HOME, RUNTIME, UID

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=4"
PRIVATE_ADDRESS = "10.9.0.1"
SCRIPT = Path(markers.__file__)
SANDBOX = {"files", "devices", "processes", "network", "calls", "forks"}


class UnderRoot(companies.PlatformSite):
    pools = {"wujiang": POOL}
    denied = SANDBOX | {"uid", "memory", "disk"}

    @classmethod
    def make_host(cls):
        return sites.Site(cls.sites.folder, "host", [POOL], ["--currency", "CNY"])

    @classmethod
    def configure(cls):
        cls.host = cls.sites.sites["host"] = cls.make_host()
        cls.host.drop_keys("guest_folders")
        cls.home.know(cls.host)
        cls.host.know(cls.home)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.alpha, cls.beta = cls.company("Alpha"), cls.company("Beta")

    def places(self, *own_folders):
        folders = [self.enterContext(tempfile.TemporaryDirectory(dir=each))
                   for each in ("/tmp", "/var/tmp", "/var/lib", "/home", "/srv", "/opt", "/mnt", "/run", self.host.folder)]
        for folder in folders:
            os.chmod(folder, 0o1777)
        number = sites.free_ports(1)
        return {"word": f"marker{number}", "number": number, "addresses": ["127.0.0.1", ADDRESS, PRIVATE_ADDRESS],
                "folders": [*folders, "/dev/shm", str(HOME), str(RUNTIME), *own_folders]}

    def as_guest(self, company, act, where):
        with tempfile.TemporaryDirectory() as folder:
            done = company.hansa("submit", "--parsable", "--sites", "host", "--time", "5m", "--export", "NONE", "--",
                                 "/usr/bin/python3", "-Ic", SCRIPT.read_text(), act, json.dumps(where), cwd=folder)
        self.assertEqual(done.returncode, 0, done.stderr)
        job = done.stdout.strip()
        self.addCleanup(company.hansa, "wait", job)
        self.addCleanup(company.hansa, "cancel", job)
        self.last_job = job
        return json.loads(sites.wait_until(lambda: company.hansa("logs", job).stdout, f"{job} prints"))

    def as_ada(self, act, where):
        words = [*AS_ADA, "/usr/bin/python3", "-Ic", SCRIPT.read_text(), act, json.dumps(where)]
        process = self.enterContext(subprocess.Popen(words, stdout=subprocess.PIPE, cwd="/"))
        self.addCleanup(process.kill)
        return json.loads(process.stdout.readline())

    def test_a_guest_finds_no_marker_of_the_host(self):
        where = self.places()
        self.addCleanup(subprocess.run, [*AS_ADA, "keyctl", "purge", "-p", "user", where["word"]], capture_output=True)
        self.as_ada("plant", where)
        self.assertEqual(self.as_ada("find", where)["found"], list(markers.places_of(**where)), "the control")
        self.assertEqual(self.as_guest(self.beta, "find", where)["found"], [])

    def test_a_company_finds_no_marker_of_another(self):
        planted = self.as_guest(self.alpha, "plant", self.places("/tmp", "/var/tmp", "$PWD", "$HOME", "$TMPDIR"))
        own = {f"file {each}" for each in planted["where"]["folders"][-5:]} | {
            "file /dev/shm", "socket /tmp", "abstract socket", "port 127.0.0.1", "shared memory", "semaphore", "queue",
            "process", "root of a process", "terminal"}
        self.assertEqual(own - set(planted["found"]), set(), "the control")
        self.assertEqual(self.as_guest(self.beta, "find", planted["where"])["found"], [])

    def test_no_marker_crosses_through_a_stream(self):
        of_host = self.places()
        self.addCleanup(subprocess.run, [*AS_ADA, "keyctl", "purge", "-p", "user", of_host["word"]], capture_output=True)
        self.as_ada("plant", of_host)
        planted, alphas = self.as_guest(self.alpha, "plant", self.places("/tmp", "$PWD", "$HOME")), self.last_job
        _, betas = self.as_guest(self.beta, "plant", self.places()), self.last_job

        def search(person, job, where):
            return person.hansa("shell", "-n", job, "/usr/bin/python3", "-Ic", SCRIPT.read_text(), "find", json.dumps(where))
        self.assertEqual(json.loads(search(self.alpha, alphas, planted["where"]).stdout)["found"], planted["found"], "control")
        for where in of_host, planted["where"]:
            self.assertEqual(json.loads(search(self.beta, betas, where).stdout)["found"], [])
        for other in self.beta, self.alpha.invite("Chief", "administrator"), self.home, self.host:
            for done in search(other, alphas, planted["where"]), other.hansa("forward", alphas, str(planted["where"]["number"])):
                self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)

    def test_the_host_announces_what_its_trial_saw_and_names_a_remedy_for_the_rest(self):
        rows = json.loads(self.host.hansa("status", "--json").stdout)["guests"]
        self.assertEqual({row["name"] for row in rows if row["denied"]}, self.denied, rows)
        self.assertEqual({row["name"] for row in rows if "remedy" not in row}, self.denied)
        seen, = (site for site in json.loads(self.home.hansa("sites", "--json").stdout)["sites"] if site["site"] == "host")
        self.assertEqual(set(seen["isolation"]),
                         {"hansa:isolates", "hansa:sandbox", "hansa:separate-network",
                          *(f"hansa:denies:{name}" for name in self.denied)})


class UnderAnOrdinaryUser(UnderRoot):
    denied = SANDBOX

    @classmethod
    def configure(cls):
        super().configure()
        subprocess.run(["chown", "-R", str(UID), cls.host.folder], check=True)
        cls.host.programs = shutil.copytree(sites.PROGRAMS, f"{cls.sites.folder}/bin", symlinks=True)
        cls.host.inside = AS_ADA


class UnderSlurm(UnderRoot):
    denied = SANDBOX | {"memory"}

    @classmethod
    def make_host(cls):
        cluster = f"{cls.sites.folder}/slurm"
        cls.addClassCleanup(subprocess.run, [TESTBED / "down", cluster], check=False)
        subprocess.run([TESTBED / "up", cluster, "alpha"], check=True, stdout=subprocess.DEVNULL)
        return sites.Site(cls.sites.folder, "host", [], ["--currency", "CNY", "--backend", "slurm"],
                          inside=["env", f"SLURM_CONF={cluster}/alpha/slurm.conf"])


if __name__ == "__main__":
    own_machine.enter()
    subprocess.run(["ip", "address", "add", f"{PRIVATE_ADDRESS}/32", "dev", "lo"], check=True)
    accounts = Path("/run/passwd")
    accounts.write_text(re.sub(r"(?m)^nobody:x:\d+", f"nobody:x:{UID}", accounts.read_text()))
    unittest.main()
