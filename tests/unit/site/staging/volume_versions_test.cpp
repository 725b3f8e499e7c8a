// A host keeps one copy of a data set, and takes what it can from it for the next version or attempt.
#include "tests/unit/site/staging/volume_sites.hpp"

namespace hansa::staging {
namespace {

// Its parameter is the number of files that share the data set's bytes.
class VolumeVersions : public VolumeSites, public testing::WithParamInterface<std::size_t> {
 protected:
  static constexpr std::size_t set_bytes = 32 * mebibyte;

  VolumeVersions() {
    for (std::size_t file = 0; file < GetParam(); ++file)
      folder_.write("set/" + std::to_string(file), noise(set_bytes / GetParam(), file + 1));
    first_ = *upload("set");
  }
  void limit_cache() {
    host_options_.cache_bytes_max = set_bytes * 6 / 5;
    restart();
  }
  Volume next_version() {
    folder_.write("set/0", folder_.read("set/0").replace(1'000, 7, "changed"));
    sent_bytes_ = 0;
    return *upload("set");
  }
  bool is_cached_whole(const Volume& volume) {
    return !cached(volume).empty() && upload(cached(volume))->hash == volume.hash;
  }

  Volume first_;
};

INSTANTIATE_TEST_SUITE_P(Files, VolumeVersions, testing::Values(1, 128));

TEST_P(VolumeVersions, AHostStoresADataSetOnce) {
  ASSERT_EQ(stage(first_), ReasonCode::none);
  EXPECT_LT(tree_bytes(host_options_.cache_folder), set_bytes + mebibyte);
}

TEST_P(VolumeVersions, AChangeSendsOneChunkToACacheThatHasRoomForOneVersion) {
  limit_cache();
  ASSERT_EQ(stage(first_), ReasonCode::none);
  ended_up_to_ = 1;
  restart();
  const auto second = next_version();
  ASSERT_EQ(stage(second, 2), ReasonCode::none);
  EXPECT_LT(sent_bytes_, 5 * mebibyte);
  EXPECT_TRUE(is_cached_whole(second));
  EXPECT_TRUE(cached(first_).empty() || is_cached_whole(first_));
}

TEST_P(VolumeVersions, AVersionInUseStaysWholeAndSharesItsUnchangedFiles) {
  limit_cache();
  ASSERT_EQ(stage(first_), ReasonCode::none);
  EXPECT_EQ(stage(next_version(), 2) == ReasonCode::none, GetParam() > 1);
  EXPECT_TRUE(is_cached_whole(first_));
}

TEST_P(VolumeVersions, DamageInTheCacheDoesNotPassToTheNextVersion) {
  ASSERT_EQ(stage(first_), ReasonCode::none);
  const auto last = cached(first_) + "/" + std::to_string(GetParam() - 1);
  ::chmod(folder_.path(last).c_str(), 0644);
  folder_.write(last, noise(set_bytes / GetParam(), 999));
  ::chmod(folder_.path(last).c_str(), 0444);
  const auto second = next_version();
  ASSERT_EQ(stage(second, 2), ReasonCode::none);
  EXPECT_TRUE(is_cached_whole(second));
}

TEST_P(VolumeVersions, ATransferGoesOnAfterARestartFromWhatIsWritten) {
  limit_cache();
  ASSERT_EQ(stage(first_), ReasonCode::none);
  const auto last = cached(first_) + "/0";
  ::chmod(folder_.path(last).c_str(), 0600);
  std::filesystem::resize_file(folder_.path(last), set_bytes / GetParam() - 1'000);
  host_options_.boot = "next";
  restart();
  sent_bytes_ = 0;
  ASSERT_EQ(stage(first_), ReasonCode::none);
  EXPECT_LT(sent_bytes_, 5 * mebibyte);
  EXPECT_TRUE(is_cached_whole(first_));
  EXPECT_LT(tree_bytes(host_options_.cache_folder), set_bytes + mebibyte);
}

}  // namespace
}  // namespace hansa::staging
