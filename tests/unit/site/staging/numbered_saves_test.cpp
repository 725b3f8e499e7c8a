// Which saves of a stopped run the next run finds.
#include <gmock/gmock.h>

#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/site/staging/checkpoints/continuation.hpp"
#include "src/site/staging/checkpoints/torn_state.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

using testing::HasSubstr;

// The run is killed in second 100, and its last copy holds checkpoint-40.
struct SavesOfKilledRun : testing::Test {
  SavesOfKilledRun() {
    save("checkpoint-40", 10);
    evidence.whole = left;
  }
  void write(const std::string& path, const std::string& content, std::int64_t second) {
    std::erase_if(left.entries, [&](const ManifestEntry& entry) { return entry.path == "out/" + path; });
    ASSERT_TRUE(chunks->put_bytes(chunk_hash(content), content));
    left.entries.push_back({.path = "out/" + path,
                            .size_bytes = content.size(),
                            .chunks = {chunk_hash(content)},
                            .modified_ns = second * 1'000'000'000});
  }
  void write(const std::string& path, std::size_t bytes, std::int64_t second) {
    write(path, std::string(bytes, static_cast<char>(second)), second);
  }
  void save(const std::string& folder, std::int64_t second) {
    for (const auto* name : {"/model-1-of-2", "/model-2-of-2", "/optimizer.pt"}) write(folder + name, 50'000, second);
  }
  void remove(const std::string& start) {
    std::erase_if(left.entries, [&](const ManifestEntry& entry) { return entry.path.starts_with("out/" + start); });
  }
  static std::string names_in(const Manifest& files) {
    std::set<std::string> names;
    for (const auto& entry : files.entries) names.insert(entry.path.substr(4, entry.path.find('/', 4) - 4));
    return testing::PrintToString(names);
  }
  // The names at the top of the whole part, or why there is none.
  std::string kept() {
    auto files = left;
    const auto left_out = keep_whole_part(files, evidence, *chunks);
    return left_out ? names_in(files) : left_out.error().text;
  }

  test::TemporaryFolder store;
  std::unique_ptr<ChunkStore> chunks = ChunkStore::open(store.path("chunks"), {}).value();
  Manifest left;
  SaveEvidence evidence{.killed = KilledRun{.at = {100'000}, .has_recent_copy = true}};
};

TEST_F(SavesOfKilledRun, ACompleteSaveIsKeptHoweverFreshItIs) {
  save("checkpoint-80", 100);
  write("latest", "checkpoint-80", 100);
  EXPECT_THAT(kept(), HasSubstr("checkpoint-80"));
}

TEST_F(SavesOfKilledRun, ASaveThatLacksAFileOrAShardGoesAndTheOneBeforeItStays) {
  save("checkpoint-60", 97);
  for (const std::int64_t second : {50, 100}) {
    for (const std::string missing : {"optimizer.pt", "model-2-of-2"}) {
      save("checkpoint-80", second);
      remove("checkpoint-80/" + missing);
      EXPECT_EQ(kept(), R"({ "checkpoint-40", "checkpoint-60" })");
    }
  }
}

TEST_F(SavesOfKilledRun, AnEmptyFolderGoesAlsoWhileTheRunGoesOn) {
  evidence.killed.reset();
  left.entries.push_back({.path = "out/checkpoint-80", .kind = EntryKind::folder});
  EXPECT_EQ(kept(), R"({ "checkpoint-40" })");
}

TEST_F(SavesOfKilledRun, AFileThatIsALittleShortCountsAsCutOnlyIfItIsFresh) {
  save("checkpoint-80", 100);
  write("checkpoint-80/optimizer.pt", 49'000, 100);
  EXPECT_EQ(kept(), R"({ "checkpoint-40" })");
  save("checkpoint-80", 90);
  write("checkpoint-80/optimizer.pt", 49'000, 90);
  EXPECT_THAT(kept(), HasSubstr("checkpoint-80"));
}

TEST_F(SavesOfKilledRun, AnUnfinishedSaveNeverReplacesAWholeOneThatTheJobHasDeleted) {
  remove("checkpoint-40");
  write("checkpoint-80/model-1-of-2", 50'000, 50);
  EXPECT_THAT(kept(), HasSubstr("'out/checkpoint-80' is unfinished"));
}

TEST_F(SavesOfKilledRun, AFileThatOnlyOneEarlierSaveHasIsNotMissed) {
  save("checkpoint-60", 20);
  write("checkpoint-60/evaluation.json", 500, 25);
  save("checkpoint-80", 30);
  EXPECT_THAT(kept(), HasSubstr("checkpoint-80"));
}

TEST_F(SavesOfKilledRun, RanksFoldsAndFoldersThatAreRewrittenAreNoSaves) {
  for (const auto* folder : {"ckpt_rank0", "fold1", "seed_42"}) save(folder, 20);
  for (const std::string folder : {"ckpt_rank1", "fold2", "seed_123"}) write(folder + "/optimizer.pt", 50'000, 30);
  evidence.was_rewritten = [](const std::string& path) { return path.starts_with("out/seed_123"); };
  EXPECT_EQ(kept(), names_in(left));
}

TEST_F(SavesOfKilledRun, NumberedFilesAreCompleteWhenAllThatBelongTogetherAreThere) {
  for (const auto* name : {"model_40.pt", "optim_40.pt"}) write(name, 9'000, 10);
  evidence.whole = left;
  write("model_80.pt", 9'000, 99);
  EXPECT_THAT(kept(), HasSubstr("may still have been writing"));
  write("optim_80.pt", 9'000, 100);
  EXPECT_THAT(kept(), HasSubstr(R"("optim_80.pt")"));
}

TEST_F(SavesOfKilledRun, ANumberedModelFileThatWasCutOffGoesEvenWithoutACopy) {
  evidence = {.killed = KilledRun{.at = {100'000}}};
  for (const auto& names : {std::array{"epoch=0-step=50.ckpt", "epoch=1-step=100.ckpt", "epoch=2-step=150.ckpt"},
                            std::array{"model.01-0.93.keras", "model.02-0.55.keras", "model.03-0.41.keras"},
                            std::array{"ckpt_1000.pt", "ckpt_2000.pt", "ckpt_3000.pt"}}) {
    left = {};
    write(names[0], 50'000, 90);
    write(names[1], 50'000, 96);
    const auto whole_saves = names_in(left);
    write(names[2], 11'000, 100);
    EXPECT_EQ(kept(), whole_saves);
    write(names[2], 49'900, 100);
    EXPECT_EQ(kept(), names_in(left));
  }
}

TEST_F(SavesOfKilledRun, TheLastPartOfATrajectoryOrOfAModelMayBeShort) {
  evidence = {};
  for (const auto* name : {"traj.part0001.xtc", "model-1-of-2.safetensors"}) write(name, 50'000, 90);
  write("traj.part0002.xtc", 9'000, 99);
  write("model-2-of-2.safetensors", 9'000, 100);
  EXPECT_EQ(kept(), names_in(left));
}

TEST_F(SavesOfKilledRun, ACrashInTheMiddleOfASaveDoesNotReplaceTheCopy) {
  for (const auto* name : {"last.ckpt", "queue.json"}) write(name, 50'000, 10);
  evidence = {.whole = left};
  write("queue.json", 100, 100);
  write("last.ckpt", 50'000, 100);
  EXPECT_EQ(kept(), names_in(left));
  write("last.ckpt", 10'000, 100);
  EXPECT_THAT(kept(), HasSubstr("'out/last.ckpt' is unfinished"));
}

TEST_F(SavesOfKilledRun, AModelThatHasBecomeSmallerCountsOnceItIsSavedAgainAtThatSize) {
  write("model.pt", 50'000, 10);
  evidence = {.whole = left};
  write("model.pt", 20'000, 50);
  evidence.rejected = left;
  EXPECT_THAT(kept(), HasSubstr("is unfinished"));
  write("model.pt", 30'000, 60);
  EXPECT_THAT(kept(), HasSubstr("is unfinished"));
  write("model.pt", 20'000, 70);
  EXPECT_EQ(kept(), names_in(left));
}

TEST_F(SavesOfKilledRun, ACutNumberedFileGoesWithItsOwnSaveAndNewerSavesThanTheCopyStay) {
  const auto save_files = [this](const std::string& number, std::int64_t second) {
    for (const std::string part : {"model_", "optim_"}) write(part + number + ".pth.tar", 50'000, second);
  };
  write("pretrained300.pt", 50'000, 5);
  save_files("100", 10);
  evidence = {.whole = left, .killed = after_error({100'000})};
  save_files("200", 80);
  const auto whole_saves = names_in(left);
  save_files("300", 99);
  write("optim_300.pth.tar", 20'000, 100);
  EXPECT_EQ(kept(), whole_saves);
  evidence.killed.reset();
  EXPECT_EQ(kept(), whole_saves);
}

TEST_F(SavesOfKilledRun, AfterAnErrorAFreshFileIsTornOnlyIfItHasShrunk) {
  write("state.json", 50'000, 10);
  evidence = {.whole = left, .killed = after_error({100'000})};
  write("state.json", 50'000, 100);
  EXPECT_EQ(kept(), names_in(left));
  write("state.json", 10'000, 100);
  EXPECT_THAT(kept(), HasSubstr("may still have been writing"));
}

TEST_F(SavesOfKilledRun, AFreshFileThatHasOnlyGrownIsNotTorn) {
  write("loss", "0.9\n", 10);
  evidence.whole = left;
  write("loss", "0.9\n0.8\n", 100);
  EXPECT_EQ(kept(), names_in(left));
  write("loss", "0.7\n0.6\n", 100);
  EXPECT_THAT(kept(), HasSubstr("may still have been writing"));
}

TEST_F(SavesOfKilledRun, ANewJobContinuesFromTheWholePartOrElseFromTheCopy) {
  const EndOfRun end{{"taihu"}, Epoch{1}, "out", Outcome{.state = FinalState::timeout, .ended = {100'000}}};
  const auto inputs = [&]() -> std::string {
    const auto next = continuation_of({.of_last_run = left, .copy = evidence.whole}, end, {}, *chunks);
    return next ? names_in(decode<JobPayload>(*next->payload)->inputs) : "nothing";
  };
  save("checkpoint-60", 97);
  write("checkpoint-80/model-1-of-2", 50'000, 100);
  EXPECT_EQ(inputs(), R"({ "checkpoint-40", "checkpoint-60" })");
  left.changes.left_out = {""};
  EXPECT_EQ(inputs(), R"({ "checkpoint-40" })");
  evidence.whole = {};
  EXPECT_EQ(inputs(), "nothing");
}

}  // namespace
}  // namespace hansa::staging
