#!/usr/bin/env python3
"""Includes between the folders of src/, and of protocol/billing/, follow the table includes.txt there.

architecture.md draws each table. With --draw this program writes the drawings again.
"""
import re
import sys
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

Table = dict[str, list[str]]
TREES = ("src", "protocol/billing")


def read_table(file: Path) -> Table:
    """In a line such as `a -> b c -> d`, each folder may use those behind the next arrow."""
    table: Table = {}
    for line in file.read_text(encoding="utf-8").splitlines():
        steps = [step.split() for step in line.split("#")[0].split("->")]
        for folders, used in zip(steps, [*steps[1:], []]):
            for folder in folders:
                table.setdefault(folder, []).extend(used)
    return table


def reachable(table: Table) -> dict[str, set[str]]:
    found: dict[str, set[str]] = {}
    for folder in TopologicalSorter(table).static_order():
        found[folder] = {folder}.union(*(found[used] for used in table.get(folder, [])))
    return found


def includes(root: Path, tree: str) -> list[tuple[Path, Path]]:
    """Pairs of a file and one that it includes, both relative to the tree, however the include is spelled."""
    pairs, src = [], root / tree
    for file in sorted(src.rglob("*.[ch]pp")):
        pairs.append((file, file))
        for spelled in re.findall(r'^\s*#\s*include\s*["<](.+?)[">]', file.read_text(encoding="utf-8"), re.MULTILINE):
            places = ((folder / spelled).resolve() for folder in (file.parent, root))
            pairs += [(file, place) for place in places if place.is_file() and place.is_relative_to(src)]
    return [(file.relative_to(src), used.relative_to(src)) for file, used in pairs]


def row_of(file: Path) -> str:
    """A folder is one part with all its subfolders."""
    return file.parts[0] if len(file.parts) > 1 else "."


def faults(root: Path, tree: str, table: Table) -> list[str]:
    try:
        allowed = reachable(table)
    except CycleError as cycle:
        return ["the table has a cycle: " + " <- ".join(cycle.args[1])]
    used = {(row_of(file), row_of(other)): (file, other) for file, other in includes(root, tree)}
    return [
        *(f"{tree}/{folder} is in no line" for folder in sorted({folder for folder, _ in used} - set(table))),
        *(f"{tree}/{file} includes {tree}/{other}, but {row} may not use {other_row}"
          for (row, other_row), (file, other) in used.items() if row in table and other_row not in allowed[row]),
        *(f"{folder} does not use {other}: remove that arrow" for folder in table for other in table[folder]
          if (folder, other) not in used),
    ]


def drawing(tree: str, table: Table) -> str:
    top = Path(tree).name  # the row "." stands for the files in the tree's own folder
    named = {top if folder == "." else folder: [top if other == "." else other for other in used] for folder, used in table.items()}
    lines = [f"  {folder} --> {' & '.join(used)}" for folder, used in named.items() if used]
    return "\n".join(["flowchart LR", *lines, ""])


def check(root: Path, tree: str, draw: bool) -> list[str]:
    table, page = read_table(root / tree / "includes.txt"), root / "docs/contributors/architecture.md"
    drawn = re.compile(f"(?<=```mermaid\n%% Drawn from {tree}/includes.txt by ./dev docs\n).*?(?=```)", re.DOTALL)
    if draw:
        page.write_text(drawn.sub(drawing(tree, table), page.read_text(encoding="utf-8"), count=1), encoding="utf-8")
    found = faults(root, tree, table)
    if drawn.findall(page.read_text(encoding="utf-8")) != [drawing(tree, table)]:
        found.append("docs/contributors/architecture.md draws another table: run ./dev docs")
    return [f"{tree}/includes.txt: {fault}" for fault in found]


def main(root: Path, draw: bool) -> int:
    found = [fault for tree in TREES for fault in check(root, tree, draw)]
    for fault in found:
        print(fault)
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(Path(__file__).resolve().parents[2], sys.argv[1:] == ["--draw"]))
