#include "src/simulator/replay/replay.hpp"

#include <fmt/format.h>
#include <cmath>
#include <deque>
#include <numeric>

#include "protocol/billing/records/options.hpp"
#include "protocol/centre/passage.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/scheduling/placement/registry.hpp"
#include "src/simulator/engine/fake_signatures.hpp"
#include "src/simulator/engine/site.hpp"
#include "src/simulator/replay/files.hpp"
#include "src/simulator/replay/history_recording.hpp"
#include "src/simulator/replay/job_parts.hpp"
#include "src/simulator/replay/requests.hpp"
#include "src/simulator/replay/topology.hpp"
#include "src/site/config/tuning.hpp"

namespace hansa::replay {
namespace {

using namespace std::chrono_literals;

constexpr Duration probe_period = 10min;
// Before the first job, the sites learn of each other. An exchange of views in each period repairs what gossip missed.
constexpr Duration warm_up = 4 * probe_period;

class World {
 public:
  World(const Trace& trace, const ReplayOptions& options, std::atomic<std::size_t>& progress)
      : trace_(trace), options_(options), progress_(progress), rng_(options.seed) {}

  Replayed run() {
    begin_ = Instant{} + warm_up;
    build();
    for (const auto& job : trace_.jobs)
      result_.fates.push_back({.submit_s = job.submit_s + options_.moved_s_max * rng_.unit()});
    std::vector<std::size_t> order(trace_.jobs.size());
    std::iota(order.begin(), order.end(), 0);
    std::stable_sort(order.begin(), order.end(),
                     [&](auto a, auto b) { return result_.fates[a].submit_s < result_.fates[b].submit_s; });
    for (const auto job : order) {
      record_until(result_.fates[job].submit_s);
      const auto at = begin_ + lasting(result_.fates[job].submit_s);
      while (timeline_.step(at)) ++result_.events;
      timeline_.pass_to(at);
      submit(job);
    }
    // Give up 8 days after the last activity: a policy may admit a job only once a week, or never.
    while (open_ > 0 && timeline_.step(files_.is_busy() ? end_of_time : busy_until_ + 8 * 24h)) ++result_.events;
    const auto outputs_asked_for = timeline_.now() + (awaits_charges_ ? 1min : 0min);
    while (awaits_charges_ && timeline_.step(outputs_asked_for)) ++result_.events;
    while (files_.is_busy() && timeline_.step(end_of_time)) ++result_.events;
    result_.bytes_received = files_.bytes_received();
    return std::move(result_);
  }

 private:
  void build();
  void record_until(double end_s);
  void add_site(const TraceSite& site, std::vector<Pool> pools);
  std::vector<KnownSite> peers_of(std::size_t at) const;
  void submit(std::size_t job);
  void carry(const SiteName& from, const SiteName& to, Message message);
  void watch(const SiteName& at, const StoreRecord& record);
  void stage(const SiteName& at, const StagingCommand& command);
  void started(const SiteName& at, const StartRun& command);
  void finished(const RunRecord& run);
  bool is_reclaimable(std::size_t job) const { return options_.lends && trace_.jobs[job].is_reclaimable; }
  void charged(const Charge& charge);
  void tell_choice(std::size_t job, const std::string& note);
  std::pair<std::size_t, std::size_t> pool_called(std::size_t at, const std::string& name) const;
  std::size_t real_host(const SiteName& host, const RunKey& run) const;
  sim::RunPlan plan(std::size_t at, const RunKey& run) const;
  Duration one_way(std::size_t from, std::size_t to) const { return topology_.one_way(from, to); }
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
  Topology topology_{trace_, options_.mode == Mode::federated};
  sim::Timeline timeline_;
  sim::EventLog log_{timeline_, false};
  std::deque<sim::FakeSignatures> keys_;
  std::deque<sim::SimSite> sites_;
  std::map<SiteName, std::size_t> index_;
  std::map<JobId, std::size_t> jobs_;
  std::map<JobId, Epoch> queued_;
  Files files_{trace_, timeline_, [this](std::size_t site, StagingEvent event) {
                 busy_until_ = std::max(busy_until_, timeline_.now());
                 sites_[site].staged(std::move(event));
               }};
  bool awaits_charges_ = (trace_.has_accounts() || trace_.has_files()) && options_.mode != Mode::central;
  Instant begin_, busy_until_;
  std::size_t open_ = 0;  // jobs that have not started, or that await their charge
  Replayed result_;
};

void World::add_site(const TraceSite& site, std::vector<Pool> pools) {
  auto core = tuned_controller(site.config);
  core.site = {site.name};
  core.region = site.region;
  const auto gossip = core.membership;
  if (topology_.is_centre(sites_.size())) {
    core.centre = CentreOptions{.sums_every = gossip.period};
  } else {
    core.volumes = &files_.cache(sites_.size());
  }
  if (!topology_.centres().empty()) core.labels = {through_centres_label, std::string(charges_label)};
  core.membership = {.period = probe_period,
                     .gossip_every = gossip.gossip_every,
                     .gossip_fanout = gossip.gossip_fanout,
                     .message_bytes_max = gossip.message_bytes_max,
                     .push_pull_every = probe_period};
  for (std::size_t peer = 0; options_.mode == Mode::federated && peer < topology_.size(); ++peer)
    core.membership.known_round_trips[{topology_.site(peer).name}] =
        one_way(sites_.size(), peer) + one_way(peer, sites_.size());
  if (options_.mode != Mode::federated) {  // sites exchange no jobs, so announce and retry rarely
    if (options_.recording == nullptr) core.publisher = {24h, 24h, 24h};
    core.market.look_again = 24h;
  }
  core.copier.holders = 0;
  core.origin.history = core.host.retention = 1min;
  std::transform(pools.begin(), pools.end(), pools.begin(), completed);
  const auto equip = [score = *find_score(site.config.placement.score),
                      policy = options_.lends ? site.lending_policy : site.policy](ControllerParts& parts) {
    parts.score = score;
    parts.policy = policy;
  };
  index_[core.site] = sites_.size();
  sites_.emplace_back(sim::SimSiteOptions{.controller = core,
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
                                           .plan = std::bind_front(&World::plan, this, sites_.size()),
                                           .durable = std::bind_front(&World::watch, this),
                                           .leaves = [](const SiteName&, const Send&) {},
                                           .started = std::bind_front(&World::started, this),
                                           .ended = [](const SiteName&, const RunKey&) {},
                                           .stages = std::bind_front(&World::stage, this)});
}

std::vector<KnownSite> World::peers_of(std::size_t at) const {
  std::vector<KnownSite> peers;
  for (const auto& [name, other] : index_) {
    const bool is_outer = topology_.site(at).federation != topology_.site(other).federation;
    if (other != at && (!is_outer || (topology_.is_centre(at) && topology_.is_centre(other))))
      peers.push_back({.site = name, .identity = keys_[other].identity(), .is_outer = is_outer});
  }
  return peers;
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
  if (options_.mode == Mode::central)
    add_site({.name = "central", .config = trace_.sites.front().config, .lending_policy = trace_.central_lending}, all);
  for (const auto& centre : topology_.centres()) add_site(centre, {});
  for (auto& site : sites_) {
    const auto peers = options_.mode == Mode::federated ? peers_of(index_.at(site.name())) : std::vector<KnownSite>();
    const auto wall_at_begin = std::chrono::milliseconds(timeline_.both().wall.unix_ms) + begin_.time_since_epoch();
    const auto error = lasting(trace_.first_s) - wall_at_begin;
    site.clock().set_wall_error(trace_.first_s > trace_seconds_max ? error : error % (7 * 24h));
    site.start(peers);
    for (const auto& peer : peers) timeline_.after(1s, [&site, peer] { site.link(peer.site, true); });
  }
}

void World::record_until(double end_s) {
  auto* recording = options_.recording;
  while (recording != nullptr && recording->next_sample_s() < end_s) {
    while (timeline_.step(begin_ + lasting(recording->next_sample_s()))) ++result_.events;
    const auto& membership = sites_.front().controller().membership();
    if (options_.mode == Mode::central) {
      recording->sample_central(membership.own_digest()->value);
    } else {
      recording->sample(membership);
    }
  }
}

void World::submit(std::size_t job) {
  const auto& wanted = trace_.jobs[job];
  auto& site = sites_[options_.mode == Mode::central ? 0 : wanted.home];
  auto request = request_of(trace_, job, site.clock().both().wall);
  if (options_.mode == Mode::central) {  // the central site is in every region, and has all files
    request.wishes.region.clear();
    request.volumes.clear();
    request.bundle_bytes = 0;
  }
  if (is_reclaimable(job)) {
    request.reclaimable.wished = request.requeue = true;
    request.checkpoint = "state";
  }
  if (is_told(job))
    tell(job, fmt::format("submitted at {}: {}, limit {:.0f} s", trace_.sites[wanted.home].name,
                          describe(request.resources), wanted.limit_s));
  ++open_;
  busy_until_ = std::max(busy_until_, timeline_.now() + lasting(wanted.deadline_s));
  site.call({.user = wanted.user}, SubmitJobs{{{.request = request}}}, [this, job](const ApiReply& reply) {
    if (!reply) {
      tell(job, "refused: " + reply.error().text);
      return void(--open_);
    }
    const auto& accepted = std::get<Submitted>(*reply);
    jobs_[accepted.jobs.front()] = job;
    result_.fates[job].has_deadline_promised = trace_.jobs[job].deadline_s > 0 && accepted.deadline_warning.empty();
  });
}

void World::carry(const SiteName& from, const SiteName& to, Message message) {
  if (std::holds_alternative<CallForBids>(message)) ++result_.calls;
  if (const auto* award = std::get_if<Award>(&message)) result_.awards += award->tasks.size();
  auto a = index_.at(from), b = index_.at(to);
  // A trace may have site names that are invalid in a signed list of charges. Hosts would resend such a list for ever,
  // so the simulator acknowledges it here.
  if (const auto* ask = std::get_if<AskCharges>(&message);
      ask != nullptr && !(parse_site_name(from.value) && parse_site_name(to.value))) {
    message = ChargesAck{.heads = ask->heads, .over = ask->runs};
    std::swap(a, b);
  }
  timeline_.after(one_way(a, b),
                  [this, a, b, sent = std::move(message)] { sites_[b].receive(sites_[a].name(), sent); });
}

// Handles records in a later event, because a job's first records are stored before its submission is answered.
void World::watch(const SiteName& at, const StoreRecord& record) {
  if (const auto* note = std::get_if<PutNote>(&record); note != nullptr && !options_.explain.empty())
    timeline_.after({}, [this, kept = *note] { tell_choice(jobs_.at(kept.job), kept.text); });
  if (const auto* charge = std::get_if<PutCharge>(&record); charge != nullptr && awaits_charges_) {
    if (charge->row->host == at && !is_alias(charge->row->charge.value.run.job.store))
      timeline_.after({}, [this, row = charge->row] { charged(row->charge.value); });
  }
  if (const auto* put = std::get_if<PutDocument>(&record); put != nullptr && put->name.starts_with(passage_documents)) {
    if (const auto passage = decode_passage(put->bytes)) jobs_[passage->run_at_host().job] = jobs_.at(passage->run.job);
  }
  const auto* put = std::get_if<PutRun>(&record);
  if (put != nullptr && put->record.state == RunState::finished && put->record.request->reclaimable.wished)
    finished(put->record);
  if (put == nullptr || put->record.state != RunState::confirmed) return;
  const auto run = put->record.key;
  if (std::exchange(queued_[run.job], run.epoch) == run.epoch) return;
  timeline_.after({}, [this, run, &site = sites_[index_.at(at)]] {
    const auto job = jobs_.at(run.job);
    const auto start = site.planner().expected_start(run, timeline_.now());
    if (result_.fates[job].parts.empty() && result_.fates[job].queues++ == 0)
      result_.fates[job].promised_s = since_begin(start.value_or(timeline_.now()));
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
  JobPart part{.epoch = command.run.epoch, .start_s = since_begin(timeline_.now()), .is_lent = command.loan.exists()};
  std::tie(part.host, part.pool) = pool_called(index_.at(at), command.allocation.pool);
  part.run_s = rest_s(fate, run_s_in(trace_, trace_.jobs[job], trace_.sites[part.host].pools[part.pool]));
  busy_until_ = std::max(busy_until_, timeline_.now() + lasting(part.run_s));
  queued_.erase(command.run.job);
  tell(job, fmt::format("starts at {} and runs for {:.0f} s", trace_.sites[part.host].name, part.run_s));
  if (is_reclaimable(job)) fate.parts.push_back(part);
  if (fate.parts.size() > 1) return;
  std::tie(fate.start_s, fate.run_s, fate.host, fate.pool) = std::tie(part.start_s, part.run_s, part.host, part.pool);
  fate.end_s = part.start_s + part.run_s;
  if (!awaits_charges_ && fate.parts.empty()) --open_;
  ++progress_;
}

// Ends a run of a reclaimable job. It may be called again, since each acknowledgement rewrites the run's record.
void World::finished(const RunRecord& run) {
  const auto job = jobs_.at(run.key.job);
  auto& fate = result_.fates[job];
  const auto& part = fate.parts.back();
  if (part.epoch != run.key.epoch || part.is_over) return;
  end_last_part(fate, *run.outcome, run_s_in(trace_, trace_.jobs[job], trace_.sites[part.host].pools[part.pool]));
  if (part.is_reclaimed) return tell(job, "has saved its state and left: " + run.outcome->reason.text());
  --open_;
}

void World::charged(const Charge& charge) {
  const auto job = jobs_.at(charge.run.job);
  auto& fate = result_.fates[job];
  const auto cost = static_cast<double>(charge.amount.millionths) / one_million;
  fate.cost += cost;
  fate.energy.kwh += charge.energy.kwh;
  fate.energy.co2_kg += charge.energy.co2_kg;
  fate.energy.knows_co2 |= charge.energy.knows_co2;
  tell(job, "ends, and is charged " + format_money({charge.amount, charge.agreement.terms.price.currency}));
  if (fate.parts.empty()) return void(--open_);
  fate.parts.back().cost = cost;
  fate.parts.back().energy = charge.energy;
}

// Returns the indexes in the trace of the pool's site and of the pool. The central site has all pools in that order.
std::pair<std::size_t, std::size_t> World::pool_called(std::size_t at, const std::string& name) const {
  const auto& pools = sites_[at].pools();
  auto place = static_cast<std::size_t>(std::ranges::find(pools, name, &Pool::name) - pools.begin());
  if (options_.mode != Mode::central) return {at, place};
  std::size_t site = 0;
  for (; place >= trace_.sites[site].pools.size(); ++site) place -= trace_.sites[site].pools.size();
  return {site, place};
}

sim::RunPlan World::plan(std::size_t at, const RunKey& run) const {
  return {.duration_in =
              [this, at, job = jobs_.at(run.job)](const std::string& name) {
                const auto [site, pool] = pool_called(at, name);
                return lasting(
                    rest_s(result_.fates[job], run_s_in(trace_, trace_.jobs[job], trace_.sites[site].pools[pool])));
              },
          .saves_for = lasting(saving_s)};
}

// Files travel straight between origin and host, also if the origin knows only a centre.
std::size_t World::real_host(const SiteName& host, const RunKey& run) const {
  const auto known = index_.at(host);
  return topology_.is_centre(known) ? result_.fates[jobs_.at(run.job)].runs().back().host : known;
}

// Handles the command in a later event, because the job's submission may not have been answered yet.
void World::stage(const SiteName& name, const StagingCommand& command) {
  timeline_.after({}, [this, at = index_.at(name), command] {
    if (const auto* drop = std::get_if<DropRunFiles>(&command)) files_.drop(at, drop->run);
    if (const auto* fetch = std::get_if<FetchInputs>(&command)) {
      const auto job = jobs_.at(fetch->run.job);
      const auto gb = trace_.jobs[job].input_gb + (result_.fates[job].parts.empty() ? 0 : checkpoint_gb);
      const auto bytes =
          files_.fetch(at, options_.mode == Mode::central ? 0 : trace_.jobs[job].home, *fetch, bytes_of(gb));
      if (bytes > 0)
        tell(job, sites_[at].name().value + " fetches " + client::format_bytes(static_cast<double>(bytes)));
    }
    if (const auto* collect = std::get_if<CollectOutputs>(&command))
      files_.collect(at, *collect, bytes_of(trace_.jobs[jobs_.at(collect->run.job)].output_gb));
    if (const auto* bring = std::get_if<BringCheckpoint>(&command))
      files_.bring(at, real_host(bring->host, bring->run), *bring,
                   bytes_of(trace_.jobs[jobs_.at(bring->run.job)].input_gb));
    if (const auto* pull = std::get_if<PullOutputs>(&command))
      files_.pull(at, real_host(pull->host, pull->run), pull->run,
                  bytes_of(trace_.jobs[jobs_.at(pull->run.job)].output_gb));
  });
}

}  // namespace

Replayed replay(const Trace& trace, const ReplayOptions& options, std::atomic<std::size_t>& progress) {
  return World(trace, options, progress).run();
}

}  // namespace hansa::replay
