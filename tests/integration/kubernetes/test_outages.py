"""A job starts once, and its results come home, while the daemon, the API server or a node is away."""
import copy as copying
import shutil
import time
import unittest
from pathlib import Path

from kube import api_server_down, cut_off, sites
from kube_sites import FINAL, WithKubernetes


def copy_of(site):
    """With the same keys and settings, but with other ports and without the state folder."""
    copy = copying.copy(site)
    copy.folder, copy.port, copy.process = f"{site.folder}-copy", sites.free_port_pair(), None
    shutil.copytree(site.folder, copy.folder, ignore=shutil.ignore_patterns("state", "audit", "log", "*.sock", "*.inventory"))
    text = Path(site.config).read_text(encoding="utf-8")
    for lane in (0, 1):
        text = text.replace(f":{site.port + lane}", f":{copy.port + lane}")
    Path(copy.config).write_text(text.partition("\n[[peer]]\n")[0], encoding="utf-8")
    return copy


class Outages(WithKubernetes):
    def running(self, mark, options=""):
        job = self.submit(f"echo before; {self.witness.holds(mark)}; echo after; echo made >result; {self.witness.started(mark + '-end')}",
                          f"--output result {options}")
        self.witness.wait_for(mark)
        self.home.wait_for(job, "RUNNING")
        return job

    def let_end(self, mark):
        self.witness.release(mark)
        self.witness.wait_for(f"{mark}-end")

    def assert_whole(self, job, mark):
        self.assertEqual(self.output(job), "before\nafter")
        self.me.shell(f"hansa fetch {job} {mark}")
        self.assertEqual((self.me.read(f"{mark}/result"), self.witness.count(mark)), ("made", 1))

    def test_jobs_survive_a_killed_daemon_and_their_results_wait(self):
        ends, goes_on = self.running("ends"), self.running("goes-on")
        self.kube.kill()
        self.let_end("ends")
        self.kube.start()
        self.assert_whole(ends, "ends")
        self.let_end("goes-on")
        self.assert_whole(goes_on, "goes-on")

    def test_jobs_survive_an_outage_of_the_api_server(self):
        early = self.running("early")
        with api_server_down():
            late = self.submit("echo late")
            self.let_end("early")
            self.assert_whole(early, "early")
        self.assertEqual(self.output(late), "late")

    def test_a_daemon_with_a_new_folder_spares_the_pods_of_its_living_original_and_ends_those_of_a_dead_one(self):
        job = self.running("orphan")
        orphan, _ = self.namespace.only_pod()
        copy = copy_of(self.kube)
        self.addCleanup(copy.kill)
        copy.start()
        sites.wait_until(lambda: "event=site_runs_twice" in copy.log(), "the copy has found its original")
        self.assertNotIn("deletionTimestamp", self.namespace.pods()[0]["metadata"])
        copy.kill()
        self.kube.kill()
        shutil.rmtree(Path(self.kube.folder, "state"))
        Path(self.kube.folder, f"{self.kube.name}.inventory").unlink()
        with api_server_down():
            self.kube.start()
            sites.wait_until(lambda: "API server" in self.kube.hansa("status").stdout, "the status names the trouble")
        sites.wait_until(lambda: self.kube.hansa("status").returncode == 0, "the site is well again")
        self.assertNotIn(orphan, [pod["metadata"]["name"] for pod in self.namespace.pods()])
        self.home.hansa("cancel", job)
        self.namespace.wait_until_empty()

    def test_a_pod_that_is_deleted_by_force_on_a_cut_off_node_is_not_taken_for_dead(self):
        job = self.running("cut", "--requeue")
        pod, node = self.namespace.only_pod()
        with cut_off(node):
            self.namespace.delete_by_force(pod)
            time.sleep(5)
            self.assertNotIn(self.home.state(job), FINAL)
            self.assertEqual((self.home.job(job)["epoch"], self.witness.count("cut")), (1, 1))
        sites.wait_until(lambda: self.home.job(job)["epoch"] == 2, "its node has ended it, and it is placed again")
        self.witness.wait_for("cut", 2)
        self.witness.release("cut")
        self.end_of(job)
        self.assertEqual((self.witness.count("cut"), self.witness.count("cut-end")), (2, 1))


if __name__ == "__main__":
    unittest.main()
