"""How soon a job in an image starts, each figure beside its reference in the same run.

A first start counts from the submission, with the image only in a registry on loopback, to the end of a job that does
nothing. Its reference is `skopeo copy` and `umoci unpack`. Later starts stand beside a job without an image, and beside
`podman run` where podman is installed.
"""
import argparse
import os
import re
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent.parent / "integration/support"))
from images import Image, Registry  # noqa: E402
from sites import PROGRAMS, Federation  # noqa: E402

LAYERS = 4
POOL = "name=cpu,nodes=1,cpus=2,memory_gb=4"


def seconds(line):
    begin = time.monotonic()
    subprocess.run(line, shell=True, check=True, stdout=subprocess.DEVNULL)
    return time.monotonic() - begin


def build_image(registry, mib):
    """As software is: it compresses to a half, and has ten small files for each MiB."""
    seconds(f"skopeo copy -q {Image().archive('base.tar')} oci:built:image")
    for layer in range(LAYERS):
        for number in range(mib // LAYERS):
            folder = Path(f"layer/{number}")
            folder.mkdir(parents=True)
            for name, blocks in enumerate([984, *[4] * 10]):
                (folder / str(name)).write_bytes(b"".join(os.urandom(512) * 2 for _ in range(blocks)))
        seconds(f"umoci --log=error insert --rootless --image built:image layer /opt/{layer} && rm -r layer")
    image = registry.push("oci:built:image", "large")
    shutil.rmtree("built")
    return image


def job_line(site, image=None):
    return f"{PROGRAMS}/hansa submit --parsable --wait --sites {site} {f'--image {image}' if image else ''} -- true"


def first_start(sites, image, host):
    os.sync()
    tools = seconds(f"skopeo copy -q --src-tls-verify=false docker://{image} oci:copied:image && "
                    "umoci --log=error unpack --rootless --image copied:image bundle")
    seconds("rm -rf copied bundle; sync")
    ours = seconds(job_line(host, image))
    print(f"first start: {ours:.1f} s; skopeo copy and umoci unpack {tools:.1f} s: {ours / tools:.2f} times as long")
    for name, site in sites.sites.items():
        peak_kib = re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{site.process.pid}/status").read_text())[0]
        print(f"peak memory of hansad at {name}: {int(peak_kib) // 1024} MiB")


def later_starts(image, small_image, host, repeat):
    """podman gets a small image: without overlays it would copy the large one for each start."""
    lines = {"without an image": job_line(host), "from the cached image": job_line(host, image)}
    if shutil.which("podman"):
        podman = ("podman --root $PWD/podman --runroot $PWD/run --tmpdir $PWD/tmp --storage-driver vfs "
                  "--cgroup-manager cgroupfs --events-backend none")
        seconds(f"{podman} pull -q --tls-verify=false {small_image}")
        limits = "--ulimit nofile=1024:1024 --ulimit nproc=1024:1024"  # its defaults may be above what we have
        lines["by podman run"] = f"{podman} run --rm {limits} --network host {small_image} true"
        trial = subprocess.run(lines["by podman run"], shell=True, text=True, capture_output=True, check=False)
        if trial.returncode != 0:
            print(f"podman run fails here: {trial.stderr.strip()}")
            del lines["by podman run"]
    rounds = [[seconds(line) for line in lines.values()] for _ in range(repeat)]
    for name, times in zip(lines, zip(*rounds)):
        print(f"a start {name}: {statistics.median(times):.3f} s")


def main():
    words = argparse.ArgumentParser(description=__doc__)
    words.add_argument("--mib", type=int, default=2048, help="size of the unpacked image")
    words.add_argument("--repeat", type=int, default=15)
    words.add_argument("--at", choices=("origin", "host"), default="host", help="where the jobs run")
    args = words.parse_args()
    with Federation(origin=POOL, host=POOL).start() as sites:
        os.chdir(sites.folder)
        os.environ.update(HANSA_SOCKET=f"{sites.origin.folder}/hansa.sock", XDG_CACHE_HOME=f"{sites.folder}/cache")
        registry = Registry(sites.folder)
        try:
            print(f"an image of {args.mib} MiB, run at the {args.at}")
            image = build_image(registry, args.mib)
            first_start(sites, image, args.at)
            later_starts(image, registry.push(Image(), "small"), args.at, args.repeat)
        finally:
            registry.close()


if __name__ == "__main__":
    main()
