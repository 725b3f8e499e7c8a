"""How fast many small files travel to a job and back, against tar and zstd in the same run.

A job gets a folder of small files at another site, changes each of them and gives them back. What counts is the time from
the submission to the job's start, and from its end until its owner has the results. Bundles have fewer entries than the
files of the comparison, so several jobs share them.
"""
import argparse
import os
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.dirname(__file__))
from bundle import two_sites  # noqa: E402

FILES_PER_JOB = 16_000
CHANGE = """
import os, time
open(os.path.join({marks!r}, 'started-{part}'), 'w').write(str(time.time()))
for folder, _, names in os.walk('{part}'):
    for name in names:
        with open(os.path.join(folder, name), 'r+b') as file:
            file.write(b'changed')
open(os.path.join({marks!r}, 'ended-{part}'), 'w').write(str(time.time()))
"""


def make_files(folder, count, size):
    for i in range(count):
        below = os.path.join(folder, str(i // 200))
        if i % 200 == 0:
            os.makedirs(below)
        with open(os.path.join(below, str(i)), "wb") as file:
            file.write(os.urandom(size // 4).hex().encode().ljust(size, b"."))


def tar_there_and_back(folder, scratch):
    begin = time.monotonic()
    source = folder
    for target in ("there", "back"):
        target = os.path.join(scratch, target)
        os.makedirs(target)
        subprocess.run(f"tar -c -C '{source}' . | zstd -q | zstd -q -d | tar -x -C '{target}'", shell=True, check=True)
        source = target
    return time.monotonic() - begin


def moment(path):
    with open(path, encoding="utf-8") as file:
        return float(file.read())


def there_and_back(origin, folder, part, marks):
    """Seconds to the job's start, and from its end to its results in the owner's folder."""
    begin = time.time()
    job = origin.submit("--sites", "taihu", "-c", "2", "--input", part, "--output", part, "--",
                        "python3", "-c", CHANGE.format(marks=marks, part=part), cwd=folder)
    origin.wait_for(job, "COMPLETED")
    done = origin.hansa("wait", job)
    assert done.returncode == 0, done.stderr
    fetched = origin.hansa("fetch", job, os.path.join(folder, "results-" + part))
    assert fetched.returncode == 0, fetched.stderr
    return moment(f"{marks}/started-{part}") - begin, time.time() - moment(f"{marks}/ended-{part}")


def main():
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("--files", type=int, default=50_000)
    words.add_argument("--bytes", type=int, default=1000, help="size of each")
    args = words.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        os.chmod(folder, 0o755)
        marks = os.path.join(folder, "witness")
        os.mkdir(marks)
        os.chmod(marks, 0o777)  # jobs run as another user
        tar, times = 0.0, []
        origin, host = two_sites(folder)
        try:  # in turns, so that both find the files in memory and the disk in the same state
            for first in range(0, args.files, FILES_PER_JOB):
                part = f"part{len(times)}"
                make_files(os.path.join(folder, part), min(FILES_PER_JOB, args.files - first), args.bytes)
                tar += tar_there_and_back(os.path.join(folder, part), os.path.join(folder, "tar-" + part))
                times.append(there_and_back(origin, folder, part, marks))
        finally:
            origin.kill()
            host.kill()
    there, back = (sum(column) for column in zip(*times))
    print(f"{args.files} files of {args.bytes} bytes there and back: {there:.1f} + {back:.1f} s; "
          f"tar and zstd {tar:.1f} s: {(there + back) / tar:.1f} times as long")


if __name__ == "__main__":
    main()
