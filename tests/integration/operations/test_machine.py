"""A site looks at its machine: whether a job can run there, and which accelerators it has."""
import json
import os
import subprocess
import unittest
from pathlib import Path
from unittest import mock

import support  # noqa: F401
from api_calls import call
from sites import DEADLINE_S, PROGRAMS, Federation, Site, wait_until

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=2"


def check(site):
    return subprocess.run([*site.inside, f"{PROGRAMS}/hansad", "--check", site.config], text=True, capture_output=True,
                          timeout=DEADLINE_S, check=False)


def readiness(site):
    with mock.patch.dict(os.environ, HANSA_SOCKET=f"{site.folder}/hansa.sock"):
        return call({"method": "GET", "target": "/readyz", "body": None}, 0, "")


def status_says(site, words):
    wait_until(lambda: words in site.hansa("status").stdout, f"hansa status says {words}")


class WithSites(unittest.TestCase):
    def setUp(self):
        self.sites = self.enterContext(Federation(taihu=POOL, huqiu=POOL))
        self.site = self.sites.taihu


class Trial(WithSites):
    def before_each_job(self, lines):
        file = Path(self.site.folder, "job.sh")
        file.write_text(lines)
        self.site.set("backend", 'environment = "job.sh"')
        return file

    def test_a_trial_that_passes_leaves_no_trace(self):
        self.before_each_job(f'echo "[${{CUDA_VISIBLE_DEVICES-all}}]" >>{self.sites.witness}/tried')
        state = Path(self.site.folder, "state")
        self.assertEqual((check(self.site).stderr, list(state.iterdir())), ("", []))
        status_says(self.site.start(), "taihu is well")
        self.assertEqual(Path(self.sites.witness, "tried").read_text(), "[]\n[]\n")
        self.assertEqual(list(state.glob("runs/*/control")), [])
        self.assertEqual(json.loads(self.site.hansa("history", "--json").stdout)["jobs"], [])
        self.assertEqual(self.site.submit("--wrap", "true"), "taihu-1")

    def test_a_site_whose_trial_fails_says_why_and_takes_no_jobs_until_it_is_mended(self):
        file = self.before_each_job("echo /software is not mounted; exit 3")
        checked = check(self.site)
        self.assertEqual(checked.returncode, 78)
        self.assertIn("/software is not mounted", checked.stderr)
        self.sites.start()
        status_says(self.site, "/software is not mounted")
        self.assertEqual((self.site.hansa("status").returncode, readiness(self.site)), (1, [200, "degraded\n"]))
        bound = {site: site.submit("--sites", "taihu", "--wrap", "true") for site in self.sites.sites.values()}
        self.assertEqual(self.site.wait_for(self.site.submit("--wrap", "true"), "COMPLETED")["host"], "huqiu")
        self.assertIn("trial job", self.site.hansa("why", bound[self.site]).stdout)
        self.assertEqual([site.state(job) for site, job in bound.items()], ["PENDING"] * 2)
        file.write_text("true")
        for site, job in bound.items():
            site.wait_for(job, "COMPLETED")
        self.assertEqual(readiness(self.site), [200, "ready\n"])

    def test_a_slow_trial_delays_no_job_and_the_next_daemon_clears_it_away(self):
        self.before_each_job(f'[ "$HANSA_JOB_ID" != hansa-trial ] || {self.sites.until_released("trial")}')
        self.site.start().wait_for(self.site.submit("--cpus", "2", "--wrap", "true"), "COMPLETED")
        self.assertEqual(readiness(self.site)[0], 503)
        self.site.kill()
        self.sites.release("trial")
        status_says(self.site.start(), "taihu is well")
        wait_until(lambda: not list(Path(self.site.folder).glob("state/runs/.trial*")), "no trial has a folder")

    def test_a_start_that_fails_later_leads_to_a_new_trial(self):
        file = self.before_each_job("true")
        status_says(self.site.start(), "taihu is well")
        file.unlink()
        self.site.submit("--wrap", "true")
        status_says(self.site, "job.sh can't be read")

    def test_an_operator_can_turn_it_off(self):
        self.before_each_job("exit 1")
        self.site.set("backend", "trial_job = false")
        self.assertEqual(check(self.site).returncode, 0)
        status_says(self.site.start(), "taihu is well")

    @unittest.skipUnless(os.getuid() == 0, "needs root")
    def test_a_root_that_cannot_give_files_away_is_told_of_root_squash(self):
        self.site.inside = ["setpriv", "--bounding-set=-chown", "--inh-caps=-chown"]
        self.assertIn("no_root_squash", check(self.site).stderr)
        status_says(self.site.start(), "no_root_squash")


class Machine(WithSites):
    def test_init_offers_the_accelerators_that_it_finds(self):
        tool = Path(self.sites.folder, "npu-smi")
        tool.write_text("#!/bin/sh\necho '0 0 0 Ascend 910B3'; echo '1 0 1 Ascend 910B3'\n")
        tool.chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{tool.parent}:{os.environ['PATH']}"):
            site = Site(self.sites.folder, "found", [])
            self.addCleanup(site.kill)
            self.assertEqual(check(site.start()).stderr, "")
        for options, shown in ((["--gpu", "910b", "--gpus", "2"], "0,1\n"), ([], "-1\n")):
            job = site.submit(*options, "--wrap", "echo $ASCEND_RT_VISIBLE_DEVICES")
            site.wait_for(job, "COMPLETED")
            self.assertEqual(site.hansa("logs", job).stdout, shown)

    def test_init_warns_of_an_address_that_the_machine_lacks(self):
        def told_of(name, address):
            made = self.site.hansa("init", f"{self.sites.folder}/{name}", "--site", name, "--pool", POOL,
                                   "--listen", f"tcp://{address}:7700")
            self.assertEqual(made.returncode, 0)
            return made.stderr

        self.assertIn("warning: listen: this machine does not have the address 192.0.2.7", told_of("far", "192.0.2.7"))
        self.assertNotIn("address", told_of("near", "127.0.0.1"))

    def test_too_many_nodes_and_devices_and_an_unknown_model_are_told_and_not_refused(self):
        pool = "name=x,model=zx9,nodes=8,accelerators=8,cpus=8"
        site = Site(self.sites.folder, "large", [pool])
        self.addCleanup(site.kill)
        made = site.hansa("init", f"{self.sites.folder}/again", "--site", "again", "--pool", pool)
        checked = check(site.start())
        self.assertEqual((made.returncode, checked.returncode), (0, 0))
        wait_until(lambda: "need 64" in site.log(), "the log warns")
        for told in (made.stderr, checked.stderr, site.log()):
            self.assertRegex(told, "(?s)'zx9' is unknown.*8 nodes.*need 64")
        demo = Site(self.sites.folder, "demo", [pool.replace("zx9", "a100")], extra=["--pretend"])
        self.assertEqual(check(demo).stderr, "")

    @unittest.skipUnless(os.getuid() == 0, "needs root")
    def test_a_dead_socket_names_the_machine_of_its_daemon(self):
        self.site.inside = ["unshare", "--uts", "sh", "-c", 'hostname login7 && exec "$@"', "-"]
        self.site.start().kill()  # to another machine the socket of a living daemon looks the same
        asked = self.site.hansa("queue")
        self.assertEqual(asked.returncode, 69)
        self.assertIn("on the machine login7", asked.stderr)


if __name__ == "__main__":
    unittest.main()
