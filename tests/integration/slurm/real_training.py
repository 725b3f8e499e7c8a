"""The manual's training with real PyTorch and Lightning, which HANSA_TORCH names. Two hosts reclaim it in turn."""
import json
import os
import re
import shutil
import unittest
from pathlib import Path

from cluster import ClusterTest, sites
from paying_sites import must
from person import Person

TORCH = os.environ["HANSA_TORCH"]
MANUAL = Path(__file__).resolve().parents[3] / "docs/users/training.md"
TRAINER, SCRIPT, BY_SBATCH, BY_SUBMIT, BY_PYTHON, LIGHTNING_SCRIPT, WORKER_START = re.findall(
    r"```\w+\n(.*?)```", MANUAL.read_text(encoding="utf-8"), re.DOTALL)
LEND = '\n[[lend]]\nnotice = "20s"\nleast_run = "0s"\n'
# Each of the first three runs waits for its notice. The second is then killed in the middle of its save.
COUNT_RUNS = f"echo >>runs; export RUN=$(wc -l <runs) PATH={TORCH}/bin:$PATH\ntrap"
PAUSE = """        while epoch == 50 * int(os.environ["RUN"]) < 200 and not has_notice():
            __import__("time").sleep(0.2)
    while os.environ["RUN"] == "2":
        open("state/last.pt.tmp", "a").write("half")
        __import__("time").sleep(0.2)
    if board:
        save(("""
BY_API = """
import json, subprocess
def post(route, data):
    return json.loads(subprocess.check_output(
        f"curl -s --fail-with-body --unix-socket $HANSA_SOCKET http://hansa/v1/{route} --data-binary @-", shell=True, input=data))
entry = {**post("files", open("train.py", "rb").read()), "path": "train.py"}
print(post("jobs", json.dumps({
    "script": open("train.sh").read(), "inputs": {"entries": [entry]}, "outputs": ["state"], "reclaimable": True,
    "resources": {"cores_per_node": 4, "memory_bytes_per_node": 6 << 30, "time_limit_s": 1800},
    "passed_through": {"signal": "B:10@60"}}).encode())["id"])
"""
RESULTS = """
import glob, torch
from tensorboard.backend.event_processing.event_accumulator import EventAccumulator
print(sorted({name.split("tfevents")[0] for name in glob.glob("state/**", recursive=True)}))
print([each.tolist() for weights in (torch.load("state/best.pt"), torch.load("state/last.pt")[2]) for each in weights.values()])
print([(each.step, each.value) for each in EventAccumulator("state/board").Reload().Scalars("loss")])
"""
LIGHTNING = f"""import signal, time, lightning, torch
{WORKER_START}
class Model(lightning.LightningModule):
    def __init__(self):
        super().__init__()
        self.layer = torch.nn.Linear(8, 1)
    def configure_optimizers(self):
        return torch.optim.Adam(self.parameters())
    def on_train_start(self):
        self.first = self.global_step
    def training_step(self, batch):
        print("at step", self.global_step, "from", self.first, flush=True)
        time.sleep(0.2)
        return self.layer(batch).square().mean()

if __name__ == "__main__":
    loader = torch.utils.data.DataLoader(torch.randn(99999, 8), num_workers=2, worker_init_fn=ignore_notice)
    lightning.Trainer(max_epochs=9, enable_progress_bar=False).fit(Model(), loader)
"""


class Training(ClusterTest):
    @classmethod
    def configure(cls):
        cls.home = sites.Site(str(cls.folder), "home", ["name=cpu,nodes=1,cpus=1,memory_gb=1"])
        cls.addClassCleanup(cls.home.kill)
        for host in (cls.site, cls.other):
            host.know(cls.home)
            cls.home.know(host)
            host.drop_keys("guest_folders")
            host.set("backend", f'guest_folders = ["{TORCH}"]')
            with open(Path(host.folder, "policy.toml"), "a", encoding="utf-8") as policy:
                policy.write(LEND)

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.other.start()
        cls.home.start().sees(cls.site)
        cls.home.sees(cls.other)
        cls.expected = cls.person({"train.py": TRAINER, "train.sh": SCRIPT}).shell(
            f"bash train.sh >/dev/null && python -c '{RESULTS}'")

    @classmethod
    def person(cls, files):
        me = Person(cls.home)
        me.environment["PATH"] = f"{TORCH}/bin:{me.environment['PATH']}"
        for name, text in files.items():
            me.shell(f"cat >{name}", input=text.replace("--reclaimable=1m", "--reclaimable=20s --sites alpha,beta"))
        return me

    def lend_only_at(self, run):
        """The process host has the even runs, and Slurm the odd ones."""
        host, other = (self.site, self.other) if run % 2 else (self.other, self.site)
        other.hansa("drain")
        must(other, "reclaim", "cpu")
        host.hansa("resume")
        host.hansa("reclaim", "--end", "cpu")

    def submit(self, me, command):
        self.lend_only_at(0)
        job = me.shell(command.replace(" train.sh", " --parsable train.sh"))
        self.addCleanup(me.run, f"hansa cancel {job}; hansa wait {job}")
        return job

    def await_line(self, me, job, pattern):
        def found():
            log = me.run(f"hansa logs {job}").stdout
            self.assertNotIn(json.loads(me.shell(f"hansa job --json {job}"))["state"], ("FAILED", "COMPLETED"), log)
            return re.search(pattern, log)
        return sites.wait_until(found, f"{job} prints {pattern}")

    def train(self, command, **files):
        me = self.person({"train.py": TRAINER.replace("    if board:\n        save((", PAUSE),
                          "train.sh": SCRIPT.replace("trap", COUNT_RUNS), **files})
        job = self.submit(me, command)
        for run in (1, 2, 3):
            self.await_line(me, job, f"epoch {50 * run}\n")
            self.lend_only_at(run)
        me.shell(f"hansa wait {job}")
        epochs = [int(each) for each in re.findall(r"(?m)^epoch (\d+)$", me.shell(f"hansa logs {job}"))]
        self.assertEqual(epochs, [*range(1, 101), *range(51, 201)])
        return me, job

    def assert_fetches_the_same(self, command, **files):
        me, job = self.train(command, **files)
        self.assertEqual(me.shell(f"hansa fetch {job} got >&2 && cd got && python -c '{RESULTS}'"), self.expected)
        self.assertEqual(me.shell("ls -A got").split(), ["state", "stdout"])

    def test_under_sbatch_weights_and_losses_are_those_of_an_undisturbed_run(self):
        me, _ = self.train(BY_SBATCH)
        self.assertEqual(me.shell(f"python -c '{RESULTS}'"), self.expected)

    def test_with_a_checkpoint_folder_they_are_the_same(self):
        self.assert_fetches_the_same(BY_SUBMIT)

    def test_from_python_they_are_the_same(self):
        modules = shutil.copytree(MANUAL.parents[2] / "src/python", self.folder / "python")
        self.assert_fetches_the_same(f"PYTHONPATH={modules} python send",
                                     send=f"import hansa\nfrom pathlib import Path\n{BY_PYTHON}print(job.id)")

    def test_by_the_api_and_without_a_checkpoint_folder_they_are_the_same(self):
        self.assert_fetches_the_same("python send", send=BY_API)

    def test_lightning_saves_at_each_notice_and_goes_on_from_there(self):
        me = self.person({"fit.py": LIGHTNING, "train.sh": LIGHTNING_SCRIPT})
        job, first = self.submit(me, BY_SBATCH), 0
        for run in (1, 2):
            self.await_line(me, job, f"at step {first + 5} from {first}\n")
            self.lend_only_at(run)
            resumed = int(self.await_line(me, job, rf"at step \d+ from (?!(?:0|{first})\n)(\d+)\n")[1])
            self.assertGreaterEqual(resumed, first + 5)
            first = resumed


if __name__ == "__main__":
    unittest.main(verbosity=2)
