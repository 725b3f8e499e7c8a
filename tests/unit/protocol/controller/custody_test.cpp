// Jobs of a lost site "suzhou": who may adopt them, what is handed over, and how one is run again.
#include <gmock/gmock.h>

#include "protocol/controller/api/copy_views.hpp"
#include "protocol/controller/custody/adopted_reruns.hpp"
#include "protocol/controller/custody/custody_service.hpp"
#include "protocol/wire/codec.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;

struct CustodyTest : testing::Test, Bench {
  Shelf shelf{{}};
  Custodian custodian{{}};
  CustodyService custody{taihu, store_of(2), membership, host, shelf, custodian};
  JobLookup lookup{taihu, 2, origin, membership, trust.peers};
  JobSubmission submission{options, condition, placement.eligibility, quotas, origin, books};
  AdoptedReruns reruns{taihu, membership, shelf, lookup, submission};

  ApiReply adopt(const SiteName& site) { return custody.adopt(now, root, {.act = SiteAct::adopt, .site = site}, out); }
  // A copy of a job of suzhou that wujiang has.
  JobRecord learn_copy() {
    JobRecord record{.id = {.store = store_of(8), .number = 4}, .epoch = {1}, .request = nodes(1)};
    record.request.edit().home.edit().cost_caps = {{.job = 3, .amount = amount_of(50)}};
    record.state = Delegated{.host = wujiang};
    shelf.learn(now, suzhou, record, out);
    return record;
  }
  std::string answer_of(const PayloadTold& told) {
    did([&] { reruns.step(now, wujiang, told, out); });
    if (out.replies.empty()) return "no answer";
    const auto& reply = out.replies.front().reply;
    return reply ? "a new job" : reply.error().text;
  }
};

TEST_F(CustodyTest, OnlyALostSiteIsAdopted) {
  EXPECT_FALSE(adopt(taihu));
  EXPECT_FALSE(adopt(wujiang)) << "it is alive";
  EXPECT_FALSE(adopt({"nowhere"}));
  EXPECT_TRUE(adopt(suzhou));
}

TEST_F(CustodyTest, CopiesAreHandedOverOnceTheOperatorAgrees) {
  const auto record = learn_copy();
  const AskCustody ask{.origin = suzhou, .with_copies = true};
  did([&] { custody.step(now, wujiang, ask, out); });
  EXPECT_FALSE(expect_send<CustodyReport>(out, wujiang).agreed);
  EXPECT_EQ(out.events.size(), 1u) << "the operator hears of it";
  did([&] { custody.step(now, wujiang, ask, out); });
  EXPECT_TRUE(out.events.empty()) << "once";
  ASSERT_TRUE(custody.entrust(now, root, {.site = suzhou, .custodian = wujiang}, out));
  did([&] { custody.step(now, wujiang, ask, out); });
  const auto report = expect_send<CustodyReport>(out, wujiang);
  EXPECT_TRUE(report.agreed);
  ASSERT_EQ(report.copies.size(), 1u);
  EXPECT_EQ(report.copies.front().id, record.id);
}

TEST_F(CustodyTest, AnAdoptedJobRunsAgainAsANewJobWhenItsHostAgrees) {
  const auto record = learn_copy();
  const ActOnJob again{.act = JobAct::rerun, .job = {.site = suzhou, .number = 4}};
  const auto ask = [&](const Caller& caller) {
    did([&] { reruns.ask(now, Ticket{1}, caller, again, out); });
    return out.replies.empty();
  };
  EXPECT_FALSE(ask({.user = "mei"})) << "that is for operators";
  const RunKey run{.job = record.id, .epoch = record.epoch};
  ASSERT_TRUE(ask(root));
  EXPECT_EQ(expect_send<AskPayload>(out, wujiang).run, run);
  EXPECT_THAT(answer_of({.run = run, .agreed = false}), HasSubstr("hansa site entrust suzhou taihu"));
  ASSERT_TRUE(ask(root));
  EXPECT_EQ(answer_of({.run = run, .agreed = true, .payload = std::string("script")}), "a new job");
  const std::vector<CostCap> own_cap{{.amount = amount_of(50)}};
  for (const auto& [id, job] : origin.jobs()) EXPECT_EQ(job.record.request->home->cost_caps, own_cap);
  ASSERT_TRUE(ask(root));
  const JobPayload with_files{.inputs = {{{.path = "f", .size_bytes = 1, .chunks = {ContentHash{}}}}}};
  EXPECT_THAT(answer_of({.run = run, .agreed = true, .payload = encode(with_files)}), HasSubstr("input files"));
  EXPECT_EQ(origin.jobs().size(), 1u);
  ASSERT_TRUE(ask(root));
  now.instant = *reruns.deadline();
  did([&] { reruns.tick(now, out); });
  EXPECT_THAT(out.replies.front().reply.error().text, HasSubstr("does not answer"));
}

TEST_F(CustodyTest, ACopyIsShownAsOneWithItsAge) {
  learn_copy();
  now.instant += minutes(2);
  const JobOutlook outlook{taihu, condition, origin, membership, promises};
  const JobViews views{taihu, origin, host, membership, outlook, planner};
  const CopyViews copies{taihu, host, membership, custodian, views};
  const auto view = copies.view(now, *shelf.find(JobName{.site = suzhou, .number = 4}));
  EXPECT_EQ(to_text(view.reason), "AwaitingOrigin(suzhou)");
  EXPECT_EQ(view.copy_at, taihu);
  EXPECT_EQ(view.age, minutes(2));
  EXPECT_THAT(to_text(view.next), HasSubstr("continues at wujiang"));
}

}  // namespace
}  // namespace hansa::test
