#include "src/site/staging/checkpoints/checkpoint_folder.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>

#include "src/site/staging/checkpoints/checkpoint_inputs.hpp"
#include "src/site/staging/checkpoints/checkpoint_watch.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/unit/files/noise.hpp"

namespace hansa::staging {
namespace {

class CheckpointFolderTest : public ::testing::Test {
 public:
  CheckpointFolderTest() { run.folder("ckpt"); }

  CheckpointFolder folder_of(std::size_t files_max = 50) {
    return {"ckpt", files_max, *chunks, [this](std::uint64_t, std::uint64_t fresh) {
              fresh_bytes = fresh;
              return room;
            }};
  }
  std::string problem() {
    auto state = folder_of().pack(run.path());
    return state.ok() ? "" : state.error().text;
  }
  static std::vector<std::string> paths(const WholeState& state) {
    std::vector<std::string> all;
    for (const auto& entry : state.files.entries) all.push_back(entry.path);
    return all;
  }

  test::TemporaryFolder store, run;
  std::unique_ptr<ChunkStore> chunks = ChunkStore::open(store.path("chunks"), {}).value();
  Status room = success();
  std::uint64_t fresh_bytes = 0;
};

TEST_F(CheckpointFolderTest, IsPackedOnceNothingChangedBetweenTwoLooks) {
  auto folder = folder_of();
  EXPECT_FALSE(folder.look(run.path())) << "an empty folder is no state";
  run.write("ckpt/step", "1");
  EXPECT_FALSE(folder.look(run.path()));
  run.write("ckpt/weights", "w");
  EXPECT_FALSE(folder.look(run.path())) << "it is still being written";
  const auto state = folder.look(run.path());
  ASSERT_TRUE(state);
  EXPECT_EQ(paths(*state), (std::vector<std::string>{"ckpt", "ckpt/step", "ckpt/weights"}));
  EXPECT_EQ(read_list(state->list, *chunks).value(), state->files);
  EXPECT_FALSE(folder.look(run.path())) << "it is known already";
}

TEST_F(CheckpointFolderTest, IsPackedWhileItsLogsGrowButNotForThemAlone) {
  const auto append = [this] {
    for (const std::string name : {"a.log", "loss.csv", "steps.jsonl", "events.out.tfevents.17.gpu1"})
      std::ofstream(run.path("ckpt/" + name), std::ios::app) << "line\n";
  };
  CheckpointFolder folder("ckpt", 50, *chunks, [&](std::uint64_t, std::uint64_t) { return append(), success(); });
  run.write("ckpt/weights", "w");
  for (const bool is_packed : {false, true, false}) {
    append();
    EXPECT_EQ(folder.look(run.path()).has_value(), is_packed);
  }
  EXPECT_TRUE(folder.look(run.path())) << "the logs have come to rest";
  run.write("ckpt/loss.csv", "l");
  EXPECT_FALSE(folder.look(run.path())) << "a table that is written anew is no growing log";
}

// Appends to the file before each of twelve looks. Returns whether one of them found a state.
bool is_packed_while_growing(CheckpointFolder& folder, const test::TemporaryFolder& run, const std::string& path,
                             const std::string& bytes) {
  bool is_packed = false;
  for (int look = 0; look < 12; ++look) {
    std::ofstream(run.path("ckpt/" + path), std::ios::app) << bytes;
    is_packed = folder.look(run.path()) || is_packed;
  }
  return is_packed;
}

TEST_F(CheckpointFolderTest, ATextFileThatKeepsGainingLinesIsALogWhateverItsName) {
  auto folder = folder_of();
  run.write("ckpt/weights", "w");
  EXPECT_TRUE(is_packed_while_growing(folder, run, "loss", "1767900000 0.25 7\n"));
  EXPECT_TRUE(folder.is_log("ckpt/loss"));
  EXPECT_TRUE(folder.obstacle().empty());
}

TEST_F(CheckpointFolderTest, ASaveInProgressIsNoLogAndIsNamed) {
  run.write("ckpt/state-1.txt", "0.5\n");
  std::string many_lines;
  for (int line = 0; line < 100'000; ++line) many_lines += "0.25\n";
  const std::pair<std::string, std::string> saves[] = {
      {"binary", std::string("\0\n", 2)}, {"fast", many_lines}, {"state-2.txt", "0.25\n"}, {"one_line", "0.25,"}};
  for (const auto& [name, bytes] : saves) {
    auto folder = folder_of();
    EXPECT_FALSE(is_packed_while_growing(folder, run, name, bytes)) << name;
    EXPECT_TRUE(to_text(folder.obstacle()).starts_with("'ckpt/" + name + "' changes all the time"));
  }
}

TEST_F(CheckpointFolderTest, TheFileThatChangesAtEveryLookIsNamedAndNotALogOrAFreshSave) {
  auto folder = folder_of();
  for (int look = 1; look <= 12; ++look) {
    std::ofstream(run.path("ckpt/a.log"), std::ios::app) << "a line\n";
    if (look % 3 == 0) run.write("ckpt/epoch-" + std::to_string(look), "w");
    run.write("ckpt/status.csv", std::string(static_cast<std::size_t>(20 - look), 's'));
    EXPECT_FALSE(folder.look(run.path()));
  }
  EXPECT_TRUE(to_text(folder.obstacle()).starts_with("'ckpt/status.csv' changes all the time"));
}

TEST_F(CheckpointFolderTest, AFileWithANewNumberAtEveryLookIsNamedAndNotARareSave) {
  auto folder = folder_of();
  for (int look = 1; look <= 12; ++look) {
    if (look % 3 == 0) run.write("ckpt/epoch-" + std::to_string(look), "w");
    run.write("ckpt/pulse-" + std::to_string(look), "p");
    EXPECT_FALSE(folder.look(run.path()));
  }
  EXPECT_TRUE(to_text(folder.obstacle()).starts_with("'ckpt/pulse-12' changes all the time"));
}

TEST_F(CheckpointFolderTest, AQuietCopyNamesTheFileThatKeepsItsOriginalRestlessForTenLooks) {
  auto folder = folder_of();
  for (int look = 0; look < 10; ++look) {
    EXPECT_TRUE(folder.obstacle().empty()) << "a long save is no obstacle";
    EXPECT_FALSE(folder.look(run.path(), "status"));
  }
  EXPECT_TRUE(to_text(folder.obstacle()).starts_with("'ckpt/status' changes all the time"));
  EXPECT_FALSE(folder.look(run.path()));
  EXPECT_TRUE(folder.obstacle().empty());
}

TEST_F(CheckpointFolderTest, AFileThatIsSavedAnewOrAloneIsNoLog) {
  auto folder = folder_of();
  EXPECT_FALSE(is_packed_while_growing(folder, run, "state", "0.25\n"));
  run.write("ckpt/weights", "w");
  std::filesystem::resize_file(run.path("ckpt/state"), 0);
  EXPECT_FALSE(is_packed_while_growing(folder, run, "state", "0.25\n"));
}

TEST_F(CheckpointFolderTest, ReadsOnlyFilesThatChanged) {
  auto folder = folder_of();
  run.write("ckpt/old", noise(1'000));
  ASSERT_TRUE(folder.pack(run.path()).ok());
  EXPECT_EQ(fresh_bytes, 1'000u);
  run.write("ckpt/new", noise(300, 2));
  const auto state = folder.pack(run.path());
  ASSERT_TRUE(state.ok());
  EXPECT_EQ(fresh_bytes, 300u);
  EXPECT_EQ(state->files.size_bytes(), 1'300u);
  EXPECT_TRUE(chunks->missing(state->files.entries.back().chunks).empty());
}

TEST_F(CheckpointFolderTest, WithAnAbsoluteLinkIntoItselfIsWhole) {
  run.write("ckpt/step-100/weights", "w");
  run.link("ckpt/latest", run.path("ckpt/step-100"));
  const auto state = folder_of().pack(run.path());
  ASSERT_TRUE(state.ok()) << state.error().text;
  EXPECT_EQ(state->files.entries[1].path, "ckpt/latest");
  EXPECT_EQ(state->files.entries[1].target, "step-100");
}

TEST_F(CheckpointFolderTest, WithAnythingThatCantTravelIsNone) {
  run.write("ckpt/weights", "w");
  ASSERT_EQ(problem(), "");
  struct Case {
    std::string name;
    std::function<void(const std::string& path)> make;
  };
  const auto links_to = [this](const std::string& target) {
    return [this, target](const std::string&) { run.link("ckpt/odd", target); };
  };
  for (const auto& [what, make] : std::vector<Case>{
           {"a link out", links_to("../data")},
           {"an absolute link out", links_to("/etc/hostname")},
           {"an absolute link to the run's other files", links_to(run.path("data"))},
           {"a pipe", [](const std::string& path) { ASSERT_EQ(0, ::mkfifo(path.c_str(), 0600)); }},
       }) {
    make(run.path("ckpt/odd"));
    EXPECT_NE(problem(), "") << what;
    std::filesystem::remove(run.path("ckpt/odd"));
  }
  run.write("ckpt/opti\xe9", "latin-1");
  EXPECT_NE(problem(), "");
}

TEST_F(CheckpointFolderTest, WithMoreFilesThanAllowedIsNone) {
  for (int i = 0; i < 80; ++i) run.write("ckpt/shard" + std::to_string(i), "x");
  EXPECT_EQ(problem(), "the folder ckpt has more than 50 files (limits.bundle_files_max)");
  EXPECT_TRUE(folder_of(80).pack(run.path()).ok());
}

TEST_F(CheckpointFolderTest, ThatDoesNotFitOnTheDiskIsNone) {
  run.write("ckpt/weights", "w");
  room = refusal("no room");
  EXPECT_EQ(problem(), "no room");
}

TEST_F(CheckpointFolderTest, ThatChangesWhileItIsReadIsNone) {
  run.write("ckpt/weights", "w");
  bool writes = true;
  CheckpointFolder folder("ckpt", 50, *chunks, [&](std::uint64_t, std::uint64_t) {
    if (std::exchange(writes, false)) run.write("ckpt/another", "written after the folder was listed");
    return success();
  });
  EXPECT_FALSE(folder.pack(run.path()).ok());
  EXPECT_TRUE(folder.pack(run.path()).ok()) << "nobody writes any more";
}

TEST_F(CheckpointFolderTest, IsNotReadToItsEndOnceItIsCancelled) {
  run.write("ckpt/weights", noise(1'000));
  const std::atomic<bool> cancelled{true};
  EXPECT_FALSE(folder_of().pack(run.path(), &cancelled).ok());
  EXPECT_EQ(chunks->totals().chunks, 0u);
}

TEST_F(CheckpointFolderTest, ThatIsALinkIsNone) {
  std::filesystem::remove(run.path("ckpt"));
  run.write("elsewhere/weights", "w");
  run.link("ckpt", "elsewhere");
  EXPECT_NE(problem(), "");
}

TEST(CheckpointSlots, KeepWhatTheOriginIsFetchingAndTheNewest) {
  const auto list = [](std::uint8_t first) {
    ContentHash hash;
    hash.bytes[0] = first;
    return hash;
  };
  StateSlots slots;
  const auto first = slots.next();
  slots.fill(first, list(1));
  slots.asked_for(list(1));
  const auto second = slots.next();
  EXPECT_NE(second, first);
  slots.fill(second, list(2));
  EXPECT_EQ(slots.next(), second) << "the first is still being fetched";
  slots.fill(second, list(3));
  slots.asked_for(list(3));
  EXPECT_EQ(slots.next(), first);
}

JobPayload payload_with(const std::vector<std::string>& paths) {
  JobPayload payload;
  for (const auto& path : paths) {
    payload.inputs.entries.push_back({.path = path, .kind = path == "ckpt" ? EntryKind::folder : EntryKind::file});
  }
  return payload;
}

TEST(CheckpointInputs, TakeThePlaceOfWhatWasSubmittedAndGiveItBack) {
  const auto submitted = payload_with({"train.py", "ckpt", "ckpt/first", "ckpt2"});
  const auto state = payload_with({"ckpt", "ckpt/weights"}).inputs;
  const auto next = with_checkpoint(submitted, {.folder = "ckpt", .source = {}, .replaced = {}}, state, {}, {});
  EXPECT_EQ(next.inputs, payload_with({"train.py", "ckpt2", "ckpt", "ckpt/weights"}).inputs);
  const auto newer = with_checkpoint(next, {.folder = "ckpt", .source = {}, .replaced = {}}, state, {}, {});
  EXPECT_EQ(newer.checkpoint.replaced, next.checkpoint.replaced);
  EXPECT_EQ(as_submitted(newer).inputs, payload_with({"train.py", "ckpt2", "ckpt", "ckpt/first"}).inputs);
}

TEST(CheckpointInputs, NameTheListOfAStateThatIsTooLongForAPayload) {
  const auto state = payload_with({"ckpt", "ckpt/weights"}).inputs;
  const ManifestEntry list{.path = std::string(list_entry), .size_bytes = 1u << 20, .chunks = {{}}};
  const auto next =
      with_checkpoint(payload_with({"train.py"}), {.folder = "ckpt", .source = {}, .replaced = {}}, state, list, {});
  ASSERT_NE(list_in(next.inputs), nullptr);
  EXPECT_EQ(next.inputs.entries.size(), 2u);
  EXPECT_FALSE(check_manifest(next.inputs, {}, BundleUse::inputs).ok()) << "a release that does not know it refuses it";
  EXPECT_EQ(as_submitted(next).inputs, payload_with({"train.py"}).inputs);
}

}  // namespace
}  // namespace hansa::staging
