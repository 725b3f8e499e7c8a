"""Each Chinese page names the English text that it translates, by a stamp, and says who wrote it."""
import hashlib
import re
import tempfile
import unittest
from pathlib import Path

from pages import ROOT

TRANSLATED = ("README.md", "docs/concepts.md", "docs/companies/*.md", "docs/*/quickstart.md")
OPERATORS_TASKS = ("install", "slurm", "federation", "policy", "publish", "backup", "troubleshooting")
WRITTEN_BY_A_MODEL = "本页由语言模型"


def translations(root):
    """Each English page that must have a Chinese one, or has one, with that page."""
    chinese = root / "docs/zh"
    originals = {page for pattern in TRANSLATED for page in root.glob(pattern)}
    originals |= {root / "docs" / page.relative_to(chinese) for page in chinese.glob("*/*.md")}
    for page in sorted(originals):
        yield page, root / "README.zh.md" if page.parent == root else chinese / page.relative_to(root / "docs")


def stamp(page):
    return f"<!-- Translates {hashlib.sha256(page.read_text(encoding='utf-8').encode()).hexdigest()[:12]} -->"


def outdated(root):
    return [f"bring {chinese.relative_to(root)} up to date with {english.relative_to(root)}, and end it with {stamp(english)}"
            for english, chinese in translations(root)
            if not chinese.exists() or stamp(english) not in chinese.read_text(encoding="utf-8")]


def code_blocks(page):
    return re.findall(r"(?ms)^```.*?^```", page.read_text(encoding="utf-8"))


class Translations(unittest.TestCase):
    def test_no_english_page_has_changed_since_its_translation(self):
        if advice := outdated(ROOT):
            self.fail("\n".join(advice))

    def test_each_chinese_page_says_that_a_model_wrote_it(self):
        for page in [ROOT / "README.zh.md", *ROOT.glob("docs/zh/**/*.md")]:
            self.assertTrue(WRITTEN_BY_A_MODEL in page.read_text(encoding="utf-8"), page)

    def test_an_operators_tasks_have_the_same_commands_and_output_in_chinese(self):
        for name in OPERATORS_TASKS:
            with self.subTest(name):
                self.assertEqual(code_blocks(ROOT / f"docs/zh/operators/{name}.md"), code_blocks(ROOT / f"docs/operators/{name}.md"))

    def test_a_missing_translation_and_a_changed_original_are_found(self):
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder)
            (root / "README.md").write_text("7 days")
            self.assertEqual(len(outdated(root)), 1)
            (root / "README.zh.md").write_text(stamp(root / "README.md"))
            self.assertEqual(outdated(root), [])
            (root / "README.md").write_text("8 days")
            self.assertEqual(len(outdated(root)), 1)


if __name__ == "__main__":
    unittest.main()
