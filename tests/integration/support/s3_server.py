"""A real S3 server, SeaweedFS, beside a platform and a company that has a bucket there."""
import json
import os
import random
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from companies import PlatformSite
from nginx import listens
from sites import DEADLINE_S, PROGRAMS, free_ports, wait_until

WEED = shutil.which(f"{os.environ.get('HANSA_SEAWEEDFS', Path(PROGRAMS).parent / 'seaweedfs')}/bin/weed")
SECRET = "only-for-rclone"
READER_SECRET = "only+to/read"
LARGE = random.Random(1).randbytes(5 << 20)


def start_s3(case, folder):
    identity = {"name": "ana", "credentials": [{"accessKey": "ana", "secretKey": SECRET}], "actions": ["Admin"]}
    reader = {"name": "reader", "credentials": [{"accessKey": "AKREAD", "secretKey": READER_SECRET}], "actions": ["Read", "List"]}
    (folder / "s3.json").write_text(json.dumps({"identities": [identity, reader]}))
    ports = {f"{part}.port{kind}": free_ports(1) for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
    server = case.enterClassContext(subprocess.Popen(
        [WEED, "-logtostderr", "server", "-ip=127.0.0.1", "-dir=.", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0",
         "-master.peers=none", "-master.telemetry=false", "-master.volumeSizeLimitMB=32", "-volume.max=32",
         "-volume.minFreeSpace=0", "-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock",
         *(f"-{name}={port}" for name, port in ports.items())], cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
    for name, port in ports.items():  # no option moves these sockets
        case.addClassCleanup(Path(f"/tmp/seaweedfs-{name.split('.')[0]}-grpc-{port}.sock").unlink, missing_ok=True)
    case.addClassCleanup(server.kill)
    wait_until(lambda: listens(ports["s3.port"]), "the S3 server listens")
    return f"http://127.0.0.1:{ports['s3.port']}"


@unittest.skipUnless(WEED and shutil.which("rclone"), "needs rclone, and SeaweedFS from ./dev setup")
class WithBucket(PlatformSite):
    @classmethod
    def configure(cls):
        cls.endpoint = start_s3(cls, Path(cls.enterClassContext(tempfile.TemporaryDirectory())))
        cls.home.set("volumes", f"bytes_max = {8 << 20}")

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.ana = self.company(self.folder.name)
        for name in ("tmp", "scans/图片"):
            (self.folder / name).mkdir(parents=True)
        (self.folder / "scans/图片/a b").write_bytes(LARGE)
        (self.folder / ".rclone.conf").write_text(
            f"[oss]\ntype = s3\nprovider = Other\nendpoint = {self.endpoint}\naccess_key_id = ana\nsecret_access_key = {SECRET}\n")
        self.variables = dict(PATH=f"{PROGRAMS}:{os.environ['PATH']}", HOME=self.folder, TMPDIR=self.folder / "tmp",
                              HANSA_URL=f"http://127.0.0.1:{self.port}", HANSA_TOKEN=self.ana.token,
                              AWS_ENDPOINT_URL=self.endpoint, AWS_ACCESS_KEY_ID="ana", AWS_SECRET_ACCESS_KEY=SECRET,
                              AWS_EC2_METADATA_DISABLED="true")
        self.shell("rclone copy scans oss:lab/scans")

    def shell(self, line, fails=False):
        done = subprocess.run(line, shell=True, cwd=self.folder, env=self.variables, text=True, capture_output=True,
                              timeout=DEADLINE_S)
        self.assertEqual(done.returncode != 0, fails, done.stdout + done.stderr)
        self.assertEqual(os.listdir(self.folder / "tmp"), [])
        return done.stdout + done.stderr
