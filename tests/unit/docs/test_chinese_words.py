"""Chinese texts use the words of docs/contributors/chinese.md, and the manual quotes the product exactly."""
import re
import unittest

from pages import CODE_SPAN, ROOT, cells

MANUAL = ("README.zh.md", "docs/zh/**/*.md", "docs/zh/**/*.svg")
PRODUCT = ("src/clients/web/chinese.ts", "src/clients/web/texts/*.ts", "src/clients/command/text/chinese.po",
           "src/base/messages/**/*.toml")
EXCEPTIONS = re.compile(r"俗称显卡|GPU [和或] NPU|(NVIDIA|Philly) GPU")
CHINESE = "[\u4e00-\u9fff，。；：、“”（）]"
QUOTED_MESSAGE = re.compile(r"“([^”]+)”（`")


def texts(patterns):
    return [(path.relative_to(ROOT), path.read_text(encoding="utf-8")) for pattern in patterns for path in sorted(ROOT.glob(pattern))]


def chosen_words():
    """For each word to avoid, the word to write."""
    rows = [cells(line) for line in (ROOT / "docs/contributors/chinese.md").read_text(encoding="utf-8").splitlines()]
    _, _, *rows = [row for row in rows if row]
    return {avoided: row[1] for row in rows for avoided in row[2].split(", ") if avoided}


def avoided_in(line, words):
    """A Latin word counts only beside Chinese, because catalogues and code blocks hold English too."""
    line = EXCEPTIONS.sub("", CODE_SPAN.sub(lambda span: "" if span[1].isascii() else span[1], line))
    return [word for word in words if re.search(f"{CHINESE} ?{word}|{word} ?{CHINESE}" if word.isascii() else word, line)]


class ChineseWords(unittest.TestCase):
    def expect_the_chosen_words(self, patterns):
        words = chosen_words()
        if advice := [f"{name}:{number}: write {words[word]} for {word}" for name, text in texts(patterns)
                      for number, line in enumerate(text.splitlines(), 1) for word in avoided_in(line, words)]:
            self.fail("\n".join(["see docs/contributors/chinese.md:", *advice]))

    def test_the_manual_has_one_word_for_each_thing(self):
        self.expect_the_chosen_words(MANUAL)

    def test_the_product_has_one_word_for_each_thing(self):
        self.expect_the_chosen_words(PRODUCT)

    def test_operators_pages_quote_messages_that_the_product_has(self):
        product = "".join(text for _, text in texts(PRODUCT))
        self.assertEqual([(str(name), quoted) for name, text in texts(["docs/zh/operators/*.md"])
                          for quoted in QUOTED_MESSAGE.findall(text)
                          if not re.search(".*".join(map(re.escape, filter(None, quoted.split("……")))), product)], [])

    def test_an_avoided_word_is_found_and_its_exceptions_are_not(self):
        words = chosen_words()
        self.assertEqual(avoided_in("把文件夹放到带 GPU 的机器上", words), ["GPU", "文件夹"])
        self.assertEqual(avoided_in('["GPU memory", "GPU 和 NPU（俗称显卡）的 `GPU` 列"]', words), [])


if __name__ == "__main__":
    unittest.main()
