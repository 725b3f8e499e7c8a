#include "src/api/job_options/directives.hpp"

#include <gtest/gtest.h>

namespace hansa::client {
namespace {

TEST(Directives, StandBeforeTheFirstCommand) {
  const auto found = read_directives(
      "#!/bin/bash\n#SBATCH -N 2 --time=10\n\n# a remark\n#HANSA --region cn/east\n#SBATCH --gpus=8 # eight\n"
      "echo start\n#SBATCH --nodes=9\n",
      "train.sh");
  ASSERT_TRUE(found.ok());
  EXPECT_EQ(found->sbatch, (std::vector<DirectiveLine>{{2, {"-N", "2", "--time=10"}}, {6, {"--gpus=8"}}}));
  EXPECT_EQ(found->hansa, (std::vector<DirectiveLine>{{5, {"--region", "cn/east"}}}));
}

TEST(Directives, AreWrittenExactlySo) {
  const auto found =
      read_directives("#!/bin/bash\n##SBATCH --nodes=9\n#SBATCHED\n #SBATCH --nodes=8\n#sbatch -N7\n", "x");
  ASSERT_TRUE(found.ok());
  EXPECT_TRUE(found->sbatch.empty());
}

TEST(Directives, QuotesHoldWordsTogether) {
  EXPECT_EQ(*split_words(R"(--comment="two words" -J 'it''s' a"b c"d "")"),
            (std::vector<std::string>{"--comment=two words", "-J", "its", "ab cd", ""}));
  EXPECT_EQ(*split_words("a#b #c"), (std::vector<std::string>{"a#b"}));
  EXPECT_EQ(*split_words("a\r"), (std::vector<std::string>{"a"}));
}

TEST(Directives, OfSbatchAreSplitAsItDoes) {
  EXPECT_EQ(*split_sbatch_words(R"(-J a\ b "c \"d\"" 'e\'f' g#h)"),
            (std::vector<std::string>{"-J", "a", "b", "c \"d\"", "e'f", "g"}));
  EXPECT_EQ(*split_sbatch_words("-n 4 \\"), (std::vector<std::string>{"-n", "4"}));
}

TEST(Directives, OfOtherSystemsMayStandBehindCommands) {
  const auto found =
      read_directives("#!/bin/sh\n#BSUB -n 4\nmodule load mpi\n#PBS -N x\n#PBS remark\n#SBATCH -n 1\n", "x");
  ASSERT_TRUE(found.ok());
  EXPECT_EQ(found->bsub, (std::vector<DirectiveLine>{{2, {"-n", "4"}}}));
  EXPECT_EQ(found->pbs, (std::vector<DirectiveLine>{{4, {"-N", "x"}}}));
  EXPECT_TRUE(found->sbatch.empty());
}

TEST(Directives, AnOpenQuoteIsSaidWithItsLine) {
  const auto found = read_directives("#!/bin/sh\n#SBATCH -J 'x\n", "train.sh");
  ASSERT_FALSE(found.ok());
  EXPECT_EQ(found.error().text, "train.sh, line 2: a closing quote is missing");
}

}  // namespace
}  // namespace hansa::client
