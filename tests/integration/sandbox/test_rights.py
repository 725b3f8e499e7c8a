"""Which jobs a job at another site reaches, and the keys that widen its rights and those of tokens."""
import unittest

import support  # noqa: F401
from person import USER, AtHome, needs_root
from sites import free_port_pair, wait_until
from web_site import Client


@needs_root
class AJobElsewhere(AtHome):
    @classmethod
    def configure(cls):
        cls.home.show_all_jobs()

    def test_it_and_its_child_at_home_read_no_other_log_of_their_user(self):
        kept = self.me.shell("hansa submit --parsable -W --sites home --wrap 'echo kept-at-home'")
        self.assertEqual(self.me.output(f"hansa logs {kept}", "--sites home"), "kept-at-home")
        said = self.me.output(f"hansa logs {kept}\n"
                              f"hansa logs $(hansa submit --parsable -W --sites home --wrap 'hansa logs {kept}')",
                              "--sites away")
        self.assertNotIn("kept-at-home", said)
        self.assertEqual(said.count("reaches only itself, its array and the jobs that it submitted"), 2, said)

    def test_it_lists_and_cancels_its_family_alone(self):
        other = self.me.sbatch("true", "-H -J other")
        said = self.me.output(f"child=$(sbatch --parsable -H -J child --wrap true); squeue -h -o %j | sort\n"
                              f"scancel $child {other} 2> /dev/null; squeue -h -o %j", "-J parent --sites away")
        self.assertEqual(said.split()[-3:], ["child", "parent", "parent"])
        self.assertEqual(self.home.state(other), "PENDING")

    def test_a_chain_submits_itself(self):
        self.me.shell("cat > link.sh; sbatch --sites away link.sh 1",
                      input="#!/bin/sh\necho $1 >> links\n"
                            "[ $1 = 3 ] || sbatch --sites away -d afterok:$SLURM_JOB_ID link.sh $(($1 + 1))\n")
        wait_until(lambda: self.me.run("cat links").stdout.split() == ["1", "2", "3"], "three links have run")


@needs_root
class WithTheKeys(AtHome):
    @classmethod
    def configure(cls):
        cls.port = free_port_pair()
        cls.home.set("", f'trusted_hosts = ["away"]\ntokens_are_local_users = true\nhttp = "127.0.0.1:{cls.port}"')

    def test_a_trusted_host_and_a_token_of_the_same_name_read_the_users_logs(self):
        kept = self.me.shell("hansa submit --parsable -W --sites home --wrap 'echo kept-at-home'")
        self.assertEqual(self.me.output(f"hansa logs {kept}", "--sites away"), "kept-at-home")
        token = Client(self.port, self.home.hansa("token", "create", "--user", USER).stdout.strip())
        self.assertEqual(token.ask(f"/v1/jobs/{kept}/logs").body, b"kept-at-home\n")


if __name__ == "__main__":
    unittest.main()
