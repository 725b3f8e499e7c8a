#!/usr/bin/env python3
"""make_state.py FOLDER: runs two sites of the programs in HANSA_PROGRAMS, stops them in the middle of their work, and writes
their folders to FOLDER as text. recorded/state.txt says what later programs must find there."""
import os
import signal
import sys

import archive
from play import World

# Done before an orderly stop; then in a second life of the daemons, which ends as by a power failure.
FIRST = """
printf '[[guests.rule]]\\nname = "friends"\\ndecide = "accept"\\nsites = ["taihu"]\\n' > huqiu/policy.toml
hansa token create --user ana > taihu/ana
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
export HANSA_SOCKET=huqiu/hansa.sock
hansa submit --name returns --sites taihu --output result --export NONE \\
  --wrap 'until test -e go; do sleep 0.1; done; echo home > result'
until hansa job huqiu-2 --json | field state | grep -q RUNNING; do sleep 0.1; done
kill -9 $(cat huqiu/pid)
for run in taihu/state/runs/*-2-1/work; do touch $run/go; done
export HANSA_SOCKET=taihu/hansa.sock
while hansa job huqiu-2 --json | field state | grep -q RUNNING; do sleep 0.1; done
sleep 1
"""


def boot_id():
    with open("/proc/sys/kernel/random/boot_id", encoding="ascii") as file:
        return file.read().strip()


def main(folder):
    os.makedirs(folder, exist_ok=True)
    world = World(os.path.dirname(folder), ["taihu", "huqiu"])
    try:
        for site in world.sites.values():  # whose records are not old before the test is
            site.set("limits", "history_s = 315360000\nretention_s = 315360000\noutputs_kept_s = 315360000")
        for life in (FIRST, SECOND):
            for site in world.sites.values():
                if not site.process:
                    site.start()
                    world.note_process(site)
            code, text, errors = world.run("set -e\n" + life)
            print(text + errors)
            assert code == 0, "the state is not as it should be"
            for site in world.sites.values():
                site.stop(signal.SIGTERM if life is FIRST else signal.SIGKILL)
        # Remarks are no part of the state, and its token is good for ever. The machine was started anew since.
        world.run("sed -i '/^#/d; /^$/d' */*.toml")
        world.run(r"sed -Ei 's/^(\S+\s\S+\s[0-9]+\s)[0-9]+/\19999999999999/' taihu/tokens")
        places = world.places() | {boot_id(): "b0070000-0000-4000-8000-000000000000"}
        for name in world.sites:
            with open(os.path.join(folder, f"{name}.txt"), "w", encoding="utf-8") as file:
                file.write(archive.replace(archive.pack(os.path.join(world.folder, name)), places))
    finally:
        world.close()


if __name__ == "__main__":
    main(sys.argv[1])
