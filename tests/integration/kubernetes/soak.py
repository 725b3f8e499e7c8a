"""soak.py [--jobs 300] [--seed 1]: jobs in pods while daemon and API server are killed, pods deleted and a node cut off.

Each start writes a line to a volume that all nodes share, also from a node that is cut off. Ends with 0 if every job
is COMPLETED, no run started twice, no two runs of a job overlapped, no pod is left, and a deletion did hit a
running job.
"""
import argparse
import contextlib
import json
import random
import sys
import tempfile
import time
from pathlib import Path

from kube import Namespace, api_server_down, cut_off, sites, testbed
from kube_sites import FINAL, make_site

PATIENCE_S = 900
# A run that still writes after the next one has started shows as an overlap.
SCRIPT = ('note() { echo "$1 ${HANSA_RUN:?}" >>/witness/$HANSA_ARRAY_TASK_ID; }; note start; '
          "for i in 1 2 3 4; do sleep 1; note alive; done; while [ -e /witness/hold ]; do note held; sleep 1; done; note end")
TEMPLATE = {"spec": {"volumes": [{"name": "witness", "persistentVolumeClaim": {"claimName": "witness"}}],
                     "containers": [{"name": "job", "volumeMounts": [{"name": "witness", "mountPath": "/witness"}]}]}}


class Soak:
    def __init__(self, stack, seed):
        self.random = random.Random(seed)
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="hansa-soak-")))
        self.namespace = stack.enter_context(contextlib.closing(Namespace()))
        self.witness = Path(testbed("volume", self.namespace.name))
        self.witness.chmod(0o777)
        self.namespace.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "witness"}, "spec": {
            "accessModes": ["ReadWriteOnce"], "volumeName": self.namespace.name, "resources": {"requests": {"storage": "1Gi"}}}})
        (folder / "pod.yaml").write_text(json.dumps(TEMPLATE))
        self.site = make_site(folder, "kube", self.namespace.kubeconfig(), ["name=cpu,nodes=2,cpus=6,memory_gb=8"],
                              settings=f'templates = ["cpu={folder}/pod.yaml"]')
        stack.callback(self.site.kill)
        self.site.start()

    def notes(self):
        """Of each job, pairs of what it noted and the mark of its run."""
        return {path.name: [tuple(line.split()) for line in path.read_text().splitlines()] for path in self.witness.iterdir()}

    def ended(self):
        return sum(any(word == "end" for word, _ in notes) for notes in self.notes().values())

    def states(self):
        jobs = json.loads(self.site.hansa("history", "--json").stdout)["jobs"]
        return [job["state"] for job in jobs if job["state"] in FINAL]

    def held(self):
        return sum(word == "held" for notes in self.notes().values() for word, _ in notes)

    def delete_pods(self):
        """No script ends meanwhile, so that a running job is among them."""
        held, failures = self.held(), self.site.log().count("state=NODE_FAIL")
        (self.witness / "hold").touch()
        sites.wait_until(lambda: time.sleep(1) or self.held() > held, "a job to be held", PATIENCE_S)
        self.delete_by_force("--all")
        sites.wait_until(lambda: self.site.log().count("state=NODE_FAIL") > failures, "a run to fail", PATIENCE_S)
        (self.witness / "hold").unlink()

    def delete_by_force(self, which):
        self.namespace.kubectl("delete", "pods", which, "--force", "--grace-period=0", "--wait=false")

    def kill_daemon(self):
        self.site.kill()
        time.sleep(self.random.uniform(0, 5))
        self.site.start()

    def kill_api_server(self):
        with api_server_down():
            time.sleep(self.random.uniform(0, 5))

    def kill_both(self):
        with api_server_down():
            self.kill_daemon()

    def cut_node_and_delete_its_pods(self):
        node = self.random.choice(["node1", "node2"])
        with cut_off(node):
            self.delete_by_force(f"--field-selector=spec.nodeName={node}")
            time.sleep(self.random.uniform(10, 20))


def judge(soak, jobs):
    twice, overlapping, again = [], [], 0
    for job, notes in soak.notes().items():
        starts, runs = [run for word, run in notes if word == "start"], [run for _, run in notes]
        again += len(starts) > 1
        twice += [job] * (len(starts) != len(set(starts)))
        overlapping += [job] * (runs != sorted(runs, key=runs.index))
    lost = jobs - min(soak.ended(), soak.states().count("COMPLETED"))
    with contextlib.suppress(AssertionError):
        soak.namespace.wait_until_empty()
    left = [pod["metadata"]["name"] for pod in soak.namespace.pods()]
    print(f"lost: {lost}, started twice: {twice}, with overlapping runs: {overlapping}, pods left: {left}; "
          f"requeued after their pod's end: {again}")
    return again > 0 and not (lost or twice or overlapping or left)


def run(soak, jobs):
    began = time.monotonic()
    soak.site.submit("--requeue", "--mem", "128M", "--array", f"1-{jobs}", "--wrap", SCRIPT)
    faults = [soak.kill_daemon, soak.kill_api_server, soak.kill_both, soak.delete_pods, soak.cut_node_and_delete_its_pods]
    faults *= max(1, jobs // 100)
    soak.random.shuffle(faults)
    for number, fault in enumerate(faults, 1):
        due = jobs * number // (len(faults) + 2)
        sites.wait_until(lambda: time.sleep(1) or soak.ended() >= due, f"{due} jobs to end", PATIENCE_S)
        print(f"{time.monotonic() - began:6.1f} s  {soak.ended():5} ended  {fault.__name__}", flush=True)
        fault()
    with contextlib.suppress(AssertionError):
        sites.wait_until(lambda: time.sleep(1) or len(soak.states()) >= jobs, "all to end", PATIENCE_S)
    print(f"{jobs} jobs in {time.monotonic() - began:.0f} s, under {len(faults)} faults")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--jobs", type=int, default=300)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        soak = Soak(stack, options.seed)
        run(soak, options.jobs)
        if judge(soak, options.jobs):
            return 0
        print(soak.site.hansa("queue").stdout, soak.site.log()[-5000:], sep="\n")
        return 1


if __name__ == "__main__":
    sys.exit(main())
