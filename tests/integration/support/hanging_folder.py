"""A folder whose file system hangs: FUSE that nobody serves, in one daemon's own mount namespace."""
import os
import subprocess


def with_hanging_folder(folder):
    """Makes the folder. Returns what to start the daemon with: nothing where the machine mounts no FUSE."""
    os.mkdir(folder)
    mount = f"mount -nci -t fuse -o fd=9,rootmode=40000,user_id=0,group_id=0,allow_other none {folder}"
    words = ["unshare", "--mount", "sh", "-c", f'exec 9<>/dev/fuse && {mount} && exec "$@"', "sh"]
    return words if subprocess.run([*words, "true"], capture_output=True, check=False).returncode == 0 else []
