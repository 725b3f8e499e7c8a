"""The cluster gets what the site planned, and the plan follows the cluster. Each node has 16 accelerators."""
import json
import os
import random
import shutil
import unittest
from pathlib import Path

from kube import CLUSTER, HUB, kubectl, sites
from kube_sites import FINAL, WithKubernetes, make_site
from test_setup import WithNamespace
from witness import Witness

DRAWS = int(os.environ.get("HANSA_MIX_DRAWS", "8"))
GPU = "nvidia.com/gpu"


class WithSite(WithNamespace):
    def start(self, pools=(), settings="", template=None, sees_nodes=True):
        if sees_nodes:
            self.namespace.show_nodes()
        if template:
            (self.folder / "pod.json").write_text(json.dumps(template))
            settings += f'\ntemplates = ["*={self.folder}/pod.json"]'
        self.witness = Witness()
        self.addCleanup(self.witness.close)
        self.site = make_site(self.folder, "kube", self.namespace.kubeconfig(), list(pools), settings=settings)
        self.addCleanup(self.site.kill)
        sites.wait_until(lambda: not kubectl("get", "pods", "-A", "-o", "name"), "the pods of earlier tests are gone")
        self.site.start()

    def submit(self, options):
        return self.site.submit(*options.split(), "--wrap", self.witness.holds("$HANSA_JOB_ID"))

    def pod_of(self, job):
        def find():
            return [pod for pod in self.namespace.pods() if pod["metadata"]["labels"]["hansa/job"] == job]
        return sites.wait_until(find, f"a pod of {job}")[0]

    def running(self, job):
        try:
            self.witness.wait_for(job)
        except AssertionError:
            self.fail(self.site.hansa("why", job).stdout + self.site.hansa("status").stdout + self.site.log()[-2000:])
        return self.pod_of(job)

    def finish(self, job):
        self.witness.release(job)
        self.site.wait_for(job, "COMPLETED")

    def wait_for_pools(self, **nodes):
        def offered():
            found = json.loads(self.site.hansa("sites", "--json").stdout)["sites"]
            return [{pool["pool"]: pool["nodes"] for pool in site["pools"]} for site in found]
        sites.wait_until(lambda: offered() == [nodes], f"the pools are {nodes}, not {offered()}")

    def mark_node(self, verb, node, key, value):
        kubectl(verb, "node", node, f"{key}={value}")
        self.addCleanup(kubectl, verb, "node", node, f"{key}-")


class Places(WithSite):
    def test_in_a_drawn_mix_each_job_starts_on_its_planned_node_as_soon_as_that_has_room(self):
        self.start()
        draw, free, runs = random.Random(5), {"node1": 16, "node2": 16}, {}
        for _ in range(DRAWS):
            size = draw.randint(1, 8)
            job = self.submit(f"--gpus {size}")
            while max(free.values()) < size:
                ended = draw.choice(list(runs))
                node, freed = runs.pop(ended)
                self.finish(ended)
                free[node] += freed
            pod = self.running(job)
            node = pod["spec"]["nodeName"]
            self.assertEqual(pod["metadata"]["annotations"]["hansa/place"], f"gpu:{list(free).index(node)}")
            runs[job] = node, size
            free[node] -= size
        self.assertNotIn("run_start_failed", self.site.log())

    def test_small_jobs_share_a_node_also_where_the_site_sees_none(self):
        self.start(["name=a100,model=a100,nodes=2,accelerators=16,cpus=64,memory_gb=256"], sees_nodes=False)
        nodes = [self.running(self.submit(f"--gpus {size}"))["spec"]["nodeName"] for size in (1, 1, 16)]
        self.assertEqual(nodes[0], nodes[1])

    def test_a_node_on_which_a_start_failed_is_avoided_and_named(self):
        profiles = CLUSTER / "node2/lib/kubelet/seccomp"  # node1 lacks it, and can't create the containers
        profiles.mkdir()
        self.addCleanup(shutil.rmtree, profiles)
        (profiles / "site.json").write_text('{"defaultAction": "SCMP_ACT_ALLOW"}')
        context = {"seccompProfile": {"type": "Localhost", "localhostProfile": "site.json"}}
        self.start(settings="start_timeout_s = 2", template={"spec": {"containers": [{"name": "job", "securityContext": context}]}})
        self.assertEqual(self.running(self.submit("--gpus 1"))["spec"]["nodeName"], "node2")
        self.assertIn("failed to start on the node node1", self.site.hansa("status").stdout)


class Sizes(WithSite):
    def test_a_range_a_quota_of_limits_and_what_admission_adds_are_planned(self):
        runtime = {"apiVersion": "node.k8s.io/v1", "kind": "RuntimeClass", "metadata": {"name": "heavy"},
                   "handler": "runc", "overhead": {"podFixed": {"cpu": "1", "memory": "1Gi"}}}
        self.namespace.apply(runtime, {"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "least"},
                                       "spec": {"limits": [{"type": "Container", "min": {"cpu": "100m", "memory": "300Mi"}}]}})
        self.addCleanup(kubectl, "delete", "runtimeclass/heavy")
        self.namespace.set_quota(**{"limits.memory": "8Gi"})
        self.start(template={"spec": {"runtimeClassName": "heavy"}})
        whole, small = self.submit("--gpus 8"), self.submit("--gpus 1 --mem 64M")
        resources = self.running(whole)["spec"]["containers"][1]["resources"]
        self.assertEqual(resources["limits"]["memory"], f"{8192 - 1024 - 300}Mi")
        self.assertEqual(resources["requests"]["memory"], f"{8192 - 1024 - 300 - 16}Mi")
        self.assertIn("ephemeral-storage", resources["requests"])
        self.assertNotIn("forbidden", self.site.hansa("job", small).stdout)
        self.finish(whole)
        self.running(small)


class Pools(WithSite):
    def test_a_model_comes_and_goes_while_a_job_runs_and_the_daemon_starts_without_it(self):
        self.start(settings='selectors = ["h800=kubernetes.io/os=linux"]')
        first = self.submit("--gpus 16")
        self.running(first)
        self.mark_node("label", "node2", f"{GPU}.product", "NVIDIA-H800")
        self.wait_for_pools(gpu=1, h800=1, cpu=2)
        self.finish(self.submit("--gpu h800 --gpus 1"))
        self.mark_node("taint", "node2", "repair", "yes:NoSchedule")
        self.wait_for_pools(gpu=1, cpu=1)
        self.site.stop()
        Path(self.site.folder, "policy.toml").write_text("[prices]\nh800 = 0\n")
        self.site.start()
        sites.wait_until(lambda: "the pool h800" in self.site.hansa("status").stdout, "the status names the pool")
        self.finish(first)

    def test_a_site_starts_without_a_quota_and_follows_it(self):
        self.start(sees_nodes=False)
        self.wait_for_pools()
        self.namespace.set_quota(**{f"requests.{GPU}": 24})
        self.wait_for_pools(gpu=3, cpu=3)
        self.finish(self.submit("--gpus 8"))

    def test_a_declared_pool_without_nodes_gets_the_pod_that_an_autoscaler_waits_for(self):
        self.start(["name=spot,nodes=1,cpus=8,memory_gb=8"], 'selectors = ["spot=group=spot"]')
        job = self.submit("")
        self.assertNotIn("nodeName", self.pod_of(job)["spec"])
        self.mark_node("label", "node2", "group", "spot")
        self.finish(job)


class Tenants(WithSite):
    def policies(self):
        return json.loads(self.namespace.kubectl("get", "networkpolicies", "-o", "json"))["items"]

    def test_a_jobs_pods_are_a_group_with_a_network_policy_until_kueue_preempts_one(self):
        self.start(template={"metadata": {"labels": {"kueue.x-k8s.io/pod-group-name": "${group}"}}})
        job = self.submit("--nodes 2 --gpus 2")
        pod = self.running(job)["metadata"]
        self.assertEqual({each["spec"]["nodeName"] for each in self.namespace.pods()}, {"node1", "node2"})
        self.assertRegex(pod["labels"]["hansa/payer"], r"^kube\.\w")
        own = {"podSelector": {"matchLabels": {"hansa/group": pod["labels"]["kueue.x-k8s.io/pod-group-name"]}}}
        self.assertEqual([each["spec"] for each in self.policies()], [own | {"policyTypes": ["Ingress"], "ingress": [{"from": [own]}]}])
        self.assertNotIn("hansa:separate-network", self.site.hansa("sites", "--json").stdout)
        condition = {"type": "TerminationTarget", "status": "True", "reason": "WorkloadEvictedDueToPreempted"}
        self.namespace.kubectl("patch", "pod", pod["name"], "--subresource=status", "-p", json.dumps({"status": {"conditions": [condition]}}))
        self.namespace.kubectl("delete", "pod", pod["name"], "--wait=false")
        self.assertEqual(self.site.wait_for(job, *FINAL)["state"], "PREEMPTED")
        sites.wait_until(lambda: not self.policies(), "the policy has gone with its pods")

    def test_without_the_right_jobs_run_unless_the_site_promises_separate_networks(self):
        self.namespace.kubectl("patch", "role/hansad", "--type=json", "-p", json.dumps(
            [{"op": "test", "path": "/rules/3/resources/0", "value": "networkpolicies"}, {"op": "remove", "path": "/rules/3"}]))
        self.start()
        self.finish(self.submit(""))
        self.site.stop()
        self.site.set("kubernetes", "network_policies_enforced = true")
        self.site.start()
        sites.wait_until(lambda: "networkpolicies" in self.site.hansa("status").stdout, "the status names the right")
        self.assertEqual(self.site.hansa("status").returncode, 1)


class Guests(WithKubernetes):
    SETTINGS = "network_policies_enforced = true"

    def test_where_policies_are_enforced_that_is_announced_and_a_guest_may_dial_no_private_address(self):
        self.assertIn("hansa:separate-network", self.home.hansa("sites", "--json").stdout)
        self.submit(self.witness.holds("guest"))
        self.witness.wait_for("guest")
        policy, = json.loads(self.namespace.kubectl("get", "networkpolicies", "-o", "json"))["items"]
        _, daemon, internet, _ = policy["spec"]["egress"]
        self.assertEqual(daemon["to"][0]["ipBlock"]["cidr"], f"{HUB}/32")
        self.assertIn("10.0.0.0/8", internet["to"][0]["ipBlock"]["except"])


if __name__ == "__main__":
    unittest.main()
