"""A site where nobody may make namespaces, as in most containers: jobs run all the same, none that runs as another user
reads a secret, and what jobs could see is said at the start and by the API."""
import http.client
import json
import os
import re
import shutil
import socket
import subprocess
import unittest

import support  # noqa: F401
from sites import PROGRAMS
from strangers import Strangers

WITHOUT = [os.path.join(os.path.dirname(os.path.abspath(PROGRAMS)), "tests", "without_namespaces")]
AS_NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]


def status_of(site):
    """GET /v1/status over the site's own socket."""
    line = http.client.HTTPConnection("localhost")
    line.sock = socket.socket(socket.AF_UNIX)
    line.sock.connect(os.path.join(site.folder, "hansa.sock"))
    line.request("GET", "/v1/status")
    try:
        return json.loads(line.getresponse().read())
    finally:
        line.close()


@unittest.skipUnless(os.geteuid() == 0, "needs root, to be two users")
class WithoutNamespaces(unittest.TestCase):
    def setUp(self):
        self.world = Strangers()
        self.addCleanup(self.world.close)

    def says(self, site, *sentences):
        limits = status_of(site)["limits"]
        said = re.search(r'event=limits text="(.*)"', site.log()).group(1)
        self.assertEqual(said, limits)
        for sentence in sentences:
            self.assertIn(sentence, limits)

    def readable_to_a_job(self, site):
        """The names of the site's files that a job can read."""
        job = site.submit("--wrap", f"find {site.folder} -type f -readable 2>/dev/null; true")
        site.wait_for(job, "COMPLETED")
        return {os.path.basename(path) for path in site.hansa("logs", job).stdout.split()}

    def test_jobs_of_another_user_run_and_read_no_secret(self):
        site = self.world.start("taihu", inside=WITHOUT)
        self.says(site, "jobs can see the site's files and each other's as far as the user nobody may",
                  "creating a mount namespace failed: Operation not permitted")
        self.assertEqual(self.readable_to_a_job(site), {"hansad.toml", "policy.toml", "taihu.inventory", "log", "hansa.sock.host"})

    def test_a_daemon_whose_user_jobs_share_says_that_its_keys_are_open_to_them(self):
        programs = shutil.copytree(PROGRAMS, f"{self.world.folder}/programs", symlinks=True)  # within nobody's reach
        site = self.world.make("taihu", inside=[*AS_NOBODY, shutil.copy(WITHOUT[0], programs)])
        site.programs = programs
        subprocess.run(["chown", "-R", "65534:65534", site.folder], check=True)
        site.start()
        self.says(site, "jobs can see the site's files and each other's, and its keys: they run as the daemon's user")
        self.assertIn("identity.key", self.readable_to_a_job(site))


if __name__ == "__main__":
    unittest.main(verbosity=2)
