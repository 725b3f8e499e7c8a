"""The manual's tutorial with real llama-server, OpenAI's client, and the manual's nginx with TLS.

Run it with the Python of HANSA_LLAMA, an environment that has llama.cpp and openai. HANSA_MODEL is a model's file.
"""
import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

import openai

from service_sites import Load, ServiceSites, start_nginx, wait_until
from sites import DEADLINE_S, PROGRAMS, free_port_pair

DOCS = Path(__file__).resolve().parents[3] / "docs"
WORDS = 200


def blocks(page, language):
    return re.findall(rf"(?s)```{language}\n(.*?)```", (DOCS / page).read_text(encoding="utf-8"))


class RealServing(ServiceSites):
    pools = {**ServiceSites.pools, "wujiang": "name=gpu,model=a100,nodes=1,accelerators=1,cpus=1"}  # it hosts no replica

    @classmethod
    def configure(cls):
        super().configure()
        llama = os.environ["HANSA_LLAMA"]
        for site in (cls.sites.taihu, cls.sites.kunshan):
            site.drop_keys("guest_folders")
            site.set("backend", f"guest_folders = ['{llama}']\nenvironment = 'job.sh'")
            Path(site.folder, "job.sh").write_text(f"export PATH={llama}/bin:$PATH LLAMA_ARG_THREADS=1\n", encoding="utf-8")
        cls.lend(cls.sites.taihu)
        cls.front = free_port_pair()
        cls.home.set("platform", f'url = "https://localhost:{cls.front}"')

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.start_front(Path(cls.sites.folder, "nginx"))
        cls.ana = cls.paying("Silk")
        cls.project = Path(cls.sites.folder, "project")
        (cls.project / "model").mkdir(parents=True)
        shutil.copy(os.environ["HANSA_MODEL"], cls.project / "model/model.gguf")
        (cls.project / "serve.sh").write_text(blocks("users/serve-a-model.md", "bash")[0], encoding="utf-8")
        cls.upload, cls.start, cls.make_key, cls.update, cls.end = blocks("users/serve-a-model.md", "sh")
        cls.shell(cls.upload)

    @classmethod
    def start_front(cls, folder):
        folder.mkdir()
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                        "/CN=localhost", "-addext", "subjectAltName=DNS:localhost", "-keyout", folder / "key", "-out",
                        folder / "pem"], check=True, capture_output=True)
        os.environ.update(SSL_CERT_FILE=str(folder / "pem"), NO_PROXY="localhost", no_proxy="localhost")
        location = blocks("operators/services.md", "nginx")[0].replace("7780", str(cls.port))
        start_nginx(cls, folder, f"listen 127.0.0.1:{cls.front} ssl; ssl_certificate {folder}/pem; ssl_certificate_key {folder}/key; {location}")

    @classmethod
    def shell(cls, lines):
        variables = {"PATH": f"{PROGRAMS}:/usr/bin:/bin", "HANSA_URL": f"http://127.0.0.1:{cls.port}", "HANSA_TOKEN": cls.ana.token}
        done = subprocess.run(["sh", "-ec", lines], cwd=cls.project, env=variables, text=True, capture_output=True, timeout=DEADLINE_S)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def started(self, options=""):
        """A client that never sends a request again."""
        self.shell(self.start.replace("serve.sh", f"{options} serve.sh"))
        self.addCleanup(self.ana.hansa, "services", "stop", "chat")
        address = self.settled(self.ana, "chat")["address"]
        return openai.OpenAI(base_url=f"{address}/v1", api_key=self.shell(self.make_key), max_retries=0)

    @staticmethod
    def stream(client, words=WORDS):
        return client.completions.create(model="any", prompt="a", max_tokens=words, temperature=0, stream=True)

    def complete(self, client):
        pieces = list(self.stream(client))
        self.assertEqual(pieces[-1].choices[0].finish_reason, "length")
        return pieces[-1].model

    def ready(self):
        return {each["job"]: each["site"] for each in self.service(self.ana, "chat")["replicas"] if each["state"] == "ready"}

    def test_the_tutorial_works_and_its_update_loses_no_request(self):
        client = self.started()
        self.assertEqual(set(self.ready().values()), {"taihu", "kunshan"})
        variables = dict(os.environ, ADDRESS=self.service(self.ana, "chat")["address"], KEY=client.api_key)
        said = subprocess.run([sys.executable, "-c", blocks("users/serve-a-model.md", "python")[0]], env=variables, text=True,
                              capture_output=True, timeout=DEADLINE_S)
        self.assertTrue(said.stdout and not said.returncode, said.stderr)
        with Load(lambda: self.complete(client)) as load:
            self.shell(self.update)
            self.settled(self.ana, "chat")
        print(f"\n  {len(load.answers)} requests in the update")
        self.assertEqual((load.failures, self.complete(client)), ([], "second"))
        self.shell(self.end)
        self.assertEqual(self.ana.json("/v1/services")["services"], [])

    def test_a_renewal_and_a_reclaim_lose_no_request(self):
        client = self.started("--time 2m --reclaimable")
        first = self.ready()
        with Load(lambda: self.complete(client)) as load:
            wait_until(lambda: not first.keys() & self.ready().keys(), "both have successors")
            self.assertIn("taihu", self.ready().values())
            self.sites.taihu.hansa("reclaim", "cpu", check=True)
            self.addCleanup(self.sites.taihu.hansa, "reclaim", "--end", "cpu")
            wait_until(lambda: "taihu" not in self.ready().values(), "the lent replica has a successor")
        print(f"\n  {len(load.answers)} requests in the renewal and the reclaim")
        self.assertEqual(load.failures, [])

    def test_a_killed_host_fails_only_the_request_that_it_had_and_with_an_error(self):
        client = self.started()
        streams = [self.stream(client, 3_000) for _ in range(2)]
        self.sites.taihu.kill()
        self.addCleanup(self.home.sees, self.sites.taihu)
        self.addCleanup(self.sites.taihu.start)
        ends = []
        for stream in streams:
            try:
                ends.append(list(stream)[-1].choices[0].finish_reason)
            except Exception as error:
                ends.append("error" if "incomplete" in str(error) else error)
        self.assertCountEqual(ends, ["error", "length"])
        self.assertEqual({self.complete(client) for _ in range(6)}, {"first"})


if __name__ == "__main__":
    unittest.main()
