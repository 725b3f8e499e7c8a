"""The demo's platform, used as its printed instructions say."""
import json
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from urllib.parse import urlsplit

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))

from companies import Member, until_stored  # noqa: E402
from sites import PROGRAMS, wait_until  # noqa: E402
from web_site import Client  # noqa: E402

DEMO = Path(__file__).resolve().parents[3] / "deploy/demo"


class Platform(unittest.TestCase):
    def run_template(self, company, *words):
        done = company.hansa("template", "submit", "--parsable", "--wait", *words)
        job = done.stdout.strip()
        self.assertEqual(done.returncode, 0, done.stderr + company.hansa("logs", "--stderr", job).stdout)
        return company.json(f"/v1/jobs/{job}"), lambda path: company.ask(f"/v1/jobs/{job}/download?path={path}").body

    def test_a_company_joins_and_runs_every_template_and_the_end_leaves_nothing(self):
        said = subprocess.check_output([DEMO / "public_platform.py", Path(PROGRAMS).parent], text=True)
        address, invitation, operator, sample, _notebook, month, commands, end = said.strip().split("\n\n")
        port, sample = int(re.search(r":(\d+)/", address)[1]), Path(sample.splitlines()[-1].strip())
        try:
            self.assertEqual(Client(port).json("/v1/front")["sites"], 4)
            self.assertEqual(Client(port, operator.split()[-1]).json("/v1/me")["role"], "operator")
            report = Client(port, operator.split()[-1]).json("/v1/capacity/history")
            self.assertEqual((report["simulated"], len({row["site"] for row in report["sites"]})), (True, 35))
            self.assertTrue(Path(month.split()[-1], "jobs.csv").exists())
            company = Member.by_link(port, {"secret": invitation.rpartition("/")[2]})
            company.json("/v1/organisations", {"name": "Parts Ltd", "contact": "office@example.org"})
            script = commands.partition("\n")[2].replace(" ORG", f" {company.org}")
            subprocess.run(["sh", "-ec", script], cwd=sample.parent, check=True, stdout=subprocess.DEVNULL)
            self.use_templates(company, sample)
        finally:
            subprocess.run(end.splitlines()[-1], shell=True, check=True)
        self.assertFalse(sample.parent.exists())
        self.assertRaises(ConnectionRefusedError, Client(port).ask, "/")

    def serve_results(self, company, training):
        self.assertEqual(until_stored(company, f"/v1/datasets/grades/results?job={training}", {}).status, 200)
        company.hansa("template", "submit", "serve", "model=grades", check=True)
        wait_until(lambda: company.json("/v1/services")["services"][0]["replicas_ready"] == 2, "both replicas are ready")
        key = company.json("/v1/service-keys", {"service": "classifier"})
        chances = Client(company.port, key["key"]).json(urlsplit(key["address"]).path + "/?diameter_mm=25&roughness_um=0.8&hardness_hrc=58")
        self.assertEqual(max(chances, key=chances.get), "good")
        company.hansa("services", "stop", "classifier", check=True)

    def use_templates(self, company, sample):
        company.hansa("dataset", "add", "parts", sample, check=True)
        job, result = self.run_template(company, "train", "data=parts", "epochs=3")
        self.assertIn(job["host"], ("huqiu", "sjtu"))
        self.assertGreater(json.loads(result("model.json"))["accuracy"], 0.9)
        self.serve_results(company, job["id"])
        _, result = self.run_template(company, "render")
        self.assertEqual(result("picture.png")[1:4], b"PNG")
        if subprocess.run(["bwrap", "--bind", "/", "/", "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("the template in an image needs namespaces; the others have passed")
        _, result = self.run_template(company, "search", "data=parts", "text=scrap", "--sites", "kunshan")
        self.assertIn(b"archive/tool.tar@sha256:", result(".hansa/stdout"))
        self.assertEqual(result("matches.txt").count(b"\n"), sum(f.read_text().count("scrap") for f in sample.rglob("*.csv")))
        job = company.submit('python3 -m pip --version; echo "$HANSA_IMAGE"', image="listed:python")
        self.assertRegex(company.log_of(job), r"pip \d.*\narchive/python.tar@")


class Training(unittest.TestCase):
    TABLE = "重量,等级\n" + "".join(f"{i},{'轻' if i < 10 else '重'}\n" for i in range(20))

    def train(self, content, *options, name="a.csv"):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        Path(folder, name).write_bytes(content if isinstance(content, bytes) else content.encode())
        return subprocess.run([sys.executable, "-B", DEMO / "workloads/classify.py", ".", *options], cwd=folder,
                              text=True, capture_output=True, check=False)

    def test_a_table_as_spreadsheets_save_it_gives_the_same_model(self):
        clean = self.train(self.TABLE).stdout
        self.assertIn("accuracy", clean)
        for saved in (self.TABLE.encode("gbk"), self.TABLE.replace(",", "\t").encode("utf-16"),
                      "\ufeffTitle\n\n" + self.TABLE.replace(",", ";").replace("\n", "\r\n")):
            self.assertEqual(self.train(saved).stdout, clean)

    def test_bad_data_gets_its_cause_in_both_languages(self):
        for done, cause in ((self.train("x", name="a.xlsx"), "has no .csv file"),
                            (self.train(self.TABLE + "n/a,重\n"), "a.csv:22: 'n/a' in the column 重量 is not a number"),
                            (self.train(self.TABLE.partition("\n")[2]), "a.csv:1: The first row must give"),
                            (self.train("a,b\n1,x\n"), "at least 10 rows"),
                            (self.train(bytes(range(256))), "can't be read as CSV"),
                            (self.train(self.TABLE, "--label=grade"), "The columns are: 重量, 等级")):
            english, chinese = done.stderr.splitlines()
            self.assertEqual((done.returncode, chinese[-1]), (1, "。"))
            self.assertIn(cause, english)


class Service(unittest.TestCase):
    def test_it_has_served_well_however_soon_it_is_stopped(self):
        for _ in range(8):
            folder = self.enterContext(tempfile.TemporaryDirectory())
            with subprocess.Popen([sys.executable, "-B", DEMO / "workloads/serve.py"], cwd=folder, stdout=subprocess.PIPE) as service:
                service.stdout.readline()
                service.terminate()
                service.communicate()
            served = json.loads(Path(folder, "served.json").read_text())
            self.assertGreater(served["right"], served["served"] // 2)


if __name__ == "__main__":
    unittest.main()
