"""A script is bytes: whatever its encoding, it runs unchanged at any site, and people can read it."""
import base64
import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS
from web_site import WebSite

PRINTS_ITSELF = b'#!/bin/sh\ncat "$0"\n'
GBK = PRINTS_ITSELF + "# 训练模型\n".encode("gbk")
SCRIPTS = [GBK, PRINTS_ITSELF + "# für dich\n".encode("latin-1"), PRINTS_ITSELF + "# 表示ソ\n".encode("shift_jis"),
           PRINTS_ITSELF + b"exit\n" + bytes(range(1, 256))]


class ScriptBytes(WebSite):
    def run_program(self, *words):
        return subprocess.run([f"{PROGRAMS}/{words[0]}", *words[1:]], capture_output=True, timeout=DEADLINE_S, check=False,
                              cwd=self.folder, env=dict(os.environ, HANSA_SOCKET=f"{self.home.folder}/hansa.sock"))

    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(dir=Path(self.home.folder).parent)))

    def submit(self, script, *options):
        (self.folder / "job.sh").write_bytes(script)
        return self.home.submit(*options, str(self.folder / "job.sh"))

    def output_of(self, job):
        self.assertEqual(self.home.hansa("wait", job).returncode, 0)
        return self.run_program("hansa", "logs", job).stdout

    def test_it_runs_unchanged_at_home_and_at_another_site(self):
        jobs = {self.submit(script, *where): script for script in SCRIPTS
                for where in (["--sites", "wujiang"], ["--sites", "taihu", "--gpus", "1"])}
        for job, script in jobs.items():
            self.assertEqual(self.output_of(job), script)

    def test_it_is_the_same_after_a_restart(self):
        job = self.submit(GBK, "--hold")
        self.home.kill()
        self.home.start()
        self.home.sees(self.sites.taihu)
        self.home.hansa("release", job)
        self.assertEqual(self.output_of(job), GBK)

    def test_sbatch_takes_such_bytes_in_names_paths_and_commands(self):
        (self.folder / "job.sh").write_bytes(b"#!/bin/sh\n#SBATCH -J \xe9t\xe9 --comment=\xfc\ntrue /data/m\xfcnchen\n")
        done = self.run_program("hansa-sbatch", "--parsable", "-H", "job.sh")
        self.assertEqual(done.returncode, 0, done.stderr)
        job = self.home.job(done.stdout.decode().strip())
        self.assertEqual((job["name"], job["submission"]["comment"]), (r"\xE9t\xE9", r"\xFC"))
        self.assertEqual(self.output_of(self.home.submit("--wrap", b"echo \xe9")), b"\xe9\n")

    def test_a_nul_is_refused_with_its_line(self):
        (self.folder / "job.sh").write_bytes(PRINTS_ITSELF + b"\0")
        self.assertIn(b"job.sh has a NUL byte in line 3", self.run_program("hansa", "submit", "job.sh").stderr)

    def test_the_api_takes_the_bytes_and_gives_them_back_beside_a_readable_text(self):
        mei, script = self.user("mei"), SCRIPTS[1]
        read = mei.json("/v1/scripts", {"script_base64": base64.encodebytes(script).decode()})
        source = mei.json(f"/v1/jobs/{mei.json('/v1/jobs', read['job'])['id']}/source")
        self.assertIn(r"# f\xFCr dich", source["script"])
        self.assertEqual(base64.b64decode(source["script_base64"]), script)
        self.assertEqual(self.output_of(mei.json("/v1/jobs", source)["id"]), script)
        self.assertNotIn("script_base64", mei.json(f"/v1/jobs/{mei.submit('true 太湖')}/source"))

    def test_the_api_refuses_bytes_that_it_cannot_run_as_they_were_meant(self):
        mei, good = self.user("mei"), base64.b64encode(GBK).decode()
        for form in ({"script_base64": "#!/bin/sh"}, {"script_base64": base64.b64encode(GBK + b"\0").decode()},
                     {"script_base64": good, "script": "#!/bin/sh\n# changed\n"}):
            answer = mei.ask("/v1/jobs", form)
            self.assertEqual(answer.status, 400)
            self.assertIn("script_base64", json.loads(answer.body)["detail"])


if __name__ == "__main__":
    unittest.main()
