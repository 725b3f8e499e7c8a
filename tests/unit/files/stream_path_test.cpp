#include "src/files/stream_path.hpp"

#include <gmock/gmock.h>

namespace hansa::staging {
namespace {

using ::testing::HasSubstr;

std::string refusal_of(const std::string& pattern, const std::string& name = "train",
                       std::vector<std::string> results = {}) {
  JobRequest request;
  request.name = name;
  JobPayload payload;
  payload.stdout_path = pattern;
  payload.outputs = std::move(results);
  const auto checked = check_stream_paths(request, payload);
  return checked ? "" : checked.error().text;
}

TEST(StreamPath, AFileIsTakenWhereverItIsNamed) {
  for (const auto* pattern : {"", "log", "./log", "logs/%j.txt", "%x", "/home/ana/log", "../log", "/dev/null", "100%%",
                              "a\\%x", "日志", ".log", "...", "a/../b"}) {
    EXPECT_EQ(refusal_of(pattern), "") << pattern;
  }
}

TEST(StreamPath, AFolderIsRefusedHoweverItIsNamed) {
  for (const auto* pattern : {".", "..", "./", "logs/", "logs/.", "logs/..", "../..", "/", "/home/ana/", "a/../.."}) {
    EXPECT_THAT(refusal_of(pattern), HasSubstr("stdout_path '" + std::string(pattern) + "' names a folder")) << pattern;
  }
}

TEST(StreamPath, WhatTheJobsNameMakesOfItCounts) {
  EXPECT_EQ(refusal_of("%x", ".."),
            "stdout_path '%x', which becomes '..', names a folder: name a file, as in logs/%j.txt");
  EXPECT_THAT(refusal_of("logs/%x", ""), HasSubstr("which becomes 'logs/', names a folder"));
  EXPECT_THAT(refusal_of("%x", ""), HasSubstr("which becomes '', names a folder"));
  EXPECT_EQ(refusal_of("%x", "a/../b"), "") << "a name makes no folders";
}

TEST(StreamPath, WhatCannotBeWrittenIsRefused) {
  EXPECT_THAT(refusal_of(std::string(256, 'x')), HasSubstr("it has a part longer than 255 bytes"));
  EXPECT_THAT(refusal_of("%x.txt", std::string(252, 'x')), HasSubstr("it has a part longer than 255 bytes"));
  EXPECT_THAT(refusal_of(".hansa/log"), HasSubstr("which is reserved"));
}

TEST(StreamPath, WhatOnlyTheRunKnowsMayBeLong) {
  EXPECT_THAT(refusal_of(std::string(250, 'x') + "%j"), HasSubstr("it has a part longer than 255 bytes"));
  EXPECT_THAT(refusal_of(std::string(200, 'x') + "%N"), HasSubstr("it has a part longer than 255 bytes"));
  EXPECT_EQ(refusal_of(std::string(240, 'x') + "%j"), "");
}

TEST(StreamPath, OneFileForBothIsOneStreamHoweverItIsSpelled) {
  const auto is_one = [](const std::string& out, const std::string& err) {
    JobRequest request;
    request.name = "train";
    JobPayload payload;
    payload.stdout_path = out;
    payload.stderr_path = err;
    return is_one_stream(request, payload);
  };
  EXPECT_TRUE(is_one("log", "log"));
  EXPECT_TRUE(is_one("log", "./a/../log"));
  EXPECT_TRUE(is_one("%x", "train"));
  EXPECT_TRUE(is_one("/dev/null", "/dev/null"));
  EXPECT_FALSE(is_one("%j", "%a"));
  EXPECT_FALSE(is_one("%j", "%4j"));
  EXPECT_FALSE(is_one("../a/log", "../b/log"));
  EXPECT_FALSE(is_one("log", ""));
  EXPECT_FALSE(is_one("", ""));
}

TEST(StreamPath, NothingElseMayLieBelowIt) {
  EXPECT_THAT(refusal_of("out", "train", {"out/*.png"}), HasSubstr("the result 'out/*.png' lies below it"));
  EXPECT_THAT(refusal_of("out/", "train", {"./out/x"}), HasSubstr("names a folder"));
  EXPECT_EQ(refusal_of("out/log", "train", {"out", "out/*.png", "output/x"}), "");
  JobPayload payload;
  payload.stdout_path = "log";
  payload.stderr_path = "log/err";
  const auto checked = check_stream_paths({}, payload, {.out = "-o", .err = "-e"});
  ASSERT_FALSE(checked.ok());
  EXPECT_EQ(checked.error().text, "-o 'log' can't be a file, since -e 'log/err' lies below it: give it another name");
}

}  // namespace
}  // namespace hansa::staging
