#!/usr/bin/env python3
"""texts.py CATALOGUE OUTPUT: checks a translation of the command's texts, and writes it as a table for C++.

The texts are found in the sources of the command: help, heads of tables, and errors. {} stands for what a message is
completed with; a translation writes {1}, {2} for them. A text without a translation, or the reverse, fails the build.
"""
import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

LITERAL = r'"(?:[^"\\\n]|\\.)*"'
LITERALS = rf"(?:{LITERAL}\s*)+"
TOKEN = re.compile(rf"{LITERALS}|'(?:[^'\\]|\\.)'|.", re.DOTALL)
CALL = re.compile(r"\b(?:usage_error|refusal|not_found|unreachable|overloaded|internal_error|complain|remark|translated)\(")
HELP = [
    rf"\{{{LITERAL},\s*(?:0|'.'),\s*{LITERAL},\s*({LITERALS})\}}",  # an option
    rf'\n    \{{"[a-z]+",\s*({LITERALS}),\s*{LITERALS},',  # a verb
    rf"(?:Words::\w+,|_further =)\s*({LITERALS})",
    rf"(?:add_line\(table, |\n  add\((?!.*out\);)|label = )({LITERAL})",  # the label of a line
]
# Slurm's commands speak English in every locale.
SOURCES = [file for name in ("client", "job_description") for file in (Path(__file__).parents[2] / name).rglob("*.?pp")]


def text_of(literals: str) -> str:
    return "".join(json.loads(each.replace("\\'", "'")) for each in re.findall(LITERAL, literals))


def message_at(source: str, start: int) -> str:
    """Of a sum of texts that ends at its closing bracket."""
    terms, depth = [""], 0
    for token in (found[0] for found in TOKEN.finditer(source, start)):
        depth += (token in "([{") - (token in ")]}")
        if depth < 0:
            break
        if depth == 0 and token == "?":
            return ""
        terms[-1:] = [terms[-1], ""] if depth == 0 and token == "+" else [terms[-1] + token]
    plain = (re.fullmatch(rf"\s*(?:std::string\()?({LITERALS})\)?\s*", term) for term in terms)
    return re.sub(r"(\{\})+", "{}", "".join(text_of(found[1]) if found else "{}" for found in plain))


def texts_in(source: str) -> Iterator[str]:
    for pattern in HELP:
        yield from map(text_of, re.findall(pattern, source))
    for heads in re.findall(r'\{((?:is_guest \? )?(?:"[A-Z ,/]*"[,:\s]*){3,})\}', source):
        yield from map(text_of, re.findall(LITERAL, heads))
    yield from (message_at(source, call.end()) for call in CALL.finditer(source))


def all_texts() -> list[str]:
    files = [file for file in sorted(SOURCES) if "slurm" not in file.parts and file.stem != "job_states"]
    texts = (text for file in files for text in texts_in(file.read_text(encoding="utf-8")))
    return [text for text in dict.fromkeys(texts) if re.search("[A-Za-z]{2}", text)]


def main() -> int:
    entries = re.findall(rf"msgid ({LITERALS})msgstr ({LITERALS})", Path(sys.argv[1]).read_text(encoding="utf-8"))
    known = {text_of(english): text_of(other) for english, other in entries}
    texts = all_texts()
    problems = [f"no translation of {text!r}" for text in texts if not known.get(text)]
    problems += [f"no source has {text!r}" for text in known if text not in texts]
    problems += [f"the translation of {text!r} does not have its slots" for text, other in known.items()
                 if set(re.findall(r"\{.?.?", other)) != {f"{{{n + 1}}}" for n in range(text.count("{}"))}]
    for problem in problems:
        print(f"{sys.argv[1]}: error: {problem}", file=sys.stderr)
    if not problems:
        rows = (json.dumps(pair, ensure_ascii=False)[1:-1] for pair in sorted(known.items(), key=lambda p: -len(p[0])))
        Path(sys.argv[2]).write_text("".join(f"{{{row}}},\n" for row in rows), encoding="utf-8")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
