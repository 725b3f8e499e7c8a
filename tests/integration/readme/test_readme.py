"""What the README and the quickstarts say, done word by word: only on other ports and with the built programs."""
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests" / "integration" / "support"), str(ROOT / "docs")]
import generate  # noqa: E402
from companies import PlatformSite  # noqa: E402
from sites import DEADLINE_S, PROGRAMS, free_ports  # noqa: E402


def blocks(page, language="sh"):
    found = re.findall(r"(?ms)^```(\w*)\n(.*?)^```", (ROOT / page).read_text(encoding="utf-8"))
    return [text for kind, text in found if kind == language]


class Reader(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="hansa-readme-", ignore_cleanup_errors=True)
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.folder.chmod(0o755)

    def follow(self, *steps, typed="", plays_nodes=False, deadline_s=DEADLINE_S):
        """What the commands print. Each must succeed."""
        script = "".join(steps).replace("./dev build && export PATH=$PWD/build/bin:$PATH", "")
        script = script.replace(":7700", f":{free_ports(3)}").replace(":7710", f":{free_ports(3)}")
        script = f"trap 'kill $(jobs -p) || true; wait' EXIT\nset -e\n{script}"
        variables = dict(os.environ, PATH=f"{PROGRAMS}:{os.environ['PATH']}", XDG_CONFIG_HOME=str(self.folder / "config"))
        done = subprocess.run(["timeout", str(deadline_s), "bash", "-c", script], cwd=self.folder, text=True,
                              input=typed, capture_output=True, env=variables)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        if not plays_nodes:
            logs = "".join(log.read_text(encoding="utf-8") for log in self.folder.glob("*/hansad.log"))
            self.assertNotRegex(done.stderr + logs, "warning: (the )?pool")
        return done.stdout


class English(Reader):
    README, DOCS, ON_THE_BILL = "README.md", "docs", 'lang="en'

    def two_sites(self):
        return blocks(self.README, "")[-1]

    def test_two_commands_are_those_of_dev(self):
        self.assertEqual(re.findall(r"(?m)^\./dev (\w+)", blocks(self.README, "")[0]), ["demo", "test"])

    def test_the_readmes_job_and_the_users_quickstart_bring_their_results_home(self):
        printed = self.follow(self.two_sites(), "hansa wait taihu-1\nhansa why taihu-1\n",
                              *blocks(f"{self.DOCS}/users/quickstart.md"))
        self.assertIn("Submitted batch job taihu-1", printed)
        self.assertIn("I run at huqiu", printed)
        self.assertIn("taihu-1 is COMPLETED at huqiu", printed)
        self.assertEqual(printed.splitlines().count("counting at huqiu"), 2, printed)
        self.assertEqual(printed.splitlines().count("3 words.txt"), 2, printed)

    def test_the_readmes_sites_start_again_when_their_lines_are_pasted_again(self):
        printed = self.follow(self.two_sites(), "kill %1 %2; wait\n", self.two_sites(), "hansa wait taihu-2\nhansa logs taihu-2\n")
        self.assertEqual(printed.splitlines()[-1], "I run at huqiu")

    def test_the_operators_quickstart_joins_two_sites_and_runs_a_guest(self):
        printed = self.follow(*blocks(f"{self.DOCS}/operators/quickstart.md"))
        self.assertIn("taihu: OK", printed)
        self.assertIn("short-jobs", printed)
        self.assertEqual(printed.splitlines()[-1], "a guest at taihu")
        self.assertTrue((self.folder / "first-sites/taihu.backup").is_file())

    def test_the_accountants_quickstart_ends_with_a_paid_bill_and_a_file_for_excel(self):
        self.follow(self.two_sites(), *blocks(f"{self.DOCS}/accountants/quickstart.md"), "hansa bill export $bill > bill.json")
        self.assertIn("BANK-114", (self.folder / "bill.json").read_text(encoding="utf-8"))
        for words in ("SZ-07", self.ON_THE_BILL):
            self.assertIn(words, (self.folder / "bill.html").read_text(encoding="utf-8"))
        self.assertRegex((self.folder / "charges.csv").read_text(encoding="utf-8"), "(?s)^\ufeff.*taihu-2")


class Chinese(English):
    README, DOCS, ON_THE_BILL = "README.zh.md", "docs/zh", 'lang="zh'


class SlurmUser(Reader):
    def follow_on_two_sites(self, *steps):
        return self.follow(blocks("README.md", "")[-1], *steps)

    def expect_the_output_shown_on(self, page):
        commands, outputs = blocks(page), blocks(page, "text")
        self.assertEqual(len(commands), len(outputs), "each block of commands is followed by its output")
        # A host may add notes to a log, for example that it can't give the job a network.
        printed = re.sub(r"(?m)^hansa: .*\n", "", self.follow_on_two_sites(*commands))
        for output in outputs:
            self.assertIn(output, printed)

    def test_each_task_of_an_array_brings_its_own_result_home(self):
        self.expect_the_output_shown_on("docs/users/arrays.md")
        self.assertEqual((self.folder / "chapters/results/3/count-3.txt").read_text(), "3 chapter-3.txt\n")

    def test_a_pipeline_passes_files_between_sites_and_goes_on_after_a_repair(self):
        self.expect_the_output_shown_on("docs/users/dependencies.md")
        self.assertEqual((self.folder / "pipeline/product-3.txt").read_text(), "21 from huqiu\n")

    def test_the_manual_names_every_hansa_variable_of_an_array_task_with_a_gpu(self):
        # --export=NONE keeps the variables of the test's own environment out.
        self.follow_on_two_sites("mkdir task && cd task\n",
                                 "hansa-sbatch --wait --export=NONE --array=7 --gpus=1 -o seen --wrap env\n")
        seen = dict(re.findall(r"(?m)^(HANSA_\w+)=(.*)", (self.folder / "task/seen").read_text()))
        self.assertEqual((seen["HANSA_ARRAY_TASK_ID"], seen["HANSA_GPUS"]), ("7", "1"))
        named = re.findall(r"`(HANSA_\w+)`", (ROOT / "docs/users/variables.md").read_text(encoding="utf-8"))
        self.assertEqual(set(seen) - set(named), set(), "add these to docs/users/variables.md")


class EnglishCompany(PlatformSite, Reader):
    DOCS = "docs"
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=6"}

    @classmethod
    def configure(cls):
        cls.home.set("platform", "applications = true")
        cls.home.set("billing", 'bank_account = "3225 0002"')

    def test_the_quickstart_leads_from_an_application_to_a_result(self):
        apply, pay, *compute = blocks(f"{self.DOCS}/companies/quickstart.md")
        name = re.search(r"--apply '(.*?)'", apply)[1]
        self.follow(apply.replace("https://compute.example.org", f"http://127.0.0.1:{self.port}"), typed="mulberry leaves\n")
        self.home.hansa("org", "approve", name)
        instructions = self.follow(pay)
        self.assertIn("3225 0002", instructions)
        self.home.hansa("org", "top-up", "500", "--org", name, "--reference", re.search(r"\w{8}T1", instructions)[0])
        self.assertEqual(self.follow(*compute).splitlines()[-1], "3 words.txt")


class ChineseCompany(EnglishCompany):
    DOCS = "docs/zh"


class Contributor(Reader):
    def test_the_first_steps_name_verbs_of_dev_and_end_with_a_command_that_works(self):
        """./dev itself is what runs this test."""
        steps = blocks("CONTRIBUTING.md", "")[0]
        for verb in re.findall(r"\./dev (\w+)", steps + blocks("README.md", "")[0]):
            self.assertRegex((ROOT / "dev").read_text(encoding="utf-8"), rf"\n  {verb}\)[ \n]")
        self.assertIn("usage: hansa sites", self.follow(re.search(r"bin/(hansa .*)", steps)[1]))

    def test_the_configuration_reference_is_current(self):
        made = generate.configuration_page(*generate.sample_files(Path(PROGRAMS)))
        self.assertTrue(made == generate.CONFIGURATION_PAGE.read_text(encoding="utf-8"), "out of date: run ./dev docs")


if __name__ == "__main__":
    unittest.main(verbosity=2)
