#include "src/backends/kubernetes/pod_run.hpp"

#include <csignal>

#include "hansa/types/host_list.hpp"

namespace hansa::kubernetes {
namespace {

constexpr Duration ending_margin{ending_margin_us};
// How long a kubelet may take to act on a deletion that it has heard of.
constexpr Duration kubelet_delay = std::chrono::seconds(10);
// How long to wait for the API server to say why a pod has ended.
constexpr Duration cause_patience = std::chrono::seconds(8);
// How long to wait for the results of an ended job, while its node is silent or the daemon's disk is full.
constexpr Duration results_patience = std::chrono::minutes(10);

bool has_passed(Instant since, Duration time, Instant now) {
  return since < end_of_time && now - since >= time;
}

Hindrance hindrance_of_pod(const RunPod& pod, Instant now) {
  if (pod.state && !pod.state->failure.empty()) return {Hindrance::failure, pod.state->failure};
  if (pod.is_gone) return {Hindrance::failure, "the pod was deleted"};
  if (!pod.instance.empty()) {
    if (pod.is_silent(now)) return {Hindrance::obstacle, "the pod " + pod.name + " does not answer"};
    if (pod.report.stage == PodStage::ready) return {};
    if (!pod.report.problem.empty()) return {Hindrance::obstacle, pod.report.problem};
  }
  if (pod.state && !pod.state->obstacle.empty()) return {Hindrance::obstacle, pod.state->obstacle};
  if (pod.instance.empty() && !pod.refusal.empty()) return {Hindrance::obstacle, pod.refusal};
  return {Hindrance::takes_time, pod.state && pod.instance.empty() ? pod.state->waits_for : ""};
}

bool is_past_time_limit(const PodRun& run, const RunPod& pod, Instant now) {
  const auto at_most = run.time_limit + Duration(other_pods_outlast_us) + run.grace + ending_margin;
  return run.time_limit > Duration{0} && has_passed(pod.started_by, at_most, now) &&
         now - pod.heard >= results_patience;
}

// A silent pod's job is dead after any deadline that its wrapper enforces alone: TERM, the lease or the time limit.
bool is_dead_by_now(const PodRun& run, const RunPod& pod, Instant now) {
  return has_passed(pod.terminating_since, run.grace + ending_margin, now) ||
         has_passed(pod.witnessed, kubelet_delay + run.grace + ending_margin, now) || now >= pod.dead_by ||
         is_past_time_limit(run, pod, now);
}

std::optional<RunStatus> reported_status(const RunPod& pod) {
  auto status = RunStatus::from_text(pod.report.status);
  return status && status->ending <= RunEnding::preempted ? status : std::nullopt;
}

bool was_stopped(const RunPod& pod) {
  const auto status = reported_status(pod);
  return status && status->ending == RunEnding::stopped;
}

// The pod whose end decides the run's state: the script's pod, unless another pod's failure ended the script.
const RunPod& deciding_pod(const PodRun& run) {
  const auto& first = run.pods.front();
  const auto status = reported_status(first);
  const bool may_follow = status && (was_stopped(first) || (status->ending == RunEnding::exited && status->code != 0));
  if (run.stop || !may_follow) return first;
  const auto other = std::find_if_not(run.pods.begin() + 1, run.pods.end(), was_stopped);
  return other == run.pods.end() ? first : *other;
}

std::optional<PodState::Cause> known_cause(const PodRun& run, const RunPod& pod, Instant now) {
  if (pod.state && pod.state->cause) return pod.state->cause;
  if (pod.is_gone || (pod.state && pod.state->is_deleted))
    return PodState::Cause{RunEnding::machine_restarted, "the pod " + pod.name + " was deleted"};
  if (pod.is_silent(now))
    return PodState::Cause{RunEnding::machine_restarted, "the node " + pod.report.node + " does not answer"};
  if (!has_passed(run.settled_since, cause_patience, now)) return std::nullopt;
  if (pod.report.is_terminating) return PodState::Cause{RunEnding::machine_restarted, "Kubernetes ended the pod"};
  return PodState::Cause{RunEnding::wrapper_killed, "the job's container was killed"};
}

std::string nodes_of(const PodRun& run) {
  std::vector<std::string> nodes;
  for (const auto& pod : run.pods) {
    if (std::ranges::count(nodes, pod.report.node) == 0) nodes.push_back(pod.report.node);
  }
  return compact_host_list(nodes);
}

}  // namespace

std::string PodRun::to_text() const {
  FieldText out;
  out.add("pool", pool);
  out.add("image", image);
  out.add("checkpoint", checkpoint);
  out.add("time_limit_us", time_limit.count());
  out.add("grace_us", grace.count());
  out.add("notice_us", notice.count());
  out.add("shards", has_shards);
  out.add("first_port", first_port);
  for (const auto& volume : claim.volumes) out.add("claimed", volume.name);
  for (const auto& pod : pods) {
    out.add("pod", pod.name);
    out.add("instance", pod.instance);
    out.add("node", pod.report.node);
    out.add("address", pod.report.address);
  }
  return out.text();
}

std::optional<PodRun> PodRun::from_text(std::string text) {
  const auto in = FieldText::parse(std::move(text));
  if (!in || in->find("pod").empty()) return std::nullopt;
  PodRun run{std::string(in->find("pool")), std::string(in->find("image")), std::string(in->find("checkpoint")),
             Duration(in->number("time_limit_us")), Duration(in->number("grace_us"))};
  run.notice = Duration(in->number("notice_us"));
  run.has_shards = in->number("shards") != 0;
  run.first_port = static_cast<int>(in->number("first_port"));
  for (const auto& name : in->all("claimed")) run.claim.volumes.push_back({.name = name});
  for (const auto& [name, value] : in->entries()) {
    if (name == "pod") run.pods.push_back({.name = std::string(value)});
    if (run.pods.empty()) continue;
    if (name == "instance") run.pods.back().instance = value;
    if (name == "node") run.pods.back().report.node = value;
    if (name == "address") run.pods.back().report.address = value;
  }
  return run;
}

Hindrance hindrance_of(const PodRun& run, Instant now) {
  Hindrance worst;
  for (const auto& pod : run.pods) {
    if (auto each = hindrance_of_pod(pod, now); each.kind > worst.kind) worst = std::move(each);
  }
  return worst;
}

// A pod whose agent has not reported may still wait for a node.
bool holds_up(const PodRun& placed, const PodRun& next) {
  return placed.pool == next.pool && placed.pods.size() > 1 && next.pods.size() > 1 &&
         placed.placed_since < end_of_time &&
         std::ranges::any_of(placed.pods, [](const RunPod& pod) { return pod.instance.empty(); });
}

bool is_dead(const PodRun& run, const RunPod& pod, Instant now) {
  if (pod.report.stage == PodStage::ended || (pod.state && pod.state->job_has_ended)) return true;
  return pod.is_silent(now) && is_dead_by_now(run, pod, now);
}

bool is_settled(const PodRun& run, const RunPod& pod, Instant now) {
  if (!is_dead(run, pod, now)) return false;
  if (pod.has_results || (pod.state && pod.state->agent_has_ended)) return true;
  if (has_passed(pod.no_room_since, results_patience, now)) return true;
  return pod.is_silent(now) && (pod.is_gone || run.stop || now >= pod.dead_by || is_past_time_limit(run, pod, now));
}

std::string trouble_of(const PodRun& run, Instant now) {
  for (const auto& pod : run.pods) {
    if (is_settled(run, pod, now)) continue;
    if (pod.no_room_since < end_of_time) return "the results wait in the pod: the site's disk has no room";
    if (!pod.is_silent(now)) continue;
    const auto cause = pod.state && pod.state->cause ? " (" + pod.state->cause->text + ")" : "";
    return "the pod " + pod.name + " on " + pod.report.node + (pod.is_gone ? " was deleted and" : "") +
           " does not answer" + cause + ", but may still run. If the node is down, the operator ends it: kubectl " +
           "annotate pod " + (pod.is_gone ? pod.witness_name() : pod.name) + " " + ended_annotation + "=yes";
  }
  return {};
}

// The first pod, which runs the script, is stopped first and passes TERM on to its tasks. Its results also come first:
// they replace the work folder, and those of the other pods are added.
Orders orders_for(const PodRun& run, std::size_t index, Instant now) {
  const auto &pod = run.pods[index], &first = run.pods.front();
  Orders orders{.granted = pod.instance};
  for (const auto& each : run.pods) orders.addresses.push_back(each.report.address);
  const auto has_died = [&](const RunPod& each) { return is_dead(run, each, now); };
  if (index == 0 ? std::ranges::any_of(run.pods, has_died) : has_died(first)) orders.stop = StopRequest::cancelled;
  if (run.stop && (index == 0 || first.is_silent(now))) orders.stop = run.stop;
  orders.wants_results =
      pod.report.stage == PodStage::ended && !pod.has_results && (index == 0 || is_settled(run, first, now));
  return orders;
}

std::optional<RunStatus> final_status(const PodRun& run, RunStatus unheard, Instant now) {
  unheard.ending = RunEnding::machine_restarted;
  unheard.signal = SIGKILL;
  unheard.code = 128 + SIGKILL;
  auto status = reported_status(run.pods.front()).value_or(unheard);
  status.where = run.pool + "[" + nodes_of(run) + "]";
  status.nodes = 0;
  const auto* pod = &deciding_pod(run);
  const auto own = reported_status(*pod).value_or(unheard);
  status.ending = own.ending;
  status.reason = own.reason;
  if (pod != &run.pods.front() && (own.ending == RunEnding::exited || own.ending == RunEnding::never_ran)) {
    status.ending = RunEnding::wrapper_killed;
    if (own.reason.why().code != ReasonCode::setup_failed)
      status.reason = said("the job's processes in the pod " + pod->name + " were killed");
  }
  if (status.ending == RunEnding::exited) {  // a run without all its results must not count as complete
    const auto lacking = std::ranges::find(run.pods, false, &RunPod::has_results);
    if (lacking == run.pods.end()) return status;
    pod = &*lacking;
    status.ending = pod->no_room_since < end_of_time ? RunEnding::disk_limit : RunEnding::machine_restarted;
    status.reason = ReasonCode::disk_limit;
  }
  const auto ended = std::ranges::find_if(run.pods, [](const RunPod& each) { return each.report.is_terminating; });
  if (run.has_notice && ended != run.pods.end() && !run.stop && status.ending != RunEnding::lease_out) {
    pod = &*ended;  // take the cause from this pod: only Kubernetes knows why it gave the notice
    status.ending = RunEnding::machine_restarted;
  }
  if (status.ending != RunEnding::machine_restarted) return status;
  if (!reported_status(*pod) && (run.stop || now >= pod->dead_by)) {
    const auto request = run.stop.value_or(StopRequest::lease_out);
    status.ending = ending_for(request);
    status.reason = why_stopped(request);
    return status;
  }
  const auto cause = known_cause(run, *pod, now);
  if (!cause) return std::nullopt;
  status.ending = cause->ending;
  status.reason = said(cause->text);
  return status;
}

}  // namespace hansa::kubernetes
