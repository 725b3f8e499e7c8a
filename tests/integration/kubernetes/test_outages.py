"""A job starts once, and its results come home, while the daemon, the API server or a node is away."""
import time
import unittest

from kube import api_server_down, cut_off, sites
from kube_sites import FINAL, WithKubernetes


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
