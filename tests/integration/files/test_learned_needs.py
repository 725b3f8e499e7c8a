"""What a watched run must see, and what hansa prepare must leave out. Perl stands for a program that Hansa can't read."""
import tomllib
import unittest

import support  # noqa: F401
from leaving import Leaving
from person import needs_root


@needs_root
class LearnedNeeds(Leaving):
    def watch(self, words="job.sh"):
        return self.me.shell(f"hansa prepare --run --here --yes {words}")

    def mounts(self):
        return sorted(tomllib.loads(self.me.shell("cat hansa.toml; true")).get("mounts", []))

    def test_a_watch_counts_for_the_interpreter_in_the_first_line(self):
        self.put("job.pl", "#!/usr/bin/perl\nprint $ENV{HANSA_SITE}")
        self.assertIn("the job can leave", self.watch("job.pl"))
        self.assertEqual(self.result("job.pl"), "away")

    def test_an_interpreter_that_only_a_chain_of_first_lines_names_goes_along(self):
        self.me.shell("mkdir -p ~/tool/bin; cp /usr/bin/perl ~/tool/bin/lang")
        self.put("inner", f"#! {self.me.home}/tool/bin/lang -x\n#!perl\nprint $ENV{{HANSA_SITE}}")
        self.put("outer", f"#!{self.me.folder}/inner")
        self.script("$(echo retuo/. | rev)")
        self.watch()
        self.assertEqual(self.mounts(), ["~/tool"])
        self.assertEqual(self.result(), "away")


if __name__ == "__main__":
    unittest.main()
