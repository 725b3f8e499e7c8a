"""An sshd on loopback, with keys of its own, that lets in whoever started it: the login node of a test Slurm."""
import os
import signal
import socket
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
import sites  # noqa: E402

SSHD = "/usr/sbin/sshd"

# A home of its own: a cut connection kills what the machine's login profile started, whose locks would stay.
SERVER = """Port {port}
ListenAddress 127.0.0.1
HostKey {folder}/host
AuthorizedKeysFile {folder}/user.pub
StrictModes no
UsePAM no
PasswordAuthentication no
KbdInteractiveAuthentication no
PermitRootLogin prohibit-password
PidFile none
SetEnv HOME={folder}
"""
CLIENT = """Host login1
HostName 127.0.0.1
Port {port}
IdentityFile {folder}/user
IdentitiesOnly yes
UserKnownHostsFile {folder}/known_hosts
StrictHostKeyChecking yes
"""
# The file `break` holds a pattern. The next command that matches it ends as one whose connection broke, and removes the file.
SSH = """#!/bin/sh
export PATH=/usr/bin:/bin
if [ -e {folder}/break ] && echo "$*" | grep -qf {folder}/break && rm {folder}/break; then exit 255; fi
exec ssh -F {folder}/ssh_config "$@"
"""


class LoginNode:
    def __init__(self, folder):
        self.folder, self.port, self.process = Path(folder), sites.free_port_pair(), None
        self.folder.mkdir()
        for name in ("host", "user"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.folder / name], check=True)
        words = {"folder": self.folder, "port": self.port}
        (self.folder / "sshd_config").write_text(SERVER.format(**words))
        (self.folder / "ssh_config").write_text(CLIENT.format(**words))
        (self.folder / "known_hosts").write_text(f"[127.0.0.1]:{self.port} {(self.folder / 'host.pub').read_text()}")
        self.place_ssh()

    def place_ssh(self):
        """The real ssh, which knows this host: for a PATH, since ssh heeds no variable that names a configuration."""
        ssh = self.folder / "bin" / "ssh"
        ssh.parent.mkdir()
        ssh.write_text(SSH.format(folder=self.folder))
        ssh.chmod(0o755)

    def start(self):
        if os.geteuid() == 0:
            os.makedirs("/run/sshd", 0o755, exist_ok=True)  # where a server of root's puts what is not yet let in
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen([SSHD, "-D", "-e", "-f", self.folder / "sshd_config"], stderr=log)
        sites.wait_until(self.listens, "sshd listens")

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def connections(self):
        """The processes of those that are logged in, and the commands that they run."""
        found, parents = [], [self.process.pid]
        while parents:
            children = Path(f"/proc/{parents[0]}/task/{parents[0]}/children")
            new = [int(pid) for pid in children.read_text().split()] if children.exists() else []
            found, parents = found + new, parents[1:] + new
        return found

    def signal_connections(self, number):
        for pid in self.connections():
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass  # it has logged out

    def cut(self):
        """Every connection breaks, and no new one is taken."""
        if self.process is None:
            return
        self.process.send_signal(signal.SIGSTOP)  # lets nobody in while it is looked through
        self.signal_connections(signal.SIGKILL)
        self.process.kill()
        self.process.wait()
        self.process = None
