// Copies of job records: how they get to their holders and stay true, and what bounds them.
#include <set>

#include "protocol/copies/copier.hpp"
#include "protocol/copies/job_copy.hpp"
#include "protocol/copies/shelf.hpp"
#include "protocol/wire/codec.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

// The origin wujiang, whose holders are taihu and suzhou, and the shelf of taihu.
struct Copies : testing::Test, OriginKit {
  CopierOptions copier_options{.holders = 2, .records_max = 3, .pause = milliseconds(250)};
  sim::FakeSignatures crypto{"wujiang"};
  std::set<SiteName> kept_from;  // by policy, for every job
  Copier copier{origin, crypto, [this](const JobRequest&, const SiteName& site) { return kept_from.contains(site); },
                daemon_of(1), copier_options};
  ShelfOptions shelf_options{.copies_per_origin_max = 5, .copies_max = 8};
  Shelf shelf{shelf_options};

  void meet(const std::vector<SiteName>& holders) { copier.set_holders(now, holders); }
  // Until nothing more is due, or `rounds` messages were taken by each of those that answer.
  std::vector<KeepCopies> exchange(const std::set<SiteName>& answering, int rounds = 100) {
    std::vector<KeepCopies> to_taihu;
    for (int i = 0; i < rounds && copier.deadline(); ++i) {
      now.instant = std::max(now.instant, *copier.deadline());
      out = {};
      copier.tick(now, out);
      for (const auto& send : out.send_durable) {
        const auto& message = std::get<KeepCopies>(send.message);
        if (send.to == taihu) to_taihu.push_back(message);
        if (!answering.contains(send.to)) continue;
        Effects kept;
        if (send.to == taihu) shelf.step(now, wujiang, store_of(1), message, kept);
        copier.step(now, send.to, CopiesKept{.number = message.number});
      }
      EXPECT_TRUE(out.send.empty()) << "nothing is copied that is not on disk";
    }
    return to_taihu;
  }
  const JobCopy* copy(const JobId& id) const { return shelf.find(id); }
  void report(const JobId& id) { copier.changed(now, id); }
};

TEST_F(Copies, ANewHolderGetsEverythingInSmallBatches) {
  for (int i = 0; i < 5; ++i) submit();
  meet({taihu, suzhou});
  const auto messages = exchange({taihu, suzhou});
  ASSERT_EQ(messages.size(), 2u);
  EXPECT_EQ(messages[0].records.size(), 3u);
  EXPECT_EQ(messages[1].records.size(), 2u);
  EXPECT_EQ(shelf.copies().size(), 5u);
  EXPECT_EQ(copier.due(), 0u);
  EXPECT_FALSE(copier.deadline());
}

TEST_F(Copies, ManyChangesOfOneJobAreOneCopy) {
  meet({taihu});
  const auto id = submit();
  for (int i = 0; i < 50; ++i) report(id);
  award(id);
  report(id);
  const auto messages = exchange({taihu});
  ASSERT_EQ(messages.size(), 1u);
  ASSERT_EQ(messages[0].records.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<Awarding>(copy(id)->record.state));
}

TEST_F(Copies, OneBatchIsUnderWayAndThenThereIsAPause) {
  for (int i = 0; i < 6; ++i) submit();
  meet({taihu});
  const auto first = exchange({taihu}, 1);
  ASSERT_EQ(first.size(), 1u);
  out = {};
  copier.tick(now, out);
  EXPECT_TRUE(says_nothing(out));
  EXPECT_EQ(*copier.deadline(), now.instant + milliseconds(250));
}

TEST_F(Copies, WhatIsNotConfirmedIsSentAgainAsItIsByThen) {
  const auto id = submit();
  meet({taihu});
  const auto first = exchange({}, 1);
  award(id);
  report(id);
  EXPECT_EQ(*copier.deadline(), now.instant + seconds(5));
  const auto second = exchange({taihu}, 1);
  ASSERT_EQ(second.size(), 1u);
  EXPECT_TRUE(std::holds_alternative<Awarding>(second[0].records[0].state));
  copier.step(now, taihu, CopiesKept{.number = first[0].number});
  EXPECT_EQ(copier.due(), 0u);
}

TEST_F(Copies, AHolderThatIsSilentDelaysNoOther) {
  submit();
  meet({taihu, suzhou});
  const auto messages = exchange({taihu}, 6);
  EXPECT_EQ(messages.size(), 1u);
  EXPECT_EQ(copier.due(), 1u);
}

TEST_F(Copies, AHolderThatLostItsStoreGetsEverythingAgain) {
  for (int i = 0; i < 5; ++i) submit();
  meet({taihu, suzhou});
  exchange({taihu, suzhou});
  copier.store_lost(taihu);
  meet({taihu, suzhou});
  EXPECT_EQ(copier.due(), 5u);
}

TEST_F(Copies, AJobThatIsForgottenIsForgottenThereToo) {
  const auto id = finished();
  meet({taihu});
  exchange({taihu});
  ASSERT_NE(copy(id), nullptr);
  pass(minutes(11));
  ASSERT_EQ(origin.find(id), nullptr);
  report(id);
  exchange({taihu});
  EXPECT_EQ(copy(id), nullptr);
}

TEST_F(Copies, ACopyHasNoKeyAndNotEveryTask) {
  ArraySpec array;
  for (int i = 0; i < 5'000; ++i) array.tasks.push_back(i);
  const auto id = submit({.request = request, .array = array, .idempotency_key = "secret"});
  const auto made = copied(record(id));
  EXPECT_TRUE(made.idempotency_key->empty());
  EXPECT_EQ(made.array->tasks.size(), 1'024u);
}

TEST_F(Copies, AHolderThatReturnsGetsOnlyWhatItHasMissed) {
  for (int i = 0; i < 5; ++i) submit();
  meet({taihu});
  exchange({taihu});
  copier.link(now, taihu, false);
  meet({suzhou});
  const auto missed = submit();
  report(missed);
  EXPECT_TRUE(exchange({suzhou}).empty());
  copier.link(now, taihu, true);
  meet({taihu});
  const auto messages = exchange({taihu});
  ASSERT_EQ(messages.size(), 1u);
  ASSERT_EQ(messages[0].records.size(), 1u);
  EXPECT_EQ(messages[0].records[0].id, missed);
}

TEST_F(Copies, ASilentHolderThatWasReplacedIsAskedUntilItAnswers) {
  submit();
  meet({taihu});
  exchange({}, 1);
  const auto first_sent = now.instant;
  meet({suzhou});
  exchange({suzhou}, 4);
  EXPECT_EQ(copier.unanswered_since(taihu), first_sent);
  exchange({taihu});
  EXPECT_FALSE(copier.unanswered_since(taihu));
}

// --- What policy keeps at home --------------------------------------------------------------------------------------

TEST_F(Copies, ASealedCopyShowsOnlyIdEpochStateAndHost) {
  JobRecord whole{.id = {.store = store_of(1), .number = 4},
                  .epoch = {2},
                  .submitted = {1'000},
                  .request = JobRequest{.name = "tumour", .home = JobHome{.folder = "/ward", .mail_user = "li@x.cn"}},
                  .array = ArraySpec{.tasks = {7, 8}}};
  Outcome outcome{.state = FinalState::failed, .exit = {3}, .reason = ReasonCode::cancelled, .where = "gpu[1]"};
  outcome.missing.add({.path = "scan.dcm"});
  whole.state = Ended{.host = wujiang, .outcome = outcome};
  auto sealed = sealed_copy(whole, crypto);
  EXPECT_EQ(unsealed(*decode<JobRecord>(encode(sealed)), crypto), whole);
  sealed.idempotency_key = {};
  const Ended bare{.host = wujiang, .outcome = Outcome{.state = FinalState::failed}};
  EXPECT_EQ(sealed, (JobRecord{.id = whole.id, .epoch = whole.epoch, .state = bare}));
}

TEST_F(Copies, ASealOpensOnlyAtItsOriginAndForItsOwnJob) {
  auto sealed = sealed_copy(record(submit()), crypto);
  EXPECT_FALSE(unsealed(sealed, sim::FakeSignatures("taihu")));
  ++sealed.id.number;
  EXPECT_FALSE(unsealed(sealed, crypto));
}

TEST_F(Copies, ANewPolicySealsWhatAHolderCouldRead) {
  const auto id = submit();
  meet({taihu});
  exchange({taihu});
  EXPECT_FALSE(is_sealed(copy(id)->record));
  kept_from = {taihu};
  copier.policy_changed(now);
  exchange({taihu});
  EXPECT_TRUE(is_sealed(copy(id)->record));
}

TEST_F(Copies, AReadableCopyOfAnEarlierDaemonIsWithdrawnOnceAHolderHasTheJob) {
  const auto id = submit();
  shelf.step(now, wujiang, store_of(1), {.records = {copied(record(id))}}, out);
  kept_from = {taihu};
  copier.has_older_copies(now, taihu);
  meet({suzhou});
  exchange({taihu}, 3);
  EXPECT_NE(copy(id), nullptr);
  exchange({taihu, suzhou});
  EXPECT_EQ(copy(id), nullptr);
}

// --- The shelf ------------------------------------------------------------------------------------------------------

struct ShelfTest : Copies {
  std::uint64_t count = 0;
  Effects& keep(std::vector<JobRecord> records, const SiteName& from = wujiang, std::uint8_t store = 1) {
    return did([&] {
      shelf.step(now, from, store_of(store),
                 {.number = {.daemon = daemon_of(1), .count = ++count}, .records = std::move(records)}, out);
    });
  }
  static JobRecord job(std::uint64_t number, std::uint64_t epoch = 0, JobState state = Pending{}) {
    return {.id = job_of(number), .epoch = Epoch{epoch}, .state = std::move(state)};
  }
};

TEST_F(ShelfTest, ACopyIsOnDiskBeforeItIsConfirmed) {
  keep({job(1)});
  ASSERT_EQ(all_of_type<PutCopy>(out.persist).size(), 1u);
  EXPECT_EQ(all_of_type<PutCopy>(out.persist)[0].copy.origin, wujiang);
  expect_send<CopiesKept>(out, wujiang);
}

TEST_F(ShelfTest, ASiteSpeaksOnlyOfJobsOfItsOwnStore) {
  keep({job(1)}, suzhou, 3);
  EXPECT_TRUE(out.persist.empty());
  EXPECT_TRUE(shelf.copies().empty());
}

TEST_F(ShelfTest, ALateMessagePutsNothingBack) {
  keep({job(1, 2, Delegated{.host = taihu})});
  keep({job(1, 1, Pending{})});
  EXPECT_EQ(copy(job_of(1))->record.epoch, Epoch{2});
  keep({job(1, 2, Ended{.host = taihu})});
  keep({job(1, 2, Delegated{.host = taihu})});
  EXPECT_TRUE(std::holds_alternative<Ended>(copy(job_of(1))->record.state));
  did([&] {
    shelf.step(now, wujiang, store_of(1),
               {.number = {.daemon = daemon_of(1), .count = 1}, .records = {job(2)}, .gone = {job_of(1)}}, out);
  });
  EXPECT_NE(copy(job_of(1)), nullptr) << "an earlier number of the same daemon";
  EXPECT_EQ(copy(job_of(2)), nullptr);
  expect_send<CopiesKept>(out, wujiang);
}

TEST_F(ShelfTest, WhenAnOriginHasTooManyThoseThatEndedGoFirst) {
  keep({job(1), job(2, 1, Ended{}), job(3), job(4), job(5)});
  keep({job(6)});
  EXPECT_EQ(copy(job_of(2)), nullptr);
  EXPECT_NE(copy(job_of(6)), nullptr);
  keep({job(7)});
  EXPECT_EQ(copy(job_of(7)), nullptr) << "all that are kept go on";
  keep({job(6, 1, Ended{})});
  EXPECT_TRUE(std::holds_alternative<Ended>(copy(job_of(6))->record.state)) << "what is kept is kept up to date";
  EXPECT_EQ(shelf.count_of(wujiang), 5u);
}

TEST_F(ShelfTest, AJobIsFoundByItsNameUnderTheStoreThatSpokeLast) {
  keep({job(1)});
  auto anew = job(1, 4);
  anew.id.store = store_of(9);
  now.instant += seconds(1);
  keep({anew}, wujiang, 9);
  EXPECT_EQ(shelf.find(JobName{.site = wujiang, .number = 1})->record.epoch, Epoch{4});
  EXPECT_EQ(shelf.find(JobName{.site = wujiang, .number = 2}), nullptr);
  EXPECT_EQ(shelf.find(JobName{.site = taihu, .number = 1}), nullptr);
}

TEST_F(ShelfTest, CopiesAreThereAfterARestartAndGoWhenTheyAreOld) {
  keep({job(1), job(2, 1, Ended{})});
  std::vector<JobCopy> stored;
  for (const auto& [id, each] : shelf.copies()) stored.push_back(each);
  shelf = Shelf(shelf_options);
  EXPECT_FALSE(shelf.deadline());
  shelf.restore(stored);
  EXPECT_EQ(shelf.count_of(wujiang), 2u);
  did([&] { shelf.tick(now, out); });
  EXPECT_EQ(shelf.copies().size(), 2u);
  EXPECT_EQ(*shelf.deadline(), now.instant + std::chrono::hours(1));
  now.instant += std::chrono::hours(24 * 31);
  did([&] { shelf.tick(now, out); });
  EXPECT_EQ(all_of_type<DropCopy>(out.persist).size(), 2u);
  EXPECT_FALSE(shelf.deadline());
}

}  // namespace
}  // namespace hansa::test
