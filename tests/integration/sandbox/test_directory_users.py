"""Users that only a module of the name service knows, as with LDAP or SSSD. Here the module is libnss-extrausers."""
import subprocess
import unittest

import support  # noqa: F401
import own_machine
from person import AtHome, Person

USERS = {"lin": 71001, "20231234": 71002}
DIRECTORY = """
    mount -t tmpfs -o mode=755 none /var/lib/extrausers
    cat > /var/lib/extrausers/passwd; echo optics:x:72000: > /var/lib/extrausers/group
    printf 'passwd: files extrausers\ngroup: files extrausers\nhosts: files\n' > /run/nsswitch.conf
    mount --bind /run/nsswitch.conf /etc/nsswitch.conf
"""


class DirectoryUsers(AtHome):
    def test_they_have_their_names_and_numbers_and_are_selected_by_them(self):
        for name, uid in USERS.items():
            me = Person(self.home, name)
            del me.environment["USER"]
            job = me.sbatch("true", "-H")
            for line in ("squeue -h --me -o '%u|%U|%g|%G'", f"squeue -h -u {uid} -o '%u|%U|%g|%G'",
                         "sacct -nP -o User,UID,Group,GID", f"sacct -nP --uid {uid} -g optics -o User,UID,Group,GID"):
                self.assertEqual(me.shell(line), f"{name}|{uid}|optics|72000", line)
            self.assertIn("GroupId=optics(72000)", me.shell(f"scontrol show job {job}"))
            self.assertIn(f"User/Group: {name}/optics", me.shell(f"seff {job}"))
            me.shell(f"scancel -u {uid}")
            self.home.wait_for(job, "CANCELLED")


if __name__ == "__main__":
    own_machine.enter()
    subprocess.run(["sh", "-ec", DIRECTORY], check=True, umask=0o022, text=True,
                   input="".join(f"{name}:x:{uid}:72000::/tmp:/bin/sh\n" for name, uid in USERS.items()))
    unittest.main()
