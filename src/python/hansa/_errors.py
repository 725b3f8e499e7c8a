from __future__ import annotations

import json
from typing import Any

EXIT_CODES = {"usage": 2, "unreachable": 69, "overloaded": 75}  # the command's, by kind of error; any other is 1


class Error(Exception):
    """A failed request. Test `kind`, `code` and `values`, which are the API's. The sentence in `detail` may change."""

    def __init__(self, kind: str, code: str, detail: str, values: dict[str, Any] | None = None, status: int = 0) -> None:
        super().__init__(kind, code, detail)
        self.kind, self.code, self.detail = kind, code, detail
        self.values = values or {}
        self.status = status  # the HTTP status; 0 if nothing answered
        self.idempotency_key: str | None = None  # submit again with this key, and no second job is made

    def __str__(self) -> str:
        return f"{self.detail} [{self.code}]"


def error_of(status: int, body: bytes) -> Error:
    try:
        problem = json.loads(body)
        return Error(problem["kind"], problem.get("code", "said"), problem["detail"], problem.get("values"), status)
    except (ValueError, KeyError, TypeError):
        kind = {429: "overloaded", 502: "unreachable", 503: "unreachable", 504: "unreachable"}.get(status, "refused")
        return Error(kind, "foreign_answer", f"a proxy or another server answers {status}: check the site's address", {}, status)
