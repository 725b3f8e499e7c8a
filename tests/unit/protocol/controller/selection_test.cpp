// One selector for lists and for actions on many jobs.
#include <numeric>

#include "messages/jobs.hpp"
#include "tests/unit/protocol/controller/policy_site.hpp"

namespace hansa::test {
namespace {

// The site has four nodes, and its jobs stay there.
struct ASelection : testing::Test {
  static JobRequest job_called(const std::string& name, std::uint32_t nodes = 1) {
    auto request = PolicySite::nodes(nodes);
    request.name = name;
    request.wishes.sites = {taihu};
    return request;
  }
  void submit(const Submission& job, std::size_t count = 1) {
    ASSERT_TRUE(site.ask<Submitted>({.user = job.request->user}, SubmitJobs{std::vector(count, job)}));
    site.pass(seconds(1));
  }
  static ArraySpec tasks_up_to(std::int32_t last, std::uint32_t parallel_max) {
    ArraySpec array{.tasks = std::vector<std::int32_t>(static_cast<std::size_t>(last)), .parallel_max = parallel_max};
    std::iota(array.tasks.begin(), array.tasks.end(), 1);
    return array;
  }
  // "1 2_7"
  std::string listed(const ListJobs& call) {
    const auto list = site.ask<JobList>(chief, call);
    std::string text;
    for (const auto& job : list->jobs)
      text += (text.empty() ? "" : " ") + job.id_text.substr(job.id_text.find('-') + 1);
    return text;
  }
  std::string selected(const JobSelector& selector) { return listed({.selector = selector}); }
  ActsDone cancel(const Caller& caller, const JobSelector& selector) {
    return *site.ask<ActsDone>(caller, ActOnJobs{.act = JobAct::cancel, .selector = selector});
  }
  void rename(const JobName& job, const std::string& name) {
    ASSERT_TRUE(site.ask<Acknowledged>(mei, ActOnJob{.act = JobAct::update, .job = job, .change = JobChange{name}}));
  }

  PolicySite site;
  const Caller mei{.user = "mei"};
  const Caller chief{.user = "root", .is_operator = true};
};

TEST_F(ASelection, MeetsEveryCriterionAndAnyItemOfOne) {
  auto of_lab = job_called("b", 4);
  of_lab.user = "ana";
  of_lab.home.edit().billing_account = "Lab";
  submit({.request = job_called("a")});
  submit({.request = of_lab});
  submit({.request = job_called("c"), .held = true});
  EXPECT_EQ(selected({.names = {"c", "a"}}), "1 3");
  EXPECT_EQ(selected({.names = {"c", "a"}, .states = {"PENDING"}}), "3");
  EXPECT_EQ(selected({.other_than_users = {"mei"}}), "2");
  EXPECT_EQ(selected({.accounts = {"lab"}}), "2");
  EXPECT_EQ(selected({.nodes = {"taihu-cpu-0"}}), "1");
  EXPECT_EQ(selected({.hosts = {"taihu"}}), "1 2");
  EXPECT_EQ(selected({.sites = {"taihu"}}), "1 2 3");
  for (const auto list : {&JobSelector::users, &JobSelector::names, &JobSelector::accounts, &JobSelector::hosts}) {
    JobSelector empty_item;
    empty_item.*list = {""};
    EXPECT_EQ(selected(empty_item), "");
  }
}

TEST_F(ASelection, ByNameFollowsNewJobsAndRenamedTasks) {
  submit({.request = job_called("old"), .array = tasks_up_to(2, 0)});
  EXPECT_EQ(selected({.names = {"old"}}), "1_1 1_2");
  rename({taihu, 1, 2}, "new");
  submit({.request = job_called("new")});
  EXPECT_EQ(selected({.names = {"old"}}), "1_1");
  EXPECT_EQ(selected({.names = {"new"}}), "1_2 2");
  for (int i = 0; i < 20; ++i) rename({taihu, 2}, "name " + std::to_string(i));
  EXPECT_EQ(selected({.names = {"name 19", "new"}}), "1_2 2") << "the index is built anew after so many names";
}

TEST_F(ASelection, NamesATaskThatWaitsInItsArrayAndEachJobOnce) {
  submit({.request = job_called("a"), .array = tasks_up_to(5, 1)});
  EXPECT_EQ(selected({.jobs = {{taihu, 1, 4}, {taihu, 1, 1}, {taihu, 1, 9}, {wujiang, 1}}}), "1_1 1_4");
  EXPECT_EQ(selected({.jobs = {{taihu, 1, 1}, {taihu, 1}}}), "1 1_1");
  EXPECT_EQ(selected({.jobs = {{.number = 10'000'001}}}), "1_1") << "the task's number in Slurm's commands";
}

TEST_F(ASelection, ThatIsNotCountedStopsAtTheEndOfItsPage) {
  submit({.request = job_called("a"), .held = true}, 50);
  const ListJobs page{.limit = 3, .after = 10, .counts = false};
  EXPECT_EQ(listed(page), "11 12 13");
  EXPECT_EQ(site.ask<JobList>(mei, page)->total, 3U) << "no further job was looked at";
  EXPECT_EQ(site.ask<JobList>(mei, ListJobs{.limit = 3, .after = 10})->total, 40U);
}

// The second job keeps the small ones behind it waiting. Each of them would fit as soon as that job is gone.
TEST_F(ASelection, IsCancelledWithoutAnyOfItsWaitingJobsStarting) {
  submit({.request = job_called("a", 3)});
  submit({.request = job_called("a", 4)});
  auto longer = job_called("a");
  longer.resources.time_limit = std::chrono::hours(5);
  submit({.request = longer}, 20);
  submit({.request = longer, .array = tasks_up_to(1'000, 0)});
  ASSERT_EQ(site.started.size(), 1U);
  cancel(mei, {.users = {"mei"}});
  site.end(site.started.at(0).run);
  site.pass(seconds(10));
  EXPECT_EQ(site.started.size(), 1U);
  EXPECT_EQ(selected({}), "");
}

TEST_F(ASelection, DoesNotStartWhenARunEndsBeforeTheCancellationIsOnDisk) {
  submit({.request = job_called("a", 4)}, 3);
  Effects out;
  site.brain->call(site.now, Ticket{999}, mei, ActOnJobs{.selector = {.states = {"PENDING"}}}, out);
  site.end(site.started.at(0).run);
  EXPECT_EQ(site.started.size(), 1U);
}

TEST_F(ASelection, IsRevokedWaitingJobsFirstAndTheLastOfThemFirst) {
  submit({.request = job_called("a", 4)}, 3);
  Effects out;
  site.brain->call(site.now, Ticket{999}, mei, ActOnJobs{.selector = {.users = {"mei"}}}, out);
  std::vector<std::uint64_t> numbers;
  for (const auto& send : out.send_durable) {
    if (const auto* revoke = std::get_if<Revoke>(&send.message)) numbers.push_back(revoke->run.job.number);
  }
  EXPECT_EQ(numbers, (std::vector<std::uint64_t>{3, 2, 1}));
}

TEST_F(ASelection, IsCancelledWithTheCallersRightsToEachJob) {
  auto of_ana = job_called("a");
  of_ana.user = "ana";
  submit({.request = job_called("a"), .held = true});
  submit({.request = of_ana, .held = true});
  EXPECT_TRUE(cancel({.user = "bo", .sees_others = false}, {.names = {"a"}}).lines.empty());
  const auto done = cancel(mei, {.names = {"a"}});
  ASSERT_EQ(done.lines.size(), 2U);
  EXPECT_TRUE(done.lines[0].result);
  EXPECT_EQ(done.lines[1].result.error().kind, ErrorKind::refused);
  EXPECT_TRUE(cancel(chief, {}).lines.empty()) << "a selector without criteria selects nothing";
  EXPECT_EQ(selected({}), "2");
}

TEST_F(ASelection, SparesTheTasksOfAnArrayThatItDoesNotMatch) {
  submit({.request = job_called("a"), .array = tasks_up_to(100, 6)});
  rename({taihu, 1, 6}, "spared");
  const auto done = cancel(mei, {.jobs = {{taihu, 1}, {taihu, 77}}, .names = {"a"}, .states = {"PENDING"}});
  EXPECT_EQ(reason_of(done.lines.at(0).result.error()).code, ReasonCode::job_not_found);
  site.pass(seconds(1));
  EXPECT_EQ(selected({}), "1_1 1_2 1_3 1_4 1_6");
}

TEST_F(ASelection, OfTasksThatWaitInAnArrayStoresThatArrayOnce) {
  submit({.request = job_called("a"), .array = tasks_up_to(100, 1)});
  Effects out;
  const JobSelector tasks{.jobs = {{taihu, 1, 50}, {taihu, 1, 51}, {taihu, 1, 52}}};
  site.brain->call(site.now, Ticket{999}, mei, ActOnJobs{.selector = tasks}, out);
  std::vector<std::size_t> stored_sizes;
  for (const auto& record : out.persist) {
    const auto* put = std::get_if<PutJob>(&record);
    if (put != nullptr && put->record.id.task == JobId::no_task)
      stored_sizes.push_back(put->record.array->tasks.size());
  }
  EXPECT_EQ(stored_sizes, std::vector<std::size_t>{96});
}

TEST_F(ASelection, OfGuestsIsCancelledByAnOperatorAlone) {
  site.take_in(PolicySite::nodes(4));
  site.take_in(PolicySite::nodes(4));
  site.pass(seconds(1));
  const JobSelector guests{.source = JobSource::guests, .origins = {"wujiang"}};
  EXPECT_FALSE(cancel(mei, guests).lines.at(0).result);
  EXPECT_EQ(cancel(chief, guests).lines.size(), 2U);
  site.end(site.started.at(0).run);
  site.pass(seconds(1));
  EXPECT_EQ(site.started.size(), 1U);
  EXPECT_EQ(selected(guests), "");
}

}  // namespace
}  // namespace hansa::test
