"""The stories at a real Slurm."""
import os
import re
import subprocess
import unittest
from pathlib import Path

import rental_story
import stories
from cluster import TESTBED
from images import needs_image_tools
from paying_sites import must, set_policy
from person import needs_root
from sites import Site, at_site, wait_until


@needs_root
@needs_image_tools
class SlurmHost:
    BACKEND = "Slurm"

    @classmethod
    def make_host(cls):
        slurm = f"{cls.sites.folder}/slurm"
        cls.addClassCleanup(subprocess.run, [TESTBED / "down", slurm], check=False)
        subprocess.run([*at_site(cls.sites.folder, "taihu"), TESTBED / "up", slurm, "alpha"], check=True, stdout=subprocess.DEVNULL)
        host = Site(cls.sites.folder, "taihu", [], ["--backend", "slurm"])
        cls.conf = f"{slurm}/alpha/slurm.conf"
        host.set("slurm", f'conf = "{cls.conf}"\npoll_max_ms = 500')
        host.set("slurm", 'organisation_accounts = ["games", "man"]')
        return host


class AtSlurm(SlurmHost, stories.Stories):
    def signals_sent(self):
        counts = subprocess.check_output(["sdiag"], text=True, env=dict(os.environ, SLURM_CONF=self.conf))
        return int(re.search(r"REQUEST_KILL_JOB .*count:(\d+)", counts)[1])

    def test_the_requests_of_a_service_cost_slurms_controller_nothing(self):
        shop = self.serve("quiet")
        before = self.signals_sent()
        self.assertEqual({shop.ask("/cgi-bin/echo", b"1\n").value for _ in range(30)}, {1})
        self.assertLess(self.signals_sent() - before, 3)


class CompaniesAtSlurm(SlurmHost, stories.HostedCompany):
    def start(self, firm, script, *options):
        done = firm.hansa("submit", "--parsable", "--sites", "taihu", "--pool", "cpu", "--time", "10m", "--export", "NONE",
                          *options, "--wrap", script)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.addCleanup(firm.hansa, "cancel", done.stdout.strip())
        return done.stdout.strip()

    def funded(self, name):
        firm = self.company(name)
        must(self.home, "org", "top-up", "10000", "--org", name, "--reference", name)
        return firm

    def await_text(self, firm, verb, job, text):
        return wait_until(lambda: re.search(text, firm.hansa(verb, job).stdout), f"{verb} {job} says {text}")

    def test_each_company_has_an_account_to_itself_and_the_next_holder_finds_nothing_of_the_last(self):
        second, third = self.funded("Second"), self.funded("Third")
        self.me.shell("mkdir data; echo secret >data/rows; hansa dataset add data data")
        keeping = self.start(self.firm, "echo secret | tee model; echo at $(id -un) $PWD $HANSA_DATASET_DATA; sleep 600",
                             "--dataset", "data", "--nodes", "2")
        account, folder, data = self.await_text(self.firm, "logs", keeping, r"at (\w+) (\S+) (\S+)\n").groups()
        self.host.stop()
        self.host.start()
        look = f"cat {folder}/model {Path(folder).parent}/control/stdout {data}/rows; echo as $(srun id -un); sleep 600"
        beside = self.await_text(second, "logs", self.start(second, look, "--nodes", "2"), r"as (\w+) \1\n")
        waiting = self.start(third, look, "--nodes", "2")
        self.await_text(third, "why", waiting, "other organisations have all")
        self.firm.hansa("cancel", keeping)
        after = self.await_text(third, "logs", waiting, rf"as {account} {account}\n")
        self.assertNotEqual(beside[1], account)
        for seen in (beside, after):
            self.assertEqual(seen.string.count("Permission denied"), 3, seen.string)

    def test_on_several_nodes_a_job_that_continues_has_its_lasting_path_without_an_image_too(self):
        job = self.start(self.firm, "srun pwd", "--nodes", "2", "--checkpoint", "state")
        self.assertEqual(self.output(job), ["/hansa-job"] * 2)

    def test_without_such_accounts_the_reason_names_the_setting_and_a_shared_account_costs_the_label(self):
        self.host.stop()
        self.host.drop_keys("organisation_accounts")
        self.host.start()
        job = self.start(self.firm, "srun id -un", "--nodes", "2")
        self.await_text(self.firm, "why", job, "set slurm.organisation_accounts")
        for guests, has_label in (("*@wujiang", False), ("ana@wujiang", True)):
            set_policy(self.host, f'[sandbox]\ncluster = ["{guests}"]\n')
            self.assertEqual("hansa:sandbox" in must(self.host, "sites", "--json").split('"wujiang"')[0], has_label)
            self.assertEqual("read each other's files" in self.host.hansa("status").stdout, not has_label)
        self.assertIsNone(self.job(job)["started"])
        members = self.job(job)["user"].rpartition(":")[0] + ":*"
        set_policy(self.host, f'[sandbox]\ncluster = ["{members}"]\n[accounts]\n"{members}" = "lp"\n')
        self.assertEqual(self.output(job), ["lp", "lp"])


class RentedAtSlurm(SlurmHost, rental_story.RentalStory):
    pass


if __name__ == "__main__":
    unittest.main()
