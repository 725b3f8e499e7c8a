"""For tests of what a job takes along."""
import re

from person import AtHome


class Leaving(AtHome):
    """Home takes no jobs."""

    def setUp(self):
        super().setUp()
        self.home.hansa("drain")

    def put(self, path, text):
        self.me.shell(f'f={path}; mkdir -p "$(dirname "$f")"; cat > "$f"; chmod +x "$f"', input=text + "\n")

    def script(self, body):
        self.put("job.sh", f"#!/bin/bash\n{body}")

    def result(self, words="job.sh"):
        job = self.me.shell(f"sbatch --parsable {words}")
        self.assertNotIn("stays at home", self.me.shell(f"hansa why {job}"))
        return self.me.log(job)

    def why_it_stays(self, words="job.sh"):
        why = self.me.shell(f"hansa why $(sbatch --parsable -H {words})")
        self.assertIn("stays at home", why)
        return why

    def follow_advice(self, words="job.sh"):
        advice, = re.findall("run: (hansa prepare.*)", self.why_it_stays(words))
        return self.me.shell(f"{advice} --yes")
