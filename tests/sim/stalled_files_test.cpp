// Lines that carry messages, but no files: jobs go elsewhere or wait, and none is lost or runs twice.
#include <gmock/gmock.h>

#include "tests/sim/small.hpp"

namespace hansa::sim {
namespace {

using namespace std::chrono_literals;

// A site that watches no files links behaves as release 0.5.0.
SimSiteOptions site_of_four_nodes(char name, std::uint64_t seed, bool watches_files) {
  return {.controller = {.site = SiteName{std::string(1, name)}},
          .pools = {{.name = "cpu", .nodes = 4, .per_node = {.cores = 4}}},
          .seed = seed,
          .equip = [watches_files](ControllerParts& parts) { parts.watches_files_links = watches_files; },
          .is_logged = false};
}

struct StalledFiles : Small {
  static constexpr std::size_t a = 0, b = 1, c = 2;

  void found_three(bool b_is_older = false) {
    for (const char name : {'a', 'b', 'c'}) federation.add(site_of_four_nodes(name, name, name != 'b' || !b_is_older));
    for (auto& each : federation.sites()) federation.start(*each);
    pass(5s);
  }
  void stall(bool stalls) { federation.stall_files(site(a), site(b), stalls); }
  JobId send_files(std::vector<SiteName> sites) {
    auto wanted = request();
    wanted.bundle_bytes = 300'000;
    wanted.wishes.sites = std::move(sites);
    return submit(a, wanted);
  }
  // The job may run at b or c, and c can't take it at first.
  JobId send_to_b_first() {
    site(c).set_low_space(true);
    const auto id = send_files({{"b"}, {"c"}});
    pass(2s);
    site(c).set_low_space(false);
    return id;
  }
  std::string host_of_ended(const JobId& id) {
    return completed(a, id) ? std::get<Ended>(job(a, id).state).host.value : "";
  }
  std::string shown_reason(const JobId& id) {
    std::string reason;
    site(a).call({.user = "mei"}, ListJobs{}, [&](const ApiReply& reply) {
      for (const auto& view : std::get<JobList>(reply.value()).jobs) {
        if (view.id == id) reason = to_text(view.reason);
      }
    });
    pass(100ms);
    return reason;
  }
};

TEST_F(StalledFiles, TheHostGivesTheRunBackAfterAMinuteAndTheJobRunsElsewhere) {
  found_three();
  stall(true);
  const auto id = send_to_b_first();
  pass(55s);
  EXPECT_EQ(job(a, id).epoch.value, 1u);
  pass(30s);
  EXPECT_EQ(host_of_ended(id), "c");
  const auto& given_back = site(b).controller().host().runs().begin()->second.record;
  EXPECT_EQ(given_back.text.text(), "no files came from a to b for 60 s");
}

TEST_F(StalledFiles, TheOriginTakesTheJobBackFromAnOlderHost) {
  found_three(true);
  stall(true);
  const auto id = send_to_b_first();
  pass(130s);
  EXPECT_EQ(host_of_ended(id), "c");
}

TEST_F(StalledFiles, LaterJobsAvoidTheSiteAndOneThatFitsOnlyThereWaitsUntilFilesPass) {
  found_three(true);
  stall(true);
  const auto bound = send_files({{"b"}});
  pass(10min);
  EXPECT_EQ(shown_reason(bound), "FilesStalled(b)");
  EXPECT_EQ(job(a, bound).epoch.value, 1u) << "it is not sent there again";
  const auto later = send_to_b_first();
  pass(50s);
  EXPECT_EQ(host_of_ended(later), "c");
  stall(false);
  pass(50s);
  EXPECT_EQ(host_of_ended(bound), "b");
}

TEST_F(StalledFiles, ARunThatWaitsForRoomIsNotGivenBack) {
  found_three();
  site(b).transfers().full = true;
  const auto id = send_to_b_first();
  for (int minute = 0; minute < 5; ++minute) {
    site(a).replace_files_link(site(b).name());
    site(b).replace_files_link(site(a).name());
    pass(1min);
  }
  site(b).transfers().full = false;
  pass(30s);
  EXPECT_EQ(host_of_ended(id), "b");
  EXPECT_EQ(job(a, id).epoch.value, 1u);
}

TEST_F(StalledFiles, ARunThatGetsBytesIsNotGivenBack) {
  found_three();
  stall(true);
  const auto id = send_to_b_first();
  for (std::uint64_t bytes = 1; bytes < 8; ++bytes) {
    site(b).staged(InputsProgress{.run = run_key(job(a, id)), .bytes = bytes});
    pass(40s);
  }
  EXPECT_EQ(job(a, id).epoch.value, 1u);
  EXPECT_TRUE(std::holds_alternative<Delegated>(job(a, id).state));
}

// Lines stall and recover, daemons crash and messages get lost. The federation's checker sees every start of a run.
void play_stalls(std::uint64_t seed, std::size_t& placed_again) {
  constexpr std::size_t sites = 4, jobs = 20;
  Rng rng(seed);
  CheckedFederation federation{
      {.seed = seed, .signatures = fake_signatures, .plan = [](const RunKey&) { return RunPlan{.duration = 20s}; }}};
  for (std::size_t i = 0; i < sites; ++i)
    federation.add(site_of_four_nodes(static_cast<char>('a' + i), rng.next(), rng.below(4) != 0));
  for (auto& each : federation.sites()) federation.start(*each);
  federation.network().set_faults({.loss = 0.02, .repetition = 0.02});
  const auto site = [&](std::size_t index) -> SimSite& { return *federation.sites()[index % sites]; };
  const auto pass = [&](Duration time) { federation.run_until(federation.timeline().now() + time); };
  std::vector<std::pair<std::size_t, JobId>> acknowledged;
  for (std::size_t i = 0; i < jobs; ++i) {
    pass(std::chrono::seconds(5 + rng.below(30)));
    const auto one = rng.below(sites);
    federation.stall_files(site(one), site(one + 1 + rng.below(sites - 1)), rng.below(4) != 0);
    JobRequest request{.name = "x", .user = "mei", .bundle_bytes = 1'000};
    request.resources.per_node.cores = 4;
    request.resources.time_limit = 100s;
    request.wishes.excluded = {site(one).name()};
    site(one).call({.user = "mei"}, SubmitJobs{{{.request = request}}}, [&, one](const ApiReply& reply) {
      if (reply) acknowledged.emplace_back(one, std::get<Submitted>(reply.value()).jobs.front());
    });
    if (rng.below(6) != 0) continue;
    auto& victim = site(rng.below(sites));
    federation.crash(victim, &SimSite::crash);
    pass(2s);
    federation.start(victim);
  }
  federation.network().set_faults({});
  for (auto& each : federation.sites()) each->transfers().stalled.clear();
  pass(5min);
  ASSERT_EQ(federation.checker().violation(), std::nullopt);
  for (const auto& [origin, id] : acknowledged) {
    const auto& record = site(origin).controller().origin().find(id)->record;
    const auto* ended = std::get_if<Ended>(&record.state);
    EXPECT_TRUE(ended && ended->outcome->state == FinalState::completed && ended->outputs_home) << id.number;
    placed_again += record.epoch.value > 1 ? 1 : 0;
  }
}

TEST(StalledFilesSeeds, NoJobIsLostOrRunsTwice) {
  std::size_t placed_again = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    play_stalls(seed, placed_again);
  }
  EXPECT_GE(placed_again, 10u) << "the seeds must make runs come back";
}

}  // namespace
}  // namespace hansa::sim
