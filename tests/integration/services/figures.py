"""Measures a service's entrance beside nginx: the time to the first byte, and the memory over many requests.

Both stand before the same small server. The service's replica runs at another site than its entrance.
"""
import os
import re
import statistics
import subprocess
import sys
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from service_sites import Customer, ServiceSites, start_nginx, wait_until
from sites import free_port_pair

REQUESTS = int(os.environ.get("HANSA_REQUESTS", 100_000))


def ms_to_first_byte(customer):
    begun = time.perf_counter()
    connection = customer.begin("/")
    response = connection.getresponse()
    taken = time.perf_counter() - begun
    response.read()
    connection.close()
    assert response.status == 200
    return 1000 * taken


def resident_mib(site):
    return int(re.search(r"RssAnon:\s*(\d+)", Path(f"/proc/{site.process.pid}/status").read_text(encoding="utf-8"))[1]) / 1024


class Figures(ServiceSites):
    def behind_nginx(self):
        back, front = free_port_pair(), free_port_pair()
        server = subprocess.Popen([sys.executable, self.script, "1"], env={"HANSA_PORT_API": str(back), "HANSA_SITE": "here"})
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)
        start_nginx(self, Path(self.sites.folder), f"listen 127.0.0.1:{front}; location / {{ proxy_pass http://127.0.0.1:{back}; }}")
        wait_until(lambda: subprocess.run(["curl", "-fso/dev/null", "--noproxy", "*", f"127.0.0.1:{front}"]).returncode == 0, "nginx")
        return Customer(f"http://127.0.0.1:{front}", "")

    def test_no_request_fails(self):
        ana = self.paying("Silk")
        ways = {"Hansa": self.serving(ana, "measured", "--sites", "taihu"), "nginx": self.behind_nginx()}
        pairs = [[ms_to_first_byte(way) for way in ways.values()] for _ in range(500)]
        for name, times in zip(ways, zip(*pairs)):
            print(f"{name}: first byte after {statistics.median(times):.1f} ms, 99 % within {statistics.quantiles(times, n=100)[-1]:.1f} ms")
        with ThreadPoolExecutor(8) as clients:
            for tenth in range(1, 11):
                begun = time.perf_counter()
                count = len(list(clients.map(ms_to_first_byte, [ways["Hansa"]] * (REQUESTS // 10))))
                print(f"{tenth * count} requests, {count / (time.perf_counter() - begun):.0f} a second: origin "
                      f"{resident_mib(self.home):.1f} MiB, host {resident_mib(self.sites.taihu):.1f} MiB", flush=True)
        self.assertEqual(self.service(ana, "measured")["errors"], 0)


if __name__ == "__main__":
    unittest.main()
