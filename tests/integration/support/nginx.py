"""A default nginx that serves a site below /portal/."""
import shutil
import socket
import subprocess
from pathlib import Path

from sites import wait_until

NGINX = shutil.which("nginx") or shutil.which("/usr/sbin/nginx")
# Only where it listens and writes differs from nginx's defaults.
NGINX_CONFIG = """daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
  server { listen 127.0.0.1:%d; location /portal/ { proxy_pass http://127.0.0.1:%d/; } }
}
"""


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def start_nginx(test, port):
    folder = Path(test.sites.folder, "nginx")
    folder.mkdir(exist_ok=True)
    (folder / "nginx.conf").write_text(NGINX_CONFIG % (port, test.port))
    proxy = test.enterContext(subprocess.Popen([NGINX, "-p", folder, "-c", "nginx.conf", "-e", "errors"]))
    test.addCleanup(proxy.kill)
    wait_until(lambda: listens(port), "nginx listens")
    return port
