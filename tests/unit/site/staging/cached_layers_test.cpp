// The cache makes a layer once, keeps it while runs use it, and evicts it before any volume.
#include <filesystem>

#include "tests/unit/site/staging/volume_sites.hpp"

namespace hansa::staging {
namespace {

class CachedLayers : public VolumeSites {
 protected:
  // Returns the layer's folder, or "" if there is none. Job 0 does not pin it.
  std::string layer(const std::string& name, std::uint64_t job, const char* origin = "origin") {
    LayerWish wish{.origin = {origin}, .hash = chunk_hash(name), .bytes = mebibyte};
    if (job != 0) wish.user = RunKey{.job = {.number = job}, .epoch = {1}};
    const auto cached = host_->cache().layer(wish, [this](const std::string& folder) -> Result<std::uint64_t> {
      ++fills_;
      EXPECT_TRUE(make_folder(folder).ok());
      return fails_ ? Result<std::uint64_t>(refusal("no")) : std::uint64_t{mebibyte};
    });
    return cached ? cached->folder : "";
  }

  std::atomic<int> fills_ = 0;
  bool fails_ = false;
};

TEST_F(CachedLayers, RunsThatComeAtOnceShareOneFilling) {
  std::vector<std::future<std::string>> runs;
  for (std::uint64_t job = 1; job <= 8; ++job)
    runs.push_back(std::async(std::launch::async, [this, job] { return layer("a", job); }));
  for (auto& run : runs) EXPECT_EQ(run.get(), layer("a", 9));
  EXPECT_EQ(fills_, 1);
}

TEST_F(CachedLayers, ALayerServesNeitherAnotherOriginNorAVolumeWithItsHash) {
  EXPECT_NE(layer("a", 1), layer("a", 2, "other"));
  restart();
  EXPECT_EQ(cached({.hash = chunk_hash("a")}), "");
}

TEST_F(CachedLayers, ALayerStaysWhileItsRunLivesAlsoAfterARestart) {
  host_options_.cache_bytes_max = mebibyte;
  const auto used = layer("a", 1);
  restart();
  EXPECT_EQ(layer("b", 2), "");
  EXPECT_TRUE(std::filesystem::exists(used));
  ended_up_to_ = 1;
  EXPECT_NE(layer("b", 2), "");
  EXPECT_FALSE(std::filesystem::exists(used));
}

TEST_F(CachedLayers, AnIdleLayerGoesBeforeAnOlderVolume) {
  host_options_.cache_bytes_max = 5 * mebibyte / 2;
  restart();
  const auto volume = upload_noise(1);
  ASSERT_EQ(stage(volume), ReasonCode::none);
  ended_up_to_ = 1;
  const auto idle = layer("a", 0);
  EXPECT_NE(layer("b", 2), "");
  EXPECT_FALSE(std::filesystem::exists(idle));
  EXPECT_NE(cached(volume), "");
}

TEST_F(CachedLayers, OnlyALayerThatNoRunUsesGoesAfterAnHour) {
  const std::filesystem::path idle = layer("a", 1), used = layer("b", 2), young = layer("c", 1);
  for (const auto& files : {idle, used})
    last_write_time(files.parent_path(), std::filesystem::file_time_type::clock::now() - std::chrono::hours(2));
  ended_up_to_ = 1;
  host_->cache().tidy();
  EXPECT_EQ(std::vector({exists(idle), exists(used), exists(young)}), std::vector({false, true, true}));
}

TEST_F(CachedLayers, ALayerThatFailedOrMayBeTornByARebootIsMadeAgain) {
  fails_ = true;
  EXPECT_EQ(layer("a", 1), "");
  EXPECT_TRUE(std::filesystem::is_empty(host_options_.cache_folder));
  fails_ = false;
  const auto unsynced = layer("a", 1);
  host_options_.boot = "next";
  restart();
  EXPECT_NE(layer("a", 1), unsynced);
  EXPECT_FALSE(std::filesystem::exists(unsynced));
}

}  // namespace
}  // namespace hansa::staging
