// How the supervisor follows the cluster's pools, and where it sends a run's pods.
#include "messages/cluster.hpp"
#include "src/backends/kubernetes/pod_supervisor.hpp"

namespace hansa::kubernetes {

void Cluster::take_pools(FoundPools found) {
  pools.clear();
  warnings = std::move(found.warnings);
  for (auto& each : found.pools) {
    if (const std::string architecture(architecture_of(each.pool)); !programs.contains(architecture)) {
      warnings.push_back({ReasonCode::pool_lacks_programs, {{"pool", each.pool.name}, {"architecture", architecture}}});
    } else {
      pools.push_back(std::move(each));
    }
  }
}

// Updates the pools from the cluster. A pool whose nodes have gone stays for as long as it has runs.
void PodSupervisor::follow_pools() {
  auto found = view_->find_pools(cluster_.finder);
  if (!found) return;
  if (!*found) {
    cluster_.warnings = {Reason(ReasonCode::pools_not_renewed, {{"why", found->error().text}})};
    return;
  }
  auto& pools = (*found)->pools;
  for (const auto& before : cluster_.pools) {
    const auto is_it = [&](const PodPool& each) { return each.pool.name == before.pool.name; };
    const auto runs_in_it = [&](const auto& run) { return run.second.pool == before.pool.name; };
    if (std::ranges::none_of(pools, is_it) && std::ranges::any_of(runs_, runs_in_it)) pools.push_back(before);
  }
  cluster_.take_pools(std::move(**found));
  for (const auto& pool : cluster_.pools) ask_admission(pool);
}

void PodSupervisor::look_at_cluster() {
  follow_pools();
  failing_.expire(now());
  cluster_load_ = view_->load(cluster_.pools, failing_.avoided());
  cluster_load_.offer = offer_of(cluster_, settings_);
  cluster_load_.warnings = cluster_.warnings;
  for (auto& each : failing_.warnings()) cluster_load_.warnings.push_back(std::move(each));
}

Steering PodSupervisor::steering_of(const RunKey& key) const {
  const auto& run = runs_.at(key);
  const auto* pool = pool_called(run.pool);
  const auto& places = cluster_load_.places;
  return {run.pool, pool != nullptr && pool->pool.has_accelerators(), run.planned,
          places.contains(run.pool) ? places.at(run.pool) : PoolPlaces{}, failing_.shunned_by(key.job)};
}

// The planner reuses the accelerators of an ended run while its pod still holds them for a moment. A new pod waits for
// them, because the scheduler would otherwise put it on another node and fragment that one.
bool PodSupervisor::waits_for_ended_pods(const PodRun& run, const Steering& steering) const {
  if (!steering.has_accelerators || now() - run.placed_since > std::chrono::seconds(10)) return false;
  return std::ranges::any_of(seen_, [&](const auto& each) {
    const auto& state = each.second.state;
    const auto is_there = [&](std::uint32_t node) {
      return steering.places.sees_nodes ? state.node == steering.node_at(node)
                                        : state.place == place_in(run.pool, node);
    };
    return each.second.unwanted_since <= run.placed_since && std::ranges::any_of(run.planned, is_there);
  });
}

void PodSupervisor::create_pod(const RunPod& pod) {
  const auto& key = known_.at(pod.name).run;
  auto& run = runs_.at(key);
  const auto steering = steering_of(key);
  if (waits_for_ended_pods(run, steering)) return;
  run.needs_new_node = steering.needs_new_node();
  const auto created = [this, name = pod.name, pool = run.pool](const ApiReply& reply) {
    if (cluster_.finder.learn_admitted(pool, reply.body)) load_has_changed_ = true;
    on_created(name, reply);
  };
  calls_.create(steered(pod.manifest, steering), created, policies_.provider_of(run.network_policy));
}

static bool waits_for_new_node(const PodRun& run) {
  return run.needs_new_node && std::ranges::any_of(run.pods, [](const RunPod& pod) {
           return pod.state && pod.state->node.empty() && !pod.state->obstacle.empty();
         });
}

// A run that needs a new node gets five times as long, because an autoscaler takes minutes.
Duration PodSupervisor::start_timeout_of(const PodRun& run) const {
  return own_.start_timeout * (waits_for_new_node(run) ? 5 : 1);
}

// Reports the load at once, so that the site knows of the avoided nodes before it places the job again.
void PodSupervisor::blame_nodes(const RunKey& key, const PodRun& run) {
  failing_.start_failed(key.job, run, now());
  const auto hindrance = hindrance_of(run, now());
  if (waits_for_new_node(run) && hindrance.kind == Hindrance::obstacle)
    failing_.got_no_node(run.pool, hindrance.text, now());
  load_has_changed_ = true;
  report_load();
}

bool PodSupervisor::has_pods_of(const std::string& group) const {
  const auto has_one = [&](const auto& pods) {
    const auto next = pods.lower_bound(group + "-");
    return next != pods.end() && next->first.starts_with(group + "-");
  };
  return has_one(known_) || has_one(seen_);
}

}  // namespace hansa::kubernetes
