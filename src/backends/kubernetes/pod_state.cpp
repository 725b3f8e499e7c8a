#include "src/backends/kubernetes/pod_state.hpp"

#include "hansa/types/utf8.hpp"
#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/pod_manifest.hpp"
#include "src/base/text/split.hpp"

namespace hansa::kubernetes {
namespace {

const Json& part_of(const Json& object, std::initializer_list<const char*> path) {
  static const Json none;
  const Json* at = &object;
  for (const char* key : path) {
    if (!at->is_object() || !at->contains(key)) return none;
    at = &at->at(key);
  }
  return *at;
}

std::string text_at(const Json& object, std::initializer_list<const char*> path) {
  const auto& found = part_of(object, path);
  return found.is_string() ? found.get<std::string>() : "";
}

// "Evicted: The node was low on resource: memory."
std::string reason_and_message(const Json& object) {
  auto message = shown_as_utf8(cut_to_bytes(text_at(object, {"message"}), 400));
  message.resize(trimmed_at_end(message).size());
  const auto reason = text_at(object, {"reason"});
  return reason + (reason.empty() || message.empty() ? "" : ": ") + message;
}

const Json& item_where(const Json& list, const char* key, const char* value) {
  for (const auto& item : list) {
    if (text_at(item, {key}) == value) return item;
  }
  return part_of(list, {""});
}

void read_waiting(const Json& waiting, PodState& state) {
  const auto reason = text_at(waiting, {"reason"});
  if (reason.empty()) return;
  const bool is_usual = reason == "ContainerCreating" || reason == "PodInitializing";
  const bool is_final = reason == "InvalidImageName" || reason == "ErrImageNeverPull";
  (is_usual ? state.waits_for : is_final ? state.failure : state.obstacle) = reason_and_message(waiting);
}

void read_scheduling(const Json& scheduled, PodState& state) {
  if (text_at(scheduled, {"status"}) != "False") return;
  const bool is_queued = text_at(scheduled, {"reason"}) == "SchedulingGated";
  (is_queued ? state.waits_for : state.obstacle) = reason_and_message(scheduled);
}

// An eviction without the condition DisruptionTarget can mean that the pod exceeded one of its own limits.
std::optional<PodState::Cause> cause_of_end(const Json& status, const Json& job_end, const Json& agent_end) {
  const auto& disruption = item_where(part_of(status, {"conditions"}), "type", "DisruptionTarget");
  if (text_at(disruption, {"status"}) == "True") {
    const auto reason = text_at(disruption, {"reason"});
    const bool lost_node = reason == "DeletionByTaintManager" || reason == "DeletionByPodGC";
    return PodState::Cause{lost_node ? RunEnding::machine_restarted : RunEnding::preempted,
                           reason_and_message(disruption)};
  }
  const auto& by_kueue = item_where(part_of(status, {"conditions"}), "type", "TerminationTarget");
  if (text_at(by_kueue, {"status"}) == "True")
    return PodState::Cause{RunEnding::preempted, reason_and_message(by_kueue)};
  if (const auto reason = text_at(status, {"reason"}); !reason.empty()) {
    const bool is_own_doing = reason == "Evicted" && text_at(status, {"message"}).contains("exceed");
    const auto ending = is_own_doing          ? RunEnding::wrapper_killed
                        : reason == "Evicted" ? RunEnding::preempted
                                              : RunEnding::machine_restarted;
    return PodState::Cause{ending, reason_and_message(status)};
  }
  if (text_at(job_end, {"reason"}) == "OOMKilled") return PodState::Cause{RunEnding::out_of_memory, "OOMKilled"};
  if (agent_end.is_object() && part_of(agent_end, {"exitCode"}) != 0)
    return PodState::Cause{RunEnding::machine_restarted, "the pod's agent ended: " + reason_and_message(agent_end)};
  return std::nullopt;
}

}  // namespace

PodState state_of_pod(const Json& pod) {
  const auto& status = part_of(pod, {"status"});
  const auto& agent = part_of(item_where(part_of(status, {"containerStatuses"}), "name", "agent"), {"state"});
  const auto& job = part_of(item_where(part_of(status, {"containerStatuses"}), "name", "job"), {"state"});
  const auto &agent_end = part_of(agent, {"terminated"}), &job_end = part_of(job, {"terminated"});
  const bool is_declared_dead = text_at(pod, {"metadata", "annotations", ended_annotation}) == "yes";
  PodState state{.daemon_address = text_at(pod, {"metadata", "annotations", daemon_annotation}),
                 .node = text_at(pod, {"spec", "nodeName"}),
                 .place = text_at(pod, {"metadata", "labels", place_label}),
                 .is_deleted = !text_at(pod, {"metadata", "deletionTimestamp"}).empty(),
                 .is_taken_up = !text_at(status, {"startTime"}).empty(),
                 .job_has_ended = job_end.is_object() || is_declared_dead,
                 .agent_has_ended = agent_end.is_object() || is_declared_dead,
                 .cause = cause_of_end(status, job_end, agent_end)};
  if (is_declared_dead) state.cause = {RunEnding::machine_restarted, "the site's operator said that the pod has ended"};
  if (!state.is_taken_up) state.waits_for = "Pending";
  read_scheduling(item_where(part_of(status, {"conditions"}), "type", "PodScheduled"), state);
  for (const auto& container : part_of(status, {"initContainerStatuses"}))
    read_waiting(part_of(container, {"state", "waiting"}), state);
  for (const auto* container : {&job, &agent}) read_waiting(part_of(*container, {"waiting"}), state);
  if (state.is_deleted) state.failure = "the pod was deleted";
  for (const auto* end : {&job_end, &agent_end}) {
    if (end->is_object() && !state.is_deleted) state.failure = reason_and_message(*end);
  }
  if (state.cause) state.failure = state.cause->text;
  if (state.failure.empty() && text_at(status, {"phase"}) == "Failed") state.failure = "the pod has failed";
  return state;
}

std::string pod_name(const Json& pod) {
  return text_at(pod, {"metadata", "name"});
}

// "status unknown" counts too: a new quota refuses every pod until Kubernetes has counted its use.
bool is_over_quota(const ApiReply& reply) {
  const auto says = [&](const char* words) { return reply.problem.contains(words); };
  return reply.status == 403 && (says("exceeded quota") || says("status unknown for quota"));
}

std::string latest_warning(const Json& events) {
  const auto& items = part_of(events, {"items"});
  return items.is_array() && !items.empty() ? reason_and_message(items.back()) : "";
}

bool is_transient_refusal(const ApiReply& reply) {
  return reply.status == 0 || reply.status == 401 || reply.status == 409 || reply.status == 429 ||
         reply.status >= 500 || is_over_quota(reply);
}

}  // namespace hansa::kubernetes
