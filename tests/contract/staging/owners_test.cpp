// A site names the hash of content that it never had.
#include "tests/contract/staging/two_sites.hpp"

namespace hansa::staging {
namespace {

struct ForeignHash : TwoSites {
  ManifestEntry entry_at(const std::string& path) const {
    return {.path = path, .size_bytes = secret.size(), .chunks = {chunk_hash(secret)}};
  }
  // The entry claims to lie in a shared chunk that the host does have.
  Manifest shared_at(const std::string& path) const {
    Manifest list{{entry_at(path)}, {chunk_hash("filler")}};
    list.entries[0].shared_chunk = 1;
    return list;
  }
  // The origin has the secret. The host answers with the list and the filler, and has nothing else.
  ContentHash host_lists(const Manifest& list) {
    EXPECT_TRUE(origin.put(chunk_hash(secret), seal_chunk(secret)).ok());
    network.set_fault([encoded = encode(list)](auto&, auto&, BulkMessage& message) {
      for (const auto& bytes : {encoded, std::string("filler")}) {
        const auto* missing = std::get_if<ChunkMissing>(&message);
        if (missing != nullptr && missing->hash == chunk_hash(bytes))
          message = ChunkData{missing->request, missing->hash, seal_chunk(bytes)};
      }
      return true;
    });
    return chunk_hash(encode(list));
  }
  bool brings_checkpoint(const ContentHash& outputs, const CheckpointState& state) {
    origin.service->perform(BringCheckpoint{run, host.self, outputs, "c", EncodedPayload(encode(JobPayload{})), state});
    return origin.next<CheckpointHome>().value().payload.has_value();
  }

  const std::string secret = "MARKER";
  const RunKey other{{.store = {{9}}, .number = 1}, {1}};
};

TEST_F(ForeignHash, AmongInputsGivesNoChunkOfAnotherOriginAlsoAfterARestart) {
  files.write("f", secret);
  const auto payload = origin.submit(job, files);
  host.service->perform(FetchInputs{run, origin.self, payload});
  ASSERT_TRUE(host.next<InputsReady>());
  const TestSite third(network, "kunshan");
  for (int start = 0; start < 2; ++start) {
    host.service->perform(FetchInputs{other, third.self, payload});
    EXPECT_TRUE(host.next<InputsFailed>());
    EXPECT_FALSE(host.runs.exists(file_name(other) + "/work/f"));
    host.restart();
  }
  origin.stop();
  host.service->perform(FetchInputs{run, origin.self, payload});
  EXPECT_TRUE(host.next<InputsReady>()) << "its sender need not send it again";
}

TEST_F(ForeignHash, AmongResultsIsAMissingResult) {
  EXPECT_EQ(pull(host_lists({{entry_at("f")}})).missing.count, 1u);
  EXPECT_FALSE(origin.output_chunk(job, chunk_hash(secret)).ok());
}

TEST_F(ForeignHash, OfAListOfResultsShowsNoneOfItsNames) {
  const auto list = encode(Manifest{{{.path = secret}}});
  ASSERT_TRUE(origin.put(chunk_hash(list), seal_chunk(list)).ok());
  pull(chunk_hash(list));
  EXPECT_TRUE(origin.output_manifest(job)->empty());
}

TEST_F(ForeignHash, InASharedChunkIsNeitherALogNorAResult) {
  pull(host_lists(shared_at(".hansa/stdout")));
  EXPECT_FALSE(origin.log({.run = run}, host.self).ok());
  EXPECT_FALSE(origin.output_chunk(job, chunk_hash(secret)).ok());
}

TEST_F(ForeignHash, InACheckpointDoesNotBecomeAnInputOfTheNextRun) {
  for (const auto& list : {Manifest{{entry_at("c/f")}}, shared_at("c/f")}) {
    const auto hash = host_lists(list);
    EXPECT_FALSE(brings_checkpoint(hash, {}));
    EXPECT_FALSE(brings_checkpoint({}, {.list = {hash}, .list_bytes = encode(list).size()}));
  }
}

TEST_F(ForeignHash, IsNoneWhenTheHostGotItAsAnInput) {
  files.write("f", secret);
  const auto payload = origin.submit(job, files, {"f"});
  host.service->perform(FetchInputs{run, origin.self, payload});
  ASSERT_TRUE(host.next<InputsReady>());
  network.forget_counts();
  EXPECT_TRUE(pull(collect(payload).outputs).missing.empty());
  EXPECT_EQ(network.sent<ChunkData>(), 1u) << "only the list travels";
}

}  // namespace
}  // namespace hansa::staging
