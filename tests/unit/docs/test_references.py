"""The generated pages say what their sources say. tests/integration/readme compares the configuration with the programs."""
import json
import sys
import unittest

from pages import ROOT

sys.path.insert(0, str(ROOT / "docs"))
import generate  # noqa: E402
import routes  # noqa: E402


class Routes(unittest.TestCase):
    def setUp(self):
        self.api = json.loads(routes.OPENAPI.read_text(encoding="utf-8"))

    def test_the_pages_on_rights_and_on_backups_are_current(self):
        for make, file in ((generate.rights_page, generate.RIGHTS_PAGE), (generate.backup_page, generate.BACKUP_PAGE)):
            self.assertTrue(make(self.api) == file.read_text(encoding="utf-8"), f"{file} is out of date: run ./dev docs")

    def test_a_mistake_in_a_new_operation_is_named(self):
        for change, words in (({"x-callers": []}, "who may call"), ({"x-callers": ["users"]}, "unknown caller"),
                              ({"x-callers": ["anybody"]}, "go together"), ({"security": []}, "go together"),
                              ({"operationId": None}, "of its own"), ({"operationId": "get_job"}, "of its own"),
                              ({"x-run": "on_worker"}, "unknown key")):
            self.api["paths"]["/v1/new"] = {"get": {"operationId": "get_new", "x-callers": ["user"], **change}}
            self.assertRegex("\n".join(routes.faults(self.api)), f"^GET /v1/new: .*{words}.*$")


class ApiReference(unittest.TestCase):
    def test_it_is_current(self):
        made = generate.api_page(json.loads(generate.OPENAPI.read_text(encoding="utf-8")))
        self.assertTrue(made == generate.API_PAGE.read_text(encoding="utf-8"), "out of date: run ./dev docs")

    def test_fields_within_lists_are_shown_with_their_bounds(self):
        file = {"type": "object", "required": ["size"], "properties": {"size": {"type": "integer", "maximum": 9}}}
        schema = {"properties": {"files": {"type": ["array", "null"], "items": file, "description": "as in *.png"}}}
        self.assertEqual(list(generate.fields(schema)),
                         [r"- `files` (list of object or null): as in \*.png", "  - `size` (integer; required; at most 9)"])


class ConfigurationReference(unittest.TestCase):
    def test_a_key_gets_its_comment_its_range_and_its_default(self):
        sample = "# Runs jobs.\n[backend]\n# How nice\n# jobs are. Allowed: 0 to 19.\n#nice = 10\n"
        self.assertEqual(list(generate.setting_blocks(sample)),
                         ["## `[backend]`", "Runs jobs.",
                          "**`nice`**: How nice jobs are. Allowed: 0 to 19. Default: `10`."])

    def test_common_forms_are_left_to_the_introduction_and_bounds_stay(self):
        for allowed, shown in (("true or false.", ""), ("a whole number from 1 to 9 (seconds).", " Allowed: 1 to 9 (seconds)."),
                               ("a number from 3.0 to 9.0.", " Allowed: a number from 3.0 to 9.0."),
                               ("a path, absolute or relative to this file's folder, or empty.", " Allowed: a path, or empty."),
                               ('a size from 0 to 8TiB, as a number of bytes or as in "512MiB".', " Allowed: a size from 0 to 8TiB.")):
            self.assertEqual(generate.setting(f"Does. Allowed: {allowed}", True, "k", "1"), f"**`k`**: Does.{shown} Default: `1`.")


if __name__ == "__main__":
    unittest.main()
