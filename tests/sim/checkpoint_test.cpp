// Jobs with a checkpoint whose host loses power: files come late, hosts are away, and some states are not whole.
#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using std::chrono::seconds;

SimSiteOptions site_of(const char* name, std::uint32_t cores, std::uint64_t seed) {
  return {.controller = {.site = SiteName{name}},
          .pools = {{.name = "cpu", .nodes = 1, .per_node = {.cores = cores}}},
          .seed = seed};
}

TEST(CheckpointFaults, AJobWhoseHostLosesPowerRunsAgainWithWhateverStateCameHome) {
  std::size_t with_state = 0;
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    CheckedFederation world{{.seed = seed, .signatures = fake_signatures, .plan = [](const RunKey&) {
                               return RunPlan{.wrapper_delay = std::chrono::milliseconds(10), .duration = seconds(40)};
                             }}};
    auto& origin = world.add(site_of("a", 1, seed));
    auto& host = world.add(site_of("b", 4, seed + 100));
    world.start(origin);
    world.start(host);
    world.run_until(Instant{seconds(5)});
    JobRequest request{.name = "train", .user = "mei", .requeue = true, .checkpoint = "ckpt"};
    request.resources.per_node.cores = 4;
    request.resources.time_limit = seconds(100);
    JobId id;
    origin.call({.user = "mei"}, SubmitJobs{{{.request = request}}},
                [&](const ApiReply& reply) { id = std::get<Submitted>(reply.value()).jobs.front(); });
    world.run_until(Instant{seconds(35)});
    world.crash(host, &SimSite::lose_power);
    world.run_until(Instant{seconds(45)});
    world.start(host);
    world.run_until(Instant{seconds(400)});
    const auto& record = origin.controller().origin().find(id)->record;
    const auto* ended = std::get_if<Ended>(&record.state);
    ASSERT_TRUE(ended) << "seed " << seed;
    EXPECT_EQ(ended->outcome->state, FinalState::completed) << "seed " << seed;
    EXPECT_GE(record.epoch.value, 2u) << "seed " << seed;
    with_state += record.checkpoint->resumed.exists() ? 1 : 0;
    EXPECT_FALSE(world.checker().violation()) << *world.checker().violation();
  }
  EXPECT_GT(with_state, 0u);
}

struct RequeuedFolder : Small {};

TEST_F(RequeuedFolder, GoesOnWheneverOriginOrHostLosesPower) {
  plan.duration = seconds(20);
  found({1, 1});
  auto wanted = request();
  wanted.requeue = true;
  wanted.wishes.sites = {site(1).name()};
  wanted.home = JobHome{.account = "mei", .folder = "/work"};
  std::size_t with_files = 0;
  for (std::size_t round = 0; round < 24; ++round) {
    const auto id = submit(0, wanted);
    pass(seconds(10));
    site(0).call({.user = "mei"},
                 ActOnJob{.act = JobAct::requeue, .job = {.site = site(0).name(), .number = id.number}},
                 [](const ApiReply&) {});
    pass(std::chrono::milliseconds(1 << (round / 2)));
    federation.crash(site(round % 2), &SimSite::lose_power);
    federation.start(site(round % 2));
    pass(seconds(120));
    EXPECT_TRUE(completed(0, id)) << "round " << round;
    with_files += job(0, id).earlier->host.empty() ? 0 : 1;
  }
  EXPECT_GT(with_files, 0u);
}

}  // namespace
}  // namespace hansa::sim
