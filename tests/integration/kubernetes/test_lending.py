"""The cluster's own pods preempt lent ones."""
import subprocess
import unittest
from pathlib import Path

from kube import Namespace, kubectl, plain_pod, sites
from kube_sites import WithKubernetes

# The second task saves later than the grace of a firm job would allow.
TRAINING = """[ -z "$HANSA_CHECKPOINT_FROM" ] || exec echo went on with $(ls state)
srun sh -c 'trap "sleep $((1 + 3 * SLURM_PROCID)); cp $HANSA_NOTICE state/shard$SLURM_PROCID; exit 0" TERM
            echo training$SLURM_PROCID; while :; do sleep 0.2; done'"""


class PriorityClasses(WithKubernetes):
    @classmethod
    def configure(cls):
        cls.low = f"{cls.namespace.name}-low"
        cls.namespace.apply({"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": cls.low},
                             "value": -10, "preemptionPolicy": "Never"})
        cls.addClassCleanup(kubectl, "delete", "priorityclass", cls.low)
        cls.kube.set("kubernetes", f'lend_priority_class = "{cls.low}"')
        cls.kube.set("backend", "grace_s = 1")
        Path(cls.kube.folder, "policy.toml").write_text('[[lend]]\npools = ["a100"]\nnotice = "5m"\nleast_run = "0s"\n')

    def check(self, name):
        changed = Path(self.kube.folder, "changed.toml")
        changed.write_text(Path(self.kube.config).read_text().replace(self.low, name))
        return subprocess.run([f"{sites.PROGRAMS}/hansad", "--check", changed], text=True, capture_output=True).stderr

    def test_when_the_scheduler_preempts_the_second_pod_both_save_and_the_job_goes_on(self):
        job = self.submit(TRAINING, "--reclaimable --checkpoint state --gpu a100 --nodes 2 --ntasks 2 --gpus 32")
        for task in (0, 1):
            self.wait_for_words(job, f"training{task}")
        second = self.namespace.pods()[1]["spec"]
        self.assertEqual((second["priorityClassName"], second["terminationGracePeriodSeconds"]), (self.low, 300 + 120))
        owners = Namespace()
        self.addCleanup(owners.close)
        pod = plain_pod("owner", ["true"], **{"nvidia.com/gpu": 1})
        pod["spec"]["nodeSelector"] = {"kubernetes.io/hostname": second["nodeName"]}
        owners.apply(pod)
        sites.wait_until(lambda: "Completed" in owners.kubectl("get", "pod/owner"), "the owner's pod has run")
        self.assertIn("went on with shard0 shard1", self.output(job))
        self.assertIn('"PREEMPTED"', self.kube.hansa("charges", job, "--json").stdout)

    def test_the_check_names_a_class_that_is_missing_or_not_set(self):
        self.assertNotIn("PriorityClass", self.check(self.low))
        self.assertIn("no PriorityClass with name missing", self.check("missing"))
        self.assertIn("pool a100: lent pods have no lower priority", self.check(""))


if __name__ == "__main__":
    unittest.main()
