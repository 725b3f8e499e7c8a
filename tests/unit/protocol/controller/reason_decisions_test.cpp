// What a site decides by a reason, it decides by the code: the same for every release's words, and for any others.
#include "tests/support/old_release.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct DecisionsByReason : testing::Test, Bench {
  // After the run at home was given back with what its record says.
  bool stays_in_its_folder(const StatedReason& stored) {
    auto in_place = nodes(1);
    in_place.home.edit().in_place = true;
    const auto job = submit(in_place);
    const auto run = queue_at_home(job);
    const auto text = from_the_journal(RunRecord{.text = stored}).text;
    origin.step(now, taihu, Return{.run = run, .reason = ReturnReason::start_failed, .text = text}, out);
    return origin.find(job)->record.request->home->in_place;
  }

  // Of a job whose record says so, when no site has room for it.
  ReasonId waits_with(const StatedReason& stored) {
    condition.draining = true;
    const auto job = submit(nodes(4));
    origin.set_reason(job, from_the_journal(JobRecord{.reason = stored}).reason.why());
    placement.placer.job_changed(now, job, origin.find(job), out);
    placement.market.ask_for_fresh(now, out);
    placement.placer.hear_market(now, out);
    return origin.find(job)->record.reason.why().code;
  }

  Reason after_return(const StatedReason& sent) {
    const auto job = submit(nodes(1));
    const Return back{.run = delegate_to(suzhou, job), .reason = ReturnReason::start_failed, .text = sent};
    origin.step(now, suzhou, from_the_wire(back), out);
    return origin.find(job)->record.reason.why();
  }
};

TEST_F(DecisionsByReason, AJobThatCannotEnterItsFolderRunsInACopy) {
  const Reason not_entered{ReasonCode::folder_not_entered, {{"error", "Permission denied"}}};
  const std::string released = "entering the submission folder failed: Permission denied";
  EXPECT_FALSE(stays_in_its_folder(not_entered));
  EXPECT_FALSE(stays_in_its_folder(sentence_alone(released)));
  EXPECT_FALSE(stays_in_its_folder(reworded(not_entered, "the folder is closed")));
  EXPECT_TRUE(stays_in_its_folder(reworded(ReasonCode::nothing_to_start, released)));
}

TEST_F(DecisionsByReason, AWaitingJobKeepsSayingThatItsLastStartFailed) {
  const Reason failed{ReasonCode::returned, {{"site", "suzhou"}, {"why", ReasonCode::start_failed}}};
  EXPECT_EQ(waits_with(sentence_alone("suzhou returned it: start failed; no such user")), ReasonCode::returned);
  EXPECT_EQ(waits_with(sentence_alone("suzhou gave it back: start failed")), ReasonCode::returned) << "0.1.0";
  EXPECT_EQ(waits_with(reworded(failed, "it did not go well")), ReasonCode::returned);
  EXPECT_EQ(waits_with(sentence_alone("suzhou gave it back: drained")), ReasonCode::resources);
  EXPECT_EQ(waits_with(reworded(ReasonCode::run_again, to_text(failed))), ReasonCode::resources);
}

TEST_F(DecisionsByReason, AHostsFailureIsChineseButForTheWordsOfSlurm) {
  const Reason refused{ReasonCode::sbatch_refused, {{"said", "Invalid account"}}};
  const auto reason = after_return(refused);
  EXPECT_TRUE(to_text(reason, Language::zh).ends_with("; sbatch 拒绝：Invalid account"))
      << to_text(reason, Language::zh);
  EXPECT_EQ(after_return(sentence_alone("sbatch refused it: Invalid account")), reason);
  EXPECT_EQ(after_return(reworded(refused, "no luck")), reason);
}

TEST_F(DecisionsByReason, AHostsFailureIsCutWhereItIsLong) {
  EXPECT_LT(pack_reason(after_return({ReasonCode::sbatch_refused, {{"said", std::string(9'000, 'x')}}})).size(), 700u);
}

}  // namespace
}  // namespace hansa::test
