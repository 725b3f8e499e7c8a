"""Each TOML block of the manual works in the files that `hansa init` writes, put where the paragraph before it says.

That paragraph names the file. With "below the line `[table]`" or "at the top" the block goes there. Any other
block is appended. A reader deletes nothing unless told to, and TOML refuses a key or a table that stands twice. So a
block takes the place of keys or tables of the same names only if its paragraph has the word "replace"."""
import re
import subprocess
import unittest
from dataclasses import dataclass
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, Site, free_port_pair

ROOT = Path(__file__).resolve().parents[3]
PRINTED_FILES = ROOT / "docs/operators/configuration.md"  # generated from what `hansa init` writes
KEY = re.compile(r"^[\w-]+ = ", re.MULTILINE)
TABLE = re.compile(r"^\[[\w.]+\]", re.MULTILINE)
# What the examples take for granted.
POOLS = [f"name={name},model={model},nodes=1,accelerators=2,cpus=2,memory_gb=1" for name, model in
         (("a100", "nvidia-a100"), ("t4", "nvidia-t4"), ("npu", "ascend-910b"), ("ascend", "ascend-910b"))]
POOLS += ["name=cpu,nodes=1,cpus=2,memory_gb=1"]
MODULES = "/usr/share/modules/modulefiles"
FILES = {"hansa.toml": "", "job.sh": "",
         "train.py": "", "templates.toml": "", "oidc.secret": "secret\n", "pod.yaml": "metadata: {}\n"}


@dataclass
class Block:
    instruction: str
    text: str

    def replaced(self, pattern):
        """The beginnings of the lines that the reader is told to delete."""
        return tuple(pattern.findall(self.text)) if re.search(r"(?i)\breplace\b", self.instruction) else ()

    def apply(self, folder):
        names = re.findall(r"`(\w+\.toml)`", self.instruction)
        assert names, f"the paragraph before a block must name its file: {self.instruction}"
        file = Path(folder, names[-1])
        text = self.put_into(file.read_text(encoding="utf-8"))
        file.write_text(text.replace(MODULES, f"{folder}/modules"), encoding="utf-8")

    def put_into(self, text):
        tables = re.split(r"(?m)^(?=\[)", text)
        if deleted := re.search(r"delete the `(\S+)` tables", self.instruction):
            tables = [table for table in tables if not table.startswith(deleted[1])]
        headers = [table.partition("\n")[0] for table in tables]
        if below := re.search(r"below the line `(\S+)`", self.instruction):
            at = headers.index(below[1])
        elif "at the top" in self.instruction:
            at = 0
        else:
            kept = [table for header, table in zip(headers, tables) if not header.startswith(self.replaced(TABLE))]
            return "".join(kept) + self.text
        first, *rest = tables[at].splitlines(keepends=True)
        replaced = self.replaced(KEY)
        tables[at] = "".join([first, self.text, *(line for line in rest if not line.startswith(replaced))])
        return "".join(tables)


def blocks_of(page):
    """Also those that lack the mark `toml`."""
    parts = re.split(r"(?m)^ *```", page.read_text(encoding="utf-8"))
    for before, block in zip(parts[::2], parts[1::2]):
        language, _, text = block.partition("\n")
        if language == "toml" or not language and re.match(r"\[+[\w.]+\]|\w+ = ", text):
            yield Block(before.strip().rpartition("\n")[2], text)


def repeats_its_original(page):
    """Whether this is a Chinese page with the blocks of its English page, whose instructions this test can read."""
    original = ROOT / str(page.relative_to(ROOT)).replace("docs/zh/", "docs/")
    return original != page and [each.text for each in blocks_of(page)] == [each.text for each in blocks_of(original)]


def check(site):
    return subprocess.run([f"{PROGRAMS}/hansad", "--check", site.config], text=True, capture_output=True,
                          timeout=DEADLINE_S, check=False)


class Manual(unittest.TestCase):
    def new_site(self):
        federation = Federation()
        self.addCleanup(federation.close)
        site = Site(federation.folder, "huqiu", POOLS, ["--pretend", "--http", f"127.0.0.1:{free_port_pair()}"])
        federation.sites[site.name] = site
        site.set("billing", 'utc_offset = "+01:00"')  # `hansa init` writes this key on every machine that is not on UTC
        Path(site.folder, "modules").mkdir()
        for name, text in FILES.items():
            Path(site.folder, name).touch(0o600)
            Path(site.folder, name).write_text(text)
        return site

    def test_the_blocks_of_each_page_pass_the_check_one_after_the_other(self):
        pages = {ROOT / "README.md", *ROOT.glob("docs/**/*.md"), *ROOT.glob("deploy/**/*.md")} - {PRINTED_FILES}
        for page in sorted(page for page in pages if any(blocks_of(page)) and not repeats_its_original(page)):
            site = self.new_site()
            for block in blocks_of(page):
                with self.subTest(page=page.name, block=block.text):
                    block.apply(site.folder)
                    done = check(site)
                    self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_block_that_repeats_a_key_fails_unless_the_reader_is_told_to_replace_it(self):
        site, line = self.new_site(), 'http_hosts = ["compute.example.org"]\n'
        Block("Add this at the top of `hansad.toml`:", line).apply(site.folder)
        self.assertIn("http_hosts", check(site).stderr)
        Block("Replace the line at the top of `hansad.toml`:", line).apply(site.folder)
        self.assertEqual(check(site).returncode, 0)

    def test_the_pages_about_the_platform_together_give_a_running_one(self):
        site = self.new_site()
        for name in ("open-a-platform", "platform", "billing", "sign-in", "notebooks"):
            for block in blocks_of(ROOT / f"docs/operators/{name}.md"):
                block.apply(site.folder)
        self.assertIn("https://compute.example.org", site.start().hansa("org", "invite").stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
