"""What mkdocs needs for this manual: its pages, GitHub's Markdown, navigation from README.md, and an index to search.

A link to a missing file is a warning, which fails a build with --strict.
"""
import json
import logging
import os
import re
from functools import cache
from pathlib import Path
from typing import Any, Iterator, Optional
from urllib.parse import unquote

from markdown_it import MarkdownIt
from mkdocs.structure.files import File

DOCS = Path(__file__).resolve().parents[1]
ROOT = DOCS.parent
# mkdocs's own dialect reads nested lists, and code in lists and tables, differently from GitHub.
MARKDOWN = MarkdownIt("commonmark").enable("table")
included: dict[Path, Any] = {}


@cache
def tokens_of(page: Path) -> list[Any]:
    tokens = MARKDOWN.parse(page.read_text(encoding="utf-8"))
    anchors: list[str] = []
    for token, following in zip(tokens, tokens[1:]):
        if token.type == "heading_open":
            anchor = re.sub(r"[^\w\- ]", "", text_of(following).lower()).replace(" ", "-")
            token.attrs["id"] = f"{anchor}-{anchors.count(anchor)}" if anchor in anchors else anchor
            anchors.append(anchor)
        if "style" in token.attrs:  # the security policy allows none
            token.attrs["align"] = str(token.attrs.pop("style")).partition(":")[2]
    return tokens


def text_of(token: Any) -> str:
    if token.type.startswith("html"):
        return ""
    return "".join(map(text_of, token.children)) if token.children else token.content


def title_of(page: Path) -> str:
    tokens = tokens_of(page)
    return next((text_of(text) for token, text in zip(tokens, tokens[1:]) if token.tag == "h1"), page.stem)


def links_in(tokens: list[Any], page: Path) -> Iterator[tuple[Any, str, Path]]:
    """Those to files: the token, its attribute, and the file. The token keeps the address as it was written."""
    for link in (child for token in tokens for child in token.children or [] if child.type in ("link_open", "image")):
        attribute = "src" if link.type == "image" else "href"
        written = link.meta.setdefault("written", link.attrs.get(attribute))
        if not re.match(r"[a-z]+:|#", written):
            yield link, attribute, (page.parent / unquote(written.partition("#")[0])).resolve()


def pages_at(path: Path) -> list[Path]:
    if path.is_dir():
        return sorted(path.glob("README.md")) or sorted(path.glob("*.md"))
    return [path] if path.exists() else []


def include(path: Path, config: Any) -> None:
    """With all pages and pictures that it links to. Those from outside docs/ go below source/."""
    if path in included or ROOT not in path.parents or path.suffix not in (".md", ".png", ".svg", ".json"):
        return
    place = path.relative_to(DOCS) if DOCS in path.parents else "source" / path.relative_to(ROOT)
    included[path] = File(str(place), str(DOCS), config.site_dir, False)
    included[path].abs_src_path = str(path)
    for _, _, target in links_in(tokens_of(path) if path.suffix == ".md" else [], path):
        for each in pages_at(target):
            include(each, config)


def on_files(files: Any, config: Any) -> None:
    for path in [*sorted(DOCS.rglob("*.md")), ROOT / "src/clients/web/icon.svg"]:
        include(path, config)
    for file in included.values():
        files.append(file)


def on_page_markdown(markdown: str, **_: Any) -> str:
    return ""


def on_page_content(html: str, page: Any, **_: Any) -> str:
    path = Path(page.file.abs_src_path)
    for link, attribute, target in links_in(tokens_of(path), path):
        if not target.exists():
            logging.getLogger("mkdocs").warning("%s: broken link %s", path.relative_to(ROOT), link.meta["written"])
        link.attrs.pop(attribute, None)  # a link to source code is left as text
        for each in included.keys() & pages_at(target)[:1]:
            address = os.path.relpath(included[each].url, Path(page.url).parent)
            link.attrs[attribute] = address + "".join(link.meta["written"].partition("#")[1:])
    return MARKDOWN.renderer.render(tokens_of(path), MARKDOWN.options, {})


@cache
def navigation(index: Path) -> list[tuple[str, list[tuple[str, str]]]]:
    """For each reader, the titles and addresses of the pages. A group's title has no address."""
    readers: list[tuple[str, list[tuple[str, str]]]] = []
    for token, line in zip(tokens_of(index), tokens_of(index)[1:]):
        if token.type == "heading_open" and token.tag == "h2":
            readers.append((text_of(line), []))
        elif readers and token.type == "heading_open":
            readers[-1][1].append((text_of(line), ""))
        elif readers and line.level > 1 and (label := re.match(r"\[(.*?)\]", line.content)):
            title = label[1].replace("`", "")
            for _, _, target in list(links_in([line], index))[:1]:
                pages = [page for page in pages_at(target) if page in included]
                readers[-1][1].extend([(title, "")] if len(pages) > 1 else [])
                readers[-1][1].extend((title_of(page) if len(pages) > 1 else title, included[page].url) for page in pages)
    return readers


def is_chinese(page: Path) -> bool:
    return DOCS / "zh" in page.parents or page.name.endswith(".zh.md")


def in_other_language(url: str, chinese: bool) -> Optional[str]:
    """The same page, else the first."""
    choices = (url.partition("zh/")[2], "index.html") if chinese else (f"zh/{url}", "zh/index.html")
    return next((each for each in choices if any(file.url == each for file in included.values())), None)


def on_page_context(context: Any, page: Any, **_: Any) -> None:
    path = Path(page.file.abs_src_path)
    index = DOCS / "zh/README.md" if is_chinese(path) and DOCS / "zh/README.md" in included else DOCS / "README.md"
    context.update(title=title_of(path), chinese=is_chinese(path), readers=navigation(index), home=included[index].url,
                   other=in_other_language(page.url, is_chinese(path)))


def sections_of(page: Path) -> list[dict[str, Any]]:
    sections: list[dict[str, Any]] = []
    for before, token in zip(tokens_of(page), tokens_of(page)[1:]):
        if before.type == "heading_open":
            sections.append({"url": f"{included[page].url}#{before.attrs['id']}", "page": title_of(page),
                             "heading": text_of(token), "text": ""})
        elif sections and token.content:
            sections[-1]["text"] += " ".join(text_of(token).split()) + " "
    return sections


def on_post_build(config: Any) -> None:
    """The index is a script, since a page on a disk may fetch nothing."""
    sections = [section for page in sorted(included) if page.suffix == ".md" for section in sections_of(page)]
    Path(config.site_dir, "sections.js").write_text(f"window.sections = {json.dumps(sections, ensure_ascii=False)};\n", "utf-8")
    for unused in Path(config.site_dir).glob("sitemap.xml*"):
        unused.unlink()
