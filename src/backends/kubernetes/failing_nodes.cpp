#include "src/backends/kubernetes/failing_nodes.hpp"

#include "messages/cluster.hpp"

namespace hansa::kubernetes {
namespace {

// If a job fails on more nodes than this, the job is blamed and not the nodes.
constexpr std::size_t blamed_nodes_max = 2;

// The kubelet's "OutOfcpu" and the like mean a lost race with another pod, not a broken node.
bool says_nothing_of_node(const RunPod& pod) {
  if (!pod.state || pod.state->node.empty() || pod.is_gone || pod.state->is_deleted) return true;
  return pod.state->failure.starts_with("OutOf") ||
         (pod.state->cause && pod.state->cause->ending == RunEnding::preempted);
}

bool may_be_of_job(const RunPod& pod, const Hindrance& hindrance) {
  const auto reason = hindrance.text.substr(0, hindrance.text.find(':'));
  return hindrance.kind == Hindrance::takes_time || !pod.report.problem.empty() || reason.find("Image") != reason.npos;
}

}  // namespace

void FailingNodes::start_failed(const JobId& job, const PodRun& run, Instant now) {
  auto& of_job = failures_[job];
  const auto worst = hindrance_of(run, now).kind;
  for (const auto& pod : run.pods) {
    const auto own = hindrance_of({.pods = {pod}}, now);
    if (own.kind == worst && !says_nothing_of_node(pod))
      of_job[pod.state->node] = {own.text, now, !may_be_of_job(pod, own)};
  }
  if (of_job.size() <= blamed_nodes_max) return;
  for (auto& [node, failure] : of_job) failure.is_of_node = false;
}

void FailingNodes::got_no_node(const std::string& pool, const std::string& why, Instant now) {
  failures_[JobId{}][missing_nodes_of(pool)] = {why, now, true};
}

void FailingNodes::started(const JobId& job, const PodRun& run) {
  for (auto& [failed, nodes] : failures_) {
    for (const auto& pod : run.pods) {
      const auto found = nodes.find(pod.report.node);
      if (found != nodes.end() && (failed == job || found->second.is_of_node)) nodes.erase(found);
    }
  }
  if (!failures_.contains(job)) return;
  for (auto& [node, failure] : failures_.at(job)) failure.is_of_node = true;
}

void FailingNodes::expire(Instant now) {
  for (auto& [job, nodes] : failures_)
    std::erase_if(nodes, [&](const auto& each) { return now - each.second.at >= avoided_for; });
  std::erase_if(failures_, [](const auto& each) { return each.second.empty(); });
}

AvoidedNodes FailingNodes::avoided() const {
  AvoidedNodes all;
  for (const auto& [job, nodes] : failures_) {
    for (const auto& [node, failure] : nodes) {
      if (failure.is_of_node) all.emplace(node, failure.why);
    }
  }
  return all;
}

std::set<std::string> FailingNodes::shunned_by(const JobId& job) const {
  std::set<std::string> all;
  for (const auto& [failed, nodes] : failures_) {
    for (const auto& [node, failure] : nodes) {
      if ((failure.is_of_node || failed == job) && !node.starts_with(missing_nodes_of(""))) all.insert(node);
    }
  }
  return all;
}

std::vector<Reason> FailingNodes::warnings() const {
  std::vector<Reason> all;
  for (const auto& [node, why] : avoided()) {
    all.push_back(node.starts_with(missing_nodes_of(""))
                      ? Reason(ReasonCode::pool_does_not_grow, {{"pool", node.substr(1)}, {"why", why}})
                      : Reason(ReasonCode::node_avoided, {{"node", node}, {"time_s", avoided_for}, {"why", why}}));
  }
  return all;
}

}  // namespace hansa::kubernetes
