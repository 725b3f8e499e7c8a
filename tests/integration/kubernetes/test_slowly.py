"""Failures that take Kubernetes, or a lease, half a minute or more. A part of ./dev long kubernetes."""
import glob
import time
import unittest
from pathlib import Path

from kube import REGISTRY, cut_off, kubectl, sites
from kube_sites import FINAL, WithKubernetes


def runs_on_this_machine(word):
    """Whether a process of a pod has this word in its command line."""
    def has_word(path):
        try:
            return word.encode() in Path(path).read_bytes()
        except OSError:
            return False
    return any(map(has_word, glob.glob("/proc/[0-9]*/cmdline")))


class LostNode(WithKubernetes):
    def running(self, mark, options=""):
        """A job, and the name and the node of its pod. Its first run never ends by itself."""
        job = self.submit(f"{self.witness.started(mark)}; sh -c '{self.witness.call(f'wait/{mark}')}'; true", options)
        self.witness.wait_for(mark)
        self.home.wait_for(job, "RUNNING")
        return job, *self.namespace.only_pod()

    def test_a_lease_ends_the_run_on_a_cut_off_node_before_the_job_runs_again(self):
        job, _, node = self.running("leased", "--on-partition rerun --lease 30s")
        first_run = f"{self.witness.server.server_port}/wait/leased"
        self.assertTrue(runs_on_this_machine(first_run))
        kubectl("cordon", node)
        self.addCleanup(kubectl, "uncordon", node)
        with cut_off(node):
            sites.wait_until(lambda: not runs_on_this_machine(first_run), "the lease ends the first run")
            self.assertEqual(self.witness.count("leased"), 1)
            self.witness.release("leased")
            self.end_of(job)
        self.assertEqual(self.witness.count("leased"), 2)

    def test_a_job_outlasts_a_node_that_is_not_ready_for_a_while(self):
        job, _, node = self.running("patient", "--requeue")
        with cut_off(node):
            kubectl("wait", "--for=condition=Ready=Unknown", f"node/{node}", "--timeout=120s")
            self.wait_for_words(job, node)
        self.witness.release("patient")
        self.end_of(job)
        self.assertEqual(self.witness.count("patient"), 1)

    def test_the_operators_word_ends_a_run_on_a_lost_node(self):
        job, pod, node = self.running("lost")
        with cut_off(node):
            time.sleep(3)
            self.assertNotIn(self.home.state(job), FINAL)
            self.namespace.kubectl("annotate", "pod", pod, "hansa/ended=yes")
            self.end_of(job, "NODE_FAIL")
        self.assertEqual(self.witness.count("lost"), 1)


class Elsewhere(WithKubernetes):
    OPTIONS = ("--default-image", f"{REGISTRY}/missing:1")
    SETTINGS = "start_timeout_s = 8"

    def test_a_run_that_never_got_its_claim_goes_to_another_site(self):
        busy = self.submit(self.witness.holds("busy"), "--cpus 4", where="home")
        self.home.wait_for(busy, "RUNNING")
        job = self.submit("echo $HANSA_SITE", where="kube,home")
        self.wait_for_words(job, "missing:1")
        self.witness.release("busy")
        self.assertEqual(self.output(job), "home")


class FullDisk(WithKubernetes):
    @classmethod
    def configure(cls):
        template = Path(cls.sites.folder, "pod.yaml")
        template.write_text("spec:\n  containers:\n    - name: job\n      resources: {limits: {ephemeral-storage: 300Mi}}\n")
        cls.kube.set("kubernetes", f'templates = ["*={template}"]')

    def test_an_eviction_by_the_kubelet_is_told_in_its_words(self):
        job = self.submit("dd if=/dev/zero of=large bs=1M count=400; sleep 600")
        self.assertIn("ephemeral local storage", self.end_of(job, "FAILED")["reason"])


if __name__ == "__main__":
    unittest.main()
