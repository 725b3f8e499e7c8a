"""A script that calls Apptainer, at a host that has the one of HANSA_IMAGE_RUNTIME."""
import signal
import unittest
from pathlib import Path

import support  # noqa: F401
from images import squash
from mounted_runs import RUNTIME
from person import AtHome
from sites import wait_until


class NestedApptainer(AtHome):
    @classmethod
    def configure(cls):
        program, away = Path(RUNTIME).resolve(), cls.sites.away
        if not program.is_relative_to("/usr"):
            away.inside = ["sh", "-c", 'mount -nt tmpfs none /usr/local/bin && ln -s "$0" /usr/local/bin && exec "$@"', program]
            away.drop_keys("guest_folders")
            away.set("backend", f"guest_folders = ['{program.parents[1]}']")

    def test_it_runs_there_once_the_policy_lifts_the_filter(self):
        self.me.environment["PATH"] += ":/usr/local/bin"
        squash(self.me.folder / "tool.sif", {"word": "nested"})
        job = self.me.sbatch("apptainer --silent exec tool.sif cat /word", "--sites away")
        wait_until(lambda: "[sandbox] unfiltered" in self.me.shell(f"hansa why {job}"), "the host declines")
        Path(self.sites.away.folder, "policy.toml").write_text('[sandbox]\nunfiltered = ["*"]\n')
        self.sites.away.process.send_signal(signal.SIGHUP)
        self.assertRegex(self.me.log(job), "(?m)^nested$")


if __name__ == "__main__":
    unittest.main(verbosity=2)
