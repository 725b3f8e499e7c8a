"""Makes a list of requests to the API. It also runs as a job or under an account, so it imports nothing of the tests."""
import http.client
import os
import socket
from concurrent.futures import ThreadPoolExecutor


def read_events(answer, last):
    """A stream has no end: up to the first event that has this text."""
    text = b""
    while last.encode() not in text and (line := answer.readline()):
        text += line
    return text


def headers_of_browsers_websocket(token):
    return {"Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "a2V5",
            "Sec-WebSocket-Protocol": f"hansa, bearer.{token.encode().hex()}"}


def call(request, port, token):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=180)
    if not token:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.settimeout(180)
        folder = os.open(os.path.dirname(os.environ["HANSA_SOCKET"]), os.O_PATH)  # the whole path may be too long
        connection.sock.connect(f"/proc/self/fd/{folder}/{os.path.basename(os.environ['HANSA_SOCKET'])}")
        os.close(folder)
    headers = headers_of_browsers_websocket(token) if request.get("websocket") else {"Authorization": f"Bearer {token}"}
    connection.request(request["method"], request["target"], request["body"], headers)
    with connection.getresponse() as answer:
        is_stream = answer.headers["Content-Type"] == "text/event-stream"
        body = read_events(answer, request["last_event"]) if is_stream else answer.read()
    connection.close()
    return [answer.status, body.decode("latin-1")]


def call_all(requests, port=0, token=""):
    """Status and body of each. Without a token they go to $HANSA_SOCKET."""
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(lambda request: call(request, port, token), requests))
