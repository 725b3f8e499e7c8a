"""hansa prepare, hansa.toml and consent, with a host that sees none of the user's files."""
import os
import pty
import re
import unittest
from pathlib import Path

import support  # noqa: F401
from images import Image, needs_image_tools, squash
from leaving import Leaving
from person import needs_root

HUB = """import os
top = os.environ.get("HF_HOME") or os.environ.get("XDG_CACHE_HOME", os.path.expanduser("~/.cache")) + "/huggingface"
print(open(top + "/hub/snapshots/w").read().strip(), os.path.exists(top + "/token"), os.environ["HANSA_SITE"])
"""


@needs_root
class Projects(Leaving):
    @classmethod
    def configure(cls):
        cls.home.set("limits", 'folder_bytes_max = "2MiB"')
        cls.shared = Path(cls.sites.folder, "shared")
        cls.shared.mkdir()
        for site in (cls.home, cls.sites.away):
            site.set("", f"labels = ['path:{cls.shared}']")

    def test_an_unchanged_script_leaves_and_resumes_after_the_advice_of_why(self):
        self.put("~/'my data'/in", "7")
        self.put("~/unrelated/in", "private")
        self.put("train.py", "import sys\nfrom pathlib import Path\n"
                             "text = (Path.home() / 'my data' / 'in').read_text()\n"
                             "open(sys.argv[2] + '/last', 'a').write(text)")
        self.script("python3 train.py --save-dir ../kept; echo $HANSA_SITE")
        self.assertRegex(self.me.shell("hansa prepare job.sh"), r"(?s)my data/in +2 B +1 +read-only.*--yes")
        self.assertFalse((self.me.folder / "hansa.toml").exists())
        self.assertNotIn("unrelated", self.follow_advice())
        self.assertEqual([self.result(), self.result()], ["away", "away"])
        self.assertEqual(self.me.read("../kept/last"), "7\n7")

    def test_scripts_in_a_mount_and_links_are_followed(self):
        self.put("~/tools/bin/solve", "#!/bin/sh\ncat ~/tables/a linked/b")
        self.me.shell("mkdir ~/{tables,far}; echo 1 > ~/tables/a; echo 2 > ~/far/b; ln -s ~/far linked")
        self.me.environment["PATH"] += f":{self.me.home}/tools/bin"
        self.follow_advice("--wrap 'solve; echo $HANSA_SITE'")
        self.assertEqual(self.result("--wrap 'solve; echo $HANSA_SITE'"), "1\n2\naway")

    def test_a_cloned_file_or_directive_is_no_consent(self):
        self.me.shell("mkdir ~/{a,b}; echo 1 > ~/a/in; echo 2 > ~/b/in; ln -s a ~/data")
        self.put("hansa.toml", 'mounts = ["~/data"]\ntravel = "always"')
        self.script("#HANSA --mount ~/b/in\ncat ~/data/in ~/b/in")
        self.assertIn("consent", self.me.run("sbatch --sites away job.sh").stderr)
        self.assertEqual(self.result("--mount ~/data --mount ~/b job.sh"), "1\n2")
        self.follow_advice()
        self.assertEqual(self.result(), "1\n2")
        self.assertIn("consent", self.me.run("cp -a . ../clone; cd ../clone; sed -i s,b/in,b, job.sh; sbatch --sites away job.sh").stderr)
        for change in ("sed -i s/data/data:rw/ hansa.toml", "ln -sfn b ~/data", "hansa prepare --forget"):
            self.me.shell(change)
            self.follow_advice()

    def test_a_person_at_a_terminal_is_asked(self):
        self.put("~/data/in", "1")
        for answer, is_written in ((b"\n", False), (b"y\n", True)):
            keyboard, terminal = pty.openpty()
            self.addCleanup(os.close, keyboard)
            self.addCleanup(os.close, terminal)
            os.write(keyboard, answer)
            self.assertIn("[y/N]", self.me.shell("hansa prepare --wrap 'ls ~/data'", input=None, stdin=terminal))
            self.assertEqual((self.me.folder / "hansa.toml").exists(), is_written)

    def test_the_file_holds_below_its_folder_however_it_was_saved_and_keeps_its_comments(self):
        self.me.shell("mkdir ~/{数据,more} sub; echo 1 > ~/数据/in; echo 2 > ~/more/in; touch hansa.toml")
        file, self.me.folder = self.me.folder / "hansa.toml", self.me.folder / "sub"
        self.script("cat ~/数据/in ~/more/in")
        for encoding, line_end in (("utf-8-sig", "\r\n"), ("utf-16", "\r\n"), ("utf-8", "\r")):
            file.write_bytes(line_end.join(["# [mine]", "mounts = ['../数据']", "setup = 'echo 0'"]).encode(encoding))
            self.me.shell("hansa prepare --yes job.sh")
            self.assertRegex(file.read_text(encoding="utf-8"), r"^# \[mine\]\nmounts = \[\n  \"~/more/in\",\n  '../数据'")
        self.assertEqual(self.result(), "0\n1\n2")

    def test_a_wrong_file_is_refused_by_its_line_and_another_users_is_ignored(self):
        for text, cause in (("\nmount = []", ":2: unknown key 'mount'"), ("mounts = 'a'", "list of texts"),
                            ("travel = 'maybe'", ":1: "), ("[=", "not TOML"), ("a." * 30000 + "a = 1", "too deeply")):
            self.put("hansa.toml", text)
            self.assertIn(cause, self.me.run("sbatch --wrap true").stderr)
        os.chown(self.me.folder / "hansa.toml", 0, 0)
        self.assertIn("another user owns it", self.me.shell("hansa-sbatch -H --wrap true 2>&1"))

    @needs_image_tools
    def test_the_projects_image_and_travel_hold_unless_an_option_says_otherwise(self):
        Image({"opt/in": "7\n"}).archive(self.me.home / "image.tar")
        self.put("hansa.toml", 'image = "oci-archive:../image.tar"\ntravel = "never"')
        self.follow_advice("--travel auto --wrap 'cat /opt/in'")
        self.assertIn("asked to stay", self.why_it_stays("--wrap true"))
        self.assertEqual(self.result("--travel auto --wrap 'cat /opt/in'"), "7")

    def test_a_librarys_cache_keeps_the_job_until_it_goes_along_without_its_token(self):
        self.me.shell("python3 -m venv --without-pip ~/venv")
        self.put("$(echo ~/venv/lib/*/site-packages)/transformers.py", HUB)
        self.script("~/venv/bin/python -c 'import transformers'")
        for variable, value, top in (("UNUSED", "", ".cache/huggingface"), ("XDG_CACHE_HOME", "c", "c/huggingface"),
                                     ("HF_HOME", "models", "models")):
            self.me.environment[variable] = f"{self.me.home}/{value}"
            self.me.shell(f"mkdir -p ~/{top}/hub/snapshots; cd ~/{top}; echo {top} | tee token hub/blob;"
                          "ln -s ../blob hub/snapshots/w")
            self.follow_advice()
            self.assertRegex(self.result(), f"^{top} False away(\nhansa: warning: .*/token'.*)?$")

    def test_keys_and_a_whole_home_are_never_proposed(self):
        self.put("~/.ssh/id_rsa", "key")
        self.put("~/.bashrc", "export HF_TOKEN=1")
        self.script("source ~/.bashrc; cat ~/.ssh/id_rsa; ls ~")
        self.assertNotIn("hansa prepare", self.why_it_stays())
        self.assertEqual(self.me.shell("hansa prepare --yes job.sh").count("still stays at home"), 3)
        self.assertFalse((self.me.folder / "hansa.toml").exists())

    def test_the_advice_for_a_large_folder_a_home_folder_and_a_secret_frees_the_job(self):
        self.script("echo $HANSA_SITE $HF_TOKEN")
        self.me.shell("truncate -s 3M big")
        self.assertRegex(self.why_it_stays(), r"does not need in \.hansaignore.*'big'")
        self.assertIn("too large", self.me.shell("hansa prepare job.sh"))
        self.put(".hansaignore", "big")
        self.assertIn("a folder that holds only", self.me.shell("cd; hansa why $(sbatch --parsable -H project/job.sh)"))
        self.assertEqual(self.result(), "away")
        self.me.environment["HF_TOKEN"] = "7"
        option, = re.findall(r"To let both travel, add (--export=\S+)", self.why_it_stays())
        self.assertIn(option, self.me.shell("hansa prepare job.sh"))
        self.assertEqual(self.result(f"{option} job.sh"), "away 7")

    def test_the_advice_for_a_link_that_leaves_its_mount_frees_the_job(self):
        self.me.shell("mkdir ~/{a,b}; echo 1 > ~/b/in; ln -s ../b/in ~/a")
        words = "--mount ~/a --wrap 'cat ~/a/in'"
        target, = re.findall("mount ('[^']*') too", self.why_it_stays(words))
        self.assertEqual(self.result(f"--mount {target} {words}"), "1")

    def test_a_job_that_a_guest_submits_has_the_setup_of_a_file_above_the_folder(self):
        self.put("hansa.toml", "setup = 'echo prepared'")
        self.me.shell("mkdir sub")
        self.me.folder /= "sub"
        self.script("sbatch --parsable --wrap 'echo $HANSA_SITE' > next")
        self.result()
        self.assertEqual(self.me.log(self.me.read("next")), "prepared\naway")

    def test_a_folder_that_the_script_removes_or_makes_is_mounted_by_the_one_above(self):
        self.me.shell("mkdir -p ../runs/a ../plots; touch ../runs/a/old")
        self.script("set -e; rm -rf ../runs/a; mkdir -p ../runs/a; mkdir ../plots/b\n"
                    "echo $HANSA_SITE | tee ../runs/a/new ../plots/b/new")
        self.follow_advice()
        self.assertEqual(self.result(), "away")
        self.assertEqual(self.me.shell("cd ..; echo runs/a/* plots/b/*"), "runs/a/new plots/b/new")

    @needs_image_tools
    def test_an_image_file_that_a_script_names_needs_consent(self):
        squash(self.me.home / "a.sqsh", {"word": "7\n"})
        for body in ("srun --container-image=$HOME/a.sqsh cat /word", "#HANSA --variant cpu:image=../a.sqsh\ncat /word",
                     "#SBATCH --container-image=~/a.sqsh\ncat /word"):
            self.put("job.sh", f"#!/bin/sh\n{body}")
            self.assertIn("a.sqsh', which needs your consent", self.why_it_stays("--travel always job.sh"))
            self.assertIn("not agreed", self.me.run("sbatch --sites away job.sh").stderr)
        self.assertEqual(self.result("--container-image '~/a.sqsh' job.sh"), "7")
        self.follow_advice()
        self.assertEqual(self.result(), "7")
        archive = Image({"opt/in": "8\n"}).archive(self.me.home / "image.tar")
        self.put("job.sh", f"#!/bin/sh\n#SBATCH --container-image={archive}\ncat /opt/in")
        self.assertIn("not agreed", self.me.run("sbatch --sites away job.sh").stderr)
        self.follow_advice()
        self.assertEqual(self.result(), "8")

    @needs_image_tools
    def test_a_sqsh_file_goes_unasked_to_a_site_that_shares_its_path(self):
        image = squash(self.shared / "b.sqsh", {"word": "9\n"})
        self.assertEqual(self.result(f"--wrap 'srun --container-image={image} cat /word'"), "9")

    def test_files_that_are_rewritten_or_new_are_mounted_by_their_folders(self):
        self.me.shell("mkdir ../{a,b,c}; echo 1 | tee ../{a,b,c}/in")
        self.script("set -e; gzip ../a/in; sed -i s/1/2/ ../b/in; gzip -c ../c/in > copy.gz; sed s/1/3/ ../c/in > ../out/log\n"
                    "sort -o ../d/log ../c/in; echo $HANSA_SITE")
        self.assertRegex(self.follow_advice(), r"/c/in +2 B +1 +read-only")
        self.assertEqual(self.result(), "away")
        self.assertEqual(self.me.shell("cd ..; ls a; cat b/in out/log d/log").split(), ["in.gz", "2", "3", "1"])


if __name__ == "__main__":
    unittest.main()
