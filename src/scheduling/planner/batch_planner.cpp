#include "src/scheduling/planner/batch_planner.hpp"

#include <algorithm>

namespace hansa {
namespace {

// A brief run takes no longer.
constexpr Duration brief = std::chrono::seconds(3);
// Of `ahead_max`: so many runs may stand in the batch system's line behind brief ones.
constexpr std::size_t brief_factor = 8;

// What occupies units until `end`, whatever it is.
Shared<JobRequest> until(Instant end, Instant now) {
  JobRequest request;
  request.resources.time_limit = end >= end_of_time ? forever : std::max(Duration{0}, end - now);
  return Shared<JobRequest>(std::move(request));
}

// Whether a run gets more nodes, the batch system decides.
QueueEntry at_its_fewest(QueueEntry entry) {
  entry.may_grow = false;
  return entry;
}

// Slurm accepts a job that breaks a rule of its partition, account or QOS, and lets it wait until the rule changes.
bool is_barred_by_rule(std::string_view reason) {
  constexpr std::string_view parts[] = {
      "PartitionTimeLimit", "PartitionNodeLimit", "PartitionConfig", "PerJob",        "PerNode", "QOSMin",
      "NotAllowed",         "InvalidAccount",     "InvalidQOS",      "BadConstraints"};
  return std::ranges::any_of(parts, [&](auto part) { return reason.find(part) != reason.npos; });
}

std::uint32_t wait_in_seconds(Instant at, Instant now) {
  if (at <= now) return 0;
  const auto wait = std::chrono::ceil<std::chrono::seconds>(at - now).count();
  return static_cast<std::uint32_t>(std::min<std::int64_t>(wait, ~std::uint32_t{0}));
}

}  // namespace

BatchPlanner::BatchPlanner(std::vector<Pool> pools, BatchOptions options)
    : timetable_(std::move(pools)), options_(options) {}

// --- Entries --------------------------------------------------------------------------------------------------------

void BatchPlanner::put(const QueueEntry& entry) {
  if (handed_.contains(entry.run)) remove(entry.run);  // it was handed over and came back
  waiting_.insert_or_assign(entry.run, entry);
  timetable_.put(at_its_fewest(entry));
}

void BatchPlanner::remove(const RunKey& run) {
  waiting_.erase(run);
  handed_.erase(run);
  timetable_.remove(run);
}

// Found at a restart: where it is, the next report says.
void BatchPlanner::occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
                          Instant since) {
  remove(run);
  handed_[run] = {.entry = {.run = run, .request = request, .queued_at = since},
                  .at = since,
                  .allocation = allocation,
                  .end = end_after(since, request->resources.time_limit)};
  handed_[run].allocation.per_node += overhead_in(allocation.pool);
  timetable_.occupy(run, request, handed_[run].allocation, since);
}

void BatchPlanner::hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) {
  put(entry);
  timetable_.hold_becomes(bid, at_its_fewest(entry), now, until);
}

// --- What the batch system says -------------------------------------------------------------------------------------

void BatchPlanner::learn(const LoadReported& load, Instant now) {
  if (load.offer && load.offer->pools != pools()) replace_pools(load.offer->pools, now);
  outlooks_ = load.pools;
  reserved_later_ = load.reserved_later;
  for (const auto& outlook : outlooks_) timetable_.set_limits(outlook.pool, outlook.limits);
  timetable_.learn(load, now);
  learn_running(load, now);
  learn_waiting(load, now);
  learn_owners(load);
}

// An owner's run that was handed ahead claims as the batch system's own jobs do.
void BatchPlanner::learn_owners(const LoadReported& load) {
  auto owners = load.owners_wait;
  for (const auto& wait : load.waits) {
    const auto handed = wait.reason == "Resources" ? handed_.find(wait.run) : handed_.end();
    if (handed == handed_.end() || handed->second.stand != Stand::in_line ||
        handed->second.entry.tenure != Tenure::owner)
      continue;
    const auto& wanted = handed->second.allocation;
    owners.push_back({wait.run, wanted.pool, {static_cast<std::uint32_t>(wanted.nodes.size()), wanted.per_node}});
  }
  timetable_.set_owners_waiting(std::move(owners));
}

void BatchPlanner::replace_pools(const std::vector<Pool>& offered, Instant now) {
  const auto former = std::exchange(timetable_, EasyPlanner(offered));
  timetable_.take_loans_of(former);
  if (shares_ != nullptr) timetable_.follow_shares(*shares_);
  timetable_.close_nodes(closed_);
  for (auto& [run, handed] : handed_) {
    if (handed.stand == Stand::in_line) {
      stand_in_line(run, handed);
    } else if (handed.stand != Stand::blocked) {
      timetable_.occupy(run, until(handed.end, now), handed.allocation, now);
    }
  }
  for (const auto& [run, entry] : waiting_) timetable_.put(at_its_fewest(entry));
}

NodeResources BatchPlanner::overhead_in(const std::string& pool) const {
  const auto found = std::ranges::find(pools(), pool, &Pool::name);
  return found == pools().end() ? NodeResources{} : found->sizing.overhead;
}

void BatchPlanner::learn_running(const LoadReported& load, Instant now) {
  for (const auto& use : load.uses) {
    const auto handed = handed_.find(use.run);
    if (use.foreign || handed == handed_.end()) continue;
    auto& run = handed->second;
    if (run.stand == Stand::on_nodes && run.allocation == use.allocation) continue;
    run.stand = Stand::on_nodes;
    run.allocation = use.allocation;
    run.end = use.end;
    timetable_.occupy(use.run, until(use.end, now), use.allocation, now);
  }
}

// A run may wait and take units all the same, as a pod does whose image is being pulled.
void BatchPlanner::learn_waiting(const LoadReported& load, Instant now) {
  std::set<RunKey> on_nodes;
  for (const auto& use : load.uses) on_nodes.insert(use.run);
  for (const auto& wait : load.waits) {
    const auto handed = handed_.find(wait.run);
    if (handed == handed_.end() || on_nodes.contains(wait.run)) continue;
    auto& run = handed->second;
    run.expected = wait.start;
    run.is_held = wait.reason.starts_with("JobHeld");
    if (now - run.at < options_.patience) continue;
    if (run.is_held || is_barred_by_rule(wait.reason)) {
      run.stand = Stand::blocked;
      timetable_.remove(wait.run);
    } else if (run.stand != Stand::in_line) {
      stand_in_line(wait.run, run);
    }
  }
}

// In the timetable it waits, and is never ready: it keeps its place and takes no units.
void BatchPlanner::stand_in_line(const RunKey& run, Handed& handed) {
  handed.stand = Stand::in_line;
  timetable_.remove(run);
  auto entry = handed.entry;
  entry.ready = false;
  entry.owner = 0;  // its order is the batch system's now
  timetable_.put(entry);
}

void BatchPlanner::learn_run_time(const JobRequest& request, Duration elapsed) {
  if (brief_kinds_.size() >= RunTimes::kinds_max) brief_kinds_.clear();
  const auto kind = RunTimes::kind_of(request);
  if (elapsed <= brief) {
    brief_kinds_.insert(kind);
  } else {
    brief_kinds_.erase(kind);
  }
}

const LoadReported::Outlook* BatchPlanner::outlook_of(const std::string& pool) const {
  const auto found =
      std::find_if(outlooks_.begin(), outlooks_.end(), [&](const auto& each) { return each.pool == pool; });
  return found == outlooks_.end() ? nullptr : &*found;
}

// By the nearest of the three sizes that is not smaller.
Instant BatchPlanner::outlook_start(const Estimate& estimate) const {
  const auto* outlook = outlook_of(estimate.pool);
  if (outlook == nullptr) return Instant{};
  const auto pool =
      std::find_if(pools().begin(), pools().end(), [&](const Pool& p) { return p.name == estimate.pool; });
  const auto units = estimate.shape.units(*pool);
  if (units <= 1) return outlook->small;
  return units <= std::max<std::uint64_t>(1, pool->units() / 4) ? outlook->middle : outlook->large;
}

// --- What is handed over --------------------------------------------------------------------------------------------

std::vector<StartDecision> BatchPlanner::starts(Instant now) {
  auto out = timetable_.starts(now);
  for (const auto& decision : out) {
    if (waiting_.contains(decision.run)) hand_over(decision.run, now).allocation = decision.allocation;
  }
  hand_ahead(now, out);
  for (auto& decision : out) decision.allocation.per_node -= overhead_in(decision.allocation.pool);
  return out;
}

BatchPlanner::Handed& BatchPlanner::hand_over(const RunKey& run, Instant now) {
  auto entry = std::move(waiting_.extract(run).mapped());
  const bool is_brief = brief_kinds_.contains(RunTimes::kind_of(*entry.request));
  const auto end = end_after(now, entry.request->resources.time_limit);
  return handed_[run] = {.entry = std::move(entry), .at = now, .is_brief = is_brief, .end = end};
}

// In every pool that the run may have.
bool BatchPlanner::others_wait_everywhere(const QueueEntry& entry) const {
  bool fits = false;
  for (const auto& pool : pools()) {
    if (!entry.may_use(pool.name) || !shape_in(pool, entry.request->resources)) continue;
    const auto* outlook = outlook_of(pool.name);
    if (outlook == nullptr || !outlook->others_wait) return false;
    fits = true;
  }
  return fits;
}

// A brief run that is still there after a while was none.
std::size_t BatchPlanner::room_ahead(bool others_wait, Instant now) const {
  std::size_t in_line = 0, ending = 0;
  for (const auto& [run, handed] : handed_) {
    if (handed.stand == Stand::blocked) continue;
    if (others_wait ? handed.stand != Stand::on_nodes : handed.stand == Stand::in_line) {
      ++in_line;
    } else if (handed.is_brief && now - handed.at < options_.patience) {
      ++ending;
    }
  }
  const auto most = others_wait ? options_.ahead_max : std::min(2 * ending, brief_factor * options_.ahead_max);
  return most - std::min(most, in_line);
}

// The first of those that wait here. The batch system will choose their nodes.
void BatchPlanner::hand_ahead(Instant now, std::vector<StartDecision>& out) {
  const bool others_wait = std::any_of(outlooks_.begin(), outlooks_.end(), [](auto& pool) { return pool.others_wait; });
  std::set<RunKey> hopeless;
  const auto may_go = [&](const RunKey& run) {
    return !hopeless.contains(run) && (!others_wait || others_wait_everywhere(waiting_.at(run)));
  };
  for (auto room = waiting_.empty() ? 0 : room_ahead(others_wait, now); room > 0; --room) {
    const auto next = timetable_.first_in_line(now, may_go);
    if (!next) return;
    const auto run = *next;
    const auto& entry = waiting_.at(run);
    const auto estimate = timetable_.estimate(*entry.request, now, entry.pools);
    if (!estimate || estimate->start >= end_of_time || timetable_.has_closed_nodes(estimate->pool)) {
      hopeless.insert(run);
      continue;
    }
    Allocation allocation{.pool = estimate->pool, .per_node = estimate->shape.per_node};
    for (std::uint32_t node = 0; node < estimate->shape.nodes; ++node) allocation.nodes.push_back({.node = node});
    stand_in_line(run, hand_over(run, now));
    handed_.at(run).allocation = allocation;
    out.push_back({run, std::move(allocation)});
  }
}

// --- Looking ahead --------------------------------------------------------------------------------------------------

std::size_t BatchPlanner::reservations_before(Instant end) const {
  return static_cast<std::size_t>(
      std::count_if(reserved_later_.begin(), reserved_later_.end(), [&](const auto& each) { return each.from < end; }));
}

// For a run that lasts into a reservation, its nodes are as good as taken already.
template <class Ask>
auto BatchPlanner::with_reservations(Instant before, Instant now, Ask ask) {
  if (reservations_before(before) == 0) return ask();
  for (const auto& [from, use] : reserved_later_) {
    if (from < before) timetable_.occupy_for_others(use.run, use.allocation, std::max(now, use.end));
  }
  timetable_.forget_estimates();
  auto answer = ask();
  timetable_.forget_estimates();
  for (const auto& [from, use] : reserved_later_) {
    if (from < before) timetable_.remove(use.run);
  }
  return answer;
}

// Units that are free here, but not for us, are held for nobody.
std::optional<Estimate> BatchPlanner::hold(const BidId& bid, const Shared<JobRequest>& request, Instant now,
                                           Instant until, const PoolNames& only) {
  if (reservations_before(end_after(now, request->resources.time_limit)) > 0) {
    const auto estimated = estimate(*request, now, only);
    if (!estimated || estimated->start > now) return std::nullopt;
  }
  auto held = timetable_.hold(bid, request, now, until, only);
  if (held && outlook_start(*held) > now) {
    timetable_.release(bid);
    return std::nullopt;
  }
  if (held) held->shape.per_node -= overhead_in(held->pool);
  return held;
}

std::optional<Estimate> BatchPlanner::estimate(const JobRequest& request, Instant now, const PoolNames& only,
                                               std::uint32_t /*load_percent*/, ShareId owner) {
  auto estimated = timetable_.estimate(request, now, only, 0, owner);
  for (std::size_t counted = 0; estimated && estimated->start < end_of_time;) {
    const auto end = end_after(estimated->start, request.resources.time_limit);
    if (reservations_before(end) <= counted) break;
    counted = reservations_before(end);
    estimated = with_reservations(end, now, [&] { return timetable_.estimate(request, now, only, 0, owner); });
  }
  if (!estimated || estimated->start >= end_of_time) return std::nullopt;
  estimated->start = std::max(estimated->start, outlook_start(*estimated));
  estimated->shape.per_node -= overhead_in(estimated->pool);
  return estimated;
}

std::optional<Instant> BatchPlanner::expected_start(const RunKey& run, Instant now) {
  const auto handed = handed_.find(run);
  if (handed != handed_.end() && handed->second.is_held) return std::nullopt;  // so it is not moved either
  if (handed != handed_.end() && handed->second.stand == Stand::blocked) return end_of_time;
  if (handed != handed_.end() && handed->second.expected < end_of_time) return std::max(now, handed->second.expected);
  const auto start = timetable_.expected_start(run, now);
  return start && *start < end_of_time ? start : std::nullopt;
}

// The rest of the order is the batch system's.
QueueFacts BatchPlanner::facts_of(const RunKey& run) const {
  const auto facts = waiting_.contains(run) ? timetable_.facts_of(run) : QueueFacts{};
  return {.has_turn = facts.has_turn, .gives_way = facts.gives_way, .reclaims = facts.reclaims};
}

std::vector<PoolDigest> BatchPlanner::digest(Instant now) {
  const auto usual_end = now + ResourceRequest{}.time_limit;
  auto digests = with_reservations(usual_end, now, [&] { return timetable_.digest(now); });
  for (auto& pool : digests) {
    const auto* outlook = outlook_of(pool.pool);
    if (outlook == nullptr) continue;
    pool.wait_small_s = std::max(pool.wait_small_s, wait_in_seconds(outlook->small, now));
    pool.wait_middle_s = std::max(pool.wait_middle_s, wait_in_seconds(outlook->middle, now));
    pool.wait_large_s = std::max(pool.wait_large_s, wait_in_seconds(outlook->large, now));
    if (outlook->small > now) pool.units_free = 0;
  }
  return digests;
}

}  // namespace hansa
