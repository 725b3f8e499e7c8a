"""What a user does inside a running job, for any host. A test class gives `me` and `submit(script, options)`."""
import contextlib
import fcntl
import os
import pty
import re
import select
import shlex
import socket
import struct
import subprocess
import termios
from pathlib import Path

from images import Image
from linked_sites import end_group
from person import IS_ROOT
from sites import DEADLINE_S, wait_until

OPEN_TO_ALL = '[reach]\nusers = ["*"]\n'
# The same in a job and in a shell of it.
FACTS = ("id; pwd; umask; ulimit -n; echo $HANSA_JOB_ID $HOME $TMPDIR $PATH $CUDA_VISIBLE_DEVICES; ls /dev /; "
         "cat /proc/self/cgroup; grep -E '^(Cap[PE]|NoNewPrivs|Seccomp|Cpus_allowed:)' /proc/self/status; "
         "for each in pid net ipc mnt user; do readlink /proc/self/ns/$each; done")


def image_with_openssh():
    """With this machine's server and rsync."""
    programs = ["/usr/sbin/sshd", "/usr/bin/ssh-keygen", "/usr/bin/rsync", "/usr/lib/openssh/sftp-server",
                *Path("/usr/lib/openssh").glob("sshd-*")]
    files = set(re.findall(r"/[^\s:]+", subprocess.check_output(["ldd", *programs], text=True)))
    return Image({path[1:]: Path(path).read_bytes() for path in sorted(files)}, env={"PATH": "/usr/bin:/bin"})


@contextlib.contextmanager
def started(person, line, **streams):
    become = {"user": person.account.pw_uid, "group": person.account.pw_gid, "extra_groups": []} if IS_ROOT else {}
    streams = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE) | streams
    with subprocess.Popen(["bash", "-c", line], env=person.environment, cwd=person.folder, bufsize=0,
                          start_new_session=True, **become, **streams) as process:
        try:
            yield process
        finally:
            if process.returncode is None:
                end_group(process)


def read_until(source, wanted):
    seen = b""
    while wanted.encode() not in seen:
        piece = None
        with contextlib.suppress(OSError):
            piece = select.select([source], [], [], DEADLINE_S)[0] and os.read(source.fileno(), 65536)
        assert piece, f"no {wanted!r} in {seen!r}"
        seen += piece
    return seen.decode(errors="replace")


def resize(terminal, rows, columns):
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", rows, columns, 0, 0))


@contextlib.contextmanager
def at_terminal(person, line):
    outer, inner = pty.openpty()
    with open(outer, "r+b", buffering=0) as terminal:
        resize(terminal, 31, 101)
        with started(person, line, stdin=inner, stdout=inner, stderr=inner,
                     preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0)) as process:
            os.close(inner)
            yield process, terminal


@contextlib.contextmanager
def forwarded(person, job, port):
    """The command, and the address at which it listens."""
    with started(person, f"hansa forward {job} 0:{port}") as process:
        yield process, ("127.0.0.1", int(read_until(process.stdout, "\n").strip("/\n").rpartition(":")[2]))


def answer_of(address, question=b""):
    """All of it, or None after a reset."""
    with contextlib.suppress(ConnectionError), socket.create_connection(address, DEADLINE_S) as connection:
        connection.sendall(question)
        with connection.makefile("rb") as answer:
            return answer.read()
    return None


class Entering:
    def name_at_host(self, job):
        return job

    def running(self, body="", options=""):
        job = self.submit(f"{body}\necho ready; sleep 290", options)
        self.addCleanup(self.me.run, f"hansa cancel {job}; hansa wait {job}")
        wait_until(lambda: "ready" in self.me.run(f"hansa logs {job}").stdout, f"{job} runs")
        return job

    def inside(self, job, line):
        return self.me.shell(f"hansa shell {job} {shlex.quote(line)}")

    def waiting_in(self, job, person=None):
        process = self.enterContext(started(person or self.me, f"hansa shell {job} 'echo in; cat'"))
        read_until(process.stdout, "in")
        return process

    def assert_breaks(self, process, words):
        self.assertEqual(process.wait(DEADLINE_S), 255)
        self.assertRegex(process.stderr.read().decode(), words)

    def check_rights(self, job):
        """Of a job that wrote its FACTS to $TMPDIR/facts."""
        self.maxDiff = None
        self.assertEqual(self.inside(job, FACTS), self.inside(job, "cat $TMPDIR/facts"))

    def check_pipes(self, job):
        done = self.me.run(f"head -c 5M /dev/urandom >~/in; hansa shell {job} sh -c 'cat; echo late >&2; exit 7' <~/in >~/out; "
                           f"echo $?; cmp ~/in ~/out; yes | hansa shell {job} 'head -1; exit 3'; echo $?")
        self.assertEqual((done.stdout.split(), done.stderr), (["7", "y", "3"], "late\n"))

    def check_terminal(self, line):
        with at_terminal(self.me, line) as (process, terminal):
            terminal.write(b"PS1=at$((1+1)); stty size\n")
            read_until(terminal, "31 101")
            terminal.write(b"sh -c 'echo $((5*5))-on; until stty size | grep 40; do sleep 0.1; done >/dev/null; "
                           b"while read line; do echo PO$line; done'\n")
            read_until(terminal, "25-on")
            resize(terminal, 40, 120)
            terminal.write(b"NG\n")
            read_until(terminal, "PONG")
            terminal.write(b"\x03")
            read_until(terminal, "at2")
            terminal.write(b"exit $?\n")
            self.assertEqual(process.wait(DEADLINE_S), 130)
            self.assertTrue(termios.tcgetattr(terminal)[3] & termios.ECHO, "the terminal is as it was")

    def check_ssh(self, job):
        self.me.environment["SHELL"] = "/bin/sh"
        self.me.shell("hansa ssh-config >~/config; mkdir -p ~/tree/deep; head -c 2M /dev/urandom >~/'tree/deep/a b'")
        self.me.shell("printf 'Host *\\nProxyCommand false\\n' >>~/config")  # no name is looked up
        ssh = f"ssh -F {self.me.home}/config"
        self.assertEqual(self.me.shell(f"HANSA_SOCKET= {ssh} {job} 'echo $HANSA_JOB_ID $PWD'"),
                         f"{self.name_at_host(job)} {self.inside(job, 'pwd')}")
        self.me.shell(f"rsync -a -e '{ssh}' ~/tree {job}: && scp -rF ~/config {job}:tree ~/back && diff -r ~/tree ~/back")
        self.check_terminal(f"{ssh} {job}")

    def test_a_user_enters_a_job_with_its_rights_and_is_cut_off_at_its_end(self):
        job = self.running(f"({FACTS}) >$TMPDIR/facts; echo page >$TMPDIR/index.html\n"
                           "busybox httpd -p 127.0.0.1:$HANSA_PORT_WEB -h $TMPDIR", "--port web")
        self.check_rights(job)
        self.check_pipes(job)
        self.check_terminal(f"hansa shell {job}")
        waiting = self.waiting_in(job)
        with forwarded(self.me, job, "web") as (forward, address):
            self.assertTrue(answer_of(address, b"GET / HTTP/1.0\r\n\r\n").endswith(b"\r\npage\n"))
            self.me.shell(f"hansa cancel {job}")
            self.assertNotEqual(waiting.wait(DEADLINE_S), 0)
            self.assertEqual(forward.wait(DEADLINE_S), 1)
