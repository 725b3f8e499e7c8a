"""Folders that arrive in pieces, and the data sets of organisations."""
import json
import random
import unittest

import support  # noqa: F401
from companies import PlatformSite, refusal
from sites import wait_until


def put(member, path, content, offset=0, length=None, modified_ms=0, selection="a", name="scans"):
    part = content[offset:][:length]
    head = {"path": path, "size": len(content), "modified_ms": modified_ms, "offset": offset, "length": len(part)}
    answer = member.ask(f"/v1/uploads/{name}/pieces?selection={selection}", json.dumps([head]).encode() + b"\n" + part, "PUT")
    return json.loads(answer.body)["received"][0] if answer.status == 200 else refusal(answer)


def finish(member, files, selection="a"):
    target = f"/v1/uploads/scans/finish?selection={selection}&files={files}"
    return wait_until(lambda: member.json(target, {})["state"].replace("storing", ""), "the upload is stored")


def versions(member):
    return [f"{each['name']}@{each['version']}" for each in member.json("/v1/datasets")["datasets"]]


def read(member, command):
    placement = {"datasets": [{"name": "scans"}], "sites": ["wujiang"]}
    return member.log_of(member.submit(f'cd "$HANSA_DATASET_SCANS" && {command}', placement=placement))


class Uploads(PlatformSite):
    pools = {"wujiang": PlatformSite.pools["wujiang"]}

    @classmethod
    def configure(cls):
        cls.home.set("volumes", "quota_bytes = 3000000")
        cls.home.set("limits", f"chunk_store_bytes_max = {64 << 20}")

    def setUp(self):
        self.ana = self.company(self.id()[-40:])

    def restart(self):
        self.home.kill()
        self.home.start()

    def test_pieces_that_come_twice_or_too_early_do_no_harm(self):
        dice, arrived = random.Random(1), 0
        content = dice.randbytes(300).hex().encode()
        while arrived < len(content):
            self.assertEqual(finish(self.ana, 1), "incomplete")
            offset, length = min(len(content), max(0, arrived + dice.randint(-50, 20))), dice.randrange(80)
            arrived = min(len(content), max(arrived, offset + length)) if offset <= arrived else arrived
            self.assertEqual(put(self.ana, "一/a b", content, offset, length, 86_400_000), arrived)
        self.assertEqual(finish(self.ana, 1), "stored")
        self.assertEqual(read(self.ana, "stat -c %Y */*; cat */*"), "86400\n" + content.decode())

    def test_an_upload_and_its_last_answer_outlast_the_daemon(self):
        put(self.ana, "a", b"123456", length=4)
        self.restart()
        self.assertEqual(self.ana.json("/v1/uploads")["uploads"], [{"name": "scans", "bytes": 4}])
        self.assertEqual((put(self.ana, "a", b"123456", offset=4), finish(self.ana, 1)), (6, "stored"))
        self.restart()
        self.assertEqual((finish(self.ana, 1), versions(self.ana)), ("stored", ["scans@1"]))
        self.assertEqual(self.ana.json("/v1/uploads")["uploads"], [])

    def test_a_folder_that_changed_meanwhile_keeps_only_its_unchanged_files(self):
        for path in ("same", "changed", "deleted"):
            put(self.ana, path, b"old\n")
        self.assertEqual(put(self.ana, "same", b"old\n", length=0, selection="b"), 4)
        self.assertEqual(put(self.ana, "changed", b"new\n", length=0, modified_ms=1, selection="b"), 0)
        self.assertEqual(finish(self.ana, 2, "b"), "incomplete")
        put(self.ana, "changed", b"new\n", modified_ms=1, selection="b")
        self.assertEqual(finish(self.ana, 2, "b"), "stored")
        self.assertEqual(read(self.ana, "grep . *"), "changed:new\nsame:old\n")

    def test_colleagues_have_one_share_for_input_files_also_after_a_restart(self):
        colleague, other, noise = self.ana.invite("Bo"), self.company("Neighbour"), random.Random(3)

        def upload(member):
            return member.ask("/v1/files", noise.randbytes(2_000_000))

        chunks = sorted(chunk for _ in range(20) for chunk in json.loads(upload(self.ana).body).get("chunks", []))
        self.restart()
        # Asking for her chunks keeps them from being dropped to make room.
        self.assertEqual([who.json("/v1/chunks/missing", {"hashes": chunks})["missing"] for who in (self.ana, colleague)], [[], chunks])
        self.assertEqual([upload(who).status for who in (self.ana, colleague, other)], [429, 429, 201])

    def test_colleagues_share_data_sets_and_one_quota_and_others_nothing(self):
        colleague, other, content = self.ana.invite("Bo"), self.company("Other"), random.Random(2).randbytes(2_000_000)
        put(self.ana, "a", content)
        self.assertEqual((put(other, "a", content, length=0), other.json("/v1/uploads")["uploads"]), (0, []))
        self.assertEqual((finish(self.ana, 1), finish(other, 1)), ("stored", "incomplete"))
        self.assertEqual((versions(colleague), versions(other)), (["scans@1"], []))
        self.assertEqual(other.ask("/v1/datasets/scans", method="DELETE").status, 404)
        self.assertEqual(read(colleague, "wc -c <a"), "2000000\n")
        self.assertEqual(put(colleague, "b", content, name="more"), (409, "volume_quota"))
        self.assertEqual(put(other, "b", content, name="more"), len(content))
        self.assertEqual(colleague.ask("/v1/datasets/scans", method="DELETE").status, 204)
        wait_until(lambda: put(colleague, "b", content, name="more") == len(content), "the room is free again")
        self.assertIn(colleague.me["user"],
                      [line["actor"] for line in self.operator.json("/v1/audit")["lines"] if line["act"] == "remove_dataset"])

    def test_discarding_keeps_the_versions_and_an_operator_removes_them(self):
        put(self.ana, "empty", b"")
        finish(self.ana, 1)
        put(self.ana, "a", b"12", length=1, selection="b")
        self.ana.ask("/v1/uploads/scans", method="DELETE")
        self.assertEqual((self.ana.json("/v1/uploads")["uploads"], versions(self.ana)), ([], ["scans@1"]))
        self.home.hansa("dataset", "remove", "scans", "--user", f"org:{self.ana.org}", check=True)
        self.assertEqual((finish(self.ana, 1), versions(self.ana)), ("incomplete", []))

    def test_wrong_names_and_bodies_are_refused(self):
        for wrong in ({"path": "../a"}, {"path": "/a"}, {"path": ""}, {"selection": "a/b"}, {"name": "A"}, {"offset": 2}):
            self.assertEqual(put(self.ana, **{"path": "a", "content": b"1", **wrong})[0], 400, wrong)
        for body in (b"", b"{}\n", b"[]\nmore", b'[{"path": "a", "size": 9, "length": 2}]\n1'):
            self.assertEqual(self.ana.ask("/v1/uploads/scans/pieces?selection=a", body, "PUT").status, 400, body)
        self.assertEqual((put(self.ana, "a", b"1"), put(self.ana, "a/b", b"1")[0]), (1, 409))
        self.assertEqual(put(self.newcomer(), "a", b"1")[0], 403)


if __name__ == "__main__":
    unittest.main()
