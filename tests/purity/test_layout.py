"""Folders show their parts, and the page's modules import one way."""
import re
import unittest
from collections import defaultdict
from graphlib import TopologicalSorter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def imports_of(module):
    """Also those of types alone."""
    names = re.findall(r'(?:from |import[ (])"(\.[^"]*)"', module.read_text(encoding="utf-8"))
    places = (module.parent / (name + ending) for name in names for ending in (".ts", ".tsx", "/index.ts", "/index.tsx"))
    return [place.resolve() for place in places if place.is_file()]


class Layout(unittest.TestCase):
    def test_the_methods_of_a_class_of_billing_are_in_one_folder(self):
        folders = defaultdict(set)
        for source in (ROOT / "protocol/billing").rglob("*.cpp"):
            for name in re.findall(r"^(?:\S[^(=]* )?([A-Z]\w+)::[\w~]+\(", source.read_text(encoding="utf-8"), re.MULTILINE):
                folders[name].add(source.parent.name)
        self.assertEqual(folders["CallHandler"], {"calls"})
        self.assertEqual({name: found for name, found in folders.items() if len(found) > 1}, {})

    def test_no_backend_includes_another(self):
        for file in (ROOT / "src/backends").glob("*/**/*.[ch]pp"):
            used = set(re.findall(r'#include "src/backends/(\w+)/', file.read_text(encoding="utf-8")))
            self.assertLessEqual(used, {"shared", file.relative_to(ROOT).parts[2]}, file)

    def test_each_layer_says_what_lives_there_and_what_may_not(self):
        for layer in set((ROOT / "src").glob("*/")) - {ROOT / "src/python"}:
            self.assertIn("Not here:", (layer / "README.md").read_text(encoding="utf-8"), layer)

    def test_the_folders_of_unit_tests_mirror_those_of_the_product(self):
        mirrored = {folder.name for folder in (ROOT / "src").glob("*/")} | {"actors", "protocol", "docs"}
        self.assertLessEqual({folder.name for folder in (ROOT / "tests/unit").glob("*/")}, mirrored)

    def test_the_modules_of_the_page_import_each_other_in_no_circle(self):
        page = ROOT / "src/clients/web"
        imports = {module: imports_of(module) for module in page.rglob("*.ts*")}
        self.assertIn(page / "state.ts", imports[page / "api.ts"])
        TopologicalSorter(imports).prepare()  # its error names the circle


if __name__ == "__main__":
    unittest.main(verbosity=2)
