"""Requests to one site. Each may be sent again, so a submission must carry an idempotency key."""
from __future__ import annotations

import contextlib
import http.client
import json
import os
import socket
import ssl
import time
from typing import Any, Callable, Iterator
from urllib.parse import quote, urlencode, urlsplit

from ._address import Address
from ._errors import Error, error_of

SILENCE_S_MAX = 400  # a site that fetches an image answers after four minutes
FIRST_PATIENCE_S = 2  # how long to retry a site that has never answered


def escaped(name: object) -> str:
    return quote(str(name), safe="")


@contextlib.contextmanager
def network_errors(address: Address) -> Iterator[None]:
    place = address.socket or address.url
    try:
        yield
    except ssl.SSLCertVerificationError as error:
        raise Error("refused", "tls_not_trusted",
                    f"{place} is not trusted ({error.verify_message}): name its authority in HANSA_CA_FILE") from error
    except (OSError, http.client.HTTPException) as error:
        raise Error("unreachable", "no_answer", f"no daemon answers at {place} ({error}): check it, or name another site "
                                                "with HANSA_SOCKET, or HANSA_URL and HANSA_TOKEN") from error


def trusted_authorities() -> ssl.SSLContext:
    try:
        return ssl.create_default_context(cafile=os.environ.get("HANSA_CA_FILE") or None)
    except OSError as error:
        raise Error("usage", "tls_authorities_unreadable", f"HANSA_CA_FILE must name a PEM file ({error})") from error


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str) -> None:
        super().__init__("hansa")
        self.folder, self.name = os.path.split(os.path.abspath(path))

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(SILENCE_S_MAX)
        if not hasattr(os, "O_PATH"):
            return self.sock.connect(os.path.join(self.folder, self.name))
        folder = os.open(self.folder, os.O_PATH)  # connect through /proc: a socket's path may have only 107 bytes
        try:
            self.sock.connect(f"/proc/self/fd/{folder}/{self.name}")
        finally:
            os.close(folder)


class Answer:
    def __init__(self, address: Address, response: http.client.HTTPResponse) -> None:
        self._address, self._response = address, response

    def read(self, size: int | None = None) -> bytes:
        with network_errors(self._address):
            content = self._response.read(size)
            if size and not content and self._response.length:
                raise http.client.IncompleteRead(b"", self._response.length)
        return content

    def json(self) -> Any:
        body = self.read()
        try:
            return json.loads(body or "null")
        except ValueError:
            raise error_of(self._response.status, body) from None


class Api:
    """The connections to one site. Threads and forked processes may share this object."""

    def __init__(self, address: Address, patience_s: float) -> None:
        self.address, self._patience_s = address, patience_s
        self._has_answered = False
        self._idle: dict[int, list[http.client.HTTPConnection]] = {}  # by process

    def __reduce__(self) -> tuple[Any, ...]:
        return Api, (self.address, self._patience_s)

    def __del__(self) -> None:
        for connections in self._idle.values():
            for connection in connections:
                connection.close()

    def ask(self, method: str, route: str, body: Any = None, *, key: str = "",
            read: Callable[[Answer], Any] = Answer.json, **query: object) -> Any:
        """Sends `body` as it is if it is bytes, else as JSON. If the connection breaks, `read` is called again."""
        target = f"{urlsplit(self.address.url).path}/v1/{route}" + (f"?{urlencode(query, quote_via=quote)}" if query else "")
        headers = {"Content-Type": b"application/octet-stream" if isinstance(body, bytes) else b"application/json"}
        if self.address.token:
            headers["Authorization"] = f"Bearer {self.address.token}".encode()
        if key:
            headers["Idempotency-Key"] = key.encode()
        content = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
        return self._persist(lambda: self._exchange(method, target, content, headers, read))

    def _persist(self, attempt: Callable[[], Any]) -> Any:
        deadline, pause_s = None, 0.02
        while True:
            try:
                return attempt()
            except Error as error:
                if error.kind not in ("unreachable", "overloaded"):
                    raise
                if deadline is None or error.code == "image_being_fetched":
                    patience_s = self._patience_s if self._has_answered else min(self._patience_s, FIRST_PATIENCE_S)
                    deadline = time.monotonic() + patience_s
                elif time.monotonic() >= deadline:
                    raise
            time.sleep(pause_s)
            pause_s = min(2 * pause_s, 1)

    def _connection(self) -> http.client.HTTPConnection:
        with contextlib.suppress(LookupError):
            return self._idle[os.getpid()].pop()
        if self.address.socket:
            return UnixConnection(self.address.socket)
        url = urlsplit(self.address.url)
        if url.scheme == "http":
            return http.client.HTTPConnection(url.netloc, timeout=SILENCE_S_MAX)
        return http.client.HTTPSConnection(url.netloc, timeout=SILENCE_S_MAX, context=trusted_authorities())

    def _exchange(self, method: str, target: str, body: bytes | None, headers: Any, read: Callable[[Answer], Any]) -> Any:
        connection = self._connection()
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(connection.close)
            with network_errors(self.address):
                connection.request(method, target, body, headers)
                response = on_failure.enter_context(connection.getresponse())
            self._has_answered = True
            answer = Answer(self.address, response)
            if response.status >= 300:
                raise error_of(response.status, answer.read(1 << 20))
            result = read(answer)
            answer.read()
            on_failure.pop_all()
        self._idle.setdefault(os.getpid(), []).append(connection)
        return result
