"""The stories at a host that starts processes."""
import unittest

import stories
from images import needs_image_tools
from person import needs_root
from sites import Site


@needs_root
@needs_image_tools
class AtProcessHost(stories.Stories):
    BACKEND = "process"

    @classmethod
    def make_host(cls):
        return Site(cls.sites.folder, "taihu", ["name=cpu,nodes=2,cpus=4,memory_gb=8"])


if __name__ == "__main__":
    unittest.main()
