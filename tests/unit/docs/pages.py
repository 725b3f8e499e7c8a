"""Reads the repository's Markdown pages: their links, headings, tables and the paths that they name."""
import os
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
CODE_SPAN = re.compile(r"`([^`]+)`")


def source_files(root=ROOT):
    """Every file below `root`, without build folders and hidden ones. Needs no git, so it works in an archive."""
    for folder, folders, files in os.walk(root):
        is_top = Path(folder) == root
        folders[:] = sorted(name for name in folders
                            if not name.startswith(".") and name not in ("node_modules", "__pycache__")
                            and not (is_top and name.startswith("build"))
                            and not (Path(folder) / name / "CMakeCache.txt").exists())
        yield from (Path(folder) / name for name in sorted(files))


def prose(text):
    """The lines outside code blocks, each with its number."""
    in_code = False
    for number, line in enumerate(text.splitlines(), 1):
        if line.lstrip().startswith("```"):
            in_code = not in_code
        elif not in_code:
            yield number, line


def anchor(heading):
    """What GitHub and GitLab make of a heading."""
    return re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")


def anchors(text):
    found = set()
    for _, line in prose(text):
        if heading := re.match(r"#+ (.*)", line):
            name = first = anchor(heading[1])
            repeats = 0
            while name in found:
                repeats += 1
                name = f"{first}-{repeats}"
            found.add(name)
    return found


def links(line):
    """The targets of links and images that stay within the repository."""
    targets = re.findall(r"\]\(([^)\s]+)\)", CODE_SPAN.sub("code", line))
    return [target for target in targets if not re.match(r"[a-z]+:", target)]


def cells(line):
    """The cells of a table's row; none for another line."""
    if not line.lstrip().startswith("|"):
        return []
    return [cell.strip() for cell in re.split(r"(?<!\\)\|", line.strip().strip("|"))]


def sentences(cell):
    text = re.sub(r"\b(e\.g|i\.e|et al|vs)\.", "", CODE_SPAN.sub("code", cell))
    return 1 + len(re.findall(r"[.?!][*\")]*\s+\S", text))
