"""Jobs that policy keeps at home: their holders can read nothing of them, and a restore still gets them back."""
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from sites import DEADLINE_S, PROGRAMS, Federation, wait_until

POOL = "name=cpu,nodes=1,cpus=2,memory_gb=4"
POLICY = '[[send.rule]]\nname = "patient-data-stays"\ndecide = "keep"\nnames = ["med-*"]\n'
NAME, FOLDER, MAIL, FILE = "med-glioma", "ward-seventeen", "doctor-li@hospital.example", "scan-of-wang"


def found_in(site, words):
    """Those of the words that are in any file of the site's state folder."""
    found = set()
    for path in Path(site.folder, "state").rglob("*"):
        if path.is_file():
            content = path.read_bytes()
            found |= {word for word in words if word.encode() in content}
    return found


def sbatch(site, folder, *words):
    environment = dict(os.environ, HANSA_SOCKET=os.path.join(site.folder, "hansa.sock"))
    done = subprocess.run([f"{PROGRAMS}/hansa-sbatch", "--parsable", *words], env=environment, cwd=folder, text=True,
                          capture_output=True, timeout=DEADLINE_S, check=True)
    return f"{site.name}-{done.stdout.strip()}"


class KeptAtHome(unittest.TestCase):
    def test_holders_keep_no_readable_record_and_return_the_whole_one(self):
        with Federation(released=["older"], clinic=POOL, older=POOL, named=POOL, other=POOL) as sites:
            clinic, holders, backup = sites.clinic, [sites.older, sites.named], f"{sites.folder}/backup"
            clinic.write_policy(POLICY)
            clinic.set("", 'copy_holders = ["older", "named"]')
            sites.start()
            clinic.hansa("backup", backup, check=True)
            folder = f"{sites.folder}/{FOLDER}"
            os.mkdir(folder)
            os.chmod(folder, 0o777)
            words = ["--job-name", NAME, "--mail-user", MAIL, "--output", FILE, "--wrap", "exit 3"]
            job = sbatch(clinic, folder, *words)
            array = sbatch(clinic, folder, "--array", "1-3", "--hold", *words)
            ordinary = clinic.submit("--name", "weather-model", "--hold", "--wrap", "true")
            clinic.wait_for(job, "FAILED")

            for holder in holders:
                for each, state in ((job, "FAILED"), (array, "PENDING"), (ordinary, "PENDING")):
                    wait_until(lambda: holder.hansa("job", each).returncode == 0 and holder.state(each) == state,
                               f"{holder.name} has {each}")
            self.assertIn("the policy of clinic", sites.named.job(job)["next"])
            clinic.kill()
            for site in (*holders, sites.other):
                site.stop()
                self.assertEqual(found_in(site, [NAME, FOLDER, MAIL, FILE, "weather-model"]),
                                 {"weather-model"} if site in holders else set(), site.name)
                site.start()

            shutil.move(clinic.folder, f"{sites.folder}/lost")
            clinic.hansa("restore", backup, clinic.folder, check=True)
            clinic.start()
            wait_until(lambda: clinic.hansa("job", job).returncode == 0 and clinic.state(job) == "FAILED", "it is back")
            self.assertEqual((clinic.job(job)["name"], clinic.job(job)["outcome"]["exit_code"]), (NAME, 3))
            self.assertIn(folder, clinic.hansa("job", job, "--json").stdout)

    def test_a_restore_with_other_holders_finds_the_copies_that_an_older_release_placed(self):
        with Federation(released=["clinic"], clinic=POOL, a=POOL, b=POOL, c=POOL) as sites:
            clinic, peers, backup = sites.start().clinic, [sites.a, sites.b, sites.c], f"{sites.folder}/backup"
            clinic.hansa("backup", backup, check=True)
            clinic.hansa("budget", "create", "vision", "--members", "li", check=True)
            job = clinic.submit("--name", NAME, "--hold", "--wrap", "true")
            wait_until(lambda: sum(peer.hansa("job", job).returncode == 0 for peer in peers) == 2, "two peers have it")
            idle = next(peer for peer in peers if peer.hansa("job", job).returncode != 0)
            clinic.stop()

            shutil.move(clinic.folder, f"{sites.folder}/lost")
            clinic.hansa("restore", backup, clinic.folder, check=True)
            clinic.set("", f'copy_holders = ["{idle.name}"]')
            clinic.programs = PROGRAMS
            clinic.start()
            wait_until(lambda: "vision" in clinic.hansa("budget", "list").stdout, "the budget is back")
            wait_until(lambda: idle.hansa("job", job).returncode == 0, "the job is back, and at the new holder")
            self.assertEqual(clinic.job(job)["name"], NAME)
            self.assertNotIn(NAME, idle.hansa("job", job).stdout)  # it is newer than the backup, so its copy is sealed (C22)


if __name__ == "__main__":
    unittest.main(verbosity=2)
