"""The archive HANSA_ARCHIVE for arm64 in an emulated Debian 11, with a site of this machine as its peer.

Needs root. qemu-user would not do: it refuses the wrapper's subreaper.
"""
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from roots import FOLDER, README, debian_root, unpack, write
from sites import Federation, Site, wait_until

ARCHIVE = Path(os.environ["HANSA_ARCHIVE"]).resolve()
SYSTEM = "linux-image-cloud-arm64 systemd busybox base-files bash dash coreutils sed grep util-linux passwd".split()
NETWORK = 'ip link set lo up; ip tuntap add arm mode tap; ip addr add 192.0.2.1/24 dev arm; ip link set arm up; exec "$@"'
INIT = """#!/bin/sh
busybox modprobe -a virtio_mmio virtio_net
busybox ip address add 192.0.2.2/24 dev eth0
busybox ip link set eth0 up
# Jobs can't pivot away from the kernel's first root, but from a mount on top of it.
busybox mount -o bind / /root && cd /root && busybox mount -o move . /
exec busybox chroot . /lib/systemd/systemd --unit=test.service --show-status=no
"""
UNIT = """[Service]
ExecStart=/bin/bash -ex /srv/test
ExecStopPost=/bin/sh -c 'journalctl --no-pager --unit hansad; echo THE END'
WorkingDirectory=/srv
StandardOutput=tty
"""
SERVICE = """
kill $(jobs -p); wait
unset HANSA_SOCKET
'/{folder}/install' --system
hansa init --system --site kunpeng --listen tcp://192.0.2.2:7700
systemctl start hansad
systemctl reload hansad
hansa join '{invitation}'
until hansa site check x86; do sleep 1; done
hansa logs -f $(hansa submit --parsable --time 5m --sites x86 --wrap 'echo the peer is $(uname -m)')
"""


def sh(script, *words, **options):
    return subprocess.check_output(["sh", "-ec", script, "sh", *words], text=True, **options)


class Arm64(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = self.folder / "root"
        unpack(ARCHIVE, self.root)

    def start_peer(self):
        """In a network of its own, which the emulated machine joins."""
        federation = Federation()
        self.addCleanup(federation.close)
        peer = federation.sites["x86"] = Site(federation.folder, "x86", [], address="192.0.2.1",
                                              inside=["unshare", "--net", "sh", "-ec", NETWORK, "sh"])
        peer.start().hansa("federation", "create", "town", check=True)
        return peer

    def make_ramdisk(self, system, script):
        sh('cp -a "$1/." .; rm -r usr/share; mv boot/vmlinuz-* ../kernel; busybox depmod -b . $(ls lib/modules)',
           system, cwd=self.root)
        files = {"init": INIT, "srv/test": script, "etc/systemd/system/test.service": UNIT, "etc/machine-id": "1" * 32,
                 "etc/passwd": "root:x:0:0::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n", "etc/group": "root:x:0:\n"}
        for name, text in files.items():
            write(self.root / name, text)
        sh("find . | busybox cpio -o -H newc >../ramdisk", cwd=self.root)

    def boot(self, peer, script):
        """What the script prints. The machine runs on."""
        self.make_ramdisk(debian_root("--unpack", "arm64", "bullseye", *SYSTEM), script)
        console = self.folder / "console"
        console.touch()
        machine = self.enterContext(subprocess.Popen(
            f"nsenter --net --target {peer.process.pid} "
            "qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 4096 -nodefaults -display none -no-reboot "
            "-netdev tap,id=lan,ifname=arm,script=no,downscript=no -device virtio-net-device,netdev=lan "
            "-serial file:console -kernel kernel -initrd ramdisk -append".split() + ["quiet panic=-1"], cwd=self.folder))
        self.addCleanup(machine.kill)
        try:
            wait_until(lambda: b"THE END" in console.read_bytes() or machine.poll() is not None, "the script ends", 1200)
        finally:
            print(printed := console.read_text(errors="replace"))
        return printed

    def test_the_readme_runs_and_the_service_trades_jobs_with_this_machine(self):
        peer = self.start_peer()
        invitation = peer.hansa("invite", "--quiet", check=True).stdout.strip()
        printed = self.boot(peer, README + SERVICE.format(folder=FOLDER, invitation=invitation))
        for line in "I run at huqiu", "taihu-1 is COMPLETED at huqiu", f"the peer is {os.uname().machine}":
            self.assertTrue(line in printed, line)

        data = bytes(range(251)) * 9000
        (self.folder / "sent").write_bytes(data)
        job = peer.submit("--sites", "kunpeng", "--arch", "aarch64", "--input", "sent", "--output", "back",
                          "--wrap", "{ uname -m; id -un; cat sent; } >back", cwd=self.folder)
        self.assertEqual(peer.hansa("wait", job).returncode, 0, peer.job(job))
        peer.hansa("fetch", job, self.folder / "results", check=True)
        self.assertTrue((self.folder / "results/back").read_bytes() == b"aarch64\nhansa-guest\n" + data)

    def test_each_program_and_library_is_laid_out_for_pages_of_64_kib(self):
        headers = sh("find lib/hansa -name public -prune -o -type f -exec readelf --wide --segments {} +", cwd=self.root / FOLDER)
        self.assertEqual(set(re.findall(r"(?m)^ +LOAD .* (\w+)$", headers)), {"0x10000"})

    def test_the_debian_packages_name_all_that_their_programs_need(self):
        packages = sorted(ARCHIVE.parent.glob(f"*_{ARCHIVE.name.split('-')[1]}_arm64.deb"))
        depends = sh('for file; do dpkg-deb -x "$file" debian; dpkg-deb -f "$file" Depends; done', *packages, cwd=self.folder)
        system = debian_root("--unpack", "arm64", "bookworm", *sorted(set(re.findall(r"\bz?lib[^\s,]+", depends))))
        for program in "hansad", "hansa-init", "hansa-oidc", "hansa-simulate", "hansa-tls", "hansa-top":
            loaded = sh('qemu-aarch64 -L "$1" -E LD_TRACE_LOADED_OBJECTS=1 "debian/usr/lib/hansa/$2"', system, program,
                        cwd=self.folder)
            self.assertIn("libc.so.6", loaded)
            self.assertNotIn("not found", loaded)


if __name__ == "__main__":
    unittest.main(verbosity=2)
