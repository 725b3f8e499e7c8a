// Somebody puts an older copy of a site's journal back, while others remember what came after it.
#include <gtest/gtest.h>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

struct OlderJournal : Small {
  OlderJournal() { copier.holders = 0; }  // so nobody has its marks, as among sites of release 0.1.0

  // Only b can run what a submits.
  JobRequest at_b() const {
    auto wanted = request();
    wanted.wishes.sites = {SiteName{"b"}};
    return wanted;
  }
  void put_back(const DiskImage& copy) {
    federation.crash(site(0), &SimSite::crash);
    site(0).put_back(copy);
    federation.checker().put_back(copy.store);
  }
  std::size_t runs_at_b() { return site(1).controller().host().runs().size(); }
};

TEST_F(OlderJournal, ItsSiteGivesNewJobsNumbersThatNoPeerHasSeen) {
  found({1, 1});
  const auto copy = site(0).disk().load();
  const auto forgotten = submit(0, at_b());
  pass(seconds(20));
  ASSERT_TRUE(completed(0, forgotten));
  put_back(copy);
  federation.start(site(0));
  pass(seconds(5));
  const auto next = submit(0, at_b());
  EXPECT_GT(next.number, forgotten.number);
  pass(seconds(20));
  EXPECT_TRUE(completed(0, next));
  EXPECT_EQ(runs_at_b(), 2u);
}

// The number was printed already when the peer is heard: the job keeps it, and runs under another epoch.
TEST_F(OlderJournal, AJobThatGotAUsedNumberBeforeAnyPeerWasHeardRunsAllTheSame) {
  found({1, 1});
  const auto copy = site(0).disk().load();
  const auto forgotten = submit(0, at_b());
  pass(seconds(20));
  ASSERT_TRUE(completed(0, forgotten));
  const auto first_run = site(1).controller().host().runs().begin()->first;
  put_back(copy);
  federation.crash(site(1), &SimSite::crash);
  federation.start(site(0));
  const auto next = submit(0, at_b());
  EXPECT_EQ(next, forgotten);
  federation.start(site(1));
  pass(seconds(60));
  ASSERT_TRUE(completed(0, next));
  EXPECT_GT(job(0, next).epoch, first_run.epoch);
  EXPECT_EQ(runs_at_b(), 2u);
}

// Its incarnations, record and digest versions were all used before, and it said goodbye under the last ones.
TEST_F(OlderJournal, ItsSiteIsAMemberAgainAtOnceHoweverOftenTheCopyIsPutBack) {
  found({1, 1});
  const auto copy = site(0).disk().load();
  for (int i = 0; i < 4; ++i) {
    site(0).say_goodbye();
    pass(seconds(1));
    put_back(copy);
    federation.start(site(0));
    pass(seconds(4));
    EXPECT_EQ(site(1).controller().membership().find(site(0).name())->state, MemberState::alive);
    const auto id = submit(0, at_b());
    pass(seconds(15));
    EXPECT_TRUE(completed(0, id)) << i;
  }
}

TEST_F(OlderJournal, TheNumbersThatWereSkippedStaySkippedAfterARestart) {
  found({1, 1});
  const auto copy = site(0).disk().load();
  const auto forgotten = submit(0, at_b());
  pass(seconds(20));
  put_back(copy);
  federation.start(site(0));
  pass(seconds(5));
  federation.crash(site(0), &SimSite::crash);
  federation.crash(site(1), &SimSite::crash);
  federation.start(site(0));
  EXPECT_GT(submit(0, request()).number, forgotten.number);
}

}  // namespace
}  // namespace hansa::sim
