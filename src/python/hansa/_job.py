from __future__ import annotations

import codecs
import math
import os
import time
import warnings
from pathlib import Path
from typing import Any, Iterator

from ._errors import Error
from ._http import Answer, Api, escaped
from ._results import unpack
from ._values import Status

POLL_S = 30  # the longest wait in one request; proxies time out after 60 s by default
DEPENDENT_POLL_S = 8  # shorter, since a failed dependency does not end the site's wait as a job's end does


class Job:
    """A job, an array, or one task of it. `Site.submit` and `Site.job` make one."""

    def __init__(self, api: Api, id: str) -> None:
        self.id = id
        self._api, self._route = api, f"jobs/{escaped(id)}"

    def __repr__(self) -> str:
        return f"<hansa.Job {self.id}>"

    def __str__(self) -> str:
        return self.id

    def task(self, index: int) -> Job:
        return Job(self._api, f"{self.id}_{index}")

    def status(self) -> Status:
        return Status.of(self._api.ask("GET", self._route))

    def wait(self, timeout: float | None = None) -> Status:
        """Waits until the job has ended, well or not, and its results are at the site.

        Raises TimeoutError after `timeout` seconds. If a dependency can never be met, it warns and waits on,
        since you can still change the dependency."""
        deadline = time.monotonic() + (math.inf if timeout is None else timeout)
        poll_s, blocker = 1, None
        while True:
            wait_s = math.ceil(max(0, min(poll_s, deadline - time.monotonic())))
            status = Status.of(self._api.ask("GET", self._route, wait=wait_s))
            if status.done:
                return status
            if status.blocked_by not in (None, blocker):
                warnings.warn(f"hansa: {self.id} can't end, because {status.blocked_by} has a dependency that can never be met: "
                              f"change that dependency, or cancel {status.blocked_by}")
            blocker = status.blocked_by
            if time.monotonic() >= deadline:
                raise TimeoutError(f"{self.id} is still {status.state} after {timeout} s")
            depends = (status.raw.get("submission") or {}).get("dependency")
            poll_s = min(2 * poll_s, DEPENDENT_POLL_S) if depends else POLL_S

    def log(self, *, stderr: bool = False, all_runs: bool = False) -> str:
        """Returns what the job has printed so far. With `all_runs`, the logs of its earlier runs come first."""
        text = bytearray()
        while piece := self._read_log(stderr, len(text), wait_s=0, all_runs=int(all_runs)):
            text += piece
        if not text:
            self._status_of_one_job()
        return text.decode(errors="replace")

    def follow(self, *, stderr: bool = False) -> Iterator[str]:
        """Yields the log's lines, each with its line end, from the first one until the job has ended.

        A progress bar redraws its line after a carriage return, so such a line comes in pieces, as it is written."""
        rest, is_bar = "", False
        for piece in codecs.iterdecode(self._log_pieces(stderr), "utf-8", "replace"):
            *lines, rest = (rest + piece).split("\n")
            yield from (line + "\n" for line in lines)
            is_bar = "\r" in rest or (is_bar and not lines)
            if is_bar:
                yield rest
                rest = ""
        if rest:
            yield rest

    def _status_of_one_job(self) -> Status:
        status = self.status()
        if status.raw["task"] is None and (status.raw.get("array_counts") or status.raw.get("array_tasks_waiting")):
            raise Error("usage", "log_of_array", f"{self.id} is an array, and each task has its own log: use job.task(INDEX)")
        return status

    def _read_log(self, stderr: bool, offset: int, wait_s: int, **query: Any) -> bytes:
        return bytes(self._api.ask("GET", f"{self._route}/logs", read=Answer.read,
                                   stream="stderr" if stderr else "stdout", offset=offset, wait=wait_s, **query))

    def _log_pieces(self, stderr: bool) -> Iterator[bytes]:
        """Reads until the job ends, and not just one run: a job that moves or is requeued starts a new log."""
        offset, status = 0, self._status_of_one_job()
        while (piece := self._read_log(stderr, offset, POLL_S)) or not status.done:
            run = status.raw["epoch"]
            status = Status.of(self._api.ask("GET", self._route, wait=0 if piece else 1))
            if status.raw["epoch"] == run:
                offset += len(piece)
                yield piece
            else:
                offset = 0

    def fetch(self, folder: str | os.PathLike[str] | None = None, *, latest: bool = False) -> Path:
        """Waits, then writes results and logs to `folder`, by default the job's id. Each task gets a folder in it.

        With `latest` it does not wait, and writes what the earlier runs of a job have left."""
        if "://" in str(folder):
            raise Error("usage", "bad_folder", f"{folder} is no local folder: use the command hansa fetch for object stores")
        root = Path(self.id if folder is None else folder).expanduser().resolve()
        if latest and not self.status().raw["outcome"]:
            self._api.ask("GET", f"{self._route}/download", read=lambda answer: unpack(answer, root), latest=1)
            return root
        status = self.wait()
        self._api.ask("GET", f"{self._route}/download", read=lambda answer: unpack(answer, root))
        missing = status.raw["outcome"].get("missing") or {}
        if status.ok and missing.get("count"):
            named = "; ".join(f"{file['path']}: {file['why']}" for file in missing["files"])
            raise Error("not_found", "results_missing", f"results of {self.id} are missing ({named}); the others are in {root}",
                        missing)
        return root

    def cancel(self) -> None:
        """Cancels the job. Does nothing to a job that has ended."""
        try:
            self._api.ask("POST", f"{self._route}/cancel")
        except Error as error:
            if error.status != 409 or not self.status().raw["outcome"]:
                raise
