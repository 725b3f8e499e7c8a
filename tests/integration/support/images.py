"""Small container images, built without any tool, and a real registry on loopback to hold them."""
import base64
import functools
import gzip
import hashlib
import io
import json
import re
import shutil
import socket
import struct
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

from sites import DEADLINE_S, free_ports, wait_until

TOOLS = ("skopeo", "umoci", "bwrap", "busybox", "docker-registry", "sqfstar")
needs_image_tools = unittest.skipUnless(all(map(shutil.which, TOOLS)), f"needs {', '.join(TOOLS)}")
OCI = "application/vnd.oci.image."


def entry(name, content=b"", **fields):
    """One member of a layer. `fields` are those of tarfile.TarInfo, such as type, mode and linkname."""
    content = content.encode() if isinstance(content, str) else content
    info = tarfile.TarInfo(name)
    for field, value in {"size": len(content), "mode": 0o755, **fields}.items():
        setattr(info, field, value)
    return info, content


def closed_folder(name):
    return entry(name, type=tarfile.DIRTYPE, mode=0o700)


def tar_of(entries):
    with io.BytesIO() as packed:
        with tarfile.open(fileobj=packed, mode="w") as tar:
            for info, content in entries:
                tar.addfile(info, io.BytesIO(content))
        return packed.getvalue()


@functools.cache
def busybox():
    """A layer with /bin/sh and the usual small programs. It has no bash."""
    names = set(subprocess.check_output(["busybox", "--list"], text=True).split()) - {"busybox"}
    links = [f"bin/{name}" for name in sorted(names)] + ["usr/bin/env"]
    return tar_of([entry("bin/busybox", Path(shutil.which("busybox")).read_bytes()),
                   *(entry(link, type=tarfile.SYMTYPE, linkname="/bin/busybox") for link in links)])


def with_c_library(program):
    """The files that an image needs to run this program of the machine, by their paths."""
    paths = [program, *re.findall(r"(/\S+) \(0x", subprocess.check_output(["ldd", program], text=True))]
    return {path[1:]: Path(path).read_bytes() for path in paths}


def digest_of(content):
    return "sha256:" + hashlib.sha256(content).hexdigest()


def add_blob(blobs, kind, content):
    """Returns its descriptor."""
    content = content if isinstance(content, bytes) else json.dumps(content).encode()
    blobs[digest_of(content)] = content
    return {"mediaType": OCI + kind, "digest": digest_of(content), "size": len(content)}


class Archivable:
    def archive(self, path, folders=("blobs", "blobs/sha256")):
        """Writes it to a file, and returns what --image takes."""
        blobs = {}
        index = {"schemaVersion": 2, "manifests": [self.add_to(blobs)]}
        Path(path).write_bytes(tar_of([
            entry("oci-layout", '{"imageLayoutVersion":"1.0.0"}'), entry("index.json", json.dumps(index)),
            *(entry(folder, type=tarfile.DIRTYPE) for folder in folders),
            *(entry("blobs/" + digest.replace(":", "/"), content) for digest, content in blobs.items())]))
        return f"oci-archive:{path}"

    @property
    def digest(self):
        return self.add_to({})["digest"]


class Image(Archivable):
    def __init__(self, files=None, env=None, architecture="amd64", base=busybox, layers=(), **config):
        """Its layers: `base` unless None, then `layers` (lists of entries), then `files` (executable, by path)."""
        own = [[entry(*file) for file in files.items()]] if files else []
        self.layers = ([base()] if base else []) + [tar_of(layer) for layer in [*layers, *own]]
        self.env = {"PATH": "/usr/local/bin:/usr/bin:/bin", **(env or {})}
        self.config = config
        self.platform = {"architecture": architecture, "os": "linux"}

    def add_to(self, blobs):
        variables = [f"{name}={value}" for name, value in self.env.items()]
        config = {**self.platform, "config": {"Env": variables, **self.config},
                  "rootfs": {"type": "layers", "diff_ids": [digest_of(layer) for layer in self.layers]}}
        layers = [add_blob(blobs, "layer.v1.tar+gzip", gzip.compress(layer, 1, mtime=0)) for layer in self.layers]
        return add_blob(blobs, "manifest.v1+json", {"schemaVersion": 2, "mediaType": OCI + "manifest.v1+json",
                                                    "config": add_blob(blobs, "config.v1+json", config), "layers": layers})


class Index(Archivable):
    """One name for images of several architectures."""

    def __init__(self, *images):
        self.images = images

    def add_to(self, blobs):
        manifests = [{**image.add_to(blobs), "platform": image.platform} for image in self.images]
        return add_blob(blobs, "index.v1+json", {"schemaVersion": 2, "mediaType": OCI + "index.v1+json", "manifests": manifests})


def squash(path, files):
    """Writes busybox, a device and these files as enroot would, or as Apptainer would if the name ends with .sif."""
    with tarfile.open(fileobj=io.BytesIO(busybox())) as base:
        entries = [(each, base.extractfile(each).read() if each.isfile() else b"") for each in base]
    entries += [entry("dev/null", type=tarfile.CHRTYPE, devmajor=1, devminor=3), *(entry(*file) for file in files.items())]
    subprocess.run(["sqfstar", "-quiet", "-no-progress", "-force", path], input=tar_of(entries), check=True)
    if path.suffix == ".sif":
        content = path.read_bytes()
        header = struct.pack("<32s10s3s3s16x8q", b"#!/usr/bin/env run-singularity\n", b"SIF_MAGIC", b"01", b"02",
                             0, 0, 0, 1, 4096, 585, 8192, len(content))
        partition = struct.pack("<i?3I3q160x2i3s", 0x4004, True, 1, 0xf0000001, 0, 8192, len(content), len(content), 1, 2, b"02")
        path.write_bytes(header.ljust(4096, b"\0") + partition.ljust(4096, b"\0") + content)
    return path


class Registry:
    """With `password` it answers only to LOGIN."""
    LOGIN = "ana:open-sesame"
    HASHED_LOGIN = "ana:$2b$04$wA.Qr6Zjomemezac2jON6ubkxZfAHFTeK560dK8BpPYDI/RRBqJMi"

    def __init__(self, folder, password=False):
        self.folder = Path(tempfile.mkdtemp(dir=folder))
        self.port = free_ports(1)
        self.address = f"127.0.0.1:{self.port}"
        config = {"version": "0.1", "log": {"level": "error"}, "http": {"addr": self.address},
                  "storage": {"filesystem": {"rootdirectory": str(self.folder)}}}
        if password:
            (self.folder / "users").write_text(self.HASHED_LOGIN + "\n")
            config["auth"] = {"htpasswd": {"realm": "test", "path": str(self.folder / "users")}}
        (self.folder / "config.yml").write_text(json.dumps(config))
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(["docker-registry", "serve", self.folder / "config.yml"], stdout=log, stderr=log)
        wait_until(self.listens, "the registry listens")

    def listens(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def push(self, image, name, *options):
        """Returns what --image takes. `image` may also be a source as skopeo names it."""
        source = image if isinstance(image, str) else image.archive(self.folder / "pushed.tar")
        subprocess.run(["skopeo", "copy", "--quiet", "--all", "--dest-tls-verify=false", "--dest-creds", self.LOGIN,
                        *options, source, f"docker://{self.address}/{name}"], check=True, timeout=DEADLINE_S)
        return f"{self.address}/{name}"

    def docker_config(self):
        """What `docker login` writes to ~/.docker/config.json."""
        return json.dumps({"auths": {self.address: {"auth": base64.b64encode(self.LOGIN.encode()).decode()}}})

    def downloads(self, repository):
        """How many blobs were asked for."""
        return (self.folder / "log").read_text().count(f'"GET /v2/{repository}/blobs/')

    def close(self):
        self.process.kill()
        self.process.wait()
