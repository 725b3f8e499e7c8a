"""A site follows its Slurm's nodes and partitions while it runs."""
import json
import signal
import unittest

from cluster import ClusterTest, sites


class Growth(ClusterTest):
    def pools(self):
        listed = json.loads(self.other.hansa("sites", "--json").stdout)["sites"]
        return {pool["pool"]: pool["nodes"] for site in listed if site["site"] == "alpha" for pool in site["pools"]}

    def peer_sees(self, pools):
        sites.wait_until(lambda: pools.items() <= self.pools().items(), f"the peer sees {pools}")

    def test_new_partitions_nodes_and_declared_pools_need_no_restart(self):
        self.start_other()
        running = self.site.submit("--sites", "alpha", "--wrap", "sleep 600")
        self.site.wait_for(running, "RUNNING")
        self.shell("scontrol create partitionname=secret nodes=alpha-c2 hidden=yes")
        self.shell("scontrol create partitionname=new nodes=alpha-g1")
        self.peer_sees({"new": 1})
        self.shell("scontrol update partition=new nodes=alpha-g[1-2],alpha-c2")
        self.peer_sees({"new": 2, "new-2": 1})
        job = self.other.submit("--sites", "alpha", "--pool", "new", "--gpus", "1", "--wrap", "true")
        self.other.wait_for(job, "COMPLETED")
        with open(self.site.config, "a", encoding="utf-8") as file:
            file.write('\n[[pool]]\nname = "secret"\nnodes = 9\ncpus = 1\nmemory_gb = 1\n')
        self.site.process.send_signal(signal.SIGHUP)
        sites.wait_until(lambda: self.pools() == {"secret": 1}, "only the declared pool is offered")
        self.assertNotIn("restart", self.site.hansa("status").stdout)
        self.assertEqual(self.site.state(running), "RUNNING")
        self.shell(f"hansa cancel {running}")
        self.site.wait_for(running, "CANCELLED")


if __name__ == "__main__":
    unittest.main()
