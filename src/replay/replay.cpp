#include "src/replay/replay.hpp"

#include <fmt/format.h>
#include <cmath>
#include <deque>
#include <numeric>

#include "src/client/text/json_read.hpp"
#include "src/config/tuning.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/simulation/fake_signatures.hpp"
#include "src/simulation/site.hpp"

namespace hansa::replay {
namespace {

using namespace std::chrono_literals;

constexpr Duration probe_period = 10min;

Duration lasting(double amount_s) {
  return Duration(std::llround(amount_s * 1e6));
}

// What a site does not tell holds up no job.
Pool completed(Pool pool) {
  if (pool.per_node.cores == 0) pool.per_node.cores = 1 << 20;
  if (pool.per_node.memory_mib <= 1) pool.per_node.memory_mib = std::uint64_t{1} << 40;
  return pool;
}

// On as few of its home's largest nodes as it needs. A gang of accelerators takes whole nodes.
ResourceRequest resources_of(const TraceJob& job, const std::vector<Pool>& pools) {
  double gpus = 0, cores = 1;
  ResourceRequest request{.time_limit = lasting(job.limit_s)};
  for (const auto& pool : pools) {
    gpus = std::max<double>(gpus, pool.per_node.accelerators);
    cores = std::max<double>(cores, completed(pool).per_node.cores);
    if (job.gpus == 0 && std::all_of(pools.begin(), pools.end(), std::mem_fn(&Pool::has_accelerators)))
      request.pools.push_back(pool.name);
  }
  if (gpus == 0) gpus = 8;
  const auto nodes = std::ceil(std::max({1.0, job.nodes, job.gpus / gpus, job.gpus > 0 ? 0 : job.cpus / cores}));
  const auto share = [&](double all) { return static_cast<std::uint32_t>(std::ceil(std::min(all / nodes, 1e9))); };
  request.nodes = static_cast<std::uint32_t>(nodes);
  request.per_node = {share(job.nodes == 0 && job.gpus > gpus ? gpus * nodes : job.gpus), std::max(1u, share(job.cpus)),
                      share(job.memory_gb * 1024)};
  return request;
}

class World {
 public:
  World(const Trace& trace, const ReplayOptions& options, std::atomic<std::size_t>& progress)
      : trace_(trace), options_(options), progress_(progress), rng_(options.seed) {}

  Replayed run() {
    // Until every round trip is measured.
    begin_ = Instant{} + probe_period * static_cast<int>(trace_.sites.size() + 2);
    build();
    for (const auto& job : trace_.jobs)
      result_.fates.push_back({.submit_s = job.submit_s + options_.moved_s_max * rng_.unit()});
    std::vector<std::size_t> order(trace_.jobs.size());
    std::iota(order.begin(), order.end(), 0);
    std::stable_sort(order.begin(), order.end(),
                     [&](auto a, auto b) { return result_.fates[a].submit_s < result_.fates[b].submit_s; });
    for (const auto job : order) {
      const auto at = begin_ + lasting(result_.fates[job].submit_s);
      while (timeline_.step(at)) ++result_.events;
      timeline_.pass_to(at);
      submit(job);
    }
    // A policy may open once a week, or never.
    while (open_ > 0 && timeline_.step(busy_until_ + 8 * 24h)) ++result_.events;
    return std::move(result_);
  }

 private:
  void build();
  void add_site(const TraceSite& site, std::vector<Pool> pools);
  void submit(std::size_t job);
  void carry(const SiteName& from, const SiteName& to, Message message);
  void watch(const SiteName& at, const StoreRecord& record);
  void started(const SiteName& at, const StartRun& command);
  void tell_choice(std::size_t job, const std::string& note);
  double since_begin(Instant at) const { return seconds(at - begin_); }
  bool is_told(std::size_t job) const { return !options_.explain.empty() && trace_.jobs[job].id == options_.explain; }
  void tell(std::size_t job, const std::string& text) {
    if (is_told(job))
      result_.story.push_back(
          fmt::format("{:+10.1f} s  {}", since_begin(timeline_.now()) - result_.fates[job].submit_s, text));
  }

  const Trace& trace_;
  const ReplayOptions& options_;
  std::atomic<std::size_t>& progress_;
  Rng rng_;
  sim::Timeline timeline_;
  sim::EventLog log_{timeline_, false};
  std::deque<sim::FakeSignatures> keys_;
  std::deque<sim::SimSite> sites_;
  std::map<SiteName, std::size_t> index_;
  std::map<JobId, std::size_t> jobs_;
  std::map<JobId, Epoch> queued_;
  Instant begin_, busy_until_;
  std::size_t open_ = 0;
  Replayed result_;
};

void World::add_site(const TraceSite& site, std::vector<Pool> pools) {
  auto core = tuned_controller(site.config);
  core.site = {site.name};
  core.region = site.config.region.empty() ? site.region : site.config.region;
  const auto gossip = core.membership;
  core.membership = {.period = probe_period,
                     .gossip_every = gossip.gossip_every,
                     .gossip_fanout = gossip.gossip_fanout,
                     .message_bytes_max = gossip.message_bytes_max,
                     .push_pull_every = probe_period};
  if (options_.mode != Mode::federated) {  // nobody to tell or to ask
    core.publisher = {24h, 24h, 24h};
    core.market.look_again = 24h;
  }
  core.copier.holders = 0;
  core.origin.history = core.host.retention = 1min;
  std::transform(pools.begin(), pools.end(), pools.begin(), completed);
  const auto equip = [score = *find_score(site.config.placement.score), policy = site.policy](ControllerParts& parts) {
    parts.score = score;
    parts.policy = policy;
  };
  index_[core.site] = sites_.size();
  sites_.emplace_back(
      sim::SimSiteOptions{.controller = core,
                          .pools = std::move(pools),
                          .seed = Rng(options_.seed * 1'009 + sites_.size()).next(),
                          .commit_spread = 1ms,
                          .equip = equip,
                          .planner = tuned_planner(site.config),
                          .is_logged = false},
      sim::SimSurroundings{.timeline = timeline_,
                           .log = log_,
                           .signatures = keys_.emplace_back(site.name),
                           .send = std::bind_front(&World::carry, this),
                           .reachable = [](const SiteName&, const SiteName&) { return true; },
                           .plan =
                               [this](const RunKey& run) {
                                 return sim::RunPlan{.duration = lasting(trace_.jobs[jobs_.at(run.job)].run_s)};
                               },
                           .durable = std::bind_front(&World::watch, this),
                           .leaves = [](const SiteName&, const Send&) {},
                           .started = std::bind_front(&World::started, this),
                           .ended = [](const SiteName&, const RunKey&) {}});
}

void World::build() {
  std::vector<Pool> all;
  for (const auto& site : trace_.sites) {
    auto pools = site.pools;
    if (options_.mode != Mode::central) {
      add_site(site, pools);
      continue;
    }
    for (auto& pool : pools)
      pool.partition = std::exchange(pool.name, fmt::format("{}-{}", &site - trace_.sites.data(), pool.name));
    all.insert(all.end(), pools.begin(), pools.end());
  }
  if (options_.mode == Mode::central) add_site({.name = "central", .config = trace_.sites.front().config}, all);
  for (auto& site : sites_) {
    std::vector<KnownSite> peers;
    for (const auto& [name, at] : index_) {
      if (options_.mode == Mode::federated && name != site.name()) peers.push_back({name, keys_[at].identity()});
    }
    const auto wall_at_begin = std::chrono::milliseconds(timeline_.both().wall.unix_ms) + begin_.time_since_epoch();
    site.clock().set_wall_error((lasting(trace_.first_s) - wall_at_begin) % (7 * 24h));
    site.start(peers);
    for (const auto& peer : peers) timeline_.after(1s, [&site, peer] { site.link(peer.site, true); });
  }
}

void World::submit(std::size_t job) {
  const auto& wanted = trace_.jobs[job];
  const JobRequest request{
      .name = wanted.name, .user = wanted.user, .resources = resources_of(wanted, trace_.sites[wanted.home].pools)};
  if (is_told(job))
    tell(job, fmt::format("submitted at {}: {}, limit {:.0f} s", trace_.sites[wanted.home].name,
                          describe(request.resources), wanted.limit_s));
  ++open_;
  busy_until_ = std::max(busy_until_, timeline_.now());
  auto& site = sites_[options_.mode == Mode::central ? 0 : wanted.home];
  site.call({.user = wanted.user}, SubmitJobs{{{.request = request}}}, [this, job](const ApiReply& reply) {
    if (reply) return void(jobs_[std::get<Submitted>(*reply).jobs.front()] = job);
    tell(job, "refused: " + reply.error().text);
    --open_;
  });
}

void World::carry(const SiteName& from, const SiteName& to, Message message) {
  if (std::holds_alternative<CallForBids>(message)) ++result_.calls;
  if (const auto* award = std::get_if<Award>(&message)) result_.awards += award->tasks.size();
  const auto a = index_.at(from), b = index_.at(to);
  const auto rtt_ms = trace_.rtt_ms.empty() ? 4 : std::max(0.1, trace_.rtt_ms[a][b]);
  timeline_.after(lasting(rtt_ms / 2'000),
                  [this, a, b, sent = std::move(message)] { sites_[b].receive(sites_[a].name(), sent); });
}

// A moment later: a job's first records are on disk before its submission is answered.
void World::watch(const SiteName& at, const StoreRecord& record) {
  if (const auto* note = std::get_if<PutNote>(&record); note != nullptr && !options_.explain.empty())
    timeline_.after({}, [this, kept = *note] { tell_choice(jobs_.at(kept.job), kept.text); });
  const auto* put = std::get_if<PutRun>(&record);
  if (put == nullptr || put->record.state != RunState::confirmed) return;
  const auto run = put->record.key;
  if (std::exchange(queued_[run.job], run.epoch) == run.epoch) return;
  timeline_.after({}, [this, run, &site = sites_[index_.at(at)]] {
    const auto job = jobs_.at(run.job);
    const auto start = site.planner().expected_start(run, timeline_.now());
    if (result_.fates[job].queues++ == 0) result_.fates[job].promised_s = since_begin(start.value_or(timeline_.now()));
    if (start)
      tell(job, fmt::format("waits at {}, which expects to start it in {:.0f} s", site.name().value,
                            seconds(*start - timeline_.now())));
  });
}

void World::tell_choice(std::size_t job, const std::string& note) {
  using namespace client;
  if (!is_told(job)) return;
  const auto choice = nlohmann::json::parse(note, nullptr, false);
  tell(job, text_of(choice, "how"));
  for (const auto& site : list_of(choice, "sites")) {
    const auto said = site.contains("start") ? fmt::format("could start it in {:.0f} s", number_of(site, "start"))
                                             : text_of(site, "reason");
    result_.story.push_back(fmt::format("{:16}{}: {}", "", text_of(site, "site"), said));
  }
}

void World::started(const SiteName& at, const StartRun& command) {
  const auto job = jobs_.at(command.run.job);
  auto& fate = result_.fates[job];
  fate.start_s = since_begin(timeline_.now());
  fate.host = options_.mode == Mode::central ? std::stoul(command.allocation.pool) : index_.at(at);
  busy_until_ = std::max(busy_until_, timeline_.now() + lasting(trace_.jobs[job].run_s));
  queued_.erase(command.run.job);
  tell(job, fmt::format("starts at {} and runs for {:.0f} s", trace_.sites[fate.host].name, trace_.jobs[job].run_s));
  --open_;
  ++progress_;
}

}  // namespace

Replayed replay(const Trace& trace, const ReplayOptions& options, std::atomic<std::size_t>& progress) {
  return World(trace, options, progress).run();
}

}  // namespace hansa::replay
