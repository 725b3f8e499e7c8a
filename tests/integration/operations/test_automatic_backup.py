"""The daemon makes backups by itself, and a site comes back from them with its files."""
import json
import os
import random
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import PROGRAMS, Federation, UnixConnection, wait_until
from strangers import must

CATALOGUE = '[[template]]\nname = "greet"\ntitle = "Greet"\nfiles = ["scripts/greet.sh"]\ncommand = ["sh", "greet.sh"]\n'


class AutomaticBackup(unittest.TestCase):
    def setUp(self):
        self.federation = self.enterContext(Federation(taihu="name=cpu,nodes=1,cpus=2,memory_gb=4"))
        self.site = self.federation.taihu
        self.top = Path(self.federation.folder)
        self.backups = self.top / "backups"
        self.site.set("backup", f"folder = '{self.backups}'\ndatasets = true\ninputs = true")

    def status(self):
        return json.loads(self.site.hansa("status", "--json").stdout)

    def problems(self):
        return {each["code"]: each["text"] for each in self.status()["problems"]}

    def start(self):
        self.site.start()
        wait_until(lambda: self.status()["last_backup"], "the first backup is made")

    def write(self, path, text):
        (self.top / path).parent.mkdir(exist_ok=True)
        (self.top / path).write_text(text, encoding="utf-8")

    def add_dataset(self):
        self.write("scans/one", "a scan\n")
        self.write("scans/large", random.Random(1).randbytes(3 << 20).hex())
        must(self.site, "dataset", "add", "scans", str(self.top / "scans"))

    def chunks(self):
        return {path: path.stat().st_mtime_ns for path in self.backups.glob("taihu.files/*/*.zst")}

    def test_a_lost_site_comes_back_with_data_sets_templates_and_inputs(self):
        self.write("taihu/templates.toml", "\ufeff" + CATALOGUE.replace("\n", "\r\n"))
        self.write("taihu/scripts/greet.sh", "echo hello\n")
        self.site.set("platform", "templates = 'templates.toml'")
        self.start()
        self.add_dataset()
        self.write("work/input", "an input\n")
        job = self.site.submit("--hold", "--input", "input", "--dataset", "scans", "--wrap",
                               "cat input $HANSA_DATASET_SCANS/one", cwd=self.top / "work")
        must(self.site, "backup", "--now")
        once = self.chunks()
        must(self.site, "backup", "--now")
        self.assertEqual(self.chunks(), once)
        self.assertIn("with 1 jobs", self.site.hansa("backup", "verify").stdout)
        self.site.kill()
        self.site.lose_folder()
        (self.top / "work/input").unlink()
        must(self.site, "restore", str(self.backups), self.site.folder)
        self.site.start()
        must(self.site, "release", job)
        self.site.wait_for(job, "COMPLETED", "FAILED")
        self.assertEqual(self.site.hansa("logs", job).stdout, "an input\na scan\n")
        self.assertIn("greet", self.site.hansa("template", "list").stdout)

    def test_verify_finds_damage_and_the_next_backup_mends_a_chunk(self):
        self.start()
        self.add_dataset()
        must(self.site, "backup", "--now")
        chunk = max(self.chunks())
        chunk.chmod(0o600)
        chunk.write_bytes(b"rot")
        self.assertIn("lacks 1 chunks", self.site.hansa("backup", "verify").stderr)
        must(self.site, "backup", "--now")
        must(self.site, "backup", "verify", str(self.backups))
        newest = max(self.backups.glob("*.backup"))
        newest.write_bytes(newest.read_bytes().replace(b"Allowed", b"ALLOWED"))
        self.assertIn("is damaged", self.site.hansa("backup", "verify", str(newest)).stderr)

    def test_chunks_that_are_unreadable_or_left_behind_fail_verify_and_stop_no_restore(self):
        self.start()
        self.add_dataset()
        must(self.site, "backup", "--now")
        max(self.chunks()).chmod(0)
        read_only = self.top / "read-only"
        read_only.mkdir()
        shutil.copy(max(self.backups.glob("*.backup")), read_only)
        read_only.chmod(0o500)
        self.addCleanup(read_only.chmod, 0o700)
        bound_by_modes = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []
        for folder in (self.backups, read_only):
            for words in (["backup", "verify", folder], ["restore", folder, f"{folder}.site"]):
                done = subprocess.run([*bound_by_modes, f"{PROGRAMS}/hansa", *words], capture_output=True, text=True)
                self.assertRegex(done.stderr, r"lacks \d+ chunks")
            self.assertTrue(Path(f"{folder}.site/state/journal.db").exists())

    def test_old_backups_go_with_the_chunks_that_only_they_need(self):
        self.start()
        empty = max(self.backups.glob("*.backup")).read_bytes()
        self.add_dataset()
        must(self.site, "backup", "--now")
        must(self.site, "dataset", "remove", "scans")
        self.site.stop()
        max(self.backups.glob("*.backup")).rename(self.backups / "taihu-20200101T000000Z.backup")
        must(self.site, "backup", "--now")
        self.assertTrue(self.chunks())
        for day in range(2, 9):
            (self.backups / f"taihu-2020010{day}T000000Z.backup").write_bytes(empty)
        must(self.site, "backup", "--now")
        self.assertEqual((len(list(self.backups.glob("*.backup"))), self.chunks()), (6, {}))

    def test_the_next_backup_comes_when_the_newest_is_too_old(self):
        self.start()
        max(self.backups.glob("*.backup")).rename(self.backups / "taihu-20200101T000000Z.backup")
        wait_until(lambda: len(list(self.backups.glob("*.backup"))) == 2, "another backup is made")

    def test_status_tells_of_a_failing_backup_and_of_changes_that_await_a_restart(self):
        self.backups.write_text("no folder")
        self.site.start()
        wait_until(lambda: "backup_failed" in self.problems(), "the failure shows")
        self.backups.unlink()
        self.site.set("backup", "interval_s = 120")
        self.site.set("gossip", "helpers = 4")
        self.site.process.send_signal(signal.SIGHUP)
        wait_until(lambda: "backup_failed" not in self.problems(), "a backup is made")
        self.assertRegex(self.site.hansa("status").stdout, r"(?s)of the daemon: gossip.helpers\n.*last backup .* min ago")
        connection = UnixConnection(f"{self.site.folder}/hansa.sock")
        self.addCleanup(connection.close)
        connection.request("GET", "/metrics")
        self.assertRegex(connection.getresponse().read().decode(), r"\nhansa_backup_timestamp_seconds [1-9]")
        self.site.drop_keys("helpers")
        self.assertNotIn("restart_needed", self.problems())
        self.site.set("gossip", "helpers = many")
        self.assertIn("config_broken", self.problems())


if __name__ == "__main__":
    unittest.main()
