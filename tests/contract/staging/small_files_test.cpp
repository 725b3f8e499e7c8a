#include "src/files/shared_chunks.hpp"
#include "tests/contract/staging/two_sites.hpp"

namespace hansa::staging {
namespace {

class SmallFiles : public TwoSites {
 public:
  static constexpr int count = 300;
  static std::string name(int i) { return "data/" + std::to_string(i); }
  static std::string text(int i) { return "file " + std::to_string(i % 250); }

  JobPayload submitted() {
    for (int i = 0; i < count; ++i) files.write(name(i), text(i));
    return *decode<JobPayload>(*origin.submit(job, files));
  }
  void fetch(const JobPayload& payload) {
    host.service->perform(FetchInputs{run, origin.self, EncodedPayload(encode(payload))});
  }
  void expect_at_host() {
    ASSERT_TRUE(host.next<InputsReady>());
    for (int i = 0; i < count; ++i) ASSERT_EQ(in_run("work/" + name(i)), text(i));
  }
  ContentHash collected(const std::string& checkpoint = "") {
    for (int i = 0; i < count; ++i) write_in_run("work/" + name(i), text(i));
    host.set_life(run, RunLife::ended);
    host.service->perform(CollectOutputs{run, EncodedPayload(encode(JobPayload{.outputs = {"data"}})), checkpoint});
    return host.next<OutputsCollected>().value().outputs;
  }
  // By each file's own hash, as clients of release 0.1.0 read them.
  void expect_at_home(const ContentHash& outputs) {
    EXPECT_TRUE(pull(outputs).missing.empty());
    for (int i = 0; i < count; ++i) ASSERT_TRUE(origin.output_chunk(job, chunk_hash(text(i))).ok()) << i;
    EXPECT_LT(network.sent<ChunkGet>(), 20u);
  }
};

TEST_F(SmallFiles, TravelToTheHostInFewChunks) {
  const auto large = noise(chunk_bytes_max + 9);
  files.write("data/large", large);
  fetch(submitted());
  expect_at_host();
  EXPECT_EQ(in_run("work/data/large"), large);
  EXPECT_LT(network.sent<ChunkGet>(), 20u);
}

TEST_F(SmallFiles, AreGivenOneByOneToAHostThatKnowsNoSharedChunks) {
  auto payload = submitted();
  unshare(payload.inputs);
  fetch(payload);
  expect_at_host();
}

TEST_F(SmallFiles, AreNotTakenFromTheWrongPlaceOfTheirChunk) {
  auto payload = submitted();
  ++payload.inputs.entries.at(5).shared_offset;
  fetch(payload);
  EXPECT_TRUE(host.next<InputsFailed>());
}

TEST_F(SmallFiles, ComeHomeInFewChunksAlsoBesideACheckpoint) {
  write_in_run("work/ckpt/state", "7");
  expect_at_home(collected("ckpt"));
}

TEST_F(SmallFiles, AreReadAgainWhenTheHostLostTheirChunks) {
  const auto outputs = collected();
  for (const auto& folder : std::filesystem::directory_iterator(host.state.path("chunks")))
    std::filesystem::remove_all(folder);
  host.restart();
  expect_at_home(outputs);
}

TEST_F(SmallFiles, ThatAreLeftOutTakeNoOthersAlong) {
  origin.limits.entries_max = 100;
  origin.restart();
  EXPECT_GT(pull(collected()).missing.count, 0u);
  EXPECT_TRUE(origin.output_chunk(job, chunk_hash(text(0))).ok());
}

}  // namespace
}  // namespace hansa::staging
