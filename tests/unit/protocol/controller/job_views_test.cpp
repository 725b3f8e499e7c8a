// What users are told of their jobs, and what they may do to them.
#include <gmock/gmock.h>

#include "hansa/types/missing_results.hpp"
#include "messages/outlook.hpp"
#include "protocol/controller/api/job_actions.hpp"
#include "protocol/controller/api/job_queries.hpp"
#include "tests/unit/protocol/controller/bench.hpp"
#include "tests/unit/protocol/controller/callers.hpp"

namespace hansa::test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

struct JobViewsTest : testing::Test, Bench {
  Shelf shelf{{}};
  Custodian custodian{{}};
  JobLookup lookup{taihu, 2, origin, membership, trust.peers};
  JobQueries queries{taihu, condition, membership, promises, origin, host, shelf, custodian, lookup, planner};
  JobSubmission submission{options, condition, placement.eligibility, quotas, origin, books};
  JobActions actions{taihu, lookup, queries.views(), submission, origin};

  static JobName name_of(const JobId& job) { return {.site = taihu, .number = job.number, .task = job.task}; }
  ApiReply get(const JobId& job, Duration wait = Duration{0}) {
    did([&] { queries.get(now, Ticket{1}, mei, {.job = name_of(job), .wait = wait}, out); });
    return out.replies.empty() ? ApiReply(internal_error("no answer yet")) : out.replies.front().reply;
  }
  JobView view(const JobId& job) {
    const auto answer = get(job);
    return answer ? std::get<JobView>(answer.value()) : JobView{};
  }
};

TEST_F(JobViewsTest, AJobAtHomeIsShownAsItsRunStands) {
  const auto job = submit(nodes(1));
  EXPECT_EQ(view(job).state, "PENDING");
  const auto run = queue_at_home(job);
  host.start(now, run, HostKit::two_nodes(), out);
  host.step(now, RunStarted{.run = run, .at = {5}}, out);
  EXPECT_EQ(view(job).state, "RUNNING");
  EXPECT_EQ(view(job).where, "cpu[3,4]");
}

TEST_F(JobViewsTest, OfASilentHostItIsSaidWhoIsAwaitedAndWhatAHumanCanDo) {
  const auto job = submit(nodes(1));
  delegate_to(suzhou, job);
  EXPECT_EQ(view(job).state, "UNKNOWN");
  EXPECT_EQ(to_text(view(job).reason), "AwaitingHost(suzhou)");
  EXPECT_THAT(to_text(view(job).next), HasSubstr("hansa site forget suzhou"));
}

TEST_F(JobViewsTest, ARunThatWasGivenUpIsToldBesideWhatComesNext) {
  const auto job = submit(nodes(1));
  delegate_to(suzhou, job);
  did([&] { EXPECT_TRUE(origin.rerun(now, job, out)); });
  const auto next = view(job).next;
  EXPECT_EQ(next.code, ReasonCode::next_soonest);
  EXPECT_NE(next.find(Reason::also), nullptr);
  EXPECT_THAT(to_text(next), HasSubstr("soonest; run 1 at suzhou was given up but may still be alive"));
}

TEST_F(JobViewsTest, WhoWaitsForAnEndIsAnsweredThenOrInTime) {
  const auto job = submit(nodes(1));
  EXPECT_FALSE(get(job, seconds(3)));
  did([&] { queries.waits().job_ended(now, job, out); });
  EXPECT_TRUE(out.replies.empty()) << "it has not ended";
  now.instant = *queries.waits().deadline();
  did([&] { queries.waits().tick(now, out); });
  EXPECT_EQ(out.replies.size(), 1u);

  EXPECT_FALSE(get(job, minutes(1)));
  ASSERT_TRUE(origin.cancel(now, job, out));
  did([&] { queries.waits().job_ended(now, job, out); });
  ASSERT_EQ(out.replies.size(), 1u);
  EXPECT_EQ(std::get<JobView>(out.replies.front().reply.value()).state, "CANCELLED");
  EXPECT_FALSE(queries.waits().deadline());
}

TEST_F(JobViewsTest, AnArrayHasEndedWhenAllItsTasksHave) {
  Submission array{.request = nodes(1), .array = {.tasks = {1, 2}}};
  const auto job = *origin.submit(now, array, out);
  origin.take_changed();
  EXPECT_EQ(view(job).state, "PENDING");
  EXPECT_EQ(queries.count_by_state().at("PENDING"), 2u) << "each task is a job, and the array none";
  ASSERT_TRUE(origin.cancel(now, {.store = job.store, .number = job.number, .task = 1}, out));
  EXPECT_EQ(to_text(view(job).reason), "1 CANCELLED, 1 PENDING");
  ASSERT_TRUE(origin.cancel(now, job, out));
  EXPECT_EQ(view(job).state, "CANCELLED");
}

TEST_F(JobViewsTest, AnArraySumsUpWhatItsTasksLack) {
  Submission array{.request = nodes(1), .array = {.tasks = {1, 2}}};
  const auto job = *origin.submit(now, array, out);
  origin.tick(now, out);
  for (const int task : {1, 2}) {
    const JobId id{.store = job.store, .number = job.number, .task = task};
    delegate_to(suzhou, id);
    Outcome outcome;
    add_missing(outcome, {.count = 1, .named = {{"model.bin", ReasonCode::file_not_made}}});
    origin.step(now, suzhou, Finished{.run = {.job = id, .epoch = {1}}, .outcome = outcome}, out);
    EXPECT_EQ(to_text(view(id).reason), "ResultsMissing(1)");
  }
  EXPECT_EQ(view(job).state, "COMPLETED");
  EXPECT_EQ(to_text(view(job).reason), "2 COMPLETED; ResultsMissing(2)");
  ASSERT_EQ(view(job).outcome->missing.count, 2u);
  EXPECT_EQ(view(job).outcome->missing.named[1].path, "2/model.bin") << "as hansa fetch lays it out";
}

TEST_F(JobViewsTest, ANameThatMeansNoJobHereSaysWhereToAsk) {
  EXPECT_THAT(lookup.find(mei, {.site = taihu, .number = 9}).error().text, StartsWith("there is no job taihu-9"));
  EXPECT_EQ(lookup.find(mei, {.site = wujiang, .number = 9}).error().text,
            "job wujiang-9 was submitted at wujiang; ask there");
}

TEST_F(JobViewsTest, AnothersJobIsLeftAlone) {
  const auto job = submit(nodes(1));
  const ActOnJob cancel{.act = JobAct::cancel, .job = name_of(job)};
  EXPECT_FALSE(actions.act(now, ana, cancel, out));
  EXPECT_TRUE(actions.act(now, mei, cancel, out));
  EXPECT_TRUE(origin.has_ended(job));
}

TEST_F(JobViewsTest, AJobThatHasEndedIsRunAgainAsANewOne) {
  const auto job = submit(nodes(1));
  ASSERT_TRUE(origin.cancel(now, job, out));
  ActOnJob rerun{.act = JobAct::rerun, .job = name_of(job)};
  EXPECT_FALSE(actions.act(now, mei, rerun, out)) << "its script is gone";
  rerun.payload = std::string("script");
  const auto again = actions.act(now, mei, rerun, out);
  ASSERT_TRUE(again);
  EXPECT_GT(std::get<Submitted>(again.value()).jobs.front().number, job.number);
}

TEST_F(JobViewsTest, ASubmissionIsTakenWholeOrNotAtAll) {
  now.instant += seconds(15);  // the peers have had their time to say what they have
  EXPECT_FALSE(submission.submit(now, mei, {{{.request = nodes(1)}, {.request = nodes(5)}}}, out));
  EXPECT_EQ(origin.active_count(), 0u);
  EXPECT_TRUE(submission.submit(now, mei, {{{.request = nodes(1)}, {.request = nodes(4)}}}, out));
  EXPECT_EQ(origin.active_count(), 2u);
  condition.disk_full = true;
  EXPECT_FALSE(submission.submit(now, mei, {{{.request = nodes(1)}}}, out));
}

}  // namespace
}  // namespace hansa::test
