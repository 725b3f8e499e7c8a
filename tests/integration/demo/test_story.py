"""What ./dev demo tells. The demo checks its own claims; these tests check that it makes them, and that its figures agree."""
import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

DEMO = Path(__file__).resolve().parents[3] / "deploy/demo"
sys.path.append(str(DEMO))
from checks import read_chunks  # noqa: E402
from jobs import FRAMES  # noqa: E402
from savings import simulate, write_input  # noqa: E402
from scenario import load_named  # noqa: E402

PROGRAMS = Path(os.environ["HANSA_PROGRAMS"]).resolve()
EVENT = re.compile(r"(?m)^ +\d+\.\d s  (\S.*)$")
HOUR_S = 3_600
TWO_MARGINS = 1.03 ** 2


def demo(*options, build=PROGRAMS.parent, **variables):
    return subprocess.run([DEMO / "run", build, *options], text=True, capture_output=True,
                          env=dict(os.environ, COLUMNS="110", **variables))


class Told(unittest.TestCase):
    @classmethod
    def play(cls, *options, **variables):
        done = demo(*options, **variables)
        print(done.stdout, done.stderr)
        if "--keep" in options:
            cls.addClassCleanup(subprocess.run, done.stdout.splitlines()[-1], shell=True, check=True)
        if done.returncode != 0:
            raise AssertionError(f"the demo ended with {done.returncode}")
        cls.printed = done.stdout
        cls.words = " ".join(EVENT.sub("", done.stdout).split())

    def assert_in_order(self, *patterns):
        rest = self.words
        for pattern in patterns:
            self.assertRegex(rest, pattern)
            rest = rest[re.search(pattern, rest).end():]


class Story(Told):
    @classmethod
    def setUpClass(cls):
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="a b")))
        folder.chmod(0o755)
        cls.film = folder / "film.png"
        cls.play("--film", cls.film, TMPDIR=str(folder))

    def test_it_opens_with_a_plain_script_whose_result_appears_in_the_folder(self):
        self.assert_in_order(r"1\. ", r"All \d+ A100 GPUs in Suzhou are busy", r"\$ cat job.sh #!/bin/bash #SBATCH ",
                             r"\$ sbatch job.sh Submitted batch job \d+ A moment later.* \$ ls argon.xyz job.sh (relax.py )?relaxed.xyz slurm-\d+.out",
                             "sjtu → jiangsu → lanzhou → gansu", r"gansu \(chosen\)", "the same, byte for byte", "Neither sjtu nor gansu has an open port")
        self.assertNotRegex(self.printed, "#HANSA|--region|--sites")

    def test_the_environment_travels_unless_the_machine_has_no_sandbox(self):
        self.assertIn("took her program along" if "guests have no sandbox" in self.words else "took her Python environment along",
                      self.words)

    def test_the_others_go_on_without_the_killed_site(self):
        self.assert_in_order(r"2\. ", "wujiang founded", "kill -9", "speech taihu taihu", "driving huqiu", "books changshu",
                             r"film \(12 tasks\) taicang", "All results came home", "finds its own job still running")

    def test_each_reason_says_what_decided(self):
        self.assert_in_order("speech taihu taihu its own site could start it at once",
                             r"driving huqiu \S+ \w+ would start it in [\d.]+ s(, huqiu in (\d+ h )?\d+ min|; the \w+ decided)",
                             r"books changshu \w+ \w+ is the cheapest: [\d.]+ CNY")
        self.assertNotRegex(self.words, r"in (\S+) s, \w+ in \1 s")

    def test_it_ends_with_savings_that_follow_from_the_scenario(self):
        table = self.printed.partition("3. What federating saved")[2]
        rows = {row[0]: row[1:] for line in table.splitlines() if len(row := re.split(r" {2,}", line.strip())) == 5}
        self.assertEqual(list(rows), ["JOB", "argon", "speech", "driving", "books", "film (12 tasks)", "all"])
        self.assertRegex(rows["argon"][0], r"^[34]\.\d h$")
        self.assertEqual(rows["argon"][2:], [f"{4 * 2 * 5.0:.2f}", f"{4 * 2 * 4.6 * TWO_MARGINS:.2f}"])
        saved = re.search(r"hansa simulate replays .* Federating saved [\d.]+ h of waiting, .* and ([\d.]+) CNY", self.words)
        self.assertAlmostEqual(float(saved[1]), float(rows["all"][2]) - float(rows["all"][3]), delta=0.02)

    def test_it_fits_two_screens_and_lists_no_events(self):
        self.assertLessEqual(len(self.printed.splitlines()), 70)
        self.assertEqual(EVENT.findall(self.printed), [])

    def test_the_film_has_all_frames(self):
        self.assertEqual([kind for kind, _ in read_chunks(self.film)].count(b"fcTL"), FRAMES)


class EastWest(Told):
    @classmethod
    def setUpClass(cls):
        cls.play("--scenario", "east-west", "--plain", "--events", "--keep")

    def test_each_wish_finds_its_place_and_the_bills_add_up(self):
        self.assert_in_order("urgent taihu taihu", "data-heavy wujiang taihu", "patient taihu cn/west/gansu",
                             "green wujiang cn/west/sichuan jiangsu is the greenest", "each centre earned what it owes")

    def test_events_are_listed_on_request(self):
        self.assertIn("taihu-2 ─► jiangsu", EVENT.findall(self.printed))

    def test_the_sites_stay_up(self):
        socket = re.search(r"HANSA_SOCKET=(\S+)", self.printed)[1]
        self.assertIn("taihu", subprocess.check_output([PROGRAMS / "hansa", "sites"], env={"HANSA_SOCKET": socket}, text=True))


class Replay(unittest.TestCase):
    def replay(self, hours):
        """Two jobs that each need all of guoke."""
        asked = {"nodes": 1, "accelerators_per_node": 8, "cores_per_node": 1, "models": ["a100"]}
        rows = [{"origin": "guoke", "id": name, "submitted": f"2027-01-01T00:00:0{second}Z", "time_limit_s": hours * HOUR_S,
                 "request": asked} for second, name in enumerate(("first", "second"))]
        plans = {plan.name: plan for plan in load_named("east-west").sites}
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "replay"
        write_input(folder, rows, [plans["guoke"]], [plans["gansu"]])
        return simulate(PROGRAMS, folder)

    def test_waits_and_costs_come_from_the_jobs(self):
        for hours in (1, 5):
            outcomes = self.replay(hours)
            isolated, federated = outcomes["isolated", "second"], outcomes["federated", "second"]
            self.assertAlmostEqual(isolated.wait_s, hours * HOUR_S, delta=60)
            self.assertLess(federated.wait_s, 60)
            self.assertAlmostEqual(isolated.cost, hours * 8 * 8.5, delta=0.1)
            self.assertAlmostEqual(federated.cost, hours * 8 * 4.6 * TWO_MARGINS, delta=0.1)


class Exits(unittest.TestCase):
    def setUp(self):
        self.build = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_without_programs_it_ends_with_2(self):
        self.assertEqual(demo(build=self.build).returncode, 2)

    def end_in_the_first_chapter(self, end):
        self.build.chmod(0o755)
        with subprocess.Popen([DEMO / "run", PROGRAMS.parent], text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              env=dict(os.environ, TMPDIR=str(self.build))) as running:
            next(line for line in running.stdout if line.startswith("1. "))
            end(running)
            self.assertNotIn("Traceback", running.stderr.read())
        self.assertEqual((running.returncode, list(self.build.iterdir())), (130, []))

    def test_a_closed_terminal_ends_all_that_it_has_started(self):
        self.end_in_the_first_chapter(lambda running: running.send_signal(signal.SIGHUP))

    def test_a_closed_pipe_ends_all_that_it_has_started(self):
        self.end_in_the_first_chapter(lambda running: running.stdout.close())

    def test_a_step_that_fails_ends_it_with_1_and_the_cause(self):
        (self.build / "bin").mkdir()
        for name in ("hansa", "hansad"):
            (self.build / "bin" / name).write_text("#!/bin/sh\necho out of order >&2; exit 1\n")
            (self.build / "bin" / name).chmod(0o755)
        done = demo(build=self.build)
        self.assertEqual(done.returncode, 1)
        self.assertIn("The demo failed: hansa init wujiang failed: out of order", done.stderr)


if __name__ == "__main__":
    unittest.main()
