"""The manual as mkdocs builds it."""
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote

from pages import ROOT


def build(root, folder, *options):
    return subprocess.run(["mkdocs", "build", "-f", root / "docs/mkdocs.yml", "-d", folder, *options], text=True,
                          capture_output=True, env=dict(os.environ, PYTHONDONTWRITEBYTECODE="1"))


class Page(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.tags = []
        self.feed(path.read_text(encoding="utf-8"))
        self.ids = {attributes.get("id") for _, attributes in self.tags}

    def handle_starttag(self, tag, attrs):
        self.tags.append((tag, dict(attrs)))


class BuiltManual(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        built = build(ROOT, cls.folder, "--strict")
        assert built.returncode == 0, built.stderr
        cls.pages = {path: Page(path) for path in cls.folder.rglob("*.html")}
        cls.tags = [(path, *each) for path, page in cls.pages.items() for each in page.tags]

    def test_it_has_every_page(self):
        for page in (ROOT / "docs").rglob("*.md"):
            name = str(page.relative_to(ROOT / "docs").with_suffix(".html"))
            self.assertTrue((self.folder / name.replace("README", "index")).exists(), page)

    def test_links_lead_to_their_headings_and_nothing_is_loaded_from_elsewhere(self):
        for path, tag, attributes in self.tags:
            address = attributes.get("href") or attributes.get("src")
            if address and not (tag == "a" and re.match("[a-z]+:", address)):
                name, _, anchor = unquote(address).partition("#")
                target = Path(os.path.normpath(path.parent / name)) if name else path
                self.assertTrue(target.is_file() and (not anchor or anchor in self.pages[target].ids), (path, address))
        self.assertNotRegex((self.folder / "manual.css").read_text(), r"url\(|@import")

    def test_no_page_has_an_inline_script_or_style(self):
        for path, tag, attributes in self.tags:
            self.assertFalse(tag in ("script", "style") and "src" not in attributes, path)
            self.assertFalse([name for name in attributes if name.startswith(("style", "on"))], path)

    def test_a_broken_link_fails_only_a_strict_build(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "docs", root / "docs", ignore=shutil.ignore_patterns("*.md"))
        shutil.copytree(ROOT / "src/clients/web", root / "src/clients/web")
        (root / "docs/README.md").write_text("# Manual\n\n## Users\n\n- [Gone](gone.md)\n")
        self.assertEqual(build(root, root / "site").returncode, 0)
        strict = build(root, root / "site", "--strict")
        self.assertNotEqual(strict.returncode, 0)
        self.assertIn("broken link gone.md", strict.stderr)
