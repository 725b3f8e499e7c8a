// What travels with a job and what comes back, through the real command.
#include "protocol/wire/codec.hpp"
#include "src/files/chunk.hpp"
#include "tests/unit/clients/command_fixture.hpp"

namespace hansa {
namespace {

using CommandFiles = CommandTest;

TEST_F(CommandFiles, InputsAreUploadedOnceAndNamedInTheJob) {
  write("data/a.txt", "alpha");
  write("data/b.bin", std::string(5u << 20, 'b'));
  const auto ran = hansa({"submit", "--input", "data", "--output", "out/*.png", "--wrap=x"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(api_.stored_chunks().size(), 3u);
  EXPECT_TRUE(api_.stored_chunks().contains(staging::chunk_hash("alpha")));
  const auto payload = decode<JobPayload>(*api_.submissions().at(0).payload);
  EXPECT_EQ(payload->inputs.size_bytes(), 5u + (5u << 20));
  EXPECT_EQ(payload->outputs, (std::vector<std::string>{"out/*.png"}));
  EXPECT_EQ(api_.submissions().at(0).request->bundle_bytes, 5u + (5u << 20));
  EXPECT_EQ(hansa({"submit", "--input", "data", "--wrap=y"}).code, 0);
  EXPECT_EQ(api_.stored_chunks().size(), 3u);
}

class CommandFilesOverOneConnection : public CommandTest {
 protected:
  void SetUp() override { start({.connections_max = 1}); }
};

TEST_F(CommandFilesOverOneConnection, AllInputsArriveThoughTheDaemonTakesNoFurtherOnes) {
  std::string bytes;
  for (const char c : {'a', 'b', 'c', 'd', 'e'}) bytes += std::string(chunk_bytes_max, c);
  write("data", bytes);
  const auto ran = hansa({"submit", "--input", "data", "--wrap=x"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(api_.stored_chunks().size(), 5u);
}

TEST_F(CommandFiles, AFolderTravelsWhole) {
  write("project/run.sh", "#!/bin/sh\n");
  write("project/lib/x", "x");
  EXPECT_EQ(hansa({"submit", "--workdir", "project", "project/run.sh"}).code, 0);
  const auto payload = decode<JobPayload>(*api_.submissions().at(0).payload);
  std::vector<std::string> paths;
  for (const auto& entry : payload->inputs.entries) paths.push_back(entry.path);
  EXPECT_EQ(paths, (std::vector<std::string>{"lib", "lib/x", "run.sh"}));
  EXPECT_EQ(payload->workdir, "");
  write("data/a", "a");
  EXPECT_EQ(hansa({"submit", "--workdir", "project", "--input", "data", "project/run.sh"}).code, 0);
  EXPECT_EQ(decode<JobPayload>(*api_.submissions().at(1).payload)->workdir, "project");
}

TEST_F(CommandFiles, AnInputThatIsMissingOrOutsideIsRefusedByName) {
  const auto missing = hansa({"submit", "--input", "nothing-here", "--wrap=x"});
  EXPECT_NE(missing.code, 0);
  EXPECT_NE(missing.err.find("nothing-here"), std::string::npos);
  EXPECT_NE(hansa({"submit", "--input", "/etc/passwd", "--wrap=x"}).code, 0);
  EXPECT_TRUE(api_.submissions().empty());
}

TEST_F(CommandFiles, WhatIsLeftOutOrFollowedIsNamedInOneLine) {
  write("p/a", "a");
  write("outside", "o");
  for (const auto* name : {"p/pipe1", "p/pipe2"}) ASSERT_EQ(0, ::mkfifo(path(name).c_str(), 0600));
  std::filesystem::create_symlink(path("outside"), path("p/link"));
  const auto ran = hansa({"submit", "--workdir", "p", "--wrap=x"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.err,
            "hansa: left out: 2 files, for instance: 'pipe1' is a pipe, which a bundle can't hold; 1 link followed: "
            "'link'\n");
  EXPECT_EQ(hansa({"submit", "--workdir", "p", "--strict", "--wrap=x"}).code, 1);
  EXPECT_EQ(hansa({"submit", "--workdir", "p", "--links=all", "--wrap=x"}).code, 2);
  write("p/.hansaignore", "pipe*\nlink\n");
  const auto strict = hansa({"submit", "--workdir", "p", "--strict", "--wrap=x"});
  EXPECT_EQ(strict.code, 0) << strict.err;
  EXPECT_EQ(strict.err, "");
}

TEST_F(CommandFiles, AWorkdirMayBeALinkBesideTheInputs) {
  write("elsewhere/w/run.sh", "x");
  write("here/a", "a");
  std::filesystem::create_symlink(path("elsewhere/w"), path("w"));
  const auto ran = hansa({"submit", "--workdir", "w", "--input", "here", "--wrap=x"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  const auto payload = decode<JobPayload>(*api_.submissions().at(0).payload);
  EXPECT_EQ(payload->workdir, "w");
  EXPECT_EQ(payload->inputs.entries.back().path, "w/run.sh");
}

TEST_F(CommandFiles, AResultWhosePlaceIsTakenStopsNoOther) {
  hansa({"submit", "--wrap=x"});
  const auto hash = staging::chunk_hash("pixels");
  const auto entry = [&](const char* name) { return ManifestEntry{.path = name, .size_bytes = 6, .chunks = {hash}}; };
  write("results/logs/mine", "precious");
  write("results/taken/mine", "precious");
  api_.put_output({{entry(".hansa/stdout"), entry("a"), entry("taken"), entry("z")}},
                  {{hash, staging::seal_chunk("pixels")}}, "logs");
  const auto ran = hansa({"fetch", "1042", "results"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_NE(ran.err.find("'taken'"), std::string::npos) << ran.err;
  for (const auto* name : {"results/a", "results/z", "results/stdout"})
    EXPECT_EQ(read_all(path(name)), "pixels") << name;
  EXPECT_EQ(read_all(path("results/logs/mine")), "precious");
}

TEST_F(CommandFiles, OutputsAreFetchedIntoAFolder) {
  hansa({"submit", "--wrap=x"});
  const auto hash = staging::chunk_hash("pixels");
  api_.put_output({{{.path = "out", .kind = EntryKind::folder, .mode = 0755},
                    {.path = "out/frame.png", .size_bytes = 6, .chunks = {hash}}}},
                  {{hash, staging::seal_chunk("pixels")}});
  const auto ran = hansa({"fetch", "wujiang-1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "1 file, 6 B, in results\n");
  EXPECT_EQ(read_all(path("results/out/frame.png")), "pixels");
  EXPECT_EQ(hansa({"fetch", "wujiang-1042"}).code, 0);
  EXPECT_EQ(read_all(path("wujiang-1042/out/frame.png")), "pixels");
}

TEST_F(CommandFiles, AStreamThatNamesAFolderIsRefusedBeforeAnythingIsSent) {
  write("data", "bytes");
  write("job.sh", "#!/bin/sh\n#SBATCH -J .. -o %x\n");
  for (const std::string name : {".", "..", "logs/", ""}) {
    const auto ran = hansa({"submit", "--input", "data", "-o", name, "--wrap=x"});
    EXPECT_EQ(ran.code, 2) << name;
    EXPECT_NE(ran.err.find("name a file, as in logs/%j.txt"), std::string::npos) << ran.err;
    EXPECT_EQ(hansa({"submit", "--stderr", name, "--wrap=x"}).code, 2) << name;
    if (name.empty()) continue;  // sbatch takes it
    EXPECT_EQ(alias("sbatch", {"-o", name, "--wrap=x"}).code, 1) << name;
    EXPECT_EQ(alias("sbatch", {"--error=" + name, "--wrap=x"}).code, 1) << name;
  }
  EXPECT_EQ(hansa({"submit", "job.sh"}).code, 2);
  EXPECT_EQ(alias("sbatch", {"job.sh"}).code, 1);
  EXPECT_TRUE(api_.submissions().empty());
  EXPECT_TRUE(api_.stored_chunks().empty());
}

// As jobs were once submitted, or when results lie where the stream would.
TEST_F(CommandFiles, AStreamWithoutAPlaceOfItsOwnHidesNoResult) {
  hansa({"submit", "--wrap=x"});
  const auto hash = staging::chunk_hash("pixels");
  const ManifestEntry stream{.path = ".hansa/stdout", .size_bytes = 6, .chunks = {hash}};
  const ManifestEntry result{.path = "out/frame.png", .size_bytes = 6, .chunks = {hash}};
  int number = 0;
  for (const auto* name : {".", "..", "logs/", "out", "out/frame.png", "out/frame.png/log"}) {
    api_.put_output({{stream, result}}, {{hash, staging::seal_chunk("pixels")}}, name);
    const auto folder = "results" + std::to_string(++number);
    const auto ran = hansa({"fetch", "1042", folder});
    EXPECT_EQ(ran.code, 0) << name << ": " << ran.err;
    EXPECT_EQ(read_all(path(folder + "/out/frame.png")), "pixels") << name;
    EXPECT_EQ(read_all(path(folder + "/stdout")), "pixels") << name;
  }
}

TEST_F(CommandFiles, AnArrayIsFetchedTaskByTask) {
  hansa({"submit", "--array", "1-2", "--wrap=x"});
  for (const int task : {1, 2}) {
    api_.split_off(1042, task);
    api_.finish(1042, task - 1, task);
  }
  const auto hash = staging::chunk_hash("pixels");
  api_.put_output({{{.path = "frame.png", .size_bytes = 6, .chunks = {hash}}}},
                  {{hash, staging::seal_chunk("pixels")}});
  const auto ran = hansa({"fetch", "wujiang-1042", "results"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, "2 tasks, 2 files, 12 B, in results\n");
  EXPECT_EQ(read_all(path("results/1/frame.png")), "pixels");
  EXPECT_EQ(read_all(path("results/2/frame.png")), "pixels");
  EXPECT_EQ(hansa({"fetch", "wujiang-1042_2", "two"}).code, 0);
  EXPECT_EQ(read_all(path("two/frame.png")), "pixels");
}

MissingResults missing(std::initializer_list<MissingResult> named, std::uint64_t count) {
  return {.count = count, .named = named};
}

TEST_F(CommandFiles, ResultsThatAreMissingHaveACodeOfTheirOwn) {
  hansa({"submit", "--wrap=x"});
  const auto waiting = spawn({"submit", "--wait", "--wrap=x"});
  until([&] { return api_.submissions().size() == 2; });
  const auto lost = missing({{"out/\n[31m", Reason(ReasonCode::file_unreadable, {{"error", "Permission denied"}})}}, 3);
  for (const int number : {1042, 1043}) api_.finish(number, 0, JobId::no_task, lost);
  const std::string said =
      "hansa: wujiang-1042: missing: 'out/?[31m' can't be read: Permission denied\n"
      "hansa: and 2 more\n"
      "hansa: the host keeps what it has of them for 7 days: hansa fetch --from-host wujiang-1042\n";
  for (const auto& words : std::vector<std::vector<std::string>>{{"wait", "1042"}, {"fetch", "1042", "results"}}) {
    const auto ran = hansa(words);
    EXPECT_EQ(ran.code, 74) << words[0];
    EXPECT_EQ(ran.err, said) << words[0];
  }
  const auto waited = end_of(waiting);
  EXPECT_EQ(waited.code, 74);
  EXPECT_EQ(waited.err.find("hansa: wujiang-1043: missing: "), 0u) << waited.err;
  hansa({"submit", "--wrap=x"});
  api_.finish(1044, 3, JobId::no_task, missing({{"a", ReasonCode::file_not_made}}, 1));
  const auto failed = hansa({"wait", "1044"});
  EXPECT_EQ(failed.code, 3) << "its own code says more";
  EXPECT_EQ(failed.err, "hansa: wujiang-1044: missing: 'a' was not made by the job\n") << "no host has it";
  EXPECT_EQ(hansa({"wait", "1042", "1044"}).code, 3);
  EXPECT_EQ(hansa({"fetch", "1044", "failed"}).code, 0);
}

TEST_F(CommandFiles, ResultsThatAreMissingAreShownWithTheirJob) {
  hansa({"submit", "--wrap=x"});
  api_.finish(1042, 0, JobId::no_task, missing({{"a", ReasonCode::file_not_made}, {"b", ReasonCode::file_changed}}, 3));
  EXPECT_NE(hansa({"history"}).out.find("  ResultsMissing(3)\n"), std::string::npos);
  const auto job = hansa({"job", "1042"}).out;
  EXPECT_NE(job.find("\nmissing       'a' was not made by the job\n              'b' changed while it was being read\n"
                     "              and 1 more\nto get them   hansa fetch --from-host wujiang-1042\n"),
            std::string::npos)
      << job;
  EXPECT_NE(hansa({"why", "1042"}).out.find("\nmissing: 'a' was not made by the job\n"), std::string::npos);
  api_.append_log("", true);
  EXPECT_EQ(hansa({"logs", "1042"}).err.find("hansa: wujiang-1042: missing: 'a' was not made by the job\n"), 0u)
      << "the log may be among them, and reads as an empty one";
  const auto file = nlohmann::json::parse(hansa({"job", "--json", "1042"}).out)["outcome"]["missing"]["files"][1];
  EXPECT_EQ(file["why_code"], "file_changed");
}

TEST_F(CommandFiles, TheTasksOfAnArrayTellWhatTheyLackTogether) {
  hansa({"submit", "--array", "1-30", "--wrap=x"});
  for (int task = 1; task <= 30; ++task) {
    api_.split_off(1042, task);
    api_.finish(1042, 0, task, missing({{"a", ReasonCode::file_changed}}, 1));
  }
  api_.finish(1042, 0);
  for (const auto& words : std::vector<std::vector<std::string>>{{"wait", "1042"}, {"fetch", "1042", "results"}}) {
    const auto ran = hansa(words);
    EXPECT_EQ(ran.code, 74) << ran.err;
    EXPECT_EQ(std::count(ran.err.begin(), ran.err.end(), '\n'), 22) << ran.err;
    EXPECT_NE(
        ran.err.find("hansa: wujiang-1042_20: missing: 'a' changed while it was being read\nhansa: and 10 more\n"),
        std::string::npos)
        << ran.err;
  }
}

TEST_F(CommandFiles, WhatAnArrayStillLacksIsSaidAndIsNoSuccess) {
  hansa({"submit", "--array", "1-9", "--wrap=x"});
  for (const int task : {1, 2, 3}) api_.split_off(1042, task, 6);
  const auto nothing = hansa({"fetch", "1042", "early"});
  EXPECT_EQ(nothing.code, 1);
  EXPECT_NE(nothing.err.find("no task of wujiang-1042 could be fetched"), std::string::npos) << nothing.err;
  api_.finish(1042, 0, 2);
  const auto some = hansa({"fetch", "1042", "results"});
  EXPECT_EQ(some.code, 1);
  EXPECT_EQ(some.out, "1 task, 0 files, 0 B, in results\n");
  EXPECT_EQ(some.err,
            "hansa: not fetched: wujiang-1042_1, wujiang-1042_3: not ended yet, PENDING (Resources)\n"
            "hansa: not fetched: 6 tasks of the array are still pending\n");
  EXPECT_TRUE(std::filesystem::exists(path("results/2")));
  EXPECT_FALSE(std::filesystem::exists(path("results/1")));
}

TEST_F(CommandFiles, ATaskWhoseOutputsCannotBeReadDoesNotStopTheOthers) {
  hansa({"submit", "--array", "1-2", "--wrap=x"});
  for (const int task : {1, 2}) {
    api_.split_off(1042, task);
    api_.finish(1042, 0, task);
  }
  write("results/1", "a file where the folder belongs");
  const auto ran = hansa({"fetch", "1042", "results"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.out, "1 task, 0 files, 0 B, in results\n");
  EXPECT_EQ(ran.err.find("hansa: not fetched: wujiang-1042_1: "), 0u) << ran.err;
}

TEST_F(CommandFiles, AManifestThatLeavesTheFolderOrAChunkThatLiesIsRefused) {
  hansa({"submit", "--wrap=x"});
  const auto hash = staging::chunk_hash("pixels");
  api_.put_output({{{.path = "../escaped", .size_bytes = 6, .chunks = {hash}}}},
                  {{hash, staging::seal_chunk("pixels")}});
  EXPECT_NE(hansa({"fetch", "1042", "results"}).code, 0);
  EXPECT_FALSE(std::filesystem::exists(path("escaped")));
  api_.put_output({{{.path = "frame", .size_bytes = 6, .chunks = {hash}}}}, {{hash, staging::seal_chunk("lies!!")}});
  EXPECT_NE(hansa({"fetch", "1042", "results"}).code, 0);
  EXPECT_NE(read_all(path("results/frame")), "lies!!");
}

TEST_F(CommandFiles, LogsAreFollowedToTheEnd) {
  hansa({"submit", "--wrap=x"});
  api_.append_log("first\n", false);
  EXPECT_EQ(hansa({"logs", "1042"}).out, "first\n");
  auto follower = spawn({"logs", "-f", "1042"});
  until([&] { return read_all(follower.out) == "first\n"; });
  api_.append_log(std::string("second\0\n", 8), false);
  until([&] { return read_all(follower.out).size() == 14; });
  api_.append_log("third\n", true);
  const auto ran = end_of(follower);
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out, std::string("first\nsecond\0\nthird\n", 20));
  EXPECT_EQ(hansa({"logs", "--stderr", "1042"}).out, "");
}

TEST_F(CommandFiles, ALogIsFollowedPastARunThatMovedBeforeItsStart) {
  hansa({"submit", "--wrap=x"});
  api_.append_log("", true);
  const auto calls = api_.calls();
  auto follower = spawn({"logs", "-f", "1042"});
  until([&] { return api_.calls() > calls; });
  api_.append_log("elsewhere\n", true);
  EXPECT_EQ(end_of(follower).out, "elsewhere\n");
}

TEST_F(CommandFiles, ALogThatAFullDiskCutsOffIsNoSuccess) {
  hansa({"submit", "--wrap=x"});
  for (const std::size_t size : {10u, 100'000u}) {
    api_.append_log(std::string(size, 'x'), true);
    EXPECT_EQ(shell("hansa logs 1042 > /dev/full 2> said"), 1);
    EXPECT_EQ(read_all(path("said")),
              "hansa: the log is incomplete: can't write to standard output: No space left on device\n");
  }
}

TEST_F(CommandFiles, AReaderWhoHasEnoughOfALogIsNoFailure) {
  hansa({"submit", "--wrap=x"});
  api_.append_log("first\n", true);
  const std::string logs = "mkfifo closed; { cat closed > /dev/null; hansa logs 1042 2> said; echo $? > code; }";
  shell("trap '' PIPE; " + logs + " | { exec <&-; echo > closed; }");
  EXPECT_EQ(read_all(path("code")), "0\n");
  EXPECT_EQ(read_all(path("said")), "");
}

}  // namespace
}  // namespace hansa
