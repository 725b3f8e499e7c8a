#include "tests/sim/scenario.hpp"

#include "tests/sim/chaos.hpp"
#include "tests/sim/checked_federation.hpp"
#include "tests/sim/lenders.hpp"
#include "tests/sim/owners.hpp"
#include "tests/sim/regions.hpp"
#include "tests/sim/renters.hpp"
#include "tests/sim/restores.hpp"
#include "tests/sim/topology.hpp"
#include "tests/sim/workload.hpp"

namespace hansa::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;

// The site's pools: cores everywhere, accelerators at the first site and at some others, so that every request fits
// somewhere.
std::vector<Pool> draw_pools(std::size_t index, Rng& rng) {
  std::vector<Pool> pools{{.name = "cpu",
                           .nodes = static_cast<std::uint32_t>(2 + rng.below(3)),
                           .per_node = {.cores = static_cast<std::uint32_t>(4 + rng.below(5)), .memory_mib = 1u << 20},
                           .price_per_unit_hour = 0.1}};
  if (index > 0 && rng.below(2) == 0) return pools;
  const bool old = index == 0 || rng.below(2) == 0;
  pools.push_back({.name = old ? "a100" : "h800",
                   .model = old ? "nvidia-a100" : "nvidia-h800",
                   .nodes = static_cast<std::uint32_t>(1 + rng.below(2)),
                   .per_node = {.accelerators = 4, .cores = 16, .memory_mib = 1u << 20},
                   .tflops_per_unit = old ? 312.0 : 990.0,
                   .price_per_unit_hour = old ? 6.8 : 12.0});
  return pools;
}

// site-a … site-z, site-aa …
SiteName name_of(std::size_t index) {
  const std::string last(1, static_cast<char>('a' + index % 26));
  return SiteName{"site-" + (index < 26 ? last : static_cast<char>('a' + index / 26 - 1) + last)};
}

// As a daemon's, with times short enough that every end of a time is met.
ControllerOptions draw_options(std::size_t index, Rng& rng) {
  ControllerOptions options{
      .site = name_of(index), .region = index % 2 == 0 ? "cn/east" : "cn/north", .version = "sim", .backend = "sim"};
  options.membership = MembershipOptions::with_period(seconds(2));
  options.origin.resend = {.first = seconds(1), .last = seconds(8)};
  options.origin.lease_margin = seconds(3);
  options.origin.array_window = 4;
  options.host.resend = {.first = seconds(1), .last = seconds(8)};
  options.host.stop_time = seconds(5);
  options.host.retention = rng.below(2) == 0 ? Duration(minutes(1)) : Duration(std::chrono::hours(24));
  options.origin.history = rng.below(3) == 0 ? Duration(minutes(1)) : Duration(std::chrono::hours(24));
  return options;
}

// A fork, a loaded machine, a batch system that is asked over a network.
Duration draw_backend_delay(Rng& rng) {
  constexpr Duration delays[] = {std::chrono::microseconds(50), milliseconds(5), seconds(2)};
  return delays[rng.below(3)];
}

// What a run would do depends on the job alone, wherever and whenever it runs; whether it can start, on the attempt.
RunPlan plan_of(std::uint64_t seed, const RunKey& run) {
  const auto task = static_cast<std::uint64_t>(run.job.task + 1);
  Rng job(seed ^ (run.job.number << 20) ^ (task << 40) ^ run.job.store.bytes[0]);
  RunPlan plan{.duration = milliseconds(static_cast<std::int64_t>(job.below(20'000)))};
  if (job.below(5) == 0) plan.duration = seconds(static_cast<std::int64_t>(job.below(120)));
  if (job.below(8) == 0) plan.exit_code = 1;
  plan.ignores_term = job.below(5) == 0;
  Rng attempt(job.next() ^ run.epoch.value);
  plan.cannot_start = attempt.below(40) == 0;
  plan.wrapper_delay = milliseconds(static_cast<std::int64_t>(attempt.below(attempt.below(4) == 0 ? 3'000 : 50)));
  plan.saves_for = milliseconds(static_cast<std::int64_t>(attempt.below(4'000)));
  return plan;
}

class Run {
 public:
  explicit Run(const ScenarioOptions& options)
      : options_(options),
        rng_(Rng(options.seed).next()),  // hashed: neighbours must not share their draws
        federation_({.seed = rng_.next(),
                     .trace = options.trace,
                     .signatures = options.signatures,
                     .plan = [seed = rng_.next()](const RunKey& run) { return plan_of(seed, run); },
                     .tamper =
                         [this](const SiteName& from, const SiteName& to, Message message) {
                           owners_.tamper(from, to, message);
                           std::vector<Message> said;
                           said.push_back(std::move(message));
                           return said;
                         }}),
        workload_(federation_, Rng{rng_.next()}, options.seed % 5 == 2),  // none of the seeds that once failed
        chaos_(federation_, Rng{rng_.next()}),
        restores_(federation_, Rng{options.seed ^ 0x4e57}),
        owners_(federation_, Rng{options.seed ^ 0xb111}) {}

  ScenarioResult run() {
    // Small ones are soon run and strike everything; now and then a large one shows that size changes nothing.
    const bool large = rng_.below(options_.money ? 400 : 40) == 0;
    const auto sites = large ? 10 + rng_.below(21) : 3 + rng_.below(options_.missing_links ? 7 : 4);
    const auto jobs = large ? 100 + rng_.below(301) : 20 + rng_.below(41);
    for (std::size_t i = 0; i < sites; ++i) {
      // A site that lacks links must be able to run every job of its own.
      SimSiteOptions site{.controller = draw_options(i, rng_),
                          .pools = draw_pools(options_.missing_links ? 0 : i, rng_),
                          .seed = rng_.next(),
                          .backend_delay = draw_backend_delay(rng_),
                          .nameless_stores = (options_.seed + i) % 4 == 0};
      site.spares_runs = options_.restores && (options_.seed + i) % 3 != 0;
      if (options_.centres) put_into_region(site, i);
      if (options_.money) owners_.equip(site, owners_.draw_finances());
      if (options_.lending) lenders_.equip(site);
      if (options_.rentals) site.controller.labels.emplace_back(rentals_label);
      federation_.add(std::move(site));
    }
    if (options_.centres) add_centres();
    if (options_.missing_links)
      remove_links(federation_, static_cast<Topology>(options_.seed % topology_count), Rng{options_.seed ^ 0x70b0});
    for (auto& site : federation_.sites()) federation_.start(*site);
    const auto trouble = seconds(90 + static_cast<std::int64_t>(rng_.below(150)));
    if (options_.lending) {
      workload_.borrow(!options_.money);  // the checker of money knows nothing of checkpoints
      lenders_.act_until(Instant{trouble});
    }
    workload_.plan(options_.lending ? 2 * jobs : jobs, trouble * 3 / 4);
    if (options_.faults) chaos_.reign(Instant{trouble});
    if (options_.restores) restores_.reign(Instant{trouble});
    if (options_.money) owners_.act_until(Instant{trouble});
    if (options_.rentals) renters_.act_until(Instant{trouble});
    federation_.run_until(Instant{trouble});
    come_to_rest();
    return result();
  }

 private:
  Layout layout() const { return static_cast<Layout>(options_.seed % layout_count); }

  // Only the first region has accelerators, so many jobs must cross. A centre that loses its disk can charge only for
  // the runs that their hosts still keep.
  void put_into_region(SimSiteOptions& site, std::size_t index) const {
    const auto region = index % regions_of(layout());
    make_member(site, region_name(region));
    if (region > 0) site.pools.resize(1);
    if (options_.money) site.controller.host.retention = std::chrono::hours(24);
  }

  void add_centres() {
    for (const auto& plan : centres_of(layout())) {
      SimSiteOptions site{.controller = draw_options(0, rng_), .pools = {}, .seed = rng_.next()};
      make_centre(site, plan, 0.02 * static_cast<double>(rng_.below(4)));
      if (options_.money) {
        site.controller.host.retention = std::chrono::hours(24);
        owners_.equip(
            site, {.budget = {}, .credit_limit = rng_.below(3) == 0 ? std::optional(2 + rng_.unit()) : std::nullopt});
      }
      federation_.add(std::move(site));
    }
  }

  // Liveness: no fault any more, and all must settle.
  void come_to_rest() {
    const auto healed = federation_.timeline().now();
    federation_.log().line("everything heals");
    chaos_.end();
    if (options_.missing_links) {
      problems_ = federation_.await_true_views();
      if (problems_.empty()) problems_ = suspicions_at_rest(federation_);
      if (!problems_.empty()) return;
      // A site that lost its journal waits for the word of every member, or for its operator's.
      if (options_.restores || options_.money) federation_.network().make_missing_links();
    }
    const Instant patience = healed + std::chrono::hours(2);
    while (!federation_.checker().violation() && federation_.timeline().now() < patience) {
      if (options_.lending) lenders_.wind_up();
      federation_.run_until(federation_.timeline().now() + seconds(5));
      workload_.wind_up();
      if (options_.money) owners_.wind_up();
      if (options_.rentals) renters_.wind_up();
      if (federation_.unrest().empty()) break;
    }
    rest_s_ = hansa::seconds(federation_.timeline().now() - healed);
    problems_ = federation_.unrest();
    if (problems_.empty()) problems_ = federation_.await_true_views();
  }

  ScenarioResult result() {
    ScenarioResult result{.seed = options_.seed,
                          .hash = federation_.log().hash(),
                          .lines = federation_.log().lines(),
                          .coverage = federation_.coverage(),
                          .seen = federation_.checker().seen(),
                          .jobs = federation_.checker().promised(),
                          .rest_s = rest_s_};
    result.seen.merge(std::map(federation_.loans().seen()));
    if (options_.money) result.seen.merge(std::map(federation_.check_money().seen()));
    result.seen.merge(std::map(federation_.rentals().seen()));
    if (const auto& violation = federation_.checker().violation()) {
      result.problems.push_back(*violation);
    } else {
      result.problems = problems_;
    }
    return result;
  }

  ScenarioOptions options_;
  Rng rng_;
  CheckedFederation federation_;
  Workload workload_;
  Chaos chaos_;
  Restores restores_;
  Owners owners_;
  Renters renters_{federation_, Rng{options_.seed ^ 0x4e27}};
  Lenders lenders_{federation_, Rng{options_.seed ^ 0x1e4d}};
  double rest_s_ = 0;
  std::vector<std::string> problems_;
};

}  // namespace

ScenarioResult run_scenario(const ScenarioOptions& options) {
  return Run(options).run();
}

}  // namespace hansa::sim
