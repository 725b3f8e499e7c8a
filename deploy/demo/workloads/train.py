"""Trains a small network to read digits; prints the loss of each epoch, leaves weights.json and metrics.json.

With a checkpoint folder it saves its state at TERM, and the next run goes on from there.

usage: train.py EPOCHS SEED [PAUSE_AFTER]

After PAUSE_AFTER epochs the first run waits for TERM, so that the demo can interrupt it on a machine of any speed.
"""
import json
import os
import signal
import sys
import time

from digits import Network, accuracy, samples

STATE = os.path.join(os.environ["HANSA_CHECKPOINT"], "training") if "HANSA_CHECKPOINT" in os.environ else ""


def load(seed):
    if not os.path.exists(STATE):
        return Network(seed), []
    with open(STATE) as saved:
        first, second, losses = json.load(saved)
    return Network(seed, first, second), losses


def save(network, losses):
    with open(STATE + ".new", "w") as out:
        json.dump([network.first, network.second, losses], out)
    os.replace(STATE + ".new", STATE)


def main():
    epochs, seed = int(sys.argv[1]), int(sys.argv[2])
    pause_after = int(sys.argv[3]) if len(sys.argv) > 3 else 0
    training, tests = samples(800, seed), samples(200, seed + 1)
    network, losses = load(seed)
    done_before, notices = len(losses), []
    if STATE:
        signal.signal(signal.SIGTERM, lambda number, _: notices.append(number))
    for epoch in range(done_before, epochs):
        while pause_after and epoch == pause_after and not done_before and not notices:
            time.sleep(0.05)
        if notices:
            return save(network, losses)
        losses.append(sum(network.learn(field, digit, 0.02) for field, digit in training) / len(training))
        print(f"epoch {epoch + 1} of {epochs}: loss {losses[-1]:.4f}", flush=True)
    devices = os.environ.get("CUDA_VISIBLE_DEVICES") or os.environ.get("ASCEND_VISIBLE_DEVICES") or ""
    metrics = {"losses": losses, "accuracy": accuracy(network, tests), "site": os.environ.get("HANSA_SITE", ""),
               "devices": devices, "went_on_after": done_before}
    with open("weights.json", "w") as out:
        json.dump({"first": network.first, "second": network.second}, out)
    with open("metrics.json", "w") as out:
        json.dump(metrics, out)
    print(f"reads {metrics['accuracy']:.0%} of unseen digits; devices {devices or 'none'}")


if __name__ == "__main__":
    main()
