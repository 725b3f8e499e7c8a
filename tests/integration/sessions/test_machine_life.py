"""What a machine's user meets in the first hour: terminals, packages, a disk, a broken Jupyter, and files."""
import io
import random
import re
import socket
import subprocess
import tarfile
import unittest
from pathlib import Path

from fixtures import DEADLINE_S, refusal, wait_until
from images import Image
from machine_sites import MachineSites

JUPYTER = """#!/bin/sh
[ ! -e ~/broken ] || { echo "ImportError: cannot import name 'soft_unicode'"; exit 1; }
exec ~/listen
"""


class Terminal:
    """The page's terminal, on a bare WebSocket."""

    def __init__(self, port, token, job, *words):
        self.rest = b""
        self.link = socket.create_connection(("127.0.0.1", port), DEADLINE_S)
        self.link.sendall(f"GET /v1/jobs/{job}/stream HTTP/1.1\r\nHost: hansa\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                          f"Sec-WebSocket-Key: a2V5\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
        self.shows("\r\n\r\n")
        self.send(1, "".join(f"{word}\0" for word in ("terminal=24x80", "stays=one", *words)))

    def send(self, kind, text):
        self.link.sendall(bytes([0x82, 0x81 + len(text), 0, 0, 0, 0, kind]) + text.encode())  # with a mask of zeros

    def shows(self, text):
        """All that has come since the last call, up to the end of `text`."""
        seen, at = bytearray(self.rest), 0
        while (found := seen.find(text.encode(), at)) < 0:
            at = max(0, len(seen) - len(text))
            piece = self.link.recv(65_536)
            assert piece, (text, seen[-300:])
            seen += piece
        self.rest = seen[found + len(text):]
        return seen[:found + len(text)]

    def type(self, line, answer):
        self.send(3, line + "\n")
        self.shows(answer)


class MachineLife(MachineSites):
    @classmethod
    def make_image(cls, path):
        files = {"etc/passwd": "root:x:0:0::/root:/bin/sh\n", "etc/group": "root:x:0:\n", "etc/apt/apt.conf.d/other": ""}
        return Image(files).archive(path)

    def terminal(self, person, job, *words):
        opened = Terminal(self.port, person.token, job, *words)
        self.addCleanup(opened.link.close)
        return opened

    def logged(self, person, job, text):
        wait_until(lambda: text in person.hansa("logs", job).stdout, f"the log says: {text}")

    def test_a_terminal_goes_on_without_a_reader_and_belongs_to_the_latest_tab(self):
        ana = self.customer("Silk")
        job = self.started(ana, "create", "dev")
        asleep = self.terminal(ana, job)
        asleep.type("mark=$((6 * 7)); echo go-$mark; head -c 40000000 /dev/zero | tr '\\0' x; echo end-$mark | tee ended", "go-42")
        wait_until(lambda: ana.hansa("shell", "-n", job, "test -e ended").returncode == 0, "the command is not held up")
        reloaded = self.terminal(ana, job)
        self.assertLess(len(reloaded.shows("end-42")), 2 << 20)
        other = self.terminal(ana, job)
        reloaded.shows("stream_taken")
        other.type("echo same-$mark; exit", "same-42")
        other.shows("\x08\0")  # its exit code
        self.terminal(ana, job, "resume=0").shows("stream_command_gone")
        self.terminal(ana, job).type("echo new-$mark-", "new--")

    def test_its_user_is_root_in_the_image_and_a_failed_setup_line_does_not_end_it(self):
        ana = self.customer("Tea")
        setup = "echo started >>~/starts; cp /etc/passwd /etc/new; echo guest:x:100:101::/: >>/etc/new; mv /etc/new /etc/passwd; exit 3"
        job = self.started(ana, "create", "dev", "--setup", setup)
        self.logged(ana, job, "the setup line failed: exit code 3")
        look = "chown guest:101 /etc/apt && id -u; grep -c . /etc/passwd; cat /etc/apt/apt.conf.d/*"
        self.assertEqual(self.inside(ana, job, look).split("\n"), ["0", "2", 'APT::Sandbox::User "root";'])
        again = self.started(ana, "start", "dev", "--restart")
        self.logged(ana, again, "the setup line failed")
        self.assertEqual(self.inside(ana, again, "cat ~/starts"), "started\nstarted")

    def test_a_job_from_it_runs_its_setup_line_as_root(self):
        ana = self.customer("Reed")
        job = self.started(ana, "create", "dev", "--setup", "id -u >/etc/installed")
        child = self.inside(ana, job, "sbatch --parsable --time 5 --wrap 'cat /etc/installed'").split(";")[0]
        ana.hansa("wait", child)
        self.assertEqual(ana.hansa("logs", child).stdout, "0\n")

    def test_a_new_machine_of_the_command_is_that_of_the_form(self):
        ana = self.customer("Rice")
        for name, words, cores in (("plain", (), "2"), ("cards", ("--gpu", "nvidia-a100", "--gpus", "3"), "6")):
            self.started(ana, "create", name, *words)
            options = self.machine(ana, name)["options"]
            self.assertEqual((options["cpus"], options["image"]), (cores, "listed:python"))

    def test_it_gets_the_disk_that_it_asks_for_and_shows_how_full_that_is(self):
        ana = self.customer("Jade")
        job = self.started(ana, "create", "dev", "--disk", "100M", "--idle", "1m")
        self.inside(ana, job, "head -c 30000000 /dev/urandom >data")
        wait_until(lambda: ana.json(f"/v1/jobs/{job}/use").get("disk_bytes", 0) > 28e6, "its use is shown")
        self.assertAlmostEqual(ana.json(f"/v1/jobs/{job}/use")["disk_limit_bytes"] >> 20, 110, delta=20)
        huge = ana.json("/v1/machines/huge/start", {"options": {"disk": "900T"}})["job"]["id"]
        self.addCleanup(ana.hansa, "machine", "stop", "huge")
        self.when(ana, "stopped", "huge")
        self.assertIn("it asks for 921600 GiB of disk space", ana.hansa("job", huge).stdout)
        self.assertIn("--disk", ana.hansa("machine", "create", "typo", "--disk", "large").stderr)

    def test_a_program_that_is_killed_for_memory_is_told_and_the_machine_goes_on(self):
        if not re.search("memory beyond their share +yes", self.sites.kunshan.hansa("status").stdout):
            self.skipTest("needs cgroups")
        ana = self.customer("Plum")
        job = self.started(ana, "create", "dev", "--mem", "64M", "--sites", "kunshan")
        ana.hansa("shell", "-n", job, "head -c 2000000000 /dev/zero | tail")
        self.logged(ana, job, "this session ran out of memory")
        self.assertEqual(self.inside(ana, job, "echo on"), "on")

    def test_a_broken_jupyter_is_told_with_its_last_words_and_so_is_its_repair(self):
        ana = self.customer("Lotus")
        job = self.started(ana, "create", "dev", "--image", "none")
        listen = '#!/usr/bin/python3\nimport os, socket, time\ns = socket.socket(socket.AF_UNIX)\ns.bind(os.environ["HANSA_PORT_LAB_SOCKET"])\ntime.sleep(600)'
        self.inside(ana, job, f"mkdir -p .local/bin; touch broken; cat >listen <<'END'\n{listen}\nEND\n"
                              f"cat >new <<'END'\n{JUPYTER}END\nchmod +x new listen; mv new .local/bin/jupyter-lab")
        self.logged(ana, job, "hansa: Jupyter has failed: ImportError: cannot import name 'soft_unicode' [20")
        self.inside(ana, job, "rm broken; touch $TMPDIR/jupyter-wanted")
        self.logged(ana, job, "hansa: Jupyter works again")

    def test_a_folder_is_downloaded_in_pieces_and_shared_as_a_data_set(self):
        ana = self.customer("Moss")
        job = self.started(ana, "create", "dev")
        self.inside(ana, job, "mkdir -p data/图 data-old; echo secret | tee a data-old/b z; cd data; echo small >图/x; ln -s 图/x link;"
                              f"head -c {random.Random(107).randrange(9 << 20, 12 << 20)} /dev/urandom >large")
        self.assertEqual(ana.ask("/v1/workspaces/dev/save", {}).status, 204)
        archive = b""
        while piece := ana.ask(f"/v1/workspaces/dev/archive?folder=data&offset={len(archive)}").body:
            archive += piece
        with tarfile.open(fileobj=io.BytesIO(archive)) as files:
            self.assertEqual(sorted(files.getnames()), ["large", "link", "图", "图/x"])
            files.extractall(Path(self.sites.folder, "downloaded"))
        sums = "md5sum large link"
        self.assertEqual(subprocess.check_output(sums.split(), cwd=f"{self.sites.folder}/downloaded", text=True).strip(), self.inside(ana, job, f"cd data; {sums}"))
        ana.json("/v1/datasets/mine/folder?workspace=dev&folder=data", {})
        ben = ana.invite("Ben")
        his = self.started(ben, "create", "dev", "--dataset", "mine")
        self.assertEqual(self.inside(ben, his, f"cd /hansa-data/mine; {sums}; ! grep -r secret ."), self.inside(ana, job, f"cd data; {sums}"))
        self.assertEqual(refusal(ana.ask("/v1/workspaces/dev/archive?folder=absent")), (404, "dataset_file_not_found"))
        self.assertEqual(refusal(ana.ask("/v1/datasets/none/folder?workspace=dev&folder=a", {})), (404, "dataset_file_not_found"))


if __name__ == "__main__":
    unittest.main()
