#include "src/files/volumes/volume_link.hpp"

#include "src/files/volumes/rclone_bucket.hpp"
#include "tests/unit/site/staging/volume_sites.hpp"

namespace hansa::staging {
namespace {

std::string line_of_object(const std::string& path) {
  return R"({"Path":")" + path + R"(","Size":7,"ModTime":"2026-01-31T12:00:00Z"},)" + "\n";
}

TEST(VolumeLink, NoObjectsNameLeadsOutOfItsDataSetOrOntoAnotherLine) {
  const auto is_taken = [](const char* path) {
    return ObjectListReader([](auto&) { return success(); }).add(line_of_object(path)).ok();
  };
  for (const auto* path : {"a b/图片+&$#.png", "-x", " a "}) EXPECT_TRUE(is_taken(path)) << path;
  for (const auto* path : {"", "/a", "../a", "a//b", "a\\nb", "a\\u0000", "a␊b"}) EXPECT_FALSE(is_taken(path)) << path;
}

TEST(VolumeLink, AComplaintOfRcloneLosesTheKey) {
  EXPECT_EQ(
      rclone_complaint("2026/01/31 12:00:00 first\n2026/01/31 12:00:01 AK7 with s3cret\n\tfailed\n", {"AK7", "s3cret"}),
      "… with … failed");
}

TEST_F(VolumeSites, ALinkTakesAsMuchSpaceAsARestartCounts) {
  folder_.write("list/objects", line_of_object("a"));
  ASSERT_TRUE(ana().link(upload("list")->hash, {{.bucket = "lab"}, {"id", "secret"}}));
  const auto kept = ana().used_bytes();
  restart();
  EXPECT_EQ(ana().used_bytes(), kept);
}

TEST_F(VolumeSites, AnotherUserWhoKnowsTheListGetsNeitherTheSameLinkNorItsCopy) {
  folder_.write("list/objects", line_of_object("a"));
  const auto list = upload("list")->hash;
  const BucketAccess access{{.bucket = "lab"}, {"id", "secret"}};
  const auto linked = ana().link(list, access)->hash;
  auto& bo = origin_->store().of(chunk_hash("bo"));
  for (const auto& file :
       std::filesystem::directory_iterator(folder_.path("origin/volumes/" + to_hex(chunk_hash("ana")) + "/chunks"))) {
    const auto chunk = *parse_hash(file.path().filename().string());
    ASSERT_TRUE(bo.put(chunk, ana().read(linked, chunk)->zstd));
  }
  EXPECT_FALSE(bo.commit(linked));
  ASSERT_TRUE(bo.commit(list));
  EXPECT_NE(bo.link(list, access)->hash, linked);
}

}  // namespace
}  // namespace hansa::staging
