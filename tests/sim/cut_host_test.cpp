// What a user is told of a job whose host is cut from its origin alone, while a third site reaches both.
#include <gmock/gmock.h>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

// Only b has two nodes.
struct CutHost : Small {
  void SetUp() override { found({1, 2, 1}); }
  JobId submit_for_b() {
    auto wanted = request();
    wanted.resources.nodes = 2;
    return submit(0, wanted);
  }
  void cut() { federation.network().cut(site(0).name(), site(1).name()); }
  JobView view(const JobId& id) {
    JobView seen;
    site(0).call({.user = "mei"}, GetJob{.job = {site(0).name(), id.number, id.task}},
                 [&](const ApiReply& reply) { seen = std::get<JobView>(reply.value()); });
    return seen;
  }
  void expect_completion_after_healing(const JobId& id) {
    federation.network().heal_all();
    pass(seconds(120));
    EXPECT_TRUE(completed(0, id));
  }
};

TEST_F(CutHost, ItsJobIsUnknownAndNamesTheLinkUntilThatIsBack) {
  plan.duration = seconds(20);
  const auto id = submit_for_b();
  pass(seconds(5));
  ASSERT_EQ(view(id).state, "RUNNING");
  cut();
  pass(seconds(40));
  EXPECT_EQ(view(id).state, "UNKNOWN");
  EXPECT_EQ(to_text(view(id).reason), "NoLink(b)");
  EXPECT_THAT(to_text(view(id).next), HasSubstr("hansa site check b"));
  expect_completion_after_healing(id);
}

TEST_F(CutHost, AJobThatFitsOnlyThereWaitsForTheLinkAndNotForResources) {
  cut();
  pass(seconds(20));
  const auto id = submit_for_b();
  for (int look = 0; look < 60; ++look) {
    pass(seconds(1));
    ASSERT_EQ(to_text(view(id).reason), "NoLink(b)") << look;
  }
  expect_completion_after_healing(id);
}

TEST_F(CutHost, AJobThatWaitsInItsQueueNamesTheLinkToo) {
  plan.duration = seconds(30);
  submit_for_b();
  const auto id = submit_for_b();
  pass(seconds(5));
  cut();
  pass(seconds(20));
  EXPECT_EQ(to_text(view(id).reason), "NoLink(b)");
  expect_completion_after_healing(id);
}

}  // namespace
}  // namespace hansa::sim
