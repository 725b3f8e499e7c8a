"""The stories at a host that starts processes."""
import unittest

import rental_story
import stories
from images import needs_image_tools
from person import needs_root
from sites import Site


@needs_root
@needs_image_tools
class ProcessHost:
    BACKEND = "process"

    @classmethod
    def make_host(cls):
        return Site(cls.sites.folder, "taihu", ["name=cpu,nodes=2,cpus=4,memory_gb=8"])


class AtProcessHost(ProcessHost, stories.Stories):
    pass


class RentedAtProcessHost(ProcessHost, rental_story.RentalStory):
    pass


if __name__ == "__main__":
    unittest.main()
