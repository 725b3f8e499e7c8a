"""A machine of a test's own: its network, /run, /dev/shm and list of accounts exist only in its namespaces."""
import os
import socket
import stat
import subprocess
import sys
from pathlib import Path

from homes import may_mount

UID = 61234  # of the account ada
HOME = Path("/run/home/ada")
RUNTIME = Path(f"/run/user/{UID}")
ADDRESS = "192.0.2.1"  # its address that is not of the loopback
AS_ADA = ["setpriv", f"--reuid={UID}", f"--regid={UID}", "--clear-groups"]


def enter():
    """Starts this program again in there. Exits with 77 where that is not allowed."""
    unshare = ["unshare", "--mount", "--net", "--ipc"]
    if os.environ.pop("HANSA_OWN_MACHINE", "") != str(os.getpid()):
        if subprocess.run([*unshare, "true"], check=False).returncode != 0:
            print("skipped: needs root, to make a machine of its own from namespaces")
            sys.exit(77)
        os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], dict(os.environ, HANSA_OWN_MACHINE=str(os.getpid())))
    subprocess.run(["sh", "-ec", f"""
        for folder in /run /dev/net; do mount -t tmpfs -o mode=755 none $folder; done
        mount -t tmpfs none /dev/shm
        ip link set lo up; ip address add {ADDRESS}/32 dev lo
        install -d -m 700 -o {UID} {HOME} {RUNTIME}
        (cat /etc/passwd; echo ada:x:{UID}:{UID}::{HOME}:/bin/sh) > /run/passwd; mount --bind /run/passwd /etc/passwd
        """], check=True, umask=0o022)
    os.mknod("/dev/net/tun", stat.S_IFCHR, os.makedev(10, 200))
    os.chmod("/dev/net/tun", 0o666)  # as udev has it


def open_fuse_to_all():
    """Starts this program again with a /dev/fuse of its own that every account may open, as udev has it."""
    if not os.path.exists("/dev/fuse") or os.stat("/dev/fuse").st_mode & stat.S_IWOTH or not may_mount():
        return
    own_device = """mount -nt tmpfs none /mnt; mknod -m 666 /mnt/fuse c 10 229; mount -n --bind /mnt/fuse /dev/fuse; umount -n /mnt
        exec "$@" """
    os.execvp("unshare", ["unshare", "--mount", "sh", "-ec", own_device, "sh", sys.executable, *sys.argv])


def serve(test, address):
    """A socket of ada's that listens while the test runs: at a path, an abstract name, or a host and port."""
    server = test.enterContext(socket.socket(socket.AF_INET if isinstance(address, tuple) else socket.AF_UNIX))
    if isinstance(address, Path):
        address.parent.mkdir(parents=True, exist_ok=True)
        server.bind(str(address))
        test.addCleanup(address.unlink)
        os.chown(address, UID, UID)
    else:
        server.bind(address)
    server.listen()
    return server.getsockname()


def connect(address):
    """A line of bash that succeeds if it can."""
    if isinstance(address, tuple):
        return f"timeout 10 bash -c ': < /dev/tcp/{address[0]}/{address[1]}'"
    return f'python3 -ISc "import _socket; _socket.socket(_socket.AF_UNIX).connect({address!r})"'


def delegate_cgroup():
    """A new group of ada's below that of this process, the type and options to mount it, and a harmless setting in it."""
    groups = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text(encoding="utf-8").splitlines())
    is_v1 = "memory" in groups
    group = Path("/sys/fs/cgroup" + ("/memory" + groups["memory"] if is_v1 else groups[""])) / f"hansa-test-{os.getpid()}"
    group.mkdir()
    subprocess.run(["chown", "-R", str(UID), group], check=True)
    return (group, "cgroup -o memory", "memory.limit_in_bytes") if is_v1 else (group, "cgroup2", "cgroup.max.depth")
