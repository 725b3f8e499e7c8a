"""Data sets that stay in a real S3 server, from which hosts fetch them."""
import hashlib
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from odd_store import OddStore
from s3_server import LARGE, READER_SECRET, WithBucket


def bytes_written_by(site):
    return int(re.search(r"wchar: (\d+)", Path(f"/proc/{site.process.pid}/io").read_text())[1])


class LinkedDatasets(WithBucket):
    pools = dict(WithBucket.pools, closed=WithBucket.pools["taihu"])

    @classmethod
    def configure(cls):
        super().configure()
        for name, site in cls.sites.sites.items():  # the server is on loopback
            site.write_policy(f'[network]\notherwise = "{"none" if name == "closed" else "host"}"\n')
        cls.sites.taihu.inside = ["env", "RCLONE_DRY_RUN=true"]  # rclone would copy nothing if it got the host's variables

    def setUp(self):
        if "hansa:sandbox" not in self.home.hansa("sites", "--json").stdout:
            self.skipTest("this machine has no sandbox")
        super().setUp()
        self.place = f"lab/{self.folder.name}"
        self.shell(f"cp scans/*/* 'scans/#a+b&$c' && touch scans/empty && rclone copy scans oss:{self.place}")
        (self.folder / "key").write_text(f"access_key_id = AKREAD\nsecret_access_key = {READER_SECRET}\n")

    def link(self, options=""):
        return self.shell(f"hansa dataset link scans s3://{self.place} --key-file key {options}")

    def submit(self, command, site="taihu"):
        return self.ana.submit(f"cd $HANSA_DATASET_SCANS; {command}", placement={"sites": [site], "datasets": [{"name": "scans"}]})

    def test_a_host_fetches_more_than_the_origin_would_store_and_nothing_shows_the_key(self):
        before = bytes_written_by(self.home)
        self.assertRegex(self.link(), "(?s)key would travel with a job.*will hold the key")
        job = self.submit("md5sum */* *c; touch new || echo unchangeable; env; cat ../* /proc/*/environ; true")
        log = self.ana.log_of(job)
        self.assertEqual(log.count(hashlib.md5(LARGE).hexdigest()), 2, self.shell(f"hansa job {job}"))
        self.assertIn("unchangeable", log)
        self.assertLess(bytes_written_by(self.home) - before, len(LARGE) / 2)
        self.assertNotIn(READER_SECRET, log + self.shell(f"hansa job --json {job}; hansa dataset list --json"))
        for holder in self.shell(f"grep -rlsF {READER_SECRET} {self.sites.folder}; true").split():
            self.assertRegex(holder, r"/wujiang/state/volumes/\w+/\w+/key$")

    def test_an_object_that_changed_fails_the_job_until_the_data_set_is_linked_again(self):
        self.shell(f"echo old | rclone rcat oss:{self.place}/a")
        self.link()
        self.shell(f"echo new | rclone rcat oss:{self.place}/a")
        job = self.submit("cat a")
        self.shell(f"hansa wait {job}", fails=True)
        self.assertRegex(self.shell(f"hansa job {job}"), "'a' in .* has changed")
        self.assertIn("version 2", self.link())
        self.assertEqual(self.ana.log_of(self.submit("cat a")), "new\n")

    def test_an_object_that_does_not_match_its_checksum_is_taken_only_if_the_user_says_so(self):
        wrong = "--header-upload 'X-Amz-Meta-Md5chksum: EREREREREREREREREREREQ=='"
        self.shell(f"cat scans/*/* scans/*c >a; rclone copy --s3-upload-cutoff 0 --ignore-checksum {wrong} a oss:{self.place}")
        self.link()
        self.assertIn("--no-checksums", self.home.wait_for(self.submit("true"), "FAILED", "COMPLETED")["reason"])
        self.link("--no-checksums")
        self.assertEqual(self.ana.log_of(self.submit("wc -c <a")), f"{2 * len(LARGE)}\n")

    def test_a_later_object_is_left_out_and_the_cached_copy_serves_only_its_own_company(self):
        self.link()
        first, self.ana = self.ana, self.company("Other")
        self.variables["HANSA_TOKEN"] = self.ana.token
        self.link()
        self.shell(f"echo | rclone rcat oss:{self.place}/later")
        self.assertEqual(self.ana.log_of(self.submit("ls | wc -l")), "3\n")
        self.shell(f"rclone delete oss:{self.place}/empty")
        self.assertEqual(self.ana.log_of(self.submit("ls | wc -l")), "3\n")
        self.ana = first
        self.home.wait_for(self.submit("true"), "FAILED")

    def test_the_link_outlasts_a_restart_and_serves_a_job_at_home(self):
        self.shell(f"rclone delete oss:{self.place}/图片")  # as a host, the origin takes 8 MiB
        self.link()
        self.home.kill()
        self.home.start().sees(self.sites.taihu, self.sites.closed)
        self.assertEqual(self.ana.json("/v1/datasets")["datasets"][0]["linked_to"], f"s3://{self.place}")
        self.assertEqual(self.ana.log_of(self.submit("ls empty", "wujiang")), "empty\n")

    def test_linking_names_an_object_that_no_host_could_read(self):
        store = OddStore(self, self.endpoint)
        store.refusals = {"cold": "InvalidObjectState"}
        self.shell(f"echo 1 | rclone rcat oss:{self.place}/cold")
        self.assertRegex(self.shell(f"hansa dataset link scans s3://{self.place} --key-file key --endpoint {store.endpoint}", fails=True),
                         "'cold'.* archive storage")

    def test_a_host_lists_many_folders_at_once_and_a_lasting_refusal_ends_the_job(self):
        self.shell(f"for n in $(seq 40); do mkdir -p many/$n; echo $n >many/$n/f; done; rclone copy many oss:{self.place}")
        store = OddStore(self, self.endpoint)
        self.link(f"--endpoint {store.endpoint}")
        self.assertEqual(self.ana.log_of(self.submit("cat 40/f")), "40\n")
        self.assertLess(sum("prefix=" in request for request in store.requests), 10)
        self.shell(f"echo longer | rclone rcat oss:{self.place}/locked")
        self.link(f"--endpoint {store.endpoint}")
        store.refusals = {"locked": "KMS.DisabledException"}
        self.assertIn("KMS.DisabledException", self.home.wait_for(self.submit("true"), "FAILED")["reason"])

    def test_a_host_whose_guests_have_no_network_does_not_bid(self):
        self.link()
        self.assertIn("no network", self.shell("hansa quote --time 1m --sites closed --dataset scans; true"))

    def test_each_refusal_names_its_cause(self):
        self.link()
        for words, cause in {"link x s3://lab/scans": "--key-file",
                             "link x s3://lab/scans --no-key": "AccessDenied",
                             "link x s3://lab/absent --key-file key": "holds no files",
                             "link x scans --key-file key": "s3://lab/scans",
                             "get scans here": "is linked",
                             "copy scans taihu": "is linked"}.items():
            self.assertIn(cause, self.shell(f"hansa dataset {words}", fails=True))


if __name__ == "__main__":
    unittest.main()
