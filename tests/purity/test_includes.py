"""The check of includes finds each kind of fault, in a small tree of its own."""
import tempfile
import unittest
from pathlib import Path

from includes import faults

TABLE = {"bin": ["store"], "store": ["os"], "os": []}
FILES = {"bin/main.cpp": '#include "src/store/db.hpp"\n', "store/db.hpp": '#include "src/os/fd.hpp"\n', "os/fd.hpp": ""}


def check(table=TABLE, **more):
    with tempfile.TemporaryDirectory() as root:
        src = Path(root).resolve() / "src"
        for name, text in {**FILES, **{f"{folder}/more.cpp": text for folder, text in more.items()}}.items():
            (src / name).parent.mkdir(parents=True, exist_ok=True)
            (src / name).write_text(text, encoding="utf-8")
        return "\n".join(faults(src.parent, "src", table))


class Includes(unittest.TestCase):
    def test_a_folder_may_use_what_its_row_names_and_what_those_may_use(self):
        self.assertEqual(check(bin='#include "src/os/fd.hpp"\n'), "")

    def test_an_include_against_the_table_is_named_however_it_is_spelled(self):
        for spelled in ('"src/store/db.hpp"', '"../store/db.hpp"', "<src/store/db.hpp>"):
            self.assertIn("os may not use store", check(os=f"#include {spelled}\n"))

    def test_a_new_folder_needs_a_row(self):
        self.assertIn("src/money has no row", check(money=""))

    def test_a_subfolder_needs_a_row_unless_its_parent_is_one_part(self):
        nested = {"store/sql": '#include "src/store/db.hpp"\n'}
        self.assertIn("src/store/sql has no row", check(**nested))
        self.assertEqual(check({"bin": ["store/*"], "store/*": ["os"], "os": []}, **nested), "")

    def test_the_table_has_no_cycle(self):
        self.assertIn("cycle", check({**TABLE, "os": ["bin"]}))

    def test_a_row_names_nothing_that_its_folder_does_not_use(self):
        self.assertIn("bin does not use os", check({**TABLE, "bin": ["store", "os"]}))


if __name__ == "__main__":
    unittest.main(verbosity=2)
