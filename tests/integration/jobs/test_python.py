"""`import hansa` with real daemons: as a local user, and as a company behind nginx."""
import getpass
import http.server
import io
import json
import os
import random
import re
import subprocess
import sys
import tarfile
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta
from decimal import Decimal
from pathlib import Path
from unittest import mock

import support  # noqa: F401
from companies import PlatformSite
from nginx import NGINX, start_nginx
from sites import DEADLINE_S, PROGRAMS, free_ports
from web_site import Client

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "src/python"))
import hansa  # noqa: E402
from hansa import _results  # noqa: E402

LARGE = random.Random(1).randbytes(5 << 20)


def write(files):
    for name, content in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_bytes(content if isinstance(content, bytes) else content.encode())


class LossyProxy(http.server.BaseHTTPRequestHandler):
    """Passes each request on. It cuts the answer in half where `server.loses(request)` says so."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        answer = Client(self.server.site_port).ask(self.path, body or None, self.command, dict(self.headers))
        is_lost = self.server.loses((self.command, self.path, body))
        self.send_response_only(answer.status)
        for name, value in answer.getheaders():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer.body[:len(answer.body) // 2] if is_lost else answer.body)

    do_POST = do_PUT = do_GET


class InFolder(unittest.TestCase):
    def setUp(self):
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ, HANSA_SOCKET="", HANSA_URL="", HANSA_TOKEN="",
                                          XDG_CONFIG_HOME=os.path.abspath("config"), PYTHONPATH=sys.path[0]))

    def error(self, call, *arguments, **options):
        with self.assertRaises(hansa.Error) as caught:
            call(*arguments, **options)
        return caught.exception

    def output(self, *words, **options):
        done = subprocess.run(words, text=True, capture_output=True, timeout=DEADLINE_S, **options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout


class AnyUser:
    pools = {"wujiang": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=0.6", "taihu": "name=cpu,nodes=1,cpus=4,memory_gb=8,price=0.3"}

    def test_a_folder_goes_to_another_owner_and_results_come_back(self):
        write({"p/数据/large": LARGE, "p/empty": "", "p/run": '#!/bin/sh\nmkdir out; cp -p 数据/* out; ln -s large out/last\n'
                                                            'printf %s "$1|$HF_TOKEN"; echo oh >&2'})
        os.chmod("p/run", 0o755)
        os.utime("p/数据/large", (1e9, 1e9))
        job = self.site.submit(["./run", "it's $(x)"], folder="p", env={"HF_TOKEN": "a,\nb"}, sites=["taihu"], output="out",
                               stderr="stderr")
        got = job.fetch("got")
        self.assertEqual((job.status().host, job.status().ok), ("taihu", True))
        self.assertEqual(sorted(os.listdir(got)), ["out", "stderr", "stdout"])
        self.assertTrue((got / "out/last").read_bytes() == LARGE)
        self.assertEqual((got / "out/large").stat().st_mtime, 1e9)
        self.assertEqual((job.log(), job.log(stderr=True)), ("it's $(x)|a,\nb", "oh\n"))

    def test_a_log_is_followed_while_the_job_runs_and_ends_when_it_is_cancelled(self):
        job = self.site.submit("echo 你好; exec sleep 600", sites="taihu")
        lines = job.follow()
        self.assertEqual(next(lines), "你好\n")
        self.assertRaises(TimeoutError, job.wait, timeout=0)
        job.cancel()
        self.assertNotIn("你好\n", list(lines))
        self.assertEqual(job.wait().state, "CANCELLED")
        job.cancel()

    def test_a_progress_bar_is_followed_and_its_job_is_listed_until_it_ends(self):
        job = self.site.submit(r"printf '\r50%%'; exec sleep 600", name="bar")
        self.assertEqual(next(job.follow()), "\r50%")
        self.assertEqual([each.id for each in self.site.jobs(name="bar")], [job.id])
        job.cancel()
        job.wait()
        self.assertEqual([len(self.site.jobs(name="bar", **more)) for more in ({}, {"state": "cancelled"})], [0, 1])

    def test_a_list_of_jobs_goes_on_beyond_a_page(self):
        jobs = [self.site.submit("true", name="paged") for _ in range(5)]
        newest_first = [job.id for job in reversed(jobs)]
        with mock.patch("hansa._site.JOBS_PER_PAGE", 2):
            self.assertEqual([each.id for each in self.site.jobs(name="paged", ended=True)], newest_first)
            self.assertEqual([each.id for each in self.site.jobs(name="paged", ended=True, limit=3)], newest_first[:3])

    def test_the_command_submits_with_the_mounts_that_the_caller_names(self):
        write({"data/a": "7", "project/b": "8"})
        os.chmod(".", 0o755)
        with mock.patch.dict(os.environ, PATH=f"{PROGRAMS}:/usr/bin:/bin", XDG_STATE_HOME=os.path.abspath("state")):
            job = self.site.submit("cat ../data/a b", folder="project", in_place=True, mount="../data", time="5m", sites="taihu")
        self.assertEqual("".join(job.follow()), "78")

    def test_a_job_reads_the_version_of_a_data_set_that_it_names(self):
        write({"d/large": LARGE, "d/label": "one", **{f"d/小/{n}": "x" * n for n in range(210)}})
        first = self.site.add_dataset("scans", "d")
        write({"e/label": "two"})
        self.assertEqual([first, self.site.add_dataset("scans", "e")], self.site.datasets())
        job = self.site.submit("cd $HANSA_DATASET_SCANS; cat label; cat large */* | wc -c", dataset=first, sites="taihu")
        self.assertEqual(list(job.follow()), [f"one{len(LARGE) + sum(range(210))}\n"])
        self.site.remove_dataset("scans")
        self.assertEqual(self.site.datasets(), [])
        self.assertEqual(self.site.add_dataset("scans", "e").bytes, 3)

    def test_the_quote_is_what_the_balance_sets_aside(self):
        wish = dict(cpus=2, time=timedelta(hours=10), sites="taihu")
        [offer] = self.site.quote(**wish)
        self.assertEqual((offer.site, offer.unit_price, offer.currency), ("taihu", Decimal("0.3"), "CNY"))
        self.assertAlmostEqual(offer.at_most, 6, delta=0.2)
        job = self.site.submit("echo; exec sleep 600", **wish)
        self.addCleanup(job.wait)
        self.addCleanup(job.cancel)
        next(job.follow())
        self.assertGreaterEqual(self.site.balance().set_aside, offer.at_most)
        self.assertAlmostEqual(self.site.balance().balance, 100, delta=1)

    def test_the_sweep_runs_at_both_owners_and_picks_the_best(self):
        self.assertRegex(self.output(sys.executable, ROOT / "src/python/examples/sweep.py"),
                         r"(?s)at taihu: \d.*at wujiang: \d.*best: rate 0.5,")
        self.assertAlmostEqual(json.loads(Path("sweep/0.5/result.json").read_text())["slope"], 3, delta=0.1)

    def test_the_example_of_the_manual_runs(self):
        write({"train.py": "print('epoch 1'); open('model.pt', 'w').write('weights')"})
        example, _ = re.findall(r"(?s)```python\n(.*?)```", (ROOT / "docs/users/python.md").read_text(encoding="utf-8"))
        self.assertIn("CNY\nepoch 1\n", self.output(sys.executable, "-c", example))
        self.assertEqual(Path("results/model.pt").read_text(), "weights")


class LocalUser(AnyUser, InFolder, PlatformSite):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.home.hansa("budget", "create", "lab", "--default", "--members", getpass.getuser(), "--monthly", "100").check_returncode()

    def setUp(self):
        super().setUp()
        os.environ["HANSA_SOCKET"] = f"{self.home.folder}/hansa.sock"
        self.site = hansa.Site()

    def test_errors_have_their_codes(self):
        self.assertEqual(self.error(self.site.job("wujiang-99999").wait).kind, "not_found")
        self.assertIn("--gpsu", self.error(self.site.submit, "true", gpsu=1).detail)
        self.assertNotIn("the script, line", self.error(self.site.submit, "true", gpsu=1).detail)
        self.assertIn("line 2", self.error(self.site.submit, "#!/bin/sh\n#HANSA --gpsu=1\ntrue\n", name="a").detail)
        self.assertEqual(self.error(self.site.quote, gpus=64).code, "no_site_can")
        self.assertEqual(self.error(self.site.submit, "true", name="a\nb").code, "bad_option")
        self.assertEqual(self.error(self.site.submit, "true", folder="absent").code, "bad_folder")
        self.assertEqual(self.error(hansa.Site(f"http://127.0.0.1:{self.port}", "wrong").datasets).code, "token_unknown")
        self.assertEqual(self.error(hansa.Site(socket="absent", patience=0).datasets).code, "no_answer")
        with open("huge", "wb") as file:
            file.truncate(11 << 30)
        self.assertEqual(self.error(self.site.submit, "true", folder=".").code, "folder_above_limit")

    def test_keywords_override_a_script_and_a_failure_is_a_status(self):
        write({"job.sh": "\ufeff#!/bin/bash\n#SBATCH -c 2\n\n#HANSA --name old\nexit $SLURM_CPUS_PER_TASK"})
        status = self.site.submit(Path("job.sh"), name="Ana's #1").wait()
        self.assertEqual((status.ok, status.exit_code, status.raw["name"]), (False, 2, "Ana's #1"))

    def test_an_array_is_fetched_when_its_last_task_has_ended(self):
        job = self.site.submit("sleep 0.$SLURM_ARRAY_TASK_ID; echo $SLURM_ARRAY_TASK_ID", array=[1, 9], sites="taihu")
        self.assertEqual([path.read_text() for path in sorted(job.fetch().glob("*/stdout"))], ["1\n", "9\n"])
        self.assertEqual(job.task(9).log(), "9\n")
        self.assertEqual({self.error(job.log).code, self.error(list, job.follow()).code}, {"log_of_array"})

    def test_options_take_computed_amounts_dates_and_long_ranges(self):
        job = self.site.submit("true", hold=True, max_cost=1.1 * 3, cpus=4 / 2, array=range(0, 20000, 2),
                               deadline=datetime.now() + timedelta(days=1))
        self.addCleanup(job.cancel)
        self.assertEqual(job.status().raw["array_tasks_waiting"], 10000)
        self.assertEqual(job.status().raw["request"]["cores_per_node"], 2)
        self.assertEqual(self.error(job.log).code, "log_of_array")

    def test_no_setting_is_dropped_in_silence(self):
        self.assertIn("use env=", self.error(self.site.submit, "true", export="HF_TOKEN").detail)
        self.assertIn("is empty", self.error(self.site.submit, "true", sites="").detail)
        write({"hansa.toml": 'image = "python:3.12"'})
        with self.assertWarnsRegex(UserWarning, "no image from hansa.toml"):
            self.site.quote()

    def test_a_folder_that_must_not_travel_stays_although_another_site_is_cheaper(self):
        write({"free/a": "", "file/.hansa-travel": "Never\r\n", "project/hansa.toml": 'travel = "never"'})
        hosts = [self.site.submit("true", folder=name, prefer="cheapest").wait().host for name in ("free", "file", "project")]
        self.assertEqual(hosts, ["taihu", "wujiang", "wujiang"])

    def test_a_log_is_followed_into_the_next_run(self):
        job = self.site.submit('echo run ${SLURM_RESTART_COUNT:=0}; [ $SLURM_RESTART_COUNT = 1 ] || exec sleep 600', requeue=True)
        lines = job.follow()
        self.assertEqual(next(lines), "run 0\n")
        self.operator.json(f"/v1/jobs/{job}/requeue", {})
        self.assertEqual(list(lines)[-1:], ["run 1\n"])

    def test_it_ignores_the_files_that_the_command_ignores_and_sends_no_keys(self):
        write({".hansaignore": "\ufeff*.tmp\r\n!keep.tmp\r\n/raw/\r\na/**/z\r\n\\#x \r\n[^a]1\r\n", "a/.hansaignore": "!b.tmp",
               **dict.fromkeys("b.tmp keep.tmp a/b.tmp a/c.tmp raw/x a/raw/x a/z a/b/c/z z #x a1 b1".split(), "")})
        listing = "find . -type f ! -path './.hansa/*' | sort"
        expected = list(self.site.job(self.home.submit("--workdir", ".", "--wrap", listing, cwd=".")).follow())
        self.assertEqual(len(expected), 7, expected)
        write({".env": "KEY=1", "venv/pyvenv.cfg": ""})
        os.symlink(".env", "harmless")
        os.symlink("..", "a/up")
        with self.assertWarnsRegex(UserWarning, "may hold keys"):
            self.assertEqual(list(self.site.submit(listing, folder=".").follow()), expected)


@unittest.skipUnless(NGINX, "needs nginx")
class Company(AnyUser, InFolder, PlatformSite):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana = cls.company("Parts Ltd")
        cls.operator.json(f"/v1/organisations/{cls.ana.org}/top-ups", {"amount": "100", "reference": "1"})

    def setUp(self):
        super().setUp()
        self.url = f"http://127.0.0.1:{start_nginx(self, free_ports(1))}/portal"
        self.output(f"{PROGRAMS}/hansa", "login", self.url, "--with-token", input=self.ana.token)
        self.site = hansa.Site()

    def lossy_site(self, loses, **options):
        proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), LossyProxy))
        proxy.site_port, proxy.loses = self.port, loses
        threading.Thread(target=proxy.serve_forever, args=[0.05]).start()
        self.addCleanup(proxy.shutdown)
        return hansa.Site(f"http://127.0.0.1:{proxy.server_port}", self.ana.token, **options)

    def jobs_called(self, name):
        return [job["id"] for job in self.ana.json(f"/v1/jobs?history=all&name={name}")["jobs"]]

    def test_nothing_happens_twice_when_each_first_answer_is_lost(self):
        seen = set()
        site = self.lossy_site(lambda request: request not in seen and not seen.add(request))
        write({"p/in": LARGE[::-1]})
        job = site.submit("cp in out; echo once", folder="p", name="lossy", output="out")
        self.assertEqual(list(job.follow()), ["once\n"])
        self.assertTrue((job.fetch() / "out").read_bytes() == LARGE[::-1])
        self.assertEqual(self.jobs_called("lossy"), [job.id])
        self.addCleanup(self.site.remove_dataset, "lossy")
        self.assertEqual(site.add_dataset("lossy", "p").version, 1)

    def test_a_submission_that_gave_up_is_repeated_with_its_key_across_a_restart(self):
        error = self.error(self.lossy_site(lambda request: request[1] == "/v1/jobs", patience=0).submit, "true", name="unsure")
        self.site.balance()
        self.home.kill()
        with ThreadPoolExecutor() as thread:
            again = thread.submit(self.site.submit, "true", name="unsure", idempotency_key=error.idempotency_key)
            self.home.start()
        self.home.sees(self.sites.taihu)
        self.assertTrue(again.result().wait().ok)
        self.assertEqual(self.jobs_called("unsure"), [again.result().id])

    def test_a_sign_in_goes_only_to_its_own_address(self):
        self.assertEqual(hansa.Site(f"{self.url}/#/jobs").balance().currency, "CNY")
        os.environ.update(HANSA_URL=self.url, HANSA_TOKEN=self.ana.token)
        self.assertEqual(self.error(hansa.Site(f"http://127.0.0.1:{self.port}").balance).code, "token_needed")
        os.environ["HANSA_TOKEN"] = "wrong"
        self.assertEqual(self.error(hansa.Site().balance).code, "token_unknown")


class Package(InFolder):
    def test_it_installs_from_a_git_url_without_an_index(self):
        here = os.getcwd()
        self.output("cp", "-r", "--parents", "src/python", "CMakeLists.txt", "LICENSE", here, cwd=ROOT)
        self.output("sh", "-c", "git init && git add . && git -c user.name=a -c user.email=a@example.org commit -m a")
        del os.environ["PYTHONPATH"]
        self.output(sys.executable, "-m", "pip", "install", "--no-index", "-t", "to", f"git+file://{here}#subdirectory=src/python")
        self.assertEqual(self.output(sys.executable, "-Sc", "import hansa; print(hansa.Site.__name__)", cwd="to"), "Site\n")
        self.assertTrue(Path("to/hansa/py.typed").exists())

    def test_results_stay_inside_their_folder(self):
        link = tarfile.TarInfo("up")
        link.type, link.linkname = tarfile.SYMTYPE, ".."
        archive = io.BytesIO(b"".join(each.tobuf() for each in (link, tarfile.TarInfo("up/a"), tarfile.TarInfo("../b"))))
        with self.assertWarnsRegex(UserWarning, "leads out"):
            self.assertEqual(self.error(_results.unpack, archive, Path("got").resolve()).code, "result_outside")
        self.assertEqual(os.listdir(), ["got"])


if __name__ == "__main__":
    unittest.main()
