"""What an operator is told about a configuration, before a start and after a reload."""
import http.server
import json
import os
import signal
import socketserver
import subprocess
import threading
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until


class OlderDaemon(http.server.BaseHTTPRequestHandler):
    """Has the status of release 0.5.0, and no other route."""

    def answer(self, status, content):
        body = json.dumps(content).encode()
        self.wfile.write(b"HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))

    def do_GET(self):
        self.answer(200, {"version": "0.5.0"})

    def do_POST(self):
        self.answer(404, {"kind": "not_found", "detail": f"the API has no {self.path}"})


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

    def verdicts(self):
        """Exit code and messages of each way to have the files judged. A start is tried last."""
        policy = self.file.with_name("policy.toml")
        done = [self.hansad("--check"), self.site.hansa("policy", "check", policy), self.site.hansa("reload", self.file.parent)]
        self.site.stop()
        logged = len(self.site.log())
        self.site.launch()
        wait_until(lambda: self.site.process.poll() is not None or "event=ready" in self.site.log()[logged:], "it starts or ends")
        return [*((each.returncode, each.stderr) for each in done), (self.site.process.poll() or 0, self.site.log()[logged:])]

    def test_both_checks_a_reload_and_a_start_come_to_one_verdict(self):
        clean = self.file.read_text()
        for is_refused, sentence, config, policy in (
            (True, "unknown key 'otherwize'", "", '[guests]\notherwize = "decline"\n'),
            (True, "unknown pool 'h800'", "", "[prices]\nh800 = 3\n"),
            (True, "no user of this machine", "", '[accounts]\notherwise = "no-such-user"\n'),
            (True, "'kept_for_own_users' stands below [reach], but belongs below [guests]", "",
             '[reach]\nusers = ["*"]\nkept_for_own_users = 0.5\n'),
            (True, "'time_zone' stands below [prices]", "", '[prices]\ncpu = 1\ntime_zone = "UTC"\n'),
            (True, "'interval_s' stands below [datasets], but belongs below [backup]", "interval_s = 600\n", ""),
            (False, "rule 'rivals' names 'wujang', which matches no site", "",
             '[[guests.rule]]\nname = "rivals"\ndecide = "decline"\nsites = ["wujang"]\n'),
            (False, "'share_of_one_site_max' stands below [credit]", "", "[credit]\nshare_of_one_site_max = 0.5\n"),
            (False, "'127.0.0.1' in [network] allow has no effect", "", '[network]\nallow = ["127.0.0.1"]\n'),
            (False, "", '[[pool]]\nname = "new"\nnodes = 1\ncpus = 1\nmemory_gb = 1\n', "[prices]\nnew = 3\ncpu = 1\n"),
        ):
            with self.subTest(sentence):
                self.site.stop()
                self.file.write_text(clean)
                self.site.write_policy("")
                self.site.start()
                self.file.write_text(clean + config)
                self.site.write_policy(policy)
                for code, said in self.verdicts():
                    self.assertEqual(code != 0, is_refused, said)
                    self.assertIn(sentence, said)

    def test_a_restored_site_does_not_call_a_name_unknown_before_it_has_listed_its_members(self):
        self.site.write_policy('[[guests.rule]]\nname = "friends"\ndecide = "accept"\nsites = ["huqiu"]\n')
        self.site.start()
        self.assertIn("matches no site", self.site.hansa("reload", self.file.parent).stderr)
        backup, restored = (self.file.parent.with_name(name) for name in ("site.backup", "restored"))
        for words in (("backup", backup), ("restore", backup, restored)):
            self.assertEqual(self.site.hansa(*words).returncode, 0)
        self.file = restored / "hansad.toml"
        self.site.stop()
        checked = self.hansad("--check")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        self.assertNotIn("matches no site", checked.stderr)

    def problems(self):
        return {each["code"] for each in json.loads(self.site.hansa("status", "--json").stdout)["problems"]}

    def test_status_says_while_the_files_differ_from_what_is_in_force(self):
        self.site.start()
        usual = self.problems()
        self.site.write_policy('[guests]\notherwize = "decline"\n')
        self.assertNotEqual(self.site.hansa("reload").returncode, 0)
        self.assertEqual(self.problems() - usual, {"config_broken"})
        self.site.write_policy('[guests]\notherwise = "decline"\n')
        self.assertEqual(self.problems() - usual, {"reload_needed"})
        self.assertEqual(self.site.hansa("reload").returncode, 0)
        self.assertIn("decline", self.site.hansa("policy", "test", "--from", "huqiu").stdout)
        self.assertEqual(self.problems() - usual, set())
        self.site.set("backend", "nice = 3")
        self.assertEqual(json.loads(self.site.hansa("reload", "--json").stdout)["restart_needed"], ["backend.nice"])
        self.assertEqual(self.problems() - usual, {"restart_needed"})

    def test_a_refused_reload_exits_with_1_whichever_file_has_the_mistake(self):
        self.site.start()
        self.site.write_policy("nonsense = 1\n")
        refusals = [self.site.hansa("reload")]
        self.file.write_text("nonsense = 1\n")
        for done in *refusals, self.site.hansa("reload", self.file.parent):
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertNotIn("--help", done.stderr)

    def test_reload_and_a_drain_with_a_reason_name_an_older_daemon(self):
        server = socketserver.UnixStreamServer(f"{self.site.folder}/hansa.sock", OlderDaemon)
        self.addCleanup(server.server_close)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.shutdown)
        for words, advice in (["reload"], "SIGHUP"), (["drain", "--reason", "fans"], "leave out --reason"):
            done = self.site.hansa(*words)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, f"older version 0.5.0.*{advice}")

    def test_init_and_the_check_name_a_pool_without_a_price_beside_a_priced_one(self):
        self.file = self.file.with_name("new") / "hansad.toml"
        pool = "nodes=1,cpus=1,memory_gb=1,name="
        made = self.site.hansa("init", self.file.parent, "--site", "new", "--backend", "fake", "--listen", "tcp://127.0.0.1:7700",
                               "--pool", pool + "sold,price=2", "--pool", pool + "free,price=0", "--pool", pool + "forgotten")
        for done in made, self.hansad("--check"):
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertIn("warning: these pools have no price, so they take no guests: forgotten;", done.stderr)
        self.file.with_name("policy.toml").write_text("")
        self.assertIn("no guests: forgotten;", self.hansad("--check").stderr)
        self.file.with_name("policy.toml").write_text("[prices]\nforgotten = 1\n")
        self.assertNotIn("no price", self.hansad("--check").stderr)

    def test_a_setting_that_was_appended_and_became_a_data_set_gets_a_warning(self):
        self.site.start()
        self.file.write_text(self.file.read_text() + 'folder = "/backups"\n')
        for done in self.hansad("--check"), self.site.hansa("reload"):
            self.assertEqual(done.returncode, 0)
            self.assertRegex(done.stderr, r"'folder' stands below \[datasets\].* move the line below \[backup\]")

    def test_a_reload_leaves_no_running_pool_without_its_rules(self):
        self.site.write_policy("[prices]\ncpu = 3\n")
        self.site.start()
        self.file.write_text(self.file.read_text().replace('\nname = "cpu"', '\nname = "renamed"'))
        self.site.write_policy("[prices]\nrenamed = 3\n")
        self.assertIn("restart the daemon", self.site.hansa("reload").stderr)
        self.assertIn("cpu = 3", self.site.hansa("policy", "show").stdout)

    def test_a_huge_file_is_refused_without_being_read(self):
        self.site.start()
        huge = self.file.with_name("huge.toml")
        with huge.open("wb") as file:
            file.truncate(3 << 30)
        little_memory = ["prlimit", f"--data={256 << 20}"] if "sanitize" not in PROGRAMS else []
        for program, *words in (("hansad", "--peer", huge), ("hansad", "--check", huge), ("hansa", "policy", "check", huge),
                                ("hansa", "policy", "check", "/dev/zero"), ("hansa", "policy", "test", "--policy", huge)):
            with self.subTest(words):
                done = subprocess.run([*little_memory, f"{PROGRAMS}/{program}", *words], text=True, capture_output=True,
                                      env=dict(os.environ, HANSA_SOCKET=f"{self.site.folder}/hansa.sock"),
                                      timeout=DEADLINE_S, check=False)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stderr, r"is larger than \d MiB")


if __name__ == "__main__":
    unittest.main(verbosity=2)
