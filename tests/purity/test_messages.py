"""Errors that people meet come from the catalogues, and a new message touches only its area."""
import re
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "src/base/messages"))
import catalogues  # noqa: E402

STAYS_ENGLISH = (
    # Slurm's commands, whose words programs read.
    "src/clients/command/slurm/",
    # What the daemon logs, also as the reason why it does not start.
    "protocol/market/options.cpp", "protocol/membership/", "protocol/wire/", "src/backends/", "src/node/",
    "src/site/audit/audit_files.cpp", "src/site/audit/audit_log.cpp", "src/site/config/site_modules.cpp",
    "src/site/backup/journal_at_start.cpp", "src/gateway/gateway.cpp", "src/gateway/http/listen.cpp",
    "src/gateway/http/tls_terminator.cpp", "src/gateway/server.cpp", "src/scheduling/planner/options.cpp",
    "src/site/requests/failed_invariants.cpp", "src/site/store/", "src/site/transport/",
    # What simulated sites say to each other.
    "src/simulator/replay/files.cpp", "src/simulator/engine/",
)
MAKERS = {"usage_error", "refusal", "not_found", "unreachable", "overloaded", "corrupt", "internal_error", "said", "Error",
          "BadInput", "complain"}
TOKEN = re.compile(r'''//[^\n]*|R"\(.*?\)"|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\]|\\.)'|\{(?=ErrorKind::)|\w+[({]?|[(){}]''', re.DOTALL)


def bare_literals(code):
    """Words in the making of an error that are neither translated nor the value of a reason."""
    calls = []
    for token in TOKEN.finditer(code):
        text = token[0]
        if text.startswith(('"', 'R"')):
            within = next((call for call in reversed(calls) if call in MAKERS | {"tr", "{"}), None)
            if within in MAKERS and re.search("[a-z]{2} | [a-z]{2}", text):
                yield text
        elif text in (")", "}"):
            del calls[-1:]
        elif text.endswith(("(", "{")) and not text.startswith("//"):
            calls.append("Error" if text == "{" and code.startswith("ErrorKind::", token.end()) else text[:-1] or text)


class Sources(unittest.TestCase):
    def test_no_error_for_people_is_a_bare_literal(self):
        files = (file for top in ("actors", "include", "protocol", "src") for file in (ROOT / top).rglob("*.[ch]pp"))
        found = [f"{file.relative_to(ROOT)}: {text}" for file in files if not str(file.relative_to(ROOT)).startswith(STAYS_ENGLISH)
                 for text in bare_literals(file.read_text(encoding="utf-8"))]
        if found:
            self.fail("\n".join(["give these a code in src/base/messages, or use tr() in the command:", *found]))

    def test_a_literal_is_found_however_the_error_is_made(self):
        for code in ('refusal(name(1) +\n " is gone")', 'return {ErrorKind::usage, "no way"};', 'said(std::string("no way"))'):
            self.assertTrue(list(bare_literals(code)), code)
        self.assertFalse(list(bare_literals('refusal(tr("no way")); log("no way");')))


class Catalogues(unittest.TestCase):
    def setUp(self):
        self.build = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.folder = shutil.copytree(ROOT / "src/base/messages", self.build / "messages")

    def generate_with(self, name, entry):
        (self.folder / name).write_bytes((ROOT / "src/base/messages" / name).read_bytes() + entry.encode())
        catalogues.generate(self.build, self.folder)
        return {(file.name, file.stat().st_mtime_ns, file.stat().st_size) for file in self.build.glob("**/generated/**/*.*")}

    def test_a_new_message_rewrites_no_header_but_that_of_its_area(self):
        before = self.generate_with("billing.toml", "")
        after = self.generate_with("billing.toml", 'fresh.en = "new"\nfresh.zh = "新"')
        self.assertEqual({name for name, *_ in after - before}, {"billing.hpp", "table.cpp", "openapi.json"})

    def test_a_faulty_entry_is_named(self):
        for name, entry, complaint in (
                ("jobs.toml", 'fresh.en = "new"', "fresh.*zh"),
                ("jobs.toml", 'fresh = {en = "{job}", zh = "{site}"}', "fresh has other slots"),
                ("jobs.toml", 'fresh = {en = "{job", zh = "{job"}', "fresh has a malformed slot"),
                ("jobs.toml", 'held = {en = "new", zh = "新"}', "held is declared twice"),
                ("stored/runs.toml", 'fresh = {number = 3, en = "new", zh = "新"}', "fresh has the number 3")):
            with self.assertRaisesRegex(SystemExit, complaint):
                self.generate_with(name, entry)


if __name__ == "__main__":
    unittest.main(verbosity=2)
