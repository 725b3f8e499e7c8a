// Where a job goes that has the published system of its own site, and what a host makes of it.
#include "protocol/market/home_system.hpp"

#include <gmock/gmock.h>

#include "hansa/types/site_abilities.hpp"
#include "protocol/controller/hosting/bid_responder.hpp"
#include "tests/unit/protocol/controller/bench.hpp"

namespace hansa::test {
namespace {

using testing::ElementsAre;

// Every site but "rival" may have the system, and every cache is empty.
struct SystemPorts final : SystemGuard, VolumeEstimator {
  bool may_send(const JobSystem&, const SiteName& site) const override { return is_published && site.value != "rival"; }
  Result<VolumeEstimate> estimate(const SiteName&, const std::vector<Volume>& volumes) const override {
    return VolumeEstimate{.missing_bytes = total_bytes(volumes)};
  }
  bool is_published = true;
};

struct BareProvider final : Provider {
  std::string first_lacking(const std::vector<std::string>& provisions) const override {
    return provisions.empty() ? "" : provisions.front();
  }
  std::string time_zone() const override { return "UTC"; }
  std::string mpi_default() const override { return {}; }
};

struct HomeSystemTest : testing::Test, Bench {
  HomeSystemTest() {
    options.systems = &ports;
    options.volumes = &ports;
    options.labels = able;
    job.system = JobSystem{.volumes = {{.kind = VolumeKind::environment, .mount = "/", .bytes = 1'000},
                                       {.kind = VolumeKind::environment, .mount = "/apps/solver", .bytes = 24}},
                           .architecture = "x86_64"};
    site("able", able);
  }

  void site(const std::string& name, const std::vector<std::string>& labels, const std::string& architecture = "") {
    SiteRecord record{.site = {name}, .incarnation = {1}, .store = store_of(3), .labels = labels, .pools = pools};
    record.pools.front().architecture = architecture;
    capacity.learn(record);
  }
  Placement origin_side() {
    return {options,  condition, membership, trust.peers, policy, **find_score(default_score), Rng{1}, planner,
            capacity, promises,  origin,     host,        books};
  }
  std::vector<std::string> hosts_of(const JobRequest& request) {
    const auto side = origin_side();
    std::vector<std::string> hosts;
    for (const auto& [name, other] : capacity.sites()) {
      if (!why_not_at(side.facts, request, other.record)) hosts.push_back(name.value);
    }
    std::ranges::sort(hosts);
    return hosts;
  }
  JobRequest narrowed(const ScriptNeeds& needs) { return *origin_side().eligibility.narrowed(job, needs); }
  Message answer(const JobRequest& request) {
    BidResponder bids{options, {}, store_of(2), planner, host.bidder(), policy, ids, books};
    did([&] { bids.step(now, wujiang, {.call = CallId{1}, .request = request}, {}, out); });
    return out.send.front().message;
  }
  // The request with which this site would run the job, after a call that showed `called`.
  JobRequest accepted(const JobRequest& called) {
    const auto bid = std::get<Bid>(answer(called)).bids.front();
    host.step(now, wujiang, AwardTask{.bid = bid, .run = run_of(1, 1), .request = job, .payload = {}}, {}, out);
    const auto* run = host.find(run_of(1, 1));
    EXPECT_NE(run, nullptr);
    return run != nullptr ? *run->record.request : JobRequest();
  }

  SystemPorts ports;
  const std::vector<std::string> able{systems_label, std::string(cpu_level_label) + "=3"};
  JobRequest job = nodes(1);
};

TEST_F(HomeSystemTest, AJobWithModulesGoesToHostsThatGetTheSystemOrHaveTheModules) {
  site("older", {});
  site("rival", able);
  site("stocked", {"module:solver=2"});
  const auto request = narrowed({.modules = {"solver/2"}});
  EXPECT_THAT(hosts_of(request), ElementsAre("able", "stocked"));
  ports.is_published = false;
  EXPECT_THAT(hosts_of(request), ElementsAre("stocked"));
}

TEST_F(HomeSystemTest, AReleaseThatDropsTheSystemStillKeepsTheJobToHostsWithItsFiles) {
  site("older", {});
  site("sharing", {"path:/apps"});
  auto request = narrowed({.paths = {"/apps/solver/bin/solver"}, .published_paths = {"/apps/solver/bin/solver"}});
  EXPECT_THAT(hosts_of(request), ElementsAre("able", "sharing"));
  request.system = {};
  EXPECT_THAT(hosts_of(request), ElementsAre("sharing"));
}

TEST_F(HomeSystemTest, TheSystemFreesNoJobThatNeedsOtherFilesOrAWatchedRun) {
  EXPECT_THAT(narrowed({.paths = {"/scratch/mei"}}).wishes.sites, ElementsAre(taihu));
  EXPECT_THAT(narrowed({.lacks_evidence = true}).wishes.sites, ElementsAre(taihu));
}

TEST_F(HomeSystemTest, WithItsUsersConsentAnUnwatchedJobGoesOnlyToHostsThatRunTheSystemAndListMisses) {
  job.home.edit().misses = MissRules{.are_checked = true, .stops_for_settings = true};
  EXPECT_THAT(narrowed({.lacks_evidence = true}).wishes.sites, ElementsAre(taihu));
  site("listing", {systems_label, misses_label});
  site("rival", {systems_label, misses_label});
  site("bare", {misses_label});
  const auto request = narrowed({.lacks_evidence = true});
  EXPECT_THAT(request.wishes.sites, ElementsAre());
  EXPECT_THAT(hosts_of(request), ElementsAre("listing"));
  ports.is_published = false;
  EXPECT_THAT(hosts_of(request), ElementsAre());
  EXPECT_FALSE(origin_side().eligibility.why_not_here(request));
}

TEST_F(HomeSystemTest, AnUnwatchedJobStaysIfAMissedSettingWouldNotStopItOrIfItNeedsOtherFiles) {
  site("listing", {systems_label, misses_label});
  job.home.edit().misses = MissRules{.are_checked = true};
  EXPECT_THAT(narrowed({.lacks_evidence = true}).wishes.sites, ElementsAre(taihu));
  job.home.edit().misses = MissRules{.are_checked = true, .stops_for_settings = true};
  EXPECT_THAT(narrowed({.paths = {"/scratch/mei"}, .lacks_evidence = true}).wishes.sites, ElementsAre(taihu));
}

TEST_F(HomeSystemTest, HostsWithOtherOrOlderProcessorsAreNotAsked) {
  site("arm", able, "aarch64");
  site("aged", {systems_label, std::string(cpu_level_label) + "=2"});
  EXPECT_THAT(hosts_of(job), ElementsAre("able", "aged"));
  job.system.edit().cpu_level = 3;
  EXPECT_THAT(hosts_of(job), ElementsAre("able"));
}

TEST_F(HomeSystemTest, AJobOnSeveralNodesOrInAPoolWithoutADriverNeedsTheSoftwareOfItsHost) {
  pools.front().lacks = {systems_label};
  site("driverless", able);
  auto request = narrowed({.modules = {"solver"}});
  EXPECT_THAT(hosts_of(request), ElementsAre("able"));
  request.resources.nodes = 2;
  EXPECT_THAT(hosts_of(request), ElementsAre());
}

TEST_F(HomeSystemTest, AHostCountsTheSystemInItsBidAndNeedsNoneOfTheJobsPrograms) {
  options.programs = {"sh"};
  job.wishes.programs = {"Rscript"};
  job.wishes.host_labels = {"module:solver", lists_programs_label};
  EXPECT_EQ(std::get<Bid>(answer(job)).missing_bytes, 1'024U);
  EXPECT_EQ(accepted(job).volumes, job.system->volumes);
}

TEST_F(HomeSystemTest, AHostNeedsNeitherTheZoneNorTheLocaleOfAJobThatBringsItsSystem) {
  const BareProvider bare;
  options.provider = &bare;
  job.wishes.provisions = {"zone:Asia/Shanghai", "locale:zh_CN.utf8"};
  EXPECT_TRUE(std::holds_alternative<Bid>(answer(job)));
  job.system = {};
  EXPECT_TRUE(std::holds_alternative<Decline>(answer(job)));
}

TEST_F(HomeSystemTest, AHostThatWasCalledWithoutTheSystemRunsTheJobWithoutIt) {
  const auto request = accepted(nodes(1));
  EXPECT_FALSE(request.system->exists());
  EXPECT_THAT(request.volumes, ElementsAre());
}

TEST_F(HomeSystemTest, AHostDeclinesASystemThatItCannotRunOrMount) {
  const auto declines = [&](const std::function<void(JobSystem&)>& change) {
    auto request = job;
    change(request.system.edit());
    return std::holds_alternative<Decline>(answer(request));
  };
  EXPECT_TRUE(declines([](auto& system) { system.architecture = "aarch64"; }));
  EXPECT_TRUE(declines([](auto& system) { system.cpu_level = 4; }));
  EXPECT_TRUE(declines([](auto& system) { system.volumes.front().mount = "/usr"; }));
  EXPECT_TRUE(declines([](auto& system) { system.volumes.back().mount = "/proc/1"; }));
  EXPECT_TRUE(declines([](auto& system) { system.volumes.back().kind = VolumeKind::image; }));
  EXPECT_FALSE(declines([](auto&) {}));
  options.labels.clear();
  EXPECT_TRUE(declines([](auto&) {}));
}

}  // namespace
}  // namespace hansa::test
