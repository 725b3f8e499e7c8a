"""A site's published system crosses the centres only to the regions that its policy names."""
import unittest
from pathlib import Path

import support  # noqa: F401
from home_systems import PersonAtHome, Software, needs_own_software
from paying_sites import answer, must
from sites import Federation, Site, wait_until

POOL = "name=cpu,nodes=1,cpus=1,memory_gb=8"


@needs_own_software
class SystemForTheWest(unittest.TestCase):
    """The centre jiangsu has links to the centres of the west and of the north, which have one host each."""

    @classmethod
    def add_site(cls, name, region, neighbour, is_centre):
        site = cls.sites.sites[name] = Site(cls.sites.folder, name, [POOL], extra=["--region", region])
        if is_centre:
            site.become_centre(margin=0)
        site.know(neighbour)
        neighbour.know(site)
        return site

    @classmethod
    def setUpClass(cls):
        cls.sites = cls.enterClassContext(Federation(home=POOL))
        home = cls.sites.home
        software = Software(home).fill_with_little()
        home.write_policy('[system]\nregions = ["cn/west"]\n')
        near = cls.add_site("jiangsu", "cn/east", home, is_centre=True)
        for host, centre, region in ("qingyang", "gansu", "cn/west"), ("datong", "shanxi", "cn/north"):
            cls.add_site(host, region, cls.add_site(centre, region, near, is_centre=True), is_centre=False)
        for site in cls.sites.sites.values():
            site.start()
        software.publish()
        wait_until(lambda: len(answer(home, "sites")["other_regions"]) == 2, "home sees both regions")
        must(home, "drain")
        cls.me = PersonAtHome(home)

    def has_system(self, host):
        return any(Path(host.folder, "state").rglob("house.ttf"))

    def test_while_the_west_is_full_a_plain_job_runs_in_the_north_and_a_job_with_a_module_waits(self):
        first = self.me.sbatch("module load fft; fft; sleep 3600", "--time 60")
        self.sites.home.wait_for(first, "RUNNING")
        with_module = self.me.sbatch("module load fft; fft")
        plain = self.me.sbatch("echo $HANSA_CENTRE", "--travel always")
        self.assertEqual(self.me.log(plain), "shanxi")
        self.me.shell(f"scancel {first}")
        self.assertEqual(self.me.log(with_module), "fft/3 gansu")
        self.assertEqual((self.has_system(self.sites.qingyang), self.has_system(self.sites.datong)), (True, False))


if __name__ == "__main__":
    unittest.main()
