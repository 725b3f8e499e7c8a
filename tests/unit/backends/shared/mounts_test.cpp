#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "hansa/types/mount_path.hpp"
#include "src/backends/shared/account.hpp"
#include "src/backends/slurm/slurm_limits.hpp"
#include "src/base/os/process_limits.hpp"
#include "src/node/accelerators/cdi_spec.hpp"
#include "src/node/shim/cards/cdi_devices.hpp"
#include "src/node/shim/root/mount_tree.hpp"

namespace hansa {
namespace {

TEST(MountPath, IsNeverOverAFolderOfTheSystemOrTheSite) {
  const auto is_free = [](const char* path) { return may_mount_at(path, {"/srv/a/site"}, {"/data/shared/"}); };
  for (const auto* path : {"/home/ana/p", "/opt/conda", "/tmp/p", "/usr2", "/srv/a/site2", "/data/shared/p"})
    EXPECT_TRUE(is_free(path)) << path;
  for (const auto* path : {"", "p", "/", "/usr/local/p", "/var", "/tmp", "/tmp/", "/home/../etc", "//etc", "/srv/a",
                           "/srv/a/site/p", "/data/shared", "/data"})
    EXPECT_FALSE(is_free(path)) << path;
}

TEST(SubmittersGroup, CountsOnlyForAMember) {
  const Account account{.gid = 100, .groups = {100, 200}};
  EXPECT_EQ(with_group(account, 200).gid, 200u);
  for (const std::int64_t other : {0L, -1L, (1L << 32) + 200}) EXPECT_EQ(with_group(account, other).gid, 100u);
}

TEST(SubmittersLimits, AreThoseThatTheClusterPropagates) {
  const auto kept = [](const std::string& taken, const std::string& left) {
    const auto text = "\nPropagateResourceLimits = " + taken + "\nPropagateResourceLimitsExcept = " + left + "\n";
    return limits_among("CPU=1,MEMLOCK=2,STACK=3", propagated_limits(text));
  };
  EXPECT_EQ(kept("ALL", "(null)"), "CPU=1,MEMLOCK=2,STACK=3");
  EXPECT_EQ(kept("(null)", "MEMLOCK,cpu"), "STACK=3");
  EXPECT_EQ(kept("NONE", "(null)"), "");
}

class Mounts : public ::testing::Test {
 protected:
  Mounts() {
    for (const auto* name : {"/image/usr/lib", "/work", "/scratch", "/cdi"})
      std::filesystem::create_directories(top_ + name);
    spec_.cards.cdi = {.folders = {top_ + "/cdi"}, .words = {"nvidia"}};
  }
  ~Mounts() override { std::filesystem::remove_all(top_); }

  void put(const std::string& name, const std::string& text = "") const { std::ofstream(top_ + name) << text; }
  // Their sources, by path.
  std::map<std::string, std::string> built() const {
    std::map<std::string, std::string> sources;
    for (const auto& each : tree_.build(top_ + "/scratch").value_or(std::vector<Bind>()))
      sources[each.path] = each.source;
    return sources;
  }

  const std::string top_ = ::testing::TempDir() + "hansa-mounts-" + random_name();
  const std::string image_ = top_ + "/image", work_ = top_ + "/work";
  MountTree tree_{image_, {work_}};
  RunSpec spec_;
};

TEST_F(Mounts, APathThatIsMissingIsMadeWithoutChangingTheRoot) {
  ASSERT_TRUE(tree_.add({Bind::writable, work_, "/home/ana/p"}));
  auto sources = built();
  EXPECT_EQ(sources["/usr"], image_ + "/usr");
  EXPECT_EQ(sources["/home/ana/p"], work_);
  EXPECT_TRUE(std::filesystem::is_directory(sources["/"] + "/home/ana/p"));
  EXPECT_FALSE(std::filesystem::exists(image_ + "/home"));
}

TEST_F(Mounts, ALinkOnTheWayDoesNotLeadTheMountOverAnotherFolder) {
  std::filesystem::create_symlink("/usr", image_ + "/data");
  ASSERT_TRUE(tree_.add({Bind::writable, work_, "/data/lib"}));
  EXPECT_EQ(tree_.source_of("/usr/lib"), image_ + "/usr/lib");
  EXPECT_EQ(built()["/data/lib"], work_);
}

TEST_F(Mounts, LinksOfAnImageStayInItAndMayFormACircle) {
  std::filesystem::create_symlink("../../../usr/./lib", image_ + "/lib");
  std::filesystem::create_symlink("circle", image_ + "/circle");
  EXPECT_EQ(tree_.resolved("/lib/x"), "/usr/lib/x");
  EXPECT_TRUE(tree_.add({Bind::writable, work_, "/circle/p"}));
}

TEST_F(Mounts, AFolderWithManyEntriesTakesFewMounts) {
  for (int number = 0; number < 200; ++number) put("/image/usr/lib/" + std::to_string(number));
  ASSERT_TRUE(tree_.add({Bind::read_only, work_, "/usr/lib/driver"}));
  auto sources = built();
  EXPECT_EQ(sources.size(), 5u);
  EXPECT_EQ(sources["/.image"], image_);
  EXPECT_EQ(std::filesystem::read_symlink(sources["/usr/lib"] + "/7"), "/.image/usr/lib/7");
}

TEST_F(Mounts, TheJobsOwnFolderIsNeverRebuilt) {
  put("/work/file");
  ASSERT_TRUE(tree_.add({Bind::writable, work_, "/p"}));
  EXPECT_TRUE(tree_.add({Bind::read_only, image_, "/p/.venv"}));
  EXPECT_FALSE(tree_.add({Bind::read_only, image_, "/p/file/env"}));
  EXPECT_EQ(built()["/p"], work_);
}

constexpr const char* cdi_as_json = R"({"kind": "made.up/npu", "devices": [
	{"name": "0", "containerEdits": {"deviceNodes": [{"path": "/dev/npu0"}]}},
	{"name": "npu1", "containerEdits": {"deviceNodes": [{"path":"\/dev\/npu1"}]}}],
	"containerEdits": {"env": ["A=b=c"], "hooks": [{"args": ["--link", "x.1::/lib/x", "--folder", "/lib"]}]}})";

TEST_F(Mounts, TheOnlyKindOfAMachineGivesTheJobsDevicesAlone) {
  put("/cdi/npu.json", "\xEF\xBB\xBF" + std::string(cdi_as_json) + "\r\n");
  put("/cdi/broken.yaml", "{");
  spec_.environment = {"LD_LIBRARY_PATH=/own"};
  EXPECT_EQ(add_cdi_devices("1", spec_), "");
  EXPECT_EQ(spec_.mounts.drivers,
            (std::vector<Bind>{{Bind::link, "x.1", "/lib/x"}, {Bind::writable, "/dev/npu1", "/dev/npu1"}}));
  EXPECT_EQ(spec_.environment, (std::vector<std::string>{"A=b=c", "LD_LIBRARY_PATH=/own:/lib"}));
}

TEST_F(Mounts, AMissingDeviceOrABrokenSpecificationIsNamed) {
  EXPECT_EQ(add_cdi_devices("0", spec_), "");
  put("/cdi/npu.json", cdi_as_json);
  spec_.cards.cdi.kind = "made.up/npu";
  EXPECT_NE(add_cdi_devices("0,2", spec_).find("device 2"), std::string::npos);
  put("/cdi/npu.json", "kind: x\r\ndevices: ]\r\n");
  EXPECT_NE(add_cdi_devices("0", spec_).find("npu.json: line 2"), std::string::npos);
}

TEST(Cdi, WhatIsNoSpecificationIsRefused) {
  for (const auto& text :
       std::vector<std::string>{"", "# nothing", "[1]", "&a {kind: *a}", std::string(5'000, '['),
                                "{kind: a/b, devices: [{containerEdits: {mounts: [{hostPath: x}]}}]}"})
    EXPECT_NE(parse_cdi(text).problem, "") << text;
}

}  // namespace
}  // namespace hansa
