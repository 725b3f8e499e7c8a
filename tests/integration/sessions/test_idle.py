"""A session stops when it is idle, and at no other time."""
import unittest

from fixtures import AtHome

TERMINAL = """exec python3 -uc '
import os, pty, time
pid, terminal = pty.fork()
pid or os.execvp("cat", ["cat"])
while True: {}'"""


class IdleSessions(AtHome):
    POOLS = ("name=cpu,nodes=1,cpus=12,memory_gb=8", "name=gpu,model=a100,nodes=1,accelerators=3,cpus=3,memory_gb=8")

    def start(self, script, options="--idle 4s"):
        return self.me.sbatch(script, f"--sites away -p cpu {options}")

    def test_only_the_sessions_without_work_input_or_changes_stop_after_a_warning(self):
        kept = {"a batch job": self.start("sleep 600", ""),
                "a card that can't be measured": self.start("sleep 600", "--idle 4s --gpus 1"),
                "never": self.start("sleep 600", "--idle never"),
                "detached work": self.start("env -i setsid sh -c 'while :; do :; done' & sleep 600"),
                "typing": self.start(TERMINAL.format('os.write(terminal, b"a\\n"); time.sleep(0.5)')),
                "saving": self.start("while sleep 0.5; do echo >~/a; done", "--idle 4s --workspace notes")}
        self.addCleanup(self.me.shell, "scancel --me")
        for job in kept.values():
            self.home.wait_for(job, "RUNNING")
        talking = self.start("mkdir -p ~/.jupyter/lab; while sleep 1; do echo polled; echo >~/.jupyter/lab/layout; done",
                             "--idle 7s --workspace tab")
        silent = self.start(TERMINAL.format('print("shown", os.read(terminal, 999))'))
        self.me.shell(f"hansa wait {talking} {silent}")
        self.assertRegex(self.me.log(talking), "this session is idle.*\n.*空闲.*\npolled")
        self.assertRegex(self.me.log(silent), "shown .*this session is idle")
        self.assertEqual(self.home.state(silent), "COMPLETED")
        self.assertIn("stopped after 4 s without input or work", self.me.shell(f"hansa job {silent}"))
        self.assertEqual({name: self.home.state(job) for name, job in kept.items()}, dict.fromkeys(kept, "RUNNING"))

    def test_a_session_is_warned_of_its_time_limit_and_told_when_it_is_in_use_again(self):
        script = 'until grep -q "is idle" /proc/$$/fd/1; do sleep 1; done; until grep -q "in use again" /proc/$$/fd/1; do :; done'
        wakes = self.me.shell(f"hansa submit --parsable --sites away --pool cpu --time 5m --idle 9s --wrap '{script}'")
        ending = [self.me.shell(f"hansa submit --parsable --sites away --pool cpu --time 12s {options} --wrap 'sleep 600'")
                  for options in ("--idle never", "")]
        self.assertRegex(self.me.shell(f"hansa wait {wakes}; hansa logs {wakes}"), "(?s)this session is idle.*in use again")
        logs = [self.me.run(f"hansa wait {job}; hansa logs {job}").stdout for job in ending]
        self.assertEqual(["reaches its time limit" in log for log in logs], [True, False])


if __name__ == "__main__":
    unittest.main()
