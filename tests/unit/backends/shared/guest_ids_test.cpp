#include "src/backends/shared/guest_ids.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tests/support/temporary_folder.hpp"

namespace hansa::test {
namespace {

class GuestIdsTest : public testing::Test {
 protected:
  static constexpr uid_t first = 1'900'000'000;

  GuestIdsTest() { EXPECT_TRUE(folders.make_root().ok()); }
  static GuestIds two_ids(const RunFolders& folders) {
    SandboxSettings settings;
    settings.has_ids = false;  // so that it reads no earlier run
    settings.ids_from = first;
    settings.ids = 2;
    return {settings, folders};
  }
  static StartRun start_of(const std::string& user, std::uint64_t job) {
    return {.run = {.job = {.number = job}, .epoch = {1}}, .request = JobRequest{.user = user}};
  }
  // A user who gets this id at a site without guests.
  std::string user_with(uid_t id, std::string name) const {
    while (two_ids(folders).account_for(start_of(name, 1))->uid != id) name += "x";
    return name;
  }
  std::string control_file(std::uint64_t job, const char* name) const {
    return folders.control_of(start_of("", job).run) + name;
  }
  // Returns 0 if the run gets no id.
  uid_t start(const std::string& user, std::uint64_t job) {
    const auto account = ids.account_for(start_of(user, job));
    EXPECT_TRUE(folders.make(start_of(user, job).run).ok());
    std::ofstream(control_file(job, "/spec")) << "spec";
    return account ? account->uid : 0;
  }

  TemporaryFolder state;
  RunFolders folders{state.path()};
  GuestIds ids = two_ids(folders);
  const std::string ana = user_with(first, "ana"), bo = user_with(first + 1, "bo"), cy = user_with(first, "cy");
};

TEST_F(GuestIdsTest, AnIdPassesToAnotherUserOnlyWhenAllItsRunsHaveEnded) {
  EXPECT_EQ(start(ana, 1), first);
  EXPECT_EQ(start(ana, 2), first);
  EXPECT_EQ(start(bo, 3), first + 1);
  std::ofstream(control_file(1, "/status")) << "ended";
  EXPECT_EQ(start(cy, 4), 0U);
  std::ofstream(control_file(2, "/status")) << "ended";
  EXPECT_EQ(start(cy, 5), first);
}

TEST_F(GuestIdsTest, AStartLooksAtNoRunOfAUserWithAnotherId) {
  start(ana, 1);
  std::ofstream(control_file(1, "/status")) << "a look would take the run for ended";
  start(bo, 2);
  std::filesystem::remove(control_file(1, "/status"));
  EXPECT_EQ(start(cy, 3), 0U);
}

}  // namespace
}  // namespace hansa::test
