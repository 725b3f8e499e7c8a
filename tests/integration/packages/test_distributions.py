"""The archive HANSA_ARCHIVE in clean roots of Debian, also with the system calls of old kernels."""
import os
import subprocess
import unittest

from roots import FOLDER, ROOT, InRoot, debian_root, write

AS_MEI = "setpriv --reuid mei --regid lab --init-groups"
JOB_IN_A_FOLDER = """
mkdir -m 0700 work; chown mei work; cd work
for place in --sites=taihu --gpus=1; do
  {} hansa-sbatch --wait $place --wrap 'srun id -un >$HANSA_SITE' >&2 || cat slurm-*.out
done
cat taihu huqiu; stat -c %U huqiu
"""


class Distribution:
    @classmethod
    def setUpClass(cls):
        cls.use(debian_root(cls.suite, "libnss-extrausers"), os.environ["HANSA_ARCHIVE"])
        subprocess.run(["g++", "-std=c++23", "-static", "-o", "old_kernel", ROOT / "tests/support/old_kernel.cpp"],
                       cwd=cls.unpacked, check=True)

    def setUp(self):
        """Only a module of NSS knows mei, as with LDAP or SSSD."""
        super().setUp()
        write(self.files / "etc/nsswitch.conf", "passwd: compat extrausers\ngroup: compat extrausers\nhosts: files\n")
        write(self.files / "var/lib/extrausers/passwd", "mei:x:5001:5001::/srv:/bin/sh\n")
        write(self.files / "var/lib/extrausers/group", "lab:x:5001:\n")

    def run_jobs(self, *under):
        self.assertEqual(self.follow_readme(JOB_IN_A_FOLDER.format(AS_MEI), under), ["mei", "hansa-guest", "mei"])

    def test_jobs_run_also_for_a_user_from_a_directory(self):
        self.run_jobs()

    def test_jobs_run_with_the_system_calls_of_linux_3_10(self):
        self.run_jobs("/old_kernel", "3.10")

    def test_jobs_run_with_the_system_calls_of_linux_4_19(self):
        self.run_jobs("/old_kernel", "4.19")

    def test_a_user_from_a_directory_runs_the_sites(self):
        os.chown(self.files / "srv", 5001, 5001)
        self.assertEqual(self.follow_readme(JOB_IN_A_FOLDER.format(""), AS_MEI.split()), ["mei"] * 3)

    def test_the_daemon_has_the_newer_glibc_and_a_job_has_only_the_systems_libraries(self):
        daemon, *job = self.follow_readme("""
            grep -m 1 /libc.so /proc/$!/maps
            hansa logs -f $(hansa submit --parsable --time 5m --wrap 'grep [.]so /proc/self/maps; env | grep ^LD_; true')""")
        self.assertEqual(FOLDER in daemon, self.has_older_glibc, daemon)
        self.assertRegex("\n".join(job), "/libc[.-]")
        self.assertNotRegex("\n".join(job), f"{FOLDER}|LD_")

    def test_top_finds_its_terminal_where_red_hat_keeps_it(self):
        screen = self.follow_readme("""
            install -D $(find /lib/terminfo /usr/share/terminfo -name xterm) /usr/share/terminfo/r/rocky
            { until grep -qs huqiu screen; do sleep 0.2; done; echo q; } | TERM=rocky script -qefc 'hansa top' screen""")
        self.assertRegex("".join(screen), r"\x1b\[\?1049h.*huqiu")

    def test_install_names_the_command_for_a_machine_without_systemd(self):
        self.assertIn("sbin/hansad --config /etc/hansa/hansad.toml", self.shell('"$ARCHIVE/install" --system 2>&1 || true'))

    def test_install_makes_the_guests_account_without_sysusers(self):
        for name in "systemctl", "systemd-tmpfiles", "useradd":
            write(self.files / "usr/local/bin" / name, f'#!/bin/sh\necho {name} "$@"\n')
        self.assertRegex(self.shell('"$ARCHIVE/install" --system'), "useradd --system .* hansa\n")


class Debian11(Distribution, InRoot):
    suite, has_older_glibc = "bullseye", True


class Debian12(Distribution, InRoot):
    suite, has_older_glibc = "bookworm", False


class Debian13(Distribution, InRoot):
    suite, has_older_glibc = "trixie", False


if __name__ == "__main__":
    unittest.main(verbosity=2)
