#!/usr/bin/env python3
"""replay.py FILE…: asks today's programs what a recording asked those of its release, and fails when a program written
against that release would miss something in an answer. With --record the blocks that have no answer yet get today's."""
import os
import re
import sys

import answers
import masks
import recording
from play import World, ask


def world_of(path, steps):
    """As the first line has it: "# sites: taihu huqiu". Otherwise there is one.

    "# set KEY = VALUE" and "# clock TIME" may follow."""
    head = re.fullmatch(r"# (sites|strangers|failing|stored): ([a-z ]+)", (steps[0].remarks or [""])[0])
    release = os.path.dirname(os.path.dirname(os.path.abspath(path)))
    kind, names = head.groups() if head else ("sites", "taihu")
    settings = [line.removeprefix("# set ") for line in steps[0].remarks if line.startswith("# set ")]
    clock = next((line.removeprefix("# clock ") for line in steps[0].remarks if line.startswith("# clock ")), None)
    return World(release, names.split(), kind, settings, clock)


def check(step, result, text, errors):
    """What is not kept, as one text; empty when all is."""
    wrong = []
    if result != step.result:
        wrong.append(f"{result}, not {step.result}")
    elif step.answer:
        wrong = answers.complaints(step.answer, text)
    if not wrong:
        return ""
    return "\n".join(["", *step.question, *(f"  {each}" for each in wrong), "  the whole answer:", text + errors])


def take_answer(world, step):
    """Asks, and writes the answer into the step."""
    step.result, text, errors = ask(world, step)
    step.answer = masks.recorded_lines(text, step, world)
    step.answer += [("~ " + masks.mask_text(line, world)).rstrip() for line in errors.splitlines()]


def play(path, record=False):
    """Today's answers that do not keep what was recorded."""
    steps = recording.read(path)
    failures = []
    try:
        with world_of(path, steps) as world:
            for step in (step for step in steps if step.question):
                if step.is_condition:
                    world.until(step.command)
                elif step.result:
                    failures.append(check(step, *ask(world, step)))
                elif record:
                    take_answer(world, step)
                else:
                    failures.append(f"not recorded yet: {step.question[0]}")
    except AssertionError as never:  # a condition, or the sites' start: what follows builds on it
        failures.append(str(never))
    finally:
        if record:
            recording.write(path, steps)
    return [failure for failure in failures if failure]


def main(words):
    record = "--record" in words
    failed = False
    for path in (word for word in words if word != "--record"):
        for failure in play(path, record):
            failed = True
            print(failure)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
