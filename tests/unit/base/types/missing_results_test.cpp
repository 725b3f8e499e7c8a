#include "hansa/types/missing_results.hpp"

#include <gtest/gtest.h>

namespace hansa {
namespace {

MissingResults missing(std::initializer_list<std::string> paths, std::uint64_t count) {
  MissingResults results;
  for (const auto& path : paths) results.add({path, ReasonCode::file_not_made});
  results.count = count;
  return results;
}

TEST(MissingResultsInAnOutcome, AreSaidInItsReasonForReleasedVersions) {
  const Reason own{ReasonCode::output_unmatched, {{"pattern", "*.csv"}}};
  Outcome outcome{.reason = own};
  add_missing(outcome, {});
  EXPECT_EQ(outcome, Outcome{.reason = own});
  add_missing(outcome, missing({"a"}, 1));
  EXPECT_EQ(outcome.reason.text(), "the output '*.csv' names nothing; 'a' was not made by the job");
  add_missing(outcome, missing({"b"}, 7));
  EXPECT_EQ(outcome.reason.text(),
            "the output '*.csv' names nothing; 'a' was not made by the job; 'b' was not made by the job; and 6 more");
  EXPECT_EQ(outcome.missing, missing({"a", "b"}, 8));
  EXPECT_EQ(without_missing(outcome.reason), own);
}

TEST(MissingResultsInAnOutcome, LeaveNothingOfAReasonThatSaysOnlyThem) {
  Outcome outcome;
  add_missing(outcome, missing({"a"}, 1));
  EXPECT_EQ(without_missing(outcome.reason), Reason());
  EXPECT_EQ(without_missing(ReasonCode::cancelled), ReasonCode::cancelled);
}

TEST(MissingResultsInAnOutcome, StayAtTheEndWhenMoreIsSaid) {
  Outcome outcome{.reason = ReasonCode::time_limit};
  add_missing(outcome, missing({"a"}, 1));
  outcome.reason.sentence = "other words";
  prepend_reason(outcome, said("first"));
  append_reason(outcome, said("last"));
  EXPECT_EQ(outcome.reason.text(), "first; its time limit was reached; last; 'a' was not made by the job");
  EXPECT_EQ(to_text(outcome.reason.why()), "first; its time limit was reached; last; ResultsMissing(1)");
}

TEST(MissingResultsInAnOutcome, AreNamedUpToALimitAndAllCounted) {
  Outcome outcome;
  for (int i = 0; i < 30; ++i) add_missing(outcome, missing({std::to_string(i)}, 1));
  EXPECT_EQ(outcome.missing.count, 30u);
  EXPECT_EQ(outcome.missing.named.size(), MissingResults::named_max);
  EXPECT_TRUE(outcome.reason.text().ends_with("'9' was not made by the job; and 20 more")) << outcome.reason.text();
}

TEST(MissingResultsInAnOutcome, AreMarkedInTheReasonThatAJobShows) {
  Reason reason = ReasonCode::staging_out;
  mark_missing(reason, {});
  EXPECT_EQ(reason, Reason(ReasonCode::staging_out));
  mark_missing(reason, missing({"a"}, 3));
  EXPECT_EQ(to_text(reason), "StagingOut; ResultsMissing(3)");
  Reason tasks(ReasonCode::tasks, {{"COMPLETED", 5}});
  mark_missing(tasks, missing({"a"}, 3));
  EXPECT_EQ(to_text(tasks), "5 COMPLETED; ResultsMissing(3)");
}

}  // namespace
}  // namespace hansa
