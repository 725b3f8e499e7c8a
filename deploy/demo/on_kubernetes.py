#!/usr/bin/env python3
"""./dev demo --kubernetes: a site on Kubernetes, one on Slurm and one on plain processes, as one federation.

Ends with 0 if a script from the Slurm site ran in pods and its results came back, and if jobs went the other way too.
"""
import argparse
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True

from command import Answer, DemoError, hansa  # noqa: E402
from federation import Federation, Site  # noqa: E402
from isolation import note_on_guests  # noqa: E402
from mixed import FINAL, PATIENCE_S, TESTBED as SLURM, say, wait  # noqa: E402
from scenario import Scenario, SitePlan  # noqa: E402

KUBERNETES = SLURM.with_name("kubernetes-testbed")
TESTBED_IMAGE = "10.26.0.1:26500/bash:1"
SITES = [
    SitePlan("campus", "a university", "cn/east/suzhou", backend="slurm"),
    SitePlan("cloud", "an AI centre", "cn/east/suzhou", [{"name": "cpu", "nodes": 2, "cpus": 1, "memory_gb": 1}],
             backend="kubernetes"),
    SitePlan("lab", "a company", "cn/east/kunshan", [{"name": "h800", "model": "nvidia-h800", "nodes": 1,
                                                     "accelerators": 8, "cpus": 16, "memory_gb": 64}]),
]
SCRIPT = """#!/bin/sh
#SBATCH --job-name=count --nodes=2 --mem=256M --time=10
#SBATCH --constraint=cloud
mkdir counts
srun sh -c 'grep -c GATTACA sample-$SLURM_PROCID.txt >counts/$SLURM_PROCID; echo "task $SLURM_PROCID in $(hostname)"' | sort
echo $(($(cat counts/0) + $(cat counts/1))) >total.txt
"""


class KubernetesSite(Site):
    init_options: list[str] = []

    def hansa(self, *arguments: object, cwd: Path | None = None) -> Answer:
        return super().hansa(*arguments, *(self.init_options if arguments[0] == "init" else []), cwd=cwd)


def open_sites(federation: Federation, kubeconfig: Path, image: str) -> None:
    plain = federation.sites["cloud"]
    cloud = federation.sites["cloud"] = KubernetesSite(plain.plan, plain.folder, plain.programs)
    cloud.init_options = ["--kubeconfig", str(kubeconfig), "--default-image", image, "--label", "cloud"]
    federation.make()
    check = subprocess.run([cloud.programs / "hansad", "--check", cloud.config], text=True, capture_output=True, check=False)
    if check.returncode != 0:
        raise DemoError(f"the cluster of {kubeconfig} can't be a site:\n{check.stdout}{check.stderr}")
    slurm, config = federation.folder / "slurm", federation.sites["campus"].config
    subprocess.run([SLURM / "up", slurm, "campus"], check=True, stdout=subprocess.DEVNULL)
    config.write_text(config.read_text().replace("\n[slurm]\n", f'\n[slurm]\nconf = "{slurm}/campus/slurm.conf"\n', 1))
    federation.open([plan.name for plan in SITES], wait)
    wait(PATIENCE_S, lambda: all(map(knows_all_pools, federation.running())), "every site to know what the others have")


def knows_all_pools(site: Site) -> bool:
    sites = (site.get("/v1/sites") or {"sites": []})["sites"]
    return sum(any(pool["units_free"] is not None for pool in each["pools"]) for each in sites) == len(SITES)


def finish(origin: Site, job: str, host: str) -> None:
    wait(PATIENCE_S, lambda: (origin.get(f"/v1/jobs/{job}") or {}).get("state") in FINAL, f"the end of {job}")
    found = origin.get(f"/v1/jobs/{job}")
    if (found["state"], found["host"]) != ("COMPLETED", host):
        raise DemoError(f"{job} ended {found['state']} at {found['host']} ({found['reason']}), not COMPLETED at {host}")
    say(f"  {job} from {origin.name} ran at {host}: {found['resources']}")


def a_script_runs_in_pods(campus: Site, folder: Path) -> None:
    folder.mkdir()
    (folder / "count.sh").write_text(SCRIPT)
    for task, lines in enumerate((1200, 800)):
        (folder / f"sample-{task}.txt").write_text("GATTACA\nCATTAG\n" * lines)
    say("".join(f"  | {line}\n" for line in SCRIPT.splitlines()) + "  $ sbatch count.sh")
    answer = hansa(campus.programs / "hansa-sbatch", campus.socket, "--parsable", "count.sh", cwd=folder)
    if answer.code != 0:
        raise DemoError(f"campus did not take the script: {answer.err}")
    finish(campus, answer.out, "cloud")
    for name, wanted in ((f"slurm-{answer.out}.out", "task 0 in pod0\ntask 1 in pod1\n"), ("total.txt", "2000\n")):
        found = (folder / name).read_text() if (folder / name).exists() else None
        if found != wanted:
            raise DemoError(f"{name} in the submission folder holds {found!r}, not {wanted!r}")
        say(f"  {name} in the submission folder: {'; '.join(wanted.splitlines())}")


def jobs_leave_the_cluster(cloud: Site) -> None:
    for model, host in (("a100", "campus"), ("h800", "lab")):
        finish(cloud, cloud.must("submit", "--parsable", "--time", "10m", "--gpu", model, "--gpus", "2", "--wrap", "true"), host)


def show(programs: Path, kubeconfig: Path, image: str) -> int:
    federation = Federation(Scenario("kubernetes", "", SITES), programs)
    try:
        say("campus runs on Slurm, cloud on Kubernetes, lab on processes")
        open_sites(federation, kubeconfig, image)
        if note := note_on_guests(federation.sites["lab"]):
            say(note)
        say("a script that is submitted at campus runs in two pods:")
        a_script_runs_in_pods(federation.sites["campus"], federation.folder / "project")
        say("jobs from cloud go where their accelerators are:")
        jobs_leave_the_cluster(federation.sites["cloud"])
        say("all went as it should")
        return 0
    except DemoError as error:
        for site in federation.running():
            say(f"{site.name}: {site.last_words()}")
        print(f"the demo failed: {error}", file=sys.stderr)
        return 1
    finally:
        if (federation.folder / "slurm").exists():
            subprocess.run([SLURM / "down", federation.folder / "slurm"], check=False)
        federation.end()


def show_in_testbed(build_dir: Path) -> int:
    """Starts this program again in the network of a new cluster."""
    with tempfile.TemporaryDirectory(prefix="hansa-kube.") as folder:
        cluster = Path(folder, "kube")
        say("starting a Kubernetes of two nodes on this machine")
        try:
            if status := subprocess.run([KUBERNETES / "up", cluster], stdout=subprocess.DEVNULL, check=False).returncode:
                print("to use a cluster that you have: ./dev demo --kubernetes --kubeconfig FILE", file=sys.stderr)
                return status
            with subprocess.Popen([KUBERNETES / "run", cluster, sys.executable, __file__, build_dir, "--kubeconfig",
                                   cluster / "tenant.conf", "--image", TESTBED_IMAGE]) as demo:
                return demo.wait()
        finally:
            if (cluster / "cgroups").exists():
                subprocess.run([KUBERNETES / "down", cluster], check=False)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev demo --kubernetes")
    parser.add_argument("build_dir", type=Path, help=argparse.SUPPRESS)
    parser.add_argument("--kubeconfig", type=Path, help="use this cluster, whose pods must be able to reach this machine")
    parser.add_argument("--image", default="docker.io/library/busybox:1", help="with --kubeconfig: any image with a shell")
    options = parser.parse_args()
    try:
        if options.kubeconfig:
            return show(options.build_dir.resolve() / "bin", options.kubeconfig.resolve(), options.image)
        return show_in_testbed(options.build_dir)
    except KeyboardInterrupt:
        return 130


if __name__ == "__main__":
    sys.exit(main())
