"""An object store in front of a real one, with the habits of others. It notes each request that it gets."""
import http.client
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit


class OddStore(ThreadingHTTPServer):
    """An object whose name has a key of `refusals` in it is listed, but reading it gives that error code."""

    def __init__(self, case, endpoint):
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.behind = urlsplit(endpoint).netloc
        self.endpoint = f"http://127.0.0.1:{self.server_port}"
        self.refusals, self.requests = {}, []
        threading.Thread(target=self.serve_forever).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)


class Forwarder(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def answer(self, status, headers, body):
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() != "transfer-encoding":
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.server.requests.append(f"{self.command} {self.path}")
        for word, code in self.server.refusals.items():
            if word in self.path and self.command == "GET":
                return self.answer(403, [], f"<Error><Code>{code}</Code><Message>refused</Message></Error>".encode())
        connection = http.client.HTTPConnection(self.server.behind)
        try:
            connection.request(self.command, self.path, headers=dict(self.headers))
            response = connection.getresponse()
            return self.answer(response.status, response.getheaders(), response.read())
        finally:
            connection.close()

    do_HEAD = do_GET
