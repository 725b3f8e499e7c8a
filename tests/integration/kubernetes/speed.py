"""speed.py: what Hansa adds to bare pods and to plain TCP, each beside its reference. No figure decides the exit code."""
import contextlib
import random
import socket
import statistics
import subprocess
import tempfile
import time
import uuid
from datetime import datetime
from pathlib import Path

from kube import CLUSTER, HUB, Namespace, plain_pod
from kube_sites import make_site

GIB = 1 << 30


class Race:
    def __init__(self, stack):
        self.folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="hansa-speed-")))
        self.namespace = stack.enter_context(contextlib.closing(Namespace()))
        self.site = make_site(self.folder, "kube", self.namespace.kubeconfig())
        stack.callback(self.site.kill)
        self.site.start()

    def bare_pods(self, count, command=("true",)):
        """Seconds until the API server says that all have succeeded. kubectl's own start is not counted."""
        names = {f"bare-{uuid.uuid4().hex[:8]}" for _ in range(count)}
        pods = [plain_pod(name, list(command)) for name in names]
        watch = ["kubectl", "--kubeconfig", CLUSTER / "admin.conf", "-n", self.namespace.name, "get", "pods", "--watch",
                 "-o", 'jsonpath={.metadata.name} {.status.phase}{"\\n"}']
        with subprocess.Popen(watch, stdout=subprocess.PIPE, text=True) as events:
            time.sleep(1)
            began = time.monotonic()
            self.namespace.create_pods(pods)
            while names:
                name, phase = events.stdout.readline().split()
                assert phase != "Failed", name
                names -= {name} if phase == "Succeeded" else set()
            seconds = time.monotonic() - began
            events.kill()
        self.namespace.kubectl("delete", "pods", "--all")
        return seconds

    def jobs(self, count, *words):
        """Seconds until `hansa submit --wait` returns."""
        began = time.monotonic()
        done = self.site.hansa("submit", "--wait", "--time", "10m", "--mem", "256M", *["--array", f"1-{count}"] * (count > 1),
                               *(words or ("--", "true")), cwd=self.folder)
        seconds = time.monotonic() - began
        assert done.returncode == 0, done.stderr
        self.namespace.wait_until_empty()
        return seconds

    def plain_tcp(self, path):
        """Seconds from a pod's connection until it has written the file."""
        with socket.create_server((HUB, 0)) as server:
            pod = plain_pod("tcp", ["bash", "-c", f"dd of=/work/data bs=1M </dev/tcp/{HUB}/{server.getsockname()[1]}"])
            pod["spec"]["volumes"] = [{"name": "work", "emptyDir": {}}]
            pod["spec"]["containers"][0]["volumeMounts"] = [{"name": "work", "mountPath": "/work"}]
            self.namespace.create_pods([pod])
            with server.accept()[0] as connection, open(path, "rb") as file:
                began = time.monotonic()
                connection.sendfile(file)
                connection.shutdown(socket.SHUT_WR)
                connection.recv(1)
                seconds = time.monotonic() - began
        self.namespace.kubectl("delete", "pod/tcp")
        return seconds

    def until_start(self, *words):
        """Seconds from the creation of a job's pod until the job starts."""
        job = self.site.submit("--mem", "256M", *words, "--", "true", cwd=self.folder)
        assert self.site.hansa("wait", job).returncode == 0
        self.namespace.wait_until_empty()
        created = max(when for what, when in self.namespace.requests() if what == "create pods")
        return (datetime.fromisoformat(self.site.job(job)["outcome"]["started"]) - datetime.fromisoformat(created)).total_seconds()


def main():
    with contextlib.ExitStack() as stack:
        race = Race(stack)
        race.jobs(2)  # the nodes pull the image
        bare, own = map(statistics.median, zip(*[(race.bare_pods(1), race.jobs(1)) for _ in range(5)]))
        print(f"one trivial job {own:.2f} s, a bare pod {bare:.2f} s: {own - bare:+.2f} s (medians of 5)", flush=True)
        bare, own = map(statistics.median, zip(*[(race.bare_pods(20), race.jobs(20)) for _ in range(3)]))
        print(f"20 trivial jobs {own:.1f} s, 20 bare pods {bare:.1f} s: {own / bare:.2f} × (medians of 3)", flush=True)
        with open(race.folder / "data", "wb") as file:
            drawn = random.Random(1)
            for _ in range(1024):
                file.write(drawn.randbytes(GIB // 1024))
        rounds = [(race.plain_tcp(race.folder / "data"), race.until_start("--input", "data") - race.until_start()) for _ in range(3)]
        plain, own = map(statistics.median, zip(*rounds))
        print(f"1 GiB into a pod {own:.1f} s, by plain TCP {plain:.1f} s: {plain / own:.2f} of its speed (medians of 3)")


if __name__ == "__main__":
    main()
