"""Drawn programs run in their folder, and at a host that can't see it. No folders differ in silence.

Half of them also work in writable mounts.
HANSA_MERGE_SEEDS says how many, and HANSA_MERGE_FROM which is the first.
"""
import collections
import contextlib
import os
import re
import shutil
import sqlite3
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor

import support  # noqa: F401
from drawn_programs import Programs
from person import AtHome, Person

SEEDS = int(os.environ.get("HANSA_MERGE_SEEDS", "24"))
FIRST = int(os.environ.get("HANSA_MERGE_FROM", "1"))
FOLDER = "folder"


def database(path):
    """Read in a copy: opening it takes its side files in."""
    with tempfile.TemporaryDirectory() as copy:
        endings = [end for end in ("", "-wal", "-shm", "-journal") if os.path.exists(f"{path}{end}")]
        for end in endings:
            shutil.copyfile(f"{path}{end}", f"{copy}/db{end}")
        with contextlib.closing(sqlite3.connect(f"{copy}/db")) as db:
            assert db.execute("pragma integrity_check").fetchall() == [("ok",)], f"{path} is damaged"
            return endings, db.execute("select word, length(filler) from t").fetchall()


def repository(path):
    """A pack counts by its objects. Its name follows the order in which a file system lists the reflogs."""
    questions = ("fsck", "log --all --format=%H%d", "ls-files --stage", "cat-file --batch-all-objects --batch-check")
    return (sorted(re.sub(r"pack-\w+", "pack", str(each.relative_to(path))) for each in path.rglob("*")),
            [subprocess.run(["git", f"--git-dir={path}", *each.split()], check=True, capture_output=True).stdout
             for each in questions])


def contents(folder, prefix=""):
    """By path. A database or a repository is one item."""
    found = {}
    for path in folder.iterdir():
        name = prefix + path.name
        if path.is_symlink():
            found[name] = f"-> {os.readlink(path)}"
        elif path.name.startswith(".git"):
            found[name] = repository(path)
        elif path.is_dir():
            found.update({name: FOLDER, **contents(path, f"{name}/")})
        elif not path.name.startswith("trials.db"):
            found[name] = re.sub(b"\0+", lambda zeros: b"<%d zeros>" % len(zeros[0]), path.read_bytes())
        elif "-" not in name:
            found[name] = database(path)
    return found


def described(folder):
    """With each file's mode, owner, other names, and whether it has holes."""
    found = contents(folder)
    facts = {name: (folder / name).lstat() for name in found}
    return {name: (found[name], oct(own.st_mode), own.st_uid, own.st_gid, own.st_blocks * 512 < own.st_size,
                   sorted(other for other in found if facts[other].st_ino == own.st_ino))
            for name, own in facts.items()}


def is_within(version, merged, sent):
    """The same, or with its added lines among those of others."""
    if all(isinstance(each, bytes) for each in (version, merged, sent)) and version.startswith(sent):
        return merged.startswith(sent) and merged.count(version[len(sent):]) == 1
    return version == merged


class Trial:
    def __init__(self, test, seed):
        roots = [(), ("own", "runs"), (), ("own", "runs", "more")][seed // 2 % 4]
        self.start = roots[0] if roots else "."
        self.mounts = " ".join(f"--mount ../{root}:rw" for root in roots[1:])
        self.test, self.me, self.programs = test, Person(test.home), Programs(seed, roots)
        self.mask = self.programs.random.choice(["022", "002", "077"])
        self.scripts = [self.programs.folder()]
        self.me.shell("bash", input=self.scripts[0])

    def write(self, script):
        self.scripts.append(script)
        (self.me.home / "job.sh").write_text(script, encoding="utf-8")

    def in_copy(self, name, line):
        done = self.me.run(f"cp -a . ~/{name} && cd ~/{name}/{self.start} && umask {self.mask} && {line}")
        return self.me.home / name, done

    def submit(self, site, options=""):
        options = f"{self.mounts} {options}"
        line = f"job=$(sbatch --parsable --sites {site} -o ~/{site}.log%a {options} ~/job.sh) && hansa wait $job"
        folder, done = self.in_copy(site, line)
        logs = "".join(log.read_text(encoding="utf-8") for log in self.me.home.glob(f"{site}.log*"))
        return folder, done.returncode, re.findall("(?m)^hansa: (?:'|in '|missing|the job deleted).*", logs)

    def in_order(self, order):
        return self.in_copy(order, f"for n in {' '.join(order)}; do SLURM_ARRAY_TASK_ID=$n bash ~/job.sh; done")[0]

    def alone(self):
        self.write(self.programs.alone())
        (home, code, _), (away, *told) = self.submit("home"), self.submit("away")
        self.test.assertIn(code, (0, 137))
        self.test.assertEqual(told, [code, []])
        self.test.assertEqual(described(home), described(away))
        return "alone, equal"

    def parallel(self):
        self.write(self.programs.tasks(2))
        away, code, told = self.submit("away", "-a 0-1")
        self.test.assertEqual(code, 74 if told else 0, told)
        # In the folder itself either task may reach a file first.
        in_folder = [self.in_order(order) for order in ("01", "10")]
        if told:
            self.check_whole(contents(away), [contents(each) for each in in_folder])
            return "parallel, told and whole"
        found, orders = described(away), [described(each) for each in in_folder]
        for name in {*found, *orders[0], *orders[1]}:
            self.test.assertIn(found.get(name), [order.get(name) for order in orders], name)
        return "parallel, equal"

    def check_whole(self, found, orders):
        sent, tasks = contents(self.me.folder), [contents(self.in_order(task)) for task in "01"]
        versions = collections.defaultdict(list)
        for name, content in found.items():
            versions[re.sub(r"\.\d+_\d", "", name)].append(content)
        for left in tasks:
            for name, content in left.items():
                if content in sent.values() and name in found and found[name] in [each.get(name) for each in orders]:
                    continue  # a hard link shows what the other task wrote under another name
                if content != sent.get(name):
                    is_whole = any(is_within(content, each, sent.get(name)) for each in versions[name])
                    self.test.assertTrue(is_whole, f"{name}: {content} is not in {versions[name]}")
                elif all(other.get(name) == content for other in tasks):
                    self.test.assertEqual(found.get(name), content, name)


class DrawnPrograms(AtHome):
    maxDiff = None

    def play(self, seed):
        trial = Trial(self, seed)
        try:
            return (trial.alone() if seed % 2 else trial.parallel()) + (", with mounts" if trial.mounts else "")
        except (AssertionError, sqlite3.Error, subprocess.SubprocessError) as failure:
            print(f"HANSA_MERGE_SEEDS=1 HANSA_MERGE_FROM={seed}: {failure}", *trial.scripts, sep="\n", flush=True)
            return "failed"
        finally:
            shutil.rmtree(trial.me.home, ignore_errors=True)

    def test_the_folders_are_equal_or_the_user_is_told_and_both_versions_are_whole(self):
        with ThreadPoolExecutor(6) as pool:
            ends = collections.Counter(pool.map(self.play, range(FIRST, FIRST + SEEDS)))
        print(f"{SEEDS} seeds: {dict(ends)}")
        self.assertNotIn("failed", ends)


if __name__ == "__main__":
    unittest.main()
