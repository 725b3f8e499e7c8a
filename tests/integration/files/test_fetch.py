"""Files of a job at another site: listed and fetched while it runs, and what was no result after its end."""
import json
import os
import tempfile
import unittest

import support  # noqa: F401
from sites import Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=8"
LARGE_BYTES = 9 << 20  # more than a request holds
SCRIPT = f"""mkdir out ckpt
echo pixels > out/1.png; echo words > out/1.txt; echo notes > notes
head -c {LARGE_BYTES} /dev/urandom > ckpt/model; sha256sum < ckpt/model > sum
echo begun"""


class Fetch(unittest.TestCase):
    def setUp(self):
        self.federation = Federation(wujiang=POOL, taihu=POOL).start()
        self.addCleanup(self.federation.close)
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)
        self.results = os.path.join(self.folder.name, "results")

    def submit(self, site, host):
        """A job that has written its files and waits."""
        job = site.submit("--sites", host, "--output", "out", "--output", "sum", "--wrap",
                          f"{SCRIPT}; {self.federation.until_released('job')}; echo late > out/2.png")
        wait_until(lambda: site.hansa("logs", job).stdout == "begun\n", "the job has written its files")
        return job

    def fetch(self, site, *words, code=0):
        done = site.hansa("fetch", *words)
        self.assertEqual(done.returncode, code, done.stderr)
        return done

    def listed(self, site, *words):
        return {file["path"]: file.get("size_bytes")
                for file in json.loads(self.fetch(site, "--list", "--json", *words).stdout)["files"]}

    def read(self, name):
        with open(os.path.join(self.results, name), "rb") as file:
            return file.read()

    def check_while_it_runs(self, site, job):
        files = self.listed(site, job)
        self.assertEqual(set(files), {"stdout", "out", "out/1.png", "out/1.txt", "sum"})
        self.assertEqual(files["out/1.png"], 7)
        self.fetch(site, "--only", "out/*.png", job, self.results)
        self.assertEqual(os.listdir(self.results), ["out"])
        self.assertEqual(self.read("out/1.png"), b"pixels\n")
        self.assertEqual(self.listed(site, "--from-host", job)["ckpt/model"], LARGE_BYTES)

    def test_of_a_job_that_runs_elsewhere(self):
        site = self.federation.wujiang
        job = self.submit(site, "taihu")
        self.check_while_it_runs(site, job)
        self.federation.release("job")
        site.wait_for(job, "COMPLETED")
        wait_until(lambda: site.job(job)["outputs_home"], "the results are home")
        self.assertIn("out/2.png", self.listed(site, job))
        self.fetch(site, "--from-host", job, self.results)
        self.assertEqual(self.read("notes"), b"notes\n")
        self.assertEqual(len(self.read("ckpt/model")), LARGE_BYTES)
        self.assertFalse(os.path.exists(os.path.join(self.results, "sum")), "it is home")
        self.fetch(site, job, self.results)
        check = f"cd {self.results} && sha256sum < ckpt/model | cmp - sum"
        self.assertEqual(os.system(check), 0)

    def test_of_a_job_that_runs_here(self):
        site = self.federation.taihu
        job = self.submit(site, "taihu")
        self.check_while_it_runs(site, job)
        self.federation.release("job")

    def test_of_a_host_that_is_away(self):
        site = self.federation.wujiang
        job = self.submit(site, "taihu")
        self.federation.taihu.kill()
        away = site.hansa("fetch", "--list", job)
        self.assertEqual(away.returncode, 69, away.stderr)
        self.assertIn("taihu", away.stderr)
        self.federation.release("job")


if __name__ == "__main__":
    unittest.main(verbosity=2)
