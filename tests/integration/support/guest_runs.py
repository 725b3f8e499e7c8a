"""What holds for a job with a folder at any kind of host."""

# As Lightning and submitit do: save the state, ask for a requeue, and then exit or wait for the end.
TRAINING = """epoch=$(cat state$SLURM_ARRAY_TASK_ID 2>/dev/null || echo 0)
echo "$epoch/${{SLURM_RESTART_COUNT:-0}}"; echo $((epoch + 1)) > state$SLURM_ARRAY_TASK_ID
[ "${{SLURM_RESTART_COUNT:-0}}" = 2 ] && exit 0
scontrol requeue $SLURM_JOB_ID; {then}"""


class GuestRuns:
    """For a TestCase with a Person `me`, and the option `away` that sends a job to the host."""

    def test_the_host_sees_nothing_of_the_home(self):
        self.me.shell("chmod 755 ~; touch ~/tool")
        self.assertRegex(self.me.output(f"test -e {self.me.home}/tool; echo $?", self.away),
                         f"^1$|were not sent: '{self.me.home}/tool'")  # the second at a host that lists misses

    def test_sockets_fit_into_the_temporary_folder_and_go_with_the_run(self):
        script = ("#!/usr/bin/python3\nimport os, socket\npath = os.environ['TMPDIR'] + '/' + 's' * 66\n"
                  "socket.socket(socket.AF_UNIX).bind(path)\nprint(path)\n")
        self.me.shell("cat > bind.py", input=script)
        for where in (self.away, "--travel never"):
            job = self.me.shell(f"hansa submit --parsable --wait {where} bind.py")
            self.me.shell(f'path=$(hansa logs {job}); test ! -e "$path" -a ! -L "${{path%/*/*}}"')

    def test_each_run_goes_on_from_the_files_of_the_last_and_its_log_grows(self):
        self.me.shell("echo before > log")
        self.me.sbatch(TRAINING.format(then="exec sleep 600"), f"-W {self.away} --open-mode=append -o log")
        self.assertEqual(self.me.shell("cat log state; ls").split(), ["before", "0/0", "1/1", "2/2", "3", "log", "state"])

    def test_a_link_to_a_log_in_the_cache_is_no_missing_result_but_one_to_a_model_is(self):
        for name, code in (("core.log", 0), ("model.bin", 74)):
            job = self.me.sbatch(f"mkdir -p wandb; ln -s ~/.cache/wandb/{name} wandb/{name}", self.away)
            self.assertEqual(self.me.run(f"hansa wait {job}").returncode, code, name)

    def test_links_that_cannot_leave_the_temporary_home_hold_up_no_later_job(self):
        job = self.me.sbatch("mkdir -p ~/.config/pulse; cd ~/.config/pulse; ln -s /tmp/pulse-1 runtime; ln -s runtime again; "
                             "ln -s ../pulse up; ln -s loop loop; ln -s ping pong; ln -s pong ping", self.away)
        self.me.shell(f"hansa wait {job}")
        self.assertEqual(self.me.output("echo next", f"{self.away} -d afterok:{job}"), "next")

    def test_files_of_the_temporary_home_lie_beside_the_log_without_caches(self):
        job = self.me.sbatch("cd; mkdir .cache models; touch .cache/x; echo 42 > models/7; ln -s 7 models/last; "
                             "echo x > .bashrc; mkfifo pipe", f"-W {self.away} -o logs/out")
        folder = f"logs/slurm-{job}.home"
        self.assertEqual(self.me.shell(f"ls -A {folder}; cat {folder}/models/last").split(), ["models", "42"])
        for told in (self.me.read("logs/out"), self.me.shell(f"hansa job {job}")):
            self.assertRegex(told, f"temporary home.*{folder}")
            self.assertIn(".bashrc", told, "a file that runs by itself is only named")
        self.assertEqual(self.me.shell(f"hansa fetch {job} ~/all > /dev/null; cat ~/all/.hansa/home/.bashrc"), "x")
