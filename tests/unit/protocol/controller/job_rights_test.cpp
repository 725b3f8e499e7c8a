// Whose jobs a caller reaches, and what a job keeps of its rights when another makes it run.
#include <gmock/gmock.h>

#include "messages/jobs.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

class JobRights : public testing::Test {
 protected:
  static JobName called(std::uint64_t number, std::int32_t task = JobId::no_task) { return {taihu, number, task}; }
  static Submission plain_job() {
    Submission job{.request = PolicySite::nodes(1)};
    job.request.edit().wishes.sites = {taihu};
    return job;
  }
  static Submission job_under_account() {
    auto job = plain_job();
    job.request.edit().home = JobHome{.account = "mei", .runs_as_account = true};
    return job;
  }
  static ActOnJob action(JobAct act, const JobName& job) {
    return {.act = act, .job = job, .payload = std::string("script")};
  }

  JobId submit(const Caller& caller, const Submission& job = plain_job()) {
    return site_.ask<Submitted>(caller, SubmitJobs{{job}}).value().jobs.front();
  }
  JobView view(const JobId& job) {
    return site_.ask<JobView>({.is_operator = true}, GetJob{called(job.number, job.task)}).value();
  }
  Caller run_elsewhere(const JobId& job) {
    const auto home = view(job).request->home;
    return {.user = "mei", .account = home->account, .confined_to = home, .job = job, .family_only = true};
  }
  std::vector<std::string> listed(const Caller& caller) {
    const auto list = site_.ask<JobList>(caller, ListJobs{.selector = {.phase = JobPhase::any}});
    std::vector<std::string> ids;
    for (const auto& job : list->jobs) ids.push_back(job.id_text);
    return ids;
  }
  ReasonId refusal_of(const Caller& caller, const ApiCall& call) {
    const auto answer = site_.ask<Acknowledged>(caller, call);
    return answer ? ReasonCode::none : reason_of(answer.error()).code;
  }

  const Caller login_{.user = "mei", .account = "mei", .sees_others = false};
  const Caller namesake_{.user = "mei", .token = "1", .kind = UserKind::namesake, .sees_others = false};
  const PolicyRules one_job_{.users = {{.users = {"mei"}, .limits = {.jobs = 1}}}};
  PolicySite site_;
};

TEST_F(JobRights, ARerunIsHeldToItsUsersLimitsUnlessTheOperatorExemptsReruns) {
  for (const bool exempt : {false, true}) {
    PolicySite site(one_job_, {}, {.site = taihu, .reruns_pass_limits = exempt});
    ASSERT_TRUE(site.ask<Submitted>(login_, SubmitJobs{{plain_job()}}));
    site.end(site.started.at(0).run);
    EXPECT_TRUE(site.ask<Submitted>(login_, action(JobAct::rerun, called(1))));
    EXPECT_EQ(site.ask<Submitted>(login_, action(JobAct::rerun, called(1))).ok(), exempt);
  }
}

TEST_F(JobRights, AJobElsewhereReachesItsArrayAndItsChildrenAlone) {
  submit(login_);
  auto array = plain_job();
  array.array.tasks = {1, 2};
  auto task = submit(login_, array);
  task.task = 1;
  const auto child = submit(run_elsewhere(task));
  EXPECT_THAT(listed(run_elsewhere(task)), testing::ElementsAre("taihu-2_1", "taihu-2_2", "taihu-3"));
  EXPECT_THAT(listed(run_elsewhere(child)), testing::ElementsAre("taihu-3"));
  EXPECT_TRUE(view(child).request->home->family_only);
  EXPECT_EQ(refusal_of(run_elsewhere(task), action(JobAct::cancel, called(1))), ReasonCode::job_not_found);
  EXPECT_EQ(refusal_of(run_elsewhere(task), action(JobAct::cancel, called(2, 2))), ReasonCode::none);
}

TEST_F(JobRights, NothingThatAJobElsewhereMakesRunKeepsTheAccount) {
  for (const auto act : {JobAct::release, JobAct::update, JobAct::requeue}) {
    const auto job = submit(login_, job_under_account());
    ASSERT_EQ(refusal_of(run_elsewhere(job), action(act, called(job.number))), ReasonCode::none);
    EXPECT_FALSE(view(job).request->home->runs_as_account) << to_word(act);
    EXPECT_TRUE(view(job).request->home->family_only) << to_word(act);
  }
  const auto child = submit(run_elsewhere(submit(login_)), job_under_account());
  EXPECT_FALSE(view(child).request->home->runs_as_account);
}

TEST_F(JobRights, AJobElsewhereThatRenamesItselfHasItsStreamsConfined) {
  const auto job = submit(login_, job_under_account());
  for (const auto& change : {JobChange{.comment = "half done"}, JobChange{.name = "other"}}) {
    const ActOnJob update{.act = JobAct::update, .job = called(1), .change = change};
    ASSERT_EQ(refusal_of(run_elsewhere(job), update), ReasonCode::none);
    EXPECT_EQ(view(job).request->home->confined, change.name.has_value());
  }
}

TEST_F(JobRights, ATokenWithoutAJobsAccountDoesNotMakeItRun) {
  Caller token{.user = "mei", .token = "1", .account = "mei", .kind = UserKind::token};
  submit(token, job_under_account());
  EXPECT_EQ(refusal_of(token, action(JobAct::release, called(1))), ReasonCode::none);
  token.account.clear();
  for (const auto act : {JobAct::release, JobAct::update, JobAct::requeue, JobAct::rerun})
    EXPECT_NE(refusal_of(token, action(act, called(1))), ReasonCode::none) << to_word(act);
}

TEST_F(JobRights, ANamesakeSharesNeitherJobsNorLimitsNorSingletons) {
  site_.reload(one_job_);
  auto singleton = plain_job();
  singleton.request.edit().dependencies = {{.kind = DependencyKind::singleton}};
  submit(login_, singleton);
  EXPECT_EQ(view(submit(namesake_, singleton)).state, "RUNNING");
  EXPECT_THAT(listed(login_), testing::ElementsAre("taihu-1"));
  EXPECT_THAT(listed(namesake_), testing::ElementsAre("taihu-2"));
}

TEST_F(JobRights, ATokenKeepsItsJobsOfAnEarlierRelease) {
  submit(login_);
  submit(login_, job_under_account());  // of an account that is gone
  EXPECT_THAT(listed({.user = "mei", .kind = UserKind::token, .sees_others = false}), testing::ElementsAre("taihu-1"));
}

TEST_F(JobRights, AnUpdateNamesOnlyJobsInSightAsDependencies) {
  const JobChange change{.dependencies = std::vector<Dependency>{{.job = submit(namesake_)}}};
  auto held = plain_job();
  held.held = true;
  const ActOnJob update{.act = JobAct::update, .job = called(submit(login_, held).number), .change = change};
  EXPECT_EQ(refusal_of(login_, update), ReasonCode::dependency_not_found);
  EXPECT_EQ(refusal_of({.user = "mei", .sees_others = true}, update), ReasonCode::none);
}

TEST_F(JobRights, AGuestIsHiddenFromATokenThatIsCalledLikeItsUser) {
  site_.take_in(PolicySite::nodes(1));
  const Caller token{.user = "mei@wujiang", .kind = UserKind::token, .sees_others = false};
  EXPECT_THAT(listed({.user = "ana"}), testing::ElementsAre("wujiang-1"));
  EXPECT_THAT(listed(token), testing::IsEmpty());
  EXPECT_EQ(refusal_of(token, GetJob{{wujiang, 1}}), refusal_of(token, GetJob{{wujiang, 2}}));
}

}  // namespace
}  // namespace hansa::test
