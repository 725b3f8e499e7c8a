"""docs/operators/bad-morning.md, word by word. Its pictures go to build/screenshots as morning-*.png.

With HANSA_ALL_PICTURES=1 it makes the Chinese ones too. Copy them all to docs/operators/pictures.
"""
import json
import shlex
import shutil
import unittest
from pathlib import Path

from test_readme import DEADLINE_S, PROGRAMS, PlatformSite, Reader, blocks, free_ports

PAGE = "docs/operators/bad-morning.md"


def in_browser(port, scene):
    world = dict(port=port, scene=scene, build=str(Path(PROGRAMS).parent), chromium=shutil.which("chromium"), deadline=DEADLINE_S * 1000)
    words = ["env", f"WORLD={json.dumps(world)}", "node", str(Path(__file__).with_name("bad_morning.mjs"))]
    return f"{shlex.join(words)}\n" if world["chromium"] else ""


class Tutorial(Reader):
    def test_the_chinese_page_has_the_same_commands(self):
        self.assertEqual(blocks(PAGE.replace("docs", "docs/zh")), blocks(PAGE))

    def test_an_operator_finds_the_failing_node_also_after_a_crash_and_learns_whom_to_call(self):
        port = free_ports(1)
        *morning, crash, repair, loss, stop = blocks(PAGE)
        script = "".join([
            "trap 'hansa cancel taihu-1 && hansa wait taihu-1 || true; kill $(jobs -p) || true; wait' EXIT\n", *morning,
            "until grep -q job_started taihu/state/events; do sleep 0.1; done\n", crash,
            "curl -fs --unix-socket $HANSA_SOCKET localhost/readyz\n", in_browser(port, "failing"),
            repair, loss, in_browser(port, "lost"), stop])
        printed = self.follow(script.replace(":7720", f":{free_ports(3)}").replace(":7780", f":{port}"), plays_nodes=True,
                              deadline_s=3 * DEADLINE_S)
        self.assertEqual([line for line in printed.splitlines() if line.startswith(("taihu is well", "taihu is not"))],
                         ["taihu is well", *["taihu is not well: 1 problem"] * 2, "taihu is well", "taihu is well"], printed)
        self.assertIn("\nready\n", printed)
        for line in "".join(blocks(PAGE, "text")).splitlines():
            for piece in line.split("…"):
                self.assertIn(" ".join(piece.split()), " ".join(printed.split()))


class Contact(PlatformSite):
    @classmethod
    def configure(cls):
        cls.sites.taihu.set("", 'contact = "ops@example.org"')

    def test_only_the_sites_own_people_see_a_contact(self):
        self.assertIn("ops@example.org", str(self.operator.json("/v1/sites")))
        company = self.company("Lakeside")
        self.assertNotIn("ops@example.org", str([company.json(path) for path in ("/v1/sites", "/v1/capacity")]))


if __name__ == "__main__":
    unittest.main()
