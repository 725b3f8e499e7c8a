"""Jobs with a folder as guests of a real Slurm."""
import unittest

from cluster import ClusterTest, sites
from guest_runs import GuestRuns
from person import Person, needs_root


@needs_root
class AtSlurm(GuestRuns, ClusterTest):
    away = "--sites alpha"

    def setUp(self):
        self.start_other()
        self.me = Person(self.other)

    def test_a_run_whose_node_fails_brings_its_files_to_the_next(self):
        job = self.me.sbatch("[ -e state ] && exec cat state; echo second > state; echo $SLURMD_NODENAME; exec sleep 600",
                             f"{self.away} --requeue --open-mode=append")
        node = sites.wait_until(lambda: self.me.run(f"hansa logs {job}").stdout.strip(), "the first run names its node")
        self.shell(f"scontrol update node={node} state=down reason=test")
        # Slurm refuses to resume a node that has returned by itself.
        self.shell(f"scontrol update node={node} state=resume || ! scontrol show node {node} | grep State=DOWN")
        self.assertEqual(self.me.log(job).split(), [node, "second"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
