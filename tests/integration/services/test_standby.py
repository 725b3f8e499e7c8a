"""docs/operators/standby.md: a platform loses its power under load, and starts again from block copies of its volumes."""
import fcntl
import itertools
import os
import re
import struct
import subprocess
import time
import unittest
import uuid
from pathlib import Path

from service_sites import Load, ServiceSites, wait_until
import own_machine
from sites import PROGRAMS

MANUAL = Path(__file__).resolve().parents[3] / "docs/operators/standby.md"
EXT4_IOC_SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, 2


def run(*words):
    subprocess.run(words, check=True)


class Volume:
    def __init__(self, folder):
        self.folder, self.image = folder, f"{folder}.image"
        run("mkfs.ext4", "-q", "-E", "lazy_journal_init", self.image, "8G")

    def lose_power(self):
        """What was not synced never reaches the image."""
        assert os.path.ismount(self.folder)  # else the call would stop the machine's own file system
        root = os.open(self.folder, os.O_RDONLY)
        fcntl.ioctl(root, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
        os.close(root)

    def mount_copy(self):
        """Over the original, so that the copy is another device."""
        run("cp", "--sparse=always", self.image, f"{self.image}.copy")
        run("mount", f"{self.image}.copy", self.folder)

    def unmount(self):
        while os.path.ismount(self.folder):
            run("umount", "--lazy", self.folder)


class Standby(ServiceSites):
    @classmethod
    def configure(cls):
        super().configure()
        cls.state = f"{cls.home.folder}-state"
        cls.home.keep_state_in(cls.state)

    def setUp(self):
        self.ana = self.paying("Silk", 10_000)
        self.numbers = itertools.count()

    def move_to_volumes(self):
        self.home.stop()
        etc, state = volumes = [Volume(self.home.folder), Volume(self.state)]
        for volume in volumes:
            self.addCleanup(volume.unmount)
        script = re.search(r"(?s)```sh\n(.*?)```", MANUAL.read_text(encoding="utf-8"))[1]
        for written, here in {"/etc/hansa": etc.folder, "/var/lib/hansa": state.folder, "/mnt/hansa": "/run/moving",
                              "LABEL=hansa-etc": etc.image, "LABEL=hansa-state": state.image}.items():
            script = script.replace(written, here)
        run("env", f"PATH={PROGRAMS}:{os.environ['PATH']}", "sh", "-ec", script)
        self.home.start().sees(self.sites.taihu, self.sites.kunshan)
        return volumes

    def start_on_another_machine(self):
        Path("/run/boot_id").write_text(f"{uuid.UUID(int=1)}\n")
        self.home.inside = ["unshare", "--mount", "--uts", "sh", "-ec",
                            'hostname standby; mount --bind /run/boot_id /proc/sys/kernel/random/boot_id; exec "$@"', "-"]
        self.home.start()

    def submit_with_input(self):
        mark = f"input-{next(self.numbers)}"
        Path(self.sites.folder, mark).write_text(mark)
        done = self.ana.hansa("submit", "--parsable", "--time", "5m", "--exclude", "wujiang", "--input", mark,
                              "--wrap", self.sites.witnessed(mark, f"cat {mark}"), cwd=self.sites.folder, check=True)
        return done.stdout.strip(), mark

    def pay(self, reference):
        return self.operator.json(f"/v1/organisations/{self.ana.org}/top-ups", {"amount": "1", "reference": reference})

    def pay_anew(self):
        time.sleep(0.05)
        reference = f"payment-{next(self.numbers)}"
        self.assertFalse(self.pay(reference)["repeated"])
        return reference

    def test_jobs_payments_sign_ins_and_a_service_outlive_the_machine(self):
        volumes = self.move_to_volumes()
        shop = self.serving(self.ana, "chat")
        with Load(self.submit_with_input, 1) as jobs, Load(self.pay_anew, 1) as payments, Load(shop.ask_slowly, 1):
            wait_until(lambda: min(len(jobs.answers), len(payments.answers)) >= 15, "the platform is under load")
            colleague = self.ana.invite("Bo")
            late_shop = self.customer(self.ana, "chat")
            self.home.kill()
            for volume in volumes:
                volume.lose_power()
        for volume in volumes:
            volume.mount_copy()
        self.start_on_another_machine()

        self.assertEqual(colleague.org, self.ana.org)
        self.assertEqual([each for each in payments.answers if not self.pay(each)["repeated"]], [])
        for job, mark in jobs.answers:
            self.assertEqual((self.ana.log_of(job), self.sites.starts_of(mark)), (mark, 1), job)
        self.settled(self.ana, "chat")
        self.assertEqual([shop.ask().status, late_shop.ask().status], [200, 200])
        self.assertNotRegex(self.home.log(), "site_restored|journal_is_outdated")
        print(f"{len(jobs.answers)} jobs and {len(payments.answers)} payments were acknowledged before the power failed")


if __name__ == "__main__":
    own_machine.enter()
    unittest.main()
