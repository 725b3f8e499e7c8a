"""Two origins send jobs with equal numbers through the same centres to one host, which keeps them apart."""
import random
import sys
import unittest
from pathlib import Path

import support  # noqa: F401
from paying_sites import answer, charge_of, must
from person import USER, Person
from regions import TwoRegions

from namespaces import probe  # linked_sites has added its folder to the path


class OriginsApart(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.regions = cls.enterClassContext(TwoRegions())
        cls.regions.start(["taihu", "wujiang"], ["qingyang"])
        cls.origins, (cls.host,) = cls.regions.east.members, cls.regions.west.members

    def output_at(self, origin, script, *words):
        job = origin.submit("--region", "cn/west", "--wrap", script, *words)
        self.assertEqual(origin.wait_for(job, "COMPLETED", "FAILED")["state"], "COMPLETED", must(origin, "logs", job))
        return must(origin, "logs", job).split()

    def test_1_equal_numbers_and_equal_data_sets_stay_apart(self):
        """Runs first, so that each origin's job has the number 1."""
        folder = self.regions.folder / "samples"
        folder.mkdir()
        (folder / "noise").write_bytes(random.randbytes(100_000))
        names = []
        for origin in self.origins:
            must(origin, "dataset", "add", "samples", str(folder))
            name, size = self.output_at(origin, "echo $HANSA_JOB_ID; wc -c < $HANSA_DATASET_SAMPLES/noise", "--dataset", "samples")
            self.assertEqual((name.rpartition("-")[2], size), ("1", "100000"))
            names.append(name)
        self.assertEqual(len(list(Path(self.host.folder).rglob("files/noise"))), 2, "each origin has its own copy")
        for name in names:
            charge = charge_of(self.host, name)
            self.assertEqual(answer(self.host, "job", name)["cost"]["charged"], charge["amount"])
        self.assertNotEqual(self.host.hansa("charges", "refund", "gansu-1", "0.0001", "--reason", "slow").returncode, 0)
        must(self.host, "charges", "refund", names[0], "0.0001", "--reason", "slow")

    def test_a_job_sees_the_centre_and_its_region_in_place_of_the_sites(self):
        seen = self.output_at(self.origins[0], "echo $HANSA_SITE $HANSA_ORIGIN; env | grep -c '^\\(HANSA\\|SLURM\\)_[A-Z_]*=qingyang' || true")
        self.assertEqual(seen, ["gansu", "cn/east", "0"])

    def test_trust_in_the_centre_is_no_trust_in_the_host_behind_it(self):
        me = Person(self.origins[0])
        other = me.sbatch("true", "--hold")
        job = me.sbatch(f"#HANSA --region cn/west\nscancel {other}; echo tried")
        self.assertIn("tried", me.log(job))
        self.assertEqual(answer(self.origins[0], "job", f"taihu-{other}")["state"], "PENDING")

    def test_slurms_commands_work_inside_a_job(self):
        me = Person(self.origins[1])
        script = """#HANSA --region cn/west
            set -e
            if [ -z "$SLURM_RESTART_COUNT" ]; then scontrol requeue $SLURM_JOB_ID; sleep 60; fi
            echo $SLURM_JOB_ID $SLURM_JOB_USER $(squeue -h -o %i -j $SLURM_JOB_ID) $(squeue -h -o %i --me)
            child=$(sbatch --parsable --hold --wrap true)
            scancel $child
            echo $child"""
        job = me.sbatch(script, "--requeue --export=ALL,USER=" + USER)
        *own, child = me.log(job).split()[-5:]
        self.assertEqual(own, [job, USER, job, job], me.log(job))
        self.origins[1].wait_for(f"wujiang-{child}", "CANCELLED")


if __name__ == "__main__":
    network, why_not = probe()
    if why_not:
        print(f"skipped: needs network namespaces: {why_not}")
        sys.exit(77)
    network.close()
    unittest.main()
