"""Jobs from another site in pods, which share no file system with any daemon."""
import hashlib
import random
import shutil
import unittest

from kube import BASH_IMAGE, REGISTRY, sites
from kube_sites import WithKubernetes
from images import Image


class OnePod(WithKubernetes):
    @classmethod
    def configure(cls):
        for site in cls.sites.sites.values():
            site.set("limits", "checkpoint_every_s = 1")

    def test_an_sbatch_script_finds_its_folder_and_its_results_come_back(self):
        data = random.Random(1).randbytes(3_000_000)
        (self.me.folder / "输入 data").write_bytes(data)
        self.me.shell("mkdir tools; echo 'echo tool' >tools/run; chmod +x tools/run; ln -s tools/run link; touch old")
        job = self.me.sbatch("#SBATCH --gres=gpu:a100:2\n#SBATCH -c 3\n"
                             "mkdir out; sha256sum <'输入 data' >out/sum; cp '输入 data' out/copy; rm old; ./link\n"
                             "echo $HANSA_SITE $SLURM_CPUS_PER_TASK $(id -u); echo warning >&2; exit 3")
        self.assertEqual(self.end_of(job, "FAILED")["outcome"]["exit_code"], 3)
        self.assertEqual(self.me.log(job).splitlines()[:3], ["tool", "kube 3 65534", "warning"])
        self.assertEqual(self.me.read("out/sum").split()[0], hashlib.sha256(data).hexdigest())
        self.assertEqual((self.me.folder / "out/copy").read_bytes(), data)
        self.assertFalse((self.me.folder / "old").exists())

    def test_a_running_job_shows_its_log_takes_signals_and_holds_no_token(self):
        job = self.submit("trap 'echo got USR1; exit 0' USR1; ls /var/run/secrets 2>/dev/null; echo begun\n"
                          "while :; do sleep 0.2; done", "--gpus 2")
        sites.wait_until(lambda: self.me.run(f"hansa logs {job}").stdout == "begun\n", "its first line, while it runs")
        pod, = self.namespace.pods()
        self.assertFalse(pod["spec"]["automountServiceAccountToken"])
        self.assertEqual([each["resources"].get("limits", {}).get("nvidia.com/gpu") for each in pod["spec"]["containers"]
                          if each["name"] == "job"], ["2"])
        self.me.shell(f"scancel --batch --signal USR1 {job}")
        self.assertEqual(self.output(job), "begun\ngot USR1")

    def test_a_job_reads_a_data_set_and_uses_slurms_commands(self):
        self.me.shell("mkdir ~/scans; echo one >~/scans/a; hansa dataset add scans ~/scans")
        job = self.me.sbatch("#HANSA --sites kube --dataset scans\n#SBATCH -n 2 -J reader\n"
                             "cat $HANSA_DATASET_SCANS/a; squeue -h -j $SLURM_JOB_ID -o '%j %T'\n"
                             "srun sh -c 'echo task $SLURM_PROCID' | sort; sbatch --parsable --hold --wrap true >child")
        self.assertEqual(self.me.log(job), "one\nreader RUNNING\ntask 0\ntask 1")
        self.assertEqual(self.home.job(self.me.read("child"))["reason"], "Held")

    def test_an_evicted_job_goes_on_from_the_checkpoint_of_its_grace_time(self):
        job = self.submit('cd "$HANSA_CHECKPOINT"; [ ! -e step ] || exec cat step\n'
                          f"trap 'echo 42 >step; exit 143' TERM; {self.witness.started('saves')}\n"
                          "while :; do sleep 0.2; done 2>/dev/null", "--checkpoint ckpt")
        self.witness.wait_for("saves")
        self.namespace.evict(self.namespace.only_pod()[0])
        self.assertEqual(self.output(job), "42")

    def test_a_job_runs_in_an_image_without_any_program(self):
        shutil.copy(shutil.which("busybox"), self.me.folder)
        job = self.me.shell(f"hansa submit --parsable --sites kube --image {REGISTRY}/bare:1 --input busybox "
                            "-- ./busybox cat /etc/name")
        self.assertEqual(self.output(job), "bare")

    def test_an_archive_is_declined_without_a_registry(self):
        archive = Image().archive(self.me.home / "image.tar")
        self.assertIn("from registries", self.refusal(f"--image {archive}"))


class WithRegistryAndNoDefaultImage(WithKubernetes):
    OPTIONS = ("--registry", f"http://{REGISTRY}/site")

    def test_an_archive_reaches_the_nodes_through_the_registry(self):
        archive = Image({"bin/tool": "#!/bin/sh\necho $TOOL"}, env={"TOOL": "from the archive"}).archive(self.me.home / "i.tar")
        self.assertEqual(self.output(self.submit("tool", f"--image {archive}")), "from the archive")

    def test_a_job_without_an_image_is_declined(self):
        self.assertIn("default image", self.refusal(""))


class SeveralPods(WithKubernetes):
    def test_tasks_on_two_nodes_find_each_other(self):
        (self.me.folder / "task").write_text(
            'if [ $SLURM_PROCID = 0 ]; then echo "from $(hostname)" | nc -l -p 29500; exit; fi\n'
            "until nc $MASTER_ADDR 29500 >heard 2>/dev/null </dev/null && [ -s heard ]; do sleep 0.1; done; cat before >>heard\n")
        job = self.me.sbatch(f"#HANSA --image {BASH_IMAGE}\n#SBATCH -N 2 --gres=gpu:a100:9 --mem=2G\n"
                             "scontrol show hostnames; echo earlier >before; srun sh task; srun hostname | sort\n"
                             "dd if=/dev/zero of=/dev/shm/large bs=1M count=100 2>/dev/null && echo shared")
        self.end_of(job)
        self.assertEqual(self.me.log(job).split(), ["pod0", "pod1", "pod0", "pod1", "shared"])
        self.assertEqual(self.me.read("heard"), "from pod0\nearlier")


class MorePromisedThanThereIs(WithKubernetes):
    """The operator declares four nodes, and the cluster has two."""
    POOLS = ["name=a100,model=a100,nodes=4,accelerators=16,cpus=32,memory_gb=64"]

    def test_two_gangs_that_each_need_the_whole_cluster_run_one_after_the_other(self):
        jobs = [self.submit(f"{self.witness.started(mark)}; srun hostname | sort", "--nodes 2 --gpus 32") for mark in "ab"]
        self.assertEqual([self.output(job) for job in jobs], ["pod0\npod1"] * 2)
        self.assertEqual([self.witness.count(mark) for mark in "ab"], [1, 1])


if __name__ == "__main__":
    unittest.main()
