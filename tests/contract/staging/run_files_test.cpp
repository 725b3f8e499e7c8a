#include <thread>

#include "src/site/staging/run_files/run_folder.hpp"
#include "tests/contract/staging/two_sites.hpp"

namespace hansa::staging {
namespace {

class RunFilesOf : public TwoSites {
 public:
  RunFilesOf() {
    write_in_run("work/a/b.txt", "beta");
    write_in_run("work/a-b", "dash");
    write_in_run("work/c.png", "pixels");
    write_in_run("stdout", "hello\n");
  }
  static std::vector<std::string> paths_of(const RunFilePage& page) {
    std::vector<std::string> paths;
    for (const auto& file : page.files) paths.push_back(file.path);
    return paths;
  }
  const std::vector<std::string> all = {".hansa/stdout", "a", "a/b.txt", "a-b", "c.png"};
};

TEST_F(RunFilesOf, AJobThatRunsAreListedAtItsOrigin) {
  host.runs.link(file_name(run) + "/work/latest", "c.png");
  const auto page = origin.list(run, host.self);
  ASSERT_TRUE(page.ok()) << page.error().text;
  ASSERT_EQ(paths_of(*page).size(), 6u);
  EXPECT_EQ(page->files[0].size_bytes, 6u);
  EXPECT_EQ(page->files[1].kind, RunFileKind::folder);
  EXPECT_EQ(page->files[2].size_bytes, 4u);
  EXPECT_GT(page->files[2].modified_ns, 0);
  EXPECT_EQ(page->files[5].kind, RunFileKind::link);
  EXPECT_EQ(page->files[5].target, "c.png");
  EXPECT_EQ(page->next, "");
}

TEST_F(RunFilesOf, AFolderAreNamedOnceHoweverSmallItsPages) {
  const auto in_one = paths_of(*list_folder(host, run, {}, ""));
  EXPECT_EQ(std::set<std::string>(in_one.begin(), in_one.end()), std::set<std::string>(all.begin(), all.end()));
  for (const PageLimits limits : {PageLimits{.files_max = 1}, PageLimits{.files_max = 2}, PageLimits{.files_max = 3},
                                  PageLimits{.look_max = Duration{0}}}) {
    std::vector<std::string> paths;
    std::string after;
    do {
      const auto page = list_folder(host, run, {}, after, limits);
      ASSERT_TRUE(page.ok());
      for (const auto& file : page->files) paths.push_back(file.path);
      after = page->next;
    } while (!after.empty());
    EXPECT_EQ(paths, in_one) << limits.files_max;
  }
}

TEST_F(RunFilesOf, APatternAreThoseThatItSelects) {
  EXPECT_EQ(paths_of(*origin.list(run, host.self, {"*.png", ".hansa"})),
            (std::vector<std::string>{".hansa/stdout", "c.png"}));
  EXPECT_EQ(paths_of(*origin.list(run, host.self, {"a/*"})), (std::vector<std::string>{"a/b.txt"}));
  EXPECT_FALSE(origin.list(run, host.self, {"../x"}).ok());
}

TEST_F(RunFilesOf, AnySizeAreReadSliceBySlice) {
  const auto bytes = noise(slice_bytes_max + 9);
  write_in_run("work/model", bytes);
  const auto head = origin.read(run, host.self, {{.path = "model", .offset = 0, .size = slice_bytes_max}});
  ASSERT_TRUE(head.ok()) << head.error().text;
  EXPECT_EQ(head->bytes, bytes.substr(0, slice_bytes_max));
  EXPECT_EQ(head->facts[0].file_bytes, bytes.size());
  const auto rest = origin.read(run, host.self,
                                {{.path = "model", .offset = slice_bytes_max, .size = 100},
                                 {.path = "missing", .size = 5},
                                 {.path = "c.png", .size = 6},
                                 {.path = ".hansa/stdout", .size = 5},
                                 {.path = "c.png"}});
  ASSERT_TRUE(rest.ok()) << rest.error().text;
  EXPECT_EQ(rest->bytes, bytes.substr(slice_bytes_max) + "pixelshello");
  EXPECT_EQ(rest->facts[0].changed_ns, head->facts[0].changed_ns);
  EXPECT_NE(rest->facts[1].error.find("'missing' can't be read"), std::string::npos);
  EXPECT_EQ(rest->facts[4].file_bytes, 6u);
  EXPECT_EQ(rest->facts[4].size, 0u);
}

TEST_F(RunFilesOf, ARunOfTheOwnSiteNeedNoNetwork) {
  host.set_origin(host.self, run);
  EXPECT_EQ(paths_of(*host.list(run, host.self)).size(), all.size());
  EXPECT_EQ(host.read(run, host.self, {{.path = "c.png", .size = 9}})->bytes, "pixels");
  EXPECT_EQ(network.sent<FolderGet>() + network.sent<FileGet>(), 0u);
}

TEST_F(RunFilesOf, AJobAreShownToItsOriginAlone) {
  TestSite stranger(network, "stranger");
  EXPECT_FALSE(stranger.list(run, host.self).ok());
  const auto read = stranger.read(run, host.self, {{.path = "c.png", .size = 6}});
  ASSERT_FALSE(read.ok());
  EXPECT_NE(read.error().text.find("site taihu has no files of this run"), std::string::npos);
}

using Signals = RunFilesOf;

TEST_F(Signals, ReachARunFromItsOriginAlone) {
  TestSite third(network, "third");
  EXPECT_FALSE(third.send_signal(run, host.self, 10).ok());
  EXPECT_FALSE(origin.send_signal(run, host.self, -1).ok());
  EXPECT_EQ(host.signals_heard, 0);
  EXPECT_TRUE(origin.send_signal(run, host.self, 10).ok());
  EXPECT_EQ(host.signals_heard, 1);
}

// Asking a backend for the folder of a run makes it.
TEST_F(RunFilesOf, ARunThatItsHostForgotAreNotLookedFor) {
  const RunKey forgotten{job, {2}};
  EXPECT_EQ(host.list(forgotten, host.self).error().kind, ErrorKind::not_found);
  EXPECT_FALSE(host.read(forgotten, host.self, {{.path = "c.png"}}).ok());
  EXPECT_FALSE(origin.list(forgotten, host.self).ok());
  EXPECT_FALSE(host.runs.exists(file_name(forgotten)));
}

TEST_F(RunFilesOf, OthersAreNotReadThroughWhatAJobPlanted) {
  test::TemporaryFolder outside;
  outside.write("secret", "s");
  host.runs.link(file_name(run) + "/work/link", outside.path("secret"));
  host.runs.link(file_name(run) + "/work/folder", outside.path());
  ASSERT_EQ(::mkfifo(host.runs.path(file_name(run) + "/work/pipe").c_str(), 0600), 0);
  const auto read = origin.read(run, host.self,
                                {{.path = "link", .size = 1},
                                 {.path = "folder/secret", .size = 1},
                                 {.path = "pipe", .size = 1},
                                 {.path = "../stdout", .size = 1},
                                 {.path = outside.path("secret"), .size = 1},
                                 {.path = std::string("c.png\0", 6), .size = 1}});
  ASSERT_TRUE(read.ok()) << read.error().text;
  EXPECT_EQ(read->bytes, "");
  for (const auto& facts : read->facts) EXPECT_NE(facts.error, "");
}

TEST_F(RunFilesOf, ALinkIntoTheFolderItselfAreShownRelative) {
  const auto folder = host.folder_of(run).value();
  host.runs.link(file_name(run) + "/work/a/latest", folder + "/c.png");
  const auto page = origin.list(run, host.self, {"a/latest"});
  ASSERT_EQ(page->files.size(), 1u);
  EXPECT_EQ(page->files[0].target, "../c.png");
}

TEST_F(RunFilesOf, AHostThatIsAwayAreRefused) {
  host.stop();
  for (const auto& error :
       {origin.list(run, host.self).error(), origin.read(run, host.self, {{.path = "c.png"}}).error()}) {
    EXPECT_EQ(error.kind, ErrorKind::unreachable);
    EXPECT_NE(error.text.find("site taihu, which has them, is not connected"), std::string::npos) << error.text;
  }
}

TEST_F(RunFilesOf, AHostWhoseConnectionBreaksAreGivenUp) {
  network.set_fault([&](auto&, auto&, BulkMessage& message) { return !std::holds_alternative<FileGet>(message); });
  std::promise<Result<FileSlices>> answered;
  origin.service->run_files().read(run, host.self, {{.path = "c.png"}},
                                   [&](Result<FileSlices> read) { answered.set_value(std::move(read)); });
  while (network.sent<FileGet>() == 0) std::this_thread::yield();
  network.tell_links(false);
  EXPECT_EQ(answered.get_future().get().error().kind, ErrorKind::unreachable);
}

TEST_F(RunFilesOf, AHostAreReadWhenTheConnectionComesJustAfterTheQuestion) {
  origin.link_patience = patience;
  origin.restart();
  network.tell_links(false);
  std::promise<Result<FileSlices>> answered;
  origin.service->run_files().read(run, host.self, {{.path = "c.png", .size = 6}},
                                   [&](Result<FileSlices> read) { answered.set_value(std::move(read)); });
  while (network.refused == 0) std::this_thread::yield();
  network.tell_links(true);
  EXPECT_EQ(answered.get_future().get()->bytes, "pixels");
}

TEST_F(Signals, AreNotSentAgainOverANewConnection) {
  origin.link_patience = patience;
  origin.restart();
  network.set_fault([&](auto&, auto&, BulkMessage& message) { return !std::holds_alternative<StepsData>(message); });
  auto sent = std::async(std::launch::async, [&] { return origin.send_signal(run, host.self, 10); });
  while (network.sent<StepsData>() == 0) std::this_thread::yield();
  network.tell_links(false);
  network.tell_links(true);
  EXPECT_FALSE(sent.get().ok());
  EXPECT_TRUE(origin.list(run, host.self).ok());
  EXPECT_EQ(network.sent<SignalSend>(), 1u);
}

TEST_F(RunFilesOf, AHostWhoseActorFailsAreRefusedOnce) {
  host.throws_once = true;
  EXPECT_EQ(origin.list(run, host.self).error().kind, ErrorKind::refused);
  EXPECT_TRUE(origin.list(run, host.self).ok());
}

// As a release does that does not know the request.
TEST_F(RunFilesOf, AHostThatDoesNotAnswerAreGivenUpInTime) {
  origin.list_within = std::chrono::milliseconds(20);
  origin.restart();
  network.set_fault([&](auto&, auto&, BulkMessage& message) { return !std::holds_alternative<FolderGet>(message); });
  const auto page = origin.list(run, host.self);
  ASSERT_FALSE(page.ok());
  EXPECT_NE(page.error().text.find("its version of Hansa is too old"), std::string::npos) << page.error().text;
}

TEST_F(RunFilesOf, AHostArriveThoughTheLaneWasFull) {
  network.set_fault([&](auto&, auto&, BulkMessage& message) {
    if (std::holds_alternative<FileGet>(message)) network.be_full_for_next(3);
    return true;
  });
  EXPECT_EQ(origin.read(run, host.self, {{.path = "c.png", .size = 6}})->bytes, "pixels");
}

}  // namespace
}  // namespace hansa::staging
