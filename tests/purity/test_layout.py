"""Folders show their parts, and the page's modules import one way."""
import re
import unittest
from collections import Counter
from graphlib import TopologicalSorter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def imports_of(module):
    """Also those of types alone."""
    names = re.findall(r'(?:from |import[ (])"(\.[^"]*)"', module.read_text(encoding="utf-8"))
    places = (module.parent / (name + ending) for name in names for ending in (".ts", ".tsx", "/index.ts", "/index.tsx"))
    return [place.resolve() for place in places if place.is_file()]


class Layout(unittest.TestCase):
    def test_no_source_folder_has_more_than_60_files(self):
        files = (path for top in ("actors", "include", "protocol", "src") for path in (ROOT / top).rglob("*"))
        counts = Counter(str(path.parent) for path in files if path.is_file())
        self.assertEqual({folder: count for folder, count in counts.items() if count > 60}, {})

    def test_the_modules_of_the_page_import_each_other_in_no_circle(self):
        page = ROOT / "src/web"
        imports = {module: imports_of(module) for module in page.rglob("*.ts*")}
        self.assertIn(page / "state.ts", imports[page / "api.ts"])
        TopologicalSorter(imports).prepare()  # its error names the circle


if __name__ == "__main__":
    unittest.main(verbosity=2)
