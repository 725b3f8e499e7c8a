"""A platform that sells the machines of two other owners, lists an image, and sends mail."""
from decimal import Decimal
from pathlib import Path

from fixtures import PlatformSite, wait_until
from images import Image, needs_image_tools
from person import needs_root

CATALOGUE = """[[image]]
name = "python"
title = {{ en = "Python 3 with JupyterLab", zh = "Python 3（含 JupyterLab）" }}
image = "{image}"

[[image]]
name = "cann"
title = "CANN"
image = "{image}"
models = ["ascend"]
"""


@needs_root
@needs_image_tools
class MachineSites(PlatformSite):
    pools = {"wujiang": "name=cpu,nodes=1,cpus=1,memory_gb=1,price=9",
             "taihu": "name=gpu,model=nvidia-a100,nodes=1,accelerators=4,cpus=8,memory_gb=16,tflops=312,price=6.8",
             "kunshan": "name=cpu,nodes=1,cpus=16,memory_gb=16,price=0.4"}

    @classmethod
    def make_image(cls, path):
        return Image({"mark": "in the image"}).archive(path)

    @classmethod
    def configure(cls):
        image = cls.make_image(Path(cls.sites.folder, "python.tar"))
        Path(cls.home.folder, "templates.toml").write_text(CATALOGUE.format(image=image), encoding="utf-8")
        cls.home.set("platform", 'templates = "templates.toml"\napplications = true')
        cls.mails = Path(cls.sites.folder, "mail.sent")
        cls.mails.touch()
        mailer = cls.mails.with_suffix("")
        mailer.write_text('#!/bin/sh\necho "$3" $(cat) >> "$0.sent"\n')
        mailer.chmod(0o755)
        cls.home.set("", f'mailer = "{mailer}"\napps_domain = "apps.localhost"')

    @classmethod
    def customer(cls, name, balance=1000):
        founder = cls.company(name)
        cls.operator.json(f"/v1/organisations/{founder.org}/top-ups", {"amount": str(balance), "reference": name})
        return founder

    def machine(self, person, name="dev"):
        return next(each for each in person.json("/v1/machines")["machines"] if each["name"] == name)

    def when(self, person, state, name="dev"):
        wait_until(lambda: self.machine(person, name)["state"] == state, f"{name} is {state}")
        return self.machine(person, name)

    def started(self, person, *words):
        """The id of its job, once it runs."""
        done = person.hansa("machine", *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.addCleanup(person.hansa, "machine", "stop", words[1])
        return self.when(person, "running", words[1])["job"]["id"]

    def inside(self, person, job, line):
        done = person.hansa("shell", "-n", job, line)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.strip()

    def cost_of(self, person, job):
        return Decimal(person.json(f"/v1/jobs/{job}?wait=60")["cost"]["amount"])
