"""sbatch in a workspace's folder: the job runs in a copy, while the workspace's own job goes on."""
import json
import unittest
from pathlib import Path

from machine_sites import MachineSites

PROJECT = """mkdir -p ~/p/old ~/lib/bin && cd ~/p && echo 1 >rate && echo same >old/same && ln -s /bin/sh ~/lib/shell
printf '#!/bin/sh\\necho tool\\n' >~/lib/bin/tool && chmod +x ~/lib/bin/tool
cat >train.sh <<'END'
#!/bin/sh
cd $SLURM_SUBMIT_DIR
echo $PWD $HANSA_SITE $(tool) $(cat /mark $HANSA_DATASET_SCANS/a rate) | tee model
echo 2 >rate; mkdir -p ~/runs/1 ~/.cache; echo log >~/runs/1/.log; echo junk >~/.cache/junk; ln -s ~/p/model ~/runs/best
END"""


class Copies(MachineSites):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ana = cls.customer("Silk")
        Path(cls.sites.folder, "scans").mkdir()
        Path(cls.sites.folder, "scans/a").write_text(" scan ")
        cls.ana.hansa("dataset", "add", "scans", f"{cls.sites.folder}/scans", check=True)

    def project(self, name):
        job = self.started(self.ana, "create", name, "--image", "listed:python", "--dataset", "scans")
        self.inside(self.ana, job, PROJECT)
        return job

    def sbatch(self, machine, words):
        return "wujiang-" + self.inside(self.ana, machine, f"cd ~/p; PATH=~/lib/bin:$PATH sbatch --parsable {words}")

    def log_of(self, job):
        return self.ana.log_of(job).strip().splitlines()[-1]

    def test_the_job_has_the_latest_files_image_and_data_and_only_its_changes_are_results(self):
        machine = self.project("first")
        job = self.sbatch(machine, "--gpus 1 train.sh")
        self.assertEqual(self.log_of(job), "/hansa-home/p taihu tool in the image scan 1")
        self.assertEqual(self.ana.hansa("wait", job).returncode, 0)
        results = {each["path"]: each.get("target") for each in self.ana.json(f"/v1/jobs/{job}/outputs")["entries"] if each["kind"] != "folder"}
        self.assertEqual(results, {".hansa/stdout": None, "p/model": None, "p/rate": None, "runs/1/.log": None, "runs/best": "../p/model"})
        self.assertEqual(self.inside(self.ana, machine, f"cat ~/p/rate; hansa fetch {job} ~/out >/dev/null 2>&1; cat ~/out/p/rate").split(), ["1", "2"])
        self.assertEqual(self.machine(self.ana, "first")["state"], "running")
        self.assertNotIn("workspace-copy:", json.dumps(self.ana.json(f"/v1/jobs/{job}")))

    def test_a_file_that_is_rewritten_with_its_size_and_its_second_is_a_result(self):
        job = self.sbatch(self.project("quick"), "--wrap 'echo 2 >new; touch -r rate new; mv new rate'")
        self.assertEqual(self.ana.hansa("wait", job).returncode, 0)
        paths = {each["path"] for each in self.ana.json(f"/v1/jobs/{job}/outputs")["entries"]}
        self.assertEqual(paths, {".hansa/stdout", "p", "p/rate"})

    def test_each_job_and_task_keeps_the_version_of_its_submission_however_many_follow(self):
        machine = self.project("versions")
        early = self.sbatch(machine, "--hold --array 1-2 --wrap 'cat rate; echo x >>rate'")
        for rate in range(5, 10):
            self.inside(self.ana, machine, f"echo {rate} >~/p/rate")
            late = self.sbatch(machine, "--chdir old --wrap 'cat ../rate'")
        self.ana.hansa("release", early, check=True)
        self.assertEqual([self.log_of(each) for each in (f"{early}_1", f"{early}_2", late)], ["1", "1", "9"])

    def test_a_job_in_a_copy_passes_that_copy_on(self):
        machine = self.project("chain")
        parent = self.sbatch(machine, "--wrap \"sbatch --parsable --wrap 'cat rate /mark'\"")
        self.assertEqual(self.ana.log_of("wujiang-" + self.log_of(parent)).split()[-4:], ["1", "in", "the", "image"])

    def test_a_stopped_machines_files_are_copied_from_outside_and_stay_as_they_were(self):
        machine = self.project("stopped")
        self.inside(self.ana, machine, "for i in $(seq 3000); do echo $i >~/p/old/$i; done")  # it ends while they are read
        self.ana.hansa("machine", "stop", "stopped", check=True)
        for _ in range(2):
            sent = self.ana.hansa("submit", "--parsable", "--workspace-copy", "stopped", "--wrap", "cat p/rate; echo 7 >p/rate")
            self.assertEqual(sent.returncode, 0, sent.stderr)
            self.assertEqual(self.log_of(sent.stdout.strip()), "1")

    def test_what_a_copy_cannot_do_is_refused_and_an_explicit_workspace_waits_for_its_turn(self):
        machine = self.project("refusals")
        self.ana.hansa("wait", self.ana.submit("echo private >~/diary", workspace="other"))
        for line, cause in (("sbatch --reclaimable train.sh", "can't use --reclaimable"),
                            ("hansa submit --workspace-copy other --wrap true", "only its own"),
                            ("hansa submit --workspace-copy refusals --workspace refusals --wrap true", "can't use --workspace")):
            self.assertIn(cause, self.ana.hansa("shell", "-n", machine, f"cd ~/p; {line}").stderr)
        self.assertIn("no workspace other", self.ana.invite("Ben").hansa("submit", "--workspace-copy", "other", "--wrap", "true").stderr)
        waiting = self.ana.json("/v1/jobs/" + self.sbatch(machine, "--workspace refusals --wrap true"))
        self.assertEqual((waiting["request"]["workspace"], waiting["state"]), ("refusals", "PENDING"))


if __name__ == "__main__":
    unittest.main()
