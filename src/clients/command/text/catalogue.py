#!/usr/bin/env python3
"""catalogue.py PO OUTPUT: writes a catalogue as a table for C++, since the static command loads no files of gettext.

A translation must place each {} of its English text, as {1}, {2} and so on.
"""
import ast
import json
import re
import sys
from pathlib import Path

STRINGS = r'((?:".*"\n)+)'


def main() -> int:
    rows, problems = [], 0
    for entry in re.findall(rf"^msgid {STRINGS}msgstr {STRINGS}", Path(sys.argv[1]).read_text(encoding="utf-8"), re.M):
        english, other = (ast.literal_eval(f"({strings})") for strings in entry)
        if set(re.findall(r"\{.?.?", other)) != {f"{{{n + 1}}}" for n in range(english.count("{}"))}:
            print(f"{sys.argv[1]}: error: the translation of {english!r} does not have its slots", file=sys.stderr)
            problems += 1
        if english:
            rows.append("{" + json.dumps([english, other], ensure_ascii=False)[1:-1] + "},\n")
    if not problems:
        Path(sys.argv[2]).write_text("".join(rows), encoding="utf-8")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
