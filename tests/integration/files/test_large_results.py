"""Results that feed the next job, and results past a limit."""
import json
import unittest
from pathlib import Path

import support  # noqa: F401
from person import AtHome, Person, needs_root
from sites import wait_until

MAKE = "mkdir -p out/a; seq 300 | split -l1 - out/a/; head -c 5M /dev/urandom > out/大; ln -s a out/link"
DIGEST = "find -L . -type f -exec md5sum {} + | LC_ALL=C sort | md5sum"


class LargeResults(AtHome):
    @classmethod
    def configure(cls):
        cls.home.set("volumes", "files_max = 400")
        for site in cls.sites.sites.values():
            site.set("limits", "bundle_files_max = 100")

    def test_a_dependent_job_and_a_download_get_what_a_job_made_at_home_or_away(self):
        for version, (maker, reader) in enumerate((("away", "home"), ("home", "away")), 1):
            first = self.me.sbatch(f"{MAKE}; cd out; {DIGEST}", f"--hold --sites {maker} --output-dataset tiles=./out/")
            between = self.me.sbatch("rm -rf out", f"--sites home -d afterok:{first}")
            second = self.me.sbatch(f"cd $HANSA_DATASET_TILES; {DIGEST}",
                                    f"--sites {reader} -d afterok:{between} --dataset tiles")
            self.me.shell(f"hansa release {first}; hansa wait {first}")
            self.assertIn(f"tiles@{version}", self.me.shell(f"hansa job {first}"))
            self.assertEqual(self.me.log(second), self.me.log(first))
            copy = self.me.shell(f"hansa dataset get tiles ~/{maker} >&2 && cd ~/{maker} && test -w 大 -a -w a && {DIGEST}")
            self.assertEqual(copy, self.me.log(first))
        self.assertIn("not empty", self.me.run("hansa dataset get tiles@1 ~/away").stderr)
        self.assertIn("no data set", self.me.run("hansa dataset get tiles@3").stderr)

    def test_a_version_outlasts_restarts_of_both_sites_and_stays_in_the_hosts_cache(self):
        script = f"{self.sites.until_released('made')}; mkdir out; echo made > out/kept"
        first = self.me.sbatch(script, "--sites away --output-dataset kept=out")
        second = self.me.sbatch("cat $HANSA_DATASET_KEPT/kept", f"--hold -d afterok:{first} --dataset kept")
        self.home.wait_for(first, "RUNNING")
        self.home.kill()
        self.sites.release("made")
        state = Path(self.sites.away.folder, "state")
        wait_until(lambda: list(state.glob("cache/*/files/kept")), "the host has cached it")
        self.sites.away.stop()
        self.sites.away.start()
        self.home.start()
        self.me.shell(f"hansa wait {first} && mkdir out && echo newer > out/kept && hansa dataset add kept out")
        self.me.shell(f"hansa release {second}")
        self.assertEqual(self.me.log(second), "made")

    def test_each_task_gets_the_version_of_its_own_predecessor(self):
        first = self.me.sbatch("mkdir out; echo $SLURM_ARRAY_TASK_ID > out/n", "-a 1-2 --sites away --output-dataset parts=out")
        second = self.me.sbatch("cat $HANSA_DATASET_PARTS/n", f"-a 1-2 -d aftercorr:{first} --dataset parts")
        self.assertEqual([self.me.log(f"{second}_{task}") for task in (1, 2)], ["1", "2"])

    def test_a_failed_job_makes_no_version_and_its_folder_comes_home(self):
        first = self.me.sbatch("mkdir out; echo half > out/a; exit 1", "--sites away --output-dataset half=out")
        second = self.me.sbatch("true", f"-d afterany:{first} --dataset half")
        self.assertIn("made no version", self.me.shell(f"hansa wait {second}; hansa job {second}"))
        self.assertEqual(self.me.read("out/a"), "half")

    def test_a_folder_that_can_not_become_a_version_is_a_missing_result(self):
        for script in ("true", "ln -s /usr/share/misc out", "mkdir out; seq 500 | split -l1 - out/"):
            done = self.me.run(f"hansa wait {self.me.sbatch(script, '--sites away --output-dataset none=out')}")
            self.assertEqual(done.returncode, 74, script)
            self.assertIn("did not become a version", done.stderr)
        for wrong in ("a", "A=out", "a=/out", "a=b/../..", "a=."):
            self.assertIn("NAME=FOLDER", self.me.run(f"sbatch --output-dataset {wrong} --wrap true").stderr)

    @needs_root
    def test_a_version_holds_no_file_of_the_host_and_is_its_users_alone(self):
        job = self.me.sbatch("mkdir out; touch out/a; ln -s /etc/passwd out/b", "--sites away --output-dataset own=out")
        self.assertEqual(json.loads(self.me.shell(f"hansa wait {job} >&2; hansa dataset get own --json"))["bytes"], 0)
        self.assertEqual(self.me.shell("ls own"), "a")
        self.assertIn("no data set", Person(self.home, "man").run("hansa dataset get own").stderr)

    def test_the_model_comes_home_beside_too_many_pictures(self):
        job = self.me.sbatch("mkdir images runs; seq 300 | split -l1 - images/; echo weights > runs/best.pt", "--sites away")
        said = self.me.run(f"hansa wait {job}").stderr
        self.assertRegex(said, r"'images/' has 20\d files that stayed")
        self.assertNotRegex(said, r"and \d+ more")
        self.assertEqual(self.me.read("runs/best.pt"), "weights")
        self.assertEqual(self.me.shell(f"hansa fetch --from-host {job} . >&2; ls images | wc -l"), "300")

    def test_what_stayed_of_a_mount_is_named_by_its_path(self):
        job = self.me.sbatch("seq 300 | split -l1 - ../runs/", "--sites away --mount ../runs:rw")
        self.assertIn(f"'{self.me.home}/runs/' has", self.me.run(f"hansa wait {job}").stderr)

    def test_a_folder_with_a_checkpoint_of_gigabytes_may_travel(self):
        for size, stays in (("5G", False), ("11G", True)):
            why = self.me.shell(f"truncate -s {size} last.ckpt; hansa why $(sbatch --parsable --hold --wrap true)")
            self.assertEqual("too large" in why, stays, why)

    def test_the_file_of_sign_ins_stays_however_it_is_named(self):
        self.me.shell("mkdir -p x/hansa d; echo token > x/hansa/logins; ln -s ../x/hansa/logins d/link; echo token > d/plain")
        self.me.shell("hansa dataset add signed d")
        look = "grep -Rls ^token . $HANSA_DATASET_SIGNED | xargs -n1 basename"
        for options in ("--workdir d", "--workdir .", "--workdir x/hansa --dataset signed"):
            job = self.me.shell(f"hansa submit --parsable --sites away {options} --wrap '{look}'")
            self.assertEqual(self.me.shell(f"hansa wait {job} >&2; hansa logs {job}"), "plain", options)

    def test_no_project_file_is_made_changed_or_deleted(self):
        self.me.shell("mkdir a b; touch a/hansa.toml b/hansa.toml")
        self.me.output("mkdir -p c/d; echo x | tee hansa.toml a/hansa.toml c/d/Hansa.toml", "--sites away")
        self.me.output("rm -r b", "--sites away")
        self.assertEqual(self.me.shell("find . -iname hansa.toml -printf '%h %s\n' | sort"), "./a 0\n./b 0")


class CrowdedOutput(AtHome):
    def test_the_files_that_a_run_in_place_leaves_do_not_hold_the_next_job(self):
        self.me.shell("printf spare > .hansaignore; mkdir in; cd in; seq 10 | xargs touch")
        first = self.me.sbatch("mkdir 'out[1]'; cd 'out[1]'; seq 19995 | xargs touch",
                               "--hold --sites home --output-dataset 'many=out[1]'")
        second = self.me.sbatch("echo $HANSA_SITE; ls | grep -c ^out; ls in | wc -l", f"--sites away -d afterok:{first}")
        self.me.shell(f"hansa release {first}")
        self.assertEqual(self.me.log(second).split(), ["away", "0", "10"])
        self.assertEqual(self.me.read(".hansaignore"), "spare\n# hansa --output-dataset\n/out\\[1]/")
        self.assertIn("the job can leave", self.me.shell("hansa prepare --output-dataset 'many=out[1]' -- ls 'out[1]'"))


if __name__ == "__main__":
    unittest.main()
