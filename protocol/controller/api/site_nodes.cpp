#include "protocol/controller/api/site_nodes.hpp"

#include <algorithm>

#include "hansa/types/host_list.hpp"

namespace hansa {
namespace {

bool has_worked(const Outcome& outcome) {
  return outcome.state == FinalState::completed || outcome.usage.elapsed > EarlyFailures::soon;
}

// Whether a broken node could have caused this outcome. Cancels, limits, reclaims and lost results never count.
bool may_be_fault_of_node(const Outcome& outcome) {
  const auto code = outcome.reason.coded->code;
  return (outcome.state == FinalState::failed || outcome.state == FinalState::node_fail) &&
         code != ReasonCode::machine_restarted && code != ReasonCode::result_lost;
}

// Expands the hosts in a text such as "a100[node[3-4]]". Under Slurm a job can forge the text, so the count is limited.
EarlyFailures::Nodes hosts_in_where(std::string_view where) {
  constexpr std::size_t named_hosts_max = 1'024;
  const auto bracket = where.find('[');
  if (bracket == std::string_view::npos || !where.ends_with(']')) return {};
  const auto hosts = expand_host_list(where.substr(bracket + 1, where.size() - bracket - 2));
  return hosts && hosts->size() <= named_hosts_max ? *hosts : EarlyFailures::Nodes();
}

// `run` is null if the use is not of a job that came through Hansa.
void add_use_to_nodes(const Pool& pool, const LoadReported::Use& use, const RunRecord* run,
                      std::vector<NodeView>& nodes) {
  if (use.allocation.pool != pool.name) return;
  const auto units = pool.has_accelerators() ? use.allocation.per_node.accelerators : use.allocation.per_node.cores;
  for (const auto& share : use.allocation.nodes) {
    if (share.node >= nodes.size()) continue;
    auto& node = nodes[share.node];
    if (use.is_job()) node.units_used = std::min(node.units, node.units_used + units);
    if (use.is_down) node.units_down += units;
    if (!use.is_job() && !use.is_down) node.is_reserved = true;
    if (run != nullptr) node.jobs.push_back({run->key, format_job(run->origin, run->key.job), units});
  }
}

}  // namespace

const LoadReported& SiteNodes::load() const {
  static const LoadReported none{};
  return planner_.load() ? *planner_.load() : none;
}

LoadReported::Node SiteNodes::node_at(const std::string& pool, std::uint32_t number) const {
  const auto named = load().nodes.find(pool);
  auto node =
      named != load().nodes.end() && number < named->second.size() ? named->second[number] : LoadReported::Node{};
  if (node.name.empty()) node.name = std::to_string(number);
  return node;
}

EarlyFailures::Nodes SiteNodes::names_in(const Allocation& allocation) const {
  EarlyFailures::Nodes names;
  for (const auto& share : allocation.nodes) names.push_back(node_at(allocation.pool, share.node).name);
  return names;
}

EarlyFailures::Nodes SiteNodes::nodes_of_ended(const RunRecord& run) const {
  return has_batch_system_ ? hosts_in_where(run.outcome->where) : names_in(*run.allocation);
}

void SiteNodes::follow(WallTime now, const RunKey& key) {
  young_.erase(key);
  const auto* found = host_.find(key);
  if (found == nullptr || found->record.allocation->pool.empty()) return;
  const auto& run = found->record;
  const auto& outcome = *run.outcome;
  const bool failed_to_start = run.state == RunState::returned && run.return_reason == ReturnReason::start_failed;
  const auto started = std::min(now, failed_to_start ? outcome.ended : outcome.started);  // a node's clock may lead
  if (!started.known()) return;
  if (run.state == RunState::started && found->looked && !found->collecting) young_[key] = started;
  if (run.state != RunState::finished && !failed_to_start) return;
  if (!failed_to_start && has_worked(outcome))
    return failures_.worked(run.allocation->pool, nodes_of_ended(run), started);
  if (!failed_to_start && !may_be_fault_of_node(outcome)) return;
  failures_.failed(run.allocation->pool, nodes_of_ended(run), account_holder(run.origin, run.request->user),
                   {key, run.origin, started, failed_to_start ? run.text.why() : outcome.reason.why()});
}

// Counts a node as working once a job has run there for EarlyFailures::soon, since the job's end may be days away.
void SiteNodes::count_survivors(WallTime now) {
  const auto count = [&](const std::pair<const RunKey, WallTime>& young, const Allocation& allocation) {
    const bool has_survived = young.second.unix_ms < now.unix_ms - EarlyFailures::soon.count();
    if (has_survived) failures_.worked(allocation.pool, names_in(allocation), young.second);
    return has_survived;
  };
  if (!has_batch_system_) {
    std::erase_if(young_, [&](const auto& young) {
      const auto* run = host_.find(young.first);
      return run == nullptr || count(young, *run->record.allocation);
    });
  }
  for (const auto& use : load().uses) {
    const auto young = young_.find(use.run);
    if (young != young_.end() && count(*young, use.allocation)) young_.erase(young);
  }
}

std::vector<FailureStreak> SiteNodes::open_failures(WallTime now) {
  count_survivors(now);
  auto streaks = failures_.streaks(now);
  std::erase_if(streaks, [&](const FailureStreak& streak) {
    const auto nodes = load().nodes.find(streak.place.pool);
    if (streak.place.node.empty() || nodes == load().nodes.end()) return false;
    const auto node = std::ranges::find(nodes->second, streak.place.node, &LoadReported::Node::name);
    return node != nodes->second.end() && !node->closed.empty();
  });
  return streaks;
}

std::vector<NodeView> SiteNodes::nodes_of(const Pool& pool) const {
  std::vector<NodeView> nodes;
  for (std::uint32_t number = 0; number < pool.nodes; ++number) {
    const auto node = node_at(pool.name, number);
    nodes.push_back({.place = {pool.name, node.name}, .units = pool.units_per_node(), .why_closed = node.closed});
  }
  for (const auto& use : load().uses) {
    const auto* run = use.foreign ? nullptr : host_.find(use.run);
    if (use.foreign) add_use_to_nodes(pool, use, nullptr, nodes);
    if (run != nullptr && Host::occupies(*run)) add_use_to_nodes(pool, use, &run->record, nodes);
  }
  if (has_batch_system_) return nodes;
  for (const auto& [key, run] : host_.runs()) {
    if (Host::occupies(run)) add_use_to_nodes(pool, {.allocation = *run.record.allocation}, &run.record, nodes);
  }
  return nodes;
}

NodeList SiteNodes::list(WallTime now) {
  count_survivors(now);
  NodeList all{.failures = failures_.streaks(now), .is_current = !has_batch_system_ || planner_.load() != nullptr};
  for (const auto& pool : planner_.pools()) {
    for (auto& node : nodes_of(pool)) all.nodes.push_back(std::move(node));
  }
  return all;
}

}  // namespace hansa
