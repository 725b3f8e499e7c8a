"""The test Kubernetes, as its administrator sees it. This process runs in its network (see `cluster`)."""
import contextlib
import http.client
import json
import os
import ssl
import subprocess
import sys
import uuid
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/integration/support"))
import sites  # noqa: E402

CLUSTER = Path(os.environ["HANSA_TEST_CLUSTER"])
MANIFESTS = ROOT / "deploy/kubernetes"
HUB = "10.26.0.1"  # where pods reach this process
REGISTRY = f"{HUB}:26500"
BASH_IMAGE = f"{REGISTRY}/bash:1"


def output_of(*words, **options):
    done = subprocess.run(words, text=True, capture_output=True, timeout=2 * sites.DEADLINE_S, check=False, **options)
    assert done.returncode == 0, f"{words}: {done.stdout}{done.stderr}"
    return done.stdout.strip()


def testbed(program, *words):
    return output_of(ROOT / "deploy/kubernetes-testbed" / program, CLUSTER, *words)


def kubectl(*words, **options):
    return output_of("kubectl", "--kubeconfig", CLUSTER / "admin.conf", *words, **options)


@contextlib.contextmanager
def cut_off(node):
    testbed("node", "cut", node)
    try:
        yield
    finally:
        testbed("node", "mend", node)


@contextlib.contextmanager
def api_server_down():
    testbed("api", "kill")
    try:
        yield
    finally:
        testbed("api", "start")


def plain_pod(name, command, **limits):
    """The least that the standard "restricted" accepts."""
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {
        "restartPolicy": "Never", "automountServiceAccountToken": False, "terminationGracePeriodSeconds": 0,
        "securityContext": {"runAsNonRoot": True, "runAsUser": 65534, "seccompProfile": {"type": "RuntimeDefault"}},
        "containers": [{"name": "main", "image": BASH_IMAGE, "command": command,
                        "resources": {"limits": {"cpu": 1, "memory": "256Mi", **limits}},
                        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}]}}


class Namespace:
    """A new one, "restricted", with the rights of deploy/kubernetes/rights.yaml and no others."""

    def __init__(self):
        self.name = f"test-{uuid.uuid4().hex[:8]}"
        self.apply({"apiVersion": "v1", "kind": "Namespace",
                    "metadata": {"name": self.name, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}},
                   {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "default"}},
                   (MANIFESTS / "rights.yaml").read_text())
        self.token = self.kubectl("create", "token", "hansad", "--duration=6h")

    def kubectl(self, *words, **options):
        return kubectl("--namespace", self.name, *words, **options)

    def apply(self, *objects):
        texts = ["---\n" + (each if isinstance(each, str) else json.dumps(each)) for each in objects]
        self.kubectl("apply", "--server-side", "--force-conflicts", "--validate=false", "-f", "-", input="\n".join(texts))

    def kubeconfig(self, user=None):
        return {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                "clusters": [{"name": "test", "cluster": {"server": f"https://{HUB}",
                                                          "certificate-authority": str(CLUSTER / "keys/ca.crt")}}],
                "users": [{"name": "test", "user": user or {"token": self.token}}],
                "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": self.name}}]}

    def show_nodes(self):
        self.apply((MANIFESTS / "view-of-nodes.yaml").read_text().replace("namespace: hansa", f"namespace: {self.name}"))

    def set_quota(self, **hard):
        self.apply({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "share"}, "spec": {"hard": hard}})
        sites.wait_until(lambda: self.kubectl("get", "quota/share", "-o", "jsonpath={.status.used}"), "the quota counts")

    def pods(self):
        """Those that a site made."""
        return json.loads(self.kubectl("get", "pods", "-l", "hansa/site", "-o", "json"))["items"]

    def only_pod(self):
        """Its name and its node, once those of earlier jobs are gone."""
        def alone():
            pods = self.pods()
            return len(pods) == 1 and pods[0]
        pod = sites.wait_until(alone, "one pod")
        return pod["metadata"]["name"], pod["spec"]["nodeName"]

    def wait_until_empty(self):
        sites.wait_until(lambda: not self.pods(), "no pod is left")

    def evict(self, pod):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        kubectl("create", "--raw", f"/api/v1/namespaces/{self.name}/pods/{pod}/eviction", "-f", "-", input=json.dumps(eviction))

    def delete_by_force(self, pod):
        self.kubectl("delete", "pod", pod, "--force", "--grace-period=0", "--wait=false", "--ignore-not-found")

    def create_pods(self, pods):
        """Without the time that kubectl takes to start."""
        connection = http.client.HTTPSConnection(HUB, context=ssl.create_default_context(cafile=CLUSTER / "keys/ca.crt"))
        with contextlib.closing(connection):
            for pod in pods:
                connection.request("POST", f"/api/v1/namespaces/{self.name}/pods", json.dumps(pod),
                                   {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"})
                answer = connection.getresponse()
                text = answer.read()
                assert answer.status == 201, text

    def requests(self):
        """All that its account has sent to the API server, as pairs such as "list pods" and the time."""
        with open(CLUSTER / "logs/requests", encoding="utf-8") as log:
            events = [json.loads(line) for line in log if f"serviceaccount:{self.name}:" in line and line.endswith("\n")]
        return [(f"{event['verb']} {event.get('objectRef', {}).get('resource')}", event["stageTimestamp"]) for event in events]

    def close(self):
        self.kubectl("delete", "statefulsets,pods", "--all", "--grace-period=1", "--wait=false")
        kubectl("delete", "namespace", self.name, "--wait=false")
