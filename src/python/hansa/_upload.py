"""Sends a job's folder or a data set. Only what the site lacks is sent, in requests that a default nginx lets through."""
from __future__ import annotations

import hashlib
import json
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterable, Iterator

from ._errors import Error
from ._folder import ignore_filter, job_filter, walk
from ._http import Api, escaped

CHUNK_BYTES = 4 << 20  # fixed by the API
REQUEST_BYTES = 1 << 20
HASHES_PER_REQUEST = 512
PIECES_PER_REQUEST = 200
ROUNDS_MAX = 5
LANES = 4


def within_limits(paths: Iterable[Path], files_max: int, bytes_max: int) -> Iterator[Path]:
    size = 0
    for count, path in enumerate(paths, 1):
        size += path.stat().st_size if path.is_file() else 0
        if count > files_max or size > bytes_max:
            raise Error("usage", "folder_above_limit",
                        f"at {path} the folder passes the site's limit of {files_max} files and {bytes_max} bytes: send less",
                        {"files_max": files_max, "bytes_max": bytes_max})
        yield path


def changed(path: Path) -> Error:
    return Error("refused", "folder_in_use", f"{path} changed while it was sent: try again when nothing writes to it")


def read_part(path: Path, offset: int, length: int) -> bytes:
    with path.open("rb") as file:
        file.seek(offset)
        content = file.read(length)
    if len(content) < length:
        raise changed(path)
    return content


def time_of_change(path: Path) -> str:
    seconds, nanoseconds = divmod(max(0, path.stat().st_mtime_ns), 10**9)
    return time.strftime(f"%Y-%m-%dT%H:%M:%S.{nanoseconds:09}Z", time.gmtime(seconds))


def send_chunk(api: Api, content: bytes) -> str:
    name = uuid.uuid4().hex
    for at in range(0, len(content), REQUEST_BYTES):
        end = at + REQUEST_BYTES
        answer = api.ask("POST", "files", content[at:end], upload=name, offset=at, more=int(end < len(content)))
    return str(answer["chunks"][0])


class JobFolder:
    def __init__(self, api: Api, root: Path) -> None:
        limits = api.ask("GET", "version")["limits"]
        paths = list(within_limits(walk(root, job_filter(root)), limits["bundle_files_max"], limits["bundle_bytes_max"]))
        self._api = api
        self._chunks: dict[str, tuple[Path, int, int]] = {}
        self.manifest = {"entries": [self._entry(root, path) for path in paths],
                         "modified": [time_of_change(path) for path in paths]}

    def _entry(self, root: Path, path: Path) -> dict[str, Any]:
        facts = path.stat()
        entry = {"path": path.relative_to(root).as_posix(), "kind": "folder", "mode": f"{facts.st_mode & 0o775:04o}"}
        if path.is_dir():
            return entry
        parts = [(path, at, min(CHUNK_BYTES, facts.st_size - at)) for at in range(0, facts.st_size, CHUNK_BYTES)]
        hashes = [hashlib.blake2b(read_part(*part), digest_size=32).hexdigest() for part in parts]
        self._chunks.update(zip(hashes, parts))
        return {**entry, "kind": "file", "size_bytes": facts.st_size, "chunks": hashes}

    def _missing(self, hashes: list[str]) -> list[str]:
        return list(self._api.ask("POST", "chunks/missing", {"hashes": hashes})["missing"])

    def _send_one(self, chunk: str, rounds: int = ROUNDS_MAX) -> None:
        try:
            if send_chunk(self._api, read_part(*self._chunks[chunk])) != chunk:
                raise changed(self._chunks[chunk][0])
        except Error as error:
            if error.kind != "not_found" or rounds == 1:
                raise
            if self._missing([chunk]):  # missing: the site dropped the first parts; else only its answer was lost
                self._send_one(chunk, rounds - 1)

    def send(self) -> None:
        hashes = list(self._chunks)
        with ThreadPoolExecutor(LANES) as lanes:
            for at in range(0, len(hashes), HASHES_PER_REQUEST):
                list(lanes.map(self._send_one, self._missing(hashes[at:at + HASHES_PER_REQUEST])))


class DatasetUpload:
    """Uploads a data set. The site says how much of each file it has, so a new call resumes an interrupted one."""

    def __init__(self, api: Api, name: str, root: Path) -> None:
        limits = api.ask("GET", "volumes")
        paths = within_limits(walk(root, ignore_filter()), limits["files_max"], limits["bytes_max"])
        self._api, self._root, self._route = api, root, f"uploads/{escaped(name)}"
        self._files: list[dict[str, Any]] = [
            {"path": path.relative_to(root).as_posix(), "size": path.stat().st_size, "offset": 0,
             "modified_ms": max(0, path.stat().st_mtime_ns // 10**6)} for path in paths if path.is_file()]
        if not self._files:
            raise Error("usage", "bad_folder", f"{root} holds no files: name another folder")
        # The upload's id includes each file's ctime: a file may have new contents with the same size and mtime.
        marks = [(root / file["path"]).stat().st_ctime_ns for file in self._files]
        self._selection = hashlib.sha256(json.dumps([self._files, marks]).encode()).hexdigest()[:32]

    def send(self) -> None:
        for _ in range(ROUNDS_MAX):
            unknown = self._files[::-1]
            while unknown:
                self._send_pieces(unknown, with_bytes=False)
            lacking = [file for file in reversed(self._files) if file["offset"] < file["size"]]
            while lacking:
                lacking += [file for file in self._send_pieces(lacking, with_bytes=True) if file["offset"] < file["size"]]
            if self._finish():
                return
        raise Error("refused", "upload_disturbed", "another upload has the same name: try again when it has ended")

    def _send_pieces(self, queue: list[dict[str, Any]], with_bytes: bool) -> list[dict[str, Any]]:
        """Takes files from the end of `queue` until a request is full, and returns them."""
        files: list[dict[str, Any]] = []
        room = REQUEST_BYTES
        while queue and len(files) < PIECES_PER_REQUEST and (room := room - len(json.dumps(queue[-1])) - 32) > 0:
            files.append(file := queue.pop())
            file["length"] = min(room, file["size"] - file["offset"]) if with_bytes else 0
            room -= file["length"]
        parts = [read_part(self._root / file["path"], file["offset"], file["length"]) for file in files]
        body = b"".join([json.dumps(files).encode(), b"\n", *parts])
        answer = self._api.ask("PUT", f"{self._route}/pieces", body, selection=self._selection)
        for file, received in zip(files, answer["received"]):
            file["offset"] = received
        return files

    def _finish(self) -> bool:
        state = "storing"
        while state == "storing":  # no sleep is needed: the site waits before it answers "storing"
            state = self._api.ask("POST", f"{self._route}/finish", selection=self._selection, files=len(self._files))["state"]
        return state == "stored"
