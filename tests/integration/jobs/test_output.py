"""What the commands write, as tools read it: nothing beside Slurm's answer, and no answer lost without a word."""
import os
import pty
import subprocess
import unittest

import support  # noqa: F401
from person import AtHome
from sites import DEADLINE_S, PROGRAMS

REMARKS = {
    "cd; sbatch --wrap true": "stays at home, at this site: its folder is a home folder",
    "sbatch --wrap 'ls /data/own'": "stays at home, at this site: it names '/data/own'",
    "sbatch --qos high --wrap true": "--qos",
    "sbatch --mail-type END --wrap true": "this site has no mailer",
    "AUTHOR=$'Ren\\xe9' sbatch --wrap true": "the variable AUTHOR does not travel",
}


class Output(AtHome):
    def test_sbatch_tells_a_tool_only_the_number_and_the_job_keeps_the_remarks(self):
        del self.me.environment["SBATCH_TIMELIMIT"]
        for line, remark in REMARKS.items():
            answer = self.me.shell(f"{line} -H 2>&1")
            self.assertRegex(answer, r"\ASubmitted batch job \d+\Z")
            self.assertIn(remark, self.me.shell(f"hansa job {answer.split()[-1]}"))
        self.assertRegex(self.me.shell("cd; sbatch --parsable -H --wrap true 2>&1"), r"\A\d+\Z")

    def test_sbatch_still_tells_a_tool_what_is_wrong(self):
        self.assertIn("'soon' is not a time", self.me.run("sbatch -t soon --wrap true").stderr)

    def test_a_person_at_a_terminal_gets_the_remarks_at_once(self):
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        self.me.shell(f"sbatch -H --qos high --wrap true 2>&{terminal}; echo end >&{terminal}", pass_fds=[terminal])
        self.assertIn(b"--qos", os.read(screen, 4096))

    def test_an_id_that_cannot_be_written_goes_to_standard_error(self):
        for line in ("hansa submit --wrap true >/dev/full", "sbatch -H -W --wrap true >/dev/full",
                     "hansa submit --json --wrap true >&-"):
            done = self.me.run(line)
            self.assertEqual(done.returncode, 1, line)
            self.assertRegex(done.stderr, r"job home-\d+ was submitted, but its id could not be written.*\n\Z")

    def test_no_command_exits_with_0_when_its_answer_is_lost(self):
        environment = dict(os.environ, HANSA_SOCKET=f"{self.home.folder}/hansa.sock")
        for line in ("hansa --help", "hansa --version", "hansa submit --help", "hansa sites", "hansa web --no-open",
                     "hansa token create --user mei", "hansa audit verify", "hansa-squeue -i 1", "hansa-sinfo -V",
                     f"hansad --peer {self.home.config}"):
            done = subprocess.run(f"exec {PROGRAMS}/{line} >/dev/full", shell=True, env=environment, text=True,
                                  capture_output=True, timeout=DEADLINE_S, check=False)
            self.assertEqual(done.returncode, 1, line)
            self.assertIn("could not be written to standard output: No space left on device", done.stderr, line)


if __name__ == "__main__":
    unittest.main()
