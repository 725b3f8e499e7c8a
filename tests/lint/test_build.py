#!/usr/bin/env python3
"""cmake/HansaCompile.cmake, in a small project with a system header of its own."""
import os
import shutil
import unittest

from repository import ROOT, Repository

PROJECT = """cmake_minimum_required(VERSION 4.4)
project(small CXX)
set(CMAKE_UNITY_BUILD ON)
set(HANSA_GENERATED ${CMAKE_BINARY_DIR}/generated)
include_directories(${CMAKE_SOURCE_DIR} ${HANSA_GENERATED})
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
include(cmake/HansaCompile.cmake)
add_library(hansa_wire INTERFACE)
add_executable(program)
hansa_units(program "parts/*")
hansa_compile(full program)
"""


class SmallProject(Repository):
    COMPILER = "clang++-22"

    def setUp(self):
        super().setUp()
        self.write({"CMakeLists.txt": PROJECT, "cmake/precompiled/libraries.hpp": "#include <kernel.h>\n",
                    "cmake/precompiled/types.hpp": "", "cmake/precompiled/instances.cpp": "",
                    "parts/main.cpp": "int main() { return VERSION; }\n"})
        shutil.copy(ROOT / "cmake/HansaCompile.cmake", self.root / "cmake")
        shutil.copy(ROOT / "cmake/precompiled/launch", self.root / "cmake/precompiled")
        self.install_header("#define VERSION 1\n", packed_at=1_000)
        self.configure()

    def configure(self):
        self.passes(self.run_here("cmake", "-B", "build", "-G", "Ninja", f"-DCMAKE_CXX_COMPILER={self.COMPILER}",
                                  "-DCMAKE_CXX_COMPILER_LAUNCHER=ccache", f"-DCMAKE_CXX_FLAGS=-isystem {self.root}/system"))

    def install_header(self, text, packed_at):
        """As a package manager does: the file keeps the time at which its package was made."""
        self.write({"system/kernel.h": text})
        os.utime(self.root / "system/kernel.h", (packed_at, packed_at))

    def build_and_run(self):
        self.passes(self.run_here("ninja", "-C", "build", CCACHE_DIR=str(self.root / "cache"),
                                  CCACHE_SLOPPINESS="pch_defines,time_macros,include_file_mtime,include_file_ctime"))
        return self.run_here("build/program").returncode


@unittest.skipUnless(shutil.which(SmallProject.COMPILER), "needs clang 22")
class QuickBuild(SmallProject):
    def edit_source(self):
        self.write({"parts/main.cpp": "int main() { return VERSION + 0; }\n"})

    def test_an_updated_system_header_is_compiled_in_though_its_time_is_old(self):
        self.assertEqual(self.build_and_run(), 1)
        self.install_header("#define VERSION 22\n", packed_at=2_000)
        self.edit_source()
        self.assertEqual(self.build_and_run(), 22)

    def test_an_update_that_changes_only_the_time_of_a_header_breaks_nothing(self):
        self.assertEqual(self.build_and_run(), 1)
        self.install_header("#define VERSION 1\n", packed_at=2_000)
        self.edit_source()
        self.assertEqual(self.build_and_run(), 1)

    def test_a_new_comment_in_a_precompiled_header_breaks_nothing(self):
        self.write({"cmake/precompiled/types.hpp": "constexpr int number = 1;\n"})
        self.build_and_run()
        self.write({"cmake/precompiled/types.hpp": "constexpr int number = 1;  // any\n"})
        self.edit_source()
        self.assertEqual(self.build_and_run(), 1)

    def test_a_new_source_is_compiled_without_a_line_that_names_it(self):
        self.build_and_run()
        self.write({"parts/more.cpp": "int more() { return 7; }\n", "parts/main.cpp": "int more();\nint main() { return more(); }\n"})
        self.assertEqual(self.build_and_run(), 7)


class OptimisedBuild(SmallProject):
    COMPILER = "g++"

    def build_with_type(self, number):
        self.write({"cmake/precompiled/types.hpp": f"constexpr int number = {number};\n"})
        return self.build_and_run()

    def test_the_cache_gives_no_precompiled_header_of_an_earlier_change_to_the_types(self):
        self.write({"parts/main.cpp": "int main() { return number; }\n"})
        for number in (2, 3):
            shutil.rmtree(self.root / "build")
            self.configure()
            self.assertEqual(self.build_with_type(1), 1)
            self.assertEqual(self.build_with_type(number), number)

    def test_a_new_checkout_gets_the_precompiled_header_from_the_cache_though_the_compiler_is_a_script(self):
        self.write_programs(**{"c++": 'exec g++ "$@"'})
        self.COMPILER = self.root / "bin/c++"
        for checked_out_at in (1_000, 2_000):
            os.utime(self.root / "cmake/precompiled/libraries.hpp", (checked_out_at, checked_out_at))
            shutil.rmtree(self.root / "build")
            self.configure()
            self.run_here("ccache", "--zero-stats", CCACHE_DIR=str(self.root / "cache"))
            self.build_and_run()
        self.assertIn("\ncache_miss\t0\n", self.run_here("ccache", "--print-stats", CCACHE_DIR=str(self.root / "cache")).stdout)


if __name__ == "__main__":
    unittest.main(verbosity=2)
