// Which words the command takes, and what it says of others.
#include "protocol/wire/codec.hpp"
#include "tests/unit/clients/command_fixture.hpp"

namespace hansa {
namespace {

using CommandWords = CommandTest;

TEST_F(CommandWords, AScriptMayComeThroughAPipe) {
  write("s.sh", "#!/bin/sh\n#SBATCH -c 3\necho hi\n");
  for (const auto* line : {"hansa submit < s.sh", "cat s.sh | hansa submit", "hansa submit /dev/stdin < s.sh",
                           "cat s.sh | hansa submit /dev/stdin", "mkfifo p; cat s.sh > p & hansa submit p"}) {
    EXPECT_EQ(shell(std::string(line) + " > id"), 0) << line;
    ASSERT_FALSE(api_.submissions().empty()) << line;
    const auto job = api_.submissions().back();
    EXPECT_EQ(decode<JobPayload>(*job.payload)->script, read_all(path("s.sh"))) << line;
    EXPECT_EQ(job.request->resources.per_node.cores, 3u) << line;
  }
  EXPECT_EQ(api_.submissions().size(), 5u);
}

TEST_F(CommandWords, AScriptIsTheSameWithAByteOrderMark) {
  write("marked.sh", "\xEF\xBB\xBF#!/bin/sh\necho hi\n");
  ASSERT_EQ(hansa({"submit", "marked.sh"}).code, 0);
  EXPECT_EQ(decode<JobPayload>(*api_.submissions().back().payload)->script, "#!/bin/sh\necho hi\n");
}

TEST_F(CommandWords, AScriptThatCannotBeReadIsToldWithTheReason) {
  write("dos.sh", "#!/bin/sh\r\necho hi\r\n");
  write("mac.sh", "#!/bin/sh\recho hi\r");
  write("folder/file", "");
  write("long.sh", "#!/bin/sh\n" + std::string(2u << 20, '#'));
  const std::map<std::string, std::string> said = {
      {"dos.sh", "dos.sh has DOS line breaks"},    {"mac.sh", "mac.sh has old Mac line breaks"},
      {"folder", "can't be read: Is a directory"}, {"missing", "can't be read: No such file or directory"},
      {"/dev/zero", "larger than 2 MiB"},          {"long.sh", "larger than 2 MiB"}};
  for (const auto& [script, reason] : said) {
    const auto ran = hansa({"submit", script});
    EXPECT_EQ(ran.code, 2) << script;
    EXPECT_NE(ran.err.find(reason), std::string::npos) << ran.err;
  }
  EXPECT_NE(hansa({"submit"}).err.find("there is nothing to run"), std::string::npos);
}

TEST_F(CommandWords, WhatIsWrongWithASubmissionIsAUsageError) {
  write("no-interpreter", "echo hi\n");
  const std::vector<std::vector<std::string>> wrong = {{"submit"},
                                                       {"submit", "missing.sh"},
                                                       {"submit", "no-interpreter"},
                                                       {"submit", "--time", "never", "--wrap=x"},
                                                       {"submit", "--gpus", "3", "-N2", "--wrap=x"},
                                                       {"submit", "--array", "3-1", "--wrap=x"},
                                                       {"submit", "--array", "", "--wrap=x"},
                                                       {"submit", "--wrap=x", "script"},
                                                       {"submit", "--nonsense", "--wrap=x"},
                                                       {"frobnicate"},
                                                       {},
                                                       {"job"},
                                                       {"queue", "--limit", "x"},
                                                       {"submit", "--sites", "NOT A SITE", "--wrap=x"},
                                                       {"cancel"},
                                                       {"init"}};
  for (const auto& words : wrong) {
    const auto ran = hansa(words);
    EXPECT_EQ(ran.code, 2) << testing::PrintToString(words) << ran.err;
    if (!words.empty()) {
      EXPECT_EQ(ran.err.find("hansa: "), 0u) << ran.err;
      EXPECT_EQ(std::count(ran.err.begin(), ran.err.end(), '\n'), 1) << ran.err;
    }
  }
  EXPECT_TRUE(api_.submissions().empty());
}

TEST_F(CommandWords, AWordThatIsNoJobIsToldBeforeAnythingIsAsked) {
  hansa({"submit", "--wrap=x"});
  const auto asked = api_.calls();
  for (const auto* verb : {"job", "why", "logs", "wait", "fetch", "cancel", "hold", "release", "rerun"}) {
    for (const std::string word : {"../x", "", "ada/1", "_7", "wujiang-1042/"}) {
      const auto ran = hansa({verb, word});
      EXPECT_EQ(ran.code, 2) << verb;
      EXPECT_EQ(ran.err.find("hansa: '" + word + "' is not a job: write SITE-NUMBER"), 0u) << verb << ran.err;
    }
  }
  EXPECT_EQ(hansa({"cancel", "wujiang-1042", "x"}).code, 2) << "none is cancelled when one is misspelt";
  EXPECT_EQ(api_.calls(), asked);
  EXPECT_TRUE(api_.acts().empty());
}

TEST_F(CommandWords, AJobIsFoundByEachOfItsNames) {
  hansa({"submit", "--array", "1-2", "--wrap=x"});
  api_.split_off(1042, 2, 1);
  for (const auto* name : {"1042", "wujiang-1042", "1042_2", "wujiang-1042_2"}) {
    EXPECT_EQ(hansa({"job", name}).code, 0) << name;
  }
}

TEST_F(CommandWords, AnUnknownStateIsRefusedWithTheNamesOfAll) {
  hansa({"submit", "--wrap=x"});
  const auto asked = api_.calls();
  for (const std::vector<std::string>& words : {std::vector<std::string>{"queue", "--state", "FOO"},
                                                {"history", "-t", "FOO"},
                                                {"cancel", "--state", "PENDING,FOO"}}) {
    const auto ran = hansa(words);
    EXPECT_EQ(ran.code, 2) << words[0];
    EXPECT_EQ(ran.err.find("hansa: 'FOO' is not a job state: write one of PENDING, "), 0u) << ran.err;
  }
  EXPECT_EQ(api_.calls(), asked);
}

TEST_F(CommandWords, AnEmptyFilterIsRefusedAndCancelsNobodysJobs) {
  for (const auto* filter : {"--user", "--name", "--state"}) {
    const auto ran = hansa({"cancel", filter, ""});
    EXPECT_EQ(ran.code, 2) << filter;
    EXPECT_NE(ran.err.find(std::string(filter) + " is empty"), std::string::npos) << ran.err;
  }
  EXPECT_NE(hansa({"queue", "--user", ""}).code, 0);
}

TEST_F(CommandWords, AStateMayBeWrittenAsSlurmShortensIt) {
  hansa({"submit", "--wrap=x"});
  for (const auto* word : {"PENDING", "pending", "PD", "r,pd"}) {
    EXPECT_EQ(hansa({"queue", "-h", "--state", word}).out.find("wujiang-1042"), 0u) << word;
  }
  EXPECT_EQ(hansa({"queue", "-h", "--state", "R"}).out, "");
}

TEST_F(CommandWords, InitNamesABackendThatThereIsNot) {
  const auto ran = hansa({"init", "t9", "--site", "x", "--backend", "foo"});
  EXPECT_NE(ran.code, 0);
  EXPECT_NE(ran.err.find("'backend.kind' is 'foo' but must be one of process, "), std::string::npos) << ran.err;
  EXPECT_FALSE(std::filesystem::exists(path("t9")));
}

}  // namespace
}  // namespace hansa
