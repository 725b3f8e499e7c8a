// Which regions behind centres get a job whose site has published its system, and which get that system too.
#include <gtest/gtest.h>

#include <map>

#include "tests/sim/centres/regional.hpp"

namespace hansa::sim {
namespace {

using std::chrono::seconds;

// Only gansu's region may have the system. Guizhou lies behind the same centres.
struct SystemForOneRegion : Regional, SystemGuard {
  std::map<std::string, bool> told_of_system;  // by the hosts that got an award

  bool may_send(const JobSystem& /*system*/, const SiteName& /*site*/) const override { return true; }
  bool may_send_behind_centre(const std::string& region) const override { return region == "cn/r1"; }

  void SetUp() override {
    systems = this;
    plan.duration = seconds(90);
    found(Layout::tiers, {{"gansu", 1}, {"guizhou", 2}});
    federation.listen([this](const Send& send) {
      const auto* award = std::get_if<Award>(&send.message);
      if (award == nullptr || send.to.value.starts_with("centre")) return;
      for (const auto& task : award->tasks) told_of_system[send.to.value] |= task.request->system->exists();
    });
  }
  JobRequest in_system() const {
    auto wanted = request();
    auto& root = wanted.system.edit().volumes.emplace_back();
    root.kind = VolumeKind::environment;
    root.mount = "/";
    wanted.system.edit().architecture = "x86_64";
    return wanted;
  }
};

TEST_F(SystemForOneRegion, TheNextJobRunsInAnotherRegionWhoseHostLearnsNothingOfTheSystem) {
  submit(0, in_system());
  submit(0, in_system());
  pass(seconds(30));
  EXPECT_EQ(told_of_system, (std::map<std::string, bool>{{"gansu", true}, {"guizhou", false}}));
  EXPECT_EQ(named("gansu").machine().alive() + named("guizhou").machine().alive(), 2U);
}

TEST_F(SystemForOneRegion, AJobThatAsksForAnotherRegionGoesThereWithoutIt) {
  auto wanted = in_system();
  wanted.wishes.region = "cn/r2";
  submit(0, wanted);
  pass(seconds(30));
  EXPECT_EQ(told_of_system, (std::map<std::string, bool>{{"guizhou", false}}));
}

TEST_F(SystemForOneRegion, JobsThatNeedAModuleWaitForTheRegionThatMayHaveIt) {
  auto wanted = in_system();
  wanted.wishes.host_labels = {"module:gromacs"};
  submit(0, wanted);
  submit(0, wanted);
  pass(seconds(30));
  EXPECT_EQ(told_of_system, (std::map<std::string, bool>{{"gansu", true}}));
}

}  // namespace
}  // namespace hansa::sim
