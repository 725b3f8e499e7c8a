"""Shells and ports in a job at a blind host that only dials out."""
import json
import re
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from entering import FACTS, OPEN_TO_ALL, Entering, answer_of, forwarded, read_until, started
from images import Image, needs_image_tools
from paying_sites import must, set_policy
from person import USER, Person, needs_root
from sites import DEADLINE_S, Federation, Site, free_ports, wait_until

POOL = "name=gpu,model=a100,nodes=1,accelerators=4,cpus=4,memory_gb=8"


class TwoSites(Entering):
    HOST = "away"

    @classmethod
    def configure(cls):
        pass

    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(home=POOL))
        cls.home, cls.port = cls.sites.home, free_ports(1)
        cls.away = cls.sites.sites["away"] = Site(cls.sites.folder, "away", [POOL])
        cls.away.drop_keys("listen", "bulk_listen", "advertise", "bulk_advertise")
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.home.know(cls.away)
        cls.away.know(cls.home)
        cls.configure()
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.home)

    def submit(self, body, options=""):
        return self.me.shell(f"hansa submit --parsable --time 5m --gpus 1 --travel always --sites {self.HOST} {options}",
                             input=f"#!/bin/sh\n{body}\n")

    def refusal(self, line, person=None):
        done = (person or self.me).run(line)
        self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)
        return done.stderr

    def test_openssh_and_rsync_move_a_folder(self):
        job = self.running()
        self.check_ssh(job)
        self.me.shell(f"rsync -e 'hansa shell' '{job}:tree/deep/a b' ~/copy && cmp ~/copy ~/tree/deep/*")

    def test_a_port_of_the_machine_or_of_another_job_is_out_of_reach(self):
        port = free_ports(1)
        mine, _ = self.running(), self.running(f"busybox httpd -p 127.0.0.1:{port}")
        for foreign in port, self.port:
            with forwarded(self.me, mine, foreign) as (forward, address):
                self.assertIsNone(answer_of(address, b"GET / HTTP/1.0\r\n\r\n"))
                read_until(forward.stderr, f"no process of the job listens on port {foreign}")


@needs_root
class AsInitMakesThem(TwoSites, unittest.TestCase):
    def audited(self, site, job):
        return "".join(line for file in Path(site.folder).glob("audit/*.jsonl") for line in file.read_text().splitlines()
                       if '"reach"' in line and f'"{job}"' in line)

    def with_token(self, user):
        laptop = Person(self.home, at="laptop")
        del laptop.environment["HANSA_SOCKET"]
        token = self.home.hansa("token", "create", "--user", user).stdout.strip()
        laptop.environment.update(HANSA_URL=f"http://127.0.0.1:{self.port}", HANSA_TOKEN=token)
        return laptop

    def test_no_exec_exists_before_the_first_use_and_commands_end_as_in_a_shell(self):
        job = self.running("cat /proc/[0-9]*/comm >$TMPDIR/before")
        self.assertEqual(self.inside(job, "grep -c hansa-exec $TMPDIR/before; cat /proc/$PPID/comm"), "0\nhansa-exec")
        for words, code in ("exit 9", 9), ("no-such-program x", 127), ("'kill -9 $$'", 137), ("-- test 'a b' = 'a b'", 0):
            self.assertEqual(self.me.run(f"hansa shell {job} {words}").returncode, code, words)
        self.assertEqual(self.me.shell(f"hansa shell {job}", input="echo 你好"), "你好")
        full = self.me.run(f"hansa shell {job} echo lost >/dev/full")
        self.assertEqual(full.returncode, 255)
        self.assertIn("No space left", full.stderr)

    def test_a_command_is_killed_for_memory_before_the_jobs_own_programs(self):
        job = self.running("echo $$ >$TMPDIR/first")
        own, jobs = map(int, self.inside(job, "cat /proc/$$/oom_score_adj /proc/$(cat $TMPDIR/first)/oom_score_adj").split())
        self.assertEqual((own, jobs), (1000, int(Path("/proc/self/oom_score_adj").read_text())))

    def with_little_memory(self, last_line):
        """A running job that goes on to its last line when $TMPDIR/go exists."""
        if "memory" not in json.loads(self.away.hansa("status", "--json").stdout)["limits"].split(";")[0]:
            self.skipTest("needs a cgroup that limits memory")
        return self.running(f"echo ready; until [ -e $TMPDIR/go ]; do sleep 0.1; done; {last_line}", "--mem 64M")

    def test_a_command_that_is_killed_for_memory_does_not_change_how_its_job_ends(self):
        for last_line, state in ("exit 0", "COMPLETED"), ("exit 3", "FAILED"), ("tail /dev/zero; exit 0", "OUT_OF_MEMORY"):
            job = self.with_little_memory(last_line)
            self.assertEqual(self.me.run(f"hansa shell {job} tail /dev/zero").returncode, 137)
            self.me.run(f"hansa shell {job} 'touch $TMPDIR/go; sleep 290'; hansa wait {job}")
            self.assertEqual(self.home.state(job), state)

    @unittest.skipIf(int(Path("/proc/self/oom_score_adj").read_text()) > 0, "needs an oom_score_adj of at most 0")
    def test_a_job_completes_beside_an_open_shell_whose_programs_were_killed_for_memory(self):
        job = self.with_little_memory("exit 0")
        self.me.run(f"hansa shell {job} 'tail /dev/zero; tail /dev/zero; touch $TMPDIR/go; sleep 290'; hansa wait {job}")
        self.assertEqual(self.home.state(job), "COMPLETED")

    @needs_image_tools
    def test_a_shell_is_root_in_an_image_only_as_far_as_its_job(self):
        image = Image({}).archive(self.me.home / "image.tar")
        job = self.running(f"touch /new; ({FACTS}) >$TMPDIR/facts", f"--image {image} --container-remap-root --setup true")
        self.check_rights(job)
        self.assertEqual(self.inside(job, "ls /new; id -u"), "/new\n0")
        tried = self.me.run(f"hansa ssh-config {job} >~/config && SHELL=/bin/sh ssh -F ~/config {job}")
        self.assertIn("the job has no sshd", tried.stderr)

    def test_a_lost_client_hangs_up_its_command_even_behind_unread_input(self):
        job = self.running()
        with started(self.me, f"yes | hansa shell {job} 'sleep 1; echo $$; exec sleep 280'") as client:
            command = read_until(client.stdout, "\n").strip()
        wait_until(lambda: self.inside(job, f"[ -e /proc/{command} ] || echo gone"), "the command ends")

    def test_only_its_submitter_enters_a_job_and_both_sites_audit_that_without_content(self):
        job = self.running()
        self.assertIn("has no job", self.refusal(f"hansa shell {job} id", Person(self.home, "man")))
        self.assertIn("has no job", self.refusal(f"hansa shell {job} id", Person(self.away)))
        self.assertIn("has no job", self.away.hansa("shell", "-n", job, "id").stderr)
        self.assertIn("only the person who submitted", self.home.hansa("shell", "-n", job, "id").stderr)
        self.assertIn("/stream", self.refusal(f"hansa shell {job} hansa shell {job} echo secret"))
        for site in self.home, self.away:
            wait_until(lambda: "command at away closed" in self.audited(site, job), f"{site.name} audits")
            self.assertIn(f"{USER}@home", self.audited(site, job))
            self.assertNotIn("secret", self.audited(site, job))

    def test_a_forwarded_socket_serves_its_user_alone_and_passes_the_end_of_input(self):
        job = self.running("", "--port web")
        server = ("import os, socket; s = socket.socket(socket.AF_UNIX); s.bind(os.environ['HANSA_PORT_WEB_SOCKET']); "
                  "s.listen(); print('up', flush=True); c = s.accept()[0]; c.sendall(c.makefile('rb').read()[::-1])")
        read_until(self.enterContext(started(self.me, f'hansa shell {job} python3 -c "{server}"')).stdout, "up\n")
        with forwarded(self.me, job, "web") as (forward, (_, port)):
            self.assertEqual(Person(self.home, "man").run(f"busybox nc 127.0.0.1 {port}", input="abc").stdout, "")
            read_until(forward.stderr, "another user")
            self.assertEqual(self.me.shell(f"busybox nc 127.0.0.1 {port}", input="abc"), "cba")
        self.assertIn("no port named other", self.refusal(f"hansa forward {job} other"))

    def test_a_revoked_token_ends_its_streams(self):
        self.me = self.with_token("bo")
        job = self.running()
        self.addCleanup(self.home.hansa, "cancel", job)
        waiting = self.waiting_in(job)
        for token in json.loads(self.home.hansa("token", "list", "--json").stdout)["tokens"]:
            must(self.home, "token", "revoke", token["id"])
        self.assert_breaks(waiting, "your token or your membership has ended")

    def test_a_ban_ends_the_streams_of_that_site(self):
        waiting = self.waiting_in(self.running())
        must(self.away, "ban", "home")
        self.addCleanup(must, self.away, "ban", "home", "--lift")
        self.assert_breaks(waiting, "the connection to the job broke")

    def test_a_stalled_reader_holds_back_only_its_own_writer(self):
        job = self.running()
        stalled = self.enterContext(started(self.me, f"hansa shell {job} head -c 30M /dev/zero"))
        size = len(stalled.stdout.read(1))
        self.check_pipes(job)
        self.assertLess(int(self.inside(job, "grep wchar /proc/$(pgrep -x head)/io").split()[1]), 4 << 20)
        self.assertEqual((size + len(stalled.stdout.readall()), stalled.wait(DEADLINE_S)), (30 << 20, 0))

    def test_a_restart_of_either_daemon_breaks_streams_but_not_the_job(self):
        job = self.running("echo $$ >$TMPDIR/first")
        for site, stop in (self.away, self.away.kill), (self.home, self.home.stop):
            waiting = self.waiting_in(job)
            stop()
            site.start()
            self.assert_breaks(waiting, "the connection to the job broke")
        self.inside(job, "kill -0 $(cat $TMPDIR/first)")

    def test_a_policy_without_the_user_ends_streams_and_declines_jobs_that_ask(self):
        job = self.running()
        waiting = self.waiting_in(job)
        self.addCleanup(set_policy, self.away, OPEN_TO_ALL)
        for policy in "", f'{OPEN_TO_ALL}except = ["{USER}@home"]':
            set_policy(self.away, policy)
            self.assertIn("the policy of away does not let you", self.refusal(f"hansa shell {job} id"))
        self.assert_breaks(waiting, "the policy of away")
        asking = self.submit("true", "--reach")
        self.addCleanup(self.me.run, f"hansa cancel {asking}")
        wait_until(lambda: "[reach]" in self.me.shell(f"hansa why {asking}"), "the host declines")
        self.assertIn("not running", self.refusal(f"hansa shell {asking} id"))

    def test_a_job_that_asks_leaves_a_home_that_does_not_allow_it(self):
        self.addCleanup(set_policy, self.home, OPEN_TO_ALL)
        set_policy(self.home, "")
        self.assertEqual(self.inside(self.running("", "--reach --sites home,away"), "echo $HANSA_SITE"), "away")

    def test_a_greedy_user_leaves_streams_for_others(self):
        self.me, other = self.with_token("greedy"), self.me
        job, token = self.running(), self.me.environment["HANSA_TOKEN"]
        request = (f"GET /v1/jobs/{job}/stream HTTP/1.1\r\nHost: hansa\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                   f"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nAuthorization: Bearer {token}\r\n\r\n")
        for _ in range(128):
            held = self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
            held.sendall(request.encode())
            read_until(held, "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=")  # the example of RFC 6455
            held.sendall(b"\x82\x8e\0\0\0\0\x01argument=cat\0")  # the frame `open`, with a mask of zeros
            read_until(held, "\x01\x02")  # `opened`
        self.assertEqual(self.me.run(f"hansa shell {job} true").returncode, 75)
        self.me = other
        self.assertEqual(self.inside(self.running(), "echo in"), "in")


@needs_root
class WithoutASandbox(TwoSites, unittest.TestCase):
    """Guests are `nobody`, without a shell, in the machine's network. Their user has signed in over TLS."""

    @classmethod
    def configure(cls):
        cls.away.drop_keys("sandbox_guests")
        cls.pem, key = f"{cls.sites.folder}/site.pem", f"{cls.home.folder}/tls.key"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=home", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cls.pem], check=True, capture_output=True)
        cls.home.set("", f'tls_certificate = "{cls.pem}"\ntls_key = "{key}"')

    def setUp(self):
        self.me = Person(self.home, at="laptop")
        self.me.environment.update(HANSA_SOCKET="", HANSA_CA_FILE=self.pem)
        self.me.shell(f"hansa login https://127.0.0.1:{self.port} --with-token",
                      input=self.home.hansa("token", "create", "--user", "ana").stdout)


@needs_root
class UnderAnOrdinaryUser(TwoSites, unittest.TestCase):
    @classmethod
    def configure(cls):
        subprocess.run(["chown", "-R", "lp", cls.away.folder], check=True)
        cls.away.programs = shutil.copytree(cls.away.programs, f"{cls.sites.folder}/bin", symlinks=True)
        cls.away.inside = ["setpriv", "--reuid=lp", "--regid=lp", "--clear-groups"]


@needs_root
class AtTheOwnSite(TwoSites, unittest.TestCase):
    """The user has a login shell, and terminals lack the group `tty`, as in some small virtual machines."""
    HOST = "home"

    @classmethod
    def configure(cls):
        accounts = Path(cls.sites.folder) / "passwd"
        accounts.write_text(re.sub(rf"(?m)^({USER}:.*:).*$", r"\1/bin/bash", Path("/etc/passwd").read_text()))
        accounts.chmod(0o644)
        mounts = 'mount --bind "$0" /etc/passwd && mount -t devpts -o ptmxmode=666 none /dev/pts && exec "$@"'
        cls.home.inside = ["unshare", "-m", "sh", "-c", mounts, str(accounts)]


if __name__ == "__main__":
    unittest.main()
