"""The job that brings its own software: an image that the demo builds, with a program that no site has."""
import shutil
import subprocess
from pathlib import Path

from checks import found, need
from command import DemoError
from jobs import Job, resources

TOOLS = ("skopeo", "umoci", "busybox")
PROGRAM = """#!/bin/busybox sh
busybox awk '!/^>/ { all += length; gc += gsub(/[GC]/, "") } END { print ENVIRON["TOOL_NAME"] ": " gc " of " all }' "$1"
"""


def missing_tools() -> list[str]:
    return [tool for tool in TOOLS if not shutil.which(tool)]


def build_image(folder: Path) -> None:
    programs = folder / "root/bin"
    programs.mkdir(parents=True)
    shutil.copy(str(shutil.which("busybox")), programs)
    (programs / "sh").symlink_to("busybox")
    (programs / "gc-content").write_text(PROGRAM)
    (programs / "gc-content").chmod(0o755)
    for line in ("umoci init --layout layout", "umoci new --image layout:tool",
                 "umoci insert --rootless --image layout:tool root /",
                 "umoci config --image layout:tool --config.env PATH=/bin --config.env TOOL_NAME=gc-content",
                 "skopeo copy oci:layout:tool oci-archive:tool.tar"):
        done = subprocess.run(line.split(), cwd=folder, text=True, capture_output=True, check=False)
        if done.returncode != 0:
            raise DemoError(f"{line} failed: {done.stderr}")


def check(results: Path) -> str:
    """The log may begin with the host's notice that its guests have no network."""
    printed = found(results, "stdout", 1)[0].read_text().strip().rpartition("\n")[2]
    need(printed == "gc-content: 2000 of 7000", f"it printed '{printed}'")
    return "a program of its own image counted 2000 of 7000 bases"


def genome_job(folder: Path, origin: str, host: str) -> Job:
    build_image(folder)
    (folder / "sample.fasta").write_text(">sample\n" + "GATTACA\n" * 1000)
    return Job("BioBay: a tool in an image", origin,
               [*resources("--name", "genome", "--sites", host), "--image", "oci-archive:tool.tar", "--input",
                "sample.fasta", "--", "gc-content", "sample.fasta"], folder, check, hosts={host})
