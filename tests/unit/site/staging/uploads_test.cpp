#include "src/site/staging/inputs/uploads.hpp"

#include <gmock/gmock.h>

#include "src/site/staging/store/holders.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {
namespace {

struct Uploading : testing::Test {
  static constexpr std::uint64_t piece_bytes = 10'000;

  static Manifest naming(const std::string& bytes) {
    return {{{.path = "f", .size_bytes = bytes.size(), .chunks = {chunk_hash(bytes)}}}};
  }
  Status send(const Uploader& who, const std::string& bytes) const {
    return uploads.put_frame(who, chunk_hash(bytes), seal_chunk(bytes));
  }
  bool is_present(const Uploader& who, const std::string& bytes) const {
    return uploads.missing(who, {chunk_hash(bytes)}).empty();
  }
  void submit(const std::string& bytes) const {
    ASSERT_TRUE(send(ann, bytes));
    bundles->set_owner(job_inputs_holder(job), ann.user);
    ASSERT_TRUE(bundles->put(job_inputs_holder(job), naming(bytes)));
  }
  // How many new pieces the site takes; the store holds 160.
  int fill(const Uploader& who) {
    int pieces = 0;
    while (send(who, noise(piece_bytes, ++seed))) ++pieces;
    return pieces;
  }
  void pass_the_grace_time() {
    now += chunks->options().grace;
    chunks->collect_garbage();
    owners.drop_expired();
  }

  const JobId job{.number = 7};
  const Uploader ann{ChunkOwner::user("ann")}, bob{ChunkOwner::user("bob")}, root{ChunkOwner::user("root"), true};
  const Uploader anns_task{.user = ann.user, .job = JobId{.number = 7, .task = 3}};
  Instant now{std::chrono::hours(1)};
  unsigned seed = 0;
  test::TemporaryFolder state;
  StagingOptions options{.chunks = {.bytes_max = 160 * (piece_bytes + 20), .clock = [this] { return now; }},
                         .disk_free_min = 0};
  std::unique_ptr<ChunkStore> chunks = ChunkStore::open(state.path("chunks"), options.chunks).value();
  ChunkOwners owners{state.path("owners"), *chunks};
  std::unique_ptr<ManifestBook> bundles = ManifestBook::open(state.path("bundles"), *chunks, owners).value();
  Uploads uploads{options, *chunks, owners, *bundles};
};

TEST_F(Uploading, MakesAChunkPresentForItsSenderAloneAndStoresItOnce) {
  ASSERT_TRUE(send(ann, "secret"));
  EXPECT_TRUE(is_present(ann, "secret"));
  EXPECT_FALSE(is_present(root, "secret"));
  EXPECT_FALSE(uploads.put_frame(bob, chunk_hash("secret"), seal_chunk("a guess")));
  EXPECT_FALSE(is_present(bob, "secret"));
  ASSERT_TRUE(send(bob, "secret"));
  EXPECT_TRUE(is_present(bob, "secret"));
  EXPECT_EQ(chunks->totals().chunks, 1u);
}

TEST_F(Uploading, AndWaitingDoesNotTellThatAnothersJobKeepsTheSame) {
  submit("secret");
  ASSERT_TRUE(send(bob, "secret"));
  pass_the_grace_time();
  EXPECT_FALSE(is_present(bob, "secret"));
  EXPECT_TRUE(is_present(ann, "secret"));
}

TEST_F(Uploading, ARunOwnsItsInputsAndItsUploadsAndNoOtherChunkOfItsUser) {
  submit("input");
  ASSERT_TRUE(send(ann, "secret"));
  ASSERT_TRUE(send(anns_task, "next step"));
  EXPECT_TRUE(is_present(anns_task, "input"));
  EXPECT_TRUE(is_present(anns_task, "next step"));
  EXPECT_FALSE(is_present(anns_task, "secret"));
}

TEST_F(Uploading, EachUserLeavesRoomForTheNextAndAllLeaveAReserveForOperators) {
  EXPECT_EQ(fill(ann), 75);
  EXPECT_EQ(fill(anns_task), 0);
  EXPECT_EQ(fill(bob), 37);
  for (int user = 0; user < 20; ++user) fill({ChunkOwner::user(std::to_string(user))});
  EXPECT_GE(fill(root), 10);
}

TEST_F(Uploading, BeyondTheShareIsRefusedAlikeWhetherOrNotAnotherHasTheChunk) {
  const auto bobs = noise(piece_bytes, 1000);
  ASSERT_TRUE(send(bob, bobs));
  fill(ann);
  EXPECT_THAT(send(ann, bobs).error().text, testing::HasSubstr("limits.upload_share_percent"));
  EXPECT_FALSE(uploads.put_bytes(ann, chunk_hash(bobs + bobs), bobs + bobs)) << "a folder's files count too";
  EXPECT_TRUE(send(ann, noise(piece_bytes, 1))) << "she has sent this one before";
}

TEST_F(Uploading, TakesOfTheShareUntilNoJobNeedsTheChunkAlsoOverARestart) {
  submit("a small file takes a block");
  fill(ann);
  pass_the_grace_time();
  EXPECT_EQ(ChunkOwners(state.path("owners"), *chunks).bytes_sent_by(ann.user), 4096u);
  bundles->drop(job_inputs_holder(job));
  EXPECT_EQ(owners.bytes_sent_by(ann.user), 0u);
  EXPECT_TRUE(std::filesystem::is_empty(state.path("owners")));
}

TEST_F(Uploading, LeavesTheFreeSpaceThatTheSiteNeeds) {
  options.disk_free_min = 1ull << 60;
  EXPECT_EQ(fill(ann), 0);
}

TEST_F(Uploading, AsksForRoomBeforeItIsRefused) {
  options.disk_free_min = 1ull << 60;
  options.make_room = [this](std::uint64_t) { options.disk_free_min = 0; };
  EXPECT_GT(fill(ann), 0);
}

TEST_F(Uploading, MayFillTheStoreWhereTheOperatorSetsNoShare) {
  options.upload_share_percent = 100;
  EXPECT_EQ(fill(ann), 160);
}

}  // namespace
}  // namespace hansa::staging
