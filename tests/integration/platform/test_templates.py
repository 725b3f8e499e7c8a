"""The operator's catalogue, and the jobs that companies make of it."""
import json
import random
import signal
import subprocess
import unittest
from pathlib import Path

import support  # noqa: F401
from companies import Member, PlatformSite, refusal
from sites import PROGRAMS, wait_until

SHOW = '#!/bin/sh\nprintf "%s\\n" "$@"\n'
TEXTS = [f"t{i}" for i in range(15)]


def field(name, kind, more=""):
    return f'[[template.field]]\nname = "{name}"\ntype = "{kind}"\ntitle = "A field"\n{more}\n'


def template(name, command, *rest):
    head = f'[[template]]\nname = "{name}"\ntitle = {{ en = "Show", zh = "显示" }}\n'
    return f"{head}command = {json.dumps(command)}\n" + "\n".join(rest) + "\n"


def shows(name, *fields):
    return template(name, ["./show", *(f"{{{each}}}" for each, *_ in fields)], 'files = ["show"]',
                    *(field(*each) for each in fields))


CATALOGUE = "".join([
    shows("texts", *((each, "text") for each in TEXTS)),
    shows("texts-and-data", *((each, "text") for each in TEXTS), ("data", "dataset")),
    template("typed", ["echo", "--count={count}", "{rate}", "{mode}", "{note}"], 'resources = { cpus = 2, time = "10m" }',
             field("count", "integer", "min = 1\nmax = 9"), field("rate", "number", "max = 0.5\ndefault = 1e-5"),
             field("mode", "choice", 'choices = ["a", 2]\ndefault = "a"'), field("note", "text", 'default = "none"')),
    template("line", ["sh", "-c", 'echo "$1"', "sh", "{x}"], field("x", "text")),
    template("variables", ["env"])])


class Templates(PlatformSite):
    @classmethod
    def configure(cls):
        cls.file = Path(cls.home.folder, "templates.toml")
        cls.file.write_text(CATALOGUE, encoding="utf-8")
        cls.file.with_name("show").write_text(SHOW)
        cls.home.set("platform", 'templates = "templates.toml"')
        cls.home.inside = ["env", "OF_THE_DAEMON=1"]

    def setUp(self):
        self.ana = self.company(self.id()[-40:])
        self.addCleanup(self.file.write_text, CATALOGUE, encoding="utf-8")

    def submit(self, name, **values):
        return self.ana.json(f"/v1/templates/{name}/jobs", {"values": values, "options": {"sites": "taihu"}})["id"]

    def check(self, text, encoding="utf-8"):
        self.file.write_text(text, encoding=encoding)
        return subprocess.run([f"{PROGRAMS}/hansad", "--check", self.home.config], text=True, capture_output=True, check=False)

    def test_any_text_arrives_as_one_argument(self):
        dice = random.Random(1)
        signs = [*" '\"\\;|&*?~<>%=训", "$HOME", "$(echo a)", "`echo b`", "${1}", "{t0}", " --gpus 8", "#HANSA --hold"]
        self.ana.ask("/v1/datasets/my-scans.1/files?path=a", b"1", "PUT")
        self.ana.json("/v1/datasets", {"name": "my-scans.1"})
        for name, more in (("texts", {}), ("texts-and-data", {"data": "my-scans.1@1"})):
            values = {each: "".join(dice.choices(signs, k=dice.randint(1, 12))) for each in TEXTS}
            lines = self.ana.log_of(self.submit(name, **values, **more)).splitlines()
            self.assertEqual(lines[:len(TEXTS)], list(values.values()))
            self.assertEqual([path[0] for path in lines[len(TEXTS):]], ["/"] * len(more))

    def test_the_command_lists_quotes_and_submits_with_defaults(self):
        self.assertRegex(self.ana.hansa("template", "list").stdout, r"typed +Show")
        self.assertRegex(self.ana.hansa("template", "show", "typed").stdout, r"count +integer +1\.\.9")
        self.assertIn("taihu", self.ana.hansa("template", "submit", "typed", "--test-only").stdout)
        job = self.ana.hansa("template", "submit", "typed", "count=03", "mode=2", "-t", "5m", "--parsable").stdout.strip()
        self.assertEqual(self.ana.log_of(job), "--count=3 0.00001 2 none\n")
        shown = self.ana.json(f"/v1/jobs/{job}")
        self.assertEqual((shown["name"], shown["time_limit_s"], shown["request"]["cores_per_node"]), ("typed", 300, 2))

    def test_a_job_gets_no_variable_of_the_daemon(self):
        log = self.ana.log_of(self.submit("variables"))
        self.assertIn("HANSA_SITE=taihu", log)
        self.assertNotIn("OF_THE_DAEMON", log)

    def test_python_is_unbuffered_in_a_template_of_any_user(self):
        bo = Member(self.port, self.local("bo").token)
        self.assertIn("PYTHONUNBUFFERED=1\n", bo.log_of(bo.json("/v1/templates/variables/jobs", {})["id"]))

    def test_python_is_unbuffered_in_a_companys_job_that_does_not_say_otherwise(self):
        local = Member(self.port, self.local("li").token)
        for user, variables, value in (self.ana, {}, "1"), (self.ana, {"PYTHONUNBUFFERED": ""}, ""), (local, {}, ""):
            job = user.json("/v1/jobs", {"script": "#!/bin/sh\necho is:$PYTHONUNBUFFERED", "environment": variables})["id"]
            self.assertIn(f"is:{value}\n", user.log_of(job))

    def test_a_wrong_value_is_refused_by_its_field(self):
        for name, value, why in (("count", "", "must be given"), ("count", 10, "from 1 to 9"), ("count", 1.5, "whole"),
                                 ("count", "1 2", "whole"), ("rate", "nan", "from 0 to 0.5"), ("mode", "b", "one of a, 2"),
                                 ("note", "--help", "options"), ("note", "@list", "options"), ("note", ["a"], "a text"),
                                 ("note", "a\n#SBATCH -N 2", "control"), ("note", "a" * 1025, "1024"), ("gpus", 8, "no field")):
            answer = self.ana.ask("/v1/templates/typed/jobs", {"values": {"count": 1, name: value}})
            self.assertEqual(answer.status, 400)
            self.assertRegex(json.loads(answer.body)["detail"], f"{name}.*{why}|{why}.*{name}")
        self.assertEqual(self.ana.ask("/v1/templates/variables/jobs", {"options": {"export": "ALL"}}).status, 400)
        self.assertEqual(refusal(self.ana.ask("/v1/templates/other/jobs", {})), (404, "template_not_found"))
        unknown = self.ana.ask("/v1/templates/texts-and-data/jobs", {"values": dict.fromkeys([*TEXTS, "data"], "scans")})
        self.assertIn("data set scans", json.loads(unknown.body)["detail"])
        self.assertEqual(self.ana.json("/v1/jobs?history=all")["jobs"], [])
        self.assertEqual(self.newcomer().ask("/v1/templates/variables/jobs", {}).status, 403)

    def test_the_check_names_the_line_of_a_mistake(self):
        text = field("x", "text")
        for command, rest, message in (
                (["sh", "-c", "echo {x}"], text, "4: command: {x} stands inside"),
                (["/bin/bash", "-eo", "pipefail", "-c", "{x}"], text, "4: command: '{x}' would be run"),
                (["bash", "--rcfile", "rc", "-c", "{x}"], text, "4: command: '{x}' would be run"),
                (["php8.2", "-r", "{x}"], text, "4: command: '{x}' would be run"),
                (["env", "A=b", "{x}"], text, "4: command: '{x}' would be run"),
                (["{x}"], text, "4: command: '{x}' would be run"),
                (["echo", "{y}"], text, "4: command: '{y}' names no field"),
                (["echo"], text, "4: command: it does not use the field 'x'"),
                ("echo a", "", "4: 'command' in [[template]] must be a list"),
                (["echo", "{x}"], field("x", "integer", "default = -1"), "9: default: must be a whole number"),
                (["echo", "{x}"], field("x", "choice"), "5: choices:"),
                (["true"], 'resources = { time = "soon" }', "5: resources: --time:"),
                (["true"], 'files = ["absent"]', "5: files: can't read"),
                (["true"], 'image = "oci-archive:absent.tar"', "5: image: can't read"),
                (["true"], 'description = { en = "Only" }', "5: 'description'"),
                (["true"], template("a", ["true"]), "6: name: 'a' is declared twice")):
            done = self.check(template("a", command, rest))
            self.assertEqual(done.returncode, 78, message)
            self.assertIn(f"templates.toml:{message}", done.stderr)

    def test_a_value_may_follow_a_script(self):
        for script in (["env", "A=b", "php", "a.php"], ["python3", "-c", "a=1"], ["bash", "run.sh", "-c"]):
            self.assertNotIn("templates.toml", self.check(template("a", [*script, "{x}"], field("x", "text"))).stderr)

    def test_a_catalogue_from_windows_is_read(self):
        for encoding in ("utf-8-sig", "utf-16"):
            self.assertNotIn("templates.toml", self.check(CATALOGUE.replace("\n", "\r\n"), encoding).stderr)
        self.assertIn("templates.toml is not UTF-8", self.check(CATALOGUE, "gbk").stderr)

    def test_a_reload_takes_a_good_catalogue_and_keeps_it_after_a_bad_one(self):
        for text, event in ((CATALOGUE + template("new", ["true"]), "event=reloaded"), ("[[template", "reload_refused")):
            self.file.write_text(text, encoding="utf-8")
            self.home.process.send_signal(signal.SIGHUP)
            wait_until(lambda: event in self.home.log(), event)
            last = self.ana.json("/v1/templates")["templates"][-1]
            self.assertEqual((last["name"], last["title"]["zh"]), ("new", "显示"))


if __name__ == "__main__":
    unittest.main()
