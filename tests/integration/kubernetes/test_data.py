"""Data in the operator's volume claim, and an image that a pod's user can't read."""
import random
import shutil
import unittest
from pathlib import Path

from kube import testbed
from kube_sites import WithKubernetes
from images import Image, closed_folder

MIB = 1 << 20


def sent_to_nodes():
    lines = [line.split() for line in Path("/proc/net/dev").read_text().splitlines()]
    return sum(int(words[9]) for words in lines if words[0].startswith("node"))


class WithClaim(WithKubernetes):
    VOLUME = ""

    @classmethod
    def configure(cls):
        name = cls.VOLUME or cls.namespace.name
        cls.claim = Path(testbed("volume", name, cls.namespace.name))
        cls.kube.set("kubernetes", f'volume_claim = "{name}"')

    def add(self, name, mib):
        (self.me.home / name).mkdir()
        (self.me.home / name / f"{name}.bin").write_bytes(random.Random(name).randbytes(mib * MIB))
        self.me.shell(f"hansa dataset add {name} ~/{name}")

    def read(self, name):
        """A job that says how many MiB it can find, in any data set."""
        return self.submit("echo $(($(find /hansa /hansa-data -name '*.bin' ! -path '/hansa/volumes/*' | xargs cat | wc -c) >> 20))",
                           f"--gpus 1 --dataset {name}")


class DataOnce(WithClaim):
    def test_jobs_share_one_copy_and_the_next_one_moves_little(self):
        self.add("scans", 200)
        begun = sent_to_nodes()
        self.assertEqual([self.output(job) for job in [self.read("scans"), self.read("scans")]], ["200"] * 2)
        filled = sent_to_nodes()
        self.assertEqual(self.output(self.read("scans")), "200")
        read_again = sent_to_nodes()
        self.end_of(self.submit("true", "--gpus 1"))
        first, later, plain = (filled - begun) / MIB, (read_again - filled) / MIB, (sent_to_nodes() - read_again) / MIB
        print(f"two jobs at once moved {first:.1f} MiB, the next one {later:.1f} MiB, and one without data {plain:.1f} MiB")
        self.assertTrue(200 < first < 400)
        self.assertLess(later - plain, 1)

    def test_the_claim_shows_a_job_only_its_own_data_and_is_filled_again_when_emptied(self):
        (self.claim / "of-another.bin").write_bytes(bytes(MIB))
        self.add("notes", 1)
        self.assertEqual(self.output(self.read("notes")), "1")
        shutil.rmtree(next(self.claim.glob("*/files/notes.bin")).parents[1])
        self.assertEqual(self.output(self.read("notes")), "1")

    def test_without_a_registry_an_image_with_its_python_below_root_is_declined_with_that_reason(self):
        image = Image({"root/miniconda3/bin/python": "#!/bin/sh"}, layers=[[closed_folder("root")]])
        job = self.submit(self.witness.started("closed"), "--image " + testbed("push", image.archive(self.me.home / "i"), "closed:1"))
        self.wait_for_words(job, "lies in /root")
        self.assertEqual((self.witness.count("closed"), self.namespace.pods()), (0, []))


if __name__ == "__main__":
    unittest.main()
