"""A person who looks around in a running job does not cause its stop."""
import json
import os
import unittest

import support  # noqa: F401
from leaving import Leaving
from person import needs_root


@needs_root
@unittest.skipUnless(os.access("/dev/fuse", os.W_OK), "needs /dev/fuse")
class MissesOfShells(Leaving):
    def test_only_the_misses_of_the_job_and_its_orphans_count(self):
        self.put(".hansaignore", "large")
        for path in ("large", "~/notes", "~/table"):
            self.put(path, "7")
        self.script('until [ -e /tmp/go ]; do sleep 0.05; done\n'
                    '( (sleep 0.1; cat "$(printenv HOME)/table"; rm /tmp/go) & ); while [ -e /tmp/go ]; do sleep 0.05; done')
        job = self.me.shell("sbatch --parsable --travel always job.sh")
        self.home.wait_for(job, "RUNNING")
        self.me.run(f"hansa shell {job} sh -c 'ls .. ~; cat large ~/notes {self.me.home}/notes; touch /tmp/go'")
        self.me.run(f"hansa wait {job}")
        self.assertEqual(json.loads(self.me.shell(f"hansa job --json {job}"))["missed_files"], [str(self.me.home / "table")])


if __name__ == "__main__":
    unittest.main()
