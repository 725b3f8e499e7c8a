"""A proxy between a command and its site takes more output with it than the host keeps."""
import contextlib
import os
import re
import select
import socket
import socketserver
import subprocess
import threading
import unittest
from pathlib import Path

from fixtures import DEADLINE_S, PROGRAMS, Federation, wait_until

CPU = "name=cpu,nodes=1,cpus=4,memory_gb=8"
MIB = 1 << 20


class LosingProxy(socketserver.BaseRequestHandler):
    """The first connection that carries a MiB loses the next 30, and then breaks."""

    def handle(self):
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as site:
            site.connect(self.server.target)
            carried = 0
            while data := (source := select.select([self.request, site], [], [])[0][0]).recv(65536):
                carried += len(data)
                if source is not site or carried < MIB or self.server.has_lost:
                    (self.request if source is site else site).sendall(data)
                elif carried > 31 * MIB:
                    self.server.has_lost = True
                    return


class LostOutput(unittest.TestCase):
    def test_the_command_says_once_how_much_is_lost_and_does_not_end_as_a_success(self):
        sites = self.enterContext(Federation(home=CPU, away=CPU)).start()
        out, said, project, address = (Path(sites.folder, name) for name in ("out", "said", "project", "proxy"))
        project.mkdir()
        proxy = self.enterContext(socketserver.ThreadingUnixStreamServer(str(address), LosingProxy))
        proxy.target, proxy.has_lost, proxy.daemon_threads = f"{sites.home.folder}/hansa.sock", False, True
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)
        script = sites.witnessed("a", f"head -c 40M /dev/zero; echo all; {sites.until_released('a')}")
        with out.open("wb") as stdout, said.open("wb") as stderr:
            client = subprocess.Popen([f"{PROGRAMS}/hansa-srun", "-M", "away", "-t", "9", "sh", "-c", script], cwd=project,
                                      env=dict(os.environ, HANSA_SOCKET=str(address)),
                                      stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr)
        self.addCleanup(client.kill)
        wait_until(lambda: "were lost" in said.read_text() and out.read_bytes().endswith(b"all\n"), "the output goes on")
        sites.home.stop()
        sites.home.start()
        wait_until(lambda: said.read_text().count("attached to job") > 1, "the command is back again")
        sites.release("a")
        self.assertEqual((client.wait(DEADLINE_S), sites.starts_of("a")), (255, 1))
        lost, = re.findall(r"about (\d+) bytes", said.read_text())
        self.assertAlmostEqual(int(lost) + out.stat().st_size, 40 * MIB, delta=MIB)


if __name__ == "__main__":
    unittest.main()
