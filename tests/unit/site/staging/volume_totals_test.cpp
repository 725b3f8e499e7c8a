// A user's space and a volume's holder are kept, and not looked up in the whole store again.
#include <filesystem>
#include <random>

#include "tests/unit/site/staging/volume_sites.hpp"

namespace hansa::staging {
namespace {

struct VolumeTotals : VolumeSites {
  static std::string folder_of_user(const ContentHash& user) { return "origin/volumes/" + to_hex(user); }
  Volume upload_small(std::uint64_t seed) {
    folder_.write(std::to_string(seed) + "/data", noise(1 + seed * 3'000, seed));
    known_ = {};
    return *upload(std::to_string(seed));
  }
  // As a daemon counts it after a restart or a restore.
  std::uint64_t recounted_bytes() {
    return UserVolumes(origin_options_, folder_.path(folder_of_user(chunk_hash("ana"))), {}, {}).used_bytes();
  }
};

TEST_F(VolumeTotals, AddingAndRemovingDataSetsLooksAtNoOtherChunk) {
  upload_small(1);
  const auto before = ana().used_bytes();
  folder_.write(folder_of_user(chunk_hash("ana")) + "/chunks/unseen", noise(mebibyte, 1));
  ASSERT_TRUE(ana().write_draft("next", "data", 0, "bytes"));
  const auto next = upload_small(2);
  ana().drop_draft("next");
  EXPECT_GT(ana().used_bytes(), before);
  ana().release(next.hash);
  EXPECT_LT(ana().used_bytes(), mebibyte);
  EXPECT_EQ(recounted_bytes(), ana().used_bytes() + mebibyte);
}

TEST_F(VolumeTotals, TheKeptSpaceEqualsARecountAfterEachChange) {
  std::mt19937 random(1);
  for (int step = 0; step < 40; ++step) {
    const auto volume = upload_small(random() % 8).hash;
    EXPECT_EQ(ana().used_bytes(), recounted_bytes()) << step;
    if (step % 10 == 5) {
      folder_.write(folder_of_user(chunk_hash("ana")) + "/chunks/" + to_hex(volume), "damaged");
      EXPECT_FALSE(ana().read(volume, volume));
    } else if (step % 10 == 7) {
      const auto loose = noise(5'000, random());
      EXPECT_TRUE(put(chunk_hash(loose), loose));
      EXPECT_FALSE(ana().commit(chunk_hash(loose)));
    } else if (random() % 2 == 0) {
      ana().release(volume);
    }
    EXPECT_EQ(ana().used_bytes(), recounted_bytes()) << step;
  }
}

TEST_F(VolumeTotals, OtherUsersAreAskedForAVolumeOnlyWhenItsLastHolderHasLostIt) {
  const auto volume = upload_small(1).hash;
  auto& first_user = origin_->store().of({});
  folder_.write(folder_of_user({}) + "/" + to_hex(volume) + "/about", "1 1");
  EXPECT_EQ(origin_->store().holder_of(volume), &ana());
  ana().release(volume);
  EXPECT_EQ(origin_->store().holder_of(volume), &first_user);
}

}  // namespace
}  // namespace hansa::staging
