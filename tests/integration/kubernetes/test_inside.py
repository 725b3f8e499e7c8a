"""The daemon inside the cluster, from the image and the manifests of deploy/kubernetes."""
import json
import re
import subprocess
import tempfile
import unittest

from kube import BASH_IMAGE, MANIFESTS, Namespace, output_of, sites, testbed
from kube_sites import FINAL, POOLS
from witness import Witness


class Inside(unittest.TestCase):
    def setUp(self):
        self.witness, self.namespace = Witness(), Namespace()
        self.addCleanup(self.witness.close)
        self.addCleanup(self.namespace.close)
        with tempfile.TemporaryDirectory() as folder:
            output_of(MANIFESTS / "image.sh", sites.PROGRAMS, f"{folder}/image.tar", "1")
            image = testbed("push", f"oci-archive:{folder}/image.tar", "hansad:1")
        testbed("volume", self.namespace.name)
        options = ["--site", "inside", "--advertise", "tcp://127.0.0.1:7700", "--default-image", BASH_IMAGE, "--pool", POOLS[0]]
        manifest = re.sub(r"image: .*", f"image: {image}", (MANIFESTS / "daemon.yaml").read_text())
        self.namespace.set_quota(**{"limits.cpu": 8, "limits.memory": "8Gi"})
        self.namespace.apply(re.sub(r"args: .*", f"args: {json.dumps(options)}", manifest))
        self.wait_until_ready()

    def wait_until_ready(self):
        try:
            self.namespace.kubectl("rollout", "status", "statefulset/hansad", f"--timeout={sites.DEADLINE_S}s")
            self.namespace.kubectl("wait", "--for=condition=Ready", "pod/hansad-0", f"--timeout={sites.DEADLINE_S}s")
        except (AssertionError, subprocess.TimeoutExpired) as error:
            self.fail(f"{error}\n{self.namespace.kubectl('describe', 'pod/hansad-0')}\n{self.namespace.kubectl('logs', 'hansad-0')}")

    def hansa(self, *words):
        return self.namespace.kubectl("exec", "hansad-0", "--", "hansa", *words)

    def address(self):
        return self.namespace.kubectl("get", "pod/hansad-0", "-o", "jsonpath={.status.podIP}")

    def test_a_running_job_finds_the_daemons_new_pod(self):
        job = self.hansa("submit", "--parsable", "--time", "10m", "--wrap", f"echo before; {self.witness.holds('job')}; echo after")
        self.witness.wait_for("job")
        first = self.address()
        self.namespace.kubectl("delete", "pod/hansad-0")
        self.witness.release("job")
        self.wait_until_ready()
        self.assertNotEqual(self.address(), first)
        sites.wait_until(lambda: json.loads(self.hansa("job", job, "--json"))["state"] in FINAL, "the job's end")
        self.hansa("wait", job)
        self.assertEqual((self.hansa("logs", job), self.witness.count("job")), ("before\nafter", 1))
        self.namespace.wait_until_empty()

    def set_policy(self, text):
        self.namespace.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "hansad"}, "data": {"policy.toml": text}})
        self.namespace.kubectl("annotate", "--overwrite", "pod/hansad-0", f"policy={text}")  # else the kubelet takes a minute

    def test_a_mistake_in_the_config_map_is_named_and_mended_without_a_crash(self):
        self.set_policy("[pirces]")
        sites.wait_until(lambda: "pirces" in self.namespace.kubectl("get", "events"), "the readiness probe says why")
        self.set_policy("# mended")
        sites.wait_until(lambda: "mended" in self.namespace.kubectl("exec", "hansad-0", "--", "sh", "-c", "hansa policy show || true"),
                         "the daemon has the new policy")
        self.assertEqual(self.namespace.kubectl("get", "pod/hansad-0", "-o", "jsonpath={..restartCount}"), "0")


if __name__ == "__main__":
    unittest.main()
