"""A socket between commands and a site's daemon, which counts what passes and can act as a daemon of release 0.5.0."""
import http.server
import os
import socketserver
import threading
from urllib.parse import parse_qsl, urlencode, urlsplit

from sites import UnixConnection

RELEASED_PARAMETERS = {"user", "name", "state", "history", "search", "from_ms", "until_ms", "arrays", "order", "offset",
                       "guests", "only_guests", "number", "limit", "after"}


def as_released(method, target):
    """The request as release 0.5.0 understands it. That takes "cancel" for a job's name, whose route allows only GET."""
    url = urlsplit(target)
    if (method, url.path) == ("POST", "/v1/jobs/cancel"):
        return "/v1/jobs/0"
    if (method, url.path) != ("GET", "/v1/jobs"):
        return target
    known = [each for each in parse_qsl(url.query, keep_blank_values=True) if each[0] in RELEASED_PARAMETERS]
    return f"{url.path}?{urlencode(known)}"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def pass_on(self):
        proxy = self.server
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        daemon = UnixConnection(proxy.daemon_socket)
        daemon.request(self.command, as_released(self.command, self.path) if proxy.is_older else self.path, body)
        answer = daemon.getresponse()
        content = answer.read()
        daemon.close()
        proxy.requests.append((self.command, len(content)))
        self.send_response_only(answer.status)
        for header in answer.getheaders():
            self.send_header(*header)
        self.end_headers()
        if content:  # else the command may have gone by now
            self.wfile.write(content)

    do_GET = do_POST = pass_on


class DaemonProxy(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True

    def __init__(self, site, is_older=False):
        self.daemon_socket = os.path.join(site.folder, "hansa.sock")
        self.path = os.path.join(site.folder, "older.sock" if is_older else "counted.sock")
        self.is_older = is_older
        self.requests = []  # the method, and the bytes of the answer
        super().__init__(self.path, Handler)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self):
        self.shutdown()
        self.server_close()
