"""A site that comes back from a backup."""
import os

from sites import Site, free_port_pair


class RestoredSite(Site):
    """Made by `hansa restore`, with ports of its own."""

    def __init__(self, folder, original, backup):  # pylint: disable=super-init-not-called
        self.name = original.name
        self.folder = os.path.join(folder, "restored")
        self.port = free_port_pair()
        self.inside = []
        self.process = None
        done = original.hansa("restore", backup, self.folder)
        assert done.returncode == 0, done.stderr
        with open(self.config, encoding="utf-8") as file:
            text = file.read()
        for lane in (0, 1):
            text = text.replace(f":{original.port + lane}", f":{self.port + lane}")
        with open(self.config, "w", encoding="utf-8") as file:
            file.write(text)
