"""An operator sets a site up: its kubeconfig, `hansad --check`, and the capacity that it offers."""
import json
import subprocess
import tempfile
import unittest
from pathlib import Path

from kube import CLUSTER, Namespace, kubectl, plain_pod, sites
from kube_sites import make_site


class WithNamespace(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="hansa-test-")))
        self.namespace = Namespace()
        self.addCleanup(self.namespace.close)


class Check(WithNamespace):
    def check(self, kubeconfig=None, **options):
        site = make_site(tempfile.mkdtemp(dir=self.folder), "kube", kubeconfig or self.namespace.kubeconfig(), **options)
        done = subprocess.run([f"{sites.PROGRAMS}/hansad", "--check", site.config], text=True, capture_output=True,
                              timeout=sites.DEADLINE_S, check=False)
        return done.returncode, done.stdout + done.stderr

    def assert_refused(self, answer, pattern):
        self.assertNotEqual(answer[0], 0, answer[1])
        self.assertRegex(answer[1], pattern)

    def test_kubeconfigs_with_a_token_a_certificate_or_a_plugin_pass(self):
        credential = {"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential",
                      "status": {"token": self.namespace.token}}
        (self.folder / "token").write_text(self.namespace.token + "\n")
        for user in ({"token": self.namespace.token}, {"tokenFile": str(self.folder / "token")},
                     {"client-certificate": str(CLUSTER / "keys/admin.crt"), "client-key": str(CLUSTER / "keys/admin.key")},
                     {"exec": {"apiVersion": credential["apiVersion"], "interactiveMode": "Never", "command": "echo",
                               "args": [json.dumps(credential)]}}):
            with self.subTest(user=list(user)):
                code, words = self.check(self.namespace.kubeconfig(user))
                self.assertEqual(code, 0, words)
        self.assertEqual(self.namespace.pods(), [])

    def test_one_of_several_contexts_is_chosen(self):
        kubeconfig = self.namespace.kubeconfig() | {"current-context": "other"}
        kubeconfig["contexts"].append({"name": "other", "context": {"cluster": "test", "user": "test", "namespace": "default"}})
        self.assert_refused(self.check(kubeconfig), "default")
        self.assertEqual(self.check(kubeconfig, settings='context = "test"')[0], 0)

    def test_a_missing_right_is_named(self):
        self.namespace.kubectl("patch", "role/hansad", "--type=json", "-p", json.dumps(
            [{"op": "replace", "path": "/rules/0/verbs", "value": ["create", "get", "list", "patch", "delete"]}]))
        self.assert_refused(self.check(), "watch.*pods|pods.*watch")

    def test_a_pod_that_the_cluster_would_refuse_is_named(self):
        (self.folder / "pod.yaml").write_text("spec:\n  hostIPC: true\n")
        self.assert_refused(self.check(settings=f'templates = ["a100={self.folder}/pod.yaml"]'), "a100.*violates PodSecurity")


class Capacity(WithNamespace):
    def start(self, **options):
        self.site = make_site(self.folder, "kube", self.namespace.kubeconfig(), **options)
        self.addCleanup(self.site.kill)
        self.site.start()

    def wait_for_free(self, accelerators):
        def free():
            pools = [pool for site in json.loads(self.site.hansa("sites", "--json").stdout)["sites"] for pool in site["pools"]]
            return sum(pool["units_free"] or 0 for pool in pools if pool["accelerators_per_node"])
        sites.wait_until(lambda: free() == accelerators, f"{accelerators} accelerators are free")

    def start_anothers_pod(self, namespace, accelerators, node):
        pod = plain_pod("other", ["sleep", "600"], **{"nvidia.com/gpu": accelerators})
        pod["spec"]["nodeName"] = node
        namespace.apply(pod)

    def test_a_site_is_not_well_until_the_cluster_would_take_its_pods(self):
        def allow(*verbs):
            self.namespace.kubectl("patch", "role/hansad", "--type=json", "-p", json.dumps(
                [{"op": "replace", "path": "/rules/0/verbs", "value": ["get", "list", "watch", "patch", "delete", *verbs]}]))

        allow()
        self.start()
        sites.wait_until(lambda: "would refuse the pods" in self.site.hansa("status").stdout, "the status says why")
        self.assertEqual(self.site.hansa("status").returncode, 1)
        allow("create")
        sites.wait_until(lambda: self.site.hansa("status").returncode == 0, "the site is well")
        self.assertEqual(self.namespace.pods(), [])

    def test_pools_come_from_the_nodes_less_others_pods_and_cordoned_nodes(self):
        self.namespace.show_nodes()
        self.start(pools=[])
        self.wait_for_free(32)
        other = Namespace()
        self.addCleanup(other.close)
        self.start_anothers_pod(other, 5, "node1")
        self.wait_for_free(27)
        kubectl("cordon", "node2")
        self.addCleanup(kubectl, "uncordon", "node2")
        self.wait_for_free(11)

    def test_without_a_view_of_the_nodes_the_quota_bounds_the_pools(self):
        self.namespace.set_quota(**{"requests.nvidia.com/gpu": 12})
        self.start()
        self.wait_for_free(12)
        self.start_anothers_pod(self.namespace, 5, "node1")
        self.wait_for_free(7)


if __name__ == "__main__":
    unittest.main()
