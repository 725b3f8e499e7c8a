#include "hansa/types/reason.hpp"
#include "src/site/staging/store/holders.hpp"
#include "tests/contract/staging/two_sites.hpp"
#include "tests/support/failing_sync.hpp"

namespace hansa::staging {
namespace {

class Outputs : public TwoSites {
 public:
  void lose_at_host(const std::string& bytes) const {
    const auto name = to_hex(chunk_hash(bytes));
    std::filesystem::remove(host.state.path("chunks/" + name.substr(0, 2) + '/' + name + ".zst"));
  }
};

EncodedPayload wanting(std::vector<std::string> globs) {
  return EncodedPayload(encode(JobPayload{.outputs = std::move(globs)}));
}

using Missing = std::map<std::string, ReasonId>;
Missing missing_of(const OutputsHome& home) {
  Missing missing;
  for (const auto& one : home.missing.named) missing[one.path] = one.why.why().code;
  return missing;
}

TEST_F(Outputs, ComeHomeWithTheStreams) {
  const auto frame = noise(2 * chunk_bytes_max + 9);
  write_in_run("work/frame.png", frame);
  write_in_run("stdout", "done\n");
  const auto collected = collect(wanting({"*.png"}));
  EXPECT_EQ(collected.bytes, frame.size() + 5);
  EXPECT_TRUE(pull(collected.outputs).missing.empty());
  const auto manifest = origin.output_manifest(job);
  ASSERT_TRUE(manifest.ok());
  ASSERT_EQ(manifest->entries.size(), 2u);
  std::string fetched;
  for (const auto& hash : manifest->entries[1].chunks) fetched += *open_chunk(hash, *origin.output_chunk(job, hash));
  EXPECT_EQ(fetched, frame);
  EXPECT_FALSE(origin.output_chunk(job, chunk_hash("something else")).ok());
}

TEST_F(Outputs, OfARunThatWroteNothingAreHomeAtOnce) {
  const auto collected = collect(wanting({}));
  EXPECT_TRUE(collected.outputs.is_zero());
  EXPECT_TRUE(pull(collected.outputs).missing.empty());
  EXPECT_EQ(network.sent<ChunkGet>(), 0u);
}

TEST_F(Outputs, OfALocalRunNeedNoNetwork) {
  origin.runs.write(file_name(run) + "/stdout", "local");
  origin.service->perform(CollectOutputs{run, wanting({})});
  const auto collected = origin.next<OutputsCollected>();
  ASSERT_TRUE(collected);
  origin.service->perform(PullOutputs{run, origin.self, collected->outputs});
  ASSERT_TRUE(origin.next<OutputsHome>());
  origin.service->perform(DropRunFiles{run});
  EXPECT_EQ(origin.log({.run = run}, origin.self)->bytes, "local");
  EXPECT_EQ(network.sent<ChunkGet>(), 0u);
}

TEST_F(Outputs, CollectedTwiceAreTheSame) {
  write_in_run("stdout", "same");
  EXPECT_EQ(collect(wanting({})).outputs, collect(wanting({})).outputs);
}

TEST_F(Outputs, WaitForAHostThatIsAwayAndSurviveARestartOfBoth) {
  write_in_run("work/f", noise(6 * chunk_bytes_max));
  const auto collected = collect(wanting({"f"}));
  host.stop();
  origin.service->perform(PullOutputs{run, host.self, collected.outputs});
  origin.stop();
  origin.start();
  host.start();
  EXPECT_TRUE(pull(collected.outputs).missing.empty());
  EXPECT_EQ(origin.output_manifest(job)->entries.size(), 1u);
}

TEST_F(Outputs, OfWhichAChunkIsGoneComeHomeWithoutThatFile) {
  write_in_run("work/good", "good");
  write_in_run("work/lost", "lost");
  const auto collected = collect(wanting({"*"}));
  lose_at_host("lost");
  std::filesystem::remove(host.runs.path(file_name(run) + "/work/lost"));
  const auto home = pull(collected.outputs);
  EXPECT_EQ(missing_of(home), (Missing{{"lost", ReasonCode::file_lost}}));
  const auto manifest = origin.output_manifest(job);
  ASSERT_TRUE(manifest.ok());
  ASSERT_EQ(manifest->entries.size(), 1u);
  EXPECT_EQ(manifest->entries[0].path, "good");
}

TEST_F(Outputs, OfWhichAChunkIsGoneAreReadAgainFromWhatTheRunLeft) {
  write_in_run("work/file", "file");
  write_in_run("stdout", "stream");
  const auto collected = collect(wanting({"*"}));
  for (const auto* bytes : {"file", "stream"}) lose_at_host(bytes);
  EXPECT_TRUE(pull(collected.outputs).missing.empty());
  EXPECT_EQ(origin.output_manifest(job)->entries.size(), 2u);
}

TEST_F(Outputs, ThatTheDiskDidNotKeepAreFetchedAgain) {
  for (int passing = 0; passing < 6; ++passing) {  // files, folders, the list of outputs
    const auto bytes = noise(1000, static_cast<std::uint64_t>(passing));
    write_in_run("work/file", bytes);
    const auto collected = collect(wanting({"file"}));
    test::fail_syncs(1, passing);
    EXPECT_TRUE(pull(collected.outputs).missing.empty());
    test::fail_syncs(0);
    const auto manifest = origin.output_manifest(job);
    ASSERT_TRUE(manifest.ok()) << manifest.error().text;
    const auto hash = manifest->entries.at(0).chunks.at(0);
    EXPECT_EQ(*open_chunk(hash, *origin.output_chunk(job, hash)), bytes) << "after " << passing << " syncs";
  }
}

TEST_F(Outputs, OfWhichTheHostsDiskCannotReadAChunkComeHomeWithoutThatFile) {
  write_in_run("work/good", "good");
  write_in_run("work/lost", "lost");
  const auto collected = collect(wanting({"*"}));
  const auto name = to_hex(chunk_hash("lost"));
  const auto chunk = "chunks/" + name.substr(0, 2) + '/' + name + ".zst";
  std::filesystem::remove(host.state.path(chunk));
  host.state.link(chunk, "elsewhere");  // opening it fails, as with a disk error
  origin.answer_within = std::chrono::milliseconds(20);
  origin.restart();
  EXPECT_EQ(missing_of(pull(collected.outputs)), (Missing{{"lost", ReasonCode::file_lost}}));
  EXPECT_EQ(origin.output_manifest(job)->entries.size(), 1u);
}

TEST_F(Outputs, ThatTheDiskAtHomeDoesNotTakeAreMissing) {
  write_in_run("work/good", "good");
  write_in_run("work/lost", "lost");
  const auto collected = collect(wanting({"*"}));
  origin.state.write("chunks/" + to_hex(chunk_hash("lost")).substr(0, 2), "a file where the folder belongs");
  EXPECT_EQ(missing_of(pull(collected.outputs)), (Missing{{"lost", ReasonCode::file_not_stored}}));
  EXPECT_EQ(origin.output_manifest(job)->entries.size(), 1u);
}

TEST_F(Outputs, WhoseListTheDiskDoesNotTakeAreMissing) {
  write_in_run("work/lost", "lost");
  const auto collected = collect(wanting({"lost"}));
  origin.state.folder("outputs/" + file_name(job) + ".manifest");  // no file can take its place, as with a disk error
  EXPECT_EQ(missing_of(pull(collected.outputs)), (Missing{{"lost", ReasonCode::file_not_stored}}));

  host.service->perform(DropRunFiles{run});
  host.service->perform(PullOutputs{run, host.self, {}});
  ASSERT_TRUE(host.next<OutputsHome>()) << "a command behind the drop";
  host.state.folder("bundles/" + collected_holder(run) + ".manifest");
  const auto again = collect(wanting({"lost"}));
  EXPECT_TRUE(again.outputs.is_zero());
  ASSERT_EQ(again.missing.count, 1u);
  EXPECT_EQ(again.missing.named[0].why.why().code, ReasonCode::file_not_stored);
}

TEST_F(Outputs, AboveTheLimitsAtHomeComeAsFarAsTheyFit) {
  write_in_run("work/a", "12345");
  write_in_run("work/b", "123456");
  write_in_run("work/c", "12345");
  const auto collected = collect(wanting({"*"}));
  origin.limits.bytes_max = 10;
  origin.restart();
  EXPECT_EQ(missing_of(pull(collected.outputs)), (Missing{{"b", ReasonCode::file_too_large}}));
  EXPECT_EQ(origin.output_manifest(job)->entries.size(), 2u);
}

TEST_F(Outputs, WhoseListIsLostAreMissingByTheNamesThatTheJobGave) {
  origin.set_payload(job, EncodedPayload(encode(JobPayload{.outputs = {"res", "*.png"}, .stdout_path = "run.log"})));
  const Missing all{
      {"res", ReasonCode::file_lost}, {"*.png", ReasonCode::file_lost}, {"run.log", ReasonCode::file_lost}};
  EXPECT_EQ(missing_of(pull(chunk_hash("no manifest"))), all);
  EXPECT_EQ(missing_of(pull(chunk_hash("no manifest"))), all) << "as after a crash before the job was recorded";
  EXPECT_TRUE(origin.output_manifest(job)->empty());
}

TEST_F(Outputs, AreGivenToTheOriginAlone) {
  write_in_run("stdout", "secret");
  const auto collected = collect(wanting({}));
  TestSite stranger(network, "stranger");
  stranger.service->perform(PullOutputs{run, host.self, collected.outputs});
  const auto home = stranger.next<OutputsHome>();
  ASSERT_TRUE(home);
  EXPECT_FALSE(home->missing.empty());
  EXPECT_EQ(network.sent<ChunkData>(), 0u);
}

TEST_F(Outputs, WithAManifestThatIsNotSoundAreNotKept) {
  const auto evil = encode(Manifest{{{.path = "../x", .size_bytes = 0}}});
  write_in_run("stdout", "x");
  const auto collected = collect(wanting({}));
  network.set_fault([&](auto&, auto&, BulkMessage& message) {
    if (auto* get = std::get_if<ChunkGet>(&message)) get->hash = collected.outputs;
    if (auto* data = std::get_if<ChunkData>(&message)) *data = {data->request, chunk_hash(evil), seal_chunk(evil)};
    return true;
  });
  EXPECT_EQ(missing_of(pull(chunk_hash(evil))), (Missing{{"../x", ReasonCode::file_refused}}));
  EXPECT_TRUE(origin.output_manifest(job)->empty());
}

TEST_F(Outputs, GoWithTheirRunAtTheHostAndWithTheirJobAtTheOrigin) {
  write_in_run("stdout", "x");
  const auto collected = collect(wanting({}));
  pull(collected.outputs);
  EXPECT_TRUE(host.state.exists("bundles/" + collected_holder(run) + ".manifest"));
  host.service->perform(DropRunFiles{run});
  host.service->perform(DropRunFiles{run});
  origin.service->perform(DropJobFiles{job});
  // A command behind the drops: when it is answered, they are done.
  host.service->perform(PullOutputs{run, host.self, {}});
  origin.service->perform(PullOutputs{run, host.self, {}});
  ASSERT_TRUE(host.next<OutputsHome>());
  ASSERT_TRUE(origin.next<OutputsHome>());
  EXPECT_FALSE(host.state.exists("bundles/" + collected_holder(run) + ".manifest"));
  EXPECT_FALSE(origin.output_manifest(job).ok());
  for (const auto* site : {&host, &origin}) EXPECT_TRUE(std::filesystem::is_empty(site->state.path("bundles")));
}

TEST_F(Outputs, OfNobodyOnRecordAreLetGoAfterARestart) {
  write_in_run("stdout", "x");
  pull(collect(wanting({})).outputs);
  host.service->keep_only({}, {run});
  EXPECT_TRUE(host.state.exists("bundles/" + collected_holder(run) + ".manifest"));
  host.service->keep_only({}, {});
  EXPECT_FALSE(host.state.exists("bundles/" + collected_holder(run) + ".manifest"));
  origin.service->keep_only({job}, {});
  EXPECT_TRUE(origin.output_manifest(job).ok());
  origin.service->keep_only({}, {});
  EXPECT_FALSE(origin.output_manifest(job).ok());
}

TEST_F(Outputs, ThatWereHalfPulledAreLetGoAfterARestartThoughTheirRunIsOnRecord) {
  write_in_run("stdout", "x");
  collect(wanting({}));
  const auto file_of = [&](const std::string& holder) { return "bundles/" + holder + ".manifest"; };
  std::filesystem::copy_file(host.state.path(file_of(collected_holder(run))),
                             host.state.path(file_of(pull_holder(run))));
  host.restart();
  host.service->keep_only({job}, {run});
  EXPECT_FALSE(host.state.exists(file_of(pull_holder(run))));
  EXPECT_TRUE(host.state.exists(file_of(collected_holder(run))));
}

TEST(Uploads, ThatTheDiskDidNotKeepAreAskedForAgain) {
  Network network;
  TestSite site(network, "wujiang");
  const Manifest manifest{{{.path = "x", .size_bytes = 1, .chunks = {chunk_hash("x")}}}};
  for (const int passing : {0, 1}) {  // the sync of the file fails, then that of its name
    test::fail_syncs(1, passing);
    const auto refused = site.put(chunk_hash("x"), seal_chunk("x"));
    ASSERT_FALSE(refused.ok());
    EXPECT_NE(refused.error().text.find("send it again"), std::string::npos) << refused.error().text;
    EXPECT_FALSE(site.service->check_inputs(uploader(), manifest).ok());
  }
  EXPECT_TRUE(site.put(chunk_hash("x"), seal_chunk("x")).ok());
  EXPECT_TRUE(site.service->check_inputs(uploader(), manifest).ok());
}

TEST(Uploads, AreCheckedAgainstTheirName) {
  Network network;
  TestSite site(network, "wujiang");
  EXPECT_TRUE(site.put(chunk_hash("x"), seal_chunk("x")).ok());
  EXPECT_FALSE(site.put(chunk_hash("y"), seal_chunk("x")).ok());
  EXPECT_FALSE(site.put(chunk_hash("y"), "not zstd").ok());
  const std::string bomb(chunk_bytes_max + 1, '\0');
  EXPECT_FALSE(site.put(chunk_hash(bomb), seal_chunk(bomb)).ok());
  site.service->missing_chunks(
      uploader(), {chunk_hash("x"), chunk_hash("y")},
      [](Result<std::vector<ContentHash>> missing) { EXPECT_EQ(*missing, std::vector{chunk_hash("y")}); });
}

TEST(Uploads, MustBeHereBeforeAJobThatNamesThemIsTaken) {
  Network network;
  TestSite site(network, "wujiang");
  const Manifest manifest{{{.path = "f", .size_bytes = 1, .chunks = {chunk_hash("x")}}}};
  EXPECT_FALSE(site.service->check_inputs(uploader(), manifest).ok());
  EXPECT_TRUE(site.put(chunk_hash("x"), seal_chunk("x")).ok());
  EXPECT_TRUE(site.service->check_inputs(uploader(), manifest).ok());
}

}  // namespace
}  // namespace hansa::staging
