"""The port for files is closed between two sites: everybody is told which, and the job goes on when it is open."""
import os
import shutil
import signal
import tempfile
import unittest

import support  # noqa: F401
from sites import Site, free_port_pair, wait_until

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=8"


class AClosedPort(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.mkdtemp(prefix="hansa-test-")
        os.chmod(self.folder, 0o755)
        self.home, self.away = (Site(self.folder, name, [POOL]) for name in ("home", "away"))
        self.closed = free_port_pair()  # where nobody listens
        for site, other in ((self.home, self.away), (self.away, self.home)):
            site.know(other, (f"tcp://127.0.0.1:{other.port}", f"tcp://127.0.0.1:{self.closed}"))
        for site in (self.home, self.away):
            site.start()
        self.home.sees(self.away)

    def tearDown(self):
        for site in (self.home, self.away):
            site.stop()
        shutil.rmtree(self.folder, ignore_errors=True)

    def open_port(self):
        """Both learn the true address."""
        for site, other in ((self.home, self.away), (self.away, self.home)):
            with open(site.config, encoding="utf-8") as file:
                text = file.read()
            with open(site.config, "w", encoding="utf-8") as file:
                file.write(text.replace(f":{self.closed}", f":{other.port + 1}"))
            site.process.send_signal(signal.SIGHUP)

    def test_is_named_everywhere_until_it_is_open(self):
        endpoint = f"tcp://127.0.0.1:{self.closed}"
        wait_until(lambda: "no files" in self.home.hansa("sites").stdout, "hansa sites says that no files travel")
        self.assertIn(endpoint, self.home.hansa("sites").stderr)
        check = self.home.hansa("site", "check", "away", "--short")
        self.assertEqual(check.returncode, 1)
        self.assertIn("files: ", check.stdout)
        self.assertIn(endpoint.removeprefix("tcp://"), check.stdout)
        self.assertIn("event=files_port_closed", self.home.log())

        with open(os.path.join(self.folder, "question"), "w", encoding="utf-8") as file:
            file.write("42")
        job = self.home.submit("--sites", "away", "--input", "question", "--wrap", "cat question", cwd=self.folder)
        wait_until(lambda: self.home.job(job)["reason"] == f"FilesPortClosed(away:{self.closed})",
                   f"the job names the port (it is {self.home.job(job)})")
        self.assertEqual(self.home.job(job)["reason_code"], "files_port_closed")

        self.open_port()
        self.home.wait_for(job, "COMPLETED")
        self.assertNotIn("no files", self.home.hansa("sites").stdout)
        self.assertIn("event=files_port_open", self.home.log())


if __name__ == "__main__":
    unittest.main(verbosity=2)
