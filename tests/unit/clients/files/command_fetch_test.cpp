// Lists and parts of results, and files that are still at a job's host, through the real command.
#include "src/files/chunk.hpp"
#include "tests/unit/clients/command_fixture.hpp"

namespace hansa {
namespace {

class CommandFetch : public CommandTest {
 protected:
  void SetUp() override {
    start();
    hansa({"submit", "--wrap=x"});
  }
  void put_results() {
    const auto hash = staging::chunk_hash("pixels");
    const ManifestEntry frame{.path = "out/frame.png", .size_bytes = 6, .chunks = {hash}};
    api_.put_output({{{.path = ".hansa/stdout", .size_bytes = 6, .chunks = {hash}},
                      {.path = "out", .kind = EntryKind::folder, .mode = 0755},
                      frame,
                      {.path = "out/last", .kind = EntryKind::link, .target = "frame.png"}}},
                    {{hash, staging::seal_chunk("pixels")}});
    api_.finish(1042, 0);
  }
  std::string fetched(const std::string& name) const { return read_all(path("results/" + name)); }
  bool is_there(const std::string& name) const {
    return std::filesystem::exists(std::filesystem::symlink_status(path("results/" + name)));
  }
};

TEST_F(CommandFetch, ResultsAreListedBeforeTheyAreFetched) {
  put_results();
  const auto ran = hansa({"fetch", "--list", "1042"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out,
            "SIZE  KIND    PATH\n"
            " 6 B  file    stdout\n"
            "   -  folder  out\n"
            " 6 B  file    out/frame.png\n"
            "   -  link    out/last -> frame.png\n");
  EXPECT_FALSE(std::filesystem::exists(path("1042")));
  const auto files = nlohmann::json::parse(hansa({"fetch", "--list", "--json", "--only", "*/*.png", "1042"}).out);
  EXPECT_EQ(files["files"], nlohmann::json::parse(R"([{"job":"wujiang-1042","path":"out/frame.png","kind":"file",
                                                       "size_bytes":6}])"));
}

TEST_F(CommandFetch, APartIsFetched) {
  put_results();
  const auto ran = hansa({"fetch", "--only", "out/*.png", "--only=*.txt", "1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "1 file, 6 B, in results\n");
  EXPECT_EQ(ran.err, "hansa: nothing matches '*.txt' among the results: --from-host selects from all files\n");
  EXPECT_EQ(fetched("out/frame.png"), "pixels");
  EXPECT_FALSE(is_there("stdout"));
  EXPECT_EQ(hansa({"fetch", "--only", "*.txt", "1042", "results"}).code, 1);
}

TEST_F(CommandFetch, OptionsThatMakeNoSenseAreRefusedFirst) {
  for (const std::vector<std::string>& words : {std::vector<std::string>{"--only", "../x", "1042"},
                                                {"--only", "", "1042"},
                                                {"--list", "1042", "results"},
                                                {"--noheader", "1042"}}) {
    auto all = words;
    all.insert(all.begin(), "fetch");
    EXPECT_EQ(hansa(all).code, 2) << words.front() << " " << words[1];
  }
}

TEST_F(CommandFetch, ResultsOfAJobThatRunsAreThoseSoFar) {
  run_files_.stdout_path = "logs/%j.txt";
  run_files_.write(".hansa/stdout", "step 1\n");
  run_files_.write(".hansa/stderr", "");
  run_files_.write("out/a.png", "alpha");
  run_files_.write("out/b.png", "");
  run_files_.files_in_page = 1;
  EXPECT_EQ(hansa({"fetch", "--list", "--noheader", "1042"}).out,
            "7 B  file  logs/1042.txt\n"
            "5 B  file  out/a.png\n"
            "0 B  file  out/b.png\n");
  EXPECT_TRUE(run_files_.queries.front().results);
  const auto ran = hansa({"fetch", "--only=out", "--only=logs/*", "1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "3 files, 12 B, in results\n");
  EXPECT_EQ(fetched("logs/1042.txt"), "step 1\n");
  EXPECT_EQ(fetched("out/a.png"), "alpha");
  EXPECT_TRUE(is_there("out/b.png"));
  EXPECT_EQ(run_files_.reads.size(), 1u) << "small files come together";
  EXPECT_EQ(hansa({"fetch", "--only=out", "1042", "others"}).out, "2 files, 5 B, in others\n");
}

TEST_F(CommandFetch, WhatIsNeitherHomeNorAnInputComesFromTheHost) {
  put_results();
  run_files_.set_clock(0);
  run_files_.write("data/in", "as it was", true);
  run_files_.set_clock(1'772'354'099'500'000'000);
  run_files_.write("data/changed", "by the job", true);
  run_files_.write(".hansa/stdout", "pixels");
  run_files_.write("out/frame.png", "pixels");
  run_files_.write("core", "dump");
  const auto ran = hansa({"fetch", "--from-host", "1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "2 files, 14 B, in results\n");
  EXPECT_EQ(ran.err, "hansa: inputs that did not change are left out (1): select them with --only\n");
  EXPECT_EQ(fetched("data/changed"), "by the job");
  EXPECT_EQ(fetched("core"), "dump");
  EXPECT_FALSE(is_there("data/in"));
  EXPECT_FALSE(run_files_.queries.front().results);
  EXPECT_EQ(hansa({"fetch", "--from-host", "--only=data/in", "1042", "results"}).code, 0);
  EXPECT_EQ(fetched("data/in"), "as it was");
}

TEST_F(CommandFetch, ResultsWhoseListGotLostAtHomeComeFromTheHost) {
  put_results();
  api_.lose_output_list();
  run_files_.write("out/frame.png", "pixels");
  const auto ran = hansa({"fetch", "--from-host", "1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(fetched("out/frame.png"), "pixels");
}

TEST_F(CommandFetch, ALargeFileThatChangesIsReadAgain) {
  const auto old_bytes = std::string(chunk_bytes_max, 'a') + "old";
  const auto new_bytes = std::string(chunk_bytes_max, 'b') + "newer";
  run_files_.write("model", old_bytes);
  run_files_.before_slices([&, changes = 1](const FileSlice& slice) mutable {
    if (slice.offset > 0 && changes-- > 0) run_files_.write("model", new_bytes);
  });
  const auto ran = hansa({"fetch", "--only=model", "1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.err, "");
  EXPECT_EQ(fetched("model"), new_bytes);
}

TEST_F(CommandFetch, AFileThatChangesAllTheTimeIsNamedAndItsOlderCopyStays) {
  const std::string bytes(chunk_bytes_max + 3, 'a');
  write("results/model", "older");
  run_files_.write("model", bytes);
  run_files_.before_slices([&](const FileSlice&) { run_files_.write("model", bytes); });
  const auto ran = hansa({"fetch", "--only=model", "1042", "results"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.err, "hansa: not fetched: 'model' changed each time while it was being read\n");
  EXPECT_EQ(fetched("model"), "older");
  const std::filesystem::directory_iterator files(path("results"));
  EXPECT_EQ(std::distance(begin(files), end(files)), 1) << "nothing else is left there";
}

TEST_F(CommandFetch, ALogThatGrowsIsKeptAsFarAsItWas) {
  auto bytes = std::string(chunk_bytes_max, 'a') + "first\n";
  const auto first = bytes;
  run_files_.write("train.log", bytes);
  run_files_.before_slices([&](const FileSlice&) { run_files_.write("train.log", bytes += "more\n"); });
  const auto ran = hansa({"fetch", "--only=train.log", "1042", "results"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_EQ(ran.err, "hansa: 'train.log' grew while it was being read: its first 4194310 bytes are here\n");
  EXPECT_EQ(fetched("train.log"), first);
}

TEST_F(CommandFetch, AFileThatIsGoneOrUnreadableIsNamedAndTheOthersCome) {
  run_files_.write("a", "alpha");
  run_files_.write("b", "beta");
  run_files_.lose_content("b");
  run_files_.before_slices([&, changes = 1](const FileSlice& slice) mutable {
    if (slice.path == "a" && changes-- > 0) run_files_.write("a", "longer now");
  });
  const auto ran = hansa({"fetch", "--from-host", "--only=*", "1042", "results"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.out, "1 file, 10 B, in results\n");
  EXPECT_EQ(ran.err.find("hansa: not fetched: 'b' can't be read"), 0u) << ran.err;
  EXPECT_EQ(fetched("a"), "longer now");
}

TEST_F(CommandFetch, NothingLeavesTheFolder) {
  run_files_.write("../escaped", "x");
  run_files_.write("/tmp/escaped", "x");
  run_files_.write("good", "x");
  run_files_.put({.path = "out", .kind = RunFileKind::link, .target = "../.."});
  run_files_.put({.path = "up", .kind = RunFileKind::link, .target = "down/../.."});
  run_files_.put({.path = "here", .kind = RunFileKind::link, .target = "good"});
  run_files_.put({.path = "pipe", .kind = RunFileKind::other});
  const auto ran = hansa({"fetch", "--from-host", "1042", "results"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.out, "1 file, 1 B, in results\n");
  EXPECT_FALSE(std::filesystem::exists(path("escaped")));
  EXPECT_FALSE(is_there("out"));
  EXPECT_FALSE(is_there("up"));
  EXPECT_EQ(fetched("here"), "x");
  for (const auto* name : {"'../escaped'", "'/tmp/escaped'", "'out'", "'up'", "'pipe'"}) {
    EXPECT_NE(ran.err.find(name), std::string::npos) << name << "\n" << ran.err;
  }
}

TEST_F(CommandFetch, OddNamesAreHarmlessAndTheirFilesCome) {
  run_files_.write("caf\xe9", "coffee");
  run_files_.write("red\033[31m", "ink");
  const auto list = hansa({"fetch", "--from-host", "--list", "1042"});
  EXPECT_EQ(list.out.find('\033'), std::string::npos);
  EXPECT_NE(list.out.find("caf%E9"), std::string::npos) << list.out;
  EXPECT_EQ(hansa({"fetch", "--from-host", "1042", "results"}).code, 0);
  EXPECT_EQ(fetched("caf%E9"), "coffee");
  EXPECT_EQ(fetched("red\033[31m"), "ink");
}

TEST_F(CommandFetch, TasksOfAnArrayAreListedAndFetchedTogether) {
  hansa({"submit", "--array", "1-9", "--wrap=x"});
  api_.split_off(1043, 2, 7);
  api_.split_off(1043, 7, 7);
  run_files_.write("frame", "pixels");
  EXPECT_EQ(hansa({"fetch", "--list", "--noheader", "1043"}).out, "6 B  file  2/frame\n6 B  file  7/frame\n");
  const auto ran = hansa({"fetch", "--only=frame", "1043", "results"});
  EXPECT_EQ(ran.out, "2 tasks, 2 files, 12 B, in results\n");
  EXPECT_EQ(ran.err, "hansa: not fetched: 7 tasks of the array are still pending\n");
  EXPECT_EQ(fetched("7/frame"), "pixels");
}

TEST_F(CommandFetch, AHostThatIsAwayIsNamed) {
  run_files_.refuse_next(unreachable("site taihu is away"));
  const auto ran = hansa({"fetch", "--list", "1042"});
  EXPECT_EQ(ran.code, 69);
  EXPECT_EQ(ran.err, "hansa: site taihu is away\n");
}

}  // namespace
}  // namespace hansa
