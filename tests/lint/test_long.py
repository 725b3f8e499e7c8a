#!/usr/bin/env python3
"""./dev long with parts that take no time."""
import re
import shutil
import unittest

from repository import ROOT, Repository

PARTS = """# the first
long_a() { true; }
long_b() { true; }
long_c() { true; }
long_broken() { false; true; }
long_elsewhere() { exit 77; }
"""


class Long(Repository):
    def setUp(self):
        super().setUp()
        self.write({"tests/long/parts.sh": PARTS, "tests/long/green.txt": ""})
        for name in ("dev", "tests/long/run.py"):
            shutil.copy(ROOT / name, self.root / name)
        self.older, self.newer = self.commit(), self.commit()

    def long(self, *words):
        return self.run_here("./dev", "long", *words)

    def green(self):
        return dict(re.findall(r"^(\w+) +([0-9a-f]{8}) ", self.long("list").stdout, re.MULTILINE))

    def test_it_goes_on_after_a_failure_and_records_only_what_passed(self):
        self.fails(self.long("a", "broken", "elsewhere", "b"), "./dev long broken")
        self.assertEqual(self.green(), {"a": self.newer, "b": self.newer})

    def test_with_minutes_it_runs_the_stalest_parts_that_fit(self):
        self.write({"tests/long/green.txt": f"a {self.newer} 1\nb {self.older} 1\nc never 1\nbroken never 21\n"})
        done = self.long("--minutes", "20")
        self.passes(done)
        self.assertEqual(re.findall(r"==> (\w+)", done.stdout), ["c", "b", "a"])
        self.assertIn("no time was left for: broken elsewhere", done.stdout)

    def test_a_run_with_uncommitted_changes_is_not_recorded(self):
        self.write({"new.cpp": ""})
        self.assertIn("not recorded", self.long("a").stdout)
        self.assertEqual(self.green(), {})

    def test_a_part_that_makes_the_manuals_pictures_is_recorded(self):
        picture = "docs/operators/pictures/capacity-en.png"
        self.write({"tests/long/parts.sh": f"long_a() {{ echo new >{picture}; }}\n", picture: "old"})
        commit = self.commit()
        self.passes(self.long("a"))
        self.assertEqual(self.green(), {"a": commit})

    def test_an_unknown_part_is_refused_before_any_runs(self):
        self.fails(self.long("a", "z"), "no part is called 'z'")
        self.assertEqual(self.green(), {})

    def test_the_record_may_come_from_windows_and_a_wrong_line_is_named(self):
        self.write({"tests/long/green.txt": f"\ufeffa\t{self.older} 7 \r\n\r\n"})
        self.assertRegex(self.long("list").stdout, f"a +{self.older} +7  the first")
        self.write({"tests/long/green.txt": "a never 1\n<<<<<<< HEAD\n"})
        self.fails(self.long("list"), "green.txt:2")


if __name__ == "__main__":
    unittest.main(verbosity=2)
