"""A site follows its Slurm's nodes and partitions while it runs, and starts whatever has happened to them."""
import json
import shutil
import signal
import unittest
from pathlib import Path

from cluster import TESTBED, ClusterTest, sites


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


class Outage(ClusterTest):
    @classmethod
    def configure(cls):
        with open(cls.conf, "a", encoding="utf-8") as conf:
            conf.write("MessageTimeout=2\n")  # for so long Slurm's commands try to reach their controller
        cls.site.write_policy("[prices]\ncpu = 0\na100 = 9.5\n")
        cls.runs = Path(cls.site.folder, "shared")
        cls.runs.mkdir()
        cls.site.set("slurm", f'runs = "{cls.runs}"')

    def prices(self):
        return {pool["pool"]: (pool["price_per_unit_hour"], pool["memory_bytes_per_node"] >> 20)
                for pool in json.loads(self.shell("hansa capacity --json"))["pools"] if pool["site"] == "alpha"}

    def test_a_site_starts_while_slurm_is_down_and_a_node_that_comes_back_smaller_keeps_its_price(self):
        self.start_other()
        here, there = (self.site.submit("--sites", name, "--wrap", "sleep 600") for name in ("alpha", "beta"))
        for job in (here, there):
            self.site.wait_for(job, "RUNNING")
        self.site.stop()
        self.shell(f"{TESTBED}/daemon slurm stop alpha.slurmctld")  # a killed one may forget that the job has started
        self.site.start().sees(self.other)
        self.assertIn("Slurm does not answer", self.site.hansa("status").stdout)
        self.assertRegex(self.site.log(), "event=cluster_unavailable .*Slurm does not answer")
        pools = json.loads(self.shell("hansa capacity --json"))["pools"]
        self.assertEqual({pool["units_free"] for pool in pools if pool["site"] == "alpha"}, {0})
        self.shell(f"hansa cancel {there}")
        self.site.wait_for(there, "CANCELLED")
        waiting = self.other.submit("--sites", "alpha", "--wrap", "true")
        self.assertEqual(self.other.state(waiting), "PENDING")

        conf = Path(self.conf)
        conf.write_text("".join(line.replace("=128000", "=96000") if line.startswith("NodeName=alpha-g2") else line
                                for line in conf.read_text(encoding="utf-8").splitlines(True)), encoding="utf-8")
        self.shell(f"{TESTBED}/daemon slurm start alpha.slurmctld")
        self.other.wait_for(waiting, "COMPLETED")
        self.assertEqual(self.shell("squeue --noheader --format %T"), "RUNNING")
        self.assertEqual(self.site.state(here), "RUNNING")
        split = {"a100": (9.5, 128000), "a100-2": (9.5, 96000)}
        sites.wait_until(lambda: split.items() <= self.prices().items(), f"the pools are {split}")
        self.assertIn("take no guests: 910b;", self.site.hansa("status").stdout)
        self.site.stop()
        self.site.start()
        self.assertLessEqual(split.items(), self.prices().items())
        self.shell(f"hansa cancel {here}")
        self.site.wait_for(here, "CANCELLED")

    def test_a_site_that_lost_its_folder_of_runs_says_so_and_keeps_its_prices(self):
        def names_the_loss():
            status = self.site.hansa("status")
            return status.returncode != 0 and f"has lost {self.runs}" in status.stdout

        sites.wait_until(lambda: '"runs"' in Path(self.site.folder, "alpha.inventory").read_text(), "the folder is noted")
        prices, aside = self.prices(), self.runs.rename(self.runs.with_name("aside"))
        try:
            sites.wait_until(names_the_loss, "status names the folder")
            self.assertEqual(self.prices(), prices)
            self.site.stop()
            shutil.rmtree(self.runs, ignore_errors=True)
            self.site.start()
            sites.wait_until(names_the_loss, "status names the folder, although the start has created it again")
        finally:
            self.site.stop()
            shutil.rmtree(self.runs, ignore_errors=True)
            aside.rename(self.runs)
            self.site.start()
        self.assertFalse(names_the_loss())

    def test_a_site_starts_and_reloads_after_a_priced_partition_was_retired(self):
        policy = Path(self.site.folder, "policy.toml")
        self.addCleanup(self.site.hansa, "reload")
        self.addCleanup(policy.write_text, policy.read_text())
        self.shell("scontrol create partitionname=old nodes=alpha-c2")
        self.site.stop()
        self.site.write_policy("[prices]\ncpu = 0\na100 = 9.5\nold = 2\n")
        self.site.start()
        self.assertNotIn("'old'", self.site.hansa("status").stdout)
        self.site.stop()
        self.shell("scontrol delete partitionname=old")
        self.site.start()
        for said in (self.site.hansa("status").stdout, self.site.log()):
            self.assertRegex(said, "Slurm has no such pool now: .* unknown pool 'old'")
        for words in (["reload"], ["policy", "check", policy]):
            done = self.site.hansa(*words)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn("unknown pool 'old'", done.stderr)


if __name__ == "__main__":
    unittest.main()
