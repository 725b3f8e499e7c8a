// What users are told of jobs that there are not, that are elsewhere, and that nobody could run.
#include <gmock/gmock.h>

#include "tests/unit/protocol/controller/callers.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

// What stands in the way of this call; empty when nothing does.
template <class Answer>
std::string trouble(PolicySite& site, const ApiCall& call) {
  const auto answer = site.ask<Answer>(ana, call);
  return answer ? "" : answer.error().text;
}

std::string trouble_with_task(PolicySite& site, std::uint64_t number, std::int32_t task) {
  return trouble<JobView>(site, GetJob{.job = {.site = taihu, .number = number, .task = task}});
}

TEST(ATaskOfAnArray, ThatNeverWasIsNotSaidToWait) {
  PolicySite site;
  const Submission array{.request = PolicySite::nodes(1), .array = {.tasks = {1, 2, 3, 7}, .parallel_max = 2}};
  ASSERT_TRUE(site.ask<Submitted>(ana, SubmitJobs{{array, {.request = PolicySite::nodes(1)}}}));
  EXPECT_EQ(trouble_with_task(site, 1, 2), "");
  EXPECT_THAT(trouble_with_task(site, 1, 7), StartsWith("task taihu-1_7 is still pending in its array"));
  EXPECT_EQ(trouble_with_task(site, 1, 99), "there is no task taihu-1_99: job taihu-1 has the tasks 1-3,7");
  EXPECT_EQ(trouble_with_task(site, 2, 1), "there is no task taihu-2_1: job taihu-2 has no tasks");
  EXPECT_THAT(trouble_with_task(site, 3, 1), StartsWith("there is no job taihu-3_1"));
}

TEST(ATaskOfAnArray, ThatStillWaitsInItCanBeDependedOnAndIsExplainedByIt) {
  PolicySite site;
  const auto array = site.ask<Submitted>(
      ana, SubmitJobs{{{.request = PolicySite::nodes(1), .array = {.tasks = {1, 7}}, .held = true}}});
  ASSERT_TRUE(array);
  const auto trouble_after = [&](std::int32_t task) {
    auto request = PolicySite::nodes(1);
    request.dependencies = {{.job = {.store = array->jobs[0].store, .number = 1, .task = task}}};
    return trouble<Submitted>(site, SubmitJobs{{{.request = request}}});
  };
  EXPECT_EQ(trouble_after(7), "");
  EXPECT_THAT(trouble_after(5), StartsWith("there is no job taihu-1_5"));
  const auto why = site.ask<Why>(ana, WhyJob{.job = {.site = taihu, .number = 1, .task = 7}});
  ASSERT_TRUE(why);
  EXPECT_EQ(why->job.reason.code, ReasonCode::held);
}

TEST(AnUpdate, IsRefusedIfTheJobWouldWaitForItself) {
  PolicySite site;
  Submission held{.request = PolicySite::nodes(1), .array = {.tasks = {1, 2}}, .held = true};
  const auto store = site.ask<Submitted>(ana, SubmitJobs{{held}})->jobs[0].store;
  held.array = {};
  ASSERT_TRUE(site.ask<Submitted>(ana, SubmitJobs{{held}}));
  held.request.edit().dependencies = {{.job = {.store = store, .number = 1, .task = 2}}};
  ASSERT_TRUE(site.ask<Submitted>(ana, SubmitJobs{{held}}));
  const auto trouble_if = [&](std::uint64_t job, std::uint64_t waits_for, std::int32_t task = JobId::no_task) {
    const JobChange change{.dependencies = std::vector<Dependency>{{.job = {store, waits_for, task}}}};
    const auto answer =
        site.ask<Acknowledged>({.user = "mei"}, ActOnJob{.act = JobAct::update, .job = {taihu, job}, .change = change});
    return answer ? "" : answer.error().text;
  };
  EXPECT_THAT(trouble_if(2, 2), HasSubstr("job taihu-2 would wait for itself"));
  EXPECT_THAT(trouble_if(1, 1, 2), HasSubstr("would wait for itself"));
  EXPECT_EQ(trouble_if(2, 3), "");
  EXPECT_THAT(trouble_if(1, 2), HasSubstr("would wait for itself")) << "through job 3 and its own task";
}

TEST(AJobAtADrainedSite, IsToldOfTheDrainUntilTheSiteResumes) {
  PolicySite site;
  const Caller root{.user = "root", .is_operator = true};
  const auto next = [&] { return to_text(site.ask<JobView>(ana, GetJob{.job = {.site = taihu, .number = 1}})->next); };
  ASSERT_TRUE(site.ask<Acknowledged>(root, ActOnSite{.act = SiteAct::drain}));
  ASSERT_TRUE(site.ask<Submitted>(ana, SubmitJobs{{{.request = PolicySite::nodes(1)}}}));
  EXPECT_THAT(next(), HasSubstr("taihu is drained"));
  ASSERT_TRUE(site.ask<Acknowledged>(root, ActOnSite{.act = SiteAct::resume}));
  EXPECT_THAT(next(), testing::Not(HasSubstr("drained")));
}

TEST(AJobOfAnotherSite, IsAskedForAndActedOnThereAndNotHere) {
  PolicySite site;
  const JobName job{.site = wujiang, .number = 5};
  EXPECT_EQ(trouble<JobView>(site, GetJob{.job = job}), "job wujiang-5 was submitted at wujiang; ask there");
  EXPECT_EQ(trouble<Why>(site, WhyJob{.job = job}), "job wujiang-5 was submitted at wujiang; ask there");
  EXPECT_EQ(trouble<Acknowledged>(site, ActOnJob{.act = JobAct::cancel, .job = job}),
            "job wujiang-5 was submitted at wujiang; cancel it there");
  EXPECT_EQ(trouble<Acknowledged>(site, ActOnJob{.act = JobAct::rerun, .job = job}),
            "job wujiang-5 was submitted at wujiang; rerun it there");
}

TEST(AJobOfAnotherSite, IsNowhereWhenNoSiteIsCalledSo) {
  PolicySite site;
  const JobName job{.site = {"zzz"}, .number = 1};
  const std::string nowhere = "there is no job zzz-1: no site called zzz is known here";
  EXPECT_EQ(trouble<JobView>(site, GetJob{.job = job}), nowhere);
  EXPECT_EQ(trouble<Acknowledged>(site, ActOnJob{.act = JobAct::cancel, .job = job}), nowhere);
}

// --- What nobody could run ------------------------------------------------------------------------------------------

std::string trouble_with_job(PolicySite& site, std::uint32_t nodes, std::vector<SiteName> sites) {
  auto request = PolicySite::nodes(nodes);
  request.wishes.sites = std::move(sites);
  return trouble<Submitted>(site, SubmitJobs{{{.request = request}}});
}

TEST(AJobThatNobodyCouldRun, IsRefusedWithWhatSpeaksAgainstTheSitesThatItNames) {
  PolicySite site;
  site.pass(std::chrono::minutes(5));
  EXPECT_THAT(trouble_with_job(site, 65, {wujiang}), HasSubstr("): at wujiang, no pool can run it; hansa capacity"));
  EXPECT_THAT(trouble_with_job(site, 1, {{"nowhere"}}),
              HasSubstr("): no site called nowhere is known here; hansa capacity"));
  EXPECT_THAT(trouble_with_job(site, 5, {taihu, {"nowhere"}}),
              HasSubstr("): here, no pool can run it; no site called nowhere is known here; hansa capacity"));
  EXPECT_THAT(trouble_with_job(site, 65, {}),
              HasSubstr("): here, no pool can run it; no other site can either (1 known); hansa capacity"));
}

TEST(AJobThatNobodyCouldRun, WaitsWhileAPeerThatWasJustAddedMayStillHaveRoomForIt) {
  PolicySite site;
  site.pass(std::chrono::minutes(5));
  EXPECT_NE(trouble_with_job(site, 65, {}), "");
  site.know({"huqiu"});
  EXPECT_EQ(site.ask<SiteList>(ana, ListSites{})->not_heard, (std::vector<SiteName>{{"huqiu"}}));
  EXPECT_TRUE(site.ask<SiteList>(ana, ListSites{})->expects_news);
  EXPECT_EQ(trouble_with_job(site, 65, {}), "");
  site.pass(std::chrono::minutes(1));
  EXPECT_FALSE(site.ask<SiteList>(ana, ListSites{})->expects_news) << "a peer that is down holds nobody up";
  EXPECT_THAT(trouble_with_job(site, 65, {}), HasSubstr("(1 known, 1 not heard from yet); hansa capacity"));
}

TEST(AJobThatOnlyAFormerPeerCouldRun, IsRefusedUntilThatSiteIsAPeerAgain) {
  PolicySite site;
  EXPECT_EQ(trouble_with_job(site, 64, {}), "");
  site.remove_peers();
  EXPECT_THAT(trouble_with_job(site, 64, {}), HasSubstr("(0 known)"));
  site.add_wujiang_again();
  site.pass(std::chrono::minutes(1));
  EXPECT_EQ(trouble_with_job(site, 64, {}), "");
}

TEST(TheStatusOfASite, WarnsOfAPeerThatItHasNeverHeardAfterAMinute) {
  PolicySite site;
  const auto problems = [&] {
    const auto status = site.ask<SiteStatus>(ana, GetStatus{});
    std::string text;
    for (const auto& problem : status->problems) text += to_text(problem.what);
    return text;
  };
  site.know({"huqiu"});
  EXPECT_THAT(problems(), testing::Not(HasSubstr("huqiu")));
  site.pass(std::chrono::minutes(1));
  EXPECT_THAT(problems(), HasSubstr("huqiu does not answer"));
}

TEST(TheListOfSites, NamesThisSiteBeforeDiskAndBackendHaveAnswered) {
  PolicySite site;
  const sim::FakeSignatures signatures("taihu");
  StoredState stored{.store = store_of(2), .fresh = true};
  CountingIds ids;
  Controller brain({.site = taihu},
                   {.planner = std::make_unique<EasyPlanner>(site.pools),
                    .score = *find_score(default_score),
                    .signatures = &signatures,
                    .ids = &ids},
                   stored);
  Effects out;
  brain.start(site.now, stored, out);
  brain.call(site.now, Ticket{1}, ana, ListSites{}, out);
  EXPECT_EQ(std::get<SiteList>(*out.replies.at(0).reply).sites.at(0).record.value.site, taihu);
}

TEST(AQuestionWhoWouldTakeAJob, IsRefusedAsItsSubmissionWouldBe) {
  PolicySite site;
  const auto request = PolicySite::nodes(1);
  site.brain->set_disk(true, 0);
  const auto submitted = site.ask<Submitted>(ana, SubmitJobs{{{.request = request}}});
  const auto asked = site.ask<Quote>(ana, QuoteJob{request});
  ASSERT_TRUE(!submitted && !asked);
  EXPECT_THAT(asked.error().text, StartsWith("the disk of taihu is full"));
  EXPECT_EQ(asked.error().text, submitted.error().text);
  EXPECT_EQ(asked.error().kind, ErrorKind::overloaded);
}

}  // namespace
}  // namespace hansa::test
