"""A folder as people have them goes to another site and comes back the same: make finds nothing to build."""
import os
import stat
import subprocess
import unittest

import support  # noqa: F401
from sites import Federation

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8"
MAKEFILE = "prog: main.c\n\tcp main.c prog\n"


def facts_of(folder):
    """Mode, time and link of all that is in a folder."""
    found = {}
    for place, folders, files in os.walk(folder):
        for name in folders + files:
            path = os.path.join(place, name)
            facts = os.lstat(path)
            link = os.readlink(path) if stat.S_ISLNK(facts.st_mode) else None
            found[os.path.relpath(path, folder)] = (oct(facts.st_mode), facts.st_mtime_ns, link)
    return found


class Files(unittest.TestCase):
    def setUp(self):
        self.sites = Federation(home=POOL, away=POOL).start()
        self.addCleanup(self.sites.close)
        self.project = os.path.join(self.sites.folder, "project")
        os.mkdir(self.project)

    def path(self, name):
        return os.path.join(self.project, name)

    def write(self, name, text="", mode=0o644, ns=None):
        os.makedirs(os.path.dirname(self.path(name)), exist_ok=True)
        with open(self.path(name), "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(self.path(name), mode)
        if ns:
            os.utime(self.path(name), ns=(ns, ns))

    def go_and_return(self, *options):
        """Sends the folder to the other site, and fetches it from there."""
        job = self.sites.home.hansa("submit", "--parsable", "--sites", "away", "--input", "project", "--output", "project",
                                    *options, cwd=self.sites.folder)
        self.assertEqual(job.returncode, 0, job.stderr)
        number = job.stdout.strip()
        self.assertEqual(self.sites.home.hansa("wait", number).returncode, 0, self.sites.home.hansa("logs", number).stdout)
        fetched = self.sites.home.hansa("fetch", number, "back", cwd=self.sites.folder)
        self.assertEqual(fetched.returncode, 0, fetched.stderr)
        return job.stderr, os.path.join(self.sites.folder, "back", "project")

    def test_thousands_of_small_files_come_back_the_same(self):
        for number in range(3000):
            self.write(f"{number % 7}/{number}", f"{number}\n" * (number % 100))
        self.go_and_return("--wrap", "true")
        subprocess.run(["diff", "-r", "project", "back/project"], cwd=self.sites.folder, check=True)
        chunks = sum(len(names) for _, _, names in os.walk(os.path.join(self.sites.home.folder, "state/chunks")))
        self.assertLess(chunks, 100)

    def test_a_folder_comes_back_as_it_went(self):
        self.write("Makefile", MAKEFILE, ns=1_700_000_000_000_000_000)
        self.write("main.c", "int main;", ns=1_700_000_000_123_456_788)
        self.write("prog", "int main;", mode=0o775, ns=1_700_000_000_123_456_789)
        self.write("run.sh", "#!/bin/sh\necho runs\n", mode=0o755)
        self.write("read-only", "x", mode=0o444)
        self.write("done")
        self.write("odd\nname é", "x")
        os.makedirs(self.path("empty/deep"))
        os.symlink("prog", self.path("latest"))
        os.symlink(self.path("main.c"), self.path("absolute"))
        for folder in ("empty/deep", "empty"):
            os.utime(self.path(folder), ns=(1_600_000_000_000_000_001,) * 2)
        before = facts_of(self.project)
        said, back = self.go_and_return("--wrap", "cd project && make -q && ./run.sh && cat absolute")
        self.assertEqual(said, "")
        after = facts_of(back)
        mode, time, _ = before.pop("absolute")
        self.assertEqual(after.pop("absolute"), (mode, time, "main.c"))
        self.assertEqual(after, before)
        self.assertEqual(subprocess.run(["make", "-q"], cwd=back, check=False).returncode, 0)

    def test_links_out_of_the_folder_bring_their_files_and_the_rest_is_named_in_one_line(self):
        outside = os.path.join(self.sites.folder, "outside")
        os.mkdir(outside)
        with open(os.path.join(outside, "model"), "w", encoding="utf-8") as file:
            file.write("weights")
        os.symlink(outside, self.path("data"))
        os.makedirs(self.path("venv/bin"))
        os.symlink("/bin/sh", self.path("venv/bin/interpreter"))
        os.mkfifo(self.path("pipe"))
        with open(os.fsencode(self.path("bad")) + b"\xff", "wb"):
            pass
        command = "cd project && test -x venv/bin/interpreter && venv/bin/interpreter -c 'cat data/model' && ls"
        said, back = self.go_and_return("--wrap", command)
        self.assertEqual(len(said.strip().splitlines()), 1, said)
        self.assertIn("left out: 2 files, for instance: ", said)
        self.assertIn("2 links followed", said)
        with open(os.path.join(back, "data", "model"), encoding="utf-8") as file:
            self.assertEqual(file.read(), "weights")
        self.assertEqual(sorted(os.listdir(back)), ["data", "venv"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
