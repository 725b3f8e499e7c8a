#!/usr/bin/python3
"""markers.py plant|find PLACES: leaves a marker in each place, or prints the places in which it is found.

PLACES is JSON: a word, a number for ports and keys, folders and addresses. Each is one that the test made or owns.
"""
import contextlib
import ctypes
import glob
import json
import os
import socket
import subprocess
import sys
import time
from pathlib import Path

libc = ctypes.CDLL(None)
held = []


def succeeds(line):
    return subprocess.run(line, shell=True, capture_output=True, check=False).returncode == 0


def in_file(path):
    return lambda: path.write_text("x") and path.chmod(0o644), path.read_text


def in_socket(family, address):
    def plant():
        held.append(socket.create_server(address, family=family))

    def find():
        with socket.socket(family) as client:
            client.settimeout(10)
            return client.connect_ex(address) == 0
    return plant, find


def in_keyring(ring, word):
    return (lambda: succeeds(f"keyctl timeout $(keyctl add user {word} x {ring}) 600"),
            lambda: succeeds(f"keyctl search {ring} user {word}") or word in Path("/proc/keys").read_text())


def places_of(word, number, folders, addresses):
    create = 0o1666
    queue = f"/{word}".encode()
    return {
        **{f"file {each}": in_file(Path(each, word)) for each in folders},
        **{f"socket {each}": in_socket(socket.AF_UNIX, f"{each}/{word}.socket") for each in folders},
        **{f"port {each}": in_socket(socket.AF_INET, (each, number)) for each in addresses},
        "abstract socket": in_socket(socket.AF_UNIX, f"\0{word}"),
        "user keyring": in_keyring("@u", word),
        "session keyring": in_keyring("@us", f"{word}-session"),
        "shared memory": (lambda: libc.shmget(number, 4096, create), lambda: libc.shmget(number, 0, 0) >= 0),
        "semaphore": (lambda: libc.semget(number, 1, create), lambda: libc.semget(number, 0, 0) >= 0),
        "queue": (lambda: libc.mq_open(queue, os.O_CREAT, 0o666, None), lambda: libc.mq_open(queue, 0) >= 0),
        "process": (lambda: Path("/proc/self/comm").write_text(word), lambda: succeeds(f"grep -qs {word} /proc/*/comm")),
        "root of a process": (lambda: None, lambda: glob.glob(f"/proc/*/root/dev/shm/{word}")),
        "terminal": (lambda: os.utime(os.openpty()[1], (number, number)),
                     lambda: any(os.stat(each).st_mtime == number for each in glob.glob("/dev/pts/*"))),
    }


def main(act, where):
    os.umask(0)
    if act == "plant":
        where["folders"] = [os.path.expandvars(each) for each in where["folders"]]
    found = []
    for name, (plant, find) in places_of(**where).items():
        with contextlib.suppress(OSError):
            if act == "plant":
                plant()
        with contextlib.suppress(OSError):
            if find():
                found.append(name)
    print(json.dumps({"where": where, "found": found}), flush=True)
    if act == "plant":
        time.sleep(600)


if __name__ == "__main__":
    main(sys.argv[1], json.loads(sys.argv[2]))
