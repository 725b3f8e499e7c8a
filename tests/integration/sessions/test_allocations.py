"""srun and salloc at another site."""
import json
import unittest
from pathlib import Path

from fixtures import Federation, Person, wait_until

CPU = "name=cpu,nodes=1,cpus=4,memory_gb=8"
# Types each line once the shell has shown the text before it.
AT_TERMINAL = r"""
import os, pty, termios
pid, terminal = pty.fork()
pid or os.execvp("srun", "srun --gpus 1 --pty bash".split())
termios.tcsetwinsize(terminal, (31, 97))
shown = b""
for awaited, keys in ((b"$ ", b"echo $HANSA_SITE $(stty size) >seen; sh -c 'echo $((6*7))x; exec sleep 600'\n"),
                      (b"42x", b"\x03"), (b"$ ", b"exit 7\n")):
    while awaited not in shown:
        shown += os.read(terminal, 999)
    shown = b""
    os.write(terminal, keys)
print(os.waitstatus_to_exitcode(os.wait()[1]))
"""


class Allocations(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=CPU, closed=CPU.replace("=cpu", "=old"),
                               away=[CPU, "name=gpu,model=a100,nodes=1,accelerators=4,cpus=4,memory_gb=8"])
        cls.addClassCleanup(cls.sites.close)
        Path(cls.sites.closed.folder, "policy.toml").write_text("")  # as after an upgrade
        cls.sites.start()

    def setUp(self):
        self.sites.home.sees(self.sites.away, self.sites.closed)
        self.me = Person(self.sites.home)

    def test_a_shell_goes_to_the_site_that_has_the_accelerator_with_its_terminal_and_ctrl_c(self):
        self.assertEqual(self.me.shell("python3 -", input=AT_TERMINAL), "7")
        self.assertEqual((self.me.shell("ls -A"), self.me.read("seen")), ("seen", "away 31 97"))

    def test_a_named_site_gets_a_copy_of_the_folder_and_input_and_all_output_comes_before_the_exit_code(self):
        done = self.me.run("echo file >a; srun -M away sh -c 'cat - a >b; seq 200000; exit 3'", input="typed\n")
        self.assertEqual((done.returncode, done.stdout.count("\n"), self.me.read("b")), (3, 200000, "typed\nfile"))
        self.assertIn("runs at away, in a copy of this folder", done.stderr)

    def test_only_what_home_lacks_or_a_name_takes_an_allocation_elsewhere(self):
        for options, site in (("", "home"), ("-M home", "home"), ("-p old", "home"), ("-p gpu", "away"), ("-M away", "away")):
            self.assertEqual(self.me.shell(f"salloc -n 2 {options} srun printenv HANSA_SITE").split(), [site] * 2, options)
        for options in ("-M nowhere", "--gpus 99", "-M home --gpus 1"):
            self.assertIn("no site can run", self.me.run(f"srun {options} true").stderr, options)

    def test_the_next_session_has_the_workspace(self):
        self.me.shell("salloc -M away --workspace lab", input="echo kept >~/a\n")
        self.assertEqual(self.me.shell("srun --workspace lab sh -c 'cat ~/a'"), "kept")

    def test_a_killed_client_ends_its_allocation(self):
        job = self.me.shell("srun -M away sh -c 'echo $SLURM_JOB_ID; exec sleep 600' >~/id 2>/dev/null & "
                            "until [ -s ~/id ]; do sleep 0.1; done; kill -9 $!; cat ~/id")
        self.sites.home.wait_for(job, "FAILED")

    def test_a_client_that_is_killed_with_its_group_in_a_break_ends_its_allocation_afterwards(self):
        job, client = self.me.shell("setsid srun -M away sh -c 'echo $SLURM_JOB_ID; exec sleep 600' >~/id 2>/dev/null & "
                                    "until [ -s ~/id ]; do sleep 0.1; done; cat ~/id; echo $!").split()
        self.sites.away.kill()
        self.me.shell(f"kill -9 -{client}")
        self.sites.away.start()
        self.sites.home.wait_for(job, "FAILED")

    def test_restarts_of_both_daemons_lose_and_repeat_neither_input_nor_output(self):
        self.me.shell("touch ~/out; { until [ -e ~/enough ]; do seq $RANDOM; sleep 0.05; done | tee ~/in | "
                      "srun -M away sh -c 'echo once >>starts; cat; exit 3' >~/out; echo $? >~/code; } >~/said 2>&1 &")
        out, said = self.me.home / "out", self.me.home / "said"
        wait_until(lambda: out.stat().st_size, "the program answers")
        home, away = self.sites.home, self.sites.away
        for count, (site, end) in enumerate(((home, home.stop), (away, away.stop), (home, home.kill), (away, away.kill)), 1):
            end()
            site.start()
            wait_until(lambda count=count: said.read_text().count("no output was lost") >= count, "the client is back")
        self.me.shell("touch ~/enough; until [ -s ~/code ]; do sleep 0.1; done; cmp ~/in ~/out")
        self.assertEqual(self.me.shell("cat starts ~/code").split(), ["once", "3"])

    def test_a_program_that_ends_in_a_break_still_gives_its_output_and_exit_code(self):
        self.me.shell("cat >job.sh", input=f"echo begun; {self.sites.until_released('a')}; "
                                           f"echo last; {self.sites.witnessed('b', 'exit 4')}")
        self.me.shell("{ salloc -M away sh job.sh; echo exit $?; } >~/out 2>/dev/null & until [ -s ~/out ]; do sleep 0.1; done")
        self.sites.home.stop()
        self.sites.release("a")
        wait_until(lambda: self.sites.starts_of("b"), "the program ends")
        self.sites.home.start()
        self.assertEqual(self.me.shell("until grep -q exit ~/out; do sleep 0.1; done; cat ~/out"), "begun\nlast\nexit 4")

    def test_a_wait_tells_its_reason_and_leaves_no_job_when_it_is_interrupted(self):
        self.me.run("salloc -M closed 2>~/said & until grep -q 'closed: .*operator' ~/said; do sleep 0.1; done; kill $!; wait")
        wait_until(lambda: self.me.shell("squeue -h") == "", "the job is cancelled")

    def test_only_a_session_elsewhere_stops_when_it_is_idle(self):
        for line, idle_s in (("salloc -M away", 1800), ("srun -M away", 0), ("salloc", 0)):
            job = self.me.shell(f"{line} printenv SLURM_JOB_ID")
            told = self.me.shell(f"curl -s --unix-socket $HANSA_SOCKET http://hansa/v1/jobs/{job}/ports")
            self.assertEqual(json.loads(told)["idle_s"], idle_s, line)
        self.assertIn("without input or work", self.me.run("salloc -M away --idle 2s sleep 600").stderr)


if __name__ == "__main__":
    unittest.main()
