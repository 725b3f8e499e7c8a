"""The web page in headless Chromium, against real sites. The steps are in page.mjs; screenshots stay in build/screenshots."""
import json
import os
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

from sites import DEADLINE_S, PROGRAMS, free_ports, wait_until
from web_site import WebSite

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


class Page(WebSite):
    def node(self, script, **world):
        world.update(port=self.port, build=str(Path(PROGRAMS).parent))
        done = subprocess.run(["node", Path(__file__).with_name(script)], check=False,
                              env=dict(os.environ, WORLD=json.dumps(world)))
        self.assertEqual(done.returncode, 0)

    def nginx(self):
        port, folder = free_ports(1), Path(self.sites.folder, "nginx")
        folder.mkdir()
        (folder / "nginx.conf").write_text(NGINX_CONFIG % (port, self.port))
        proxy = self.enterContext(subprocess.Popen([NGINX, "-p", folder, "-c", "nginx.conf", "-e", "errors"]))
        self.addCleanup(proxy.kill)
        wait_until(lambda: listens(port), "nginx listens")
        return port

    def test_logs_times_and_reasons_are_read_and_written_for_people(self):
        self.node("page_texts.mjs")

    @unittest.skipUnless(shutil.which("chromium") and NGINX, "needs chromium and nginx")
    def test_people_work_through_the_page_alone(self):
        self.node("page.mjs", token=self.user("mei").token, chief=self.user("chief", "operator").token,
                  operator=self.hansa_web().geturl(), proxy=self.nginx(), witness=self.sites.witness,
                  home=self.home.process.pid, away=self.sites.taihu.process.pid,
                  chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)


if __name__ == "__main__":
    unittest.main()
