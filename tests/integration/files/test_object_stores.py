"""Data sets and results in a real S3 server, SeaweedFS, through the user's rclone."""
import os
import subprocess
import unittest

import support  # noqa: F401
from s3_server import SECRET, WithBucket
from sites import PROGRAMS, wait_until


class ObjectStores(WithBucket):
    def ended(self, command, **fields):
        job = self.ana.submit(command, outputs=["out"], **fields)
        self.shell(f"hansa wait {job}")
        return job

    def test_data_goes_from_a_bucket_through_another_site_into_a_bucket_and_no_daemon_gets_the_key(self):
        self.assertIn("version 1", self.shell("hansa dataset add scans s3://lab/scans"))
        job = self.ended("cat $HANSA_DATASET_SCANS/图片/* > out", placement={"sites": ["taihu"], "datasets": [{"name": "scans"}]})
        self.assertIn(", in s3://lab/run\n", self.shell(f"hansa fetch {job} s3://lab/run"))
        self.shell("rclone cat oss:lab/run/out | cmp - scans/*/*")
        self.assertEqual(self.shell(f"grep -rls {SECRET} {self.sites.folder}", fails=True), "")

    def test_a_remote_gives_one_object_and_takes_a_data_set_and_an_array_beside_it(self):
        self.shell("hansa dataset add one 'oss:lab/scans/图片/a b' && hansa dataset get one oss://lab/all")
        self.shell(f"hansa fetch --only out {self.ended('echo > out', array='1-2')} oss:lab/all")
        self.assertEqual(sorted(self.shell("rclone lsf -R --files-only oss:lab/all").splitlines()), ["1/out", "2/out", "a b"])

    def test_an_object_of_the_same_size_and_time_is_replaced(self):
        self.shell("echo old > out && touch -d @1000000000 out && rclone copy out oss:lab/again")
        self.shell(f"hansa fetch {self.ended('echo new > out; touch -d @1000000000 out')} oss:lab/again")
        self.assertEqual(self.shell("rclone cat oss:lab/again/out"), "new\n")

    def test_a_folder_with_a_colon_stays_a_folder(self):
        self.assertIn("means a local folder", self.shell(f"hansa fetch {self.ended('echo > out')} run-12:30"))
        self.shell("test -f run-12:30/out && hansa dataset add run run-12:30")

    def test_each_failure_names_its_cause_and_makes_no_version(self):
        self.shell("cp scans/*/* scans/second && rclone copy scans oss:lab/large")
        for line, cause in {"hansa dataset add x s3://lab/absent": "holds no files",
                            "hansa dataset add x s3://lab/large": "at most 8",
                            "hansa dataset add x s3://": "names no bucket",
                            "hansa dataset add x cos://lab": "no remote 'cos'",
                            "AWS_SECRET_ACCESS_KEY=wrong hansa dataset add x s3://lab/scans": "SignatureDoesNotMatch",
                            f"AWS_SECRET_ACCESS_KEY=wrong hansa fetch {self.ended('echo > out')} s3://lab/x": "rclone failed",
                            f"PATH={PROGRAMS} hansa dataset add x s3://lab/scans": "install it"}.items():
            self.assertIn(cause, self.shell(line, fails=True))
        self.assertEqual(self.ana.json("/v1/datasets")["datasets"], [])

    def test_a_killed_command_leaves_no_files(self):
        with subprocess.Popen([f"{PROGRAMS}/hansa", "dataset", "add", "x", "s3://lab/scans"],
                              env=dict(self.variables, RCLONE_BWLIMIT="10k")) as command:
            wait_until(lambda: list(self.folder.glob("tmp/*/*")), "rclone writes")
            command.kill()
        wait_until(lambda: not os.listdir(self.folder / "tmp"), "its folder is removed")


if __name__ == "__main__":
    unittest.main()
