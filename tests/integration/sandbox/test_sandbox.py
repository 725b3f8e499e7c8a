"""At a site as `hansa init` makes it, a guest has only what it is given. Each act first succeeds outside a job."""
import os
import pty
import socket
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
import own_machine
from outside import MIRROR, PORT, PRIVATE, PUBLIC, connect_outside
from own_machine import ADDRESS, AS_ADA, HOME, UID, connect, serve
from person import Person
from sites import wait_until
from test_isolation import Host

FIRST_ID = 1_234_000


def equip_machine():
    """A /dev with four cards, and folders that anybody can write to: /mnt, and a mount within /usr."""
    subprocess.run(["sh", "-ec", """
        mkdir /run/dev; mount -t tmpfs -o mode=755 none /run/dev; cd /run/dev
        for name in null zero full random urandom tty ptmx fd stdin stdout stderr net; do cp -a /dev/$name .; done
        for name in nvidia0 nvidia1 nvidia2 nvidia3 nvidiactl other; do cp -a null $name; done
        mkdir shm pts; mount -t tmpfs none shm; mount -t devpts none pts
        mount -n --move /run/dev /dev
        mount -t tmpfs none /mnt; mount -t tmpfs none /usr/src
        """], check=True)


class Sandboxed:
    has_sandbox = True

    def allow(self, policy):
        self.addCleanup(self.set_policy, "")
        self.set_policy(policy)

    def test_a_guest_has_the_system_read_only_and_what_is_declared(self):
        acts = {"system": "ls /usr/src /etc/passwd", "data": f"ls {self.folder}/data", "declared": f"touch {self.sites.witness}/a",
                "tmp": "rm $(mktemp -p /tmp) $(mktemp -p /var/tmp) $(mktemp -p /dev/shm)", "write": "mktemp -p /usr/src",
                "scratch": f"ls {self.file_in('/mnt')}", "home": f"ls {self.file_in(HOME)}", "var": "ls /var/log",
                "run": "ls /run/passwd", "socket": connect(serve(self, Path("/run/service"))), "device": "ls /dev/other"}
        self.assertEqual(self.possible(acts), ["system", "data", "declared", "tmp"])
        self.assertEqual(self.possible(acts, origin=self.host), list(acts))

    def test_a_guest_has_names_terminals_and_its_origin(self):
        for end in pty.openpty():
            self.addCleanup(os.close, end)
        said = self.output("set -e; id -un; id -un 0; getent hosts $(uname -n) > /dev/null; ls /dev/pts; "
                           "script -qc tty /dev/null; srun hansa queue > /dev/null; echo end >> /dev/stdout")
        self.assertEqual(said.split(), [self.user, "root", "ptmx", "/dev/pts/0", "end"])

    def test_a_guest_dials_out_but_reaches_private_addresses_and_its_host_only_by_policy(self):
        port = serve(self, ("0.0.0.0", 0))[1]
        acts = {"public": connect((PUBLIC, PORT)), "dns": "getent ahostsv4 mirror.test", "mirror": connect((MIRROR, PORT)),
                "private": connect((PRIVATE, PORT)), "host": connect((ADDRESS, port)), "uplink": connect(("203.0.113.1", port)),
                "loopback": " || ".join(connect((address, port)) for address in ("127.0.0.1", "10.0.2.2", "10.0.2.3"))}
        self.assertEqual(self.possible(acts), ["public", "dns"])
        self.allow(f'[network]\nallow = ["10.7.0.0/16", "{ADDRESS}", "203.0.113.0/24"]\n')
        self.assertEqual(self.possible(acts), ["public", "dns", "mirror", "host"])

    def test_a_guest_sends_no_multicast_to_its_host(self):
        server = self.enterContext(socket.socket(type=socket.SOCK_DGRAM))
        server.bind(("", 0))
        send = (f"from socket import *; a = create_connection(('{PUBLIC}', {PORT})).getsockname()[0]; s = socket(type=SOCK_DGRAM); "
                f"s.bind((a, 0)); s.sendto(b'x', ('224.0.0.1', {server.getsockname()[1]}))")
        self.assertEqual(self.possible({"send": f'python3 -ISc "{send}"'}), [])

    def test_policy_lifts_the_filter_but_opens_neither_keyrings_nor_routes(self):
        acts = {"threads": "python3 -ISc 'import threading; threading.Thread().start()'", "32": "setarch linux32 true",
                "layout": "setarch -R true", "container": "unshare -Urmpf --mount-proc true", "keyring": "keyctl show @u"}
        self.assertEqual(self.possible(acts), ["threads", "32"])
        self.allow('[sandbox]\nunfiltered = ["*@home"]\n')
        self.assertEqual(self.possible(acts), ["threads", "32", "layout", "container"])
        routes = self.output("ip route flush type prohibit; unshare -Ur ip route flush type prohibit; ip route")
        self.assertIn("prohibit 169.254.0.0/16", routes)


class UnderRoot(Sandboxed, Host):
    user = "hansa-guest"

    @classmethod
    def configure(cls):
        cls.host.set("backend", f"guest_ids_from = {FIRST_ID}\nguest_ids = 2")
        with open(cls.host.config, "a", encoding="utf-8") as file:
            file.write('\n[[pool]]\nname = "a100"\nmodel = "a100"\nnodes = 1\naccelerators = 4\ncpus = 4\nmemory_gb = 4\n')

    def start(self, user, script, *options):
        mark = f"{self.id()}-{user}"
        job = Person(self.home, user).shell(f"hansa submit --parsable --sites host --time 5m {' '.join(options)} "
                                            f"--wrap '{script}; {self.sites.until_released(mark)}'")
        self.addCleanup(self.home.hansa, "wait", job)
        self.addCleanup(self.sites.release, mark)
        return job

    def first_line(self, job):
        return wait_until(lambda: self.home.hansa("logs", job).stdout, "the guest prints").strip()

    def test_no_two_users_have_one_uid_also_after_a_restart(self):
        ids = [int(self.first_line(self.start(user, "id -u"))) for user in ("daemon", "bin")]
        self.assertEqual(sorted(ids), [FIRST_ID, FIRST_ID + 1])
        self.host.kill()
        self.host.start().sees(self.home)
        third = self.start("sys", "id -u")
        self.assertEqual(int(self.first_line(self.start("daemon", "id -u"))), ids[0])
        self.assertEqual(self.home.hansa("logs", third).stdout, "")
        self.sites.release(f"{self.id()}-bin")
        self.assertEqual(int(self.first_line(third)), ids[1])

    def test_a_guest_that_policy_maps_has_that_account(self):
        self.allow('[accounts]\n"*@home" = "ada"\n')
        self.assertEqual(self.output("id -u; ! test -e /mnt"), f"{UID}\n")

    def test_a_guest_has_only_its_cards_and_counts_them_from_zero(self):
        said = [self.first_line(self.start("daemon", "cd /dev; echo nvidia* $CUDA_VISIBLE_DEVICES", *options))
                for options in ([], ["--gpus", "1"], ["--gpus", "2"])]
        self.assertEqual(said, ["nvidia*", "nvidia0 nvidiactl 0", "nvidia2 nvidia3 nvidiactl 0,1"])


class UnderAnOrdinaryUser(Sandboxed, Host):
    user = "ada"

    @classmethod
    def configure(cls):
        subprocess.run(["chown", "-R", str(UID), cls.folder], check=True)
        cls.host.inside = AS_ADA

    def test_without_the_helper_a_guest_has_no_network_and_its_log_says_so(self):
        self.addCleanup(os.chmod, "/dev/net/tun", 0o666)
        os.chmod("/dev/net/tun", 0o600)
        self.assertIn("this job has no network", self.output("! " + connect((PUBLIC, PORT))))


if __name__ == "__main__":
    own_machine.enter()
    outside = connect_outside()
    equip_machine()
    unittest.main()
