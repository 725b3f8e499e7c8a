#include "src/site/staging/transfer/chunk_server.hpp"

#include "tests/unit/site/staging/one_part.hpp"

namespace hansa::staging {
namespace {

struct ServingChunks : OnePart {
  ServingChunks() {
    payload = EncodedPayload(encode(JobPayload{.inputs = at_peer({{"a", "first"}})}));
    EXPECT_TRUE(chunks->put_bytes(get.hash, "first").ok());
  }
  BulkMessage answer_to(const SiteName& asker) {
    server.serve(asker, get);
    EXPECT_TRUE(run_until([&] { return !answered.empty(); }));
    return std::exchange(answered, {}).at(0);
  }

  const ChunkGet get{.request = 1, .run = run, .side = BundleSide::inputs, .hash = chunk_hash("first")};
  ChunkServer server{context, recollector};
};

TEST_F(ServingChunks, GivesAnInputToTheRunsHostAndToNobodyElse) {
  EXPECT_EQ(open_chunk(get.hash, std::get<ChunkData>(answer_to(peer)).zstd).value(), "first");
  EXPECT_TRUE(std::holds_alternative<ChunkMissing>(answer_to({"kunshan"})));
}

TEST_F(ServingChunks, HasRoomForSoManyAnswersToEachPeer) {
  options.serving_per_peer_max = 1;
  server.serve(peer, get);
  EXPECT_FALSE(server.has_room_for(peer));
  EXPECT_TRUE(server.has_room_for({"kunshan"}));
  EXPECT_TRUE(run_until([&] { return server.has_room_for(peer); }));
}

}  // namespace
}  // namespace hansa::staging
