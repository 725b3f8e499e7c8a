// A site loses its disk and is restored from a backup. Others remember what it did since.
#include <gtest/gtest.h>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

struct RestoredSite : Small {
  DiskImage backup;

  void restore() {
    const auto lost = site(0).disk().id();
    federation.crash(site(0), &SimSite::lose_disk);
    site(0).restore(backup);
    federation.checker().restored(site(0).name(), lost, backup.store, site(0).disk().load().jobs);
    federation.start(site(0));
  }
  // As the job is called under the new store.
  JobId now_called(JobId id) {
    id.store = site(0).disk().id();
    return id;
  }
  JobId submit_held() {
    std::optional<JobId> id;
    const Submission held{.request = request(), .held = true};
    site(0).call({.user = "mei"}, SubmitJobs{{held}}, [&](const ApiReply& reply) {
      if (reply) id = std::get<Submitted>(reply.value()).jobs.front();
    });
    pass(seconds(1));
    EXPECT_TRUE(id);
    return id.value_or(JobId{});
  }
  void release(const JobId& id) {
    const JobName name{.site = site(0).name(), .number = id.number};
    site(0).call({.user = "mei"}, ActOnJob{.act = JobAct::release, .job = name},
                 [](const ApiReply& reply) { EXPECT_TRUE(reply); });
    pass(seconds(1));
  }
  std::size_t runs_at_b() { return site(1).controller().host().runs().size(); }
};

TEST_F(RestoredSite, RunsAJobThatNeverRan) {
  found({1, 1});
  const auto first = submit(0, request());
  const auto waits = submit_held();
  backup = site(0).back_up();
  pass(seconds(20));
  ASSERT_TRUE(completed(0, first));
  federation.network().cut(site(0).name(), site(1).name());
  restore();
  pass(JournalMarks::period);
  release(waits);
  EXPECT_EQ(site(0).controller().origin().waiting_reason(now_called(waits)), ReasonCode::restored);
  federation.network().heal_all();
  pass(minutes(3));
  EXPECT_TRUE(completed(0, now_called(waits)));
}

TEST_F(RestoredSite, TakesNoJobsAndNoGuestsUntilItsPeerFindsTheOriginalDead) {
  const auto answer_to_submission = [this] {
    std::string word;
    site(0).call({.user = "mei"}, SubmitJobs{{{.request = request(), .held = true}}},
                 [&](const ApiReply& reply) { word = reply ? "accepted" : to_word(reason_of(reply.error()).code); });
    pass(seconds(6));
    return word;
  };
  found({1, 1});
  backup = site(0).back_up();
  restore();
  EXPECT_EQ(answer_to_submission(), "original_may_run");
  EXPECT_TRUE(site(0).controller().is_closed_to_guests());
  pass(minutes(1));
  EXPECT_EQ(answer_to_submission(), "accepted");
  EXPECT_FALSE(site(0).controller().is_closed_to_guests());
}

TEST_F(RestoredSite, StaysClosedWhenItGetsItsPeersAnswerToTheOriginal) {
  found({1, 1});
  const auto original = site(0).controller().hello().value_or(Hello{}).daemon;
  backup = site(0).back_up();
  restore();
  pass(seconds(6));
  CustodyReport answer{.origin = site(0).name(), .agreed = true, .addressee = original};
  site(0).receive(site(1).name(), answer);
  EXPECT_TRUE(site(0).controller().is_closed_to_guests());
  answer.addressee = site(0).controller().hello().value_or(Hello{}).daemon;
  site(0).receive(site(1).name(), answer);
  EXPECT_FALSE(site(0).controller().is_closed_to_guests());
}

TEST_F(RestoredSite, EndsAJobAsItEndedElsewhereSinceTheBackup) {
  found({1, 1});
  auto wanted = request();
  wanted.wishes.sites = {SiteName{"b"}};
  const auto id = submit(0, wanted);
  backup = site(0).back_up();
  pass(seconds(20));
  ASSERT_TRUE(completed(0, id));
  ASSERT_EQ(runs_at_b(), 1u);
  restore();
  pass(minutes(3));
  EXPECT_TRUE(completed(0, now_called(id)));
  EXPECT_EQ(runs_at_b(), 1u) << "it did not run again";
}

TEST_F(RestoredSite, EndsAJobThatRanAtHomeSinceTheBackup) {
  found({1, 1});
  const auto id = submit_held();
  backup = site(0).back_up();
  release(id);
  pass(seconds(20));
  ASSERT_TRUE(completed(0, id));
  restore();
  release(id);
  pass(minutes(3));
  EXPECT_TRUE(completed(0, now_called(id)));
}

TEST_F(RestoredSite, WaitsForAMemberThatIsAway) {
  found({1, 1, 1});
  const auto id = submit_held();
  backup = site(0).back_up();
  federation.crash(site(2), &SimSite::crash);
  restore();
  release(id);
  pass(minutes(3));
  EXPECT_EQ(site(0).controller().origin().waiting_reason(now_called(id)), ReasonCode::restored);
  federation.start(site(2));
  pass(minutes(3));
  EXPECT_TRUE(completed(0, now_called(id)));
}

TEST_F(RestoredSite, KnowsOfARunFromBeforeTheRestoreThatItsBackupIsOf) {
  found({1, 1});
  const auto id = submit(0, request());
  backup = site(0).back_up();
  pass(seconds(20));
  restore();
  backup = site(0).back_up();
  restore();
  pass(minutes(3));
  EXPECT_TRUE(completed(0, now_called(id)));
}

TEST_F(RestoredSite, LeavesAJobToItsUserWhenTheSameBackupWasRestoredBefore) {
  found({1, 1});
  const auto id = submit_held();
  backup = site(0).back_up();
  for (int time = 0; time < 2; ++time) {
    restore();
    release(id);
    pass(minutes(3));
    EXPECT_EQ(completed(0, now_called(id)), time == 0);
  }
  EXPECT_EQ(site(0).controller().origin().waiting_reason(now_called(id)), ReasonCode::may_have_run);
}

}  // namespace
}  // namespace hansa::sim
