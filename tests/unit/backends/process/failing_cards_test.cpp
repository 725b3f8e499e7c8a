// When a card on which jobs keep failing leaves the offer, and when it returns.
#include "src/backends/process/failing_cards.hpp"

#include <gmock/gmock.h>

#include "messages/cards.hpp"
#include "src/backends/shared/cards/node_cards.hpp"
#include "src/node/run/run_files.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa {
namespace {

class CardsThatFail : public ::testing::Test {
 protected:
  RunOnCards next_run(const std::string& user, const std::string& id, FinalState state) {
    RunOnCards run{.user = user, .outcome = {.state = state}, .node = "NVIDIA", .ids = {id}};
    run.run.job.number = ++jobs;
    run.outcome.started = run.outcome.ended = after(std::chrono::seconds(1));
    return run;
  }
  void end_jobs(const std::string& user, int count, const std::string& id = "a",
                FinalState state = FinalState::failed) {
    for (; count > 0; --count) {
      const auto run = next_run(user, id, state);
      cards.ended(run, now);
    }
  }
  void fail_for_two_users(const std::string& id = "a") {
    end_jobs("ana", 3, id);
    end_jobs("bo", 3, id);
  }
  void complete_on(const std::string& id) { end_jobs("cy", 1, id, FinalState::completed); }
  WallTime after(std::chrono::milliseconds time) { return now = {now.unix_ms + time.count()}; }

  const test::TemporaryFolder folder;
  const FailingCards::Key card{"NVIDIA", "a"};
  WallTime now{1'800'000'000'000};
  std::uint64_t jobs = 0;
  FailingCards cards{folder.path(), now};
};

TEST_F(CardsThatFail, LeaveOnlyOnceANeighbourHasWorkedSinceTheFirstFailure) {
  complete_on("b");
  fail_for_two_users();
  EXPECT_FALSE(cards.is_out(card));
  complete_on("b");
  EXPECT_TRUE(cards.is_out(card));
  EXPECT_FALSE(cards.is_out({"NVIDIA", "b"}));
}

TEST_F(CardsThatFail, LeaveBesideALongJobThatBeganEarlier) {
  const auto started = now;
  fail_for_two_users();
  cards.worked({"NVIDIA", "b"}, started, now);
  EXPECT_TRUE(cards.is_out(card));
}

TEST_F(CardsThatFail, StayForOneUsersBrokenScriptAndTwoMistakesOfOthers) {
  end_jobs("ana", 100);
  end_jobs("bo", 2);
  end_jobs("bo", 5, "a", FinalState::cancelled);
  complete_on("b");
  EXPECT_FALSE(cards.is_out(card));
  EXPECT_FALSE(cards.wants_probe(card, now));
}

TEST_F(CardsThatFail, StayIfAJobWorksOnThemInBetweenOrTheNeighbourFailsToo) {
  end_jobs("ana", 3);
  complete_on("a");
  end_jobs("bo", 3);
  complete_on("b");
  fail_for_two_users("b");
  end_jobs("ana", 3);
  EXPECT_FALSE(cards.is_out(card));
}

TEST_F(CardsThatFail, AreProbedOnceWhileNoNeighbourHasHadAJob) {
  fail_for_two_users();
  ASSERT_TRUE(cards.wants_probe(card, now));
  EXPECT_FALSE(cards.probed(card, ProbeVerdict::passed, now));
  EXPECT_FALSE(cards.wants_probe(card, after(FailingCards::probe_pause)));
  end_jobs("ana", 1);
  EXPECT_TRUE(cards.probed(card, ProbeVerdict::failed, now));
  EXPECT_FALSE(cards.is_out(card)) << "the whole driver may be broken";
}

TEST_F(CardsThatFail, StayOutAcrossARestartUntilTheProbePasses) {
  fail_for_two_users();
  complete_on("b");
  FailingCards restarted(folder.path(), now);
  EXPECT_FALSE(restarted.wants_probe(card, now));
  EXPECT_TRUE(restarted.wants_probe(card, after(FailingCards::probe_pause)));
  restarted.probed(card, ProbeVerdict::failed, after(std::chrono::hours(100)));
  EXPECT_TRUE(restarted.is_out(card));
  restarted.probed(card, ProbeVerdict::passed, now);
  EXPECT_FALSE(restarted.is_out(card));
  EXPECT_FALSE(FailingCards(folder.path(), now).is_out(card));
}

TEST_F(CardsThatFail, StartAfreshWhenTheyReturn) {
  fail_for_two_users();
  complete_on("b");
  cards.probed(card, ProbeVerdict::passed, now);
  end_jobs("ana", 1);
  complete_on("b");
  EXPECT_FALSE(cards.is_out(card));
}

TEST_F(CardsThatFail, ReturnAfterAnHourIfTheProbeCannotTestThem) {
  fail_for_two_users();
  complete_on("b");
  cards.probed(card, ProbeVerdict::untested, after(std::chrono::minutes(59)));
  EXPECT_TRUE(cards.is_out(card));
  cards.probed(card, ProbeVerdict::untested, after(std::chrono::minutes(1)));
  EXPECT_FALSE(cards.is_out(card));
}

TEST_F(CardsThatFail, InAClusterAreNamedAndTheirNodeIsAvoidedUntilAJobWorksOnThem) {
  now = {wall_ms() - 60'000};
  NodeCards cluster;
  const auto end_on = [&](const char* node, const char* id, const char* user, FinalState state) {
    const auto run = next_run(user, id, state);
    cluster.count(run.run, user, {.pool = "a100", .node = node, .cards = {{.id = id}}}, run.outcome);
  };
  for (const auto* user : {"ana", "ana", "ana", "bo", "bo", "bo"}) end_on("g1", "a", user, FinalState::failed);
  end_on("g2", "b", "cy", FinalState::completed);
  EXPECT_THAT(cluster.all(), ::testing::IsEmpty()) << "a card of another node is no neighbour";
  end_on("g1", "b", "cy", FinalState::completed);
  ASSERT_EQ(cluster.all().size(), 1u);
  EXPECT_EQ(cluster.all()[0].fault.code, ReasonCode::card_fails_jobs_in_cluster);
  EXPECT_THAT(cluster.avoided_nodes(), ::testing::ElementsAre(::testing::Key("g1")));
  end_on("g1", "a", "cy", FinalState::completed);
  EXPECT_THAT(cluster.all(), ::testing::IsEmpty());
  EXPECT_THAT(cluster.avoided_nodes(), ::testing::IsEmpty());
}

}  // namespace
}  // namespace hansa
