"""Jobs go from the east to the west through two centres, which the tutorial "Connect two regions" has joined."""
import json
import random
import re
import subprocess
import sys
import unittest
from decimal import Decimal
from pathlib import Path

import support  # noqa: F401
from paying_sites import answer, charge_of, charges, must, set_policy
from person import Person
from regions import TwoRegions, edit_config
from sites import PROGRAMS, wait_until

from namespaces import probe  # linked_sites has added its folder to the path


class ThroughCentres:
    EASTERN, WESTERN = (), ()

    @classmethod
    def setUpClass(cls):
        cls.regions = cls.enterClassContext(TwoRegions())
        cls.regions.start(cls.EASTERN, cls.WESTERN)
        cls.sites, cls.east, cls.west = cls.regions.federation, cls.regions.east, cls.regions.west
        cls.home = cls.east.members[-1]

    def tearDown(self):
        """Whatever a test did, the outer link has carried no member's name or address, but for the user's own paths."""
        frames = self.regions.outer_frames().replace(f"/homes/{self.home.name}/".encode(), b"/homes/")
        self.assertIn(b"cn/west", frames)
        for member in self.east.members + self.west.members:
            for secret in member.name, self.regions.network.address(member.name) + ":":
                at = frames.find(secret.encode())
                self.assertEqual(at, -1, frames[max(at - 300, 0):at + 100])

    def send(self, script, *words):
        return must(self.home, "submit", "--parsable", "--time", "5m", "--region", "cn/west", "--wrap", script, *words).strip()

    def start(self, mark, script="true", *words):
        job = self.send(self.sites.witnessed(mark, f"{script}; {self.sites.until_released(mark)}; echo done"), *words)
        self.home.wait_for(job, "RUNNING")
        wait_until(lambda: self.sites.starts_of(mark), f"{job} has started")
        return job

    def output_of(self, job):
        ended = self.home.wait_for(job, "COMPLETED", "FAILED", "NODE_FAIL", "CANCELLED")
        output = must(self.home, "logs", job)
        self.assertEqual(ended["state"], "COMPLETED", (ended, output, self.home.hansa("logs", "--stderr", job).stdout))
        return output

    def check_ran_once(self, job, mark):
        self.sites.release(mark)
        self.assertEqual((self.output_of(job), self.sites.starts_of(mark)), ("done\n", 1))
        self.assertGreater(Decimal(charge_of(self.home, job)["amount"]), 0)

    def test_only_the_centres_cross_the_firewall_and_their_link_is_well(self):
        self.assertFalse(self.regions.can_connect(self.home, self.west.centre))
        self.assertFalse(self.regions.can_connect(self.east.centre, self.west.members[0]))
        self.assertIn("gansu: OK", must(self.east.centre, "site", "check", "gansu"))
        self.assertIn("jiangsu: OK", must(self.home, "site", "check", "jiangsu"))
        self.assertNotIn("gansu", json.dumps(answer(self.east.centre, "status")["problems"]))

    def test_a_job_gets_its_folder_and_its_changes_come_back(self):
        me = Person(self.home)
        (me.folder / "input").write_bytes(content := random.randbytes(5_000_000))
        self.assertEqual(me.output("#HANSA --region cn/west\ncat input input > output; echo $HANSA_CENTRE"), "gansu")
        self.assertEqual((me.folder / "output").read_bytes(), content * 2)

    def test_the_log_and_a_shell_reach_a_running_job_which_keeps_its_number(self):
        job = self.start("live", "echo number $SLURM_JOB_ID; echo here > mark", "--reach")
        wait_until(lambda: must(self.home, "logs", job) == f"number {job.rpartition('-')[2]}\n", "the log shows the number")
        self.assertEqual(must(self.home, "shell", job, "cat mark -", input="typed\n"), "here\ntyped\n")
        self.sites.release("live")
        self.output_of(job)

    def test_each_task_of_an_array_runs(self):
        array = self.send("echo task $SLURM_ARRAY_TASK_ID", "--array", "1-3")
        self.assertEqual([self.output_of(f"{array}_{task}") for task in (1, 2, 3)], ["task 1\n", "task 2\n", "task 3\n"])

    def test_a_job_asks_its_origin_about_itself_under_the_name_that_it_knows(self):
        job = self.send('echo $HANSA_JOB_ID; hansa job $HANSA_JOB_ID --json; hansa sites > /dev/null', "--name", "asker")
        name, told = self.output_of(job).split("\n", 1)
        self.assertRegex(name, rf"^gansu-\w+-{job.rpartition('-')[2]}$")
        self.assertIn(f'"{name}"', told)
        self.assertIn('"asker"', told)
        self.assertRegex(told, '"host": ?"gansu"')

    def test_the_origin_pays_the_hosts_charge_and_both_margins(self):
        job = self.send("sleep 2")
        self.output_of(job)
        paid = Decimal(charge_of(self.home, job)["amount"])
        number = job.rpartition("-")[2]
        earned, = [Decimal(row["amount"]) for host in self.west.members for row in charges(host) if row["job"].endswith(f"-{number}")]
        self.assertGreater(earned, 1)
        self.assertAlmostEqual(paid, earned * Decimal("1.05") * Decimal("1.10"), delta=Decimal("0.02"))

    def test_srun_can_ask_for_the_other_region(self):
        self.assertEqual(Person(self.home).shell("hansa-srun --region cn/west -t 2 printenv HANSA_ORIGIN"), "cn/east")

    def test_a_drained_centre_waits_for_the_runs_that_it_has_passed_on(self):
        job = self.start("drained")
        self.addCleanup(must, self.east.centre, "resume")
        with subprocess.Popen([f"{PROGRAMS}/hansa", "drain", "--wait"], env={"HANSA_SOCKET": f"{self.east.centre.folder}/hansa.sock"},
                              text=True, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as drain:
            said = drain.stderr.readline()
            self.check_ran_once(job, "drained")
        self.assertIn("waiting until no job runs", said)
        self.assertEqual(drain.returncode, 0)

    def test_a_centres_operator_lists_and_cancels_the_runs_that_it_has_passed_on(self):
        job, centre = self.start("cancelled", "echo begun"), self.east.centre
        wait_until(lambda: re.search(rf"{job} .*RUNNING", must(centre, "queue")), "the centre lists the run")
        self.assertEqual(answer(centre, "job", job)["host"], "gansu")
        self.addCleanup(must, centre, "resume")
        self.assertIn(job, must(centre, "drain", "--cancel-guests", "--reason", "the line is rebuilt"))
        self.home.wait_for(job, "CANCELLED")
        self.assertIn("cancelled by the operator of jiangsu: the line is rebuilt", must(self.home, "job", job))
        self.assertIn("begun", must(self.home, "logs", job))
        self.assertEqual(Decimal(charge_of(self.home, job)["amount"]), 0)

    def test_a_job_starts_once_though_a_centre_is_killed(self):
        job = self.start("killed")
        self.west.centre.kill()
        self.west.centre.start()
        self.check_ran_once(job, "killed")

    def test_a_data_set_travels_with_its_job_but_is_not_copied_to_a_centre(self):
        folder = self.regions.folder / "samples"
        folder.mkdir()
        (folder / "one").write_text("1")
        must(self.home, "dataset", "add", "samples", str(folder))
        self.assertEqual(self.output_of(self.send("cat $HANSA_DATASET_SAMPLES/one", "--dataset", "samples")), "1")
        refused = self.home.hansa("dataset", "copy", "samples", "jiangsu")
        self.assertIn("jiangsu is a centre", refused.stdout + refused.stderr)

    def test_a_new_margin_waits_for_a_restart(self):
        centre = self.east.centre
        edit_config(centre, lambda text: re.sub(r"(?m)^margin = 0.10$", "margin = 0.20", text))
        self.addCleanup(edit_config, centre, lambda text: re.sub(r"(?m)^margin = 0.20$", "margin = 0.10", text))
        reloaded = centre.hansa("reload")
        self.assertIn("centre.margin", reloaded.stdout + reloaded.stderr)


class FourSites(ThroughCentres, unittest.TestCase):
    EASTERN, WESTERN = ["wujiang"], ["qingyang"]


class ElevenSites(ThroughCentres, unittest.TestCase):
    EASTERN = ["taihu", "huqiu", "kunshan", "changshu", "xiangcheng", "wujiang"]
    WESTERN = ["qingyang", "lanzhou", "jiuquan"]

    def test_a_job_starts_once_though_a_centre_loses_its_disk(self):
        centre, backup = self.east.centre, self.regions.folder / "centre.backup"
        must(centre, "backup", str(backup))
        job = self.start("lost", "true", "--requeue")
        centre.kill()
        centre.lose_folder()
        must(self.home, "restore", str(backup), centre.folder)
        centre.start()
        self.check_ran_once(job, "lost")

    def test_a_job_ends_without_its_results_when_their_host_dies_and_its_centre_forgets_it(self):
        centre = self.west.centre
        self.addCleanup(set_policy, centre, "")
        set_policy(centre, "[bandwidth]\nmbit_s = 1\n")
        job = self.send("head -c 30000000 /dev/urandom > result", "--output", "result", "--name", "stranded")
        wait_until(lambda: self.home.job(job)["outcome"], f"{job} has ended")
        name, = [run["host"] for run in answer(centre, "history", "--guests")["jobs"] if run["name"] == "stranded"]
        host = self.sites.sites[name]
        self.addCleanup(host.start)
        host.kill()
        wait_until(lambda: "does not hear the job's host" in must(self.home, "job", job), "the origin tells of the silence")
        self.assertEqual(self.home.state(job), "COMPLETING")
        must(centre, "site", "forget", name)
        self.home.wait_for(job, "COMPLETED")
        self.assertIn("can't be fetched from cn/west", must(self.home, "job", job))
        self.assertNotEqual(self.home.hansa("wait", job).returncode, 0)

    def test_status_names_an_outer_peer_that_was_removed_under_its_runs(self):
        job, centre = self.start("removed"), self.east.centre
        whole = Path(centre.config).read_text(encoding="utf-8")
        edit_config(centre, lambda text: text[:text.index("\n[[peer]]\n")])
        must(centre, "reload")
        wait_until(lambda: "gansu does not answer, and jobs there wait for it" in centre.hansa("status").stdout, "status warns")
        edit_config(centre, lambda _: whole)
        must(centre, "reload")
        self.check_ran_once(job, "removed")

    def test_a_ban_warns_that_it_closes_the_way_through_centres(self):
        member, other = self.east.members[:2]
        self.addCleanup(must, member, "ban", other.name, "--lift")
        self.assertIn("through_centres = true", member.hansa("ban", other.name).stderr)


if __name__ == "__main__":
    network, why_not = probe()
    if not network:
        print(f"skipped: needs network namespaces: {why_not}")
        sys.exit(77)
    network.close()
    unittest.main()
