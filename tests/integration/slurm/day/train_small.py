"""Uses the same files as train.py, with a hash for a model. Each rank keeps its own."""
import hashlib
import multiprocessing
import os
import sys
from pathlib import Path

import torch

if __name__ == "__main__":
    data, runs, rank = Path(sys.argv[2]), Path(sys.argv[4]), int(os.environ["SLURM_NODEID"])
    last = runs / f"last-{rank}.pt"
    state = last.read_bytes() if last.exists() else b"\0" + torch.hub.load_state_dict_from_url("file:base.pth")
    with multiprocessing.Pool(2) as workers:
        samples = workers.map(Path.read_bytes, sorted(data.iterdir())[rank::2])
    epoch, weights = state[0] + 1, hashlib.sha256(state + b"".join(samples)).digest()
    last.write_bytes(bytes([epoch]) + weights)
    if rank == 1:
        (runs / f"weights-{epoch}").write_bytes(weights)
