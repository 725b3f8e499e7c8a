"""The manual's training with real PyTorch and Lightning, which HANSA_TORCH names. Two hosts reclaim it in turn."""
import json
import os
import re
import unittest
from pathlib import Path

from cluster import ClusterTest, sites
from paying_sites import must
from person import Person

TORCH = os.environ["HANSA_TORCH"]
MANUAL = Path(__file__).resolve().parents[3] / "docs/users/training.md"
TRAINER, SCRIPT, BY_SBATCH, BY_SUBMIT, LIGHTNING_SCRIPT, WORKER_START = re.findall(
    r"```\w+\n(.*?)```", MANUAL.read_text(encoding="utf-8"), re.DOTALL)
LEND = '\n[[lend]]\nnotice = "2m"\nleast_run = "0s"\n'
# In each of the first three runs, the trainer waits for its notice after 50 epochs.
PAUSE = """        while epoch in (50, 100, 150) and not has_notice():
            __import__("time").sleep(0.2)
    if board:
        save(("""
RESULTS = """
import torch
from tensorboard.backend.event_processing.event_accumulator import EventAccumulator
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
            me.shell(f"cat >{name}", input=text)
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
        job = me.shell(command.replace(" train.sh", " --parsable --sites alpha,beta train.sh"))
        self.addCleanup(me.run, f"hansa cancel {job}; hansa wait {job}")
        return job

    def await_line(self, me, job, pattern):
        def found():
            log = me.run(f"hansa logs {job}").stdout
            self.assertNotIn(json.loads(me.shell(f"hansa job --json {job}"))["state"], ("FAILED", "COMPLETED"), log)
            return re.search(pattern, log)
        return sites.wait_until(found, f"{job} prints {pattern}")

    def train(self, command):
        me = self.person({"train.py": TRAINER.replace("    if board:\n        save((", PAUSE), "train.sh": SCRIPT})
        job = self.submit(me, command)
        for run in (1, 2, 3):
            self.await_line(me, job, f"epoch {50 * run}\n")
            self.lend_only_at(run)
        me.shell(f"hansa wait {job}")
        self.assertEqual(re.search(r"epoch \d+", me.shell(f"hansa logs {job}"))[0], "epoch 151")
        return me, job

    def test_under_sbatch_weights_and_losses_are_those_of_an_undisturbed_run(self):
        me, _ = self.train(BY_SBATCH)
        self.assertEqual(me.shell(f"python -c '{RESULTS}'"), self.expected)

    def test_with_a_checkpoint_folder_they_are_the_same(self):
        me, job = self.train(BY_SUBMIT)
        self.assertEqual(me.shell(f"hansa fetch {job} got >&2 && cd got && python -c '{RESULTS}'"), self.expected)

    def test_lightning_saves_at_each_notice_and_goes_on_from_there(self):
        me = self.person({"fit.py": LIGHTNING, "train.sh": LIGHTNING_SCRIPT})
        job, first = self.submit(me, BY_SBATCH), 0
        for run in (1, 2):
            self.await_line(me, job, f"at step {first + 5} from {first}\n")
            self.lend_only_at(run)
            resumed = int(self.await_line(me, job, rf"at step \d+ from (?!{first}\n)(\d+)\n")[1])
            self.assertGreaterEqual(resumed, first + 5)
            first = resumed


if __name__ == "__main__":
    unittest.main(verbosity=2)
