#include "tests/unit/site/staging/volume_sites.hpp"

#include "messages/datasets.hpp"

namespace hansa::staging {
namespace {

TEST_F(VolumeSites, AnEnvironmentArrivesWithItsLinksTimesAndPrograms) {
  const auto large = noise(4 * mebibyte + 1);
  folder_.write("env/lib/large", large);
  folder_.write("env/lib/caf\xe9", "latin");
  folder_.write("env/lib.empty", "");
  folder_.link("env/bin/python", "/usr/bin/python3");
  ::chmod(folder_.path("env/lib/large").c_str(), 04700);
  const auto volume = *upload("env", VolumeKind::environment);
  ASSERT_EQ(stage(volume), ReasonCode::none);
  const auto there = cached(volume);
  EXPECT_TRUE(folder_.read(there + "/lib/large") == large);
  EXPECT_EQ(folder_.read(there + "/lib/caf\xe9"), "latin");
  EXPECT_EQ(std::filesystem::read_symlink(folder_.path(there + "/bin/python")), "/usr/bin/python3");
  EXPECT_EQ(static_cast<int>(std::filesystem::status(folder_.path(there + "/lib/large")).permissions()), 0555);
  EXPECT_EQ(last_used_ns(folder_.path(there + "/lib.empty")), last_used_ns(folder_.path("env/lib.empty")));
  EXPECT_EQ(upload(there, VolumeKind::environment)->hash, volume.hash);
  EXPECT_GT(progress_events_, 0);
  EXPECT_GT(host_->cache().estimate({"origin"}, {})->bytes_per_second, 0u);
}

TEST_F(VolumeSites, ADataSetTakesWhatItsLinksLeadToOutside) {
  folder_.write("blobs/a", "weights");
  folder_.link("set/model", "../blobs/a");
  folder_.link("set/all", folder_.path("blobs"));
  folder_.link("set/latest", "all/a");
  const auto volume = *upload("set");
  ASSERT_EQ(stage(volume), ReasonCode::none);
  remove_volume_tree(folder_.path("blobs"));
  for (const auto* name : {"/model", "/latest"}) EXPECT_EQ(folder_.read(cached(volume) + name), "weights");
  EXPECT_TRUE(std::filesystem::is_symlink(folder_.path(cached(volume) + "/latest")));
  EXPECT_NE(upload("set").error().text.find("set/all"), std::string::npos);
}

TEST_F(VolumeSites, OnlyChangedFilesAreReadAgain) {
  folder_.write("set/large", noise(mebibyte));
  folder_.write("set/small", "one");
  Volume first;
  while (known_.size() < 2) first = *upload("set");  // files of this very moment are not remembered
  const auto time = std::filesystem::last_write_time(folder_.path("set/small"));
  folder_.write("set/small", "two");
  std::filesystem::last_write_time(folder_.path("set/small"), time);
  packed_bytes_ = 0;
  EXPECT_NE(upload("set")->hash, first.hash);
  EXPECT_LT(packed_bytes_, 1'000u);
}

TEST_F(VolumeSites, NoListWritesThroughALink) {
  folder_.folder("outside");
  const VolumeEntry link{.path = "a", .kind = EntryKind::link, .target = folder_.path("outside")};
  const VolumeEntry again{.path = "a", .kind = EntryKind::folder};
  const VolumeEntry below{.path = "a/file"};
  for (const auto& entries : {std::vector{link, below}, std::vector{link, again, below}})
    EXPECT_EQ(stage(upload_list({entries, {}}, VolumeKind::environment)), ReasonCode::volume_invalid);
  EXPECT_EQ(stage(upload_list({{link}, {}}, VolumeKind::image)), ReasonCode::volume_invalid);
  EXPECT_FALSE(folder_.exists("outside/file"));
  for (const auto* path : {"", "/a", "../a", "a/..", "a//b", "a/"})
    EXPECT_FALSE(decode_part(encode_part({{{.path = path}}, {}}))) << path;
  EXPECT_FALSE(decode_part(encode_part({{{.path = "a", .bytes = 1}}, {}})));
}

TEST_F(VolumeSites, AVolumeLargerThanItsRequestSaysFailsTheJob) {
  auto volume = upload_noise(1);
  volume.bytes = 10;
  EXPECT_TRUE(begin_staging(volume, 1).get().value_or(InputsFailed{}).fails_job);
  EXPECT_LT(sent_bytes_, 1'000u);
}

TEST_F(VolumeSites, AHashGivesNothingToAnotherUserOrSite) {
  const auto volume = upload_noise(1);
  auto& bo = origin_->store().of(chunk_hash("bo"));
  EXPECT_EQ(bo.missing({volume.hash}).size(), 1u);
  EXPECT_FALSE(bo.commit(volume.hash));
  ASSERT_TRUE(bo.put(volume.hash, ana().read(volume.hash, volume.hash)->zstd));
  EXPECT_FALSE(bo.commit(volume.hash));
  is_named_ = false;
  EXPECT_EQ(stage(volume), ReasonCode::chunk_not_of_run);
  is_named_ = true;
  ASSERT_EQ(stage(volume), ReasonCode::none);
  EXPECT_EQ(cached(volume, "third"), "");
  EXPECT_EQ(lacking(volume, "third"), volume.bytes);
  host_options_.public_names = {to_hex(volume.hash)};
  restart();
  EXPECT_EQ(lacking(volume, "third"), 0u);
}

TEST_F(VolumeSites, AHundredTasksFetchOnceEvenIfTheFirstIsCancelled) {
  const auto volume = upload_noise(1);
  is_connected_ = false;
  auto first = begin_staging(volume, 1);
  std::vector<Staging> others;
  for (std::uint64_t job = 2; job <= 100; ++job) others.push_back(begin_staging(volume, job));
  ended_up_to_ = 1;
  host_->give_up({.job = {.number = 1}});
  EXPECT_TRUE(first.get());
  connect();
  for (auto& other : others) EXPECT_FALSE(other.get());
  EXPECT_LT(sent_bytes_, mebibyte + 2'000);
}

TEST_F(VolumeSites, TwoImagesShareTheirCommonLayerAfterARestart) {
  host_options_.unpack_image = [](auto&, auto&, auto&) { return std::uint64_t{1}; };
  restart();
  for (const auto* name : {"one/base", "two/base"}) folder_.write(name, noise(3 * mebibyte));
  folder_.write("two/top", noise(mebibyte, 2));
  ASSERT_EQ(stage(*upload("one", VolumeKind::image)), ReasonCode::none);
  restart();
  const auto two = *upload("two", VolumeKind::image);
  EXPECT_EQ(lacking(two), mebibyte);
  sent_bytes_ = 0;
  ASSERT_EQ(stage(two), ReasonCode::none);
  EXPECT_LT(sent_bytes_, mebibyte + 2'000);
}

TEST_F(VolumeSites, AnImageForPodsIsPreparedAgainAtEachStartUntilItIsOpen) {
  const auto prepared = std::make_shared<std::atomic<int>>(0);
  host_options_.unpack_image = [prepared](auto&, const std::string& target, auto&) {
    const int time = ++*prepared;  // by release 0.3.0, without a registry, with one
    if (time >= 2) std::ofstream(target + "/config.json") << "{}";
    if (time == 2) std::ofstream(target + "/closed") << "0/root";
    return std::uint64_t{1};
  };
  folder_.write("one/base", noise(1'000));
  for (const int expected : {1, 2, 3, 3}) {
    restart();
    ASSERT_EQ(stage(*upload("one", VolumeKind::image)), ReasonCode::none);
    EXPECT_EQ(prepared->load(), expected);
  }
}

TEST_F(VolumeSites, AFullCacheDropsOnlyWhatNoRunNeeds) {
  host_options_.cache_bytes_max = 5 * mebibyte / 2;
  restart();
  const Volume volumes[] = {upload_noise(1), upload_noise(2), upload_noise(3)};
  ASSERT_EQ(stage(volumes[0], 3), ReasonCode::none);
  ASSERT_EQ(stage(volumes[1], 1), ReasonCode::none);
  EXPECT_EQ(stage(volumes[2], 2), ReasonCode::volume_cache_full);
  ended_up_to_ = 1;
  EXPECT_EQ(stage(volumes[2], 2), ReasonCode::none);
  EXPECT_NE(cached(volumes[0]), "");
  EXPECT_EQ(cached(volumes[1]), "");
  EXPECT_LE(tree_bytes(host_options_.cache_folder), host_options_.cache_bytes_max);
}

TEST_F(VolumeSites, FilesThatWereNotSyncedAreCheckedAndNotSentAgainAfterAReboot) {
  const auto volume = upload_noise(1);
  ASSERT_EQ(stage(volume), ReasonCode::none);
  host_options_.boot = "next";
  restart();
  EXPECT_EQ(cached(volume), "");
  sent_bytes_ = 0;
  EXPECT_EQ(stage(volume), ReasonCode::none);
  EXPECT_LT(sent_bytes_, 1'000u);
  host_->cache().tidy();
  host_options_.boot = "third";
  restart();
  EXPECT_NE(cached(volume), "");
}

TEST_F(VolumeSites, DamageOnTheWayIsFetchedAgainAndAtTheOriginUploadedAgain) {
  damages_ = 2;
  EXPECT_EQ(stage(upload_noise(1)), ReasonCode::none);
  const auto volume = upload_noise(2);
  folder_.write("origin/volumes/" + to_hex(chunk_hash("ana")) + "/chunks/" + to_hex(volume.hash), "torn");
  EXPECT_EQ(stage(volume), ReasonCode::volume_not_stored);
  EXPECT_EQ(stage(*upload("2")), ReasonCode::none);
}

TEST_F(VolumeSites, TheQuotaIsFreeAgainOnlyWhenNothingNeedsTheVolume) {
  origin_options_.quota_bytes = 3 * mebibyte / 2;
  restart();
  const auto first = upload_noise(1);
  needed_ = {first.hash};
  ana().release(first.hash);
  folder_.write("next/data", noise(mebibyte, 2));
  EXPECT_EQ(reason_of(upload("next").error()).code, ReasonCode::volume_quota);
  needed_.clear();
  EXPECT_TRUE(upload("next"));
  EXPECT_FALSE(ana().has(first.hash));
}

TEST_F(VolumeSites, AnOriginBehindACentreNeitherGetsNorNoticesTheVolumeOfAnother) {
  const auto volume = upload_noise(1);
  ASSERT_FALSE(begin_staging(volume, 1, "first").get());
  EXPECT_EQ(lacking(volume, "origin.first"), 0u);
  for (const auto* other : {"origin.second", "origin"}) {
    EXPECT_EQ(cached(volume, other), "");
    EXPECT_EQ(lacking(volume, other), volume.bytes);
  }
  EXPECT_GT(host_->cache().estimate({"origin.second"}, {})->bytes_per_second, 0u) << "the link is the centre's";
  sent_bytes_ = 0;
  ASSERT_FALSE(begin_staging(volume, 2, "second").get());
  EXPECT_GT(sent_bytes_, mebibyte);
}

TEST_F(VolumeSites, AVolumeKeepsItsOwnerOverARestartWhateverACentreCallsThatOwner) {
  const auto volume = upload_noise(1);
  ASSERT_FALSE(begin_staging(volume, 1, "two words").get());
  restart();
  EXPECT_NE(cached(volume, "origin.two words"), "");
}

}  // namespace
}  // namespace hansa::staging
