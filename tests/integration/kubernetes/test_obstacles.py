"""What keeps a job from starting or ends it, and what its user reads then."""
import unittest

from kube import BASH_IMAGE, REGISTRY, plain_pod, sites
from kube_sites import WithKubernetes


class BeforeTheStart(WithKubernetes):
    POOLS = [f"name={name},model={name},nodes=2,accelerators=8,cpus=16,memory_gb=32" for name in ("a100", "h800", "v100")]
    OPTIONS = ()
    SETTINGS = (f'default_images = ["a100={BASH_IMAGE}", "h800={BASH_IMAGE}", "v100={REGISTRY}/missing:1"]\n'
                'selectors = ["h800=room=cellar"]\nstart_timeout_s = 8')

    def test_an_image_that_cannot_be_pulled_and_a_pod_that_fits_no_node_are_named(self):
        no_image, no_node = [self.submit("true", f"--gpu {model} --gpus 1") for model in ("v100", "h800")]
        self.wait_for_words(no_node, "didn't match Pod's node affinity/selector")
        self.wait_for_words(no_image, f"{REGISTRY}/missing:1")
        self.assertEqual([self.home.job(job)["started"] for job in (no_image, no_node)], [None, None])

    def test_a_job_waits_for_a_full_quota_and_then_runs(self):
        self.namespace.set_quota(pods=1)
        self.addCleanup(self.namespace.kubectl, "delete", "quota/share")
        self.namespace.apply(plain_pod("other", ["sleep", "600"]))
        job = self.submit("echo ran", "--gpu a100 --gpus 1")
        self.wait_for_words(job, "quota")
        self.namespace.kubectl("delete", "pod/other")
        self.assertEqual(self.output(job), "ran")

    def test_a_job_that_is_larger_than_the_quota_says_so_at_both_sites_and_runs_when_it_is_raised(self):
        self.namespace.set_quota(**{"requests.nvidia.com/gpu": 6})
        self.addCleanup(self.namespace.kubectl, "delete", "quota/share")
        sites.wait_until(lambda: "6/16" in self.kube.hansa("capacity").stdout.split(), "the site has seen the quota")
        words = "exceeded quota: share, limited: requests.nvidia.com/gpu=6"
        own = self.kube.submit("--sites", "kube", "--gpu", "a100", "--gpus", "8", "--wrap", "true")
        self.addCleanup(self.kube.hansa, "cancel", own)
        sites.wait_until(lambda: self.kube.job(own)["reason"] == words, "its own job names the quota")
        self.assertNotIn("Slurm", self.kube.job(own)["next"])
        guest = self.submit("echo ran", "--gpu a100 --gpus 8")
        self.wait_for_words(guest, words)
        self.namespace.set_quota(**{"requests.nvidia.com/gpu": 8})
        self.kube.wait_for(own, "COMPLETED")
        self.assertEqual(self.output(guest), "ran")

    def test_a_quota_of_less_than_one_node_is_enough_for_a_job_on_two(self):
        self.namespace.set_quota(**{"requests.nvidia.com/gpu": 6})
        self.addCleanup(self.namespace.kubectl, "delete", "quota/share")
        self.assertEqual(self.output(self.submit("echo $SLURM_NNODES", "--gpu a100 --nodes 2 --gpus 6")), "2")


class AfterTheStart(WithKubernetes):
    def test_an_evicted_job_is_preempted_and_does_not_run_again(self):
        job = self.submit(f"echo before; {self.witness.holds('evicted')}")
        self.witness.wait_for("evicted")
        self.namespace.evict(self.namespace.only_pod()[0])
        self.assertRegex(self.end_of(job, "PREEMPTED")["reason"], "(?i)evict")
        self.assertEqual((self.logs(job).splitlines()[0], self.witness.count("evicted")), ("before", 1))

    def test_the_node_on_which_jobs_keep_failing_has_its_name_in_the_cluster(self):
        def nodes(state):
            return [row.split() for row in self.kube.hansa("nodes").stdout.splitlines() if row.startswith("a100") and state in row]
        long = self.submit(self.witness.holds("long"), "--gpu a100 --gpus 16")
        self.witness.wait_for("long")
        busy, = sites.wait_until(lambda: nodes(long), "a node names the job")
        self.assertEqual(busy[1], self.namespace.kubectl("get", "pods", "-o", "jsonpath={.items[0].spec.nodeName}"))
        for site in (self.kube, self.home):
            site.hansa("wait", site.submit("--sites", "kube", "--gpu", "a100", "--gpus", "1", "--array", "1-3", "--wrap", "exit 3"))
        failing, = nodes("failing")
        self.assertIn(f"on node {failing[1]} ", self.kube.hansa("status").stdout)

    def test_a_job_that_is_killed_for_memory_keeps_its_results(self):
        job = self.submit("echo kept >result; exec tail /dev/zero", "--mem 64M --output result")
        self.end_of(job, "OUT_OF_MEMORY")
        self.me.shell(f"hansa fetch {job} .")
        self.assertEqual(self.me.read("result"), "kept")

    def test_waiting_jobs_cost_the_api_server_nothing(self):
        blocker = self.submit(self.witness.holds("blocker"), "--nodes 2 --gpus 32 --exclusive")
        self.witness.wait_for("blocker")
        before = len(self.namespace.requests())
        waiting = [self.kube.submit("--sites", "kube", "--gpus", "16", "--wrap", "true") for _ in range(100)]
        self.assertEqual(self.kube.state(waiting[-1]), "PENDING")
        self.assertEqual(self.kube.hansa("cancel", *waiting).returncode, 0)
        self.kube.wait_for(waiting[-1], "CANCELLED")
        requests = self.namespace.requests()
        self.assertLess(len(requests) - before, 5, requests[before:])
        self.me.shell(f"scancel {blocker}")
        self.end_of(blocker, "CANCELLED")


if __name__ == "__main__":
    unittest.main()
