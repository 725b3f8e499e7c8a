"""The archive of the built programs, on a system that has busybox and no library at all."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from roots import FOLDER, ROOT, InRoot, write
from sites import PROGRAMS


def make_bare_system(root):
    write(root / "etc/passwd", "root:x:0:0::/:/bin/sh\nana:x:1000:1000::/:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n")
    subprocess.run(["mkdir", "-m", "1777", root / "tmp"], check=True)
    (root / "bin").mkdir()
    shutil.copy("/bin/busybox", root / "bin")
    subprocess.run([root / "bin/busybox", "--install", root / "bin"], check=True)


class Programs(unittest.TestCase):
    def test_the_first_program_of_a_pod_fits_into_a_config_map(self):
        self.assertLess(os.path.getsize(f"{PROGRAMS}/hansa-loader"), 1 << 20)

    def test_the_daemon_loads_the_standard_library_that_lies_beside_it(self):
        loaded = subprocess.check_output([f"{PROGRAMS}/hansad"], text=True, env={"LD_TRACE_LOADED_OBJECTS": "1"})
        self.assertIn(f"libstdc++.so.6 => {os.path.realpath(PROGRAMS)}/lib/libstdc++.so.6", loaded)


@unittest.skipUnless(os.geteuid() == 0, "mounts need root")
class Archive(InRoot):
    @classmethod
    def setUpClass(cls):
        work = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run([ROOT / "deploy/packages/archive.sh", Path(PROGRAMS).parent, work, "1"], check=True)
        make_bare_system(work / "system")
        cls.use(work / "system", *work.glob("*.tar.gz"))

    def test_the_daemon_keeps_its_name_and_finds_its_helper_for_a_users_folder(self):
        printed = self.follow_readme("""
            cat /proc/$!/comm
            mkdir work; chown ana work; cd work
            su ana -c "/usr/local/bin/hansa-sbatch --wait --gpus 1 --wrap 'echo calm >lake'" >&2
            cat lake""")
        self.assertEqual(printed, ["hansad", "calm"])

    def test_each_program_finds_all_its_libraries(self):
        loaded = self.shell('cd "$ARCHIVE/lib/hansa"; for name in $(ls with-own-glibc); do LD_TRACE_LOADED_OBJECTS=1 ./$name; done')
        self.assertIn("libncursesw", loaded)
        self.assertNotIn("not found", loaded)

    def test_the_folder_may_have_the_characters_that_part_a_search_path(self):
        self.assertIn("hansad", self.shell('mkdir "a:b;c"; mount -o bind "$ARCHIVE" a*; a*/sbin/hansad --version'))

    def test_a_copy_of_one_program_says_what_it_lacks(self):
        self.assertIn("keep the unpacked archive whole", self.shell('cp "$ARCHIVE/sbin/hansad" .; ./hansad 2>&1 || true'))

    def test_a_glibc_that_is_new_enough_is_all_that_is_taken_from_the_system(self):
        write(self.folder / "libstdc++.so.6", "an old one, from a module or from conda")
        own = self.unpacked / FOLDER / "lib/hansa"
        loaded = subprocess.check_output([own / "hansad"], text=True,
                                         env={"LD_TRACE_LOADED_OBJECTS": "1", "LD_LIBRARY_PATH": self.folder})
        taken = {line.split()[0] for line in loaded.splitlines() if "=>" in line and str(own) not in line}
        self.assertIn("libc.so.6", taken)
        self.assertLessEqual(taken, set(os.listdir(own / "glibc")))

    def test_authorities_are_found_where_each_distribution_keeps_them(self):
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=taihu -addext subjectAltName=IP:127.0.0.1 "
                       "-keyout key -out pem".split(), cwd=self.files / "srv", check=True, capture_output=True)
        self.assertIn("its certificate is not trusted", self.shell(r"""
            hansa init taihu --site taihu --listen tcp://127.0.0.1:7700 --http 127.0.0.1:8443
            sed -i '1i tls_certificate = "/srv/pem"\ntls_key = "/srv/key"' taihu/hansad.toml
            hansad --config taihu/hansad.toml &
            until [ -S taihu/hansa.sock ]; do kill -0 $!; sleep 0.1; done
            HANSA_TOKEN=$(HANSA_SOCKET=taihu/hansa.sock hansa token create --user ana)
            export HANSA_TOKEN HANSA_URL=https://127.0.0.1:8443
            for file in /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem /etc/ssl/certs/ca-certificates.crt; do
              mkdir -p ${file%/*}; cp pem $file; hansa sites; rm $file
            done
            SSL_CERT_FILE=pem hansa sites
            hansa sites 2>&1 || true"""))


if __name__ == "__main__":
    unittest.main()
