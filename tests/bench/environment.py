"""How long a submission with a large activated environment takes: the first, and the next ones against find."""
import argparse
import os
import shutil
import statistics
import subprocess
import sys
import time

sys.path[:0] = [os.path.dirname(__file__), os.path.join(os.path.dirname(__file__), "../integration/support")]
from sites import Federation  # noqa: E402
from small_files import make_files  # noqa: E402

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=8"


def seconds_of(deed):
    begin = time.monotonic()
    deed()
    return time.monotonic() - begin


def main():
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("--files", type=int, default=50_000)
    count = words.parse_args().files
    with Federation(home=POOL, away=POOL) as sites:
        venv, project = f"{sites.folder}/venv", f"{sites.folder}/project"
        make_files(f"{venv}/lib", count, 4000)
        for i in range(count // 100):  # as many compiled modules as an environment for science has
            shutil.copy("/bin/true", f"{venv}/lib/{i}.so")
        os.mkdir(project)
        sites.start()
        time.sleep(3)  # files that changed a moment ago are always read again

        def submit():
            done = sites.home.hansa("submit", "--in-place", "--hold", "--json", "--wrap", "true", cwd=project,
                                    variables={"VIRTUAL_ENV": venv, "XDG_CACHE_HOME": sites.folder})
            assert '"needs_met":"everywhere"' in done.stdout, done.stdout + done.stderr

        first = seconds_of(submit)
        again = statistics.median(seconds_of(submit) for _ in range(5))
        listing = seconds_of(lambda: subprocess.run(["find", venv, "-size", "+1G"], check=True))
    print(f"{count} files: first submission {first:.2f} s, each further one {again:.2f} s; find {listing:.2f} s")


if __name__ == "__main__":
    main()
