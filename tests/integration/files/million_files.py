"""Sends a data set of a million files to a blind host, after one of a tenth. Memory must not grow with the size.

usage: million_files.py [FILES]
"""
import os
import re
import subprocess
import sys
import time
from pathlib import Path

import support  # noqa: F401
from homes import homes_of
from sites import PROGRAMS, Federation

GROWTH_MAX_MIB = 40


def make_files(folder, count):
    """Half of them lie in one folder."""
    for number in range(count):
        parent = f"{folder}/{number // 2000 if number % 2 else 'flat'}"
        if number % 2000 < 2:
            os.makedirs(parent, exist_ok=True)
        with open(f"{parent}/sample-{number:012}.txt", "w", encoding="ascii") as file:
            file.write(f"{number}\n" if number % 16 < 2 else "")


def timed(sites, *words):
    """The command's peak memory in MiB."""
    began = time.monotonic()
    variables = {"HANSA_SOCKET": f"{sites.home.folder}/hansa.sock", "HOME": sites.folder, "PATH": "/usr/bin:/bin"}
    with subprocess.Popen([f"{PROGRAMS}/hansa", *words], env=variables, stdout=subprocess.DEVNULL) as command:
        _, status, usage = os.wait4(command.pid, 0)
    assert status == 0, words
    print(f"  {' '.join(words[:2])}: {time.monotonic() - began:.2f} s", flush=True)
    return usage.ru_maxrss // 1024


def daemon_peak_mib(site):
    status = Path(f"/proc/{site.process.pid}/status").read_text(encoding="ascii")
    assert "hansad" in status
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) // 1024


def send(sites, count):
    print(f"{count} files")
    folder = f"{homes_of(sites.folder, 'home')}/{count}"
    make_files(folder, count)
    command = max(timed(sites, "dataset", "add", "many", folder) for _ in range(2))
    timed(sites, "dataset", "copy", "many", "away")
    timed(sites, "submit", "--wait", "--time", "1h", "--sites", "away", "--dataset", "many", "--wrap",
          f'cd $HANSA_DATASET_MANY && [ $(find . -type f | wc -l) = {count} ] && grep -qx 16 flat/sample-{16:012}.txt')
    peaks = {"command": command, "origin": daemon_peak_mib(sites.home), "host": daemon_peak_mib(sites.away)}
    print(f"  peak MiB: {peaks}")
    return peaks


def main(count=1_000_000):
    pool = "name=cpu,nodes=1,cpus=2,memory_gb=4"
    with Federation(home=pool, away=pool) as sites:
        sites.start()
        few, many = send(sites, count // 10), send(sites, count)
    assert all(many[name] <= peak + GROWTH_MAX_MIB for name, peak in few.items()), "memory grew with the files"


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
