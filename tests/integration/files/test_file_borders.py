"""What one user's files mean to the others: a hash gives nothing, and no file or folder holds them up."""
import hashlib
import http.client
import json
import select
import shutil
import unittest
from pathlib import Path

import support  # noqa: F401
from hanging_folder import with_hanging_folder
from person import USER, AtHome, Person, needs_root
from sites import DEADLINE_S, free_port_pair, wait_until
from web_site import Client

OTHER = "man"  # an account that every Debian has
ASK_MISSING = """import http.client, os, socket, sys
origin = http.client.HTTPConnection("localhost")
origin.sock = socket.socket(socket.AF_UNIX)
origin.sock.connect(os.environ["HANSA_SOCKET"])
origin.request("POST", "/v1/chunks/missing", sys.argv[1])
print(origin.getresponse().read().decode())"""


def hash_of(text):
    return hashlib.blake2b(text.encode(), digest_size=32).hexdigest()


def naming(text):
    entry = {"path": "f", "kind": "file", "size_bytes": len(text), "chunks": [hash_of(text)]}
    return {"script": "#!/bin/sh\ncat f\n", "inputs": {"entries": [entry]}}


class WithTokens(AtHome):
    @classmethod
    def configure(cls):
        cls.port = free_port_pair()
        cls.home.set("", f'http = "127.0.0.1:{cls.port}"')

    def token(self, name, *options):
        return Client(self.port, self.home.hansa("token", "create", "--user", name, *options).stdout.strip())


@needs_root
class KnowingAHash(WithTokens):
    def has(self, client, text):
        is_present = not client.json("/v1/chunks/missing", {"hashes": [hash_of(text)]})["missing"]
        answer = client.ask("/v1/jobs", {**naming(text), "held": True})
        self.assertEqual(answer.status, 201 if is_present else 400, answer.body)
        return is_present

    def test_inputs_and_results_are_their_users_alone_also_in_a_state_folder_without_claims(self):
        self.me.shell("printf input > a; hansa submit -W --sites away --input a --output b --wrap 'printf result > b'")
        owner, others = self.token(USER, "--account", USER), [self.token(USER), self.token("bob")]
        self.home.stop()
        shutil.rmtree(f"{self.home.folder}/state/owners")  # as release 0.2.0 left it
        self.home.start()
        self.home.sees(self.sites.away)
        for text in ("input", "result"):
            self.assertEqual([self.has(each, text) for each in (owner, *others)], [True, False, False])

    def test_results_of_a_token_are_not_those_of_the_local_user_of_its_name(self):
        namesake = self.token(USER)
        self.home.hansa("wait", namesake.submit("printf theirs"))
        self.assertFalse(self.has(self.token(USER, "--account", USER), "theirs"))
        self.assertTrue(self.has(namesake, "theirs"))

    def test_a_job_at_another_site_has_its_own_inputs_and_no_others_of_its_user(self):
        self.me.shell("printf kept > a; hansa submit -H --input a --wrap true; printf sent > a")
        question = json.dumps({"hashes": [hash_of("kept"), hash_of("sent")]})
        said = self.me.output(f"python3 -c '{ASK_MISSING}' '{question}'", "--sites away")
        self.assertEqual(json.loads(said), {"missing": [hash_of("kept")]})

    def test_an_operator_who_was_shown_a_jobs_source_may_submit_it_again(self):
        ann, operator = self.token("ann"), self.token("ops", "--role", "operator")
        ann.json("/v1/files", b"source")
        job = ann.json("/v1/jobs", naming("source"))["id"]
        self.assertFalse(self.has(operator, "source"))
        operator.json(f"/v1/jobs/{job}/source")
        self.assertTrue(self.has(operator, "source"))


@needs_root
class SharesOfFiles(WithTokens):
    @classmethod
    def configure(cls):
        super().configure()
        cls.home.set("limits", 'chunk_store_bytes_max = "64MiB"\nbundle_bytes_max = "2TiB"')
        cls.home.set("limits", "chunks_present_for_all = true")

    def test_a_user_whose_share_is_full_is_refused_and_another_is_not(self):
        submit = "head -c {}M /dev/urandom > data; hansa submit -H --input data --wrap true"
        refused = Person(self.home, "lp").run(submit.format(64))
        self.assertEqual(refused.returncode, 75, refused.stderr)
        self.assertIn("limits.upload_share_percent", refused.stderr)
        Person(self.home, OTHER).shell(submit.format(4))

    def test_while_a_huge_sparse_file_is_read_the_jobs_of_others_are_placed(self):
        huge = self.me.sbatch("true", "-H --sites away")
        self.me.shell(f"truncate -s 1T sparse; scontrol release {huge}")
        zeros = hash_of("\0" * (4 << 20))
        wait_until(Path(f"{self.home.folder}/state/chunks/{zeros[:2]}/{zeros}.zst").exists, "the file is being read")
        self.assertEqual(Person(self.home, OTHER).output("echo $HANSA_SITE", "--sites away"), "away")
        self.assertEqual(self.home.state(huge), "PENDING")

    def test_an_operator_can_let_chunks_count_for_all(self):
        self.token("ann").json("/v1/files", b"common")
        self.assertEqual(self.token("bob").ask("/v1/jobs", naming("common")).status, 201)


@needs_root
class AFolderThatHangs(WithTokens):
    """In the daemon's own mount namespace it is a FUSE file system that nobody serves."""

    @classmethod
    def configure(cls):
        super().configure()
        cls.home.set("backend", 'run_as = "nobody"')
        cls.hanging = f"{cls.sites.folder}/hanging"
        cls.home.inside = with_hanging_folder(cls.hanging)
        if not cls.home.inside:
            raise unittest.SkipTest("this machine mounts no FUSE file system")

    def test_its_submissions_are_refused_and_the_api_serves_others_meanwhile(self):
        user = self.token(OTHER, "--account", OTHER)
        job = json.dumps({"script": "#!/bin/sh\n", "folder": {"path": f"{self.hanging}/project"}})
        # Together they wait longer than any deadline of this test.
        waiting = [http.client.HTTPConnection("127.0.0.1", self.port, timeout=DEADLINE_S) for _ in range(50)]
        for connection in waiting:
            self.addCleanup(connection.close)
            connection.request("POST", "/v1/jobs", job, {"Authorization": f"Bearer {user.token}"})
        self.assertEqual(self.me.output("id -un", "--sites home"), "nobody")
        self.assertIn("home", self.home.hansa("status").stdout)
        answered = select.select([each.sock for each in waiting], [], [], DEADLINE_S)[0]
        self.assertLess(len(answered), len(waiting))
        first = next(each for each in waiting if each.sock in answered)
        self.assertIn(b"does not answer", first.getresponse().read())


if __name__ == "__main__":
    unittest.main()
