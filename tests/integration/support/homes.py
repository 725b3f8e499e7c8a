"""Each site of a test has its own people's homes, with their software, and sees none of another site's.

Where this process may not mount, only Hansa hides them from guests: those have a /tmp of their own.
"""
import functools
import subprocess
from pathlib import Path

UNSHARE = ["unshare", "--mount", "--propagation", "slave"]
# The working folder stays within reach when its path is covered.
KEEP_ONLY = '(cd "$0" && mount -nt tmpfs -o mode=755 none "${0%/*}" && mkdir "$0" && mount -nc --bind . "$0") && exec "$@"'


@functools.cache
def may_mount():
    return subprocess.run([*UNSHARE, "true"], capture_output=True, check=False).returncode == 0


def homes_of(folder, site):
    """Where the people of this site have their homes, in a test's folder."""
    homes = Path(folder) / "homes" / site
    for each in (homes.parent, homes):
        each.mkdir(exist_ok=True)
        each.chmod(0o755)
    return homes


def at_site(folder, site):
    """What to start a daemon with, of Hansa or of Slurm, so that it and its jobs see the homes of this site alone."""
    return [*UNSHARE, "sh", "-c", KEEP_ONLY, str(homes_of(folder, site))] if may_mount() else []
