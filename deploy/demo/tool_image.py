"""A small image for the platform's catalogue, made of busybox."""
import shutil
import subprocess
from pathlib import Path

from command import DemoError

TOOLS = ("skopeo", "umoci", "busybox")


def missing_tools() -> list[str]:
    return [tool for tool in TOOLS if not shutil.which(tool)]


def build_image(folder: Path) -> None:
    programs = folder / "root/bin"
    programs.mkdir(parents=True)
    shutil.copy(str(shutil.which("busybox")), programs)
    (programs / "sh").symlink_to("busybox")
    for line in ("umoci init --layout layout", "umoci new --image layout:tool",
                 "umoci insert --rootless --image layout:tool root /",
                 "umoci config --image layout:tool --config.env PATH=/bin",
                 "skopeo copy oci:layout:tool oci-archive:tool.tar"):
        done = subprocess.run(line.split(), cwd=folder, text=True, capture_output=True, check=False)
        if done.returncode != 0:
            raise DemoError(f"{line} failed: {done.stderr}")
