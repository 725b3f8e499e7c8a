"""Runs share a large folder at their host, and their results are the same as with a copy of their own.

Each host gives a guest its folder in another way:

    overlay  an overlay on the guest's disk
    refused  its cache lies on a file system that the kernel refuses for the overlay, so the wrapper copies the layer
    nodisk   guests have no disks, so the daemon copies the layer for each task
    older    its wrapper knows no layers, so a single job is laid out from its chunks, as a small folder is everywhere
"""
import os
import re
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
import own_machine
from person import Person
from sites import PROGRAMS, Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=4,memory_gb=4"
HOSTS = ("overlay", "refused", "nodisk", "older")
BIG_BYTES = 8 << 20
FILL = f"""
yes weights | head -c {BIG_BYTES} > weights
for d in kept moved moved/inner left left/up one two back gone remade tofile closed state start; do
  mkdir $d; for f in a b c; do echo $d/$f > $d/$f; done
done
mkdir empty
for f in edited replaced renamed removed touched same chmod linked swap1 swap2 both todir log; do echo $f > $f; done
for f in twin pair lone; do echo $f > $f; ln $f kept/$f; done
ln -s kept/a link; ln -s kept relinked; chmod 750 start; chmod 555 closed
find . -exec touch -h -d 2020-02-02 {{}} +
"""
STORY = """
echo more >> edited; echo new > draft; mv draft replaced; mv renamed kept/renamed; rm removed
touch -d 2021-01-01 touched; : >> same; chmod 700 chmod kept; ln linked one/linked; echo job > both
mv swap1 swap; mv swap2 swap1; mv swap swap2
rename() { /usr/bin/python3 -ISc 'import os, sys; os.rename(*sys.argv[1:])' "$@"; }  # mv would copy if this fails
rename moved arrived; rename arrived/inner arrived/within; echo more >> arrived/a; rm arrived/within/b
mkdir new; rename left/up new/down; rename one three; rename two one; rename three two
rename back forth; rename forth back
rm -r gone remade tofile todir; rmdir empty; mkdir remade todir; echo again > remade/a; echo file > tofile
echo more >> twin; rm pair; mv lone kept/alone; ln -sfn back relinked
"""
LIST = r"""
find . ! -type d ! -name '*log*' -printf '%p %y %m %n %s %l\n' -o -type d -printf '%p %m\n' | sort
grep -r . . --exclude=weights --exclude='*log*' | sort
"""
COUNT_ROWS = """
import sqlite3
reader = sqlite3.connect("file:one/rows.sqlite?mode=ro", uri=True)
reader.execute("pragma mmap_size = 1000000")
for _ in range(2):
    print(*reader.execute("select count(*) from t").fetchall()[0])
    sqlite3.connect("one/rows.sqlite", isolation_level=None).execute("insert into t values (1)")
"""
# The kernel stacks no third overlay on them.
STACK_TWO_OVERLAYS = """
mkdir -p state/cache /run/0 /run/1 /run/upper1 /run/work1 /run/upper2 /run/work2
mount -t overlay -o lowerdir=/run/0,upperdir=/run/upper1,workdir=/run/work1 none /run/1
mount -t overlay -o lowerdir=/run/1,upperdir=/run/upper2,workdir=/run/work2 none state/cache
"""


def counter_of(pid, name):
    """It includes the children that the process has reaped."""
    return int(re.search(rf"{name}: (\d+)", Path(f"/proc/{pid}/io").read_text(encoding="utf-8"))[1])


class FourHosts(unittest.TestCase):
    checks_misses = "false"

    @classmethod
    def setUpClass(cls):
        cls.sites = Federation(home=POOL, **dict.fromkeys(HOSTS, POOL))
        cls.addClassCleanup(cls.sites.close)
        cls.home, cls.host = cls.sites.home, cls.sites.overlay
        cls.home.drop_keys("travel_checks_misses")
        cls.home.set("", f"travel_checks_misses = {cls.checks_misses}")
        cls.host.set("limits", "checkpoint_every_s = 1")
        cls.sites.nodisk.set("backend", "guest_disks = false")
        older = Path(cls.sites.older.folder, "hansa-shim")
        older.write_text(f'#!/bin/sh\n[ "$1" = --takes-layers ] || exec {PROGRAMS}/hansa-shim "$@"\n', encoding="utf-8")
        older.chmod(0o755)
        cls.sites.older.set("backend", f"shim = '{older}'")
        subprocess.run(["sh", "-ec", STACK_TWO_OVERLAYS], cwd=cls.sites.refused.folder, check=True)
        cls.addClassCleanup(subprocess.run, ["umount", "--lazy", f"{cls.sites.refused.folder}/state/cache"], check=True)
        cls.sites.start()

    def person(self, *name):
        me = Person(self.home, *name)
        me.shell(FILL)
        return me

    def running(self, me, mark, script, options):
        job = me.sbatch(f"set -e\n{script}\n{self.sites.witnessed(mark, self.sites.until_released(mark))}", options)
        wait_until(lambda: self.sites.starts_of(mark) or self.home.state(job) == "FAILED", "the job has done its work")
        self.assertTrue(self.sites.starts_of(mark), me.run(f"hansa logs {job}").stdout)
        return job

    @staticmethod
    def layers_at(site):
        return set(Path(site.folder).glob("state/cache/*/files"))

    def paths_by_inode(self, folder):
        """The files stay open, so that no new file gets the number of a deleted one."""
        paths = {}
        for path in sorted(folder.rglob("*")):
            if path.is_file() and not path.is_symlink() and "log" not in path.name:
                self.addCleanup(os.close, os.open(path, os.O_PATH))
                paths.setdefault(path.stat().st_ino, []).append(str(path.relative_to(folder)))
        return paths

    def bytes_written_at_host(self):
        return counter_of(self.host.process.pid, "wchar")

    def bytes_read_at_home(self):
        """By the daemon and by the helpers that read its users' folders."""
        daemon = self.home.process.pid
        helpers = subprocess.run(["pgrep", "-P", str(daemon)], text=True, capture_output=True, check=False).stdout.split()
        return sum(counter_of(pid, "rchar") for pid in (daemon, *helpers))

    def compare_results_and_conflicts(self, hosts_with_overlay):
        started, seen = {}, {}
        for host in HOSTS:
            me = self.person()
            job = self.running(me, host, f"stat -fc %T .; {STORY}\n{LIST}",
                               f"--sites {host} -o log" + " -a 1" * (host == "nodisk"))
            me.shell("echo home > both; echo home >> two/b; echo home >> gone/c")
            started[host] = me, job, self.paths_by_inode(me.folder)
        self.sites.release(*HOSTS)
        for host, (me, job, before) in started.items():
            code = me.run(f"hansa wait {job}").returncode
            kind, log = me.read("log").split("\n", 1)
            self.assertEqual(kind == "overlayfs", host in hosts_with_overlay)
            self.assertEqual(bool(self.layers_at(self.sites.sites[host])), host != "older")
            old_times = me.shell("find . ! -newermt 2022-01-01 -printf '%p %TY\n' | sort")
            were = "\n".join(f"{now} was {before.get(inode)}" for inode, now in self.paths_by_inode(me.folder).items())
            found = "\n".join((str(code), log, me.shell(LIST), old_times, were))
            seen[host] = re.sub(rf"(?<=[.-]){job.split('-')[-1]}(_1)?\b|\b{host}\b", "X", found)
        self.maxDiff = None
        for host in HOSTS:
            self.assertEqual(seen[host], seen["older"], host)
        self.assertEqual(me.shell("cat arrived/within/a new/down/c kept/twin; test ! -e removed").split(),
                         ["moved/inner/a", "left/up/c", "twin", "more"])


@unittest.skipUnless(os.access("/dev/fuse", os.W_OK), "needs /dev/fuse")
class OverMissLayers(FourHosts):
    """Each guest with a disk gets an overlay, so that its misses in the folder are seen."""
    checks_misses = "true"

    def test_results_and_conflicts_are_the_same_in_each_way(self):
        self.compare_results_and_conflicts({"overlay", "refused", "older"})


class SharedFolders(FourHosts):
    def test_results_and_conflicts_are_the_same_in_each_way(self):
        self.compare_results_and_conflicts({"overlay"})

    def test_a_task_that_only_reads_writes_under_a_megabyte_and_leaves_no_copy(self):
        me = self.person()
        reads = "cksum weights kept/a"
        me.sbatch(reads, "-W --sites overlay -o /dev/null")
        layers, written = self.layers_at(self.host), self.bytes_written_at_host()
        runs = set(Path(self.host.folder).glob("state/runs/*"))
        me.sbatch(reads, "-W --sites overlay -o /dev/null -a 1-4")
        self.assertLess((self.bytes_written_at_host() - written) / 4, 1e6)
        self.assertEqual(self.layers_at(self.host), layers)
        for run in set(Path(self.host.folder).glob("state/runs/*")) - runs:
            self.assertFalse((run / "work/weights").exists())

    def test_tasks_own_the_shared_files_and_see_no_change_of_each_other(self):
        me = self.person()
        for host in ("overlay", "refused"):
            script = 'find . ! -user $(id -u); cat edited; echo $SLURM_ARRAY_TASK_ID > edited'
            job = self.home.submit("--sites", host, "--workdir", ".", "--array", "1-2%1", "--wrap", script, cwd=me.folder)
            self.assertEqual(self.home.hansa("wait", job).returncode, 0)
            self.assertEqual([self.home.hansa("logs", f"{job}_{task}").stdout for task in (1, 2)], ["edited\n"] * 2)

    def test_no_folder_changes_when_a_job_first_reads_it(self):
        me = self.person()
        me.shell("mkdir -p kept/deep/deeper; ln -s ../../a kept/deep/deeper/link")
        script = "set -e; stat -fc %T .; touch $TMPDIR/start; sleep 0.02; tar cf $TMPDIR/all.tar .; find . -cnewer $TMPDIR/start"
        self.assertEqual(me.output(script, "--sites overlay"), "overlayfs")

    def test_a_job_can_pack_its_folder_into_a_folder_that_it_leaves_out(self):
        me = self.person()
        # tar waits at the full pipe until the archive has been created.
        script = "stat -fc %T .; tar c --exclude=empty . | (head -c 1 > /dev/null; sleep 0.02; wc > empty/n); echo $PIPESTATUS"
        self.assertEqual(me.output(script, "--sites overlay").split(), ["overlayfs", "0"])

    def test_a_reader_that_maps_a_database_sees_later_writes(self):
        me = self.person()
        (me.folder / "count.py").write_text(COUNT_ROWS, encoding="utf-8")
        me.shell("""python3 -c 'import sqlite3; sqlite3.connect("one/rows.sqlite").execute("create table t(a)")'""")
        self.assertEqual(me.output("stat -fc %T .; python3 count.py", "--sites overlay").split(), ["overlayfs", "0", "1"])

    def test_a_log_that_the_job_truncates_comes_home_as_the_job_left_it(self):
        me = self.person()
        marks = {"shorter": "echo fatal > /dev/stderr", "longer": "echo fatal > /dev/stderr; seq 9"}
        jobs = [me.sbatch(f"echo one two; {self.sites.until_released(mark)}; {rest}", f"--sites overlay -o {mark}")
                for mark, rest in marks.items()]
        for job in jobs:
            wait_until(lambda job=job: "one two" in me.run(f"hansa logs {job}").stdout, "the wrapper has copied the line")
        self.sites.release(*marks)
        me.shell(f"hansa wait {' '.join(jobs)}")
        self.assertEqual([me.read(mark).split() for mark in marks], [["fatal"], ["fatal", *"123456789"]])

    def test_the_host_serves_unchanged_inputs_of_an_ended_job_until_their_layer_is_gone(self):
        me = self.person("man")
        layers = self.layers_at(self.host)
        job = me.sbatch(STORY, "-W --sites overlay -o /dev/null")
        me.shell(f"hansa fetch --from-host --only '**' {job} ~/got")
        self.assertEqual(me.run("diff -r --no-dereference . ~/got").stdout, "")
        layer, = self.layers_at(self.host) - layers
        subprocess.run(["rm", "-rf", layer.parent], check=True)
        self.assertIn("no longer has the inputs", me.run(f"hansa fetch --from-host --only weights {job} ~/late 2>&1").stdout)

    def test_the_layer_of_one_user_serves_no_other(self):
        counts = []
        for me in (self.person("daemon"), self.person("bin"), self.person("bin")):
            me.sbatch("true", "-W --sites overlay -o /dev/null")
            counts.append(len(self.layers_at(self.host)))
        self.assertEqual([count - counts[0] for count in counts], [0, 1, 1])

    def test_named_results_and_data_sets_hold_their_unchanged_inputs(self):
        me = self.person()
        job = me.shell("hansa submit --parsable --time 5 --sites overlay --workdir . --output kept/a --output 'new/*' "
                       "--output-dataset set=one --wrap 'stat -fc %T .; mv two new; echo d > one/d'")
        me.shell(f"hansa wait {job} && hansa fetch {job} ~/got && hansa dataset get set ~/set")
        self.assertEqual(me.shell("cd; cat got/stdout got/kept/* got/new/* set/*").split(),
                         ["overlayfs", "kept/a", "two/a", "two/b", "two/c", "one/a", "one/b", "one/c", "d"])

    def test_a_writable_mount_is_shared_too(self):
        me = Person(self.home)
        me.shell(f"mkdir ../data; cd ../data; {FILL}")
        script = "cd ../data; stat -fc %T .; echo more >> edited; rm removed; mv moved arrived"
        self.assertEqual(me.output(script, "--sites overlay --mount ../data:rw"), "overlayfs")
        self.assertEqual(me.shell("cd ../data; cat edited arrived/a kept/a; test ! -e removed -a ! -e moved").split(),
                         ["edited", "more", "moved/a", "kept/a"])

    def test_a_checkpoint_and_the_changes_reach_the_next_run(self):
        me = self.person()
        script = ("if [ -e state/saved ]; then cat state/* arrived/a; ls -d gone; exit 0; fi; stat -fc %T . > state/saved; "
                  f"rm -r state/b gone; mv moved arrived; {self.sites.witnessed('saves', 'sleep 600')}")
        job = me.shell(f"hansa submit --parsable --time 5 --sites overlay --workdir . --checkpoint state --wrap '{script}'")
        wait_until(lambda: self.sites.starts_of("saves"), "the first run has saved")
        me.shell(f"scontrol requeue {job}; hansa wait {job}")
        self.assertRegex(me.shell(f"hansa logs {job}"), r"state/a\nstate/c\noverlayfs\nmoved/a\nls: .*gone")

    def test_changes_outlast_a_killed_daemon_and_a_killed_wrapper(self):
        for host in (self.host, self.sites.refused):
            me = self.person()
            job = self.running(me, f"killed-{host.name}", "echo more >> edited; rm removed; mv moved arrived",
                               f"--sites {host.name} --no-requeue")
            host.kill()
            host.start().sees(self.home)
            self.assertEqual(me.shell(f"hansa fetch --from-host --only kept/a {job} ~/got >&2; cat ~/got/kept/a"), "kept/a")
            disk, = Path(host.folder).glob("state/runs/[!.]*/disk")  # the new daemon's trial job has a disk too
            subprocess.run(["kill", "-KILL", (disk.parent / "control/claim").readlink().name.split()[1]], check=True)
            me.run(f"hansa wait {job}")
            self.assertEqual(me.shell("cat edited arrived/inner/a kept/b; test ! -e removed -a ! -e moved").split(),
                             ["edited", "more", "moved/inner/a", "kept/b"])

    def test_nothing_is_deleted_at_home_if_the_layer_was_deleted_during_the_run(self):
        me = self.person("sys")
        layers = self.layers_at(self.host)
        job = self.running(me, "lost", "echo made > made; mv moved arrived", "--sites overlay")
        layer, = self.layers_at(self.host) - layers
        subprocess.run(["rm", "-rf", layer.parent], check=True)
        self.sites.release("lost")
        me.run(f"hansa wait {job}")
        self.assertEqual(me.shell("cat made moved/a kept/a").split(), ["made", "moved/a", "kept/a"])

    def test_after_an_edit_the_origin_reads_only_what_changed(self):
        me = self.person("ada")  # the only account here with a home to keep a cache in
        if me.shell("stat -fc %T .") == "tmpfs":
            self.skipTest("no file on a tmpfs is remembered")
        me.sbatch("true", "-W --sites overlay -o /dev/null")
        me.shell("echo more >> edited")
        read = self.bytes_read_at_home()
        self.assertEqual(me.output("cat edited", "--sites overlay"), "edited\nmore")
        self.assertLess(self.bytes_read_at_home() - read, BIG_BYTES / 4)


if __name__ == "__main__":
    own_machine.enter()
    unittest.main()
