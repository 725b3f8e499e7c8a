"""Makes the pip of an image's Python install into the job's workspace, which lasts, and not into the image.

Hansa puts this file into the image for a job with a workspace. A plain PIP_USER=1 would break every virtual environment,
and `pip install --target`.
"""
import os
import sys


def is_plain_pip_install() -> bool:
    with open("/proc/self/cmdline", "rb") as file:  # sys.argv is not complete yet
        words = [os.fsdecode(word) for word in file.read().split(b"\0")]
    if "install" not in words:
        return False
    options = {word.partition("=")[0] if word.startswith("--") else word[:2] for word in words}
    is_pip = any(os.path.basename(word).rstrip("0123456789.") in ("pip", "-mpip") for word in words[:words.index("install")])
    return is_pip and not options & {"-t", "--target", "--prefix", "--root", "--user", "--no-user"}


def install_into_workspace() -> None:
    if not __file__.startswith(sys.prefix + "/"):  # an environment of the user that also sees the image's packages
        return
    own = os.path.expanduser("~/.local")
    is_venv = sys.prefix != sys.base_prefix  # which ignores the user's packages, and refuses --user
    if is_venv:
        place = sys.path.index(os.path.dirname(__file__))
        sys.path.insert(place, "{}/lib/python{}.{}/site-packages".format(own, *sys.version_info))
    if not {"PIP_USER", "PIP_PREFIX", "PIP_TARGET", "HANSA_SETUP_PREFIX"} & set(os.environ) and is_plain_pip_install():
        os.environ.update({"PIP_PREFIX": own} if is_venv else {"PIP_USER": "1"})
        os.environ.setdefault("PIP_ROOT_USER_ACTION", "ignore")  # its warning is about the system's packages


install_into_workspace()
