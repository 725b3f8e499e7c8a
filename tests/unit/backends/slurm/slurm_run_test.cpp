#include "src/backends/slurm/slurm_run.hpp"

#include <gtest/gtest.h>

#include "hansa/types/reason.hpp"

namespace hansa {
namespace {

RunStatus settled(RunEnding ending, const char* state, const char* log = "") {
  RunStatus status{.ending = ending, .code = 137, .signal = 9, .reason = said("as the wrapper saw it")};
  settle_status(status, {.state = state, .log = log});
  return status;
}

TEST(SlurmEnds, WhatSlurmEndedIsToldByItsReason) {
  EXPECT_EQ(settled(RunEnding::told_to_end, "TIMEOUT").ending, RunEnding::time_limit);
  EXPECT_EQ(settled(RunEnding::told_to_end, "CANCELLED").ending, RunEnding::stopped);
  EXPECT_EQ(settled(RunEnding::wrapper_killed, "NODE_FAIL").ending, RunEnding::machine_restarted);
  EXPECT_EQ(settled(RunEnding::told_to_end, "PREEMPTED").reason.text(), "preempted in Slurm");
  EXPECT_EQ(settled(RunEnding::wrapper_killed, "FAILED").ending, RunEnding::wrapper_killed);
  EXPECT_EQ(settled(RunEnding::wrapper_killed, "OUT_OF_MEMORY").ending, RunEnding::out_of_memory);
}

TEST(SlurmEnds, WhatSlurmDidHasACodeAndSlurmsStateIsItsValue) {
  const auto reason = [](const char* state) { return settled(RunEnding::wrapper_killed, state).reason.why(); };
  EXPECT_EQ(reason("CANCELLED"), ReasonCode::slurm_cancelled);
  EXPECT_EQ(reason("PREEMPTED"), ReasonCode::slurm_preempted);
  EXPECT_EQ(reason("NODE_FAIL"), Reason(ReasonCode::slurm_node_failed, {{"state", "NODE_FAIL"}}));
  EXPECT_EQ(reason("FAILED"), Reason(ReasonCode::slurm_killed_wrapper, {{"state", "FAILED"}}));
  EXPECT_EQ(reason(""), ReasonCode::slurm_forgot);
}

TEST(SlurmEnds, AKilledJobIsOutOfMemoryWhenSlurmSaysSo) {
  EXPECT_EQ(settled(RunEnding::exited, "OUT_OF_MEMORY").ending, RunEnding::out_of_memory);
  EXPECT_EQ(settled(RunEnding::exited, "FAILED", "error: Exceeded job memory limit").ending, RunEnding::out_of_memory);
  EXPECT_EQ(settled(RunEnding::exited, "FAILED").ending, RunEnding::exited);
}

// Slurm signals the job before its wrapper, which then saw a job die of TERM.
TEST(SlurmEnds, AJobThatFailedAsSlurmEndedItWasEndedBySlurm) {
  EXPECT_EQ(settled(RunEnding::exited, "CANCELLED").reason.text(), "cancelled in Slurm");
  EXPECT_EQ(settled(RunEnding::exited, "TIMEOUT").ending, RunEnding::time_limit);
  EXPECT_EQ(settled(RunEnding::exited, "NODE_FAIL").ending, RunEnding::machine_restarted);
  EXPECT_EQ(settled(RunEnding::exited, "FAILED").reason.text(), "as the wrapper saw it");
}

// A run that began at 1000 s and was cancelled 0.2 s later.
RunEnding cancelled_when(std::int64_t up_since_s, std::int64_t start_s = 0) {
  RunStatus status{.ending = RunEnding::told_to_end};
  status.started_ms = 1'000'000;
  status.ended_ms = 1'000'200;
  settle_status(status, {.state = "CANCELLED", .start_s = start_s, .up_since_s = up_since_s});
  return status.ending;
}

// Of a job whose second copy was refused, Slurm cancels the first too: it began as the controller came up.
TEST(SlurmEnds, WhatSlurmCancelsAsItComesUpWasCancelledByNobody) {
  EXPECT_EQ(cancelled_when(998), RunEnding::machine_restarted);
  EXPECT_EQ(cancelled_when(1'001), RunEnding::machine_restarted);
  EXPECT_EQ(cancelled_when(900), RunEnding::stopped);
  EXPECT_EQ(cancelled_when(1'100), RunEnding::stopped);
}

TEST(SlurmEnds, AControllerThatWasNotUpYetCancelledNothing) {
  EXPECT_EQ(cancelled_when(1'005), RunEnding::stopped);
}

TEST(SlurmEnds, ABusyNodeThatComesLateToAJobDoesNotMakeItsCancelAWish) {
  EXPECT_EQ(cancelled_when(978, 979), RunEnding::machine_restarted);
  EXPECT_EQ(cancelled_when(950, 999), RunEnding::stopped);
}

TEST(SlurmEnds, AJobThatWasKilledSinceSlurmForgotItsStartIsTheMachinesFailure) {
  const auto killed_when = [](const SlurmVerdict& verdict) {
    RunStatus status{.ending = RunEnding::wrapper_killed, .code = 137, .signal = 9};
    status.started_ms = 1'000'000;
    status.ended_ms = 1'010'000;
    settle_status(status, verdict);
    return status.ending;
  };
  EXPECT_EQ(killed_when({.state = "PENDING", .up_since_s = 1'002}), RunEnding::machine_restarted);
  EXPECT_EQ(killed_when({.state = "FAILED", .start_s = 1'007, .up_since_s = 1'002}), RunEnding::machine_restarted);
  EXPECT_EQ(killed_when({.state = "FAILED", .start_s = 1'000, .up_since_s = 1'002}), RunEnding::wrapper_killed);
  EXPECT_EQ(killed_when({.state = "FAILED", .start_s = 1'000, .up_since_s = 900}), RunEnding::wrapper_killed);
}

TEST(SlurmEnds, WhatSlurmStartedAgainWhileItRanWasCancelledByNobody) {
  EXPECT_EQ(cancelled_when(1'300, 1'400), RunEnding::machine_restarted);
  EXPECT_EQ(cancelled_when(1'300, 999), RunEnding::stopped);
}

TEST(SlurmEnds, AJobThatSlurmForgotAndEndedWasEndedByTheMachine) {
  EXPECT_EQ(settled(RunEnding::told_to_end, "").ending, RunEnding::machine_restarted);
  EXPECT_EQ(settled(RunEnding::wrapper_killed, "").ending, RunEnding::machine_restarted);
  EXPECT_EQ(settled(RunEnding::exited, "", "*** JOB 8 ON c2 CANCELLED AT 2026-11-23T19:25:58 ***").ending,
            RunEnding::machine_restarted);
  EXPECT_EQ(settled(RunEnding::exited, "").ending, RunEnding::exited);
}

TEST(SlurmEnds, AJobThatEndedWellIsNotCancelledByASignalThatCameTooLate) {
  RunStatus status{.ending = RunEnding::told_to_end, .reason = said("told to end")};
  settle_status(status, {.state = "COMPLETED"});
  EXPECT_EQ(status.ending, RunEnding::exited);
  EXPECT_EQ(status.reason.text(), "");
}

TEST(SlurmEnds, WhatTheWrapperKnowsStands) {
  EXPECT_EQ(settled(RunEnding::time_limit, "CANCELLED").ending, RunEnding::time_limit);
  EXPECT_EQ(settled(RunEnding::stopped, "TIMEOUT").ending, RunEnding::stopped);
  EXPECT_EQ(settled(RunEnding::lease_out, "COMPLETED").ending, RunEnding::lease_out);
}

TEST(SlurmEnds, AnAccountWithoutItsNameIsKnownByItsTime) {
  const slurm::Accounted named{.id = 7, .name = "hansa-x", .state = "CANCELLED", .start_s = 100, .end_s = 200};
  auto nameless = named;
  nameless.name = "allocation";
  EXPECT_TRUE(is_account_of(named, "hansa-x", 0));
  EXPECT_FALSE(is_account_of(named, "hansa-y", 150'000));
  EXPECT_TRUE(is_account_of(nameless, "hansa-x", 150'000));
  EXPECT_FALSE(is_account_of(nameless, "hansa-x", 250'000));
}

TEST(SlurmEnds, ASlurmThatIsAwayIsNotARefusal) {
  const auto failure = [](const char* text, int code = 1) { return CommandResult{.code = code, .err = text}; };
  EXPECT_TRUE(is_transient_failure(failure("Unable to contact slurm controller (connect failure)"), false));
  EXPECT_TRUE(is_transient_failure(failure("Socket timed out on send/recv operation"), false));
  EXPECT_TRUE(is_transient_failure(failure("Slurm temporarily unable to accept job, sleeping and retrying"), false));
  EXPECT_TRUE(is_transient_failure(failure("error: QOSMaxSubmitJobPerUserLimit"), false));
  for (const auto* newer :  // 23.02 and later
       {"Rate limit exceeded, please retry later", "Connection forced closed by quiesce timeout",
        "Message receive failure", "MaxJobCount limit reached", "fatal: Could not establish a configuration source"})
    EXPECT_TRUE(is_transient_failure(failure(newer), false)) << newer;
  EXPECT_TRUE(is_transient_failure(failure("anything", 255), true));
  EXPECT_TRUE(is_transient_failure({.timed_out = true}, false));
  EXPECT_FALSE(is_transient_failure(failure("Invalid account or account/partition combination specified"), false));
  EXPECT_FALSE(is_transient_failure(failure("Requested node configuration is not available"), false));
  EXPECT_FALSE(is_transient_failure(failure("Invalid --sockets-per-node specification"), false));
}

TEST(SbatchFailure, OfTheLimitsOfAccountingOnlyThatOnSubmittedJobsPasses) {
  const auto passes = [](const std::string& limit) {
    CommandResult result;
    result.code = 1;
    result.err = "sbatch: error: " + limit +
                 "\nsbatch: error: Batch job submission failed: Job violates accounting/QOS policy (job submit limit, "
                 "user's size and/or time limits)\n";
    return is_transient_failure(result, false);
  };
  EXPECT_TRUE(passes("AssocMaxSubmitJobLimit"));
  EXPECT_FALSE(passes("QOSMaxWallDurationPerJobLimit"));
}

TEST(SlurmClaim, NoJobCountsAsASecondSubmissionBeforeTheFirstPulse) {
  SlurmSight sight;
  sight.standing = SlurmStanding::running;
  EXPECT_FALSE(sight.is_claimed_by_other_than(7));
  sight.pulse.emplace().batch_job = 7;
  EXPECT_FALSE(sight.is_claimed_by_other_than(7));
  EXPECT_TRUE(sight.is_claimed_by_other_than(8));
}

}  // namespace
}  // namespace hansa
