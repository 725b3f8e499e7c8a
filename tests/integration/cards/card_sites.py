"""The site `host` as `hansa init` makes it on an imitated node, and the site `home`, from which guests come."""
import json
import os
import re
import shlex
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[1] / folder) for folder in ("support", "slurm")]
from homes import may_mount  # noqa: E402
from images import Image, needs_image_tools, with_c_library  # noqa: E402
from nodes import CARD_GROUP, own_machine, write  # noqa: E402
from person import IS_ROOT, USER, Person  # noqa: E402
from sites import PROGRAMS, Federation, UnixConnection, wait_until  # noqa: E402

__all__ = ["USER", "OnANode", "Person", "WithCards", "wait_until"]
PROBE = "/usr/local/bin/probe"


@needs_image_tools
@unittest.skipUnless(IS_ROOT and may_mount(), "only root can imitate a node's devices")
class WithCards(unittest.TestCase):
    """Enters the machine of NODE. Its own user is in the cards' group, and guests are not."""
    NODE = None

    @classmethod
    def setUpClass(cls):
        cls.enterClassContext(own_machine())
        cls.node = cls.NODE()
        shutil.copy(f"{PROGRAMS}/hansa-probe", PROBE)
        cls.set_group(USER)
        cls.probe = f"{PROBE} {cls.node.runtime}"

    @staticmethod
    def set_group(*users):
        others = re.sub(r"(?m)^cards:.*\n", "", Path("/etc/group").read_text(encoding="utf-8"))
        write("/etc/group", f"{others}cards:x:{CARD_GROUP}:{','.join(users)}\n")

    def image(self, files=None, folder=None, **variables):
        """With the probe, the C library and the vendor's toolkit, but no driver."""
        content = with_c_library(PROBE) | {"etc/ld.so.cache": "", **(files or {})}
        if self.node.toolkit:
            content[self.node.toolkit[1:]] = Path(self.node.toolkit).read_bytes()
        with tempfile.NamedTemporaryFile(dir=folder or Path(self.host.folder).parent, delete=False) as file:
            os.chmod(file.name, 0o644)
            return Image(content, variables).archive(file.name)

    def start(self, who, script, options="--gpus 1"):
        job = who.shell(f"hansa submit --parsable --time 5m {options} --wrap {shlex.quote(script)}")
        self.addCleanup(self.cancel, who, job)
        return job

    @staticmethod
    def cancel(who, job):
        who.run(f"hansa cancel {job}; hansa wait {job}")

    @staticmethod
    def job(who, job):
        return json.loads(who.shell(f"hansa job --json {job}"))

    def state_at_end(self, who, job):
        who.run(f"hansa wait {job}")
        return self.job(who, job)["state"]

    def output(self, who, script, options="--gpus 1"):
        job = self.start(who, script, options)
        state, log = self.state_at_end(who, job), who.run(f"hansa logs {job}").stdout.strip()
        self.assertEqual(state, "COMPLETED", log + who.shell(f"hansa job {job}"))
        return log

    def hold(self, who, options="--gpus 1"):
        """A job that keeps its cards, and their numbers."""
        job = self.start(who, f"exec {self.probe} --hold", options)
        line = wait_until(lambda: who.run(f"hansa logs {job}").stdout, f"{job} prints")
        return job, self.numbers_in(line)

    def cards_of_tasks(self, who, options):
        """Of each task of a step in an image, once it is sure that all share one mount namespace."""
        task = f"readlink /proc/self/ns/mnt; {self.probe}; sleep 2"
        job = who.shell(f"sbatch --parsable --container-image={self.image(folder=who.folder)} {options}",
                        input=f"#!/bin/sh\nsrun sh -c '{task}'\n")
        lines = who.log(job).splitlines()
        self.assertEqual(len({line for line in lines if line.startswith("mnt:")}), 1, lines)
        return [self.numbers_in(line) for line in lines if line.startswith("{")]

    def numbers_in(self, line):
        """Of the cards that the probe has used."""
        self.assertRegex(line, '^{"passed":true')
        ids = json.loads(line)["ids"]
        return [number for number, card in enumerate(self.node.cards) if card["id"].split(".")[0] in ids]

    def get(self, path):
        connection = UnixConnection(f"{self.host.folder}/hansa.sock")
        try:
            connection.request("GET", path)
            return connection.getresponse().read().decode()
        finally:
            connection.close()

    def status(self):
        return " ".join(self.host.hansa("status").stdout.split())

    def check(self, *options):
        """The exit code, and the steps by name."""
        done = self.host.hansa("check", "--json", *options)
        self.assertTrue(done.stdout, done.stderr)
        return done.returncode, {step["step"]: step for pool in json.loads(done.stdout)["pools"]
                                 for step in pool["steps"]}


class OnANode(WithCards):
    @classmethod
    def before_init(cls):
        pass

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.before_init()
        cls.sites = cls.enterClassContext(Federation(home="name=cpu,nodes=1,cpus=1,memory_gb=1", host=[]))
        cls.home, cls.host = cls.sites.home, cls.sites.host
        cls.sites.start()
        cls.guest, cls.owner = Person(cls.home), Person(cls.host)

    def pools(self):
        sites = json.loads(self.home.hansa("sites", "--json").stdout)["sites"]
        return {pool["pool"]: pool for site in sites for pool in site["pools"] if pool["accelerators_per_node"]}

    def restart_host(self):
        self.host.stop()
        self.host.start().sees(self.home)
        self.home.sees(self.host)
