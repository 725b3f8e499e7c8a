"""Each file, folder, mount and service on which a site relies is removed or broken: while its daemon runs, and before a
start. The site never becomes more open or cheaper, and never says that it is well."""
import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import support  # noqa: F401
from homes import may_mount
from sites import PROGRAMS, Federation, UnixConnection, free_port_pair, wait_until
from strangers import must

POLICY = """
[[guests.rule]]
name = "friends"
decide = "accept"
sites = ["huqiu"]
[guests]
otherwise = "decline"
[[send.rule]]
name = "patients"
decide = "keep"
users = ["med-*"]
[prices]
cpu = 5
"""
# Below the site's folder. Folders end with a slash.
RELIED_ON = ("hansad.toml", "policy.toml", "templates.toml", "environment.sh", "identity.key", "transport.key", "api.token",
             "tls.pem", "tls.key", "tokens", "hansa-shim", "audit/", "scans/", "modules/", "state/", "state/journal.db",
             "state/platform.db", "state/prices.toml", "state/sign_outs", "state/service_keys", "state/volumes/",
             "state/chunks/", "state/outputs/")
# The daemon makes these again from the journal, or does without them.
EXPENDABLE = re.compile(r"log|hansa\.sock.*|clinic\.inventory|state/(lock|events.*|load|cache|runs|bundles|owners|checks|"
                        r"systems|revocations|known_names|last_policy\.toml|capacity\.db.*|\w+\.db-(wal|shm|journal))")
WITHOUT_NAMESPACES = Path(PROGRAMS).parent / "tests" / "without_namespaces"


class Clinic(unittest.TestCase):
    def setUp(self):
        sites = self.enterContext(Federation(clinic="name=cpu,nodes=1,cpus=2,memory_gb=1", huqiu="name=cpu,nodes=1,cpus=1"))
        self.site, self.folder = sites.clinic, Path(sites.clinic.folder)
        self.site.write_policy(POLICY)

    def ask(self, method, target, body=None):
        with contextlib.closing(UnixConnection(str(self.folder / "hansa.sock"))) as connection:
            connection.request(method, target, body and json.dumps(body))
            answer = connection.getresponse()
            text = answer.read()
            self.assertLess(answer.status, 300, text)
            return json.loads(text or "null")

    def start(self):
        self.site.start()
        wait_until(self.is_well, "the site is well")

    def starts(self):
        self.site.launch()
        wait_until(lambda: self.site.process.poll() is not None or (self.folder / "hansa.sock").exists(), "it listens or ends")
        return self.site.process.poll() is None

    def is_well(self):
        return self.site.hansa("status").returncode == 0

    def problems(self):
        return {each["code"]: each["text"] for each in self.ask("GET", "/v1/status")["problems"]}

    def terms(self):
        """What huqiu pays, whether huqiu and an unlisted site are accepted, and whether patients' jobs may leave."""
        listed, unlisted = (self.ask("POST", "/v1/policy/test", {"from": site}) for site in ("huqiu", "unlisted"))
        return [listed["lines"][0]["price_per_hour"], listed["accepted"], unlisted["accepted"],
                "patients" not in self.ask("GET", "/v1/policy")["text"]]

    def assert_fails_closed(self, terms):
        wait_until(lambda: not self.is_well(), "status names a problem")
        self.assertEqual(self.terms(), terms)


@contextlib.contextmanager
def removed(path):
    aside = path.with_name("aside")
    path.rename(aside)
    try:
        yield
    finally:
        shutil.rmtree(path) if path.is_dir() else path.unlink(missing_ok=True)
        aside.rename(path)


@contextlib.contextmanager
def broken(path):
    with removed(path):
        path.write_bytes(b"\0[ not what it was\n" * 300)
        path.chmod(0o600)
        yield


@contextlib.contextmanager
def emptied(path):
    with removed(path):
        path.mkdir(0o700)
        yield


def damages_to(name):
    if not name.endswith("/"):
        return removed, broken
    return (removed, emptied) if name == "state/volumes/" else (removed,)


class WhatASiteReliesOn(Clinic):
    def furnish(self):
        for name in ("scans", "modules"):
            (self.folder / name).mkdir()
        for name in ("templates.toml", "environment.sh"):
            (self.folder / name).write_text("# nothing\n")
        (self.folder / "state/service_keys").touch(0o600)
        (self.folder / "state/sign_outs").touch(0o600)
        shutil.copy(f"{PROGRAMS}/hansa-shim", self.folder)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", "1", "-subj", "/CN=clinic",
                        "-keyout", "tls.key", "-out", "tls.pem"], cwd=self.folder, check=True, capture_output=True)
        self.site.set("", f'http = "127.0.0.1:{free_port_pair()}"\ntls_certificate = "tls.pem"\ntls_key = "tls.key"')
        self.site.set("platform", 'enabled = true\ntemplates = "templates.toml"')
        self.site.set("datasets", f'scans = "{self.folder}/scans"')
        self.site.set("backend", f'environment = "environment.sh"\nshim = "{self.folder}/hansa-shim"\ntrial_job = false\n'
                                 f'module_paths = ["{self.folder}/modules"]')
        self.start()
        must(self.site, "token", "create", "--user", "ana")
        (self.folder / "scans/part").write_text("scanned")
        must(self.site, "dataset", "add", "own", str(self.folder / "scans"))
        self.ask("PUT", "/v1/prices/cpu", {"price": 9})
        self.site.stop()
        self.start()

    def test_the_site_fails_closed_without_any_of_its_files_and_folders(self):
        self.furnish()
        terms = self.terms()
        self.assertEqual(terms, [9, True, False, False])
        present = {str(path.relative_to(self.folder)) for path in (*self.folder.glob("*"), *self.folder.glob("state/*"))}
        self.assertEqual({name for name in present if not EXPENDABLE.fullmatch(name)}, {name.strip("/") for name in RELIED_ON})
        for name in RELIED_ON:
            for damage in damages_to(name):
                with self.subTest(name=name, damage=damage.__name__):
                    try:
                        with damage(self.folder / name):
                            self.assert_fails_closed(terms)
                        self.site.stop()
                        with damage(self.folder / name):
                            if self.starts():
                                self.assert_fails_closed(terms)
                            self.site.stop()
                    finally:
                        self.site.stop()
                        self.start()
                self.assertEqual(self.terms(), terms)

    def test_without_its_policy_file_a_site_keeps_its_last_rules_and_an_empty_file_has_none(self):
        self.start()
        terms = self.terms()
        self.site.stop()
        (self.folder / "policy.toml").unlink()
        self.site.start()
        self.assertIn("keeps its last rules", self.problems()["policy_missing_rules_kept"])
        must(self.site, "backup", str(self.folder / "backup"))
        must(self.site, "restore", str(self.folder / "backup"), str(self.folder / "restored"))
        self.assertIn("patients", (self.folder / "restored/policy.toml").read_text())
        self.assertEqual(self.terms(), terms)
        (self.folder / "policy.toml").touch()
        must(self.site, "reload")
        self.assertEqual(self.terms(), [0, True, True, True])
        wait_until(self.is_well, "the site is well again")

    def test_a_site_that_lost_its_state_is_not_backed_up_and_starts_only_as_its_refusal_says(self):
        self.start()
        self.ask("PUT", "/v1/prices/cpu", {"price": 9})
        self.site.kill()
        (self.folder / "hansa.sock").unlink()
        (self.folder / "state/prices.toml").unlink()
        self.assertIn("has lost", self.site.hansa("backup", str(self.folder / "backup")).stderr)
        shutil.rmtree(self.folder / "state")
        self.assertFalse(self.starts())
        self.assertFalse((self.folder / "state").exists())
        os.unlink(re.search(r"has lost .*journal\.db.* delete (\S+)$", self.site.log())[1])
        self.start()

    def test_a_reload_is_refused_while_a_file_of_the_site_is_lost(self):
        self.start()
        self.ask("PUT", "/v1/prices/cpu", {"price": 9})
        wait_until(lambda: self.is_well() and "prices.toml" in (self.folder / "clinic.inventory").read_text(), "it is noted")
        with removed(self.folder / "state/prices.toml"):
            self.assertIn("prices.toml", self.site.hansa("reload").stderr)
            self.assertEqual(self.terms()[0], 9)
        must(self.site, "reload")

    def test_status_names_a_lost_mailer_and_lost_keys_of_registries(self):
        for name in ("mailer", "auth.json"):
            (self.folder / name).write_text("{}")
            (self.folder / name).chmod(0o700)
        self.site.set("", f'mailer = "{self.folder}/mailer"')
        self.site.set("images", f'auth_file = "{self.folder}/auth.json"')
        self.start()
        wait_until(lambda: "auth_file" in (self.folder / "clinic.inventory").read_text(), "they are noted")
        for name in ("mailer", "auth.json"):
            with removed(self.folder / name):
                wait_until(lambda: name in self.problems().get("site_files_gone", ""), f"status names {name}")

    def test_a_site_whose_sandbox_stopped_working_takes_no_guests_until_its_operator_accepts_that(self):
        self.start()
        if "hansa:sandbox" not in must(self.site, "sites", "--json"):
            self.skipTest("this machine has no sandbox")
        (self.folder / "clinic.inventory").unlink()  # as for a new backup disk, which accepts no later loss
        self.site.stop()
        self.site.inside = [str(WITHOUT_NAMESPACES)]
        for _ in range(2):
            self.site.start()
            self.assertIn("backend.", self.problems()["protection_lost"])
            self.assertFalse(self.terms()[1])
            self.site.stop()
        (self.folder / "clinic.inventory").unlink()
        self.start()
        self.assertTrue(self.terms()[1])


@unittest.skipUnless(may_mount() and os.path.isdir("/dev/shm"), "needs root, to mount a disk")
class ItsDisks(Clinic):
    def mount_at_each_start(self, point):
        point.mkdir(exist_ok=True)
        disk = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/dev/shm")))
        disk.chmod(0o755)
        self.site.inside = ["sh", "-c", f'mount -n --bind {disk} {point} && exec "$@"', "-"]
        return disk

    def inside(self, *words):
        return subprocess.run(["nsenter", "--mount", "--target", str(self.site.process.pid), *words], text=True,
                              capture_output=True, check=False)

    def test_without_its_disk_no_backup_lands_on_the_disk_that_it_should_protect(self):
        backups = self.folder / "backups"
        disk = self.mount_at_each_start(backups)
        self.site.set("backup", f"folder = '{backups}'")
        self.start()
        wait_until(lambda: "event=backup_made" in self.site.log(), "a backup is made")
        self.assertFalse([code for code in self.problems() if "backup" in code])
        self.assertEqual(self.inside("umount", "-n", str(backups)).returncode, 0)
        self.assertIn("not mounted", self.site.hansa("backup", "--now").stderr)
        wait_until(lambda: "backup_failed" in self.problems(), "status warns while the daemon runs")
        self.site.stop()
        self.site.inside = []
        self.site.start()
        wait_until(lambda: "backup_failed" in self.problems(), "status warns after a start")
        self.assertEqual(list(backups.iterdir()), [])
        self.assertTrue(list(disk.glob("*.backup")))

    def test_backups_on_the_sites_own_disk_get_a_warning(self):
        self.site.set("backup", f"folder = '{self.folder}/backups'")
        self.start()
        wait_until(lambda: "backup_on_own_disk" in self.problems(), "status warns")

    def test_a_site_does_not_start_on_an_old_journal_below_its_mount_point(self):
        self.start()
        self.site.stop()
        (self.folder / "clinic.inventory").unlink()
        self.mount_at_each_start(self.folder / "state")
        self.site.set("limits", "disk_free_bytes_min = 1048576")
        self.site.set("backend", "guest_disks = false")
        self.site.start().stop()
        self.site.inside = []
        self.assertFalse(self.starts())
        self.assertIn("mount the disk", self.site.log())

    def test_status_names_a_data_set_whose_disk_is_gone(self):
        self.mount_at_each_start(self.folder / "scans")
        self.site.set("datasets", f'scans = "{self.folder}/scans"')
        self.start()
        wait_until(lambda: "datasets.scans" in (self.folder / "clinic.inventory").read_text(), "the data set is noted")
        self.inside("umount", "-n", str(self.folder / "scans"))
        self.assertIn("scans", wait_until(lambda: self.problems().get("site_files_gone"), "status names the folder"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
