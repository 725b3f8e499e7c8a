// What a Slurm with slurmdbd knows longer than its controller does.
#include <fstream>

#include "tests/contract/backend/slurm_fixture.hpp"

namespace hansa {
namespace {

using namespace std::chrono_literals;

class SlurmAccountingTest : public SlurmBackendTest {
 protected:
  void SetUp() override {
    if (!has_accounting()) GTEST_SKIP() << "HANSA_SLURM_ACCOUNTING=1 has the test Slurm come with a slurmdbd";
  }
};

// Stands before the real sacct, and fails the first time as that does while slurmdbd is away.
class SacctThatFailsOnce {
 public:
  explicit SacctThatFailsOnce(const std::string& folder) {
    std::filesystem::create_directory(folder);
    std::ofstream(folder + "/sacct") << "#!/bin/sh\nmkdir " << folder
                                     << "/asked 2>/dev/null || exec /usr/bin/sacct \"$@\"\n"
                                     << "echo 'Problem talking to the database: Connection refused' >&2\nexit 1\n";
    std::filesystem::permissions(folder + "/sacct", std::filesystem::perms(0755));
    ::setenv("PATH", (folder + ":" + path_).c_str(), 1);
  }
  ~SacctThatFailsOnce() { ::setenv("PATH", path_.c_str(), 1); }

 private:
  const std::string path_ = std::getenv("PATH");
};

// Without it a cancel that happened while the daemon was away would be taken for the machine's failure.
TEST_F(SlurmAccountingTest, AnEndThatTheControllerForgotIsToldAsItWasAccounted) {
  perform(start_of(run, {.script = "sleep 600"}));
  ASSERT_TRUE(site.await<RunStarted>(run));
  site.down();
  shell("scancel -n " + name());
  site.until_over(run);
  const auto accounted = "sacct -nX -o State -j $(cat " + control(run) + "/submitted) | grep -q CANCELLED";
  ASSERT_TRUE(eventually([&] { return shell(accounted) == 0; }));
  std::this_thread::sleep_for(3s);  // what ends as a controller comes up may be its own doing
  kill_and_forget();
  make_slurm_whole();
  site.log.clear();
  const SacctThatFailsOnce sacct(site.folder.path() + "/bin");
  site.up();
  perform(LookForRun{run});
  const auto ended = site.await<RunEnded>(run);
  ASSERT_TRUE(ended);
  EXPECT_EQ(ended->outcome.state, FinalState::cancelled);
  EXPECT_EQ(ended->outcome.reason.text(), "cancelled in Slurm");
}

}  // namespace
}  // namespace hansa
