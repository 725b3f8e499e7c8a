"""A service that reads digits for its customers until it is told to end: what fills a site's accelerators all day.

It learns for a moment, then answers forty requests four times a second. On SIGTERM it leaves served.json.
"""
import json
import random
import signal
import sys
import time

from digits import Network, draw, samples


def main():
    ended = []
    signal.signal(signal.SIGTERM, lambda *_: ended.append(True))
    network, rng = Network(1), random.Random(2)  # seeded, so that a short run is never right too seldom by chance
    for field, digit in samples(300, 1) * 3:
        network.learn(field, digit, 0.05)
    served = right = 0
    print("ready", flush=True)
    while not ended or not served:
        for _ in range(40):
            digit = rng.randrange(10)
            right += network.reads(draw(digit, rng)) == digit
            served += 1
        time.sleep(0.25)
    with open("served.json", "w") as out:
        json.dump({"served": served, "right": right}, out)
    print(f"served {served} requests, {right} of them right")
    sys.exit(0)


if __name__ == "__main__":
    main()
