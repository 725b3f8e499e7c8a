#include <gtest/gtest.h>

#include <map>

#include "hansa/types/reason.hpp"
#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "src/files/paths.hpp"
#include "src/site/staging/results/collect.hpp"
#include "src/site/staging/results/surplus.hpp"
#include "src/site/staging/store/chunk_store.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::staging {
namespace {

class StoreAsSink final : public ChunkSink {
 public:
  explicit StoreAsSink(ChunkStore& chunks) : chunks_(chunks) {}
  Status put(const ContentHash& hash, std::string_view bytes) override {
    if (before_put) before_put(bytes);
    if (bytes == failing) return refusal({ReasonCode::file_not_stored, {{"error", "Input/output error"}}});
    return chunks_.put_bytes(hash, bytes);
  }

  std::string failing = "no chunk";
  std::function<void(std::string_view bytes)> before_put;

 private:
  ChunkStore& chunks_;
};

// A run whose folder is `work` and whose streams lie beside it, or in it, as the test likes.
class Collect : public ::testing::Test, public RunFolders {
 public:
  Result<std::string> folder_of(const RunKey&) override { return place.path("work"); }
  std::string stdout_file(const RunKey&) const override { return place.path(out); }
  std::string stderr_file(const RunKey&) const override { return place.path(err); }

  Collected collect(const std::vector<std::string>& globs, const BundleLimits& limits = {}) {
    return collect_wanted({.globs = globs}, limits);
  }
  Collected collect_wanted(const WantedOutputs& wanted, const BundleLimits& limits = {}) {
    place.folder("work");
    auto collected = collect_outputs(*this, {}, wanted, limits, sink);
    EXPECT_TRUE(collected.ok()) << collected.error().text;
    return *collected;
  }
  static std::vector<std::string> paths_of(const Collected& collected) {
    std::vector<std::string> paths;
    for (const auto& entry : collected.manifest.entries) paths.push_back(entry.path);
    return paths;
  }
  using Paths = std::vector<std::string>;
  static std::map<std::string, ReasonId> missing_of(const Collected& collected) {
    std::map<std::string, ReasonId> missing;
    for (const auto& one : collected.missing.named) missing[one.path] = one.why.why().code;
    return missing;
  }
  using Missing = std::map<std::string, ReasonId>;

  test::TemporaryFolder place;
  std::string out = "stdout", err = "stderr";
  std::unique_ptr<ChunkStore> chunks = std::move(ChunkStore::open(place.path("chunks"), {})).value();
  StoreAsSink sink{*chunks};
};

TEST_F(Collect, WithoutGlobsBringsOnlyTheStreams) {
  place.write("work/result", "r");
  place.write("stdout", "hello");
  place.write("stderr", "oops");
  const auto collected = collect({});
  EXPECT_EQ(paths_of(collected), (Paths{".hansa/stdout", ".hansa/stderr"}));
  EXPECT_EQ(collected.bytes, 9u);
  EXPECT_EQ(missing_of(collected), Missing{});
}

TEST_F(Collect, AStreamThatTheUserNamedComesHomeThoughItIsEmpty) {
  place.write("stdout", "");
  place.write("stderr", "");
  EXPECT_TRUE(collect({}).manifest.empty());
  EXPECT_EQ(paths_of(collect_wanted({.globs = {}, .stdout_path = "run.log"})), Paths{".hansa/stdout"});
  EXPECT_EQ(paths_of(collect_wanted({.globs = {}, .stderr_path = "run.err"})), Paths{".hansa/stderr"});
}

TEST_F(Collect, StoresTheManifestAsAChunkNamedByItsHash) {
  place.write("stdout", "hello");
  const auto collected = collect({});
  const auto encoded = chunks->read(collected.hash);
  ASSERT_TRUE(encoded.ok());
  EXPECT_EQ(*decode<Manifest>(*encoded), collected.manifest);
  EXPECT_EQ(*chunks->read(collected.manifest.entries[0].chunks[0]), "hello");
}

TEST_F(Collect, OfARunThatWroteNothingHasNothingToFetch) {
  place.write("stdout", "");
  const auto collected = collect({});
  EXPECT_TRUE(collected.hash.is_zero());
  EXPECT_EQ(missing_of(collected), Missing{});
}

TEST_F(Collect, TakesJoinedStreamsOnce) {
  err = out;
  place.write("stdout", "both");
  EXPECT_EQ(paths_of(collect({})), Paths{".hansa/stdout"});
}

TEST_F(Collect, SelectsByGlobAndSaysWhatSelectedNothing) {
  for (const auto* name : {"a.png", "b.png", "c.txt", "deep/d.png", ".hidden.png"})
    place.write("work/" + std::string(name), name);
  const auto collected = collect({"*.png", "deep", "*.csv", "../x"});
  EXPECT_EQ(paths_of(collected), (Paths{"a.png", "b.png", "deep", "deep/d.png"}));
  EXPECT_EQ(to_text(collected.unmatched), "the output '*.csv' names nothing");
  EXPECT_EQ(missing_of(collected), (Missing{{"../x", ReasonCode::file_refused}}));
}

TEST_F(Collect, CountsANamedPathThatWasNotMadeAsMissing) {
  place.write("work/real/model", "m");
  place.link("work/latest", "real");
  const auto collected = collect({"res/model.bin", "./log[1", "latest/model", "model[0-9]"});
  EXPECT_EQ(missing_of(collected), (Missing{{"res/model.bin", ReasonCode::file_not_made},
                                            {"log[1", ReasonCode::file_not_made},
                                            {"latest/model", ReasonCode::file_behind_link}}));
  EXPECT_EQ(to_text(collected.unmatched), "the output 'model[0-9]' names nothing");
}

TEST_F(Collect, LeavesOutWhatCannotTravelAndNamesIt) {
  place.write("work/good", "g");
  place.link("work/passwd", "/etc/passwd");
  place.link("work/up", "..");
  ASSERT_EQ(0, ::mkfifo(place.path("work/pipe").c_str(), 0600));
  place.write("work/.hansa/stdout", "forged");
  place.write(
      "work/pr\xe9"
      "cieux",
      "latin-1");
  place.write("work/grows", "before");
  sink.before_put = [&](std::string_view bytes) {
    if (bytes == "before") place.write("work/grows", "grown");
  };
  const auto collected = collect({"*", ".hansa/*"});
  EXPECT_EQ(paths_of(collected), Paths{"good"});
  EXPECT_EQ(missing_of(collected), (Missing{{"passwd", ReasonCode::link_leaves_folder},
                                            {"up", ReasonCode::link_leaves_folder},
                                            {"pipe", ReasonCode::file_kind_refused},
                                            {"pr\\xE9cieux", ReasonCode::file_name_refused},
                                            {"grows", ReasonCode::file_changed},
                                            {".hansa/stdout", ReasonCode::file_name_reserved}}));
}

TEST_F(Collect, NamesAFolderThatCannotBeListedOnceForAllThatLiesInIt) {
  if (::geteuid() == 0) GTEST_SKIP() << "root reads every folder";
  place.write("work/closed/a", "a");
  ASSERT_EQ(0, ::chmod(place.path("work/closed").c_str(), 0));
  const auto collected = collect({"closed/a", "closed/b"});
  ASSERT_EQ(0, ::chmod(place.path("work/closed").c_str(), 0700));
  EXPECT_EQ(missing_of(collected), (Missing{{"closed", ReasonCode::folder_unreadable}}));
}

TEST_F(Collect, MissesOnlyTheFileThatTheDiskDoesNotTake) {
  place.write("work/bad", "bad sector");
  place.write("work/good", "g");
  sink.failing = "bad sector";
  const auto collected = collect({"*"});
  EXPECT_EQ(paths_of(collected), Paths{"good"});
  EXPECT_EQ(missing_of(collected), (Missing{{"bad", ReasonCode::file_not_stored}}));
}

TEST_F(Collect, MissesAllWhenTheDiskDoesNotTakeTheList) {
  place.write("work/good", "g");
  place.write("stdout", "log");
  sink.failing = encode(collect({"*"}).manifest);
  const auto collected = collect_wanted({.globs = {"*"}, .stdout_path = "run-%j.log"});
  EXPECT_TRUE(collected.hash.is_zero());
  EXPECT_EQ(missing_of(collected),
            (Missing{{"good", ReasonCode::file_not_stored}, {"run-%j.log", ReasonCode::file_not_stored}}));
}

TEST_F(Collect, IsNotFooledByAFolderThatIsALink) {
  test::TemporaryFolder outside;
  outside.write("secret", "s");
  place.folder("work");
  place.link("work/results", outside.path());
  const auto collected = collect({"results/*", "results/secret", "**/secret", "results"});
  EXPECT_TRUE(collected.manifest.empty()) << collected.manifest.entries[0].path;
}

TEST_F(Collect, MakesAnAbsoluteLinkIntoTheRunsOwnFolderRelative) {
  place.write("work/step-100/weights", "w");
  place.link("work/out/latest", place.path("work/step-100"));
  const auto collected = collect({"out", "step-100"});
  EXPECT_TRUE(collected.missing.empty());
  EXPECT_EQ(paths_of(collected), (Paths{"out", "out/latest", "step-100", "step-100/weights"}));
  EXPECT_EQ(collected.manifest.entries[1].target, "../step-100");
}

TEST_F(Collect, IsNotFooledByAStreamThatIsALink) {
  test::TemporaryFolder outside;
  outside.write("secret", "s");
  outside.write("out", "s");
  place.folder("work");
  place.link("stdout", outside.path("secret"));
  EXPECT_TRUE(collect({}).manifest.empty());
  out = "work/logs/out";  // within the run's folder, a folder on the way turned into a link
  place.link("work/logs", outside.path());
  EXPECT_TRUE(collect({}).manifest.empty());
}

TEST_F(Collect, LeavesOutASecondNameOfSomebodyElsesFile) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs a file of another user";
  place.write("secret", "s");
  place.folder("work");
  ASSERT_EQ(0, ::chown(place.path("work").c_str(), 65534, 65534));
  ASSERT_EQ(0, ::link(place.path("secret").c_str(), place.path("work/mine").c_str()));
  const auto collected = collect({"*"});
  EXPECT_TRUE(collected.manifest.empty());
  EXPECT_EQ(missing_of(collected), (Missing{{"mine", ReasonCode::file_of_another_user}}));
}

TEST_F(Collect, LeavesOutWhatGoesBeyondTheLimitAndBringsTheRest) {
  place.write("stdout", "123");
  place.write("work/large", std::string(100, 'x'));
  place.write("work/small", "12345");
  const auto collected = collect({"*"}, {.bytes_max = 10});
  EXPECT_EQ(paths_of(collected), (Paths{".hansa/stdout", "small"}));
  EXPECT_EQ(missing_of(collected), (Missing{{"large", ReasonCode::file_too_large}}));
}

TEST_F(Collect, NamesAStreamThatIsTooLongAsItsUserDid) {
  place.write("stdout", std::string(100, 'x'));
  place.write("stderr", std::string(100, 'x'));
  place.write("work/small", "12345");
  const auto collected = collect_wanted({.globs = {"*"}, .stdout_path = "run-%j.log"}, {.bytes_max = 10});
  EXPECT_EQ(paths_of(collected), Paths{"small"});
  EXPECT_EQ(missing_of(collected),
            (Missing{{"run-%j.log", ReasonCode::file_too_large}, {"stderr", ReasonCode::file_too_large}}));
  const auto unwanted = collect_wanted({.stdout_path = "/dev/null", .stderr_path = "/dev/null"}, {.bytes_max = 10});
  EXPECT_EQ(missing_of(unwanted), Missing{});
}

TEST_F(Collect, BringsAnEmptyStreamOnlyIfItIsToBeAFile) {
  place.write("stdout", "");
  place.write("stderr", "");
  EXPECT_EQ(paths_of(collect_wanted({.stdout_path = "/dev/null", .stderr_path = "errors"}, {})),
            Paths{".hansa/stderr"});
}

TEST_F(Collect, BringsAsManyFilesAsMayTravelAndCountsTheRest) {
  place.write("stdout", "out");
  for (int i = 100; i < 250; ++i) place.write("work/res/a" + std::to_string(i), "a");
  place.write("work/res/sub/precious", "p");
  const auto collected = collect({"res"}, {.entries_max = 100});
  EXPECT_EQ(collected.manifest.entries.size(), 100u);
  EXPECT_EQ(collected.missing.count, 54u) << "of the log, 151 files and two folders";
  EXPECT_EQ(collected.missing.named.size(), 1u);
  EXPECT_EQ(collected.missing.named[0].why.why().within("why").code, ReasonCode::too_many_files);
}

TEST_F(Collect, BringsAsManyFilesAsTheListHolds) {
  place.write("stdout", "out");
  const std::string long_name(240, 'n');
  for (int i = 0; i < 18'000; ++i) place.write("work/" + long_name + std::to_string(i), "");
  const auto collected = collect({"*"});
  EXPECT_GT(collected.manifest.entries.size(), 16'000u);
  EXPECT_EQ(collected.manifest.entries.size() + collected.missing.count, 18'001u);
  EXPECT_EQ(collected.missing.named[0].why.why().within("why").code, ReasonCode::file_list_full);
  EXPECT_LE(encode(collected.manifest).size(), chunk_bytes_max);
}

TEST_F(Collect, BringsSmallFoldersBeforeHugeOnesAndNamesTheFoldersThatStayed) {
  for (const auto* folder : {"work/images/", "work/runs/all/"}) {
    for (int i = 0; i < 150; ++i) place.write(folder + std::to_string(i), "a");
  }
  place.write("work/runs/best.pt", "weights");
  for (const auto& limits : {BundleLimits{.entries_max = 100}, BundleLimits{.bytes_max = 100}}) {
    const auto collected = collect({"images", "runs"}, limits);
    EXPECT_EQ(std::ranges::count(paths_of(collected), "runs/best.pt"), 1);
    ASSERT_EQ(collected.missing.named.size(), 2u);
    EXPECT_EQ(collected.missing.named[0].path, "images/");
    EXPECT_EQ(collected.missing.named[1].path, "runs/all/");
  }
}

TEST(Surplus, AWalkPastAHugeFolderStillTakesASmallOne) {
  Surplus surplus({});
  std::size_t held = 0;
  for (std::size_t i = 0; i < 2 * Surplus::walked_max; ++i) held += surplus.skips("images/a") ? 0 : 1;
  EXPECT_LT(held, Surplus::walked_max);
  EXPECT_FALSE(surplus.skips("runs/best.pt"));
}

}  // namespace
}  // namespace hansa::staging
