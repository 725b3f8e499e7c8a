// An origin whose journal is an older copy of itself, as peers show it.
#include <gtest/gtest.h>

#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

struct OlderJournal : ::testing::Test, OriginKit {
  Effects& see(const RunKey& run) {
    return did([&] { origin.run_seen(now, taihu, run, out); });
  }
  Effects& see(std::uint64_t number) { return see(run_of(number, 1)); }
};

TEST_F(OlderJournal, NumbersThatAPeerHasSeenAreNotGivenOutAgain) {
  ASSERT_EQ(submit().number, 1u);
  see(41);
  ASSERT_EQ(out.events.size(), 1u);
  EXPECT_EQ(out.events.front().kind, "journal_is_older");
  EXPECT_EQ(all_of_type<PutFact>(out.persist), std::vector{(PutFact{"job_number", 41})});
  EXPECT_EQ(submit().number, 42u);
}

// The number was printed before the peer was heard: it stays, and the run gets an epoch that nobody has seen.
TEST_F(OlderJournal, AJobUnderAUsedNumberSkipsTheEpochsThatWereUsed) {
  const auto id = submit();
  see({.job = id, .epoch = Epoch{3}});
  EXPECT_TRUE(pending(id));
  award(id);
  EXPECT_EQ(run(id).epoch, Epoch{4});
}

TEST_F(OlderJournal, AJobFromTheJournalKeepsItsEpochsSoThatItsOwnRunIsTakenUp) {
  const auto id = submit();
  restart();
  see({.job = id, .epoch = Epoch{1}});
  award(id);
  EXPECT_EQ(run(id).epoch, Epoch{1});
}

TEST_F(OlderJournal, AKnownNumberAndAnotherStoreShowNothing) {
  awarded();
  EXPECT_TRUE(does_nothing(see(1)));
  EXPECT_TRUE(does_nothing(see({.job = {.store = store_of(2), .number = 41}, .epoch = Epoch{1}})));
  EXPECT_EQ(submit().number, 2u);
}

TEST_F(OlderJournal, APeerThatMakesNumbersUpCannotUseThemUp) {
  EXPECT_TRUE(does_nothing(see(~std::uint64_t{0})));
  for (std::uint64_t number = 9'000'000; number < 100'000'000; number += 9'000'000) see(number);
  EXPECT_LE(submit().number, 10'000'001u);
}

}  // namespace
}  // namespace hansa::test
