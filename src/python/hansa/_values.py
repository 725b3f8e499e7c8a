"""What a site answers. `raw` has all fields of the API's answer."""
from __future__ import annotations

from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any


@dataclass(frozen=True)
class Offer:
    site: str
    pool: str
    model: str
    start_s: float
    unit_price: Decimal  # for an hour of one accelerator or core
    at_most: Decimal  # if the job runs until its time limit
    currency: str
    raw: dict[str, Any] = field(repr=False, compare=False)

    @classmethod
    def of(cls, raw: dict[str, Any]) -> Offer:
        return cls(raw["site"], raw["pool"], raw.get("model", ""), raw["start_s"], Decimal(raw.get("unit_price", 0)),
                   Decimal(raw.get("at_most", 0)), raw.get("currency", ""), raw)


@dataclass(frozen=True)
class Status:
    state: str
    host: str | None
    exit_code: int | None
    reason: str
    reason_code: str
    done: bool  # the job has ended, and its results are at the site
    raw: dict[str, Any] = field(repr=False, compare=False)

    @property
    def id(self) -> str:
        return str(self.raw["id"])

    @property
    def name(self) -> str:
        return str(self.raw["name"])

    @property
    def ok(self) -> bool:
        return self.state == "COMPLETED"

    @property
    def blocked_by(self) -> str | None:
        """The job whose dependency can never be met, and which keeps this one from ending. It may be this job."""
        return self.id if self.reason_code == "dependency_never_satisfied" else self.raw.get("blocked_by")

    @classmethod
    def of(cls, raw: dict[str, Any]) -> Status:
        outcome = raw.get("outcome") or {}
        return cls(raw["state"], raw["host"], outcome.get("exit_code"), raw["reason"], raw.get("reason_code", "said"),
                   bool(outcome and raw["outputs_home"]), raw)


@dataclass(frozen=True)
class Dataset:
    name: str
    version: int
    bytes: int
    files: int
    raw: dict[str, Any] = field(repr=False, compare=False)

    def __str__(self) -> str:
        return f"{self.name}@{self.version}"

    @classmethod
    def of(cls, raw: dict[str, Any]) -> Dataset:
        return cls(raw["name"], raw["version"], raw["bytes"], raw["files"], raw)


@dataclass(frozen=True)
class Balance:
    balance: Decimal
    set_aside: Decimal  # for jobs that have not ended
    available: Decimal
    currency: str
    raw: dict[str, Any] = field(repr=False, compare=False)

    @classmethod
    def of(cls, raw: dict[str, Any]) -> Balance:
        return cls(Decimal(raw["balance"]), Decimal(raw["set_aside"]), Decimal(raw["available"]), raw["currency"], raw)
