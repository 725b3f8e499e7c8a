"""What a watched run must see, and what hansa prepare must leave out. Perl stands for a program that Hansa can't read."""
import shutil
import tomllib
import unittest
from pathlib import Path

import support  # noqa: F401
from leaving import Leaving
from person import needs_root

# Prints the file "../tables/a". It opens the file through io_uring, and like libuv falls back to open(), unless it has an argument.
RING_READER = r"""
#include <fcntl.h>
#include <linux/io_uring.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static int open_by_ring(int ring, const struct io_uring_params* p, const char* path) {
  char* queues = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, ring, IORING_OFF_SQ_RING);
  struct io_uring_sqe* entry = mmap(0, sizeof *entry, PROT_WRITE, MAP_SHARED, ring, IORING_OFF_SQES);
  *entry = (struct io_uring_sqe){.opcode = IORING_OP_OPENAT, .fd = AT_FDCWD, .addr = (unsigned long)path};
  *(unsigned*)(queues + p->sq_off.tail) = 1;
  syscall(SYS_io_uring_enter, ring, 1, 1, IORING_ENTER_GETEVENTS, 0, 0);
  return ((struct io_uring_cqe*)(queues + p->cq_off.cqes))->res;
}

int main(int count, char** words) {
  struct io_uring_params p = {0};
  char text[64];
  int ring = syscall(SYS_io_uring_setup, 1, &p);
  if (ring < 0 && count > 1) return 1;
  int size = read(ring < 0 ? open("../tables/a", O_RDONLY) : open_by_ring(ring, &p, "../tables/a"), text, sizeof text);
  return size <= 0 || write(1, text, size) != size;
}
"""


@needs_root
class LearnedNeeds(Leaving):
    def watch(self, words="job.sh"):
        return self.me.shell(f"hansa prepare --run --here --yes {words}")

    def temporary_folder(self):
        folder = self.me.shell("mktemp -d /tmp/RtmpXXXXXX")
        self.addCleanup(shutil.rmtree, folder)
        return folder

    def mounts(self):
        return sorted(tomllib.loads(self.me.shell("cat hansa.toml; true")).get("mounts", []))

    def test_a_watch_counts_for_the_interpreter_in_the_first_line(self):
        self.put("job.pl", "#!/usr/bin/perl\nprint $ENV{HANSA_SITE}")
        self.assertIn("the job can leave", self.watch("job.pl"))
        self.assertEqual(self.result("job.pl"), "away")

    def test_an_interpreter_that_only_a_chain_of_first_lines_names_goes_along(self):
        self.me.shell("mkdir -p ~/tool/bin; cp /usr/bin/perl ~/tool/bin/lang")
        self.put("inner", f"#! {self.me.home}/tool/bin/lang -x\n#!perl\nprint $ENV{{HANSA_SITE}}")
        self.put("outer", f"#!{self.me.folder}/inner")
        self.script("$(echo retuo/. | rev)")
        self.watch()
        self.assertEqual(self.mounts(), ["~/tool"])
        self.assertEqual(self.result(), "away")

    def test_a_watch_sees_the_files_of_a_program_that_prefers_io_uring(self):
        self.put("~/tables/a", "7")
        self.me.shell("cc -x c -o reader -", input=RING_READER)
        if self.me.run("./reader only").returncode != 0:
            self.skipTest("this machine allows no io_uring")
        self.assertIn("has no io_uring", self.me.run("hansa prepare --run --here -- ./reader only").stderr)
        self.script("./reader; echo $HANSA_SITE")
        self.watch()
        self.assertEqual(self.result(), "7\naway")

    def test_a_temporary_folder_in_a_variable_is_no_new_need_but_a_folder_of_data_is(self):
        self.script("perl -e 'print $ENV{HANSA_SITE}'")
        self.watch()
        session = self.temporary_folder()
        self.put(f"{session}/file1", "7")
        self.me.environment.update(R_SESSION_TMPDIR=session, WORK=self.temporary_folder(), SPILL="/var/tmp")
        self.assertEqual(self.result(), "away")
        self.me.environment["TABLES"] = session
        self.assertIn("is new since the watched run", self.why_it_stays())

    def test_the_advice_never_names_the_temporary_script_of_a_tool(self):
        self.put("~/data/a", "7")
        for script, body, advice in ((f"{self.temporary_folder()}/file1.job", "perl -e 1", "--run SCRIPT  # a script of your own"),
                                     ("tmpk3_9x.sh", "cat ~/data/a", "SCRIPT  # a script of your own"),
                                     ("logs/step.sh", "cat ~/data/a; python3 -m snakemake --mode remote", "$"),
                                     ("../mine.sh", "perl -e 1", "--run ../mine.sh")):
            self.put(script, f"#!/bin/sh\n{body}")
            self.assertRegex(self.why_it_stays(script), f"(?m)run: hansa prepare ?{advice}")

    def test_a_scratch_folder_that_the_job_can_make_at_a_host_is_not_proposed(self):
        session = self.temporary_folder()
        self.me.shell("mkdir ~/scratch; echo private > ~/scratch/other")
        self.script(f"set -e; for s in ~/scratch/$SLURM_JOB_ID $(echo {session[::-1]} | rev)/$$; do\n"
                    "mkdir -p $s; echo $HANSA_SITE > $s/a; cat $s/a; rm -r $s; done")
        self.assertIn("the job can leave", self.watch())
        self.assertEqual(self.mounts(), [])
        self.assertEqual(self.result(), "away\naway")

    def test_any_other_scratch_folder_keeps_the_job_at_home_until_the_user_names_it(self):
        self.me.shell("mkdir ../scratch ../queue; touch ../queue/old")
        self.script("set -e; rm -f ../queue/old; t=$(mktemp -p ../scratch); echo $HANSA_SITE > $t; cat $t; rm $t")
        self.assertIn("keeps only temporary files there", self.watch())
        self.assertEqual(self.mounts(), ["~/queue:rw"])
        self.assertIn("scratch", self.why_it_stays())
        self.assertEqual(self.result("--mount ../scratch:rw job.sh"), "away")

    def test_a_cache_that_goes_along_stays_writable_at_home(self):
        for path in (".cache/models/a", ".cache/matplotlib/fonts.json", "tables/a"):
            self.put(f"~/{path}", "7")
        self.put("read.pl", 'for (qw(.cache/models/a .cache/matplotlib/fonts.json tables/a)) { open F, $ENV{"HO" . "ME"} . "/$_" }')
        self.watch("-- perl read.pl")
        self.assertEqual(self.mounts(), ["~/.cache/models", "~/tables"])
        probe = "--wrap 'for f in ~/.cache/models ~/tables; do test -w $f; echo $?; done'"
        self.assertEqual(self.result(probe), "1\n1")
        self.home.hansa("resume")
        for options, refusals in (("", "0\n1"), ("--mount ~/.cache/models", "1\n1")):
            self.assertEqual(self.me.log(self.me.shell(f"sbatch --parsable --sites home {options} {probe}")), refusals)

    def test_a_folder_of_settings_that_its_program_wants_writable_stays_so(self):
        self.put("~/.config/plot/rc", "sharp")
        self.put("plot.py", 'import os\nfolder = os.environ["HO" + "ME"] + "".join(["/.con", "fig/plot"])\n'
                            'print(open(folder + "/rc").read() if os.access(folder, os.W_OK) else "default")')
        self.script("python3 plot.py")
        self.watch()
        self.assertEqual(self.mounts(), ["~/.config/plot/rc"])
        self.assertEqual(self.result(), "sharp")

    def install_pyenv(self, *versions):
        pyenv = shutil.which("pyenv") or self.skipTest("this machine has no pyenv")
        root = self.me.home / ".pyenv"
        for part in ("libexec", "pyenv.d"):
            shutil.copytree(Path(pyenv).resolve().parents[1] / part, root / part, symlinks=True)
        shutil.chown(root, self.me.account.pw_uid)
        self.me.environment["PATH"] = f"{root}/shims:{root}/bin:" + self.me.environment["PATH"]
        self.me.shell(f"cd {root}; mkdir bin; ln -s ../libexec/pyenv bin; for v in {' '.join(versions)}; do "
                      "mkdir -p versions/$v/bin; cp /usr/bin/python3 versions/$v/bin; done; pyenv rehash")
        self.put("which.py", "import os, sys\nversions, own = sys.executable.split('versions')\n"
                             "print(own.split('/')[1], len(os.listdir(versions + 'versions')), os.getenv('HANSA_SITE'))")

    def test_under_pyenv_only_the_chosen_python_goes_along(self):
        self.install_pyenv("3.9.2", "3.9.10", "3.12.1")
        self.script("python3 which.py")
        for choice, version in (("pyenv global 3.12.1", "3.12.1"), ("echo 3.9 > ~/.python-version", "3.9.10"),
                                ("pyenv local 3.9.2", "3.9.2")):
            self.me.shell(choice)
            self.assertEqual(self.result(), f"{version} 1 away")
        self.me.environment["PATH"] = self.me.environment["PATH"].split(":", 1)[1]
        self.script('set -e; eval "$(pyenv init - bash)"; python3 which.py; pyenv shell 3.12.1; python3 which.py')
        self.assertIn("the job can leave", self.watch())
        self.assertEqual(self.mounts(), [])
        self.assertEqual(self.result(), "3.9.2 2 away\n3.12.1 2 away")


if __name__ == "__main__":
    unittest.main()
