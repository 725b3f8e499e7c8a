"""A web server to which jobs report, since pods share no folder with a test."""
import collections
import http.server
import threading

from kube import HUB, sites


class Witness:
    def __init__(self):
        self.starts = collections.defaultdict(set)  # of each mark, the random names that its starts gave themselves
        self.released = set()
        self.changed = threading.Condition()
        witness = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200 if witness.hear(*self.path.strip("/").split("/")) else 404)
                self.end_headers()

            def log_message(self, *_):
                pass

        self.server = http.server.ThreadingHTTPServer((HUB, 0), Handler)
        self.server.handle_error = lambda *_: None  # pods vanish in the middle of a request
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def hear(self, verb, mark, start=None):
        with self.changed:
            if verb == "start":
                self.starts[mark].add(start)
            return verb == "start" or self.changed.wait_for(lambda: mark in self.released, 5)

    def call(self, path):
        return f"until timeout 8 wget -qO /dev/null http://{HUB}:{self.server.server_port}/{path} 2>/dev/null; do sleep 0.1; done"

    def started(self, mark):
        """A script that reports its start."""
        return "read start </proc/sys/kernel/random/uuid; " + self.call(f"start/{mark}/$start")

    def holds(self, mark):
        """A script that reports its start, and runs until release(mark)."""
        return f"{self.started(mark)}; {self.call(f'wait/{mark}')}"

    def count(self, mark):
        return len(self.starts[mark])

    def wait_for(self, mark, count=1):
        sites.wait_until(lambda: self.count(mark) >= count, f"start {count} of {mark}")

    def release(self, *marks):
        with self.changed:
            self.released.update(marks)
            self.changed.notify_all()

    def close(self):
        self.server.shutdown()
        self.server.server_close()
