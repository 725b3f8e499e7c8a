"""A small server for services. Its argument is its version; it is ready once the file of its second argument exists.

The version "broken" answers /slow with errors, and "moved" with 404. "local" takes only the name localhost, as Ollama does.
"""
import json
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

holding = []
released = threading.Event()
broken = threading.Event()


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def begin(self, status=200, **headers):
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()

    def whole(self, value, status=200, **headers):
        body = json.dumps(value).encode()
        self.begin(status, Content_Length=len(body), **headers)
        self.wfile.write(body)

    def hold(self):
        """Until the client leaves, or /release is asked for."""
        holding.append(self)
        self.connection.settimeout(0.2)
        while not released.is_set():
            try:
                if not self.connection.recv(1):
                    break
            except socket.timeout:
                pass
        holding.remove(self)

    def do_GET(self):
        path = self.path.split("?")[0]
        if sys.argv[1] == "local" and self.headers["Host"] != "localhost":
            return self.whole("", 403)
        if path == "/break":
            broken.set()
        if path == "/slow" and (broken.is_set() or sys.argv[1] == "broken" or "poison" in self.path):
            return self.whole("", 500)
        if path == "/absent" or (path, sys.argv[1]) == ("/slow", "moved"):
            return self.whole("", 404)
        if path == "/health":
            return self.whole("", 200 if all(map(os.path.exists, sys.argv[2:])) else 503)
        if path == "/events":  # only the connection's end marks the end of this body
            self.begin(Content_Type="text/event-stream")
            self.wfile.write(f"data: {os.environ['HANSA_SITE']}\n\n".encode())
            return self.hold()
        if path == "/hold":
            self.hold()
        if path == "/release":
            released.set()
        if path == "/slow":
            time.sleep(0.3)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        return self.whole({"version": sys.argv[1], "site": os.environ["HANSA_SITE"], "path": self.path, "bytes": len(body),
                           "headers": dict(self.headers), "holding": len(holding)}, Set_Cookie="a=b")

    do_POST = do_GET


class Server(ThreadingHTTPServer):
    request_queue_size = 1024


Server(("127.0.0.1", int(os.environ["HANSA_PORT_API"])), Handler).serve_forever()
