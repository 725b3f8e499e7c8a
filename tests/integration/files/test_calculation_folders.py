"""A folder for each calculation needs nothing new. Perl stands for a program that Hansa can't read."""
import json
import unittest

import support  # noqa: F401
from leaving import Leaving
from person import needs_root

# Prints the files that its input names backwards, so that only a watched run finds them.
SOLVER = """for (split ' ', `cat input`) { print open(F, scalar reverse $_) ? <F> : "default\\n" }
print $ENV{HANSA_SITE};"""


@needs_root
class CalculationFolders(Leaving):
    def calculation(self, folder, *paths):
        self.me.shell(f"mkdir -p ~/{folder}")
        self.me.folder = self.me.home / folder
        self.put("solve.pl", SOLVER)
        self.put("input", " ".join(path[::-1] for path in paths))
        self.script(f"#SBATCH -J {self.me.folder.name}\nperl solve.pl")

    def watch(self, options="--yes"):
        return self.me.shell(f"hansa prepare --run --here {options} job.sh")

    def test_a_watched_program_leaves_from_any_folder_but_another_of_its_name_does_not(self):
        self.calculation("scan/a1")
        self.watch()
        for folder in ("scan/a2", "other"):
            self.calculation(folder)
            self.assertEqual(self.result(), "away")
        self.me.shell("mkdir -p ~/new/bin; cp /usr/bin/perl ~/new/bin")
        self.assertIn("calls perl", self.why_it_stays("--mount ~/new --wrap '~/new/bin/perl solve.pl'"))
        self.me.shell("hansa prepare --forget")
        self.assertIn("calls perl", self.why_it_stays())

    def test_the_nearest_run_counts_and_is_no_consent(self):
        self.put("~/scan/tables/a", "7")
        self.calculation("scan/a1", "../tables/a")
        self.watch("")
        self.calculation("other")
        self.watch()
        self.calculation("scan/a2", "../tables/a")
        self.assertIn("was seen to read", self.why_it_stays())

    def test_a_run_does_not_count_where_its_relative_paths_lead_to_other_files(self):
        self.put("~/one/tables/a", "1")
        self.put("~/two/tables/a", "2")
        self.calculation("one/a1", "../tables/a")
        self.watch()
        self.calculation("two/a1", "../tables/a")
        self.assertIn("two/tables' is new since the watched run", self.why_it_stays("--mount ~/one/tables job.sh"))

    def test_a_run_in_the_folder_above_shows_the_files_that_the_calculations_share(self):
        self.put("~/scan/tables/a", "7")
        self.calculation("scan/a1", "../tables/a")
        self.me.shell("cd ..; hansa prepare --run --here --yes --wrap 'cd a1; ./job.sh'")
        self.calculation("scan/a2", "../tables/a")
        self.assertRegex(self.why_it_stays(), "was seen to read '[^']*/tables/a'")

    def test_a_vouch_holds_in_other_folders_unless_it_relies_on_mounts(self):
        self.put("~/tables/a", "7")
        self.calculation("scan/a1")
        self.me.shell("hansa prepare --vouch --yes --mount ~/tables job.sh")
        self.calculation("scan/a2")
        self.assertIn("calls perl", self.why_it_stays())
        self.me.shell("hansa prepare --vouch job.sh")
        self.calculation("scan/a3")
        self.assertEqual(self.result(), "away")

    def test_the_next_folder_gets_the_mounts_that_were_agreed_until_consent_is_withdrawn(self):
        self.put("~/scan/tables/a", "7")
        self.calculation("scan/a1", "../tables/a")
        self.watch()
        self.calculation("scan/a2", "../tables/a")
        self.assertEqual(self.result(), "7\naway")
        self.assertFalse((self.me.folder / "hansa.toml").exists())
        self.me.shell("mkdir ~/third; cd ~/third; hansa prepare --forget")
        self.assertIn("was seen to read", self.why_it_stays())
        self.me.folder = self.me.home / "scan/a1"
        self.assertEqual(self.result(), "7\naway")

    def test_a_new_folder_gets_no_more_than_was_agreed_and_is_not_restricted_at_home(self):
        self.me.shell("mkdir ~/{tables,runs,private}; echo 7 | tee ~/{tables,private}/a; "
                      "hansa prepare --yes --mount ~/tables --mount ~/runs:rw")
        self.calculation("scan/a2")
        self.assertEqual(self.result("--wrap 'cat ~/tables/a > ~/runs/a2; echo $HANSA_SITE'"), "away")
        self.assertEqual(self.me.read("../../runs/a2"), "7")
        self.assertRegex(self.result("--wrap 'ls $(echo __/__/tables | tr _ .) 2> /dev/null || echo none'"),
                         f"^none$|were not sent: '{self.me.home}/tables'")  # the second at a host that lists misses
        for line in ("cat ~/tables/a ~/private/a", "echo 8 > ~/tables/a"):
            self.why_it_stays(f"--wrap '{line}'")
        self.home.hansa("resume")
        job = self.me.shell("sbatch --parsable --sites home --wrap 'test -w ~/tables/a && echo writable'")
        self.assertEqual(self.me.log(job), "writable")

    def test_consent_to_keys_holds_only_in_its_project_and_new_keys_end_consent_everywhere(self):
        self.put("~/.onerc", "API_KEY=sk-example")
        self.put("~/.tworc", "sharp")
        self.me.shell("hansa prepare --yes --mount ~/.onerc --mount ~/.tworc")
        self.calculation("clone")
        self.put("hansa.toml", 'mounts = ["~/.tworc"]')
        self.assertEqual(self.result("--wrap 'cat ~/.tworc'"), "sharp")
        self.put("~/.tworc", "API_KEY=sk-example")
        for name in (".onerc", ".tworc"):
            self.put("hansa.toml", f'mounts = ["~/{name}"]')
            self.assertIn("consent", self.why_it_stays("--wrap true"))

    def test_the_records_of_the_last_release_count_but_its_consent_only_in_its_project(self):
        self.put("~/scan/tables/a", "7")
        self.calculation("scan/a1", "../tables/a")
        self.watch()
        records, tables = self.me.home / ".config/hansa/consent", str(self.me.home / "scan/tables")
        (records / "all-projects").unlink()
        evidence, = records.glob("*.evidence")
        run = {"job_hash": "0" * 64, "ended_s": 1790000000, "uses": [{"path": tables, "is_written": False, "is_too_large": False}]}
        project = {"project": str(self.me.folder)}
        evidence.write_text(json.dumps({**project, "is_prepared": True, "programs": {"perl": run}}))
        evidence.with_suffix("").write_text(json.dumps({**project, "is_writable": {tables: False}, "had_no_keys": [tables]}))
        self.assertEqual(self.result(), "7\naway")
        self.calculation("scan/a2", "../tables/a")
        self.assertIn("was seen to read", self.why_it_stays())
        self.assertEqual(self.result("--mount ../tables job.sh"), "7\naway")


if __name__ == "__main__":
    unittest.main()
