"""A guest on one node of a real Slurm has a sandbox, so the site can host companies."""
import re
import signal
import unittest
from pathlib import Path

from cluster import ClusterTest, sites

import own_machine
from companies import Member
from outside import PORT, PRIVATE, PUBLIC, connect_outside
from own_machine import ADDRESS, connect, serve
from web_site import Client


class AtSlurm(ClusterTest):
    @classmethod
    def configure(cls):
        cls.port = sites.free_port_pair()
        cls.other.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.other.set("platform", "enabled = true")
        for site in (cls.site, cls.other):
            site.set("billing", 'currency = "CNY"')
        cls.other.start()

    def setUp(self):
        self.other.sees(self.site)

    def submit(self, script, *options, by=None):
        done = (by or self.other).hansa("submit", "--parsable", "--sites", "alpha", "--time", "5m", *options, "--wrap", script)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def words_of(self, job):
        self.assertEqual(self.other.hansa("wait", job).returncode, 0, self.other.job(job))
        return self.other.hansa("logs", "--follow", job).stdout.split()

    def test_only_a_guest_on_several_nodes_reaches_slurm_its_wrapper_and_the_clusters_network(self):
        munge = re.search(r"AuthInfo=socket=([^,\s]+)", Path(self.conf).read_text(encoding="utf-8"))[1]
        control = f"{self.site.folder}/state/runs/$HANSA_RUN/control"
        acts = {"public": connect((PUBLIC, PORT)), "step": "srun true", "private": connect((PRIVATE, PORT)),
                "node": connect(serve(self, (ADDRESS, 0))), "munge": f"test -S {munge}",
                "scancel": "PATH=/usr/bin:/usr/local/bin timeout 2 scancel --name none", "wrapper": "ps -p $PPID",
                "status": f"test -w {control}/user.status -o -w /proc/1/root{control}/user.status",
                "pulse": f"test -w {control}/pulse"}
        script = "".join(f"if ({line}) > /dev/null 2>&1; then echo {name}; fi\n" for name, line in acts.items())
        jobs = [self.submit(script, "--nodes", nodes) for nodes in "12"]
        self.assertEqual([self.words_of(job) for job in jobs], [["public", "step"], list(acts)])

    def test_steps_in_a_sandbox_are_listed_and_get_signals(self):
        job = self.submit("""srun -J inner sh -c 'trap "echo told; exit" USR2; echo ready; while :; do sleep 0.1; done'; true""")
        sites.wait_until(lambda: "ready" in self.other.hansa("logs", job).stdout, "the step runs")
        there = f"HANSA_SOCKET={self.other.folder}/hansa.sock"
        sites.wait_until(lambda: "inner" in self.shell(f"{there} hansa-squeue -s"), "the origin lists the step")
        self.shell(f"{there} hansa-scancel --signal USR2 {job.split('-')[-1]}")
        self.assertIn("told", self.words_of(job))

    def test_a_company_gets_one_node_and_avoids_a_host_that_gives_it_more_under_a_shared_account(self):
        operator = Client(self.port, self.other.hansa("token", "create", "--user", "chief", "--role", "operator").stdout.strip())
        ana = Member.by_link(self.port, operator.json("/v1/invitations", {"name": "Ana"}))
        made = ana.json("/v1/organisations", {"name": "Alpha", "contact": "office@example.org"})
        operator.json(f"/v1/organisations/{made['id']}/approve", {})
        self.assertEqual(self.words_of(self.submit("grep Seccomp: /proc/self/status", by=ana)), ["Seccomp:", "2"])
        for job in (self.submit("true", "--nodes", "2", by=ana), self.submit("srun --mpi=pmi2 true", by=ana)):
            sites.wait_until(lambda: "one node without PMI" in ana.hansa("why", job).stdout, "the host declines")
            ana.hansa("cancel", job)
        Path(self.site.folder, "policy.toml").write_text('[sandbox]\ncluster = ["*@beta"]\n', encoding="utf-8")
        self.site.process.send_signal(signal.SIGHUP)
        sites.wait_until(lambda: "event=reloaded" in self.site.log(), "the policy is in force")
        sites.wait_until(lambda: "sandbox" in ana.hansa("quote", "--sites", "alpha", "--time", "5m").stderr, "the host is avoided")


if __name__ == "__main__":
    own_machine.enter()
    outside = connect_outside()
    unittest.main(verbosity=2)
