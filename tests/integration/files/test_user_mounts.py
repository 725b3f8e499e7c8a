"""--mount and the mounts of Pyxis: at home, at a host that can't see them, and from a laptop."""
import json
import types
import unittest
from pathlib import Path

import support  # noqa: F401
from images import Image, needs_image_tools
from person import AtHome, Person, needs_root
from sites import free_port_pair, wait_until
from user_mounts import MountRuns


@needs_root
class AtTheOwnSite(MountRuns, AtHome):
    away = "--sites home"

    def test_a_job_under_another_account_has_its_users_rights_to_a_copy(self):
        root = Person(self.home, "root")
        root.shell("chmod 777 ~ .; mkdir -m 700 ~/data; echo 1 > ~/data/a")
        root.sbatch("cp ../data/a ../runs", f"-W {self.away} --mount ~/data --mount ~/runs:rw")
        self.assertEqual(root.read("../runs/a"), "1")

    @needs_image_tools
    def test_the_home_of_pyxis_keeps_a_job_here_or_is_hidden(self):
        sbatch = f"sbatch --parsable --container-image {Image().archive(self.me.home / 'image.tar')}"
        body = f"--wrap 'cat {self.me.home}/a 2>/dev/null || echo hidden'"
        self.me.shell("echo 1 > ~/a")
        self.assertEqual(self.me.log(self.me.shell(f"{sbatch} --container-mount-home {body}")), "1")
        self.assertEqual(self.me.log(self.me.shell(f"{sbatch} --no-container-mount-home {body}")), "hidden")
        self.assertIn("can't leave", self.me.run(f"{sbatch} --container-mount-home --sites away {body}").stderr)
        late = self.me.shell(f"{sbatch} --wrap 'srun --container-mounts=$(echo /bin | cat):/w true'")
        self.assertIn("steps have the mounts of their job", self.me.log(late))

    @needs_image_tools
    def test_srun_outside_a_job_has_its_mounts(self):
        srun = f"srun --container-image {Image().archive(self.me.home / 'image.tar')}"
        self.assertEqual(self.me.shell(f"echo 1 > ~/a; {srun} --container-mounts ~/a:/a cat /a"), "1")

    def test_what_a_job_writes_beside_a_mount_stays(self):
        scratch = Person(self.home).folder
        self.me.sbatch(f"touch {scratch}/beside", f"-W {self.away} --mount .:{scratch}/new")
        self.assertTrue((scratch / "beside").exists())

    def test_a_mount_that_cannot_be_is_refused_with_its_cause(self):
        self.me.shell("mkdir ~/data ~/.ssh; mkdir -m 0 ~/closed; mkfifo ~/pipe")
        causes = {"''": "is no mount", "~/data:wr": "is no mount", "~/none": "No such file",
                  "~/closed": "Permission denied",
                  "~/pipe": "can't be read", "~/data:/etc/x": "belongs to its system", "~/.ssh": "holds keys",
                  "~": "home folder", "dataset:x:/x:rw": "can't be writable", "unknown:/x": "unknown",
                  "~/data --mount=.:/m{1..48}": "at most 48"}
        for mount, cause in causes.items():
            done = self.me.run(f"sbatch --sites away --mount {mount} --wrap true")
            self.assertNotEqual(done.returncode, 0, mount)
            self.assertIn(cause, done.stderr)


@needs_root
class AtAnotherSite(MountRuns, AtHome):
    away = "--sites away"

    def test_a_read_only_mount_travels_once_and_later_only_its_changes(self):
        self.me.shell("mkdir ~/data; head -c 20M /dev/urandom > ~/data/big")

        def missing_after(change):
            self.me.shell(change)
            job = self.me.sbatch("cat ~/data/a", f"-W {self.away} --mount ~/data")
            sites = json.loads(self.me.shell(f"hansa why --json {job}"))["note"]["sites"]
            return self.me.log(job), max(site.get("missing_bytes") or 0 for site in sites) > 10 << 20
        self.assertEqual([missing_after("echo 1 > ~/data/a"), missing_after("echo 2 > ~/data/a")],
                         [("1", True), ("2", False)])

    def test_the_tasks_of_a_job_see_what_the_job_before_it_wrote(self):
        first = self.me.sbatch(f"echo 1 > ../runs/a; ln -s {self.me.home}/runs/a ../runs/last",
                               f"-H {self.away} --mount ../runs:rw")
        second = self.me.sbatch("cat ../runs/last", f"{self.away} --mount ../runs -a 1-3 -o task-%a -d afterok:{first}")
        self.me.shell(f"scontrol release {first}; hansa wait {second}")
        self.assertEqual(self.me.shell("cat task-*; readlink ~/runs/last").split(), [*"111a"])

    def test_a_job_overflows_with_the_mounts_that_its_user_agreed_to(self):
        self.me.shell("mkdir ~/data; echo 1 > ~/data/a")
        blocker = self.me.sbatch("sleep 300", "--sites home -N2 --exclusive -t 60")
        self.addCleanup(self.me.run, f"scancel {blocker}")
        body = "#HANSA --mount ~/data\necho $(cat ~/data/a) $HANSA_SITE"
        kept = self.me.sbatch(body, "--travel always")
        self.assertEqual(self.me.output(body, "--mount ~/data -N2 --exclusive"), "1 away")
        self.assertIn("hansa prepare", self.me.shell(f"hansa why {kept}"))
        self.assertIn("consent", self.me.run(f"sbatch {self.away}", input=f"#!/bin/sh\n{body}").stderr)
        self.me.shell(f"scancel {blocker}")
        self.assertEqual(self.me.log(kept), "1 home")

    def test_an_array_with_a_read_only_mount_fills_both_sites(self):
        self.me.shell("touch ~/a")
        job = self.me.sbatch("sleep 300", "-a 1-5 --exclusive --mount ~/a")
        self.addCleanup(self.me.run, f"scancel {job}; hansa wait {job}")
        wait_until(lambda: len(self.me.shell(f"squeue -h -t R -j {job}").splitlines()) == 4, "four tasks run")

    def test_keys_ignored_files_and_the_targets_of_links_stay(self):
        self.me.shell("mkdir ~/huggingface; cd ~/huggingface; for f in token id_rsa big model ../out; do "
                      "echo $f > $f; done;"
                      "echo big > .hansaignore; ln -s ../out link")
        for mode in ("ro", "rw"):
            options = f"{self.away} --mount ~/huggingface:{mode}"
            self.assertEqual(self.me.output("cat ~/huggingface/[!l]* 2>/dev/null; true", options), "model")
            self.assertRegex(self.me.output("cat ~/huggingface/link 2>/dev/null; true", options),
                             f"^$|were not sent: '{self.me.home}/(out|huggingface/link)'")

    def test_a_directive_does_not_send_what_the_folder_ignores(self):
        self.me.shell("mkdir data; touch data/{open,private}; echo data/private > .hansaignore")
        self.assertEqual(self.me.output("#HANSA --mount ./data\nls data", self.away), "open")

    def test_no_file_that_runs_by_itself_comes_home_in_a_mount(self):
        self.me.shell("echo old > ~/.bashrc")
        log = self.me.output("echo new | tee ~/.bashrc ~/.config/ok > ~/.config/hansa.toml; mkdir "
                             "~/.config/fish; ln -s ../x ~/.config/up",
                             f"{self.away} --mount ~/.bashrc:rw --mount ~/.config:rw")
        self.assertEqual(self.me.shell("cat ~/.bashrc; ls ~/.config").split(), ["old", "ok"])
        self.assertIn(f"{self.me.home}/.config/fish", log)

    def test_the_site_reads_a_mount_with_its_users_rights(self):
        closed = self.me.home / "closed"
        closed.mkdir(mode=0o700)
        job = {"script": "#!/bin/sh\ntrue", "placement": {"sites": ["away"]}, "mounts": [{"source": str(closed)}]}
        answer = self.me.shell("curl -s --unix-socket $HANSA_SOCKET --json @- http://localhost/v1/jobs",
                               input=json.dumps(job))
        self.assertIn("Permission denied",
                      self.me.run("hansa wait {id}; hansa job {id}".format(**json.loads(answer))).stdout)

    def test_mounts_may_hold_the_folder_and_each_other(self):
        self.me.shell("mkdir -p code/big runs; echo 1 > a; echo 2 > code/big/b; echo big > code/.hansaignore")
        self.me.shell(f"cd code; sbatch -W {self.away} --mount ..:/all --mount .. --mount ../runs:rw --mount ./big "
                      "--wrap 'echo 3 > c; cat ../a big/b /all/code/c > ../runs/d'")
        self.assertEqual(self.me.shell("cat runs/d code/c").split(), [*"1233"])

    def test_a_job_without_a_folder_has_its_mounts_and_its_named_files(self):
        self.me.shell("echo 1 > in; echo 2 > ~/two")
        for site in ("away", "home"):
            job = self.me.shell(f"hansa submit --parsable --wait --sites {site} --input in --output out --mount ~/two "
                                f"--mount ~/{site}:/runs:rw --wrap 'cat in ~/two | tee out > /runs/a'")
            self.assertEqual(self.me.shell(f"hansa fetch {job} {site} >&2; cat {site}/out ~/{site}/a").split(),
                             [*"1212"])

    def test_what_an_earlier_run_deleted_can_be_fetched(self):
        self.me.shell("echo 1 > old")
        job = self.me.sbatch("if rm old; then scontrol requeue $SLURM_JOB_ID; sleep 60; fi", f"-W {self.away}")
        self.assertEqual(self.me.shell(f"hansa fetch --deleted {job} back >&2; cat back/old"), "1")

    def test_a_job_that_saves_its_code_misses_nothing_by_the_project_file(self):
        self.me.shell("echo 'mounts = []' > hansa.toml; touch a.py")
        self.me.shell(f"sbatch -W {self.away} --mount ../runs:rw --wrap 'cp hansa.toml a.py ../runs'")
        self.assertEqual(self.me.shell("ls ../runs"), "a.py")

    def test_a_job_passes_on_its_own_mounts_and_no_others(self):
        self.me.shell("mkdir ~/data ~/private; echo 1 > ~/data/a")
        log = self.me.output(f"for m in {self.me.home}/private ~/data:rw; do sbatch --mount $m --wrap true; done\n"
                             f"echo 2 > ../runs/b; sbatch --parsable {self.away} --mount ~/data --wrap "
                             "'cat ~/data/a ../runs/b'",
                             f"{self.away} --mount ~/data --mount ../runs:rw")
        self.assertEqual(log.count("passes on only its own mounts"), 2, log)
        self.assertEqual(self.me.log(log.split()[-1]), "1\n2")


@needs_root
class FromALaptop(MountRuns, AtHome):
    """Neither site sees the laptop's files."""
    away = "--sites away"

    @classmethod
    def configure(cls):
        cls.address = f"127.0.0.1:{free_port_pair()}"
        cls.home.set("", f'http = "{cls.address}"')

    def setUp(self):
        self.me = Person(types.SimpleNamespace(name="laptop", folder=self.home.folder))
        del self.me.environment["HANSA_SOCKET"]
        token = self.home.hansa("token", "create", "--user", "ana").stdout.strip()
        self.me.environment.update(HANSA_URL=f"http://{self.address}", HANSA_TOKEN=token)

    def test_folder_and_environment_go_along_and_wait_merges_the_results(self):
        self.me.shell("python3 -m venv --without-pip ~/env; echo 'import sys; print(sys.prefix)' > a.py; "
                      "touch old .env")
        done = self.me.run(". ~/env/bin/activate; hansa-sbatch -W -o log --sites home --wrap 'python "
                           "a.py > new; rm old; ls -A; exit 3'")
        self.assertEqual(done.returncode, 3, done.stderr)
        self.assertEqual(self.me.shell("cat new log; ls").split(),
                         [f"{self.me.home}/env", "a.py", "log", "new", "a.py", "log", "new"])

    def test_a_warning_that_sbatch_may_not_print_stays_with_the_job(self):
        job = self.me.shell("sbatch --parsable -H --wrap 'perl -e 1'")
        self.assertIn("warning: the job calls perl", self.me.shell(f"hansa why {job}; scancel {job}"))

    def test_fetch_merges_each_task_once_and_names_a_conflict(self):
        self.me.shell("echo head > table; echo 0 > a")
        job = self.me.sbatch("echo row$SLURM_ARRAY_TASK_ID >> table; echo job > a; touch .envrc",
                             f"-H -a 1-2 {self.away}")
        self.assertIn("has not ended", self.me.run(f"hansa fetch --merge {job}").stderr)
        self.me.shell(f"echo mine > a; scontrol release {job}; hansa wait {job}")
        first, again = (self.me.run(f"cd /; hansa fetch --merge {job}") for _ in range(2))
        self.assertEqual((first.returncode, again.returncode), (74, 74))
        self.assertIn(f"a.{job}_1", first.stderr)
        self.assertEqual(self.me.shell(f"cat table a a.{job}_1").split(), ["head", "row1", "row2", "mine", "job"])
        self.assertFalse(Path(self.me.folder, ".envrc").exists())
        self.assertIn("no record", self.me.run(f"XDG_STATE_HOME=/none hansa fetch --merge {job}").stderr)

    def test_a_chain_of_jobs_needs_no_merge_in_between(self):
        first = self.me.sbatch("echo 1 > ../runs/a; echo 2 > b", f"{self.away} --mount ../runs:rw")
        second = self.me.sbatch("echo 3 >> b", f"{self.away} -d afterok:{first}")
        self.assertEqual(self.me.output("cat ../runs/a b", f"-W {self.away} --mount ../runs -d afterok:{second}"),
                         "1\n2\n3")
        self.assertEqual(self.me.shell("cat ../runs/a b"), "1\n2\n3")

    def test_the_next_job_gets_the_lines_of_all_tasks(self):
        self.me.shell("echo head > table")
        tasks = self.me.sbatch("echo $SLURM_ARRAY_TASK_ID >> table", f"-a 1-3 {self.away}")
        self.assertEqual(self.me.output("echo 4 >> table; cat table", f"-W -d afterok:{tasks}"), "head\n1\n2\n3\n4")
        self.assertEqual(self.me.shell("cat table"), "head\n1\n2\n3\n4")

    def test_no_job_starts_from_results_in_conflict(self):
        tasks = self.me.sbatch("echo $SLURM_ARRAY_TASK_ID > best", f"-a 1-2 {self.away}")
        job = self.me.sbatch("cat best", f"-d afterok:{tasks}")
        self.assertIn("different versions of 'best'", self.me.run(f"hansa wait {job}; hansa job {job}").stdout)
        self.me.run(f"hansa fetch --merge {tasks}; echo 3 > best")
        self.assertEqual(self.me.output("cat best", f"-W -d afterok:{tasks}"), "3")

    def test_tasks_that_run_one_at_a_time_go_on_from_each_other(self):
        self.me.shell("echo 0 > step")
        self.me.sbatch("echo $(($(cat step) + 1)) > step", f"-W -a 1-3%1 {self.away}")
        self.assertEqual(self.me.shell("cat step"), "3")

    def test_a_requeued_job_goes_on_and_all_its_runs_are_merged(self):
        self.me.shell("echo head > table; touch state0")
        self.me.sbatch("n=${SLURM_RESTART_COUNT:-0}; echo $n >> table; touch ../runs/$n; mv state$n state$((n + 1))\n"
                       "[ $n = 2 ] || { scontrol requeue $SLURM_JOB_ID; sleep 60; }",
                       f"-W --requeue --mount ../runs:rw {self.away}")
        self.assertEqual(self.me.shell("echo $(cat table; ls ../runs) state*"), "head 0 1 2 0 1 2 state3")

    def test_a_job_with_a_writable_mount_keeps_its_last_checkpoint(self):
        job = self.me.shell(f"hansa submit --parsable {self.away} --requeue --checkpoint state --mount ~/runs:/runs:rw "
                            "--wrap 'echo run >> state/n; wc -l < state/n >> /runs/n; echo up; "
                            "[ $SLURM_RESTART_COUNT ] || sleep 60'")
        self.me.shell(f"until hansa logs {job} | grep up; do sleep .2; done; scontrol requeue {job}; "
                      f"hansa wait {job}; hansa fetch --merge {job}")
        self.assertEqual(self.me.shell("cat ~/runs/n"), "1\n2")

    def test_the_job_has_a_home_and_its_own_jobs_get_its_read_only_mounts(self):
        self.me.shell("echo 1 > ~/a")
        log = self.me.output("mkdir ~/.cache && hansa-sbatch -t 5 --wrap 'cat ~/a'", "-W --sites home --mount ~/a")
        self.assertIn("starts without this folder", log)
        self.assertEqual(self.me.shell(f"hansa logs -f {log.split()[-1]}"), "1")

    def test_the_user_is_told_that_a_named_file_stays_behind(self):
        self.assertIn("goes without files", self.me.run("touch ~/a; hansa-sbatch -H --wrap 'cat ~/a'").stderr)

    def test_a_home_folder_is_not_sent_and_the_user_is_told(self):
        self.assertIn("is a home folder", self.me.run("cd; hansa-sbatch -H --wrap true").stderr)


if __name__ == "__main__":
    unittest.main()
