#!/usr/bin/env python3
"""The checks of ./dev test find what they are there for. Each test has a small repository of its own."""
import json
import re
import shutil
import unittest

from repository import LINT, ROOT, Repository
from versions import VERSIONS, version_of

FAULTY = "int twice(int a) {\n  if (a > 0);\n  {\n    return a;\n  }\n}\n"
needs_linters = unittest.skipUnless(all(version_of(name) == version for name, version in VERSIONS.items()),
                                    "needs the linters of Debian 12")


@needs_linters
class ClangTidy(Repository):
    def tidy(self, *words):
        self.write({"build/compile_commands.json": json.dumps([
            {"directory": str(self.root), "file": str(source), "command": f"clang++ -c {source}"}
            for source in self.root.glob("*.cpp")])})
        return self.run_here(LINT / "tidy.py", "build", *words)

    def test_a_file_that_did_not_change_is_read_only_on_request(self):
        self.write({"old.cpp": FAULTY})
        self.record_as_passed()
        self.passes(self.tidy())
        self.fails(self.tidy("--all"), "old.cpp:2")

    def test_a_new_file_is_read_before_it_is_committed(self):
        self.record_as_passed()
        self.write({"new.cpp": FAULTY})
        self.fails(self.tidy(), "new.cpp:2")

    def test_a_changed_header_is_read_through_a_source_that_did_not_change(self):
        self.write({"old.cpp": '#include "header.hpp"\n', "header.hpp": ""})
        self.record_as_passed()
        self.write({"header.hpp": "inline " + FAULTY})
        self.fails(self.tidy(), "header.hpp:2")

    def test_a_file_that_only_moved_or_got_a_comment_is_not_read_again(self):
        self.write({"old.cpp": '#include "a/header.hpp"\n' + FAULTY, "a/header.hpp": "int other();\n"})
        self.record_as_passed()
        for step in (["mv", "old.cpp", "new.cpp"], ["mv", "a", "b"]):
            self.passes(self.run_here("git", *step))
        self.write({"new.cpp": '#include "b/header.hpp"\n// Doubles nothing.\n' + FAULTY})
        self.passes(self.tidy())
        self.write({"new.cpp": '#include "b/header.hpp"\n' + FAULTY.replace("0", "1")})
        self.fails(self.tidy(), "new.cpp:3")

    def test_a_file_is_read_when_a_string_that_looks_like_a_comment_changes_or_a_nolint_goes(self):
        silenced = FAULTY.replace(");", ");  // NOLINT")
        self.write({"a.cpp": FAULTY + 'auto url = R"sh()" http://a)sh";\n', "b.cpp": silenced})
        self.record_as_passed()
        self.write({"a.cpp": FAULTY + 'auto url = R"sh()" http://b)sh";\n', "b.cpp": FAULTY})
        for place in ("a.cpp:2", "b.cpp:2"):
            self.fails(self.tidy(), place)

    def test_a_clone_without_the_commit_reads_all_but_the_exempt_files(self):
        self.write({"old.cpp": FAULTY, "new.cpp": FAULTY, "tests/lint/exempt.txt": "old.cpp\n",
                    "tests/lint/passed.txt": "1" * 40})
        done = self.tidy()
        self.fails(done, "new.cpp:2")
        self.assertNotIn("old.cpp", done.stdout)

    def test_new_rules_are_applied_to_every_file(self):
        self.write({"old.cpp": FAULTY})
        self.record_as_passed()
        self.write({".clang-tidy": (ROOT / ".clang-tidy").read_text(encoding="utf-8") + "\n"})
        self.fails(self.tidy(), "old.cpp:2")


@needs_linters
class OtherChecks(Repository):
    def test_a_header_is_read_when_one_that_it_includes_changes(self):
        self.write({"include/a.hpp": "#include <cstddef>\n", "protocol/b.hpp": '#include "a.hpp"\nstd::size_t b();\n'})
        self.record_as_passed()
        self.assertIn("0 of 2", self.run_here(LINT / "headers.py").stdout)
        self.write({"include/a.hpp": ""})
        self.fails(self.run_here(LINT / "headers.py"), "b.hpp:2")

    def test_scripts_are_linted_unless_they_are_exempt(self):
        self.write({"tool": "#!/usr/bin/env bash\nrm $1\n", "tests/unused.py": "import os\n"})
        self.fails(self.run_here(LINT / "quick.py"), "SC2086")
        self.write({"tests/lint/exempt.txt": "tool\n"})
        self.fails(self.run_here(LINT / "quick.py"), "F401")
        self.write({"tests/lint/exempt.txt": "tool\ntests/unused.py\n"})
        self.passes(self.run_here(LINT / "quick.py"))

    def test_a_linter_of_another_version_is_skipped_with_a_message_but_not_in_ci(self):
        self.write({"tool": "#!/usr/bin/env bash\ntrue\n"})
        path = self.write_programs(shellcheck="echo version: 0.10.0; exit 1")
        done = self.run_here(LINT / "quick.py", PATH=path, CI="")
        self.passes(done)
        self.assertIn("skipped: the check with shellcheck needs version 0.9, and this machine has 0.10", done.stdout)
        self.fails(self.run_here(LINT / "quick.py", PATH=path, CI="true"), "needs version 0.9")

    def test_the_list_of_exempt_files_names_none_that_is_gone(self):
        self.write({"tests/lint/exempt.txt": "moved.cpp\n"})
        self.fails(self.run_here(LINT / "quick.py"), "moved.cpp")


class SkippedTests(Repository):
    SUITE = 'import unittest\n@unittest.skip("no tmux")\nclass Top(unittest.TestCase):\n    def test_it(self): pass\n'

    def skips(self, command, listed="", ci="true"):
        self.write({"tests/skipped.txt": listed, "build/CTestTestfile.cmake":
                    f"add_test(suite {command})\nset_tests_properties(suite PROPERTIES SKIP_RETURN_CODE 77)\n"})
        self.run_here("ctest", "--test-dir", "build", "--output-junit", "report.xml")
        return self.run_here(LINT / "skips.py", "build/report.xml", CI=ci)

    def test_a_skipped_python_suite_fails_in_ci_unless_it_is_listed_with_a_reason(self):
        self.write({"build/suite.py": self.SUITE + "unittest.main(verbosity=2)\n"})
        self.fails(self.skips("python3 suite.py"), "suite Top.test_it")
        self.passes(self.skips("python3 suite.py", ci=""))
        self.passes(self.skips("python3 suite.py", "suite Top.* no tmux here\n"))
        self.fails(self.skips("python3 suite.py", "suite Top.*\n"), "no reason")
        self.fails(self.skips("python3 suite.py", "other Top.* no tmux here\n"), "NOT LISTED")

    def test_a_suite_that_only_counts_its_skips_fails_too(self):
        self.write({"build/suite.py": self.SUITE + "unittest.main()\n"})
        self.fails(self.skips("python3 suite.py"), "suite (unnamed)")

    def test_a_program_that_skips_itself_as_a_whole_fails(self):
        self.fails(self.skips('sh -c "exit 77"'), "suite *")

    def test_a_skip_of_googletest_fails(self):
        self.write({"build/output": "[  SKIPPED ] All/Disk.FillsUp/fake (0 ms)\n[  PASSED  ] 0 tests.\n"})
        self.fails(self.skips("cat output"), "suite All/Disk.FillsUp/fake")

    def test_outside_ci_each_skip_has_its_reason_and_the_command_that_runs_it(self):
        self.write({"build/suite.py": self.SUITE + "unittest.main(verbosity=2)\n",
                    "build/output": "a.cpp:3: Skipped\nno tmux\n[  SKIPPED ] Top.Draws (0 ms)\n"})
        for command in ("python3 suite.py", "cat output", f'{LINT}/timed.py sh -c "echo no tmux && exit 77"'):
            self.assertRegex(self.skips(command, ci="").stdout, r"(?s)^skipped: no tmux\n +suite .*dev test --as-root suite\n$")


class Times(Repository):
    def test_the_cpu_time_of_a_test_includes_that_of_a_daemon_that_it_left(self):
        self.write({"build/busy.py": "import time\nwhile time.process_time() < 0.5: pass\n",
                    "build/suite": "pid=$(python3 busy.py & echo $!); while kill -0 $pid; do sleep 0.05; done\n",
                    "build/CTestTestfile.cmake": f"add_test(suite {LINT}/timed.py sh suite)\n"})
        self.passes(self.run_here("ctest", "--test-dir", "build", "--output-junit", "report.xml"))
        row = re.search(r"[\d.]+ +([\d.]+) +suite", self.run_here(LINT / "times.py", "build/report.xml").stdout)
        self.assertGreaterEqual(float(row[1]), 0.5)

    def test_a_timed_test_that_fails_or_is_killed_still_fails(self):
        self.assertEqual(self.run_here(LINT / "timed.py", "sh", "-c", "exit 3").returncode, 3)
        self.fails(self.run_here(LINT / "timed.py", "sh", "-c", "kill -9 $$"), "signal 9")


class Failures(Repository):
    def test_a_failed_test_is_named_with_its_error_or_else_with_its_last_lines(self):
        self.write({"build/noisy": "python3 -c 'assert 0, 42'; seq 100; false\n", "build/CTestTestfile.cmake":
                    'add_test(good true)\nadd_test(noisy sh noisy)\nadd_test(plain sh -c "echo no room && false")\n'})
        self.run_here("ctest", "--test-dir", "build", "--output-junit", "report.xml")
        self.assertEqual(self.run_here(LINT / "failures.py", "build/report.xml").stdout,
                         "FAILED: noisy\n    AssertionError: 42\nFAILED: plain\n    no room\n")


class Registered(Repository):
    def check(self, files):
        self.write({"tests/long/parts.sh": "python3 tests/b/test_slow.py", "tests/long/outside_ci.txt": "day\n",
                    "build/tests/CTestTestfile.cmake": 'add_test("day" "/x/tests/a/test_day.py")',
                    "build/compile_commands.json": "[]", "tests/a/test_day.py": "unittest.main()",
                    "tests/b/test_slow.py": "unittest.main()", **files})
        return self.run_here(LINT / "registered.py", "build")

    def test_a_file_of_tests_that_nothing_runs_is_named(self):
        self.passes(self.check({}))
        self.fails(self.check({"tests/a/test_day.py": ""}), "nothing runs tests/a/test_day.py")
        self.fails(self.check({"tests/b/test_day.py": "unittest.main()"}), "nothing runs tests/b/test_day.py")
        self.fails(self.check({"tests/b/day_test.cpp": ""}), "nothing compiles tests/b/day_test.cpp")

    def test_the_list_of_tests_outside_ci_names_none_that_is_gone(self):
        self.fails(self.check({"tests/long/outside_ci.txt": "night\n"}), "night")


class Packages(Repository):
    def installed_by(self, *words):
        """What ./dev asks of apt on a machine that has nothing. The installation fails, which ends it."""
        self.copy_dev()
        path = self.write_programs(**{"dpkg-query": "exit 1", "sudo": 'exec "$@"',
                                      "apt-get": '[ "$1" = update ] || { echo "$@" >asked; exit 1; }'})
        self.run_here("./dev", *words, PATH=path, HANSA_SKIP_PACKAGES="")
        return (self.root / "asked").read_text(encoding="utf-8")

    def test_the_demo_installs_neither_slurm_nor_what_tests_need(self):
        self.assertIn("libcaf-dev", self.installed_by("demo"))
        self.assertNotRegex(self.installed_by("demo"), "slurm|munge|gtest|gmock|rapidcheck|benchmark|clang-tidy|chromium")
        self.assertNotRegex(self.installed_by("demo"), "mkdocs")
        self.assertIn("mkdocs", self.installed_by("demo", "--keep"))
        self.assertIn("slurm-wlm", self.installed_by("demo", "--slurm"))
        self.assertIn("libgtest-dev", self.installed_by("test"))

    def test_every_demo_installs_what_the_package_of_the_daemon_recommends(self):
        settings = (ROOT / "deploy/packages/CMakeLists.txt").read_text(encoding="utf-8")
        recommended = set(re.search(r'HANSAD_PACKAGE_RECOMMENDS "(.+)"', settings)[1].split(", "))
        for form in ("--plain", "--keep", "--platform", "--slurm", "--kubernetes"):
            self.assertEqual(recommended - set(self.installed_by("demo", form).split()), set(), form)

    def test_no_required_compiler_or_linter_has_a_version_that_later_distributions_lack(self):
        self.assertNotRegex(self.installed_by("test"), r"clang\S*-\d")

    def test_without_apt_the_packages_are_listed(self):
        self.copy_dev()
        for program in ("bash", "dirname", "readlink", "realpath", "grep", "nproc"):
            (self.root / program).symlink_to(shutil.which(program))
        done = self.run_here("./dev", "demo", PATH=str(self.root), HANSA_SKIP_PACKAGES="")
        self.fails(done, "HANSA_SKIP_PACKAGES=1")
        self.assertRegex(done.stdout, "libcaf-dev .* slirp4netns")


class Toolchain(Repository):
    def provide(self, **programs):
        """Asks for g++ and CMake on a machine with these programs, and no other but the shell's usual ones."""
        self.write_programs(**programs)
        for program in ("bash", "head", "tail", "grep", "sort", "rm", "mkdir", "ln", "uname", "dirname", "mv", "install", "touch"):
            (self.root / "bin" / program).symlink_to(shutil.which(program))
        return self.run_here(ROOT / "cmake/toolchain", self.root / "tools", "g++", "cmake", PATH=f"{self.root}/bin", HANSA_SKIP_PACKAGES="")

    def test_new_enough_tools_are_taken_as_they_are(self):
        self.passes(self.provide(**{"g++": "echo 'g++ (Debian 16.1.0-3) 16.1.0'", "cmake": "echo cmake version 4.10.0", "micromamba": "exit 1"}))
        self.assertFalse((self.root / "tools").exists())

    def test_without_micromamba_each_old_or_missing_tool_is_named(self):
        done = self.provide(**{"g++": "echo 'g++ (Debian 12.2.0-14) 12.2.0'"})
        self.fails(done, "needs g++ 16 or newer, and this machine has 12.2.0")
        self.fails(done, "needs cmake 4.4 or newer, and this machine has none")

    def test_only_the_tool_that_is_too_old_is_fetched(self):
        self.passes(self.provide(**{"g++": "echo 16.2.0", "cmake": "echo cmake version 3.25.1", "micromamba": 'echo "$@" >>asked'}))
        self.assertRegex((self.root / "asked").read_text(encoding="utf-8"), r"\A[^\n]* -c conda-forge cmake>=4.4\n\Z")
        self.assertEqual(sorted(link.name for link in (self.root / "tools/bin").iterdir()), ["cmake", "cpack", "ctest"])

    def test_a_fetched_compiler_has_the_same_time_in_each_checkout_so_that_they_share_the_cache(self):
        self.write({"compiler": "#!/bin/sh\necho tools/g++/libgcc.a\n"})
        fetched = "tools/g++/bin/$(uname -m)-conda-linux-gnu-g++"
        self.passes(self.provide(cmake="echo 4.4.0", micromamba=f"install -D compiler {fetched}; touch -d @1000 {fetched}"))
        self.assertEqual((self.root / "tools/bin/c++").stat().st_mtime, 1000)


class Demo(Repository):
    """./dev with a project of empty targets, and a demo that prints its arguments."""

    def demo(self, *words):
        self.copy_dev()
        self.write({"deploy/demo/run": '#!/bin/sh\necho "runs $*"\n', "CMakeLists.txt": (
            "cmake_minimum_required(VERSION 4.4)\nproject(empty NONE)\n"
            "add_custom_target(demo_programs COMMAND true COMMENT few)\n"
            "add_custom_target(programs COMMAND true COMMENT all)\n")})
        (self.root / "deploy/demo/run").chmod(0o755)
        return self.run_here("./dev", "demo", *words, HANSA_BUILD_DIR="build").stdout

    def test_the_first_demo_builds_only_its_programs_quickly_and_shows_the_progress(self):
        self.assertRegex(self.demo(), r"\[1 of 1, .*\] few\nruns build-quick\n")

    def test_only_a_demo_that_stays_up_has_all_programs_and_the_page(self):
        cache = self.root / "build-quick/CMakeCache.txt"
        self.demo()
        self.assertRegex(cache.read_text(encoding="utf-8"), "HANSA_PAGE:.*=OFF")
        self.assertIn("] all\nruns build-quick --keep\n", self.demo("--keep"))
        self.assertRegex(cache.read_text(encoding="utf-8"), "HANSA_PAGE:.*=ON")

    def test_the_demo_takes_optimised_programs_that_were_built_before(self):
        self.write({"build/bin/hansad": ""})
        (self.root / "build/bin/hansad").chmod(0o755)
        self.assertIn("] few\nruns build\n", self.demo())


if __name__ == "__main__":
    unittest.main(verbosity=2)
