"""What real sizes cost: wide arrays, large pools and large data sets, each at N and at 10 N."""
import argparse
import json
import os
import random
import re
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "integration" / part) for part in ("slurm", "support")]
from bundle import MIB, make_file, use_memory  # noqa: E402
from login_node import LoginNode  # noqa: E402
from sites import Federation, Site, UnixConnection, wait_until  # noqa: E402


def ask(site, target, body=None):
    connection = UnixConnection(f"{site.folder}/hansa.sock")
    connection.request("POST" if body else "GET", target, body and json.dumps(body), {"Content-Type": "application/json"})
    answer = connection.getresponse()
    text = answer.read().decode()
    connection.close()
    assert answer.status < 300, text
    return text


def cpu_seconds(*sites):
    return sum(time.clock_gettime((~site.process.pid << 3) | 2) for site in sites)  # the id of a process's CPU clock


def fake_sites(pool, *names):
    sites = Federation()
    sites.sites = {name: Site(sites.folder, name, [pool], extra=["--backend", "fake"]) for name in names}
    for name in names:
        for other in set(names) - {name}:
            sites.sites[name].know(sites.sites[other])
    return sites.start()


def wide_array(tasks):
    with fake_sites(f"name=cpu,nodes={tasks // 1000},cpus=36,memory_gb=256", "a", "b", "c") as sites:
        all_sites, seconds = list(sites.sites.values()), max(3, tasks // 3000)
        sites.a.submit("--array", f"1-{tasks}", "--wrap", f"sleep {seconds}")
        running = []
        while (status := json.loads(ask(sites.a, "/v1/status")))["jobs_running"] + status["jobs_pending"] > 0:
            running.append(status["jobs_running"])
            time.sleep(2)
            assert len(running) < 900, "the array does not end"
        starts = Counter(job for site in all_sites for job in re.findall(r"event=run_started.* job=(\S+)", site.log()))
        assert (len(starts), set(starts.values())) == (tasks, {1}), (len(starts), starts.most_common(3))
        print(f"{tasks} tasks of {seconds} s on {tasks // 1000 * 108} cores, each started once: {max(running)} ran at once, "
              f"{sorted(running)[len(running) // 2]} in the median; {1000 * cpu_seconds(*all_sites) / tasks:.2f} ms of CPU a task")


def job_end(nodes):
    rng = random.Random(1)

    def job(cores, width):
        limit = 3600 * rng.choice([1, 2, 4, 8, 12, 24, 48]) + rng.randrange(3600)
        return {"script": "#!/bin/sh\nsleep 3000\n", "resources": {"nodes": width, "cores_per_node": cores, "time_limit_s": limit}}

    with fake_sites(f"name=cpu,nodes={nodes},cpus=64,memory_gb=256", "a") as sites:
        ask(sites.a, "/v1/jobs", {"jobs": [job(64, 4) for _ in range(nodes // 4)]})
        sites.a.wait_for(f"a-{nodes // 4}", "RUNNING")
        waiting = [job(64, rng.choice([2, 4, 16])) if rng.random() < 0.05 else job(2 << rng.randrange(5), 1) for _ in range(600)]
        ask(sites.a, "/v1/jobs", {"jobs": waiting})
        time.sleep(1)
        before, ends = cpu_seconds(sites.a), min(40, nodes // 20)
        for number in range(1, ends + 1):
            sites.a.hansa("cancel", f"a-{number}", check=True)
            time.sleep(0.3)
        print(f"a job's end at {nodes} full nodes, with 600 waiting jobs: {1000 * (cpu_seconds(sites.a) - before) / ends:.1f} ms of CPU")


def rsync_seconds(folder):
    """The CPU time of both ends. Each is counted once it has been waited for."""
    node = LoginNode(folder / "login")
    node.start()
    try:
        before = sum(os.times()[2:4])
        subprocess.run(["rsync", "-a", "-e", node.folder / "bin/ssh", folder / "set", f"login1:{folder}/copy"], check=True)
        wait_until(lambda: not node.connections(), "the session ends")
    finally:
        node.cut()
    return sum(os.times()[2:4]) - before


def bytes_sent(*sites):
    """By their own counters, since those of the loopback device include other programs' traffic."""
    return sum(float(count) for site in sites for count in re.findall(r"^hansa_peer_sent_bytes_total\S* (\S+)", ask(site, "/metrics"), re.M))


def data_set(mib):
    with Federation(**dict.fromkeys("ab", "name=cpu,nodes=1,cpus=2,memory_gb=4")) as sites:
        folder = Path(sites.folder)
        (folder / "set").mkdir()
        make_file(folder / "set/data", mib * MIB)
        sites.b.set("volumes", f"cache_bytes_max = {mib * MIB * 6 // 5}")
        sites.start()

        def send():
            sites.a.hansa("dataset", "add", "set", folder / "set", check=True)
            use_memory(folder, mib * MIB // 2)
            cpu, sent = cpu_seconds(sites.a, sites.b), bytes_sent(sites.a, sites.b)
            sites.a.hansa("wait", sites.a.submit("--sites", "b", "--dataset", "set", "--wrap", "true"), check=True)
            return cpu_seconds(sites.a, sites.b) - cpu, bytes_sent(sites.a, sites.b) - sent

        ours, _ = send()
        use_memory(folder, mib * MIB // 2)
        theirs = rsync_seconds(folder)
        with open(folder / "set/data", "r+b") as file:
            file.write(os.urandom(MIB))
        print(f"a data set of {mib} MiB: {ours:.2f} s of CPU at both ends, rsync over ssh {theirs:.2f} s: {ours / theirs:.1f} times; "
              f"a changed MiB sends {send()[1] / MIB:.1f} MiB to a cache of 1.2 times the set")


def main():
    parts = {"array": (wide_array, 10_000), "planner": (job_end, 1_000), "dataset": (data_set, 100)}
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("--only", choices=parts)
    only = words.parse_args().only
    for measure, size in [parts[only]] if only else parts.values():
        for each in [size // 10] if os.environ.get("HANSA_BENCH_BRIEF") else [size, 10 * size]:
            measure(each)


if __name__ == "__main__":
    main()
