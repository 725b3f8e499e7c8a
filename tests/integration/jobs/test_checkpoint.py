"""A job goes on from the last whole state of its checkpoint folder, also when its host is gone for good."""
import os
import tempfile
import unittest

import support  # noqa: F401
from sites import Site, wait_until

# Writes a whole state, then begins another that stays half written: its file is a pipe for now.
SCRIPT = """#!/bin/sh
cd "$HANSA_CHECKPOINT" || exit 1
if [ -e latest/step ]; then
  echo "$(cat latest/step) $(ls | wc -l) $HANSA_CHECKPOINT_FROM"
  exit 0
fi
mkdir step-41 && echo 41 > step-41/step && ln -s "$HANSA_CHECKPOINT/step-41" latest
echo "$HANSA_SITE" > "$1.new"
mv "$1.new" "$1"
until [ -e "$1.go" ]; do sleep 0.1; done
mkdir step-42 && mkfifo step-42/step && rm latest && ln -s step-42 latest
touch "$1.half"
exec sleep 300
"""


class HostIsLost(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)
        os.chmod(self.folder.name, 0o755)
        witness = os.path.join(self.folder.name, "witness")
        os.mkdir(witness)
        os.chmod(witness, 0o777)  # jobs run as another user
        self.note = os.path.join(witness, "run")
        self.script = os.path.join(self.folder.name, "job.sh")
        with open(self.script, "w", encoding="utf-8") as file:
            file.write(SCRIPT)
        pool = ["name=cpu,nodes=1,cpus=2,memory_gb=4"]
        only_submits = ["name=gpu,model=nvidia-a100,nodes=1,accelerators=1,cpus=1,memory_gb=1"]
        self.sites = [Site(self.folder.name, name, pools)
                      for name, pools in (("wujiang", only_submits), ("taihu", pool), ("kunshan", pool))]
        for site in self.sites:
            site.set("limits", "checkpoint_every_s = 1")
            for other in self.sites:
                if other is not site:
                    site.know(other)
        for site in self.sites:
            self.addCleanup(site.kill)
            site.start()
        for site in self.sites:
            site.sees(*[other for other in self.sites if other is not site])

    def kill_host(self):
        """Its daemon, the run's wrapper and the run itself end at once, and none of them comes back."""
        with open(self.note, encoding="utf-8") as file:
            name = file.read().strip()
        host = next(site for site in self.sites if site.name == name)
        host.kill()
        host.kill_wrapper()
        return name

    def test_the_job_goes_on_elsewhere_from_the_last_whole_state(self):
        origin = self.sites[0]
        job = origin.submit("--checkpoint", "ckpt", self.script, self.note)
        wait_until(lambda: os.path.exists(self.note), "the job runs")
        copy = wait_until(lambda: (origin.job(job)["checkpoint"] or {}).get("copy"), "its state is copied")
        with open(f"{self.note}.go", "w", encoding="utf-8"):
            pass
        wait_until(lambda: os.path.exists(f"{self.note}.half"), "the next state is half written")
        lost = self.kill_host()
        self.assertEqual(copy["site"], lost)

        wait_until(lambda: origin.state(job) == "UNKNOWN", "its host is missed")
        self.assertEqual(origin.hansa("rerun", job).returncode, 0)
        view = origin.wait_for(job, "COMPLETED", "FAILED", "NODE_FAIL")
        self.assertEqual(view["state"], "COMPLETED")
        self.assertNotEqual(view["host"], lost)
        self.assertEqual(view["checkpoint"]["resumed"], copy)
        output = origin.hansa("logs", job).stdout
        self.assertTrue(output.startswith(f"41 2 {lost} run=1 "), output)
        self.assertIn(f"went on from run 1 at {lost}", origin.hansa("job", job).stdout)
        self.assertIn(f"went on from run 1 at {lost}", origin.hansa("why", job).stdout)


if __name__ == "__main__":
    unittest.main()
