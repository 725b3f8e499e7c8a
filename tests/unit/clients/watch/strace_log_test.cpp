#include "src/clients/command/watch/strace_log.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace hansa::client {
namespace {

FileUses uses_in(const std::string& text) {
  RunTrace trace;
  std::istringstream log(text);
  read_strace_log(log, "/first", trace);
  return trace.uses;
}

TEST(StraceLog, AChildThatRunsBeforeItsForkReturnsHasTheFolderOfItsParent) {
  const auto uses = uses_in(R"(7 fchdir(3</scenes>) = 0
7 vfork( <unfinished ...>
8 execve("render", ["render", " = 1"], 0x7f /* 3 vars */) = 0
8 chdir("/other")  = 0
8 +++ exited with 0 +++
7 <... vfork resumed>) = 8
7 open("a", O_RDONLY) = 3</scenes/a>)");
  EXPECT_TRUE(uses.at("/scenes/render").is_run);
  EXPECT_TRUE(uses.at("/scenes/a").is_read);
}

TEST(StraceLog, ThreadsShareTheirFolder) {
  EXPECT_TRUE(uses_in(R"(7 clone3({flags=CLONE_VM|CLONE_FS} => {parent_tid=[8]}, 88) = 8
8 chdir("/other") = 0
7 access("a", R_OK) = 0)")
                  .contains("/other/a"));
}

TEST(StraceLog, NamesKeepTheirBytesWhateverTheyLookLike) {
  const auto uses = uses_in(R"(7 openat(4</a\76b>, "\347\272\271 \"O_TRUNC\" = -1\n", O_RDONLY) = 3)");
  EXPECT_TRUE(uses.at("/a>b/纹 \"O_TRUNC\" = -1\n").is_read);
}

TEST(StraceLog, AFileThatTheRunMadeIsNoInputAndFailedOrCutCallsDoNotCount) {
  const auto uses = uses_in(R"(7 renameat(AT_FDCWD</d>, "draft", AT_FDCWD</d>, "out") = 0
7 open("/d/out", O_RDONLY) = 3
7 open("/d/none", O_RDONLY) = -1 ENOENT (No such file or directory)
7 open("/d/cut)");
  EXPECT_EQ(uses.size(), 2U);
  EXPECT_TRUE(uses.at("/d/out").is_written);
  EXPECT_FALSE(uses.at("/d/out").is_read);
}

}  // namespace
}  // namespace hansa::client
