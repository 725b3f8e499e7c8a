#include "src/clients/command/jobs/log_tail.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace hansa::client {
namespace {

struct LogTail : testing::Test {
  std::string log;
  std::uint64_t zeros = 0;            // come before `log`, so that a gigabyte takes no memory
  std::uint64_t piece_max = 1 << 18;  // pieces also end at its multiples, as they do at those of a chunk's size
  bool knows_limit = true;
  std::function<void()> meanwhile = [] {};
  std::uint64_t questions = 0, bytes_sent = 0;

  Result<std::string> read(std::uint64_t offset, std::uint64_t wanted) {
    meanwhile();
    ++questions;
    const auto most = std::min(knows_limit ? wanted : piece_max, piece_max - offset % piece_max);
    const auto bytes = offset < zeros ? std::string(std::min(most, zeros - offset), '\0')
                                      : log.substr(std::min(offset - zeros, log.size()), most);
    bytes_sent += bytes.size();
    return bytes;
  }
  LogPart part(std::uint64_t count) { return *find_last_lines(std::bind_front(&LogTail::read, this), count); }
  std::string tail(std::uint64_t count) {
    const auto [begin, end] = part(count);
    return log.substr(begin - zeros, end - begin);
  }
};

TEST_F(LogTail, LinesAreCountedAsTailCountsThem) {
  EXPECT_EQ(tail(3), "");
  log = "a\n\nb\nc\n";
  EXPECT_EQ(tail(0), "");
  EXPECT_EQ(tail(1), "c\n");
  EXPECT_EQ(tail(3), "\nb\nc\n");
  EXPECT_EQ(tail(4), log);
  EXPECT_EQ(tail(5), log);
  log += "no newline";
  EXPECT_EQ(tail(2), "c\nno newline");
  log = "\n";
  EXPECT_EQ(tail(1), "\n");
}

TEST_F(LogTail, LinesOfAnyLengthAreFoundInPiecesOfAnySize) {
  std::mt19937 random(1);
  for (int round = 0; round < 100; ++round) {
    std::vector<std::string> lines(1 + random() % 8);
    for (auto& line : lines) line = std::string(random() % (2U << random() % 19), 'x') + '\n';
    const auto count = random() % (lines.size() + 1);
    std::string expected;
    log.clear();
    for (std::size_t i = 0; i < lines.size(); ++i) (i + count < lines.size() ? log : expected) += lines[i];
    log += expected;
    piece_max = 4'096U << random() % 7;
    knows_limit = random() % 2 == 0;
    EXPECT_TRUE(tail(count) == expected) << "round " << round;
  }
}

TEST_F(LogTail, TheLastLineOfAGigabyteTakesFewQuestionsAndBytes) {
  zeros = 1'000'000'000;
  log = "\nlast\n";
  EXPECT_EQ(tail(1), "last\n");
  EXPECT_LE(questions, 30U);
  EXPECT_LE(bytes_sent, 40'000U);
  knows_limit = false;
  EXPECT_EQ(tail(1), "last\n");
  EXPECT_LE(bytes_sent, 4'000'000U) << "from an older daemon";
}

TEST_F(LogTail, ALogThatGrowsAtEachQuestionStillHasLastLines) {
  meanwhile = [this] {
    for (int i = 0; i < 20'000; ++i) log += "a\n";
  };
  EXPECT_EQ(tail(2), "a\na\n");
  EXPECT_LE(questions, 30U);
}

TEST_F(LogTail, ALogThatIsCutMeanwhileEndsTheSearch) {
  for (std::uint64_t cut_at = 1; cut_at < 15; ++cut_at) {
    log = std::string(1'000'000, '\n');
    questions = 0;
    meanwhile = [&] { log.resize(questions < cut_at ? log.size() : 5); };
    EXPECT_LE(part(2).begin, 1'000'000U);
    EXPECT_LE(questions, 30U);
  }
}

TEST_F(LogTail, AnErrorOfTheDaemonIsPassedOn) {
  const auto fails = [](std::uint64_t, std::uint64_t) -> Result<std::string> { return usage_error("gone"); };
  EXPECT_EQ(find_last_lines(fails, 1).error().text, "gone");
}

}  // namespace
}  // namespace hansa::client
