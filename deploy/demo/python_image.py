"""The image of the demo's development machines: Python, pip and, where it is installed, Jupyter.

It is made of this machine's own Debian packages, so the demo needs no registry.
"""
import re
import shutil
import subprocess
import tarfile
from pathlib import Path
from typing import Iterable, Iterator

from command import DemoError

PYTHON = ("bash", "dash", "coreutils", "grep", "tar", "ncurses-base", "libc-bin", "python3-pip")
JUPYTER = ("jupyter-notebook", "python3-ipykernel")
UNUSED = re.compile(r"/usr/share/(doc|man|info|locale|lintian)/|/tests?/")


def output_of(*words: str) -> str:
    return subprocess.run(words, text=True, capture_output=True, check=False).stdout


def with_dependencies(wanted: Iterable[str]) -> set[str]:
    """Those that are installed."""
    needs: dict[str, list[str]] = {}
    for line in output_of("dpkg-query", "-W", "-f", "${db:Status-Status};${Package};${Pre-Depends},${Depends}\n").splitlines():
        status, name, named = line.split(";")
        if status == "installed":
            needs[name] = re.findall(r"(?:^|[,|]) *([a-z0-9][\w.+-]*)", named)
    found, open_names = set(), list(wanted)
    while open_names:
        name = open_names.pop()
        if name in needs and name not in found:
            found.add(name)
            open_names += needs[name]
    return found


def files_of(packages: set[str]) -> Iterator[Path]:
    """With the compiled modules, which no package lists. Each by its real folder, since /bin may be a link."""
    yield from (path for path in map(Path, ("/bin", "/sbin", "/lib", "/lib64")) if path.is_symlink())
    for line in output_of("dpkg-query", "-L", *sorted(packages)).splitlines():
        path = Path(line)
        if not line.startswith("/") or UNUSED.search(line) or not (path.is_symlink() or path.is_file()):
            continue
        yield path.parent.resolve() / path.name
        if path.suffix == ".py":
            yield from (path.parent.resolve() / "__pycache__").glob(f"{path.stem}.*.pyc")


def pack_image(paths: Iterable[Path], archive: Path) -> None:
    """An image that has these files of this machine at their own paths."""
    work = archive.with_suffix(".work")
    work.mkdir(parents=True)
    with tarfile.open(work / "layer.tar", "w") as layer:
        for path in sorted(set(paths)):
            layer.add(path, recursive=False)
    for line in ("umoci init --layout layout", "umoci new --image layout:python", "umoci raw add-layer --image layout:python layer.tar",
                 "umoci config --image layout:python --config.env PATH=/usr/bin:/bin", f"tar -C layout -cf ../{archive.name} ."):
        done = subprocess.run(line.split(), cwd=work, text=True, capture_output=True, check=False)
        if done.returncode != 0:
            raise DemoError(f"{line} failed: {done.stderr}")
    shutil.rmtree(work)


def build_python_image(archive: Path) -> bool:
    """False on a system without Debian's packages."""
    packages = with_dependencies(PYTHON + JUPYTER) if shutil.which("dpkg-query") else set()
    if "python3-pip" in packages:
        pack_image(files_of(packages), archive)
    return archive.exists()
