#include "src/simulator/replay/requests.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace hansa::replay {
namespace {

// Fits the job on as few of its home site's largest nodes as possible. A GPU job of several nodes takes whole nodes.
ResourceRequest resources_of(const TraceJob& job, const std::vector<Pool>& pools) {
  double gpus = 0, cores = 1;
  ResourceRequest request{.models = job.models, .time_limit = lasting(job.limit_s)};
  for (const auto& pool : pools) {
    gpus = std::max<double>(gpus, pool.per_node.accelerators);
    cores = std::max<double>(cores, completed(pool).per_node.cores);
    if (job.gpus == 0 && std::all_of(pools.begin(), pools.end(), std::mem_fn(&Pool::has_accelerators)))
      request.pools.push_back(pool.name);
  }
  if (gpus == 0) gpus = 8;
  if (pools.empty()) cores = std::max(1.0, job.cpus);
  const auto nodes = std::ceil(std::max({1.0, job.nodes, job.gpus / gpus, job.gpus > 0 ? 0 : job.cpus / cores}));
  const auto share = [&](double all) { return static_cast<std::uint32_t>(std::ceil(std::min(all / nodes, 1e9))); };
  request.nodes = static_cast<std::uint32_t>(nodes);
  request.per_node = {share(job.nodes == 0 && job.gpus > gpus ? gpus * nodes : job.gpus), std::max(1u, share(job.cpus)),
                      share(job.memory_gb * 1024)};
  return request;
}

double speed_of(const Speeds& speeds, const Pool& pool) {
  for (const auto& [model, factor] : speeds) {
    if (names_model(model, pool)) return factor;
  }
  return 1;
}

// The speed of the model on which the trace's job ran. Names match loosely: "a100" finds "nvidia-a100".
double traced_speed(const Speeds& speeds, const TraceJob& job) {
  for (const auto& [model, factor] : speeds) {
    if (!job.model.empty() && names_model(job.model, {.model = model})) return factor;
  }
  return job.model.empty() ? 1 : speed_of(speeds, {.model = job.model});
}

bool is_of_its_kind(const Pool& pool, const TraceJob& job) {
  return pool.has_accelerators() == (job.gpus > 0);
}

std::vector<ModelSpeed> stated_speeds(const Trace& trace, const TraceJob& job) {
  std::vector<ModelSpeed> stated;
  for (const auto& speed : trace.speeds) {
    const auto matters = [&](const Pool& pool) {
      const auto is_named = [&](const std::string& word) { return names_model(word, pool); };
      return is_of_its_kind(pool, job) && is_named(speed.first) &&
             (job.models.empty() || std::ranges::any_of(job.models, is_named));
    };
    if (std::ranges::any_of(trace.sites, [&](const auto& site) { return std::ranges::any_of(site.pools, matters); }))
      stated.push_back({speed.first, speed.second});
  }
  return stated;
}

// A volume without a name gets a unique one, so that no other job finds it in a cache.
void add_volume(VolumeKind kind, const TraceVolume& volume, std::size_t job, JobRequest& request) {
  if (volume.gb == 0) return;
  request.volumes.push_back({.kind = kind,
                             .name = volume.name.empty() ? "#" + std::to_string(job) : volume.name,
                             .bytes = bytes_of(volume.gb)});
}

}  // namespace

Duration lasting(double amount_s) {
  return Duration(std::llround(amount_s * 1e6));
}

std::uint64_t bytes_of(double gb) {
  return static_cast<std::uint64_t>(gb * (1 << 30));
}

Pool completed(Pool pool) {
  if (pool.per_node.cores == 0) pool.per_node.cores = 1 << 20;
  if (pool.per_node.memory_mib <= 1) pool.per_node.memory_mib = std::uint64_t{1} << 40;
  return pool;
}

double run_s_in(const Trace& trace, const TraceJob& job, const Pool& pool) {
  if (!is_of_its_kind(pool, job)) return job.run_s;
  return std::min(job.run_s * traced_speed(trace.speeds, job) / speed_of(trace.speeds, pool), trace_seconds_max);
}

double slowest_run_factor(const Trace& trace, const TraceJob& job) {
  double slowest = 1;
  for (const auto& stated : stated_speeds(trace, job)) slowest = std::min(slowest, stated.factor);
  return traced_speed(trace.speeds, job) / slowest;
}

JobRequest request_of(const Trace& trace, std::size_t index, WallTime now) {
  const auto& job = trace.jobs[index];
  JobRequest request{.name = job.name,
                     .user = job.user,
                     .resources = resources_of(job, trace.sites[job.home].pools),
                     .bundle_bytes = bytes_of(job.input_gb)};
  auto& wishes = request.wishes;
  wishes.prefer = job.wish == Wish::cheapest ? Prefer::cheapest
                  : job.wish == Wish::local  ? Prefer::local
                                             : Prefer::fastest;
  wishes.names_fastest = job.wish == Wish::fastest;
  wishes.greenest = job.wish == Wish::greenest;
  wishes.region = job.region;
  wishes.within = lasting(job.within_ms / 1'000);
  wishes.speeds = stated_speeds(trace, job);
  if (job.deadline_s > 0) wishes.deadline = {now.unix_ms + std::llround(job.deadline_s * 1'000)};
  if (job.max_cost > 0) request.home.edit().cost_caps = {{.amount = amount_of(job.max_cost)}};
  add_volume(VolumeKind::image, job.image, index, request);
  add_volume(VolumeKind::dataset, job.dataset, index, request);
  return request;
}

}  // namespace hansa::replay
