"""Shell programs drawn from a seed. Each gives the same files wherever it runs, and goes on after a command fails."""
import random

FILES = ["a", "b", "c", "table.csv", "d/a", "d/b", "d/e/a", "'g h'", "数据"]
FOLDERS = ["d", "d/e", "f"]
HEAD = """#!/bin/bash
export GIT_CONFIG_NOSYSTEM=1 GIT_{AUTHOR,COMMITTER}_NAME=a EMAIL=a@b GIT_{AUTHOR,COMMITTER}_DATE='1700000000 +0000'
"""
REQUEUE = 'scontrol requeue "$SLURM_JOB_ID"; sleep 300'


class Programs:
    def __init__(self, seed, roots=()):
        """With `roots`, each step is in one of these folders, which lie side by side."""
        self.roots = roots
        self.random = random.Random(seed)
        self.count = 0
        self.journal = self.random.choice(["wal", "delete", "truncate"])
        self.kinds = [self.on_files] * 5 + [kind for kind in (self.sqlite, self.git) if self.random.random() < 0.5] * 2

    def word(self):
        self.count += 1
        return f"w{self.count:03}"

    def on_files(self):
        pick = self.random.choice
        one, other = self.random.sample(FILES, 2)
        folder, word = pick(FOLDERS), self.word()
        return pick([
            f"echo {word} >{one}", f"echo {word} >>{one}", f"echo {word} >>table.csv", f"printf {word} >>{one}",
            f"echo {word} >{word}; mv -fT {word} {one}", f"echo {word} >{word}; truncate -s 200K {word}",
            f"mv -fT {one} {other}", f"mv -fT {folder} {pick(FOLDERS)}", f"rm -f {one}", f"rm -rf {folder}",
            f"ln -fT {one} {other}", f"ln -sfT {one} latest", f"mkdir -p {folder}", f"touch -c {one}",
            f"[ -f {one} ] && chmod {pick(['600', '640', '666', '755', '444'])} {one}",
            f"chmod {pick(['700', '775'])} {folder}",
            f"rm -rf {folder}; echo {word} >{folder}", f"rm -f {one}; mkdir {one}; echo {word} >{one}/x"])

    def sqlite(self):
        """May be killed within a transaction, and leave its side files."""
        killed = "'begin; update t set filler = zeroblob(30001)' '.system kill -9 $PPID'"
        return (f'sqlite3 trials.db "pragma synchronous=off; pragma journal_mode={self.journal}; pragma cache_size=2;'
                f"create table if not exists t(word, filler); insert into t values('{self.word()}', zeroblob(30000))\" "
                + self.random.choice(["", killed]))

    def commit(self):
        word = self.word()
        return f"[ -d .git ] || git init -b main --template=; echo {word} >{word}; git add {word}; git commit -m {word}"

    def git(self):
        then = ["true", "git pack-refs --all", "git repack -ad", f"git checkout -b x/{self.word()}", "git status"]
        return f"{self.commit()}; {self.random.choice(then)}"

    def step(self):
        place = f"cd ../{self.random.choice(self.roots)} || exit 9; " if self.roots else ""
        return place + self.random.choice(self.kinds)()

    def steps(self, most):
        return "".join(self.step() + "\n" for _ in range(self.random.randint(1, most)))

    def folder(self):
        """Makes what is submitted."""
        files = "".join(f"echo {self.word()} >{name}\n" for name in FILES if self.random.random() < 0.8)
        made = f"mkdir -p d/e\n{files}{self.random.choice(['', 'ln -f a d/b'])}\n"
        if self.roots:
            made = "".join(f"(mkdir {root}; cd {root}\n{made})\n" for root in self.roots) + f"cd {self.roots[0]}\n"
        return f"{HEAD}{made}{self.steps(5)}true\n"

    def alone(self):
        first = f'if [ "${{SLURM_RESTART_COUNT:-0}}" = 0 ]; then\n{self.steps(6)}{REQUEUE}\nfi\n'
        pick = self.random.choice
        return HEAD + pick(["", "", "", first]) + self.steps(12) + pick(["true", "true", "true", "kill -9 $$"]) + "\n"

    def tasks(self, count):
        cases = "".join(f"{task})\n{self.steps(3)};;\n" for task in range(count))
        return f"{HEAD}case $SLURM_ARRAY_TASK_ID in\n{cases}esac\ntrue\n"
