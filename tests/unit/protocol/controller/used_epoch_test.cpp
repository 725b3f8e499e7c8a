// An origin whose journal is an older copy awards an epoch that this host has on record for another job.
#include "protocol/controller/custody/journal_guard.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

struct UsedEpoch : testing::Test, Bench {
  StoreBook stores{taihu, store_of(2), [](const SiteName&) { return nullptr; }};
  Shelf shelf{{}};
  sim::FakeSignatures keys{"taihu"};
  JournalMarks marks{{}, {}, keys};
  JournalGuard guard{
      taihu, store_of(2), stores, shelf,
      marks, origin,      host,   [](const RunKey&) {
                       return std::optional<EncodedPayload>(std::string("script")); }};
  RunKey run = take_guest(nodes(1));

  AwardTask award(const JobRequest& request, const std::string& payload) {
    const auto bid = host.bidder().mint(ids, wujiang, request, now.instant + seconds(10));
    return {.bid = bid, .run = run, .request = request, .payload = payload};
  }
  // False: the run on record answers for it.
  bool is_kept_from_the_run(const AwardTask& task) {
    out = {};
    return guard.refuse_used_epoch(wujiang, task, out);
  }
};

TEST_F(UsedEpoch, TheSameJobIsAnsweredForByItsRunHoweverOftenItIsAwarded) {
  const auto same = award(nodes(1), "script");
  EXPECT_FALSE(is_kept_from_the_run(same));
  EXPECT_FALSE(is_kept_from_the_run(same));
}

TEST_F(UsedEpoch, AnotherJobIsNotAnsweredForByThatRunEvenIfTheRefusalGotLost) {
  for (const auto& other : {award(nodes(1), "another script"), award(nodes(2), "script")}) {
    EXPECT_TRUE(is_kept_from_the_run(other));
    EXPECT_EQ(expect_send<Refused>(out, wujiang).run, run);
    EXPECT_TRUE(is_kept_from_the_run(other)) << "awarded again";
    EXPECT_TRUE(does_nothing(out));
  }
}

}  // namespace
}  // namespace hansa::test
