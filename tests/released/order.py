#!/usr/bin/env python3
"""order.py ROOT LIST: fields, words and choices in the order in which sites send and store them.

Their place is what they are to another release, and bytes do not tell when two of one type change places. So the names are
recorded: LIST holds those of a release, and today's must begin with them.
"""
import glob
import os
import re
import sys
import tomllib
from pathlib import Path

FIELDS = re.compile(r"struct (\w+)[^;{]*\{((?:(?!\nstruct ).)*?)HANSA_FIELDS\(([^)]*)\)", re.DOTALL)
WORDS = re.compile(r"enum class (\w+) : std::uint8_t \{([^}]*)\}")
ALIASES = re.compile(r"using (\w+) =\s+std::variant<([^;]*)>;")
CHOICES = re.compile(r"std::variant<(?P<items>[^;]*)>\s+(?P<name>\w+);")


def parted(items):
    return [re.split("[=.]", item)[0].strip() for item in items.split(",") if item.strip() not in ("", "appended_group")]


def headers(root):
    """The code of each, wherever a type moves."""
    texts = []
    for folder in ("include", "protocol", "src"):
        for path in sorted(glob.glob(os.path.join(root, folder, "**", "*.hpp"), recursive=True)):
            with open(path, encoding="utf-8") as file:
                texts.append(re.sub(r"//.*", "", file.read()))
    return texts


def stored_codes(root):
    entries = {}
    for file in Path(root, "src", "base", "messages", "stored").glob("*.toml"):
        entries |= tomllib.loads(file.read_text(encoding="utf-8"))
    return sorted(entries, key=lambda code: entries[code]["number"])


def orders(root):
    """Each name with its lists: a few names are used twice. Words and choices count where a field holds them."""
    texts = headers(root)
    structs = [each for text in texts for each in FIELDS.findall(text)]
    members = "\n".join(body for _, body, _ in structs)
    held = {"BulkMessage", *re.findall(r"\w+", members)}
    lists = [(name, items) for name, _, items in structs]
    lists += [each for text in texts for kind in (WORDS, ALIASES) for each in kind.findall(text) if each[0] in held]
    lists += [(each["name"], each["items"]) for each in CHOICES.finditer(members)]
    found = {"ReasonCode": [stored_codes(root)]}
    for name, items in lists:
        found.setdefault(name, []).append(parted(items))
    return found


def listing(root):
    return "".join(f"{name}: {', '.join(items)}\n" for name, lists in sorted(orders(root).items()) for items in lists)


def main(root, recorded):
    today = orders(root)
    lost = []
    with open(recorded, encoding="utf-8") as file:
        for name, items in (line.strip().split(":") for line in file):
            wanted = parted(items)
            if not any(each[:len(wanted)] == wanted for each in today.get(name, [])):
                lost.append(f"{name} does not begin with{items} any more; if only a name is new, change {recorded} too")
    print(*lost, sep="\n")
    return 1 if lost else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
