#include "src/backends/registry.hpp"

#include <gtest/gtest.h>

#include <set>

#include "src/backends/slurm/slurm_settings.hpp"

namespace hansa {
namespace {

TEST(BackendRegistry, AnUnknownNameIsRefusedWithTheKnownOnes) {
  const auto made = make_backend("pbs", {});
  ASSERT_FALSE(made.ok());
  EXPECT_EQ(made.error().kind, ErrorKind::usage);
  for (const auto& kind : backend_kinds()) EXPECT_NE(made.error().text.find(kind.name), std::string::npos) << kind.name;
}

TEST(BackendRegistry, EachKeyBelongsToOneBackendAndStandsInItsTableOrTheCommonOne) {
  std::set<std::string> names;
  for (const auto& kind : backend_kinds()) {
    for (const auto& key : kind.keys) {
      EXPECT_TRUE(key.table == kind.name || key.table == std::string_view("backend")) << key.key;
      EXPECT_TRUE(names.insert(std::string(key.table) + "." + key.key).second) << key.key;
    }
  }
}

TEST(BackendRegistry, TraitsFollowTheSettingsOfTheChosenBackendAlone) {
  OwnSettings own;
  EXPECT_TRUE(backend_traits("slurm", own).sees_local_folders);
  own.of<SlurmSettings>().ssh = "login1";
  own.of<SlurmSettings>().runs = "/shared";
  EXPECT_FALSE(backend_traits("slurm", own).sees_local_folders);
  EXPECT_EQ(backend_traits("slurm", own).runs_folder, "/shared");
  EXPECT_EQ(backend_traits("process", own).runs_folder, "");
}

TEST(OwnSettings, AreEqualByTheirValuesWhetherSetOrDefault) {
  OwnSettings set;
  set.of<SlurmSettings>().qos = "";
  EXPECT_TRUE(set == OwnSettings());
  set.of<SlurmSettings>().qos = "low";
  EXPECT_FALSE(set == OwnSettings());
  EXPECT_FALSE(OwnSettings() == set);
}

}  // namespace
}  // namespace hansa
