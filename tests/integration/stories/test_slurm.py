"""The stories at a real Slurm."""
import subprocess
import unittest

import rental_story
import stories
from cluster import TESTBED
from images import needs_image_tools
from person import needs_root
from sites import Site, at_site


@needs_root
@needs_image_tools
class SlurmHost:
    BACKEND = "Slurm"

    @classmethod
    def make_host(cls):
        slurm = f"{cls.sites.folder}/slurm"
        cls.addClassCleanup(subprocess.run, [TESTBED / "down", slurm], check=False)
        subprocess.run([*at_site(cls.sites.folder, "taihu"), TESTBED / "up", slurm, "alpha"], check=True, stdout=subprocess.DEVNULL)
        host = Site(cls.sites.folder, "taihu", [], ["--backend", "slurm"])
        host.set("slurm", f'conf = "{slurm}/alpha/slurm.conf"\npoll_max_ms = 500')
        return host


class AtSlurm(SlurmHost, stories.Stories):
    pass


class RentedAtSlurm(SlurmHost, rental_story.RentalStory):
    pass


if __name__ == "__main__":
    unittest.main()
