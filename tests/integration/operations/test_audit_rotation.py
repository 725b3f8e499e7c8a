"""The audit log of a running daemon, after another program did to its file what logrotate does."""
import gzip
import json
import shutil
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import Federation, wait_until


class AuditRotation(unittest.TestCase):
    def setUp(self):
        sites = Federation(taihu="name=cpu,nodes=1,cpus=2,memory_gb=4")
        self.addCleanup(sites.close)
        sites.start()
        self.site = sites.taihu
        self.folder = Path(self.site.folder) / "audit"
        self.file = self.folder / "000000000001.jsonl"
        self.rotated = self.folder / "000000000001.jsonl.1"
        self.act("drain")

    def act(self, verb):
        self.assertEqual(self.site.hansa(verb).returncode, 0)
        self.wait_for_line(verb)

    def wait_for_line(self, act):
        wait_until(lambda: any(f'"act":"{act}"' in file.read_text() for file in self.folder.glob("*.jsonl")),
                   f"a current file has a line about {act}")

    def verify(self):
        return self.site.hansa("audit", "verify", self.site.folder)

    def problems(self):
        return "\n".join(problem["text"] for problem in json.loads(self.site.hansa("status", "--json").stdout)["problems"])

    def expect_whole(self):
        self.act("resume")
        self.assertEqual(self.problems(), "")
        self.site.stop()
        self.assertIn("is valid: 5 lines from line 1 on, 1 seals\n", self.verify().stdout)

    def expect_loss_named(self):
        self.wait_for_line("moved")
        self.assertIn("was removed, truncated or moved away, with lines up to 2;", self.problems())
        self.act("resume")
        self.assertIn("lines 1 to 2 are not in this folder", self.verify().stdout)

    def compress(self):
        self.rotated.with_suffix(".1.gz").write_bytes(gzip.compress(self.file.read_bytes()))
        self.file.unlink()

    def test_a_renamed_file_stays_part_of_the_log(self):
        self.file.rename(self.rotated)
        self.file.touch()
        self.assertRegex(self.verify().stdout, "is valid: [23] lines from line 1 on")
        self.expect_whole()

    def test_a_copied_and_truncated_file_stays_part_of_the_log(self):
        shutil.copy(self.file, self.rotated)
        self.file.write_text("")
        self.expect_whole()

    def test_a_compressed_file_stays_part_of_the_log(self):
        self.compress()
        self.expect_whole()

    def test_the_next_daemon_goes_on_behind_a_compressed_file(self):
        self.site.stop()
        self.compress()
        self.site.start()
        self.act("resume")
        self.assertIn("is valid: 5 lines from line 1 on", self.verify().stdout)

    def test_a_changed_line_in_a_rotated_file_is_found(self):
        self.file.rename(self.rotated)
        self.act("resume")
        self.rotated.write_text(self.rotated.read_text().replace("drain", "brain"))
        self.assertIn("the line before it was changed", self.verify().stderr)

    def test_the_lines_of_a_removed_file_are_named_as_missing(self):
        self.file.unlink()
        self.expect_loss_named()

    def test_the_lines_of_a_truncated_file_are_named_as_missing(self):
        self.file.write_text("")
        self.expect_loss_named()

    def test_the_site_is_not_well_while_no_file_can_be_begun_and_no_line_is_lost(self):
        blocked = self.folder / "000000000003.jsonl"
        blocked.symlink_to("nowhere")
        self.file.rename(self.rotated)
        self.assertEqual(self.site.hansa("resume").returncode, 0)
        wait_until(lambda: "new lines wait in memory" in self.problems(), "status names the audit log")
        self.assertEqual(self.site.hansa("status").returncode, 1)
        blocked.unlink()
        wait_until(lambda: not self.problems(), "the site is well again")
        self.assertIn("is valid: 4 lines from line 1 on", self.verify().stdout)


if __name__ == "__main__":
    unittest.main()
