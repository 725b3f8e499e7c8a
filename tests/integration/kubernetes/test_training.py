"""Jobs on several nodes under an AI centre's templates, a lost node, a full claim. A part of `./dev long kubernetes`."""
import json
import subprocess
import sys
import unittest
from pathlib import Path

from kube import cut_off, kubectl, sites, testbed
from kube_sites import WithKubernetes
from images import Image, closed_folder
from test_data import WithClaim

sys.path.append(str(Path(__file__).resolve().parents[1] / "sessions"))
from test_lasting_packages import PIP, PYTHON, files_of_python, write_wheel  # noqa: E402


class WithTemplates(WithKubernetes):
    SPECS = {}

    @classmethod
    def configure(cls):
        kubectl("label", "namespace", cls.namespace.name, "pod-security.kubernetes.io/enforce-")
        for number, spec in enumerate(cls.SPECS.values()):
            Path(cls.kube.folder, f"{number}.json").write_text(json.dumps({"spec": spec}))
        cls.kube.set("kubernetes", f"templates = {[f'{pool}={number}.json' for number, pool in enumerate(cls.SPECS)]}")


class RootOnTheNodesNetwork(WithTemplates):
    SPECS = {"*": {"hostNetwork": True, "shareProcessNamespace": True, "securityContext": {"runAsUser": 0},
                   "hostAliases": [{"ip": "192.0.2.7", "hostnames": ["licences"]}]}}

    def test_two_jobs_have_their_own_ports_different_machines_and_the_aliases(self):
        jobs = [self.submit(f"echo $MASTER_PORT; srun hostname | sort; srun grep -c licences /etc/hosts; {self.witness.holds(mark)}",
                            "--nodes 2") for mark in "ab"]
        for mark in "ab":
            self.witness.wait_for(mark)
        self.witness.release(*"ab")
        first, second = [self.output(job).split() for job in jobs]
        self.assertNotEqual(first[0], second[0])
        self.assertEqual([first[1:], second[1:]], [["node1", "node2", "1", "1"]] * 2)

    def test_a_job_is_root_writes_anywhere_and_runs_the_python_below_root(self):
        image = Image({"root/conda/bin/python": "#!/bin/sh\necho trained"}, layers=[[closed_folder("root")]])
        name = testbed("push", image.archive(self.me.home / "i"), "rooted:1")
        job = self.submit("id -u; pwd; mkdir /new && /root/conda/bin/python",
                          f"--image {name} --container-writable --container-remap-root --container-workdir /workspace")
        self.assertEqual(self.output(job).split(), ["0", "/workspace", "trained"])

    def test_what_root_installs_with_a_plain_pip_stays_in_the_workspace(self):
        image = Image({**files_of_python(), f"usr/local/lib/{PYTHON.name}/dist-packages/empty": ""}, {"PATH": "/usr/local/bin:/usr/bin:/bin"})
        options = f"--workspace dev --image {testbed('push', image.archive(self.me.home / 'i'), 'python:1')}"
        write_wheel(self.me.folder, 1)
        self.end_of(self.submit(f"{PIP} silk*.whl", f"{options} --input silk-1-py3-none-any.whl"))
        self.assertEqual(self.output(self.submit("silk", options)), "silk 1")


class OnePoolBehindAGate(WithTemplates):
    SPECS = {"a100": {"schedulingGates": [{"name": "example.org/queue"}], "shareProcessNamespace": True,
                      "containers": [{"name": "job", "securityContext": {"capabilities": {"add": ["IPC_LOCK"]}}}]}}

    def test_a_job_at_the_gate_holds_up_no_other_pool(self):
        self.wait_for_words(self.submit("true", "--nodes 2 --gpus 2"), "SchedulingGated")
        self.assertEqual(self.output(self.submit("srun hostname | sort", "--nodes 2")), "pod0\npod1")

    def test_the_check_names_wishes_without_effect(self):
        done = subprocess.run([f"{sites.PROGRAMS}/hansad", "--check", self.kube.config], text=True, capture_output=True, check=True)
        self.assertRegex(done.stdout + done.stderr, "(?s)shareProcessNamespace.*IPC_LOCK")


class WithoutClaim(WithKubernetes):
    def test_after_the_loss_of_a_node_a_job_resumes_from_all_shards_of_one_step(self):
        (self.me.folder / "rank").write_text("trap 'echo 2 >state/$SLURM_PROCID; exit 1' TERM; echo 1 >state/$SLURM_PROCID; sleep 600 & wait")
        job = self.submit('[ -z "$HANSA_CHECKPOINT_FROM" ] || exec cat state/0 state/1; srun sh rank',
                          "--nodes 2 --gpus 32 --requeue --checkpoint state --input rank")
        sites.wait_until(lambda: len(list(Path(self.kube.folder).glob("state/runs/*/work/state/*"))) == 2, "a whole checkpoint")
        second, = [pod for pod in self.namespace.pods() if pod["metadata"]["name"].endswith("-1")]
        with cut_off(second["spec"]["nodeName"]):
            self.namespace.kubectl("annotate", "pod", second["metadata"]["name"], "hansa/ended=yes")
            sites.wait_until(lambda: second["metadata"]["name"][:-1] + "0" not in str(self.namespace.pods()), "the run ends")
        self.assertEqual(self.output(job).split()[-2:], ["1", "1"])

    def test_each_bid_counts_the_copy_and_caches_stay_in_the_pod(self):
        self.me.shell("mkdir ~/scans; head -c 3M /dev/zero >~/scans/a; hansa dataset add scans ~/scans")
        for nodes in (1, 2):
            job = self.submit("mkdir ~/.cache; touch ~/.cache/model ~/note", f"--dataset scans --nodes {nodes}")
            self.end_of(job)
            self.assertIn(f"kube lacks {3 * nodes}", self.story(job))
        self.assertEqual({path.name for path in Path(self.kube.folder).glob("state/runs/*/home/*")}, {"note"})

    def test_the_agents_memory_does_not_grow_with_the_files_of_a_folder(self):
        peaks_kib = []
        for files in (10_000, 60_000):
            name = f"files{files}"
            (self.me.home / name).mkdir()
            for number in range(files):
                (self.me.home / name / f"{number:0200}").touch()
            self.me.shell(f"hansa dataset add {name} ~/{name}")
            job = self.submit(self.witness.holds(name), f"--dataset {name}")
            sites.wait_until(lambda: self.witness.count(name), "the job has its files", deadline_s=300)
            pod, _ = self.namespace.only_pod()
            peaks_kib.append(int(self.namespace.kubectl("exec", pod, "-c", "agent", "--", "grep", "VmHWM", "/proc/1/status").split()[1]))
            self.witness.release(name)
            self.end_of(job)
        print(f"the agent's peaks in KiB: {peaks_kib}")
        self.assertLess(peaks_kib[1] - peaks_kib[0], 5_000)  # the further names alone are 10 MB

    def test_mounts_lie_within_each_other_and_leave_no_mount_points_behind(self):
        self.me.shell("mkdir ~/data ~/out; echo data >~/data/a; echo rate >~/settings")
        job = self.me.sbatch("cat /data/a settings >/data/out/b",
                             "--sites kube --mount ~/data:/data --mount ~/out:/data/out:rw --mount ~/settings:$PWD/settings")
        self.assertEqual(self.me.log(job), "")
        self.assertEqual(self.me.shell("cat ~/out/b; ls").split(), ["data", "rate", f"slurm-{job}.out"])


class WatchedCheckpoints(WithKubernetes):
    @classmethod
    def configure(cls):
        cls.kube.set("limits", "checkpoint_every_s = 1")

    def test_a_growing_text_file_is_a_log_and_any_other_restless_file_is_named_also_in_a_second_pod(self):
        (self.me.folder / "rank").write_text('echo w >state/weights$SLURM_PROCID; [ $SLURM_PROCID = 1 ] || exec sleep 600\n'
                                             'while sleep .2; do date >state/status; done')
        with_log, stuck, stuck_rank = (self.submit(body, f"--checkpoint state {options}") for body, options in (
            ("echo w >state/weights; while sleep .2; do date >>state/loss; done", ""),
            ("echo w >state/weights; while sleep .2; do date >state/status; done", ""),
            ("srun sh rank", "--nodes 2 --input rank")))
        for job in (stuck, stuck_rank):
            sites.wait_until(lambda: "'state/status' changes all the time" in self.story(job), "the file is named", deadline_s=240)
        sites.wait_until(lambda: (self.home.job(with_log)["checkpoint"] or {}).get("copy"), "the state beside the log is copied")
        self.assertNotIn("changes all the time", self.story(with_log))


class FullClaim(WithClaim):
    VOLUME = "small"

    def test_idle_data_makes_room_and_what_never_fits_is_copied(self):
        for name, mib, is_in_claim in (("first", 6, 1), ("second", 7, 1), ("huge", 12, 0)):
            self.add(name, mib)
            job = self.submit("echo $(($(cat /hansa-data/*/* | wc -c) >> 20)) $(grep -c 'hansa-data/[a-z]* tmpfs' /proc/mounts)",
                              f"--dataset {name}")
            self.assertEqual(self.output(job), f"{mib} {is_in_claim}")
            self.namespace.wait_until_empty()


if __name__ == "__main__":
    unittest.main()
