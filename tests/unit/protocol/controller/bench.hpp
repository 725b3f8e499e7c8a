// Bench: what the parts of the site "taihu" are tested with: both sides of the handoff, a planner and the members.
//
// "wujiang" is alive and connected; "suzhou" is configured and was never met. Effects of the last deed are in `out`.
#pragma once

#include <set>
#include <vector>

#include "protocol/billing/billing.hpp"
#include "protocol/controller/placement/placement.hpp"
#include "protocol/controller/policy/user_quotas.hpp"
#include "protocol/controller/site_condition.hpp"
#include "protocol/controller/trust/trust.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/scheduling/planner/easy_planner.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "tests/support/handoff_kit.hpp"

namespace hansa::test {

inline const Caller root{.user = "root", .is_operator = true};

struct Bench {
  Bench() {
    membership.set_own_record({.site = taihu});
    membership.start(now, out);
    membership.link_made(wujiang);
    trust.peers.set_configured(now, {peer(wujiang), peer(suzhou)}, out);
    const SiteRecord record{.site = wujiang, .incarnation = {1}, .store = store_of(1), .identity = theirs.identity()};
    membership.step(now, wujiang, Hello{.daemon = daemon_of(7), .record = theirs.sign(record)}, out);
    out = {};
  }

  static KnownSite peer(const SiteName& site) {
    PeerAddress address{.site = site, .endpoints = {"tcp://" + site.value}};
    address.key.bytes = sim::FakeSignatures::identity_of("transport of " + site.value).bytes;
    return {.site = site, .identity = sim::FakeSignatures::identity_of(site.value), .address = address};
  }
  static JobRequest nodes(std::uint32_t count) {
    JobRequest request{.name = "frames", .user = "mei"};
    request.resources.nodes = count;
    request.resources.per_node.cores = 4;
    request.resources.time_limit = minutes(10);
    return request;
  }

  // Runs a deed with empty effects.
  template <class Deed>
  Effects& did(Deed deed) {
    out = {};
    deed();
    return out;
  }
  JobId submit(JobRequest request) {
    const auto job = origin.submit(now, {.request = std::move(request)}, out);
    EXPECT_TRUE(job);
    return job ? *job : JobId{};
  }
  // The job's run is in the own queue.
  RunKey queue_at_home(const JobId& job) {
    const auto run = origin.delegate_to_self(now, job, out);
    EXPECT_TRUE(run);
    if (!run) return {};
    host.take_own(now, *run, origin.find(job)->record.request, out);
    return *run;
  }
  // This other site has accepted the job.
  RunKey delegate_to(const SiteName& site, const JobId& job) {
    origin.award(now, job, {.host = site, .store = store_of(9), .bid = bid_of(9)}, out);
    const RunKey run{.job = job, .epoch = origin.find(job)->record.epoch};
    origin.step(now, site, Accepted{.run = run, .number = {.daemon = daemon_of(9), .count = 1}}, out);
    return run;
  }
  // A run for wujiang waits here.
  RunKey take_guest(const JobRequest& request, std::uint64_t number = 1) {
    const auto bid = host.bidder().mint(ids, wujiang, request, now.instant + seconds(10));
    const auto run = run_of(number, 1);
    host.step(now, wujiang, AwardTask{.bid = bid, .run = run, .request = request, .payload = {}}, {}, out);
    return run;
  }
  template <class M>
  int count_sent(const SiteName& to) const {
    return static_cast<int>(durable<M>(out, to).size() + prompt<M>(out, to).size());
  }

  TestClock now;
  Effects out;
  std::vector<Pool> pools{{.name = "cpu", .nodes = 4, .per_node = {.cores = 4}, .price_per_unit_hour = 2}};
  ControllerOptions options{.site = taihu, .region = "cn/taihu"};
  SiteCondition condition{.ready = true};
  std::set<SiteName> links{wujiang};
  sim::FakeSignatures ours{"taihu"}, theirs{"wujiang"};
  CountingIds ids;
  EasyPlanner planner{pools};
  Origin origin{taihu, store_of(2), {}};
  Host host{taihu, daemon_of(1), boot_of(1), {}};
  Membership membership{taihu, {}, ours, Rng{1}, Incarnation{1}};
  CapacityView capacity;
  PromiseTracker promises{taihu, {}, {}, minutes(1), origin};
  Trust trust{options,
              ours,
              true,
              Rng{1},
              links,
              promises.reputation(),
              ids,
              membership,
              {.announce_key = [](const TransportKey&) {},
               .version_of = [](const SiteName&) { return spoken_versions.newest; }}};
  BackendAbilities of_machine;
  SitePolicy policy{taihu, "cn/taihu", planner, membership, of_machine, nullptr};
  UserQuotas quotas{origin, nullptr};
  Billing books{{.self = taihu, .store = store_of(2), .crypto = ours}, origin, host};
  Placement placement{options, condition, membership, trust.peers, policy, **find_score(default_score),
                      Rng{1},  planner,   capacity,   promises,    origin, host,
                      books};
};

}  // namespace hansa::test
