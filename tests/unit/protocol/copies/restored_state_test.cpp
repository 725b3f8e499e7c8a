// What a copied journal becomes under a store of its own.
#include "protocol/copies/restored_state.hpp"

#include <gmock/gmock.h>

#include "protocol/admission/documents.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct RestoredState : testing::Test {
  StoredState copy{.store = store_of(1)};
  StoredState made;

  JobRecord& add(std::uint64_t number, JobState state = Pending{}, std::uint64_t epoch = 3) {
    copy.jobs.push_back({.id = job_of(number), .epoch = Epoch{epoch}, .state = std::move(state), .submitted = {1'000}});
    return copy.jobs.back();
  }
  void restore(JobFiles files = JobFiles::kept) { made = as_restored(copy, store_of(2), files); }
  std::vector<RestoredJob> open_jobs() const { return restored_jobs_in(made.documents, made.store); }
  static JobId now_called(std::uint64_t number) { return {.store = store_of(2), .number = number}; }
};

TEST_F(RestoredState, EveryJobThatHadNotEndedIsPendingAndRemembersWhichRunsAreOver) {
  add(1);
  add(2, Awarding{.host = taihu});
  add(3, Delegated{.host = taihu, .started = true}).duties = {{.epoch = Epoch{1}, .host = suzhou}};
  copy.runs.push_back({.key = run_of(3, 3)});
  restore();
  for (const auto& job : made.jobs) {
    EXPECT_TRUE(std::holds_alternative<Pending>(job.state));
    EXPECT_TRUE(job.duties.empty());
  }
  EXPECT_TRUE(made.runs.empty());
  EXPECT_THAT(open_jobs(),
              ElementsAre(RestoredJob{.id = now_called(1), .over = {3}}, RestoredJob{.id = now_called(2), .over = {2}},
                          RestoredJob{.id = now_called(3), .over = {2}}));
}

TEST_F(RestoredState, ACancelThatWasAcknowledgedHolds) {
  add(1, Delegated{.host = taihu, .wish = Wish::revoke}).cancel_wished = true;
  restore();
  EXPECT_EQ(std::get<Ended>(made.jobs[0].state).outcome->state, FinalState::cancelled);
  EXPECT_TRUE(open_jobs().empty());
}

TEST_F(RestoredState, DependenciesNameTheJobsAsTheyAreCalledNow) {
  JobRequest request{.name = "after"};
  request.dependencies = {{.kind = DependencyKind::after_ok, .job = job_of(1)}, {.kind = DependencyKind::singleton}};
  add(1);
  add(2).request = request;
  restore();
  EXPECT_EQ(made.jobs[1].request->dependencies[0].job, now_called(1));
  EXPECT_EQ(made.jobs[1].request->dependencies[1].job, JobId{});
}

TEST_F(RestoredState, WithoutFilesItSaysWhichResultsAndInputsAreMissing) {
  Outcome outcome;
  outcome.outputs.bytes[0] = 1;
  add(1, Ended{.host = taihu, .outcome = outcome});
  JobRequest request{.name = "reads", .bundle_bytes = 10};
  add(2).request = request;
  restore(JobFiles::lost);
  const auto& ended = std::get<Ended>(made.jobs[0].state);
  EXPECT_EQ(ended.outcome->missing.count, 1u);
  EXPECT_THAT(made.jobs[0].reason.text(), HasSubstr("is not in the backup"));
  ASSERT_EQ(open_jobs().size(), 1u);
  EXPECT_TRUE(open_jobs()[0].lacks_inputs);
  restore(JobFiles::kept);
  EXPECT_TRUE(std::get<Ended>(made.jobs[0].state).outcome->missing.empty());
  EXPECT_FALSE(open_jobs()[0].lacks_inputs);
}

TEST_F(RestoredState, RemembersEveryStoreThatItHadAndWhenItWasCopied) {
  add(1);
  copy.documents[documents::copied_at] = "5000";
  restore();
  EXPECT_THAT(former_stores_in(made.documents), ElementsAre(FormerStore{.store = store_of(1), .copied = {5'000}}));
  EXPECT_FALSE(made.documents.contains(documents::copied_at));
  made = as_restored(made, store_of(3), JobFiles::kept);
  EXPECT_THAT(former_stores_in(made.documents), ElementsAre(FormerStore{.store = store_of(1), .copied = {5'000}},
                                                            FormerStore{.store = store_of(2), .copied = {1'000}}));
  EXPECT_EQ(open_jobs().size(), 1u);
}

TEST_F(RestoredState, ItsTasksAreRememberedByTheirIndex) {
  copy.jobs.push_back({.id = job_of(4, 7)});
  restore();
  ASSERT_EQ(open_jobs().size(), 1u);
  EXPECT_EQ(open_jobs()[0].id, (JobId{.store = store_of(2), .number = 4, .task = 7}));
}

}  // namespace
}  // namespace hansa::test
