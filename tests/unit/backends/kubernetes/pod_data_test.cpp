// Volumes in the claim, and layers that are opened to a pod's user.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "src/backends/kubernetes/image_layer.hpp"
#include "src/backends/kubernetes/open_image.hpp"
#include "src/backends/kubernetes/pod_manifest.hpp"
#include "src/backends/kubernetes/pod_run.hpp"
#include "src/backends/kubernetes/pod_view.hpp"
#include "src/backends/kubernetes/pod_volumes.hpp"
#include "src/node/pod/claim_files.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/backends/kubernetes/loopback.hpp"

namespace hansa::kubernetes {
namespace {

class VolumesInClaim : public ::testing::Test {
 protected:
  VolumesInClaim() { std::filesystem::create_directories(staged.folder + "/inner"); }

  Result<std::string> place(const std::string& part) { return place_volume(staged, part, {"taihu"}, plan); }
  Json pod() const { return pod_manifest(plan, pool, {SiteName{"taihu"}, "hansa-1-0"}, PodPrograms{}); }

  test::TemporaryFolder folder;
  const StagedVolume staged{{.bytes = 1'000}, folder.path() + "/abc/files"};
  PodPlan plan{.per_node = {.accelerators = 8}, .claim = "data"};
  PodPool pool{.resource = "nvidia.com/gpu"};
};

TEST_F(VolumesInClaim, AJobMountsOnlyItsOwnFilesAndNoLinkAmongThem) {
  std::filesystem::create_symlink("../..", staged.folder + "/link");
  EXPECT_FALSE(place("link").ok());
  plan.view.mounts.brought = {{Bind::read_only, *place("inner"), "/data"}};
  EXPECT_EQ(
      pod()["spec"]["containers"][1]["volumeMounts"].back(),
      Json(
          {{"name", "hansa-claim"}, {"mountPath", "/data"}, {"subPath", "taihu-abc/files/inner"}, {"readOnly", true}}));
  EXPECT_EQ(plan.copied_bytes, 0u);
}

TEST_F(VolumesInClaim, ADataSetOfTheOperatorIsMountedFromTheTemplatesVolume) {
  pool.pod_template =
      Json::parse(R"({"spec": {"containers": [{"volumeMounts": [{"name": "sets", "mountPath": "/sets"}]}]}})");
  plan.view.mounts.brought = {{Bind::read_only, "/sets/imagenet", "/data"}};
  EXPECT_EQ(pod()["spec"]["containers"][1]["volumeMounts"].back(),
            Json({{"name", "sets"}, {"mountPath", "/data"}, {"subPath", "imagenet"}, {"readOnly", true}}));
}

TEST_F(VolumesInClaim, OneThatLacksAMountPointIsCopied) {
  std::vector<Bind> mounts{{Bind::read_only, *place(""), "/data"}, {Bind::writable, "/hansa/work", "/data/inner"}};
  copy_volumes_without_mount_points(mounts, plan);
  EXPECT_EQ(plan.claimed.size(), 1u);
  mounts[1].path = "/data/other";
  copy_volumes_without_mount_points(mounts, plan);
  EXPECT_EQ(mounts[0].source, "/hansa/volumes/0");
  EXPECT_EQ(plan.copied_bytes, 1'000u);
}

TEST_F(VolumesInClaim, TheFillerHasNoAcceleratorsAndWaitsInNoQueue) {
  pool.pod_template = Json::parse(R"({"metadata": {"labels": {"kueue.x-k8s.io/queue-name": "q"}},
                                      "spec": {"schedulingGates": [{"name": "gate"}]}})");
  ASSERT_TRUE(place("").ok());
  for (const char* word : {"nvidia.com/gpu", "kueue", "schedulingGates"}) {
    EXPECT_THAT(pod().dump(), ::testing::HasSubstr(word));
    EXPECT_THAT(filler_manifest(pod(), {.fills = plan.claimed}).dump(), ::testing::Not(::testing::HasSubstr(word)));
  }
}

TEST_F(VolumesInClaim, IdleOnesGoOnlyForRoomOrWithTheCacheAndThoseInUseNever) {
  const ClaimIndex index(folder.path() + "/index");
  for (const char* name : {"idle", "later", "used"}) index.note({name, staged.folder, 100}, true);
  index.note({"evicted", folder.path() + "/gone", 100}, true);
  const auto removed_for = [&](std::uint64_t bytes) {
    std::string names;
    for (const auto& volume : index.to_remove({"used"}, bytes)) names += volume.name + " ";
    return names;
  };
  EXPECT_EQ(removed_for(0), "evicted ");
  EXPECT_EQ(removed_for(150), "evicted idle ");
  EXPECT_EQ(removed_for(9'000), "evicted idle later ");
}

TEST_F(VolumesInClaim, AFillerThatLosesTheDaemonLeavesTheFilesOfTheNext) {
  auto ends = channel_pair();
  const auto of_next = folder.path() + "/scans/files/a";
  const auto next = std::async(std::launch::async, [&] {
    if (ends.first.receive()) std::ofstream(of_next) << "scan";
    ::shutdown(ends.first.socket(), SHUT_RDWR);
  });
  EXPECT_FALSE(fill_claim(ends.second, folder.path(), "scans", "").ok());
  EXPECT_TRUE(std::filesystem::exists(of_next));
}

TEST(RunsOnSeveralNodes, OneHoldsUpOnlyItsOwnPoolAndOnlyUntilItHasItsNodes) {
  PodRun placed{.pool = "a100", .pods = {{"0"}, {"1"}}, .placed_since = {}};
  EXPECT_TRUE(holds_up(placed, {.pool = "a100", .pods = placed.pods}));
  EXPECT_FALSE(holds_up(placed, {.pool = "cpu", .pods = placed.pods}));
  for (auto& pod : placed.pods) pod.instance = "takes its files";
  EXPECT_FALSE(holds_up(placed, {.pool = "a100", .pods = placed.pods}));
}

TEST(LayerOfImage, AFullDiskIsNoVerdictOnTheImage) {
  const test::TemporaryFolder folder;
  const std::string& layout = folder.path();
  std::filesystem::create_directories(layout + "/blobs/sha256");
  std::ofstream(layout + "/blobs/sha256/a") << std::string(1'024, '\0');
  images::LayoutImage image;
  image.manifest.layers.emplace_back().digest = "sha256:a";
  image.config_text = R"({"rootfs": {"diff_ids": ["sha256:a"]}})";
  const images::UnpackLimits limits{.bytes_max = 9'000, .free_bytes_min = UINT64_MAX};
  const std::atomic<bool> stop = false;
  const auto opened = open_image({layout, image, limits, stop}, layout + "/opened", 1);
  ASSERT_FALSE(opened.ok());
  EXPECT_EQ(opened.error().kind, ErrorKind::overloaded);
}

TEST(LayerOfImage, TarReadsTheOpenedLayerInEachFormat) {
  const test::TemporaryFolder folder;
  const auto shell = [&](const std::string& line) {
    return std::system(("cd " + folder.path() + " && " + line).c_str());
  };
  const auto program = "root/" + std::string(90, 'a') + "/miniconda3/python";
  ASSERT_EQ(shell("umask 77; mkdir -p $(dirname " + program + "); seq 999 >" + program + "; chmod 4700 " + program), 0);
  for (const auto& [format, owner] : {std::pair{"gnu", 65'534u}, {"pax", 1'000'650'000u}, {"ustar", 0u}}) {
    ASSERT_EQ(shell(std::string("tar cf in --owner 7 --group 7 --format ") + format + " ./root"), 0);
    std::ifstream in(folder.path() + "/in");
    std::ofstream out(folder.path() + "/out");
    const auto read = [&](std::size_t bytes) {
      std::string piece(bytes, '\0');
      return piece.substr(0, in.read(piece.data(), std::ssize(piece)).gcount());
    };
    std::string last;
    ASSERT_TRUE(make_layer_readable({read, [&](std::string_view bytes) { return (out << bytes).flush().good(); },
                                     [&](const LayerEntry& entry) { last = entry.path; }},
                                    owner));
    EXPECT_EQ(last, "/" + program);
    EXPECT_EQ(shell("[ $(tar tvf out | grep -c 'rwxr-xr-x " + std::to_string(owner) + "/') = 4 ]"), 0) << format;
    EXPECT_EQ(shell("tar xOf out | cmp - " + program), 0) << format;
  }
}

}  // namespace
}  // namespace hansa::kubernetes
