"""A second network beside a test's own machine, with a public address and two private ones. Neither has a way out."""
import subprocess
import sys
from pathlib import Path

PUBLIC, MIRROR, PRIVATE = "203.0.113.2", "10.7.0.2", "192.168.7.2"
PORT = 8000
# It takes connections, and says that every name has the public address.
SERVER = f"""
import socket
server, names = socket.create_server(("", {PORT})), socket.socket(type=socket.SOCK_DGRAM)
print(flush=True); input()
names.bind(("{PRIVATE}", 53))
while True:
    query, client = names.recvfrom(512)
    answer = bytes.fromhex("c00c000100010000003c0004") + socket.inet_aton("{PUBLIC}")
    names.sendto(query[:2] + bytes.fromhex("81800001000100000000") + query[12:] + answer, client)
"""


def connect_outside():
    """After own_machine.enter(). It ends with this process."""
    server = subprocess.Popen(["unshare", "--net", "setpriv", "--pdeathsig", "KILL", sys.executable, "-c", SERVER],
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
    server.stdout.readline()
    Path("/run/resolv.conf").write_text(f"nameserver {PRIVATE}\n", encoding="utf-8")
    subprocess.run(["sh", "-ec", f"""
        ip link add out type veth peer name in netns {server.pid}
        ip address add 203.0.113.1/24 dev out; ip link set out up; ip route add default via {PUBLIC}
        for address in {PUBLIC} {MIRROR} {PRIVATE}; do nsenter -n -t {server.pid} ip address add $address/24 dev in; done
        nsenter -n -t {server.pid} ip link set in up
        file=$(readlink -m /etc/resolv.conf)
        case $file in /run/*) install -D /run/resolv.conf $file ;; *) mount --bind /run/resolv.conf $file ;; esac
        """], check=True)
    server.stdin.write(b"\n")
    return server
