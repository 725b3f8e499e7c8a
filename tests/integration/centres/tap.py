"""tap.py PORT ENDPOINT DIALLER LISTENER RECORD: stands between two sites of a test, and records their frames.

Links are encrypted, so it reads both transport keys from the sites' folders DIALLER and LISTENER. It listens on
loopback at PORT, and passes each connection on to ENDPOINT. When one breaks, it closes all and starts again.
"""
import base64
import ctypes
import ctypes.util
import os
import sys
from pathlib import Path

PAIR, DEALER, ROUTER = 0, 5, 6
SEND_LIMIT, CURVE_SERVER, PUBLIC_KEY, SECRET_KEY, SERVER_KEY = 23, 47, 48, 49, 50
READABLE, SEND_MORE, DISCONNECTED = 1, 2, 0x200

zmq = ctypes.CDLL(ctypes.util.find_library("zmq"))
zmq.zmq_ctx_new.restype = zmq.zmq_socket.restype = ctypes.c_void_p
context = ctypes.c_void_p(zmq.zmq_ctx_new())
buffer = ctypes.create_string_buffer(32 << 20)


class PollItem(ctypes.Structure):
    _fields_ = [("socket", ctypes.c_void_p), ("fd", ctypes.c_int), ("events", ctypes.c_short), ("found", ctypes.c_short)]


def keys_in(folder):
    """The public and the secret key, in Z85."""
    text = Path(folder, "transport.key").read_text(encoding="utf-8").split()[1]
    raw = bytes.fromhex(text) if len(text) == 64 else base64.urlsafe_b64decode(text + "==")
    public, secret = ctypes.create_string_buffer(41), ctypes.create_string_buffer(41)
    zmq.zmq_z85_encode(secret, raw, ctypes.c_size_t(32))
    zmq.zmq_curve_public(public, secret)
    return public.raw, secret.raw


def make_socket(kind, options):
    socket = ctypes.c_void_p(zmq.zmq_socket(context, kind))
    for option, value in options.items():
        raw = value if isinstance(value, bytes) else value.to_bytes(4, sys.byteorder)
        assert zmq.zmq_setsockopt(socket, option, raw, ctypes.c_size_t(len(raw))) == 0, option
    return socket


def watch(socket):
    """A socket that becomes readable when a connection of this one breaks."""
    name = f"inproc://{socket.value}".encode()
    zmq.zmq_socket_monitor(socket, name, DISCONNECTED)
    watcher = make_socket(PAIR, {})
    zmq.zmq_connect(watcher, name)
    return watcher


def readable(sockets):
    items = (PollItem * len(sockets))(*(PollItem(socket, 0, READABLE, 0) for socket in sockets))
    zmq.zmq_poll(items, len(sockets), ctypes.c_long(-1))
    return [socket for socket, item in zip(sockets, items) if item.found]


def receive(socket):
    size = zmq.zmq_recv(socket, buffer, ctypes.c_size_t(len(buffer)), 0)
    return ctypes.string_at(buffer, size)


def send(socket, frame, flags=0):
    zmq.zmq_send(socket, frame, ctypes.c_size_t(len(frame)), flags)


def relay(port, endpoint, dialler, listener, record):
    """Returns when a connection breaks."""
    front = make_socket(ROUTER, {SEND_LIMIT: 0, CURVE_SERVER: 1, SECRET_KEY: listener[1]})
    watchers, backs = [watch(front)], {}
    assert zmq.zmq_bind(front, f"tcp://127.0.0.1:{port}".encode()) == 0
    while True:
        ready = readable([front, *backs.values(), *watchers])
        if any(watcher in ready for watcher in watchers):
            return
        for caller, back in backs.items():
            if back in ready:
                record.write(frame := receive(back))
                send(front, caller, SEND_MORE)
                send(front, frame)
        if front in ready:
            caller, frame = receive(front), receive(front)
            if caller not in backs:
                backs[caller] = make_socket(DEALER, {SERVER_KEY: listener[0], PUBLIC_KEY: dialler[0], SECRET_KEY: dialler[1]})
                watchers.append(watch(backs[caller]))
                zmq.zmq_connect(backs[caller], endpoint.encode())
            record.write(frame)
            send(backs[caller], frame)


def main():
    port, endpoint, dialler, listener, record = sys.argv[1:]
    with open(record, "ab", buffering=0) as file:
        relay(port, endpoint, keys_in(dialler), keys_in(listener), file)
    os.execv(sys.executable, [sys.executable, *sys.argv])


if __name__ == "__main__":
    main()
