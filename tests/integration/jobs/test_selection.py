"""The daemon selects jobs for every command. With an older daemon, the commands show and cancel the same jobs."""
import json
import os
import string
import subprocess
import unittest

import support  # noqa: F401
from daemon_proxy import DaemonProxy
from sites import DEADLINE_S, PROGRAMS, Federation, UnixConnection, wait_until


class SelectingSite(unittest.TestCase):
    @classmethod
    def start_site(cls, add_cleanup):
        sites = Federation(home=["name=small,nodes=2,cpus=2,memory_gb=8", "name=big,nodes=1,cpus=1,memory_gb=8"])
        add_cleanup(sites.close)
        sites.home.set("backend", 'kind = "fake"')
        cls.home = sites.start().home
        cls.current, cls.older = DaemonProxy(cls.home), DaemonProxy(cls.home, is_older=True)
        add_cleanup(cls.current.close)
        add_cleanup(cls.older.close)

    @classmethod
    def api(cls, target, body=None):
        daemon = UnixConnection(os.path.join(cls.home.folder, "hansa.sock"))
        daemon.request("POST" if body else "GET", target, body and json.dumps(body))
        answer = json.load(daemon.getresponse())
        daemon.close()
        return answer

    @classmethod
    def submit(cls, count=1, seconds=600, pool="small", **form):
        resources = {"time_limit_s": 900, "pools": [pool], "home_pools_only": True}
        job = {"script": f"#!/bin/sh\nsleep {seconds}\n", "resources": resources} | form
        return [each["id"] for each in cls.api("/v1/jobs", {"jobs": [job] * count})["jobs"]]

    @classmethod
    def count(cls, states):
        return cls.api(f"/v1/jobs?limit=1&history=all&state={states}")["total"]

    @staticmethod
    def run_at(proxy, line, **options):
        """`line` begins with a program, such as slurm/squeue."""
        proxy.requests.clear()
        return subprocess.run(f"{PROGRAMS}/{line}", shell=True, env=dict(os.environ, HANSA_SOCKET=proxy.path), text=True,
                              capture_output=True, timeout=DEADLINE_S, **options)

    def lines(self, line, proxy=None):
        done = self.run_at(proxy or self.current, line)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.splitlines()


class Lists(SelectingSite):
    @classmethod
    def setUpClass(cls):
        cls.start_site(cls.addClassCleanup)
        cls.submit(seconds=0, name="done", array="1-2")
        wait_until(lambda: cls.count("COMPLETED") == 2, "both tasks have ended")
        cls.submit(name="wide", user="ana", array="1-9%5")
        cls.submit(name="alone", user="bo", pool="big")
        cls.run_at(cls.current, "hansa-sbatch -H -J lab -A Lab -q high --comment=hi -L ansys:2 -n2 --wrap true",
                   cwd=cls.home.folder, check=True)
        cls.home.hansa("cancel", *cls.submit(name="dropped", held=True), check=True)
        wait_until(lambda: cls.count("RUNNING") == 5, "every core is taken")

    def assert_same_at_older(self, line):
        """A running job's time may step between the two commands, so they are repeated until they agree."""
        for _ in range(5):
            current, older = self.run_at(self.current, line), self.run_at(self.older, line)
            if current.stdout == older.stdout:
                break
        self.assertEqual((current.returncode, current.stdout), (older.returncode, older.stdout), line)
        return current.stdout.split()

    def test_filters_select_the_same_jobs_at_an_older_daemon(self):
        running = ["2_1", "2_2", "2_3", "2_4"]
        queue = {"-u bo,nobody": ["3"], "-n lab,alone": ["3", "4"], "-p big": ["3"], "-A lab": ["4"], "-q HIGH": ["4"],
                 "-L ansys": ["4"], "-w home-big-0": ["3"], "-w localhost -u ana": running, "-u ''": [], "-t R --notme": [*running, "3"],
                 "-j 2_8,2_1,99": ["2_8", "2_1"], "-j 20000002": ["2_2"], "-t CA,CD": ["1_1", "1_2", "5"], "-j 2 -t R": running}
        for options, ids in queue.items():
            self.assertEqual(self.assert_same_at_older(f"hansa-squeue -h -o %i {options}"), ids, options)
        accounted = {"--name done,alone": ["1_1", "1_2", "3"], "-u ana -s PD": ["2_5", "2_[6-9%5]"], "-r big": ["3"], "-A Lab": ["4"],
                     "-j 5,1_2": ["5", "1_2"], "-E 2001-01-01": [], "-S now+1hour --name done,alone": ["3"], "--name ''": []}
        for options, ids in accounted.items():
            self.assertEqual(self.assert_same_at_older(f"hansa-sacct -a -X -n -P -o JobID {options}"), ids, options)

    def test_other_listings_are_the_same_at_an_older_daemon(self):
        for line in ("hansa queue", "hansa queue --limit 2 -u ana", "hansa queue --guests", "hansa history", "hansa history --limit 2",
                     "hansa history --until 2001-01", "hansa history --since 1h --json", "hansa history --anonymous", "hansa job 1",
                     "hansa wait 1", "hansa-scontrol show job 2", "hansa-sprio -u ana", "hansa-sacct -a", "slurm/squeue -l -h",
                     "slurm/squeue -r -S -j", "hansa-squeue -j 99", "hansa-sacctmgr -n show qos"):
            self.assert_same_at_older(line)

    def test_each_column_gets_the_fields_that_it_reads(self):
        """An older daemon sends all fields."""
        names = "PendingTime", "Cluster", "Origin", "AllocNodes", "Nodes", "Gres", "EligibleTime", "AccrueTime", "exit_code"
        for option in [f"-o %{letter}" for letter in string.ascii_letters] + [f"-O {name}" for name in names]:
            self.assert_same_at_older(f"slurm/squeue -h -t all --sort= {option}")
        for name in self.lines("hansa-sacct --helpformat"):
            self.assert_same_at_older(f"hansa-sacct -a -X -n -P -o {name}")


class ManyJobs(SelectingSite):
    def setUp(self):
        self.start_site(self.addCleanup)

    def started(self):
        return self.home.log().count("event=run_started")

    def test_a_poll_by_name_reads_only_its_jobs_and_a_long_list_is_whole(self):
        ids = self.submit(2_500, held=True, name="other") + self.submit(2, held=True, name="mine")
        self.assertEqual(self.lines("hansa-sacct -X -P -n -o JobIdRaw,State --name mine"), ["2501|PENDING", "2502|PENDING"])
        self.assertEqual([size < 500 for _, size in self.current.requests], [True])
        self.assertEqual(self.lines("hansa-squeue -h -o %i"), [each.removeprefix("home-") for each in ids])
        self.assertEqual([size < 20_000 for _, size in self.current.requests], [True] * 3, "three pages of numbers alone")
        self.assertEqual([job["id"] for job in json.loads(self.lines("hansa queue --json")[0])["jobs"]], ids)
        self.lines("hansa cancel " + " ".join(ids))
        self.assertEqual([line.split()[0] for line in self.lines("hansa history -h --limit 1200")], ids[-1_200:])

    def test_a_poll_finds_a_name_with_commas(self):
        self.submit(held=True, name="lr=0.1,size=32")
        self.assertEqual(self.lines("hansa-sacct -X -P -n -o JobName --name lr=0.1,size=32"), ["lr=0.1,size=32"])

    def test_a_list_of_thousands_of_names_selects_like_a_short_one(self):
        self.submit(held=True, name="name4000")
        self.submit(held=True, name="name4001")
        names = ",".join(f"name{number}" for number in range(4_001))
        for command in ("hansa-sacct -X -P -n -o JobName --name", "hansa-squeue -h -o %j -n"):
            self.assertEqual(self.lines(f"{command} {names}"), ["name4000"])

    def test_no_waiting_job_starts_while_all_are_cancelled_and_each_is_logged(self):
        ids = self.submit(300, user="ana")
        spared = self.submit(user="bo", held=True)
        wait_until(lambda: self.count("RUNNING") == 4, "every core is taken")
        self.lines("hansa-scancel -u ana")
        self.assertEqual([method for method, _ in self.current.requests].count("POST"), 1)
        wait_until(lambda: self.count("CANCELLED") == 300, "all have ended")
        self.assertEqual((self.started(), self.home.state(spared[0])), (4, "PENDING"))
        wait_until(lambda: [line for line in self.lines("hansa audit list") if ids[-1] in line], "the last job is in the audit log")
        logged = [line for line in self.lines("hansa audit list") if "a job of ana" in line]
        self.assertEqual(len(logged), 300)

    def test_an_older_daemon_is_told_to_cancel_only_what_the_filters_select(self):
        self.submit(name="a", user="ana", array="1-9%6")
        self.submit(2, name="b", user="ana", pool="big")
        self.submit(name="b", user="bo", held=True)
        wait_until(lambda: self.count("RUNNING") == 5, "every core is taken")
        self.lines("hansa-scontrol update JobId=1_6 JobName=spared")
        for line, left in (("hansa-scancel -A nothing", "1_[7-9%6] 1_1 1_2 1_3 1_4 1_5 1_6 2 3 4"),
                           ("hansa-scancel -p big", "1_[7-9%6] 1_1 1_2 1_3 1_4 1_5 1_6 4"),
                           ("hansa-scancel -n a -t PD", "1_1 1_2 1_3 1_4 1_6 4"), ("hansa cancel -u ana", "4")):
            self.lines(line, self.older)
            self.assertEqual(self.lines("hansa-squeue -h -o %i -t PD,CF,R"), left.split(), line)


if __name__ == "__main__":
    unittest.main()
