"""hansa prepare --run and the evidence that it leaves. Perl stands for a program that Hansa can't read."""
import re
import shutil
import tomllib
import unittest
from pathlib import Path

import support  # noqa: F401
from leaving import Leaving
from person import needs_root
from sites import wait_until

PYTHON_CLIENT = Path(__file__).resolve().parents[3] / "src/python"
# Prints the files that a scene names, and carries on without those that are missing.
RENDER = r"""for (split /\0/, `cat scene`) {
  s/HOME/$ENV{"HO" . "ME"}/; s/N/$ENV{SLURM_ARRAY_TASK_ID}/ if /clipN/;
  if (!open(F, $_)) { print "magenta\n" } elsif (/^>/) { print F "result" } else { print <F> }
}
print "$ENV{HANSA_SITE}\n";"""


@needs_root
class WatchedRuns(Leaving):
    @classmethod
    def configure(cls):
        """The host's /usr lacks the programs ptx and pinky, and the Perl module Term::Cap."""
        gone = Path(cls.sites.folder, "gone")
        module = next(Path("/usr/share/perl").glob("*/Term/Cap.pm")).resolve().relative_to("/usr")
        hide = f"for f in bin/ptx bin/pinky {module}; do mkdir -p {gone}/${{f%/*}}; mknod {gone}/$f c 0 0; done"
        cls.sites.away.inside = ["sh", "-ec", f'{hide}; mount -nt overlay none -o lowerdir={gone}:/usr /usr; exec "$@"', "sh"]
        cls.sites.away.set("", "labels = ['program:pinky']")

    def scene(self, *paths):
        self.put("render.pl", RENDER)
        self.me.shell("cat > scene", input="\0".join(paths) + "\0")
        self.script("perl render.pl")

    def watch(self, words="job.sh"):
        return self.me.shell(f"hansa prepare --run --here --yes {words}")

    def mounts(self):
        return sorted(tomllib.loads(self.me.read("hansa.toml"))["mounts"])

    def test_a_job_stays_until_its_advice_is_followed_and_then_has_textures_and_settings(self):
        self.put("~/'纹理 a'/sky", "green")
        self.put("~/.renderrc", "sharp")
        self.scene("../纹理 a/sky", "HOME/.renderrc")
        self.assertNotIn("can leave", self.me.shell("hansa prepare --yes job.sh"))
        self.home.hansa("resume")
        self.assertIn("really run", self.follow_advice())
        self.home.hansa("drain")
        self.assertEqual(self.mounts(), ["~/.renderrc", "~/纹理 a"])
        self.assertEqual(list(self.me.folder.glob(".hansa*")), [])
        self.assertEqual(self.result("--wrap 'echo edited; perl render.pl'"), "edited\ngreen\nsharp\naway")
        self.me.shell("rm hansa.toml")
        self.assertIn("was seen to read", self.why_it_stays())

    def test_the_advice_repeats_exported_variables_but_no_secret(self):
        self.scene()
        self.assertIn("--run --export=ALL,SHOT=7 job.sh", self.why_it_stays("--export=ALL,SHOT=7 job.sh"))
        self.assertNotIn("hf_7", self.why_it_stays("--export=ALL,HF_TOKEN=hf_7 job.sh"))

    def test_a_watched_run_is_no_consent_and_agreeing_needs_no_second_run(self):
        self.put("~/textures/sky", "green")
        self.scene("../textures/sky", ">>runs")
        self.me.shell("hansa prepare --run --here job.sh")
        self.follow_advice()
        self.assertEqual(self.me.read("runs"), "result")
        self.assertEqual(self.result(), "green\naway")

    def test_only_results_are_writable_and_keys_keep_the_job_at_home(self):
        self.me.shell("mkdir -p ~/{frames,lib,.config/r,.ssh}; touch ~/{lib/a,.config/r/rc,.ssh/id_rsa}")
        self.scene(">../frames/1", "../lib/a", ">../lib/index", "HOME/.config/r/rc", ">HOME/.config/r/recent", "HOME/.ssh/id_rsa")
        self.assertIn("holds keys", self.watch())
        self.assertEqual(self.mounts(), ["~/.config/r/rc", "~/frames:rw", "~/lib"])
        self.assertIn("id_rsa", self.why_it_stays())

    def test_a_result_beside_shared_code_is_writable_alone(self):
        self.put("~/study/common.py", "1")
        self.me.shell("mkdir ~/study/one")
        self.me.folder = self.me.home / "study/one"
        self.scene("../common.py", ">../table")
        self.watch()
        self.assertEqual(self.mounts(), ["../common.py", "../table:rw"])

    def test_what_the_shell_itself_writes_still_works_afterwards(self):
        self.put("~/study/common.sh", "echo E=1")
        self.me.shell("mkdir ~/study/one")
        self.me.folder = self.me.home / "study/one"
        self.script("set -e; . ../common.sh; grep E= slurm-$SLURM_JOB_ID.out > ../table\n"
                    "mkdir -p ~/.cache/tool; date > ~/.cache/tool/last; echo $HANSA_SITE")
        self.watch()
        self.assertEqual(self.mounts(), ["../common.sh", "../table:rw"])
        self.assertEqual(self.result(), "E=1\naway")

    def test_settings_with_a_password_are_not_proposed_whatever_their_names(self):
        secret = {"a.conf": "url = https://ana:word@example.org/", "b.xml": "<password>word</password>",
                  "c": "-----BEGIN RSA PRIVATE KEY-----", "d.json": '{"a": 1, "token": "word"}'}
        for name, text in {**secret, "model.json": '{"eos_token": "end", "password": 9205}'}.items():
            self.put(f"~/conf/{name}", text)
        self.scene(*(f"../conf/{name}" for name in [*secret, "model.json"]))
        self.assertEqual(self.watch().count("holds keys"), len(secret))
        self.assertEqual(self.mounts(), ["~/conf/model.json"])

    def test_mounts_are_found_by_the_users_name_and_without_exported_variables(self):
        scratch = self.me.home.parent / self.me.environment["USER"]
        scratch.mkdir()
        (scratch / "a").write_text("7")
        self.assertEqual(self.result(f"--mount {scratch} --wrap 'cat {scratch.parent}/$USER/a'"), "7")
        self.put("~/.renderrc", "sharp")
        self.assertEqual(self.result("--export NONE --mount ~/.renderrc --wrap 'cat ~/.renderrc'"), "sharp")

    def test_a_program_counts_also_in_a_list_or_behind_a_function(self):
        self.put("a.py", 'import subprocess\nwords = ["perl"]\nsubprocess.run(words)')
        self.put("~/wrap", "#!/bin/sh\nexec perl")
        for line in ('words=(perl a.pl); "${words[@]}"', 'start() { "$@"; }; start perl', "python3 a.py", "$(which perl)", "../wrap"):
            self.script(line)
            self.assertIn("hansa prepare --run --array 1-3 job.sh", self.why_it_stays("-a 1-3 job.sh"), line)

    def test_a_program_counts_also_if_its_command_is_read_from_a_file_or_put_together(self):
        self.put("commands", "A=1 perl a.pl\nperl b.pl")
        self.put("lines.py", 'import os\nos.system(open("commands").readlines()[1])')
        self.put("helper.py", 'import subprocess\ndef sh(line):\n    subprocess.run(line, shell=True)\nsh("perl a.pl")')
        self.put("named.py", 'from subprocess import call\nprogram = "perl"\ncall(f"{program} a.pl", shell=True)')
        self.put("~/wrap", '#!/bin/sh\nexec "$RENDERER" "$@"')
        for line in ('eval "$(sed -n 1p commands)"', "head -1 commands | bash", "while read c; do $c; done < commands",
                     "c=$(awk NR==1 commands); srun $c", "python3 lines.py", "python3 helper.py", "python3 named.py",
                     """ls | awk '{print "perl " $1}' | sh""", """awk 'BEGIN{system("perl a.pl")}'""", "flock lock -c 'perl a.pl'"):
            self.script(line)
            self.assertIn("calls perl", self.why_it_stays(), line)
        self.assertIn("calls wrap", self.why_it_stays("--wrap ../wrap"))
        self.assertEqual(self.result("--wrap 'wc -l < commands; echo $HANSA_SITE'"), "2\naway")

    def test_a_whole_run_shows_that_a_guessed_program_is_not_called(self):
        self.put("commands", "echo $HANSA_SITE\nperl b.pl")
        self.script("head -1 commands | bash")
        self.assertIn("calls perl", self.watch("--array 1-2 job.sh"))
        self.watch()
        self.assertEqual(self.result(), "away")

    def test_a_rename_from_one_mount_to_another_is_warned_of(self):
        self.me.shell("mkdir ~/stage ~/frames")
        self.script("echo 1 > ../stage/a; mv ../stage/a ../frames/a")
        self.assertNotIn("renamed", self.watch())
        self.script("""echo 1 > ../stage/a; perl -e 'rename "../stage/a", "../frames/a"'""")
        self.assertIn("warning: the run renamed", self.watch())

    def test_a_setting_that_is_made_after_the_watch_asks_for_another(self):
        self.scene("HOME/.renderrc")
        self.watch()
        self.assertEqual(self.result(), "magenta\naway")
        self.put("~/.renderrc", "sharp")
        self.assertIn(".renderrc' is new since the watched run", self.why_it_stays())
        self.watch()
        self.assertEqual(self.result(), "sharp\naway")
        self.assertIn("hansa.toml", self.me.run("rm ~/.renderrc; sbatch job.sh").stderr)

    def test_a_new_variable_or_an_edited_setting_that_names_an_outside_file_keeps_the_job_at_home(self):
        self.put("~/.renderrc", "sharp")
        self.put("~/looks/warm", "1")
        self.scene("HOME/.renderrc")
        self.watch()
        self.assertIn("looks/warm' is new", self.why_it_stays("--export=ALL,LOOK=$HOME/looks/warm job.sh"))
        self.put("~/.renderrc", "soft")
        self.assertEqual(self.result(), "soft\naway")
        self.put("~/.renderrc", 'include("~/looks/warm")')
        self.follow_advice()
        self.assertEqual(self.mounts(), ["~/.renderrc", "~/looks/warm"])

    def test_a_key_that_is_added_to_an_agreed_setting_stays_until_the_setting_is_named(self):
        self.put("~/.renderrc", "sharp")
        self.scene("HOME/.renderrc")
        self.watch()
        self.put("~/.renderrc", "OPENAI_API_KEY=sk-example")
        self.why_it_stays("--wrap true")
        self.assertIn("now holds keys", self.watch())
        self.why_it_stays()
        self.me.shell("hansa prepare --yes --mount ~/.renderrc job.sh")
        self.assertIn("away", self.result())

    def test_a_watch_with_other_arguments_forgets_nothing_of_the_first(self):
        self.put("~/textures/sky", "green")
        self.scene("../textures/sky")
        self.script('perl "$@"')
        self.me.shell("hansa prepare --run --here job.sh render.pl")
        self.watch("job.sh -e 1")
        self.assertIn("was seen to read", self.why_it_stays("job.sh render.pl"))

    def test_a_listing_of_the_home_folder_is_warned_of(self):
        self.script("perl -e 'print glob(q(.) x 2 . q(/part*))'")
        self.assertIn(f"the run listed '{self.me.home}'", self.watch())

    def test_a_compiled_program_of_the_folder_leaves_with_a_warning_until_it_is_watched(self):
        self.me.shell("cp /usr/bin/perl solver")
        self.scene()
        self.script("./solver render.pl")
        self.assertIn("warning: the job calls solver", self.me.run("hansa-sbatch -W -o log job.sh").stderr)
        self.assertEqual(self.me.read("log"), "away")
        self.watch()
        self.assertNotIn("warning", self.me.run("hansa-sbatch -H --wrap './solver -e 1'").stderr)

    def test_a_scene_that_has_changed_or_was_never_watched_leaves_with_a_warning(self):
        def warning(words="job.sh"):
            return self.me.run(f"hansa-sbatch -H {words}").stderr
        self.scene()
        self.me.shell("cp scene a.blend; cp scene b.blend")
        self.script("perl render.pl a.blend; cat a.blend > out.blend")
        self.watch()
        self.script("perl render.pl a.blend; cat a.blend > out.blend  # edited")
        self.assertNotIn("warning", warning())
        self.assertIn("b.blend', which is new or has changed", warning("--wrap 'perl render.pl b.blend'"))
        self.me.shell("echo ../late >> a.blend")
        self.assertIn("a.blend', which is new or has changed", warning())
        self.assertIn("a.blend', which is new or has changed", self.me.shell("hansa prepare job.sh"))
        self.me.shell("hansa prepare --vouch job.sh")
        self.assertNotIn("warning", warning())

    def test_a_step_of_snakemake_stays_until_the_programs_of_its_rules_have_evidence(self):
        self.put("Snakefile", 'import os\ninclude: "rules/a.smk"')
        self.put("rules/a.smk", 'rule a:\n  shell: "sort a | perl a.pl > {output}"')
        step = "--wrap 'python3 -m snakemake --snakefile Snakefile --mode remote 2> /dev/null; echo $HANSA_SITE'"
        self.me.shell("hansa prepare")
        self.assertIn("calls perl", self.why_it_stays(step))
        self.me.shell("hansa prepare --vouch -- snakemake")
        self.assertEqual(self.result(step), "away")

    def test_the_script_of_a_rule_counts_with_its_interpreter_and_its_files(self):
        self.put("~/table", "1")
        self.put("scripts/fit.py", 'import os\nopen(os.path.expanduser("~/table"))')
        self.put("scripts/fit.R", "1")
        self.me.shell("mkdir ~/r; cp /usr/bin/perl ~/r/Rscript; hansa prepare")
        step = "--wrap 'PATH=$PATH:~/r; python3 -m snakemake --snakefile Snakefile --mode remote'"
        for script, cause in (("fit.py", "table"), ("fit.R", "calls Rscript")):
            self.put("Snakefile", f'rule a:\n  output: "a"\n  script:\n    "scripts/{script}"')
            self.assertRegex(self.why_it_stays(step), f"(?s)WORKFLOW_COMMAND.*{cause}")

    def test_a_step_leaves_with_the_folder_that_its_watched_script_found_above_its_own(self):
        self.put("~/refs/a", "7")
        self.put("fit.py", 'import os\nprint(open(os.path.join(os.path.dirname(os.getcwd()), "re" + "fs/a")).read())')
        self.put("Snakefile", 'rule a:\n  script: "fit.py"')
        self.watch("-- python3 fit.py")
        step = "--wrap 'python3 -m snakemake --snakefile Snakefile --mode remote 2> /dev/null; echo $HANSA_SITE'"
        self.assertEqual(self.result(step), "away")

    def test_one_task_brings_the_clips_of_all_but_not_the_storage_around_them(self):
        self.me.shell("mkdir -p ~/group/clips; cd ~/group; echo 0 > table; truncate -s 5G others; "
                      "for n in {1..100}; do echo $n > clips/clip$n; done")
        self.scene("../group/clips/clipN", "../group/table")
        self.assertIn("first of 100 tasks", self.watch("--array 1-100 job.sh"))
        self.assertEqual(self.mounts(), ["~/group/clips", "~/group/table"])
        self.me.shell("sbatch -W -o log --array 77 job.sh")
        self.assertEqual(self.me.read("log"), "77\n0\naway")

    def test_sixty_links_into_one_cache_are_one_mount(self):
        self.me.shell("mkdir data; for n in {1..60}; do mkdir -p ~/store/$n; echo $n > ~/store/$n/b; ln -s ~/store/$n/b data/$n; done")
        self.script("cat data/* | wc -l; echo $HANSA_SITE")
        self.follow_advice()
        self.assertEqual(self.mounts(), ["~/store"])
        self.assertEqual(self.result(), "60\naway")

    def test_a_run_that_failed_or_never_reached_a_program_is_no_evidence_for_it(self):
        self.script("perl -e 'exit 3'")
        self.assertIn("exit code 3", self.me.run("hansa prepare --run --here job.sh").stderr)
        self.script("sleep 600; perl -e 'print $ENV{HANSA_SITE}'")
        self.home.hansa("resume")
        for where in ("--here", ""):
            self.assertRegex(self.me.shell(f"hansa prepare --run {where} --for 2s job.sh"), "(?s)time ran out.*stays at home: it calls perl")

    def test_vouching_lets_a_program_leave_until_it_is_forgotten(self):
        self.scene()
        self.me.shell("hansa prepare --vouch job.sh")
        self.assertNotIn("stays at home", self.me.shell("hansa why $(sbatch --parsable -H job.sh)"))
        self.me.shell("hansa prepare --forget")
        self.why_it_stays()
        self.assertIn("calls perl", self.me.run("hansa-sbatch -H --sites away job.sh").stderr)

    def test_a_host_declines_a_program_that_it_neither_has_nor_declares(self):
        self.script("srun $(echo xtp | rev) --version; pinky --version")
        self.watch()
        job = self.me.shell("sbatch --parsable job.sh")
        self.addCleanup(self.me.shell, f"scancel {job}")
        wait_until(lambda: "lacks the program ptx: bring it along in an image" in self.me.shell(f"hansa why {job}"), "away declines")

    def test_a_program_is_optional_only_if_the_script_tests_for_it(self):
        self.script("which ptx && ptx --version; echo $HANSA_SITE")
        self.me.shell("hansa prepare --vouch job.sh")
        self.assertEqual(self.result(), "away")
        job = self.me.shell("sbatch --parsable --wrap 'which ptx; ptx --version'")
        self.addCleanup(self.me.shell, f"scancel {job}")
        wait_until(lambda: "lacks the program ptx" in self.me.shell(f"hansa why {job}"), "away declines")

    def test_a_host_declines_a_job_whose_watched_run_read_a_system_file_that_it_lacks(self):
        self.script("perl -e 'require Term::ANSIColor; eval { require Term::Cap }'")
        self.watch()
        job = self.me.shell("sbatch --parsable job.sh")
        self.addCleanup(self.me.shell, f"scancel {job}")
        wait_until(lambda: re.search("lacks the file /usr/.*/Term/Cap.pm", self.me.shell(f"hansa why {job}")), "away declines")

    def test_a_script_reads_and_moves_its_own_logs(self):
        self.script("echo E$1; grep E $2 > energy")
        for number, (options, log, energy) in enumerate([("", "log", "E0"), ("", "log", "E1"), ("--open-mode append", "log", "E1\nE2"),
                                                         ("--mount ../logs:rw", "../logs/new/a", "E3")]):
            self.me.shell(f"sbatch -W {options} -o {log} job.sh {number} {log}")
            self.assertEqual([self.me.read("energy"), self.me.read(log)], [energy, energy])
        self.assertEqual(sorted(path.name for path in self.me.folder.iterdir()), ["energy", "job.sh", "log"])
        self.me.shell("sbatch -W -e %j.err --wrap 'echo before >&2; mv $SLURM_JOB_ID.err kept; echo after >&2'")
        self.assertEqual(self.me.read("kept"), "before\nafter")
        self.assertEqual(self.me.shell("sbatch -QW -o packed --wrap 'echo 1; gzip packed' && zcat packed.gz"), "1")

    def test_steps_of_a_prepared_workflow_leave_and_tools_that_call_back_stay(self):
        self.assertEqual(self.result("--wrap 'touch jupyter_export.csv; echo $HANSA_SITE'"), "away")
        step = "--wrap 'true python3 -m snakemake --executor slurm-jobstep --mode remote; echo $HANSA_SITE'"
        self.assertIn("hansa prepare", self.why_it_stays(step))
        self.me.shell("hansa prepare")
        self.assertEqual(self.result(step), "away")
        self.assertIn("BeginTime", self.me.shell("hansa job $(sbatch --parsable --wrap 'true -m submitit.core._submit')"))
        for tool in ("snakemake --executor slurm", "dask worker", "jupyter lab"):
            self.assertRegex(self.why_it_stays(f"--wrap '{tool}'"), f"(?i)uses {tool.split()[0]}")

    def test_python_warns_of_an_outside_path_and_takes_it_along_through_the_command(self):
        shutil.copytree(PYTHON_CLIENT / "hansa", self.me.home / "hansa")
        self.put("~/data/a", "7")
        self.put("~/go.py", "import hansa, sys\n"
                            "job = hansa.Site().submit('cat ../data/a; echo $A', folder='.', env={'A': 'a,b'}, **eval(sys.argv[1]))\n"
                            "print(job.wait().host, *job.log().split())")
        self.assertIn("names '../data/a'", self.me.run("python3 ~/go.py {}").stderr)
        self.assertIn("install the command", self.me.run("PATH=/nowhere /usr/bin/python3 ~/go.py {}").stderr)
        self.me.shell("hansa prepare --yes --mount ../data")
        self.assertEqual(self.me.shell("python3 ~/go.py 'dict(in_place=True)'"), "away 7 a,b")


@needs_root
class HostWithoutList(Leaving):
    @classmethod
    def configure(cls):
        cls.sites.away.drop_keys("sandbox_guests")

    def test_it_gets_a_job_with_an_installed_program_only_by_name(self):
        self.script("perl -e 'print $ENV{HANSA_SITE}'")
        job = self.me.shell("sbatch --parsable --travel always job.sh")
        wait_until(lambda: "does not say which programs" in self.me.shell(f"hansa why {job}"), "the host is passed over")
        self.assertEqual(self.result("--sites away job.sh"), "away")


if __name__ == "__main__":
    unittest.main()
