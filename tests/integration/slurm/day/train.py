"""Fine-tunes a model of PyTorch's cache for one more epoch, on all ranks."""
import argparse
from pathlib import Path

import torch


class Samples(torch.utils.data.Dataset):
    def __init__(self, folder):
        self.files = sorted(folder.iterdir())

    def __len__(self):
        return len(self.files)

    def __getitem__(self, index):
        label, *pixels = self.files[index].read_bytes()
        return torch.tensor(pixels) / 255, label % 10


def train(data, runs):
    torch.distributed.init_process_group("gloo")
    model = torch.nn.Linear(64, 10)
    model.load_state_dict(torch.hub.load_state_dict_from_url("file:base.pth"))  # only the cache has it
    optimizer = torch.optim.Adam(model.parameters())
    epoch = 1
    if (runs / "last.pt").exists():
        saved = torch.load(runs / "last.pt")
        model.load_state_dict(saved["model"])
        optimizer.load_state_dict(saved["optimizer"])
        epoch += saved["epoch"]
    shared, samples = torch.nn.parallel.DistributedDataParallel(model), Samples(data)
    sampler = torch.utils.data.DistributedSampler(samples, seed=epoch)
    for pixels, labels in torch.utils.data.DataLoader(samples, batch_size=8, sampler=sampler, num_workers=2):
        optimizer.zero_grad()
        torch.nn.functional.cross_entropy(shared(pixels), labels).backward()
        optimizer.step()
    if torch.distributed.get_rank() == 0:
        torch.save({"model": model.state_dict(), "optimizer": optimizer.state_dict(), "epoch": epoch}, runs / "last.pt")
        (runs / f"weights-{epoch}").write_bytes(model.weight.detach().numpy().tobytes())
    torch.distributed.barrier()
    torch.distributed.destroy_process_group()


if __name__ == "__main__":
    parser = argparse.ArgumentParser()
    for option in ("--data", "--runs"):
        parser.add_argument(option, type=Path)
    train(**vars(parser.parse_args()))
