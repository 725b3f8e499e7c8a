"""Sites that a recording is played on, and the questions themselves: shell commands and requests."""
import base64
import getpass
import glob
import http.client
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from datetime import datetime

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(os.path.dirname(HERE), "integration", "support"))
from clocks import with_clock_ahead  # noqa: E402
from sites import DEADLINE_S, PROGRAMS, RELEASED_PROGRAMS, Site, UnixConnection, free_port_pair, wait_until  # noqa: E402
import archive  # noqa: E402
from recording import REQUEST  # noqa: E402

# What each site has. The first named is asked; it also listens on TCP.
SITES = {
    "taihu": ["--pool", "name=cpu,nodes=2,cpus=4,memory_gb=8,price=0.5",
              "--pool", "name=a100,model=nvidia-a100,nodes=2,accelerators=4,cpus=8,memory_gb=32,tflops=312,price=6.8",
              "--label", "apptainer", "--label", "cuda=12.2"],
    "huqiu": ["--pool", "name=cpu,nodes=1,cpus=2,memory_gb=8",
              "--pool", "name=h800,model=nvidia-h800,nodes=1,accelerators=8,cpus=8,memory_gb=64,tflops=990,price=9.2"],
    "wujiang": ["--pool", "name=cpu,nodes=1,cpus=2,memory_gb=8"],
    "kunshan": ["--pool", "name=cpu,nodes=1,cpus=2,memory_gb=8,price=1800", "--currency", "CNY", "--legal-name", "昆山算力"],
    "changshu": ["--pool", "name=cpu,nodes=1,cpus=2,memory_gb=8,price=3600,watts=20", "--currency", "CNY",
                 "--legal-name", "Changshu Silk & Sons"],
    "taicang": ["--pool", "name=cpu,nodes=1,cpus=2,memory_gb=8,price=3", "--currency", "CNY"],
    "wuxi": ["--pool", "name=cpu,nodes=2,cpus=2,memory_gb=8,price=3", "--currency", "CNY"],
    "wuzhong": ["--pool", "name=cpu,nodes=1,cpus=4,memory_gb=8,price=3", "--currency", "CNY"],
}


def processes_below(folder):
    """The processes, by id, whose command line names the folder."""
    found = []
    for name in os.listdir("/proc"):
        if not name.isdigit() or int(name) == os.getpid():
            continue
        try:
            with open(f"/proc/{name}/cmdline", "rb") as file:
                if folder.encode() in file.read():
                    found.append(int(name))
        except OSError:
            pass  # it has ended meanwhile
    return found


def end_all(folder):
    """Ends what the sites in this folder left running, and removes the folder."""
    for process in processes_below(folder):
        try:
            os.kill(process, signal.SIGKILL)
        except ProcessLookupError:
            pass
    subprocess.run(["chmod", "-fR", "u+w", folder], check=False)  # cached volumes are read-only
    for _ in range(50):
        shutil.rmtree(folder, ignore_errors=True)
        if not os.path.exists(folder):
            return
        time.sleep(0.1)


class RecordedSite(Site):
    def spare_network_notice(self):
        """Recordings ask what the policy decides, so it must stay as it is. Without a sandbox, guests get the host's
        network by default."""
        self.drop_keys("sandbox_guests")


class World:
    """A few sites; the first is asked unless a command names another's socket.

    Their kind: `sites` are freshly made and know each other; `strangers` have no [[peer]] tables of each other; `failing`
    ones notice soon when one is killed; `stored` ones have the folders that the release left behind.
    `release` is the folder of that release's recordings. `settings` are lines such as `limits.history_s = 60`, for all sites.
    `clock` is a time such as 2026-03-31T12:00Z at which the daemons' clocks start; by default they have the real time.
    """

    def __init__(self, release, names, kind="sites", settings=(), clock=None):
        self.release = os.path.abspath(release)
        self.folder = tempfile.mkdtemp(prefix="hansa-released-")
        os.chmod(self.folder, 0o755)
        self.user = getpass.getuser()
        self.http_port = free_port_pair()
        self.environment = {
            "PATH": ":".join([PROGRAMS, f"{PROGRAMS}/slurm", HERE, os.path.dirname(sys.executable), os.environ["PATH"]]),
            "HOME": self.folder, "LANG": "C.UTF-8", "TZ": "UTC",
            "HANSA_SOCKET": os.path.join(self.folder, names[0], "hansa.sock"),
            "TCP": f"http://127.0.0.1:{self.http_port}", "NOBODY": f"http://127.0.0.1:{self.http_port + 1}",
            "GOLDEN": os.path.join(os.path.dirname(HERE), "golden"),
            "FILES": os.path.join(self.release, "files"),
        }
        try:
            if os.path.isdir(software := os.path.join(self.release, "files", "software")):
                shutil.copytree(software, os.path.join(self.folder, "software"))  # where any account can read it
            self.sites = {name: self.make(name, name == names[0]) for name in names}
            self.prepare(kind)
            for setting in settings:
                self.set(setting)
            if clock:
                self.set_clocks(clock)
            self.start(kind)
        except BaseException:
            self.close()
            raise

    def prepare(self, kind):
        if kind == "stored":
            self.restore()
        for site in self.sites.values():
            if kind != "failing":  # a busy machine makes nobody suspect
                site.set("gossip", "protocol_period_ms = 5000")
            for other in self.sites.values():
                if other is not site and kind in ("sites", "failing"):
                    site.know(other)

    def set(self, setting):
        name, value = setting.replace("$FOLDER", self.folder).split(" = ", 1)
        section, _, key = name.rpartition(".")
        for site in self.sites.values():
            site.set(section, f"{key} = {value}")

    def set_clocks(self, moment):
        """This takes effect when the daemons start next."""
        words = with_clock_ahead(datetime.fromisoformat(moment).timestamp() - time.time())
        for site in self.sites.values():
            site.inside = words

    def start(self, kind):
        for site in self.sites.values():
            site.start()
            self.note_process(site)
        for site in self.sites.values():
            site.sees(*([site] if kind == "strangers" else self.sites.values()))
        wait_until(lambda: self.request(["GET /readyz"])[0] == 200, "the first site is ready")

    def make(self, name, is_asked):
        options = SITES[name] + (["--http", f"127.0.0.1:{self.http_port}"] if is_asked else [])
        site = RecordedSite(self.folder, name, [], options, programs=PROGRAMS if is_asked else RELEASED_PROGRAMS)
        site.show_all_jobs()
        site.drop_keys("require_prices")  # a site that a release made takes guests in a pool without a price
        site.enrol_port = free_port_pair()
        site.set("datasets", f'imagenet = "{self.folder}"')
        with open(site.config, encoding="utf-8") as file:
            text = file.read()
        with open(site.config, "w", encoding="utf-8") as file:
            file.write(f'enrol_listen = "tcp://127.0.0.1:{site.enrol_port}"\n' + text)
        return site

    def places(self):
        """What differs from one run of these sites to the next, and what stands for it in their recorded folders."""
        host = socket.gethostname()
        places = {self.environment["PATH"]: "@PATH@", self.folder: "@FOLDER@", PROGRAMS: "@PROGRAMS@",
                  f":{self.http_port}": ":@HTTP@",
                  f"NODENAME={host}": "NODENAME=@HOST@", f"NODELIST={host}": "NODELIST=@HOST@"}
        for name, site in self.sites.items():
            places |= {f":{site.port}": f":@{name}@", f":{site.port + 1}": f":@{name}-files@",
                       f":{site.enrol_port}": f":@{name}-enrol@"}
        return places

    def restore(self):
        """Each file of the release's state is a folder: a site's, or one of its users."""
        for path in glob.glob(os.path.join(glob.escape(self.release), "state", "*.txt")):
            with open(path, encoding="utf-8") as file:
                text = archive.replace(file.read(), {place: real for real, place in self.places().items()})
            text = archive.replace_user(text, "root", self.user)  # only root can act for root
            folder = os.path.join(self.folder, os.path.basename(path).removesuffix(".txt"))
            shutil.rmtree(folder, ignore_errors=True)
            os.mkdir(folder)
            archive.unpack(text, folder)

    @staticmethod
    def note_process(site):
        with open(os.path.join(site.folder, "pid"), "w", encoding="utf-8") as file:
            file.write(str(site.process.pid))

    def run(self, command):
        """Exit code, standard output and standard error of a line of shell."""
        done = subprocess.run(["bash", "-c", command], cwd=self.folder, env=self.environment, text=True, errors="replace",
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=4 * DEADLINE_S, check=False)
        return done.returncode, done.stdout, done.stderr

    def file(self, name):
        with open(os.path.join(self.folder, name), encoding="utf-8") as file:
            return file.read().strip()

    def request(self, lines):
        """Status and text of a request. With an Authorization header it goes over TCP, as it has to."""
        lines = [re.sub(r"\{([a-z_]+)\}", lambda name: self.file(name[1]), line) for line in lines]
        method, target = REQUEST.fullmatch(lines[0]).groups()
        headers, body = {}, None
        for at, line in enumerate(lines[1:], 1):
            header = re.fullmatch(r"([A-Za-z-]+): ?(.*)", line)
            if not header:
                body = "\n".join(lines[at:]).encode()
                break
            headers[header[1]] = header[2]
        if body and body.startswith(b"base64 "):
            body = base64.b64decode(body[7:])
        if "Authorization" in headers:
            connection = http.client.HTTPConnection("127.0.0.1", self.http_port, timeout=DEADLINE_S)
        else:
            connection = UnixConnection(self.environment["HANSA_SOCKET"])
        connection.request(method, target, body, headers)
        answer = connection.getresponse()
        kind = answer.getheader("Content-Type", "")
        text = first_event(answer) if "event-stream" in kind else answer.read().decode(errors="replace")
        if "zstd" in kind or "x-tar" in kind:
            text = ""  # it may be packed otherwise
        if "json" not in kind and "event-stream" not in kind:
            told = [f"{name}: {value}\n" for name, value in answer.getheaders()
                    if name.startswith("X-") or name == "Content-Type"]
            text = "".join(told) + text
        connection.close()
        return answer.status, text

    def until(self, command):
        wait_until(lambda: self.run(command)[0] == 0, command, 4 * DEADLINE_S)

    def close(self):
        for site in getattr(self, "sites", {}).values():
            site.kill()
        end_all(self.folder)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


def first_event(answer):
    """The first server-sent event as JSON. The stream goes on for ever, and one is enough to see its form."""
    end = time.monotonic() + DEADLINE_S
    event = {}
    while "data" not in event:
        assert time.monotonic() < end, "no event came"
        name, _, value = answer.readline().decode().strip().partition(": ")
        if value:
            event[name] = json.loads(value) if name == "data" else value
    return json.dumps(event)


def ask(world, step):
    """The result as it is recorded, and the answer's text."""
    if step.is_request:
        status, text = world.request(step.question)
        return f"status {status}", text, ""
    code, text, errors = world.run(step.command)
    return f"exit {code}", text, errors
