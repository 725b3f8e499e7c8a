"""Jobs are apart from each other, from their host and from their account. Each act first succeeds outside a job."""
import json
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
import own_machine
from own_machine import ADDRESS, AS_ADA, HOME, RUNTIME, UID, connect, serve
from sites import PROGRAMS, Federation, Site, wait_until

POOL = "name=cpu,nodes=1,cpus=8,memory_gb=8"
WITHOUT_NAMESPACES = Path(PROGRAMS).parent / "tests/without_namespaces"


class Host(unittest.TestCase):
    """All jobs of the site `host` run as ada. Its folder and its programs lie in her home."""
    has_sandbox = False  # as at a site that was upgraded

    @classmethod
    def configure(cls):
        pass

    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL)
        cls.folder = Path(tempfile.mkdtemp(dir=HOME))
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        cls.addClassCleanup(cls.sites.close)
        cls.home = cls.sites.home
        cls.host = cls.sites.sites["host"] = Site(str(cls.folder), "host", [POOL], shown=cls.sites.witness)
        cls.host.programs = shutil.copytree(PROGRAMS, cls.folder / "bin", symlinks=True)
        (cls.folder / "data").mkdir()
        cls.host.set("datasets", f'pictures = "{cls.folder}/data"')
        cls.host.set("backend", 'guest_user = "ada"')
        if not cls.has_sandbox:
            cls.host.drop_keys("sandbox_guests")
        cls.home.know(cls.host)
        cls.host.know(cls.home)
        os.chown(cls.folder, UID, UID)
        os.chown(cls.host.programs, UID, UID)
        cls.configure()
        cls.sites.start()

    def submit(self, script, *options, origin=None):
        return (origin or self.home).submit("--sites", "host", "--export", "NONE", *options, "--wrap", script)

    def output(self, script, *options, origin=None):
        origin = origin or self.home
        job = self.submit(script, *options, origin=origin)
        self.assertEqual(origin.hansa("wait", job).returncode, 0, origin.job(job))
        return origin.hansa("logs", job).stdout

    def hold(self, script):
        """The first line that a guest prints. It runs until the test ends."""
        job = self.submit(f"{script}; {self.sites.until_released(self.id())}")
        self.addCleanup(self.home.hansa, "wait", job)
        self.addCleanup(self.sites.release, self.id())
        return wait_until(lambda: self.home.hansa("logs", job).stdout, "the guest prints").strip()

    def as_ada(self, script):
        return subprocess.run([*AS_ADA, "sh", "-c", script], env={"PATH": f"{self.host.programs}:/usr/bin:/bin"}, cwd="/",
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False).stdout

    def possible(self, acts, *options, origin=None):
        """The names of the acts that succeed in a job."""
        script = "".join(f"if ({line}) > /dev/null 2>&1; then echo {name}; fi\n" for name, line in acts.items())
        self.assertEqual(self.as_ada(script).split(), list(acts), "outside a job")
        return self.output(script, *options, origin=origin).split()

    def set_policy(self, text):
        reloads = self.host.log().count("event=reloaded")
        Path(self.host.folder, "policy.toml").write_text(text, encoding="utf-8")
        self.host.process.send_signal(signal.SIGHUP)
        wait_until(lambda: self.host.log().count("event=reloaded") > reloads, "the policy is in force")

    def give_network(self, network):
        self.addCleanup(self.set_policy, "")
        self.set_policy(f'[network]\n"*@home" = "{network}"\n')

    def gaps(self):
        return [gap["code"] for gap in json.loads(self.host.hansa("status", "--json").stdout)["not_enforced"]]

    def file_in(self, folder):
        name = self.enterContext(tempfile.NamedTemporaryFile(dir=folder)).name
        os.chown(name, UID, UID)
        return name

    def acts_on_account(self):
        return {"systemd": connect(serve(self, RUNTIME / "systemd/private")), "bus": connect(serve(self, RUNTIME / "bus")),
                "gpg": connect(serve(self, RUNTIME / "gnupg/S.gpg-agent")),
                "ssh": connect(serve(self, Path(self.sites.folder, "agent"))),
                "key": f"cat {self.file_in(HOME)}", "profile": f"echo >> {HOME}/.profile"}

    def acts_on_machine(self):
        segment = self.as_ada("ipcmk -M 4096").split()[-1]
        return {"process": f"grep test_isolation /proc/{os.getpid()}/cmdline", "ipc": f"ipcs -m -i {segment} | grep bytes",
                **{folder: f"cat {self.file_in(folder)}" for folder in ("/tmp", "/var/tmp", "/dev/shm")}}


class UnderRoot(Host):
    def test_a_guest_reaches_nothing_that_acts_for_its_account(self):
        self.assertEqual(self.possible(self.acts_on_account()), [])

    def test_a_job_of_this_site_keeps_home_and_agents_but_reaches_no_systemd(self):
        self.assertEqual(self.possible(self.acts_on_account(), origin=self.host), ["gpg", "ssh", "key", "profile"])

    def test_a_session_that_begins_later_is_out_of_reach_too(self):
        act = connect(str(RUNTIME / "bus")) + " 2> /dev/null; echo $?"
        job = self.submit(f"{self.sites.until_released('login')}; {act}", origin=self.host)
        self.host.wait_for(job, "RUNNING")
        serve(self, RUNTIME / "bus")
        self.assertEqual(self.as_ada(act), "0\n")
        self.sites.release("login")
        self.host.wait_for(job, "COMPLETED")
        self.assertEqual(self.host.hansa("logs", job).stdout, "1\n")

    def test_a_guest_reaches_no_abstract_socket_unless_status_says_so(self):
        reached = self.possible({"agent": connect(serve(self, "\0agent"))})
        self.assertEqual(bool(reached), "gap_sockets" in self.gaps())

    def test_a_guest_has_its_own_processes_and_temporary_files(self):
        acts = self.acts_on_machine()
        self.assertEqual(self.possible(acts), [])
        self.assertEqual(self.possible(acts, origin=self.host), ["process", "/tmp", "/var/tmp"])

    def test_a_guest_finds_nothing_of_another(self):
        path = self.hold("touch /tmp/mine /dev/shm/mine && echo $HANSA_SOCKET")
        self.assertEqual(self.possible({"socket": f"ls /proc/*/root{path} | grep -q .",
                                        "tmp": "ls /proc/*/root/tmp/mine | grep -q .",
                                        "shm": "ls /proc/*/root/dev/shm/mine | grep -q ."}), [])

    def test_a_runs_socket_answers_only_its_own_processes(self):
        path = self.hold("setsid -f sh -c 'hansa queue > /dev/null && echo $HANSA_SOCKET'")
        self.assertIn("answers only the processes of its job", self.as_ada(f"HANSA_SOCKET={path} hansa queue"))

    def test_a_guest_sees_declared_folders_and_programs_that_it_cannot_change(self):
        acts = {"data": f"ls {self.folder}/data", "folder": f"ls {self.sites.witness}", "site": f"cat {self.host.config}",
                "run": f"{self.host.programs}/hansa --help", "change": f"touch {self.host.programs}/new",
                "commands": 'touch "$(dirname "$(command -v hansa)")/new"'}
        self.assertEqual(self.possible(acts), ["data", "folder", "run"])

    def test_steps_share_shared_memory_that_a_logout_does_not_find(self):
        self.assertEqual(self.hold("srun sh -c 'echo kept > /dev/shm/tensor'; srun cat /dev/shm/tensor"), "kept")
        self.assertFalse(os.path.exists("/dev/shm/tensor"))

    def test_shared_memory_counts_as_the_jobs_memory(self):
        job = self.submit("head -c 200M /dev/zero > /dev/shm/large", "--mem", "64M")
        self.home.hansa("wait", job)
        has_limits = "memory" in json.loads(self.host.hansa("status", "--json").stdout)["limits"].split(";")[0]
        self.assertEqual(self.home.state(job), "OUT_OF_MEMORY" if has_limits else "COMPLETED")

    def test_policy_gives_a_guest_its_network(self):
        loopback = serve(self, ("127.0.0.1", 0))
        own = "import socket; server = socket.create_server(('127.0.0.1', 0)); socket.create_connection(server.getsockname())"
        acts = {"loopback": connect(loopback), "other": connect(serve(self, (ADDRESS, 0))), "own": f'python3 -ISc "{own}"'}
        self.assertEqual(self.possible(acts), ["loopback", "other", "own"])
        acts["loopback"] += " || " + connect(("10.0.2.2", loopback[1]))  # by the gateway of its own network
        self.give_network("outbound")
        self.assertEqual(self.possible(acts), ["other", "own"])
        self.give_network("none")
        self.assertEqual(self.possible(acts), ["own"])

    def test_a_guest_without_network_finds_its_machines_name_and_its_origin(self):
        self.give_network("none")
        self.assertIn("127.0.0.1", self.output("getent ahostsv4 $(uname -n) && hansa job $HANSA_JOB_ID"))


class UnderAnOrdinaryUser(UnderRoot):
    @classmethod
    def configure(cls):
        subprocess.run(["chown", "-R", str(UID), cls.folder], check=True)
        cls.group, cls.cgroup_type, cls.limit = own_machine.delegate_cgroup()
        cls.addClassCleanup(subprocess.run, ["find", cls.group, "-depth", "-type", "d", "-delete"], check=False)
        cls.addClassCleanup(cls.host.stop)
        cls.host.inside = ["sh", "-c", f'echo $$ > {cls.group}/cgroup.procs && exec "$@"', "sh", *AS_ADA]

    def test_no_job_changes_a_limit_of_a_cgroup(self):
        rewrite = f"for file in $(find {self.group} -name {self.limit}); do echo $(cat $file) > $file && exit; done; false"
        acts = {"read": f"find {self.group} -name {self.limit} | xargs grep .", "write": rewrite,
                "mount": f"unshare -UrCm mount -t {self.cgroup_type} none /run"}
        for origin in (self.home, self.host):
            self.assertEqual(self.possible(acts, "--mem", "256M", origin=origin), ["read"])


class WithTheKeysOff(Host):
    has_sandbox = True

    @classmethod
    def configure(cls):
        cls.host.drop_keys("private_ipc")
        cls.host.set("backend", "isolate_guests = false\nhide_session = false")
        for folder in ("system", "logind.conf.d"):
            os.makedirs(f"/run/systemd/{folder}")
        cls.addClassCleanup(shutil.rmtree, "/run/systemd")
        Path("/run/systemd/logind.conf.d/zz.conf").write_text("[Login]\nRemoveIPC=yes\n", encoding="utf-8")

    def test_a_guest_can_do_what_its_account_can(self):
        acts = self.acts_on_account() | self.acts_on_machine()
        self.assertEqual(self.possible(acts), list(acts))

    def test_a_runs_socket_answers_its_account(self):
        self.assertIn("RUNNING", self.as_ada(f"HANSA_SOCKET={self.hold('echo $HANSA_SOCKET')} hansa queue"))

    def test_check_and_status_name_remove_ipc_where_jobs_share_the_machines_memory(self):
        for site in (self.host, self.home):
            checked = subprocess.run([f"{PROGRAMS}/hansad", "--check", site.config], capture_output=True, text=True, check=True)
            for said in (checked.stderr, site.hansa("status").stdout):
                self.assertEqual("RemoveIPC=no" in said, site is self.host, said)


class WithoutNamespaces(Host):
    has_sandbox = True

    @classmethod
    def configure(cls):
        cls.addClassCleanup(HOME.chmod, 0o700)
        for folder in (HOME, cls.folder):  # guests have their own ids
            folder.chmod(0o711)
        cls.host.inside = [WITHOUT_NAMESPACES]

    def test_status_says_what_is_not_enforced(self):
        self.assertRegex(self.host.hansa("status").stdout, "not enforced +jobs share .*Operation not permitted")

    def test_the_daemons_socket_refuses_guests_only(self):
        acts = {"ask": f"env -i HANSA_SOCKET={self.host.folder}/hansa.sock {self.host.programs}/hansa queue"}
        self.assertEqual(self.possible(acts), [])
        self.assertEqual(self.possible(acts, origin=self.host), ["ask"])

    def test_a_guest_cannot_use_the_socket_of_another(self):
        path = self.hold("hansa queue > /dev/null && echo $HANSA_SOCKET")
        self.assertIn("answers only the processes of its job", self.output(f"! HANSA_SOCKET={path} hansa queue 2>&1"))

    def test_a_guest_whose_network_cannot_be_restricted_is_declined(self):
        self.give_network("none")
        job = self.submit("true")
        wait_until(lambda: "restricts this guest's network" in self.home.hansa("why", job).stdout, "the host declines")
        self.assertEqual(self.home.state(job), "PENDING")


if __name__ == "__main__":
    own_machine.enter()
    unittest.main()
