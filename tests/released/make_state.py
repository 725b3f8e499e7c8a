#!/usr/bin/env python3
"""make_state.py RELEASE: runs two sites of the programs in HANSA_PROGRAMS, stops them in the middle of their work, and writes
their folders to RELEASE/state as text. RELEASE/recorded/state.txt says what later programs must find there.

The work is that of the newest release: each adds what it stores for the first time. Run it as root."""
import os
import signal
import sys

import archive
from play import World

# Done before an orderly stop; then in a second life of the daemons, which ends as by a power failure.
FIRST = """
printf '[[guests.rule]]\\nname = "friends"\\ndecide = "accept"\\nsites = ["taihu"]\\n' > huqiu/policy.toml
hansa token create --user ana > taihu/ana
hansa token create --user bo --account daemon > taihu/bo
hansa federation create east-china > said
hansa submit --name ends --output out/result --export NONE \\
  --wrap 'echo printed; echo wrong >&2; mkdir out; echo hello > out/result'
hansa submit --name fails --export NONE --wrap 'exit 3'
echo carried > input
hansa submit --name travels --sites huqiu --gpus 2 --input input --output result --export NONE \\
  --wrap 'cat input > result; echo $HANSA_SITE'
hansa submit --name tasks --array 1-2 --output 'part-*' --export NONE \\
  --wrap 'echo $SLURM_ARRAY_TASK_ID > part-$SLURM_ARRAY_TASK_ID'
hansa wait 1 3 4
hansa wait 2 || true
"""
SECOND = """
hansa submit --name held --hold --output result --export NONE --wrap 'echo late > result'
hansa submit --name follows --dependency afterok:5 --export NONE --wrap 'echo then'
hansa submit --name array --hold --array 1-3%2 --export NONE --wrap true
hansa submit --name dropped --hold --export NONE --wrap true
hansa cancel 8
export HANSA_SOCKET=huqiu/hansa.sock
hansa submit --name fills --sites huqiu --gpus 8 --export NONE --wrap 'sleep 600'
until hansa job huqiu-1 --json | field state | grep -q RUNNING; do sleep 0.1; done
export HANSA_SOCKET=taihu/hansa.sock
hansa submit --name awaits --sites huqiu --gpus 8 --output result --export NONE --wrap 'echo at last > result'
until hansa job 9 --json | field host | grep -q huqiu; do sleep 0.1; done

export HANSA_SOCKET=$PWD/taihu/hansa.sock
mkdir -p users/small users/ours users/theirs
cd users
for file in a b c; do echo $file > small/$file; done
touch -d '2020-02-02 02:02:02' small/*
hansa submit --name small --hold --sites huqiu --input small --export NONE --wrap 'cat small/*; date -r small/b +%s'
hansa submit --name lacks --output made --output never --export NONE --wait --wrap 'echo made > made' || test $? = 74
hansa submit --name resumes --sites huqiu --checkpoint ckpt --export NONE \\
  --wrap 'test -e ckpt/step && exec cat ckpt/step; echo 41 > ckpt/step; sleep 600'
until hansa job 12 --json | field copy | grep -q huqiu; do sleep 0.1; done
cd ours
echo ours > note
sbatch -H -J first -N 1-2 -p cpu -t 5 -A physics -q low --comment=kept -o 'out-%j' --export=NONE \\
  --wrap 'cat note; echo $SLURM_JOB_ACCOUNT $SLURM_JOB_NAME; echo new > made'
scontrol update JobId=13 JobName=renamed TimeLimit=7
sbatch -J either -d 'afternotok:1?after:13' --export=NONE --wrap 'echo either'
sbatch -J begins --begin=now+3650days --export=NONE --wrap true
sbatch -J pairs -a 1-2 -d aftercorr:7 --export=NONE --wrap 'echo pair $SLURM_ARRAY_TASK_ID'
cd ../..
HANSA_SOCKET=huqiu/hansa.sock hansa drain --at 2099-01-01T00:00Z --until 2099-01-02T00:00Z

export HANSA_SOCKET=huqiu/hansa.sock
hansa submit --name returns --sites taihu --output result --export NONE \\
  --wrap 'until test -e go; do sleep 0.1; done; echo home > result'
until hansa job huqiu-2 --json | field state | grep -q RUNNING; do sleep 0.1; done
(cd users/theirs; echo theirs > note; HANSA_SOCKET=../../huqiu/hansa.sock \\
  sbatch -J folder --sites taihu --export=NONE --wrap 'until test -e go; do sleep 0.1; done; rm go; cat note | tee copy')
until hansa job huqiu-3 --json | field state | grep -q RUNNING; do sleep 0.1; done
kill -9 $(cat huqiu/pid)
store=$(basename huqiu/state/runs/*-1-1 -1-1)
for run in taihu/state/runs/$store-[23]-1/work; do touch $run/go; done
export HANSA_SOCKET=taihu/hansa.sock
while (hansa job huqiu-2 --json; hansa job huqiu-3 --json) | grep -q RUNNING; do sleep 0.1; done
sleep 1
"""
# A site of its own, which has no address and so starts anywhere.
BACKUP = """
hansa init lone --site lone --pool name=cpu,nodes=1,cpus=1,memory_gb=1
sed -i '/^#/d; /^$/d; /^.limits.$/a history_s = 315360000\\nretention_s = 315360000' lone/*.toml
hansad --config $PWD/lone/hansad.toml 2> lone/log &
export HANSA_SOCKET=lone/hansa.sock
until hansa status; do kill -0 $!; sleep 0.1; done
hansa submit --name ended --wait --export NONE --wrap true
hansa submit --name held --hold --export NONE --wrap 'echo restored'
hansa token create --user ana
hansa backup backup lone
kill $!
gzip --no-name < backup > users/backup.gz
"""
# A platform without peers, whose daemon makes a backup at its second start. The files belong to a member of an
# organisation, so that any local user can restore the backup and sign in as their owner.
AUTOMATIC_BACKUP = r"""
hansa init kept --site kept --pool name=cpu,nodes=1,cpus=1,memory_gb=1 --http ${NOBODY#http://}
sed -i '/^#/d; /^$/d; /^.limits.$/a history_s = 315360000\nretention_s = 315360000' kept/*.toml
sed -i '/^.platform.$/a enabled = true\napplications = true\nisolating_hosts_only = false' kept/hansad.toml
printf '[network]\notherwise = "host"\n' >> kept/policy.toml  # which every machine can give
export HANSA_SOCKET=kept/hansa.sock
start() {
  hansad --config $PWD/kept/hansad.toml 2> kept/log &
  until hansa status; do kill -0 $!; sleep 0.1; done
}
member() { HANSA_SOCKET= hansa "$@"; }
start
echo 'seven reeds by the lake' | member login $NOBODY --apply Reeds --name Jin --email jin@example.org
hansa org approve Reeds
hansa org top-up 100 --org Reeds --reference BANK-1
mkdir scans; echo scanned > scans/part
member dataset add scans scans
member submit --wait --workspace lab --export NONE --wrap 'echo noted > ~/note'
member submit --hold --workspace lab --dataset scans --input input --export NONE \
  --wrap 'cat input ~/note $HANSA_DATASET_SCANS/part'
kill $!; wait
sed -i '/^.backup.$/a folder = "../backups"\ndatasets = true\ninputs = true' kept/hansad.toml
start
until grep -q event=backup_made kept/log; do sleep 0.1; done
kill $!
tar c backups | gzip --no-name > users/backups.tar.gz
"""


def boot_id():
    with open("/proc/sys/kernel/random/boot_id", encoding="ascii") as file:
        return file.read().strip()


def run(world, commands):
    code, text, errors = world.run("set -e\n" + commands)
    assert code == 0, f"the state is not as it should be:\n{text}{errors}"


def work(world):
    for site in world.sites.values():  # whose records are not old before the test is
        site.set("limits", "history_s = 315360000\nretention_s = 315360000\noutputs_kept_s = 315360000")
        site.set("limits", "checkpoint_every_s = 1")
        site.set("backend", "guest_disks = false")  # a running guest's loop file is too large to record
    for life in (FIRST, SECOND):
        for site in world.sites.values():
            if not site.process:
                site.start()
                world.note_process(site)
        run(world, life)
        for site in world.sites.values():
            site.stop(signal.SIGTERM if life is FIRST else signal.SIGKILL)
    run(world, BACKUP)
    run(world, AUTOMATIC_BACKUP)


def write_folders(world, names):
    # Remarks and this test's gossip are no part of the state. The machine was started anew since.
    run(world, "sed -i '/^#/d; /^$/d; /^protocol_period_ms/d' */*.toml")
    places = world.places() | {boot_id(): "b0070000-0000-4000-8000-000000000000"}
    os.makedirs(os.path.join(world.release, "state"), exist_ok=True)
    for name in names:
        with open(os.path.join(world.release, "state", f"{name}.txt"), "w", encoding="utf-8") as file:
            file.write(archive.replace(archive.pack(os.path.join(world.folder, name)), places))


def main(release):
    with World(release, ["taihu", "huqiu"]) as world:
        work(world)
        run(world, r"sed -Ei 's/^(\S+\s\S+\s[0-9]+\s)[0-9]+/\19999999999999/' taihu/tokens")  # good for ever
        write_folders(world, [*world.sites, "users"])


if __name__ == "__main__":
    main(sys.argv[1])
