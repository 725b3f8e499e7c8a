#include "src/node/shim/exec_as.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>

namespace hansa {
namespace {

using ::testing::HasSubstr;

// Both streams, and then the exit code.
std::string said_by(const std::vector<std::string>& words, const std::string& program) {
  std::string line = HANSA_SHIM_PATH;
  for (const auto& word : words) line += " " + word;
  auto* pipe = ::popen((line + " " + program + " 2>&1; echo $?").c_str(), "r");
  std::string text;
  for (int c = std::fgetc(pipe); c != EOF; c = std::fgetc(pipe)) text += static_cast<char>(c);
  ::pclose(pipe);
  return text;
}

TEST(ExecAs, GivesTheProgramTheLimitsOfJobs) {
  EXPECT_EQ(said_by(exec_as_words(300, {}), "sh -c 'ulimit -S -n; ulimit -S -c; exit 7'"), "300\n0\n7\n");
}

TEST(ExecAs, LeavesTheProgramNothingOfRoot) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can become another user";
  const auto said = said_by(exec_as_words(0, ExecUser{4321, 4322, {4323, 4324}}), "cat /proc/self/status");
  for (const auto* line : {"Uid:\t4321\t4321\t4321\t4321\n", "Gid:\t4322\t4322\t4322\t4322\n", "Groups:\t4323 4324",
                           "CapPrm:\t0000000000000000\n"})
    EXPECT_THAT(said, HasSubstr(line));
}

TEST(ExecAs, NamesAProgramThatIsMissing) {
  EXPECT_EQ(said_by(exec_as_words(300, {}), "/nonexistent/sbatch"),
            "/nonexistent/sbatch can't be started: No such file or directory\n127\n");
}

TEST(ExecAs, StartsNothingForAUserThatItCannotRead) {
  for (const auto* numbers : {"", "300 5", "300 five 5", "300 -1 5", "300 4294967295 5"}) {
    const auto said = said_by({"--exec", numbers, "--"}, "echo ran");
    EXPECT_THAT(said, HasSubstr("can't be")) << numbers;
    EXPECT_THAT(said, ::testing::Not(HasSubstr("ran\n"))) << numbers;
  }
}

}  // namespace
}  // namespace hansa
