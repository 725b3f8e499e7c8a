"""What a company needs for its own code, through the API: saved images, the files of data sets, and its results."""
import gzip
import json
import os
import random
import shutil
import subprocess
import tarfile
import unittest
from datetime import datetime, timedelta
from pathlib import Path
from urllib.parse import quote

import support  # noqa: F401
from companies import PlatformSite, refusal, until_stored, upload_image
from images import Image, Index, Registry, entry, needs_image_tools, squash, tar_of
from sites import DEADLINE_S, PROGRAMS, wait_until


@needs_image_tools
class OwnCode(PlatformSite):
    @classmethod
    def configure(cls):
        cls.registry = Registry(cls.sites.folder, password=True)
        cls.addClassCleanup(cls.registry.close)
        Path(cls.home.folder, "policy.toml").write_text(f'[images]\nregistries = ["{cls.registry.address}/team"]\nsize_max = "8MiB"\n')
        cls.home.set("limits", "history_s = 864000")

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana, cls.other = cls.company("Lakeside Robotics"), cls.company("Silk Weavers")
        cls.file = Path(cls.sites.folder, "image.tar")

    def archive(self, image):
        image.archive(self.file)
        return self.file.read_bytes()

    def mark_in(self, name):
        return self.ana.log_of(self.ana.submit("cat /mark", image=f"saved:{name}", placement={"sites": ["taihu"]}))

    def ended(self, command, **fields):
        job = self.ana.submit(command, outputs=["*"], placement={"sites": ["taihu"]}, **fields)
        wait_until(lambda: self.ana.json(f"/v1/jobs/{job}?wait=10")["outputs_home"], "its results are home")
        return job

    def test_an_uploaded_image_replaces_its_namesake_outlasts_a_restart_and_is_private(self):
        both = Index(Image({"mark": "arm"}, architecture="arm64"), Image({"mark": "oci"}))
        self.assertEqual(refusal(upload_image(self.ana, "app", self.archive(both))), (200, None))
        self.assertEqual(self.mark_in("app"), "oci")
        saved = self.file.with_name("docker.tar")
        subprocess.run(["skopeo", "copy", "-q", Image({"mark": "docker"}).archive(self.file), f"docker-archive:{saved}"], check=True)
        self.assertEqual(refusal(upload_image(self.ana, "app", gzip.compress(saved.read_bytes(), 1))), (200, None))
        self.home.stop()
        self.home.start()
        job = self.ana.hansa("submit", "--parsable", "--image", "saved:app", "--output", "none*", "--", "cat", "/mark", cwd="/")
        self.assertEqual(self.ana.log_of(job.stdout.strip()), "docker", job.stderr)
        self.assertNotIn(b"image+", self.ana.ask("/v1/datasets").body)
        self.assertEqual(refusal(self.other.ask("/v1/jobs", {"arguments": ["true"], "image": "saved:app"})), (404, "image_not_saved"))
        self.assertEqual([each.ask("/v1/images/app", method="DELETE").status for each in (self.other, self.ana, self.ana)], [404, 204, 404])

    def test_files_of_apptainer_and_enroot_run_with_their_variables_and_a_refusal_names_its_cause(self):
        for ending, variables in ((".sif", {".singularity.d/env/90-environment.sh": "export WORD=set"}), (".sqsh", {"etc/environment": "WORD=set"})):
            whole = squash(self.file.with_suffix(ending), {"mark": ending, **variables}).read_bytes()
            self.assertEqual(refusal(upload_image(self.ana, "tool", whole)), (200, None))
            self.assertEqual(self.ana.log_of(self.ended("echo $WORD; cat /mark", image="saved:tool")), f"set\n{ending}")
            self.assertEqual(refusal(upload_image(self.ana, "tool", whole[:20000]))[1], "image_file_cut")
        large = squash(self.file.with_name("large.sif"), {"zeros": bytes(12 << 20)}).read_bytes()
        self.assertEqual(refusal(upload_image(self.ana, "tool", large))[1], "image_too_large")

    def test_a_file_that_is_no_whole_image_is_refused_and_leaves_nothing(self):
        whole = self.archive(Image({"mark": "a"}))
        outside = self.file.with_name("outside")
        with tarfile.open(self.file) as tar:
            tar.extractall(outside)
        linked = tar_of([entry("index.json", (outside / "index.json").read_bytes()),
                         entry("blobs", type=tarfile.SYMTYPE, linkname=str(outside / "blobs"))])
        for content in (b"", b"notes", whole[:9000], gzip.compress(whole, 1)[:9000], tar_of([entry("a.py")]), linked):
            self.assertEqual(refusal(upload_image(self.other, "bad", content))[1], "image_upload_unknown")
        self.assertEqual(refusal(upload_image(self.other, "bad", gzip.compress(bytes(40 << 20), 1)))[1], "image_unpacks_too_large")
        self.assertEqual(self.other.json("/v1/uploads")["uploads"], [])

    def test_a_login_fetches_from_a_listed_registry_once_and_is_not_kept(self):
        form = {"name": "private", "reference": self.registry.push(Image({"mark": "private"}), "team/app:1")}
        login = dict(zip(("user", "password"), Registry.LOGIN.split(":")))
        self.assertEqual(refusal(until_stored(self.ana, "/v1/images", form | login)), (200, None))
        self.assertEqual(self.mark_in("private"), "private")
        self.assertEqual(list(Path(self.home.folder).glob("state/images/**/logins.json")), [])
        for change, code in (({}, "image_not_fetched"), (login | {"password": "wrong"}, "image_not_fetched"),
                             (login | {"reference": f"{self.registry.address}/else"}, "image_registry_not_listed"),
                             ({"reference": f"oci-archive:{self.registry.folder}/pushed.tar"}, "image_registry_not_listed")):
            self.assertEqual(refusal(until_stored(self.other, "/v1/images", form | change))[1], code)

    @unittest.skipUnless(shutil.which("chromium"), "needs chromium")
    def test_the_page_fetches_an_image_with_a_login(self):
        world = {"port": self.port, "token": self.other.token, "image": self.registry.push(Image({"mark": "by page"}), "team/web:2"),
                 "login": Registry.LOGIN, "build": str(Path(PROGRAMS).parent), "chromium": shutil.which("chromium"), "deadline": DEADLINE_S * 1000}
        subprocess.run(["node", Path(__file__).with_name("page_images.mjs")], check=True, env=dict(os.environ, WORLD=json.dumps(world)))

    def test_results_become_a_data_set_whose_files_only_its_owner_reads(self):
        large = random.Random(1).randbytes(5 << 20)
        inputs = {"entries": [{"path": "large", "kind": "file", **self.ana.json("/v1/files", large)}]}
        job = self.ended("mkdir '图 5%' unused; touch empty; for i in $(seq 205); do echo $i >'图 5%'/$i; done", inputs=inputs)
        self.assertGreaterEqual(self.other.ask(f"/v1/datasets/kept/results?job={job}", {}).status, 400)
        for _ in range(2):
            self.assertEqual(refusal(until_stored(self.ana, f"/v1/datasets/kept/results?job={job}", {})), (200, None))
        self.assertEqual([each["version"] for each in self.ana.json("/v1/datasets")["datasets"]], [1])
        self.assertEqual([each["path"] for each in self.ana.json("/v1/datasets/kept/files")["files"]], ["empty", "large", "图 5%25"])
        pages = [self.ana.json(f"/v1/datasets/kept@1/files?folder={quote('图 5%25')}&offset={offset}") for offset in (0, 200)]
        self.assertEqual([(len(page["files"]), page["more"]) for page in pages], [(200, True), (5, False)])
        self.assertEqual(self.ana.ask(f"/v1/datasets/kept/content?path={quote('图 5%25/77')}").body, b"77\n")
        pieces = [self.ana.ask(f"/v1/datasets/kept/content?path=large&offset={offset << 20}").body for offset in (0, 4, 5)]
        self.assertTrue(b"".join(pieces) == large)
        self.assertEqual(refusal(self.other.ask("/v1/datasets/kept/content?path=large")), (404, "dataset_not_found"))

    def test_a_data_set_from_results_keeps_links_and_executable_bits(self):
        job = self.ended("mkdir -p a/b; echo 'echo ran' >a/b/run; chmod +x a/b/run; ln -s a/b last; for i in $(seq 300); do echo $i >a.$i; done")
        self.assertEqual(refusal(until_stored(self.ana, f"/v1/datasets/tools/results?job={job}", {})), (200, None))
        self.addCleanup(self.ana.ask, "/v1/datasets/tools", method="DELETE")
        script = "cd $HANSA_DATASET_TOOLS; readlink last; last/run; test -x a.99 || cat a.99"
        sent = self.ana.hansa("submit", "--parsable", "--dataset", "tools", "--output", "none*", "--wrap", script, cwd="/")
        self.assertEqual(self.ana.log_of(sent.stdout.strip()), "a/b\nran\n99\n", sent.stderr)

    def test_unchanged_inputs_stay_out_on_request_and_a_job_says_how_long_results_are_kept(self):
        file = {"kind": "file", "mode": "0755", **self.ana.json("/v1/files", b"a\n")}
        inputs = {"entries": [{"path": path, **file} for path in ("lib/same", "changed", "gone")], "modified": ["2026-01-01T00:00:00Z"] * 3}
        for changes_only, expected in ((False, {"changed", "lib/same"}), (True, {"changed"})):
            job = self.ended("echo b >changed; rm gone", inputs=inputs, changes_only=changes_only)
            self.assertEqual({each["path"] for each in self.ana.json(f"/v1/jobs/{job}/outputs")["entries"] if each["kind"] == "file"}, expected)
        view = self.ana.json(f"/v1/jobs/{job}")
        self.assertEqual(datetime.fromisoformat(view["results_kept_until"]) - datetime.fromisoformat(view["ended"]), timedelta(days=10))
        self.assertIn("kept until", self.ana.hansa("job", job).stdout)

    def test_a_job_or_array_whose_results_are_all_discarded_no_longer_says_that_they_are_kept(self):
        def is_kept(job):
            return {"kept until" in self.ana.hansa("job", job).stdout, "results_kept_until" in self.ana.json(f"/v1/jobs/{job}/why")["job"]}

        array = self.ana.submit("echo a", array="1-2")
        self.ana.hansa("wait", array, check=True)
        for job, array_stays in ((self.ended("echo a"), True), (f"{array}_1", True), (f"{array}_2", False)):
            self.assertEqual(is_kept(job), {True})
            self.ana.hansa("discard", job, check=True)
            self.assertEqual((is_kept(job), is_kept(array)), ({False}, {array_stays}))


if __name__ == "__main__":
    unittest.main()
