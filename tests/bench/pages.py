#!/usr/bin/env python3
"""What 1,000 open pages cost a daemon with 10,000 jobs. Each has an event stream, and asks every 15 s as the page does."""
import http.client
import multiprocessing
import re
import resource
import statistics
import sys
import time
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "integration/support"))
from web_site import WebSite  # noqa: E402

LIST = "/v1/jobs?history=all&arrays=fold&limit=100&order=attention"


def median_ms(work, times):
    took = []
    for _ in range(times):
        begun = time.perf_counter()
        work()
        took.append(1000 * (time.perf_counter() - begun))
        time.sleep(0.01)
    return statistics.median(took)


def keep_open(user, ready):
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    pages = [(user.ask("/v1/events"), http.client.HTTPConnection("127.0.0.1", user.port)) for _ in range(1000)]
    while True:
        for stream, connection in pages:
            assert stream.status == 200
            for target in ("/v1/sites", LIST):
                connection.request("GET", target, headers={"Authorization": f"Bearer {user.token}", "Accept-Encoding": "gzip"})
                connection.getresponse().read()
            time.sleep(0.014 if ready.is_set() else 0)
        ready.set()


class Pages(WebSite):
    def memory_mb(self):
        return int(re.search(r"VmRSS:\s*(\d+)", Path(f"/proc/{self.home.process.pid}/status").read_text("ascii"))[1]) / 1000

    def runTest(self):
        busy, watcher = self.user("busy"), self.user("watcher").session()
        for user, count in [(busy, 100)] * 100 + [(watcher, 10)]:
            user.json("/v1/jobs", {"jobs": [{"arguments": ["true"], "held": True}] * count})
        print(f"100 of 10,000 jobs: {median_ms(lambda: busy.ask(LIST), 50):.1f} ms")
        for _ in range(3):
            alone, memory = median_ms(lambda: busy.submit(held=True), 300), self.memory_mb()
            ready = multiprocessing.Event()
            pages = multiprocessing.Process(target=keep_open, args=(watcher, ready), daemon=True)
            pages.start()
            self.assertTrue(ready.wait(120))
            beside = median_ms(lambda: busy.submit(held=True), 300)
            print(f"{memory:.0f} MB, with them {self.memory_mb():.0f} MB; a submission {alone:.2f} ms, beside them {beside:.2f} ms: {beside / alone:.2f}")
            pages.terminate()
            pages.join()


if __name__ == "__main__":
    unittest.main()
