"""transformers' Trainer with MLflow's file store, and an Optuna sweep, beside undisturbed runs. HANSA_TORCH has them."""
import os
import re
import unittest

import support  # noqa: F401
from person import Person
from sites import Federation, wait_until

TORCH = os.environ["HANSA_TORCH"]
POOL = "name=cpu,nodes=1,cpus=4,memory_gb=16"
# The first argument says how the first run ends, in the middle of the save at step 60.
TRAINER = """
import os, sys, time
os.environ.update(MLFLOW_TRACKING_URI="file:" + os.path.abspath("out/mlruns"), MLFLOW_ALLOW_FILE_STORE="true", OMP_NUM_THREADS="1")
import torch, transformers
from transformers.trainer_utils import get_last_checkpoint
last = get_last_checkpoint("out") if os.path.isdir("out") else None
print("starts from", last, flush=True)
class Interrupted(transformers.Trainer):
    def training_step(self, *arguments, **options):
        time.sleep(0 if last or sys.argv[1] != "stalls" else 0.4)
        return super().training_step(*arguments, **options)
    def _save_optimizer_and_scheduler(self, folder):
        if self.state.global_step == 60 and not last and sys.argv[1] != "never":
            print("in the middle of a save", flush=True)
            sys.exit(1) if sys.argv[1] == "fails" else time.sleep(600)
        super()._save_optimizer_and_scheduler(folder)
transformers.set_seed(1)
model = transformers.GPT2LMHeadModel(transformers.GPT2Config(vocab_size=64, n_positions=16, n_embd=16, n_layer=1, n_head=2))
data = [{"input_ids": row, "labels": row} for row in torch.randint(64, (256, 16))]
options = transformers.TrainingArguments("out", max_steps=100, save_steps=20, logging_steps=1, save_total_limit=2,
                                         report_to=["mlflow"], disable_tqdm=True, use_cpu=True)
Interrupted(model, options, train_dataset=data).train(resume_from_checkpoint=last)
print("weights", sum(each.double().sum().item() for each in model.parameters()).hex())
"""
SWEEP = """
import sys, time, optuna
from optuna.storages.journal import JournalFileBackend, JournalStorage
study = optuna.create_study(study_name="s", storage=JournalStorage(JournalFileBackend("journal.log")), load_if_exists=True)
def loss(trial):
    time.sleep(4)
    return trial.suggest_float("rate", 0, 1) ** 2
study.optimize(loss, n_trials=int(sys.argv[1]))
print(sum(each.value is not None for each in study.trials))
"""


class RealTrainer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, away=POOL, other=POOL)
        cls.addClassCleanup(cls.sites.close)
        for site in cls.sites.sites.values():
            site.drop_keys("guest_folders")
            site.set("backend", f'guest_folders = ["{TORCH}"]')
            site.set("limits", "checkpoint_every_s = 1")
        cls.home = cls.sites.start().home
        cls.weights = cls.person().shell(f"{TORCH}/bin/python train.py never 2>/dev/null | grep weights")

    @classmethod
    def person(cls):
        me = Person(cls.home)
        me.shell("cat >train.py", input=TRAINER)
        me.shell("cat >sweep.py", input=SWEEP)
        return me

    def train(self, me, how, options="--sites away"):
        return me.shell(f"hansa submit --parsable --time 10m --mem 4G --input train.py --checkpoint out {options} "
                        f"--wrap '{TORCH}/bin/python train.py {how}'")

    def assert_ends_as_undisturbed(self, me, job):
        me.run(f"hansa wait {job}")
        log = me.shell(f"hansa logs {job}")
        self.assertIn("starts from out/checkpoint-40", log)
        self.assertIn(self.weights, log)

    def test_after_an_error_in_a_save_a_retry_and_a_requeue_give_the_same_weights(self):
        me = self.person()
        self.assert_ends_as_undisturbed(me, self.train(me, "fails", "--sites away --retries 1"))
        failed = self.train(me, "fails")
        me.run(f"hansa wait {failed}")
        self.assert_ends_as_undisturbed(me, re.search(r"again as (\S+)", me.shell(f"scontrol requeue {failed} 2>&1"))[1])

    def test_after_a_dead_host_the_copy_beside_growing_metrics_gives_the_same_weights(self):
        me = self.person()
        self.sites.away.hansa("drain", check=True)
        job = self.train(me, "stalls", "--sites away,other")
        wait_until(lambda: "middle of a save" in me.run(f"hansa logs {job}").stdout, "a save stalls")
        self.assertTrue(self.home.job(job)["checkpoint"]["copy"], "the folder was copied while MLflow wrote")
        self.sites.other.kill()
        self.sites.other.kill_wrapper()
        self.sites.away.hansa("resume", check=True)
        self.home.wait_for(job, "UNKNOWN")
        me.shell(f"hansa rerun {job}")
        self.assert_ends_as_undisturbed(me, job)

    def test_a_sweep_has_all_its_trials_or_a_conflict_whose_advice_works(self):
        me = self.person()
        sweep = f"rm -f journal.log*; {TORCH}/bin/python sweep.py 0 >&2; hansa wait $(%s --parsable -a 1-2 --wrap '{TORCH}/bin/python sweep.py 2')"
        elsewhere = me.run(sweep % "sbatch --sites away")
        self.assertEqual(elsewhere.returncode, 74)
        self.assertIn("--travel never", elsewhere.stderr)
        me.shell(sweep % "sbatch --travel never")
        self.assertEqual(me.shell(f"{TORCH}/bin/python sweep.py 0"), "4")


if __name__ == "__main__":
    unittest.main(verbosity=2)
