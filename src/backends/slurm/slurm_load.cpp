#include "src/backends/slurm/slurm_load.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "messages/pools.hpp"
#include "src/backends/slurm/partition_rules.hpp"

namespace hansa {
namespace {

// The names in "--reservation=a,b", wherever that stands in these lines.
std::set<std::string> reservations_in(const std::vector<std::string>& lines) {
  constexpr std::string_view option = "--reservation=";
  std::set<std::string> names;
  for (const auto& line : lines) {
    const auto at = line.find(option);
    if (at == std::string::npos) continue;
    const auto rest = line.substr(at + option.size());
    std::istringstream list(rest.substr(0, rest.find(' ')));
    for (std::string name; std::getline(list, name, ',');) names.insert(name);
  }
  return names;
}

// As Slurm says it of a job that waits for such a partition; empty for one that is up.
std::string partition_reason(const slurm::Node& node) {
  if (node.partition_state.empty() || node.partition_state == "up") return {};
  return node.partition_state == "down" ? "PartitionDown" : "PartitionInactive";
}

template <class Number>
Number beyond(Number all, Number part) {
  return all - std::min(all, part);
}

std::uint32_t share(std::uint64_t whole, std::uint32_t parts) {
  return static_cast<std::uint32_t>((whole + parts - 1) / std::max(1u, parts));
}

// Of each of its nodes.
NodeResources share_of(const slurm::Job& job) {
  return {.accelerators = share(job.accelerators, job.node_count),
          .cores = share(job.cpus, job.node_count),
          .memory_mib = job.memory_mib / std::max(1u, job.node_count)};
}

// sinfo may have counted a job that was over when squeue was asked.
std::map<std::string, NodeResources> listed_use_of(const SlurmState& state) {
  constexpr std::int64_t clocks_s = 2;
  if (state.listed_use) return *state.listed_use;
  std::map<std::string, NodeResources> use;
  for (const auto& job : state.jobs) {
    const bool was_over = job.phase() == slurm::JobPhase::over && job.end_s + clocks_s < state.nodes_asked_s;
    if (was_over || job.phase() == slurm::JobPhase::waiting) continue;
    for (const auto& name : job.nodes) use[name] += share_of(job);
  }
  return use;
}

// Then the jobs of a pool need not go to the partition of its name.
bool options_choose_partition(const SlurmSettings& settings) {
  auto words = settings.arguments;
  for (const auto& line : settings.origin_arguments) {
    for (const auto word : trimmed_cells(line, ' ')) words.emplace_back(word);
  }
  return !slurm::option_among(words, "--partition", "-p").empty();
}

// Builds one report. Which accelerators a job has Slurm does not say in squeue; they are dealt out in the jobs' order.
class Builder {
 public:
  Builder(const SlurmPools& pools, const std::set<RunKey>& ours, WallOffset& clock)
      : pools_(pools), ours_(ours), clock_(clock), dealt_(pools.pools.size()) {
    for (std::size_t pool = 0; pool < pools.partitions.size(); ++pool) {
      report.pools.push_back({.pool = pools.pools[pool].name});
      const auto& names = pools.partitions[pool].nodes;
      dealt_[pool].resize(names.size());
      const auto count = std::min<std::size_t>(names.size(), pools.pools[pool].nodes);
      for (std::size_t node = 0; node < count; ++node) places_[names[node]].emplace_back(pool, node);
      auto& named = report.nodes[pools.pools[pool].name];
      for (std::size_t node = 0; node < count; ++node) named.push_back({.name = names[node]});
    }
  }

  // Jobs that are submitted into a reservation run on its nodes alone, and not before it begins.
  void add_own(const slurm::Reservation& reservation, bool is_for_all_jobs) {
    if (reservation.is_active) reserved_.insert(reservation.nodes.begin(), reservation.nodes.end());
    if (!is_for_all_jobs || reservation.is_flexible) return;
    const auto from = reservation.is_active ? Instant{} : clock_.instant_of(reservation.start_s);
    for (const auto& name : reservation.nodes) {
      auto& first = own_from_.try_emplace(name, from).first->second;
      first = std::min(first, from);
    }
  }

  void add_foreign(const slurm::Reservation& reservation, std::size_t number) {
    if (reservation.is_active) reserved_.insert(reservation.nodes.begin(), reservation.nodes.end());
    const auto cores = share(reservation.cpus, static_cast<std::uint32_t>(reservation.nodes.size()));
    for (const auto& [pool, nodes] : by_pool(reservation.nodes)) {
      auto use = whole(foreign_key(Taker::reservation, pool, number), pool, nodes);
      use.end = clock_.instant_of(reservation.end_s);
      use.reservation = reservation.name;
      if (reservation.cpus > 0 && reservation.cpus < cores_of(reservation.nodes)) {
        use.allocation.per_node = {.cores = std::min(cores, use.allocation.per_node.cores)};
        for (auto& node : use.allocation.nodes) node.accelerators.clear();
      } else if (reservation.is_active) {
        for (const auto node : nodes) of_others_.emplace(pool, node);
      }
      if (reservation.is_active) report.uses.push_back(use);
      if (!reservation.is_active) report.reserved_later.push_back({clock_.instant_of(reservation.start_s), use});
    }
  }

  // After reservations and jobs. A node that Slurm no longer has in the pool's partition takes nothing in.
  void add_nodes(const SlurmState& state) {
    seen_ = listed_use_of(state);
    std::map<std::pair<std::string_view, std::string_view>, const slurm::Node*> known;
    for (const auto& node : state.nodes) known[{node.partition, node.name}] = &node;
    std::set<std::size_t> open;
    for (const auto& [name, places] : places_) {
      for (const auto& [pool, number] : places) {
        const auto* node = known[{pools_.partitions[pool].partition, name}];
        report.pools[pool].closed = node ? add_node(*node, pool, number, state.now_s) : close(pool, number);
        if (report.pools[pool].closed.empty()) open.insert(pool);
        report.nodes[pools_.pools[pool].name][number].closed = node != nullptr ? why_down(*node) : "ReqNodeNotAvail";
      }
    }
    for (const auto pool : open) report.pools[pool].closed.clear();
  }

  // After the nodes. A declared pool has only the operator's word for its nodes if Slurm has none in its partition.
  void add_missing_partitions(const SlurmState& state) {
    std::set<std::string_view> partitions;
    for (const auto& node : state.nodes) partitions.insert(node.partition);
    for (std::size_t pool = 0; pool < pools_.pools.size(); ++pool) {
      const auto& known = pools_.partitions[pool];
      if (partitions.contains(known.partition)) continue;
      report.warnings.push_back(
          {ReasonCode::partition_is_gone, {{"partition", known.partition}, {"pool", known.pool}}});
      for (std::size_t node = known.nodes.size(); node < pools_.pools[pool].nodes; ++node)
        report.pools[pool].closed = close(pool, node);
    }
    if (pools_.pools.empty()) report.warnings.emplace_back(ReasonCode::slurm_lists_no_nodes);
  }

  void add(const slurm::Job& job) {
    if (job.phase() == slurm::JobPhase::over) return;
    const auto run = run_of_slurm_job(job.name);
    const bool is_ours = run && ours_.contains(*run);
    if (job.phase() == slurm::JobPhase::waiting) {
      if (is_ours)
        report.waits.push_back({*run, job.start_s > 0 ? clock_.instant_of(job.start_s) : end_of_time, job.reason});
      if (!is_ours && wants_nodes(job)) note_waiting(job.partition);
      return;
    }
    place(job, is_ours ? run : std::nullopt);
  }

  LoadReported report;

 private:
  using Numbers = std::vector<std::size_t>;

  std::map<std::size_t, Numbers> by_pool(const std::vector<std::string>& names) const {
    std::map<std::size_t, Numbers> numbers;
    for (const auto& name : names) {
      const auto found = places_.find(name);
      if (found == places_.end()) continue;
      for (const auto& [pool, node] : found->second) numbers[pool].push_back(node);
    }
    return numbers;
  }

  std::uint64_t cores_of(const std::vector<std::string>& names) const {
    std::uint64_t cores = 0;
    for (const auto& name : names) {
      const auto found = places_.find(name);
      if (found != places_.end()) cores += pools_.pools[found->second.front().first].per_node.cores;
    }
    return cores;
  }

  LoadReported::Use whole(const RunKey& key, std::size_t pool, const Numbers& nodes) const {
    const auto& facts = pools_.pools[pool];
    LoadReported::Use use{.run = key, .foreign = true, .allocation = {.pool = facts.name, .per_node = facts.per_node}};
    for (const auto number : nodes) {
      auto& node = use.allocation.nodes.emplace_back(NodeShare{.node = static_cast<std::uint32_t>(number)});
      for (std::uint32_t i = 0; i < facts.per_node.accelerators; ++i) node.accelerators.push_back(i);
    }
    return use;
  }

  std::string close(std::size_t pool, std::size_t number, std::string reason = "ReqNodeNotAvail",
                    Instant until = end_of_time) {
    report.uses.push_back(whole(foreign_key(Taker::closed_node, pool, number), pool, {number}));
    report.uses.back().end = until;
    report.uses.back().is_down = reason != "Reservation";
    report.uses.back().is_off_limits = reason == "Reservation";
    return reason;
  }

  std::string why_down(const slurm::Node& node) const {
    return node.usable(reserved_.contains(node.name)) ? std::string(partition_reason(node)) : node.state;
  }

  // Why it takes no job of ours now, in Slurm's words; empty if it does.
  std::string add_node(const slurm::Node& node, std::size_t pool, std::size_t number, std::int64_t now_s) {
    if (const auto reason = partition_reason(node); !reason.empty()) return close(pool, number, reason);
    if (!node.usable(reserved_.contains(node.name))) return close(pool, number);
    if (!own_from_.empty()) {
      const auto own = own_from_.find(node.name);
      const auto from = own == own_from_.end() ? end_of_time : own->second;
      if (from > Instant{}) return close(pool, number, "Reservation", from);
    }
    if (of_others_.contains({pool, number})) return "ReqNodeNotAvail";
    ++report.pools[pool].nodes_usable;
    add_unseen(node, pool, number, now_s);
    return {};
  }

  // What sinfo counts as taken beyond the jobs of squeue, which may hide those of other users (PrivateData=jobs). Their
  // ends are not known: about an hour from now, in steps, so that the report stays the same. Nor is it known whether
  // more of them wait, so ours stand in Slurm's line.
  void add_unseen(const slurm::Node& node, std::size_t pool, std::size_t number, std::int64_t now_s) {
    constexpr std::int64_t step_s = 600, guess_s = 3'600;
    const auto& seen = seen_[node.name];
    const auto& all = pools_.pools[pool].per_node;
    const bool shows_all = node.cpus_used_are_mean && seen.cores > 0 && seen.memory_mib >= node.memory_used_mib;
    const NodeResources rest{
        .accelerators = beyond(std::min(node.accelerators_used, all.accelerators), seen.accelerators),
        .cores = shows_all ? 0 : beyond(std::min(node.cpus_used, all.cores), seen.cores),
        .memory_mib = beyond(std::min(node.memory_used_mib, all.memory_mib), seen.memory_mib)};
    if (rest == NodeResources{}) return;
    if (rest.cores > 0) report.pools[pool].others_wait = true;
    report.uses.push_back({.run = foreign_key(Taker::unseen_jobs, pool, number),
                           .foreign = true,
                           .allocation = {.pool = pools_.pools[pool].name,
                                          .per_node = rest,
                                          .nodes = {deal(pool, number, rest.accelerators)}},
                           .end = clock_.instant_of(now_s / step_s * step_s + guess_s)});
  }

  // A job that is held, or waits for another or for its time, stands in nobody's way.
  static bool wants_nodes(const slurm::Job& job) {
    for (const std::string_view word : {"Held", "Dependency", "BeginTime", "Assoc", "QOS", "Limit"}) {
      if (job.reason.find(word) != std::string::npos) return false;
    }
    return true;
  }

  void note_waiting(const std::string& partitions) {
    for (std::size_t pool = 0; pool < pools_.partitions.size(); ++pool) {
      if (("," + partitions + ",").find("," + pools_.partitions[pool].partition + ",") != std::string::npos)
        report.pools[pool].others_wait = true;
    }
  }

  NodeShare deal(std::size_t pool, std::size_t node, std::uint32_t accelerators) {
    NodeShare share{.node = static_cast<std::uint32_t>(node)};
    const auto there = pools_.pools[pool].per_node.accelerators;
    for (std::uint32_t i = 0; i < accelerators && there > 0; ++i)
      share.accelerators.push_back(dealt_[pool][node]++ % there);
    return share;
  }

  void place(const slurm::Job& job, std::optional<RunKey> run) {
    const auto each = share_of(job);
    for (const auto& [pool, nodes] : by_pool(job.nodes)) {
      Allocation allocation{.pool = pools_.pools[pool].name, .per_node = each};
      for (const auto node : nodes) allocation.nodes.push_back(deal(pool, node, each.accelerators));
      report.uses.push_back({.run = run ? *run : foreign_key(Taker::job, pool, job.id),
                             .foreign = !run,
                             .allocation = std::move(allocation),
                             .end = job.end_s > 0 ? clock_.instant_of(job.end_s) : end_of_time});
      run.reset();  // in a second pool with the same nodes it only takes room
    }
  }

  const SlurmPools& pools_;
  const std::set<RunKey>& ours_;
  WallOffset& clock_;
  std::map<std::string, std::vector<std::pair<std::size_t, std::size_t>>> places_;  // node: pool, number in it
  std::vector<std::vector<std::uint32_t>> dealt_;
  std::map<std::string, NodeResources> seen_;                // what the jobs of squeue take of each node
  std::set<std::string> reserved_;                           // nodes in an active reservation
  std::set<std::pair<std::size_t, std::size_t>> of_others_;  // pool and number of those that others have as a whole
  std::map<std::string, Instant> own_from_;                  // the nodes that our jobs are kept to; empty: any
};

}  // namespace

void SlurmState::refresh_jobs(const std::set<RunKey>& runs, std::vector<slurm::Job> newer) {
  if (!listed_use) listed_use = listed_use_of(*this);
  std::map<std::uint64_t, slurm::Job> by_id;
  for (auto& job : newer) by_id.try_emplace(job.id, std::move(job));
  std::erase_if(jobs, [&](const slurm::Job& job) {
    const auto run = run_of_slurm_job(job.name);
    return run && runs.contains(*run) && !by_id.contains(job.id);
  });
  for (auto& job : jobs) {
    if (auto same = by_id.extract(job.id)) job = std::move(same.mapped());
  }
  for (auto& [id, job] : by_id) jobs.push_back(std::move(job));
}

void WallOffset::update(std::int64_t boot_us, std::int64_t wall_ms) {
  const auto offset = boot_us - wall_ms * 1'000;
  if (std::llabs(offset - offset_us_) > 2'000'000) offset_us_ = offset;
}

Instant WallOffset::instant_of(std::int64_t unix_s) {
  return Instant{Duration(std::max<std::int64_t>(0, unix_s * 1'000'000 + offset_us_))};
}

LoadReported load_of(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                     const std::set<RunKey>& ours, WallOffset& clock) {
  Builder builder(pools, ours, clock);
  auto for_all = reservations_in(settings.arguments);
  for_all.merge(reservations_in({"--reservation=" + settings.reservation}));
  const auto for_some = reservations_in(settings.origin_arguments);
  for (std::size_t i = 0; i < state.reservations.size(); ++i) {
    const auto& reservation = state.reservations[i];
    if (!reservation.is_active && reservation.end_s <= state.now_s) continue;
    if (for_all.contains(reservation.name) || for_some.contains(reservation.name)) {
      builder.add_own(reservation, for_all.contains(reservation.name));
    } else {
      builder.add_foreign(reservation, i);
    }
  }
  for (const auto& job : state.jobs) builder.add(job);
  builder.add_nodes(state);
  if (!options_choose_partition(settings)) builder.add_missing_partitions(state);
  return std::move(builder.report);
}

}  // namespace hansa
