"""Users' data sets, at hosts that see nothing of their files."""
import hashlib
import json
import os
import shutil
import unittest
from pathlib import Path

import support  # noqa: F401
from person import USER, Person, needs_root
from sites import Federation, free_port_pair, wait_until
from web_site import Client

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8"
GPUS = "name=gpu,model=a100,nodes=1,accelerators=1,cpus=4,memory_gb=8"


class DataSets(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, east=POOL, west=POOL, strict=GPUS)
        cls.addClassCleanup(cls.sites.close)
        cls.home, cls.port = cls.sites.home, free_port_pair()
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"')
        cls.home.set("volumes", 'quota_bytes = "100MiB"\nfiles_max = 3100')
        cls.home.set("placement", "answer_by_ms = 3000")
        cls.sites.east.set("datasets", 'declared = "/usr/share"')
        cls.sites.strict.set("volumes", 'cache_bytes_max = "3MiB"')
        Path(cls.sites.strict.folder, "policy.toml").write_text('[datasets]\nsize_max = "5MiB"\n', encoding="utf-8")
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.home)

    def add(self, name, line, options=""):
        return json.loads(self.me.shell(f"mkdir -p ~/{name}; cd ~/{name}; {line}; hansa dataset add --json {name} . {options}"))

    def submit(self, options, line):
        return self.me.shell(f"hansa submit --parsable {options} --wrap '{line}'")

    def log(self, job):
        return self.me.shell(f"hansa wait {job} >&2; hansa logs {job}")

    def restart_home(self):
        self.home.kill()
        self.home.start()
        self.home.sees(self.sites.east, self.sites.west, self.sites.strict)

    def refused(self, line):
        done = self.me.run(line)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def test_a_job_reads_the_same_files_at_home_and_away_and_changes_none(self):
        self.add("many", "mkdir 'a b'; seq 3000 | split -l1 -a4 - 'a b/'; head -c 9M /dev/urandom > 大")
        digest = "find . -type f -exec md5sum {} + | LC_ALL=C sort | md5sum"
        wanted = self.me.shell(f"cd ~/many; {digest}; rm -r ~/many")
        for site in ("home", "east"):
            script = f"cd $HANSA_DATASET_MANY || exit; (touch new; rm -f 大; echo >> 大) 2> /dev/null; {digest}"
            self.assertEqual(self.me.output(script, f"--dataset many --sites {site}"), wanted)

    def test_a_job_keeps_the_version_of_its_submission_through_removal_and_restart(self):
        self.add("text", "echo one > file")
        read = "cat $HANSA_DATASET_TEXT/file"
        early = self.submit("--hold --array 1-3 --dataset text --sites west", read)
        self.assertEqual([self.add("text", line)["version"] for line in ("true", "echo two > file")], [1, 2])
        self.assertEqual(self.log(self.submit("--dataset text@1", read)), "one")
        self.me.shell("hansa dataset remove text@1")
        self.assertIn("no data set text@1", self.refused("hansa submit --dataset text@1 --wrap true"))
        self.restart_home()
        self.me.shell(f"hansa release {early}")
        self.assertEqual(self.log(f"{early}_3"), "one")
        self.assertEqual(self.log(self.submit("--dataset text:require", read)), "two")
        self.assertRegex(self.me.shell("hansa dataset list"), rf"text +2 +{USER}")

    def test_work_follows_its_data_and_why_says_so(self):
        for site, other in (("west", "east"), ("east", "west")):
            self.add(site, f"yes {site} | head -c 60M > file")
            self.assertIn(f"are at {site}", self.me.shell(f"hansa dataset copy {site} {site}"))
            job = self.submit(f"--dataset {site} --sites east,west", "echo $HANSA_SITE")
            self.assertEqual(self.log(job), site)
            self.assertIn(f"{site} has the job's", self.me.shell(f"hansa why {job}"))
            job = self.submit(f"--dataset {site} --sites {other}", "true")
            self.log(job)
            self.assertRegex(self.me.shell(f"hansa why {job}"), rf"{other} lacks 60\S* MiB")

    def test_it_goes_only_to_its_sites_also_from_inside_a_job(self):
        self.add("near", "echo near > file", "--sites west")
        self.add("other", "echo other > file")
        for line in ("hansa dataset copy near east", "hansa submit --dataset near --sites east --wrap true"):
            self.assertIn("may not go to east", self.refused(line))
        children = (f"hansa submit {words} --wrap true" for words in ("--dataset near --sites east", "--dataset other@1"))
        said = self.log(self.submit("--dataset near --sites east,west", "; ".join(("echo $HANSA_SITE", *children, "true"))))
        self.assertRegex(said, r"(?s)^west.*may not go to east.*no data set other@1")

    def test_a_host_declines_by_its_policy_and_its_cache(self):
        for size, why in ((6, "takes 5242880 at most"), (4, "volumes.cache_bytes_max")):
            self.add("large", f"truncate -s {size}M file")
            self.assertIn(why, self.refused("hansa dataset copy large strict"))
            self.assertIn(why, self.me.run("hansa submit --test-only --gpus 1 --dataset large --wrap true 2>&1").stdout)

    def test_a_restarted_host_keeps_what_a_running_job_reads(self):
        for name in ("used", "next"):
            self.add(name, "head -c 2M /dev/urandom > file")
        job = self.submit("--gpus 1 --dataset used", self.sites.until_released("used") + "; wc -c < $HANSA_DATASET_USED/file")
        self.home.wait_for(job, "RUNNING")
        self.sites.strict.kill()
        self.sites.strict.start()
        wait_until(lambda: "no room" in self.refused("hansa dataset copy next strict"), "the cache is full")
        self.sites.release("used")
        self.assertEqual(self.log(job), str(2 << 20))
        self.me.shell("hansa dataset copy next strict")

    def test_a_stalled_transfer_shows_its_progress_holds_no_accelerator_and_goes_on(self):
        added = self.add("slow", "truncate -s 1M a; echo last > b")
        last = hashlib.blake2b(b"last\n", digest_size=32).hexdigest()
        chunk, = Path(self.home.folder).glob(f"state/volumes/*/{added['hash']}/{last}")
        aside = chunk.rename(chunk.with_suffix(".aside"))
        os.mkfifo(chunk)  # the origin's disk hangs here
        job = self.submit("--gpus 1 --dataset slow", "cat $HANSA_DATASET_SLOW/b")
        wait_until(lambda: self.home.job(job)["staged_bytes"] == 1 << 20, "the first file is at the host")
        self.assertRegex(self.me.shell(f"hansa job {job}"), r"(?s)MiB are at the host.*dataset slow@1")
        self.assertEqual(self.log(self.submit("--gpus 1", "echo passed")), "passed")
        self.assertIsNone(self.home.job(job)["started"])
        aside.rename(chunk)
        self.restart_home()
        self.assertEqual(self.log(job), "last")

    def test_an_operators_later_name_wins_unless_a_version_is_named(self):
        self.add("later", "echo mine > file")
        self.home.set("datasets", 'later = "/usr/share"')
        self.restart_home()
        self.assertEqual(self.log(self.submit("--dataset later:require", "echo $HANSA_DATASET_LATER")), "/usr/share")
        self.assertIn("write later@1", self.me.shell("hansa submit --dataset later --wrap true 2>&1"))
        self.assertEqual(self.log(self.submit("--dataset later@1", "cat $HANSA_DATASET_LATER/file")), "mine")

    def test_an_operators_name_wins(self):
        self.assertIn("operator of east declares", self.refused("hansa dataset add declared ."))
        self.assertEqual(self.log(self.submit("--dataset declared:require", "echo $HANSA_DATASET_DECLARED")), "/usr/share")

    def test_limits_and_mistakes_are_named(self):
        for line, why in (("truncate -s 101M f", "quota"), ("seq 3101 | xargs touch", "3100 files"), ("mkfifo p", "/p'"),
                          ("ln -s $PWD loop", "loop")):
            self.assertIn(why, self.refused(f"cd $(mktemp -d -p ~); {line}; hansa dataset add bad ."))
        for words, why in (("add Bad .", "not a name"), ("add a nowhere", "nowhere"), ("remove bad", "no data set bad")):
            self.assertIn(why, self.refused(f"hansa dataset {words}"))

    def test_a_job_whose_data_is_lost_fails_and_the_same_files_mend_it(self):
        added = self.add("lost", "echo lost > file")
        jobs = [self.submit(f"--hold --dataset lost --sites {site}", "true") for site in ("home", "east")]
        shutil.rmtree(*Path(self.home.folder).glob(f"state/volumes/*/{added['hash']}"))
        for job in jobs:
            self.me.shell(f"hansa release {job}")
            self.assertIn("upload it again", json.dumps(self.home.wait_for(job, "FAILED")))
        self.assertEqual(self.add("lost", "true")["version"], 1)
        self.assertEqual(self.log(self.submit("--dataset lost", "cat $HANSA_DATASET_LOST/file")), "lost")

    def test_a_program_uploads_its_own_and_gets_no_other_by_name_or_hash(self):
        mine = self.add("same", "echo private > file")
        api = Client(self.port, self.home.hansa("token", "create", "--user", "ana").stdout.strip())
        self.assertEqual(api.json("/v1/datasets"), {"datasets": []})
        self.assertEqual(api.ask("/v1/datasets", {"name": "same", "volume": mine["hash"]}).status, 404)
        volume = {"kind": "environment", "hash": mine["hash"], "mount": "/home/ana/env"}
        self.assertIn(b"volume_not_stored", api.ask("/v1/jobs", {"arguments": ["true"], "volumes": [volume]}).body)
        for query, status in (("d/f", 204), ("d/f&offset=2", 204), ("d/f&offset=9", 400), ("../f", 400), ("d", 409)):
            self.assertEqual(api.ask(f"/v1/datasets/same/files?path={query}", b"ab", "PUT").status, status, query)
        self.assertEqual(api.json("/v1/datasets", {"name": "same"})["bytes"], 4)
        job = api.submit("cat $HANSA_DATASET_SAME/d/f", placement={"sites": ["east"], "datasets": [{"name": "same"}]})
        api.json(f"/v1/jobs/{job}?wait=50")
        self.assertEqual(api.ask(f"/v1/jobs/{job}/logs").body, b"abab")
        self.assertEqual(api.ask(f"/v1/datasets/same?user={USER}", method="DELETE").status // 100, 4)
        self.assertEqual(self.home.hansa("dataset", "remove", "same", "--user", "ana").returncode, 0)
        self.assertEqual(api.json("/v1/datasets"), {"datasets": []})

    @needs_root
    def test_neither_another_account_nor_another_guest_reads_the_cache(self):
        self.add("secret", "echo hidden-words > file")
        other = Person(self.home, "man")
        for site in ("home", "east"):
            words = self.log(self.submit(f"--dataset secret --sites {site}", "cat $HANSA_DATASET_SECRET/file"))
            self.assertEqual(words, "hidden-words")
            cached = Path(getattr(self.sites, site).folder, "state/cache").rglob("file")
            (path,) = (each.parent for each in cached if each.read_bytes() == b"hidden-words\n")
            self.assertNotIn(words, other.run(f"cat {path}/file").stdout)
            self.assertNotIn(words, other.output(f"cat {path}/file", "--sites east"))


if __name__ == "__main__":
    unittest.main()
