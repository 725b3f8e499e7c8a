"""Two sites and a registry, for the tests of images."""
import signal
from pathlib import Path

from images import Registry, needs_image_tools
from person import AtHome
from sites import wait_until


@needs_image_tools
class WithRegistry(AtHome):
    @classmethod
    def configure(cls):
        cls.away = cls.sites.away
        cls.registry = cls.new_registry()

    @classmethod
    def new_registry(cls, **options):
        registry = Registry(cls.sites.folder, **options)
        cls.addClassCleanup(registry.close)
        return registry

    def archive(self, image):
        return image.archive(self.me.home / "image.tar")

    def submit(self, image, body, options="", site="away"):
        return self.me.shell(f"hansa submit --parsable --sites {site} --image '{image}' {options}",
                             input=f"#!/bin/sh\n{body}\n")

    def logs(self, job):
        return self.me.shell(f"hansa logs {job}")

    def result(self, job):
        """The output of a job that must succeed."""
        done = self.me.run(f"hansa wait {job}")
        self.assertEqual(done.returncode, 0, done.stderr + self.me.run(f"hansa job {job}; hansa logs {job}").stdout)
        return self.logs(job)

    def output(self, *words, **options):
        return self.result(self.submit(*words, **options))

    def refusal(self, image, options=""):
        done = self.me.run(f"hansa submit --image '{image}' {options} -- true")
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def unpacked(self, path):
        """The copies of an image's file in the cache of the site away."""
        return list(Path(self.away.folder).glob(f"state/cache/*/files/rootfs/{path}"))

    def set_policy(self, site, rules):
        text = f"[images]\n{rules}\n# end"
        site.write_policy(text)
        site.process.send_signal(signal.SIGHUP)
        wait_until(lambda: text in site.hansa("policy", "show").stdout, "the policy is in force")
        if rules:
            self.addCleanup(self.set_policy, site, "")
