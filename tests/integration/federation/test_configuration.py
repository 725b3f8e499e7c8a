"""What an operator is told about a configuration, before a start and after a reload."""
import os
import signal
import subprocess
import unittest
from pathlib import Path

from sites import DEADLINE_S, PROGRAMS, Federation, wait_until


class Configuration(unittest.TestCase):
    def setUp(self):
        federation = Federation(taihu="name=cpu,nodes=1,cpus=2,memory_gb=1")
        self.addCleanup(federation.close)
        self.site = federation.taihu
        self.file = Path(self.site.config)

    def hansad(self, verb):
        return subprocess.run([f"{PROGRAMS}/hansad", verb, self.file], text=True, capture_output=True,
                              timeout=DEADLINE_S, check=False)

    def test_the_daemon_loads_no_library_from_the_current_folder(self):
        (self.file.parent / "libsqlite3.so.0").write_text("no library")
        done = subprocess.run([f"{PROGRAMS}/hansad", "--version"], cwd=self.file.parent, text=True, capture_output=True,
                              timeout=DEADLINE_S, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_the_check_finds_what_stops_the_start(self):
        clean = self.file.read_text()
        (self.file.parent / "wrong.toml").write_text("nonsense = 1\n")
        for cause, text in {
            "lost.key": 'identity_key = "lost.key"\n' + clean,
            "move these keys there": clean + "[platform]\nenabled = true\n",
            "wrong.toml": 'policy = "wrong.toml"\n' + clean,
            "hansad.toml": 'state = "hansad.toml/state"\n' + clean,
            "lost.pem can't be read: No such file": 'http = "127.0.0.1:7780"\ntls_certificate = "lost.pem"\ntls_key = "lost.pem"\n' + clean,
            "192.0.2.1": clean.replace("127.0.0.1", "192.0.2.1"),
            "no-such-user": clean.replace("\n[backend]\n", '\n[backend]\nrun_as = "no-such-user"\n'),
            "lost.sh": clean.replace("\n[backend]\n", '\n[backend]\nenvironment = "lost.sh"\n'),
        }.items():
            with self.subTest(cause):
                self.file.write_text(text)
                checked = self.hansad("--check")
                self.assertEqual(checked.returncode, 78)
                self.assertIn(cause, checked.stderr)
                self.assertNotEqual(self.hansad("--config").returncode, 0)

    def test_beside_a_running_daemon_the_check_only_warns_of_what_is_unwise(self):
        self.site.start()
        self.assertEqual(self.hansad("--check").stderr, "")
        self.site.set("backend", "private_view = false")
        checked = self.hansad("--check")
        self.assertEqual(checked.returncode, 0)
        self.assertIn("warning: backend.private_view", checked.stderr)

    def command_during_a_start(self):
        """The daemon stands still as it opens its journal. With -D, the site's process is the daemon, and not strace."""
        pause = ["strace", "-D", "-o", os.devnull, "-e", "trace=flock", "-e", "inject=flock:signal=STOP:when=1"]
        self.site.inside = [*self.site.inside, *pause]
        self.site.launch()
        wait_until(Path(self.site.folder, "state/lock").exists, "the daemon has begun its start")
        command = subprocess.Popen([f"{PROGRAMS}/hansa", "sites"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                   env=dict(os.environ, HANSA_SOCKET=f"{self.site.folder}/hansa.sock"))
        self.addCleanup(command.kill)
        self.assertRaises(subprocess.TimeoutExpired, command.wait, 7)  # without a daemon, it gives up after 5 s
        return command

    def test_a_command_waits_for_a_daemon_whose_start_is_slow(self):
        command = self.command_during_a_start()
        self.site.process.send_signal(signal.SIGCONT)
        self.assertEqual(command.wait(DEADLINE_S), 0)

    def test_a_command_gives_up_when_a_starting_daemon_dies(self):
        command = self.command_during_a_start()
        self.site.kill()
        self.assertEqual(command.wait(90), 69)  # well before its limit for a start

    def test_a_reload_names_the_keys_that_wait_for_a_restart(self):
        self.site.start()
        self.site.set("backend", "nice = 3")
        self.file.write_text('log_level = "debug"\n' + self.file.read_text().replace("\nnodes = 1", "\nnodes = 2"))
        self.site.process.send_signal(signal.SIGHUP)
        wait_until(lambda: "event=reloaded" in self.site.log(), "the reload is logged")
        self.assertRegex(self.site.log(), r'event=restart_needed keys="?backend.nice,pool"? ')


if __name__ == "__main__":
    unittest.main(verbosity=2)
