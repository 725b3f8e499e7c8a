#include "src/site/backup/peer_copies/revocations.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <filesystem>

#include "hansa/types/billing_api.hpp"
#include "src/site/backup/peer_copies/sealed_changes.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hansa::sealed {
namespace {

const Change ban{Kind::ban, "rogue", 0, Ban{}}, lift{Kind::ban, "rogue"};

struct RevokingSite {
  explicit RevokingSite(std::string file, std::set<std::string> in_journal = {})
      : path(std::move(file)), banned(std::move(in_journal)) {}

  Status enforce(const Change& change) {
    if (change.kind != Kind::ban) return taken_away.insert(change.id), success();
    if (!knows_rogue) return not_found("no such site");
    banned.erase(change.id);
    if (std::holds_alternative<Ban>(change.record)) banned.insert(change.id);
    return success();
  }
  Batch send(const Change& change) const {
    EXPECT_TRUE(log->note(change).ok());
    auto batch = *log->next_batch();
    EXPECT_TRUE(log->mark_sent(batch).ok());
    return batch;
  }

  std::string path;
  std::set<std::string> banned, taken_away;
  bool knows_rogue = true;
  WallTime now{1'000};
  std::unique_ptr<Revocations> log =
      *Revocations::open({path, [this] { return now; }, std::bind_front(&RevokingSite::enforce, this)}, banned);
};

class Revoking : public testing::Test {
 protected:
  test::TemporaryFolder folder_;
};

TEST_F(Revoking, TheLatestChangeOfABanWinsInAnyOrderAlsoIfTheClockWentBack) {
  for (const bool ends_lifted : {false, true}) {
    RevokingSite lost(folder_ / (ends_lifted ? "lifted" : "banned"));
    std::vector<std::string> batches;
    for (int i = 0; i < (ends_lifted ? 4 : 3); ++i, lost.now.unix_ms -= 100)
      batches.push_back(to_bytes(lost.send(i % 2 == 0 ? ban : lift)));
    std::ranges::sort(batches);
    do {
      std::filesystem::remove(folder_ / "restored");
      RevokingSite restored(folder_ / "restored");
      for (const auto& bytes : batches) ASSERT_TRUE(restored.log->apply(*read_batch(bytes)).ok());
      EXPECT_EQ(restored.banned.empty(), ends_lifted);
    } while (std::ranges::next_permutation(batches).found);
  }
}

TEST_F(Revoking, ALiftingFromBeforeTheBackupLiftsNoBanOfTheBackup) {
  const RevokingSite lost(folder_ / "file");
  const auto lifted = lost.send(lift);
  ASSERT_TRUE(lost.log->note(ban).ok());
  const RevokingSite restored(folder_ / "file", {"rogue"});
  ASSERT_TRUE(restored.log->apply(lifted).ok());
  EXPECT_FALSE(restored.banned.empty());
}

TEST_F(Revoking, ABanOfAnEarlierReleaseIsSentAndALaterLiftingOutranksIt) {
  const RevokingSite upgraded(folder_ / "upgraded", {"rogue"});
  EXPECT_EQ(upgraded.log->next_batch()->at(0).id, "rogue");
  RevokingSite restored(folder_ / "restored", {"rogue"});
  ASSERT_TRUE(restored.log->apply(upgraded.send(lift)).ok());
  EXPECT_TRUE(restored.banned.empty());
}

TEST_F(Revoking, ABanOfASiteThatIsNotKnownYetTakesEffectOnceItIsAlsoAfterARestart) {
  RevokingSite restored(folder_ / "restored");
  restored.knows_rogue = false;
  ASSERT_TRUE(restored.log->apply(RevokingSite(folder_ / "lost").send(ban)).ok());
  RevokingSite restarted(folder_ / "restored");
  for (auto* site : {&restored, &restarted}) {
    EXPECT_TRUE(site->banned.empty());
    site->knows_rogue = true;
    site->log->enforce_bans();
    EXPECT_FALSE(site->banned.empty());
  }
}

TEST_F(Revoking, WhatIsNotSentOutlastsARestartAndSessionsDelayNoBan) {
  const RevokingSite site(folder_ / "file");
  for (const auto& change : {Change{Kind::session, "old", 0, SignOut{"ana", 999}},
                             Change{Kind::session, "new", 0, SignOut{"ana", 2'000}}, Change{Kind::token, "t"}, ban})
    ASSERT_TRUE(site.log->note(change).ok());
  const RevokingSite restarted(folder_ / "file", {"rogue"});
  std::string order;
  for (auto batch = *restarted.log->next_batch(); !batch.empty(); batch = *restarted.log->next_batch()) {
    for (const auto& change : batch) order += change.id + " ";
    ASSERT_TRUE(restarted.log->mark_sent(batch).ok());
  }
  EXPECT_EQ(order, "rogue t new ");
}

// Runs the adapter's calls one after the other, and stands in for the controller and the holders.
class Exchanging : public Revoking, protected AdapterHost {
 protected:
  void call(AdapterCall call) override { calls_.push_back(std::move(call)); }
  const std::atomic<bool>& stopping() const override { return stopping_; }

  void answer(const Caller&, const ApiCall& call, const std::function<void(ApiReply)>& reply) {
    const auto& exchange = std::get<ExchangeChanges>(std::get<BillingCall>(call).request->call);
    if (has_holder_ && !exchange.changes.empty()) sealed_.push_back(exchange.changes);
    for (const auto& bytes : exchange.applied) std::erase(returned_, bytes);
    BillingReport report;
    report.exchanged.is_sealed = has_holder_;
    report.exchanged.returned = returned_;
    report.exchanged.awaits_more = awaits_more_;
    reply(ApiAnswer{BillingAnswer{std::make_shared<BillingReport>(report)}});
  }
  void settle() {
    for (; !calls_.empty(); calls_.pop_front()) {
      if (!state_) state_ = calls_.front().adapter->make_state();
      calls_.front().run(state_.get(), {});
    }
  }
  void tick() {
    state_->tick();
    settle();
  }

  std::deque<AdapterCall> calls_;
  std::atomic<bool> stopping_ = false;
  std::vector<std::string> sealed_, returned_;
  bool has_holder_ = true, awaits_more_ = false;
  RevokingSite site_{folder_ / "file"};
  SealedChanges changes_{{std::bind_front(&Exchanging::answer, this), *site_.log}, *this};
  std::unique_ptr<AdapterState> state_;
};

TEST_F(Exchanging, AChangeWaitsForAHolderAndIsSealedOnce) {
  has_holder_ = false;
  ASSERT_TRUE(site_.log->note({Kind::token, "t"}).ok());
  changes_.send();
  settle();
  has_holder_ = true;
  tick();
  tick();
  EXPECT_EQ(sealed_, std::vector<std::string>{"token t"});
}

TEST_F(Exchanging, TheDoubtEndsWhenAllHoldersAreHeardAndWhatCannotBeAppliedStays) {
  const std::vector<std::string> for_later{R"([[1,"ana",8,null]])", R"([[77,"new",1,null]])"};
  returned_ = {"token t", for_later[0], for_later[1]};
  awaits_more_ = true;
  changes_.doubt_before({1});
  changes_.fetch();
  settle();
  EXPECT_TRUE(site_.taken_away.contains("t"));
  EXPECT_TRUE(changes_.in_doubt_before().known());
  awaits_more_ = false;
  tick();
  EXPECT_FALSE(changes_.in_doubt_before().known());
  EXPECT_EQ(returned_, for_later);
}

}  // namespace
}  // namespace hansa::sealed
