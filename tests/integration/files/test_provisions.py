"""A job has its own site's time zone and locale at every host that takes it."""
import json
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from person import Person, needs_root
from sites import Federation, wait_until

POOL = "name=cpu,nodes=2,cpus=4,memory_gb=8"
HOUR = "date -d @0 +%H"  # 08 in Shanghai
SORT = "printf '%s\\n' B a | sort | xargs"  # "a B" in English, "B a" in the C locale


def give_system(site, zone, locale=None, without=None):
    """Its daemon gets a machine in that zone, with that folder as its only further locale, and without the zone `without`."""
    layer = Path(site.folder + "-system")
    for folder in ("etc", "locale", "zones/Asia"):
        (layer / folder).mkdir(parents=True)
    (layer / "etc/localtime").symlink_to(f"/usr/share/zoneinfo/{zone}")
    shutil.copytree("/usr/lib/locale/C.utf8", layer / "locale/C.utf8")
    if locale:
        shutil.copytree(locale, layer / "locale" / locale.name)
    if without:
        subprocess.run(["mknod", layer / "zones" / without, "c", "0", "0"], check=True)
    site.inside = ["sh", "-ec", f"""mount -nt overlay none -o lowerdir={layer}/etc:/etc /etc
        mount -nt overlay none -o lowerdir={layer}/zones:/usr/share/zoneinfo /usr/share/zoneinfo
        mount -n --bind {layer}/locale /usr/lib/locale; exec "$@" """, "sh"]


@needs_root
class Provisions(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """`home` is in Shanghai and `twin` in Berlin, both with English. `bare` has neither English nor Shanghai.
        `upgraded` is like home, but has the settings of an older release."""
        cls.sites = Federation(home=POOL, twin=POOL.replace("cpus=4", "cpus=8"), bare=POOL.replace("cpus=4", "cpus=16"), upgraded=POOL)
        cls.addClassCleanup(cls.sites.close)
        english = Path(cls.sites.folder, "en_US.utf8")
        subprocess.run(["localedef", "-i", "en_US", "-f", "UTF-8", english], check=True)
        give_system(cls.sites.home, "Asia/Shanghai", english)
        give_system(cls.sites.upgraded, "Asia/Shanghai", english)
        give_system(cls.sites.twin, "Europe/Berlin", english)
        give_system(cls.sites.bare, "Etc/UTC", without="Asia/Shanghai")
        cls.sites.upgraded.drop_keys("travel_needs_evidence")
        cls.sites.start()

    def setUp(self):
        self.me = Person(self.sites.home)

    def declined(self, body, options, why):
        job = self.me.sbatch(body, options)
        self.addCleanup(self.me.shell, f"scancel {job}")
        wait_until(lambda: why in self.me.shell(f"hansa why {job}"), f"the host says that it {why}")

    def test_a_job_has_the_zone_of_home_on_every_way(self):
        self.assertEqual(self.me.output(f"{HOUR}; echo ${{TZ-unset}}", "--sites home").split(), ["08", "unset"])
        for options in ("", "--export=NONE", "--export=ALL,TZ=:/etc/localtime"):
            self.assertEqual(self.me.output(HOUR, f"--sites twin {options}"), "08", options)
        self.assertEqual(self.me.output(f"srun --export=NONE /bin/{HOUR}", "--sites twin"), "08")
        self.assertEqual(self.me.output(f"env -i {HOUR}; TZ=Europe/Berlin {HOUR}", "--sites twin").split(), ["08", "01"])
        posted = json.dumps({"script": f"#!/bin/sh\n{HOUR}", "placement": {"sites": ["twin"]}, "resources": {"time_limit_s": 60}})
        answer = self.me.shell("curl -sf --unix-socket $HANSA_SOCKET --json @- http://localhost/v1/jobs", input=posted)
        for job in (json.loads(answer)["id"], self.me.shell(f"hansa submit --parsable --time 5m --sites twin --wrap '{HOUR}'")):
            self.assertEqual(self.me.shell(f"hansa wait {job} >/dev/null; hansa logs {job}"), "08")

    def test_utc_goes_along_too_and_needs_nothing_of_a_host(self):
        self.assertEqual(Person(self.sites.bare).output(HOUR, "--sites home"), "00")
        self.me.environment.update(TZ="UTC", LANG="en_US.UTF-8", LC_ALL="C.UTF-8")
        self.assertEqual(self.me.output(HOUR, "--sites bare"), "00")

    def test_a_job_keeps_a_zone_of_its_own(self):
        self.assertEqual(self.me.output(HOUR, "--sites bare --export=TZ=Asia/Tokyo"), "09")
        self.assertEqual(self.me.output(HOUR, "--sites bare --export=TZ=CST-8"), "08")

    def test_a_host_without_the_zone_declines(self):
        self.declined(HOUR, "--sites bare", "lacks the time zone Asia/Shanghai")
        self.declined(f"export TZ='Asia/Shanghai'; {HOUR}", "--sites bare --export=TZ=UTC", "lacks the time zone Asia/Shanghai")

    def test_a_job_goes_only_to_a_host_with_its_locale(self):
        self.me.environment.update(TZ="UTC", LANG="en_US.UTF-8")
        self.assertEqual(self.me.output(SORT, "--sites twin"), "a B")
        self.declined(SORT, "--sites bare", "lacks the locale en_US.utf8")
        self.declined(f"export LC_COLLATE=en_US.utf8; {SORT}", "--sites bare --export=TZ", "lacks the locale en_US.utf8")

    def test_a_locale_that_home_lacks_is_used_at_no_host(self):
        self.me = Person(self.sites.bare)
        self.me.environment["LANG"] = "en_US.UTF-8"
        self.declined(SORT, "--sites twin", "which the job's own site lacks")
        self.me.environment["LANG"] = "xx_YY.UTF-8"
        self.assertEqual(self.me.output(SORT, "--sites twin"), "B a")

    def test_an_upgraded_site_holds_back_only_a_job_that_it_can_run_itself(self):
        self.me = Person(self.sites.upgraded)
        self.assertRegex(self.me.output("echo $HANSA_SITE", "-c 16"), "^hansa: this host lacks the time zone Asia/Shanghai.*\nbare$")
        self.sites.upgraded.hansa("drain", check=True)
        self.declined(HOUR, "--sites upgraded,bare", "lacks the time zone Asia/Shanghai")


if __name__ == "__main__":
    unittest.main(verbosity=2)
