"""The check of includes finds each kind of fault, in a small tree of its own."""
import tempfile
import unittest
from pathlib import Path

from includes import faults, read_table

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
        self.assertIn("src/money is in no line", check(money=""))

    def test_a_subfolder_belongs_to_its_layer(self):
        self.assertEqual(check(**{"store/sql": '#include "src/store/db.hpp"\n'}), "")
        self.assertIn("os may not use store", check(**{"os/sql": '#include "src/store/db.hpp"\n'}))

    def test_a_line_is_a_chain_of_arrows(self):
        with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
            print("# a -> z", "a -> b c -> d", "e -> a", sep="\n", file=file, flush=True)
            self.assertEqual(read_table(Path(file.name)), {"a": ["b", "c"], "b": ["d"], "c": ["d"], "d": [], "e": ["a"]})

    def test_the_table_has_no_cycle(self):
        self.assertIn("cycle", check({**TABLE, "os": ["bin"]}))

    def test_a_row_names_nothing_that_its_folder_does_not_use(self):
        self.assertIn("bin does not use os", check({**TABLE, "bin": ["store", "os"]}))


if __name__ == "__main__":
    unittest.main(verbosity=2)
