"""The stories at a host in another region, with two centres between the platform and it."""
import unittest

import stories
from images import needs_image_tools
from paying_sites import answer, must
from person import needs_root
from sites import Site, wait_until


@needs_root
@needs_image_tools
class BehindCentres(stories.Stories):
    BACKEND = "process"
    TO_HOST = SRUN_TO_HOST = "--region cn/west"
    WISH_FOR_HOST, HOST_SHOWN = {"region": "cn/west"}, "cn/west"
    MARGINS = 3

    @classmethod
    def make_host(cls):
        return Site(cls.sites.folder, "taihu", ["name=cpu,nodes=2,cpus=4,memory_gb=8"], extra=["--region", "cn/west"])

    @classmethod
    def connect(cls):
        near, far = (Site(cls.sites.folder, name, [], extra=["--region", region, "--currency", "CNY"])
                     for name, region in (("jiangsu", "cn/east"), ("gansu", "cn/west")))
        near.become_centre(margin=0.5)
        far.become_centre(margin=1)
        for one, other in (cls.home, near), (near, far), (far, cls.host):
            one.know(other)
            other.know(one)
        del cls.sites.sites[cls.host.name]
        for site in near, far, cls.host:
            cls.addClassCleanup(site.kill)
            site.start()

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        wait_until(lambda: "cn/west" in must(cls.home, "sites"), "the platform sees the west")

    def name_at_host(self, job):
        number = job.rpartition("-")[2]
        guests = answer(self.host, "queue", "--guests")["jobs"] + answer(self.host, "history", "--guests")["jobs"]
        return next(guest["id"] for guest in guests if guest["id"].endswith(f"-{number}"))


if __name__ == "__main__":
    unittest.main()
