#include "src/site/staging/inputs/input_fetcher.hpp"

#include <future>

#include "src/site/staging/store/sink_and_source.hpp"
#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct FetchingInputs : OnePart {
  FetchingInputs() { listener = &fetcher; }
  void fetch(const std::string& checkpoint = "") {
    fetcher.start({run, peer, EncodedPayload(encode(JobPayload{.inputs = inputs})), checkpoint});
  }

  const Manifest inputs = at_peer({{"a", "first"}, {"ckpt/b", noise(1'000)}});
  InputFetcher fetcher{context, downloads};
};

TEST_F(FetchingInputs, AsksOnlyForWhatIsMissingAndLaysAllOut) {
  ASSERT_TRUE(chunks->put_bytes(chunk_hash("first"), "first").ok());
  owners.grant(ChunkOwner::site(peer), {chunk_hash("first")});
  fetch();
  next<InputsReady>();
  EXPECT_EQ(asked.size(), 1u);
  EXPECT_EQ(work.read("a") + work.read("ckpt/b"), "first" + noise(1'000));
  EXPECT_EQ(next<InputsProgress>().bytes, 1'005u);
}

TEST_F(FetchingInputs, LaysOutNoStoredChunkThatThePeerHasNotSent) {
  ASSERT_TRUE(chunks->put_bytes(chunk_hash("first"), "first").ok());
  const Operation reading;
  StoreSource source(context, peer, reading, [](const ContentHash&) {});
  EXPECT_FALSE(source.read(chunk_hash("first")).ok());
  fetch();
  next<InputsReady>();
  EXPECT_EQ(asked.size(), 2u);
}

TEST_F(FetchingInputs, WaitsForNoFilesOfAnotherUser) {
  std::promise<void> release;
  const auto released = release.get_future().share();
  for (int job = 0; job < 100; ++job) workers.files_of({"bob"}).submit([released] { released.wait(); });
  fetch();
  next<InputsReady>();
  EXPECT_EQ(work.read("a"), "first");
}

TEST_F(FetchingInputs, FailsWithThePeersReasonAndAsksNoFurther) {
  peer_lost = {chunk_hash("first")};
  fetch();
  EXPECT_THAT(to_text(next<InputsFailed>().why), testing::ContainsRegex("site taihu can't provide chunk .*: gone"));
  EXPECT_FALSE(downloads.has({run, BundleSide::inputs}));
}

TEST_F(FetchingInputs, DoesNotCountACheckpointAgainstTheLimitOfInputs) {
  options.input_limits.bytes_max = 100;
  fetch();
  next<InputsFailed>();
  fetch("ckpt");
  next<InputsReady>();
  EXPECT_TRUE(work.exists("ckpt/b"));
}

TEST_F(FetchingInputs, HoldsTheChunksUntilTheRunIsDropped) {
  fetch();
  next<InputsReady>();
  EXPECT_EQ(bundles->holders().size(), 1u);
  fetcher.drop(run);
  EXPECT_TRUE(bundles->holders().empty());
}

TEST_F(FetchingInputs, AnOriginBehindACentreMustSendAChunkThatAnotherOneHasSent) {
  const auto fetch_for = [&](const std::string& owner, std::uint64_t job) {
    fetcher.start({.run = {.job = {.number = job}},
                   .origin = peer,
                   .payload = EncodedPayload(encode(JobPayload{.inputs = inputs})),
                   .makes_folder = false,
                   .owner = owner});
    next<InputsReady>();
    return std::exchange(asked, {}).size();
  };
  EXPECT_EQ(fetch_for("first", 1), 2u);
  EXPECT_EQ(fetch_for("first", 2), 0u);
  EXPECT_EQ(fetch_for("second", 3), 2u);
  EXPECT_EQ(fetch_for("", 4), 2u);
}

}  // namespace
}  // namespace hansa::staging
