// What comes without a code gets one from its sentence. What comes with one keeps it.
#include <gtest/gtest.h>

#include "hansa/types/missing_results.hpp"
#include "protocol/wire/decline_text.hpp"
#include "tests/support/kept_fields.hpp"
#include "tests/support/old_release.hpp"

namespace hansa::test {
namespace {

Outcome old_end_with_a_missing_result(const std::string& own) {
  Outcome outcome{.reason = sentence_alone(own + "'model' was not made by the job")};
  outcome.missing.add({"model", sentence_alone("was not made by the job")});
  return outcome;
}

TEST(AnOldEnd, HasItsOwnReasonApartFromItsMissingResults) {
  const auto heard = from_the_wire(Finished{.outcome = old_end_with_a_missing_result("exit code 3; ")}).outcome;
  EXPECT_EQ(without_missing(heard.reason), Reason(ReasonCode::exit_code, {{"code", 3}}));
  EXPECT_EQ(heard.missing.named.at(0).why.why(), ReasonCode::file_not_made);
  EXPECT_EQ(heard.reason.text(), "exit code 3; 'model' was not made by the job");
}

TEST(AnOldEnd, ThatNamesOnlyMissingResultsHasNoReasonOfItsOwn) {
  const auto outcome = old_end_with_a_missing_result("");
  const auto read = from_the_journal(JobRecord{.state = Ended{.outcome = outcome}, .reason = outcome.reason});
  EXPECT_EQ(read.reason.why(), Reason(ReasonCode::results_missing, {{"count", 1}}));
  EXPECT_EQ(without_missing(read.reason), Reason());
}

TEST(AnOldRecord, HasCodesForAllItsSentences) {
  JobRecord job{.reason = sentence_alone("its lease at taihu is out")};
  job.checkpoint.edit().problem = sentence_alone("its checkpoint could not be fetched from taihu");
  const auto read = from_the_journal(job);
  EXPECT_EQ(read.reason.why(), Reason(ReasonCode::lease_over, {{"site", "taihu"}}));
  EXPECT_EQ(read.checkpoint->problem.why().code, ReasonCode::checkpoint_lost);
  EXPECT_EQ(from_the_journal(RunRecord{.text = sentence_alone("its lease is out")}).text.why(),
            ReasonCode::lease_over_here);
}

TEST(AnOldRefusalByPolicy, NamesItsRuleAndItsRuling) {
  const Reason ruling{ReasonCode::too_many_nodes, {{"most", 4}, {"asked", 9}}};
  for (const auto* sentence : {"small: it accepts jobs of at most 4 nodes, and this one asks for 9",
                               "small: it takes at most 4 nodes, and the job asks for 9"}) {
    const auto heard = from_the_wire(Decline{.reason = DeclineReason::policy, .text = sentence_alone(sentence)});
    EXPECT_EQ(reason_of(heard), Reason(ReasonCode::policy, {{"rule", "small"}, {"why", ruling}})) << sentence;
  }
}

TEST(ASentenceBesideACode, IsNotRead) {
  const Reason why{ReasonCode::policy, {{"rule", "night: late"}, {"why", ReasonCode::declined_by_rule}}};
  const auto stated = reworded(why, "its lease ran out");
  EXPECT_EQ(reason_of(from_the_wire(Decline{.reason = DeclineReason::policy, .text = stated})), why);
  EXPECT_EQ(from_the_wire(Return{.text = stated}).text.why(), why);
  EXPECT_EQ(from_the_wire(Finished{.outcome = {.reason = stated}}).outcome.reason.why(), why);
  EXPECT_EQ(from_the_journal(JobRecord{.reason = stated}).reason.why(), why);
  EXPECT_EQ(from_the_journal(RunRecord{.text = stated}).text.why(), why);
  EXPECT_EQ(from_the_wire(Return{.text = said("cancelled")}).text.why(), said("cancelled")) << "quoted words stay so";
}

TEST(ACodeOfALaterRelease, LeavesItsFrameWholeAndIsShownByItsSentence) {
  auto bytes = encode_frame(spoken_versions.newest, {Return{.text = reworded(ReasonCode::time_limit, "it is dark")}});
  bytes.replace(bytes.find("time_limit"), 10, "is_so_dark");
  EXPECT_EQ(std::get<Return>(decode_frame(bytes).value().messages.at(0)).text.why(), said("it is dark"));
}

TEST(ACode, IsAppendedToWhatOlderReleasesWrite) {
  const auto frame = [](const StatedReason& reason) {
    Outcome outcome{.reason = reason, .checkpoint = CheckpointState{.problem = reason}};
    outcome.missing.add({"model", reason});
    const JobRecord job{.reason = reason, .checkpoint = Checkpoint{.problem = reason}};
    return encode_frame(spoken_versions.newest, {Decline{.text = reason}, Return{.text = reason},
                                                 Finished{.outcome = outcome}, KeepCopies{.records = {job}}});
  };
  EXPECT_TRUE(keeps_fields(frame(sentence_alone("its time limit was reached")), frame(ReasonCode::time_limit)));
}

}  // namespace
}  // namespace hansa::test
