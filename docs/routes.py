#!/usr/bin/env python3
"""Prints the daemon's table of routes as C++, from api/openapi.json. CONTRIBUTING.md explains the keys.

With the argument `states`, it prints the table of what a restore does to each kind of state.
"""
import json
import re
import sys
from pathlib import Path
from typing import Any

OPENAPI = Path(__file__).resolve().parent / "api" / "openapi.json"
KEYS = {"x-callers", "x-act", "x-audits-refusal", "x-body-mib", "x-runs", "x-function", "x-changes"}
RESTORES = {"peers": "from_peers", "backup": "from_backup", "disposable": "nothing"}

Json = dict[str, Any]


def operations(api: Json) -> list[tuple[str, str, Json]]:
    """Method, path and operation, in the order in which the daemon tries them."""
    return [(method.upper(), path, operation) for path, item in api["paths"].items()
            for method, operation in item.items() if method != "parameters"]


def callers(api: Json, names: list[str]) -> list[str]:
    """The kinds of callers, with each group replaced by its members."""
    groups = api["x-caller-groups"]
    return [kind for name in names for kind in (callers(api, groups[name]) if name in groups else [name])]


def faults(api: Json) -> list[str]:
    found, ids, known = [], {None}, callers(api, ["anybody"])
    for method, path, operation in operations(api):
        kinds = callers(api, operation.get("x-callers", []))
        wrong = [f"unknown key {key}" for key in operation if key.startswith("x-") and key not in KEYS]
        wrong += [f"unknown caller '{kind}'" for kind in kinds if kind not in known]
        if not kinds:
            wrong.append("x-callers must say who may call it")
        if method != "GET" and operation.get("x-changes") not in [*api["x-states"], "nothing"]:
            wrong.append('x-changes must name a row of x-states, or be "nothing"')
        if ("anonymous" in kinds) != (operation.get("security") == []):
            wrong.append('the caller "anonymous" and "security": [] go together')
        if operation.get("operationId") in ids:
            wrong.append("it needs an operationId of its own")
        ids.add(operation.get("operationId"))
        found += [f"{method} {path}: {each}" for each in wrong]
    return found


def function_of(operation: Json) -> str:
    return "nullptr" if operation.get("x-runs") == "as_stream" else operation.get("x-function", operation["operationId"])


def row(api: Json, method: str, path: str, operation: Json) -> str:
    """The fields of a Route (src/gateway/routing/routes.hpp)."""
    kinds = ("operator_" if kind == "operator" else kind.replace(" ", "_") for kind in callers(api, operation["x-callers"]))
    return ", ".join([
        json.dumps(method), json.dumps(re.sub(r"\{\w+\}", "{}", path.replace("{rest}", "*"))), function_of(operation),
        " | ".join(f"who::{kind}" for kind in kinds),
        json.dumps(operation.get("x-act", "")), json.dumps(operation.get("x-audits-refusal", False)),
        str(operation["x-body-mib"] << 20) if "x-body-mib" in operation else "small_body_bytes_max",
        "Runs::" + operation.get("x-runs", "at_once")])


def table(api: Json) -> str:
    functions = sorted({function_of(operation) for _, _, operation in operations(api)} - {"nullptr"})
    return "\n".join([*(f"RouteFunction {name};" for name in functions), "", "constexpr Route route_table[] = {",
                      *(f"    {{{row(api, *each)}}}," for each in operations(api)), "};"])


def state_table(api: Json) -> str:
    """Each row has the fields of a StateKind (src/site/backup/state_kinds.hpp)."""
    def fields(state: Json) -> str:
        needs = f"&BackupParts::{state['needs']}" if "needs" in state else "nullptr"
        texts = (json.dumps(state[language], ensure_ascii=False) for language in ("en", "zh"))
        return ", ".join([f"Restores::{RESTORES[state['restore']]}", needs, *texts])
    return "\n".join(["constexpr StateKind state_table[] = {",
                      *(f"    {{{fields(state)}}}," for state in api["x-states"].values()), "};"])


if __name__ == "__main__":
    described = json.loads(OPENAPI.read_text(encoding="utf-8"))
    if mistakes := faults(described):
        sys.exit("\n".join(f"docs/api/openapi.json: {each}" for each in mistakes))
    sys.stdout.buffer.write((state_table if sys.argv[1:] == ["states"] else table)(described).encode() + b"\n")
