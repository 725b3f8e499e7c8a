#!/usr/bin/env python3
"""Rewrites the generated pages of the manual: API and rights from openapi.json, the configuration from `hansa init`.

usage: docs/generate.py [PROGRAMS]    PROGRAMS is the folder with hansa; by default build/bin
"""
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from routes import OPENAPI, Json, callers, operations

DOCS = Path(__file__).resolve().parent
API_PAGE = DOCS / "api" / "reference.md"
BACKUP_PAGE = DOCS / "operators" / "backup.md"
RIGHTS_PAGE = DOCS / "operators" / "rights.md"
CONFIGURATION_PAGE = DOCS / "operators" / "configuration.md"


def plain(text: str) -> str:
    """Escapes what Markdown would take for markup, outside code spans."""
    parts = re.split(r"(`[^`]*`)", text)
    parts[::2] = [re.sub(r"([*<\[|\\]|(?<!\w)_)", r"\\\1", part) for part in parts[::2]]
    return "".join(parts)


def sentence(text: str) -> str:
    return plain(text if text.endswith(".") else text + ".")


def anchor(heading: str) -> str:
    return re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", "-")


def page(title: str, source: str, blocks: list[str]) -> str:
    notice = f"<!-- Generated from {source}. Change that, then run ./dev docs. -->"
    return "\n\n".join([f"# {title}", notice, *filter(None, blocks)]) + "\n"


# --- The API ----------------------------------------------------------------------------------------------------------

METHODS = ("get", "post", "put", "patch", "delete")
BOUNDS = {"minimum": "at least {}", "exclusiveMinimum": "above {}", "maximum": "at most {}",
          "minLength": "length at least {}", "maxLength": "length at most {}",
          "minItems": "length at least {}", "maxItems": "length at most {}", "default": "default {}"}


def choices(schema: Json) -> list[Json]:
    return list(schema.get("anyOf", schema.get("oneOf", [])))


def type_of(schema: Json) -> str:
    if "$ref" in schema:
        name = schema["$ref"].rsplit("/", 1)[1]
        return f"[{name}](#{anchor(name)})"
    if choices(schema):
        return " or ".join(map(type_of, choices(schema)))
    if "enum" in schema:
        return ("one of " if len(schema["enum"]) > 1 else "") + ", ".join(f"`{word}`" for word in schema["enum"])
    names = {"string": "time"} if schema.get("format") == "date-time" else {}
    if "items" in schema:
        names["array"] = f"list of {type_of(schema['items'])}"
    if isinstance(schema.get("additionalProperties"), dict):
        names["object"] = f"map of {type_of(schema['additionalProperties'])}"
    kinds = schema.get("type", "any")
    return " or ".join(names.get(kind, kind) for kind in ([kinds] if isinstance(kinds, str) else kinds))


def bounds_of(schema: Json) -> list[str]:
    """Without "at least 0", which holds for every count."""
    return [words.format(json.dumps(schema[key])) for key, words in BOUNDS.items()
            if key in schema and (key, schema[key]) != ("minimum", 0)]


def item(name: str, facts: list[str], description: str) -> str:
    return f"- {name} ({'; '.join(facts)})" + (f": {plain(description)}" if description else "")


def fields(schema: Json, depth: int = 0) -> Iterator[str]:
    """The fields of an object as a list, with those of objects within it indented."""
    for name, field in schema.get("properties", {}).items():
        required = ["required"] if name in schema.get("required", []) else []
        description = field.get("description", field.get("items", {}).get("description", ""))
        yield "  " * depth + item(f"`{name}`", [type_of(field), *required, *bounds_of(field)], description)
        yield from fields(field, depth + 1)
    for inner in choices(schema) + ([schema["items"]] if "items" in schema else []):
        yield from fields(inner, depth)


def form_of(media: str, schema: Json) -> str:
    if media == "application/json":
        return type_of(schema)
    about = type_of(schema) if choices(schema) else plain(schema.get("description", ""))
    return f"`{media}`, {about}" if about else f"`{media}`"


def body(name: str, message: Json) -> Iterator[str]:
    """The body of a request or an answer."""
    content = message.get("content", {})
    forms = [form_of(media, form["schema"]) for media, form in content.items()]
    description = message.get("description", "")
    yield item(name, forms or ["no body"], "" if description == "done" else description)
    for header, about in message.get("headers", {}).items():
        yield "  " + item(f"`{header}`", ["header", type_of(about["schema"])], about.get("description", ""))
    for form in content.values():
        yield from fields(form["schema"], 1)


def request_lines(shared: Json, operation: Json) -> Iterator[str]:
    for parameter in shared.get("parameters", []) + operation.get("parameters", []):
        schema = parameter["schema"]
        required = ["required"] if parameter.get("required") and parameter["in"] != "path" else []
        yield item(f"`{parameter['name']}`", [parameter["in"], type_of(schema), *required, *bounds_of(schema)],
                   parameter.get("description", schema.get("description", "")))
    if "requestBody" in operation:
        yield from body("Body", operation["requestBody"])
    for status, answer in operation["responses"].items():
        if status != "default":
            yield from body(f"Answer {status}", answer)


def request_blocks(name: str, shared: Json, operation: Json) -> list[str]:
    notes = [operation["summary"], operation.get("description"), "Needs no token" * (operation.get("security") == [])]
    return [f"### `{name}`", " ".join(sentence(note) for note in notes if note),
            "\n".join(request_lines(shared, operation))]


def object_blocks(name: str, schema: Json) -> list[str]:
    return [f"### {name}", plain(schema.get("description", "")), "\n".join(fields(schema)) or f"Type: {type_of(schema)}."]


def api_page(api: Json) -> str:
    requests = [(f"{method.upper()} {path}", shared, shared[method])
                for path, shared in api["paths"].items() for method in METHODS if method in shared]
    index = [f"| [`{name}`](#{anchor(name)}) | {plain(operation['summary'])} |" for name, _, operation in requests]
    return page("API reference", "docs/api/openapi.json", [
        plain(api["info"]["description"]) + " [The guide](README.md) has examples.",
        "Every request can fail with a [Problem](#problem). " + api["components"]["responses"]["Problem"]["description"],
        "\n".join(["| request | does |", "|---|---|", *index]),
        "## Requests", *(block for request in requests for block in request_blocks(*request)),
        "## Objects", *(block for each in sorted(api["components"]["schemas"].items()) for block in object_blocks(*each))])


def requests_by_callers(api: Json) -> dict[tuple[str, ...], list[str]]:
    """The requests that each set of callers may make, the smallest set first."""
    groups: dict[tuple[str, ...], list[str]] = {}
    for method, path, operation in operations(api):
        allowed = callers(api, operation["x-callers"])
        kinds = tuple(kind for kind in callers(api, ["anybody"]) if kind in allowed)
        groups.setdefault(kinds, []).append(f"{method} {path}")
    return dict(sorted(groups.items(), key=lambda group: len(group[0])))


def rights_page(api: Json) -> str:
    """The page as it is, with new lists of requests at its end."""
    notice = "<!-- The rest is generated from docs/api/openapi.json. Change that, then run ./dev docs. -->"
    blocks = [RIGHTS_PAGE.read_text(encoding="utf-8").split(notice)[0] + notice]
    for kinds, requests in requests_by_callers(api).items():
        blocks += [f"**Allowed for: {', '.join(kinds)}**",
                   "\n".join(f"- [`{name}`](../api/reference.md#{anchor(name)})" for name in requests)]
    return "\n\n".join(blocks) + "\n"


def backup_page(api: Json) -> str:
    """The page as it is, with new lists of what a restore does."""
    heads = {"peers": "These return from peers, so changes made after the backup survive:",
             "backup": "These are as of the backup, so later changes are lost:",
             "disposable": "These are gone, because no backup contains them:"}
    text = BACKUP_PAGE.read_text(encoding="utf-8")
    for restore, head in heads.items():
        items = "".join(f"- {state['en']}" + (f", only with `backup.{state['needs']}`\n" if "needs" in state else "\n")
                        for state in api["x-states"].values() if state["restore"] == restore)
        text = re.sub(re.escape(head) + r"\n\n(- .*\n)*", f"{head}\n\n{items}", text)
    return text


# --- The configuration ------------------------------------------------------------------------------------------------

INIT = "--site taihu --listen tcp://10.0.0.1:7700 --pool name=cpu,nodes=1,cpus=16,memory_gb=64"
KEY = re.compile(r"(#?)(\w+) = (.*)")
# hansad.toml spells these forms out at each key. The page states them once, and shortens them at the keys.
FORMS = """These rules hold for values, unless a key says otherwise:

- A *path* is absolute, or relative to the folder of `hansad.toml`.
- A *size* is a number of bytes, or has a unit, as in `"512MiB"`.
- A range such as 0 to 19 takes only whole numbers.
- A key that is shown with `true` or `false` takes either."""
SAID_ONCE = re.compile(", absolute or relative to this file's folder" '|, as a number of bytes or as in "512MiB"'
                       "|^a whole number from ")


def sample_files(programs: Path) -> tuple[str, str]:
    """hansad.toml and policy.toml of a new site. `hansa init` writes the first from the settings that read it."""
    with tempfile.TemporaryDirectory() as folder:
        site = Path(folder) / "taihu"
        subprocess.run([programs / "hansa", "init", site, *INIT.split()], check=True, stdout=subprocess.DEVNULL)
        return (site / "hansad.toml").read_text(encoding="utf-8"), (site / "policy.toml").read_text(encoding="utf-8")


def setting(comment: str, is_default: bool, key: str, value: str) -> str:
    meaning, allowed = comment.rsplit(" Allowed: ", 1)
    limits = "" if allowed == "true or false." else f" Allowed: {plain(SAID_ONCE.sub('', allowed))}"
    origin = "Default" if is_default else "In the example"
    return f"**`{key}`**: {plain(meaning)}{limits} {origin}: `{value}`."


def setting_blocks(text: str) -> Iterator[str]:
    """A comment belongs to the table or the key below it. A key behind '#' has its default value."""
    comment: list[str] = []
    for line in text.splitlines():
        if line.startswith("# "):
            comment.append(line[2:])
            continue
        if key := KEY.fullmatch(line):
            yield setting(" ".join(comment), key[1] == "#", key[2], key[3])
        elif line.startswith("["):
            yield f"## `{line}`"
            yield plain(" ".join(comment))
        comment = []


def configuration_page(configuration: str, policy: str) -> str:
    _, keys = configuration.split("\n\n", 1)  # without the file's own introduction
    last_key = keys.index("\n# Pools of equal nodes")
    return page("Configuration reference", "the settings of hansad, as hansa init writes them", [
        "Every key of `hansad.toml` and `policy.toml`. [`hansad --check`](install.md#check-the-configuration) finds "
        "mistakes. A change needs a restart, except for what [a reload](maintenance.md#reload-the-configuration) reads. "
        "`hansa init` sets `show_jobs` and `http_hosts`, which protect [the web page](access.md#the-web-page), "
        "more strictly than their defaults.",
        f"The example is the site that this command creates:\n\n```\nhansa init taihu {INIT}\n```", FORMS,
        "## The top of `hansad.toml`", *setting_blocks(keys[:last_key]),
        "## Pools, data sets and peers", f"```toml\n{keys[last_key:].strip()}\n```",
        "## `policy.toml`", "[Policy](policy.md) explains how rules apply.", f"```toml\n{policy.strip()}\n```"])


def main() -> None:
    programs = Path(sys.argv[1]) if len(sys.argv) > 1 else DOCS.parent / "build" / "bin"
    if len(sys.argv) > 2 or not (programs / "hansa").is_file():
        sys.exit(f"there is no hansa in {programs}: run ./dev build, or name the folder of the programs")
    api = json.loads(OPENAPI.read_text(encoding="utf-8"))
    API_PAGE.write_text(api_page(api), encoding="utf-8")
    RIGHTS_PAGE.write_text(rights_page(api), encoding="utf-8")
    BACKUP_PAGE.write_text(backup_page(api), encoding="utf-8")
    CONFIGURATION_PAGE.write_text(configuration_page(*sample_files(programs)), encoding="utf-8")


if __name__ == "__main__":
    main()
