"""Debian's own apt installs packages in a machine, from a repository in its image. HANSA_DEBIAN is that root as a tar."""
import os
import unittest
from pathlib import Path

from fixtures import wait_until
from images import Image
from machine_sites import MachineSites


class RealPackages(MachineSites):
    @classmethod
    def make_image(cls, path):
        return Image(env={"PATH": "/usr/sbin:/usr/bin"}, base=Path(os.environ["HANSA_DEBIAN"]).read_bytes).archive(path)

    def test_packages_that_add_users_and_groups_install_in_the_setup_line_and_in_a_shell(self):
        ana = self.customer("Silk")
        job = self.started(ana, "create", "dev", "--setup", "apt-get update && apt-get install -y openssh-client")
        wait_until(lambda: "the setup line has finished" in (log := ana.hansa("logs", job).stdout) or self.assertNotIn("line failed", log),
                   "the setup line has run")
        self.inside(ana, job, "apt-get install -y dbus man-db </dev/null 2>&1")
        self.assertRegex(self.inside(ana, job, "dpkg --audit; ssh -V 2>&1; id messagebus"), r"^OpenSSH.*\nuid=\d+.messagebus")


if __name__ == "__main__":
    unittest.main()
