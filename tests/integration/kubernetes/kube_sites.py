"""Two sites: `kube` has a namespace of the test Kubernetes, and `home`, where `me` submits, starts processes."""
import json
import unittest
from pathlib import Path

from kube import BASH_IMAGE, REGISTRY, Namespace, sites
from person import Person
from witness import Witness

POOLS = ["name=cpu,nodes=2,cpus=16,memory_gb=32", "name=a100,model=a100,nodes=2,accelerators=16,cpus=32,memory_gb=64"]
FINAL = ("COMPLETED", "FAILED", "CANCELLED", "TIMEOUT", "OUT_OF_MEMORY", "NODE_FAIL", "PREEMPTED")


def make_site(folder, name, kubeconfig, pools=POOLS, options=("--default-image", BASH_IMAGE), settings=""):
    path = Path(folder, f"{name}.kubeconfig")
    path.write_text(json.dumps(kubeconfig))
    site = sites.Site(str(folder), name, pools, ["--backend", "kubernetes", "--kubeconfig", str(path), *options])
    site.set("kubernetes", settings)
    return site


class WithKubernetes(unittest.TestCase):
    POOLS = POOLS
    OPTIONS = ("--default-image", BASH_IMAGE)
    SETTINGS = ""

    @classmethod
    def configure(cls):
        pass

    @classmethod
    def setUpClass(cls):
        cls.witness, cls.namespace = Witness(), Namespace()
        cls.addClassCleanup(cls.witness.close)
        cls.addClassCleanup(cls.namespace.close)
        cls.sites = cls.enterClassContext(sites.Federation(home="name=cpu,nodes=1,cpus=4,memory_gb=8"))
        cls.home = cls.sites.home
        cls.kube = cls.sites.sites["kube"] = make_site(cls.sites.folder, "kube", cls.namespace.kubeconfig(), cls.POOLS,
                                                       cls.OPTIONS, cls.SETTINGS)
        cls.home.know(cls.kube)
        cls.kube.know(cls.home)
        cls.configure()
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.home)
        self.me.shell("mkdir -p ~/.config/containers; cat >~/.config/containers/registries.conf",
                      input=f'[[registry]]\nlocation = "{REGISTRY}"\ninsecure = true\n')

    def tearDown(self):
        self.me.run("scancel --me")
        self.namespace.wait_until_empty()

    def submit(self, body, options="", where="kube"):
        return self.me.shell(f"hansa submit --parsable --time 10m --sites {where} {options}", input=f"#!/bin/sh\n{body}\n")

    def refusal(self, options):
        done = self.me.run(f"hansa submit --test-only --sites kube {options} -- true")
        return done.stdout + done.stderr

    def logs(self, job):
        return self.me.shell(f"hansa logs {job}")

    def story(self, job):
        """All that its user can read about a job."""
        return self.me.run(f"hansa job {job}; hansa why {job}; hansa logs {job}").stdout

    def end_of(self, job, state="COMPLETED"):
        found = self.home.wait_for(job, *FINAL)
        self.assertEqual(found["state"], state, self.story(job) + self.kube.log()[-3000:])
        return found

    def output(self, job):
        self.end_of(job)
        return self.logs(job)

    def wait_for_words(self, job, words):
        try:
            sites.wait_until(lambda: words in self.story(job), f"{job} says '{words}'")
        except AssertionError as error:
            self.fail(f"{error}\n{self.story(job)}")
