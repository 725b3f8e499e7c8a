"""Folders, environments, data sets and images at a real Slurm. HANSA_IMAGE_RUNTIME names another one than bubblewrap."""
import os
import subprocess
import unittest
from pathlib import Path

from cluster import ClusterTest
import own_machine
from home_systems import PersonAtHome, Software, SystemRuns, needs_own_software
from images import Image, needs_image_tools
from mounted_runs import RUNTIME, FolderRuns, ImageRuns, give_driver, hand_to_ordinary_user
from person import Person, needs_root
from prepared_runs import PreparedRuns
from user_mounts import MountRuns


@needs_root
@needs_image_tools
class UnderRoot(FolderRuns, ImageRuns, MountRuns, PreparedRuns, ClusterTest):
    away = "--sites alpha"

    @classmethod
    def configure(cls):
        cls.driver = give_driver(cls.site, "a100")
        cls.site.set("backend", f"image_runtime = '{RUNTIME}'")
        cls.other.start()

    def setUp(self):
        self.other.sees(self.site)
        self.me = Person(self.other)

    def test_srun_outside_a_job_runs_in_the_image_that_it_names(self):
        me = Person(self.site, "news")  # Slurm lets only the owner of a job start steps in it
        image = Image({"opt/greet": "#!/bin/sh\necho hello"}, env={"PATH": "/opt:/bin"}).archive(me.home / "image.tar")
        self.assertEqual(me.shell(f"srun -p cpu -t 5 --container-image={image} greet"), "hello")

    def test_a_job_that_asks_to_write_in_its_image_goes_elsewhere(self):
        me = Person(self.site, "news")
        self.site.sees(self.other)
        sbatch = f"sbatch --parsable --container-writable --container-image {Image().archive(me.home / 'image.tar')}"
        self.assertEqual(me.log(me.shell(f"{sbatch} --wrap 'touch /bin/new && echo $HANSA_SITE'")), "beta")
        self.assertIn("its images are read-only", me.run(f"{sbatch} --sites alpha --wrap true").stderr)

    @unittest.skipUnless(os.path.exists("/dev/fuse"), "needs /dev/fuse")
    def test_a_guest_whose_step_misses_a_file_of_home_fails(self):
        self.me.shell("echo 7 > ~/table")
        log = self.me.output('srun cat "$(printenv HOME)/table" > result || :', f"{self.away} -p cpu")
        self.assertRegex(log, f"was stopped.*'{self.me.home}/table'")
        self.assertFalse((self.me.folder / "result").exists())

    def test_each_program_of_a_step_runs_in_the_image(self):
        self.me.shell("printf '# ranks\\n0 greet\\n1 echo rank%%t\\n' > tasks")
        job = self.in_image("srun --multi-prog tasks | sort", "-n2 -p cpu")
        self.assertEqual(self.me.log(job).split(), ["hello", "rank1"])


class UnderOrdinaryUser(UnderRoot):
    @classmethod
    def configure(cls):
        super().configure()
        hand_to_ordinary_user(cls.site)


@needs_own_software
class InPublishedSystem(SystemRuns, ClusterTest):
    host = "alpha"

    @classmethod
    def configure(cls):
        software = Software(cls.other).fill_with_little()
        cls.other.start()
        software.publish()

    def setUp(self):
        self.other.sees(self.site)
        self.me = PersonAtHome(self.other)

    def test_a_cluster_publishes_from_a_node_and_the_next_job_there_shows_new_software(self):
        self.site.write_policy('[system]\nkeep = ["/usr/*"]\n')  # this machine's software is large
        self.site.spare_network_notice()
        self.shell("hansa reload")
        self.assertIn("/etc/ld.so.cache", self.shell("hansa system publish --yes"))
        self.addCleanup(self.shell, "hansa system withdraw --yes")
        self.assertNotIn("older than", self.shell("hansa status || :"))
        slurmd = next(Path(self.conf).parent.rglob("slurmd*.pid")).read_text().strip()
        on_nodes = ["nsenter", "-m", "-t", slurmd]
        subprocess.run([*on_nodes, "mount", "-nt", "tmpfs", "none", "/usr/local/lib"], check=True)
        self.addCleanup(subprocess.run, [*on_nodes, "umount", "-n", "/usr/local/lib"], check=True)
        self.shell("hansa wait $(hansa submit --parsable --time 5m --sites alpha --pool cpu --wrap true)")
        self.assertIn("older than", self.shell("hansa status || :"))


if __name__ == "__main__":
    own_machine.open_fuse_to_all()
    unittest.main(verbosity=2)
