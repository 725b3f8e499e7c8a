"""Every reader of TOML calls parse_toml(), which refuses the texts that crash the library."""
import re
import unittest

from test_starters import files_with

# A call of the library's parser, or a declaration that would hide such a call.
PARSER = r"\btoml\s*::\s*(\w+::)*(do_)?parse(_file)?\b|\bnamespace\s+(\w+\s*=\s*)?(::)?toml\b|\b_toml\b"


class TomlReaders(unittest.TestCase):
    def test_only_the_guard_calls_the_parser(self):
        self.assertEqual(files_with(PARSER), {"src/base/toml/parse_toml"})

    def test_other_spellings_of_the_call_are_noticed(self):
        for line in ("toml::parse_file(path)", "toml::v3::ex::parse(text)", "using toml::parse;",
                     "using namespace toml;", "namespace t = ::toml;"):
            self.assertTrue(re.search(PARSER, line), line)


if __name__ == "__main__":
    unittest.main(verbosity=2)
