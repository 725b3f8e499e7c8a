// The pods that this site started before its state folder was lost or restored.
//
// The site must not announce itself while they run: their origins would start those jobs again. So a daemon with a new
// folder carries out no command until it has seen that they are gone. Pods whose own daemon still answers are never
// touched, because this daemon is then only a copy beside its original.
#include "messages/pools.hpp"
#include "src/backends/kubernetes/pod_supervisor.hpp"
#include "src/node/channel/tcp.hpp"

namespace hansa::kubernetes {

bool PodSupervisor::may_have_other_daemon(const SeenPod& pod) {
  const auto& address = pod.state.daemon_address;
  const auto parsed = parse_tcp_address(address);
  if (!parsed || address == cluster_.daemon_address) return false;
  auto& other = other_daemons_[address];
  if (now() >= other.try_at) {
    if (now() > other.try_at + std::chrono::seconds(10)) other.answers.reset();  // the last answer is stale
    other.try_at = now() + std::chrono::seconds(5);
    calls_.ask(
        "dial " + address, [to = *parsed] { return ApiReply{.status = connect_tcp(to).valid() ? 200 : 0}; },
        [this, address](const ApiReply& reply) { other_daemons_[address].answers = reply.ok(); });
  }
  return other.answers.value_or(true);
}

// Holds commands back until tend() has deleted the earlier pods, and reports why they wait. It reports nothing before
// the first command, because the site does not listen for events until then.
void PodSupervisor::await_earlier_pods() {
  if (in_charge() || !has_waiting()) return;
  LoadReported waiting;
  if (!has_listed_pods_) {
    waiting.problem = view_->load(cluster_.pools, {}).problem;
  } else if (!seen_.empty()) {
    waiting.problem = to_text(Reason(ReasonCode::earlier_pod_lives, {{"pod", seen_.begin()->first}}));
  } else if (const auto written = cluster_.site_file.write(folders_.root()); !written) {
    waiting.problem = written.error().text;
  } else {
    cluster_.is_new_folder = false;
    return perform_waiting();
  }
  const bool has_original = std::ranges::any_of(seen_, [this](const auto& each) {
    const auto other = other_daemons_.find(each.second.state.daemon_address);
    return other != other_daemons_.end() && other->second.answers == true;
  });
  const auto event = has_original ? BackendEvent(FencedOut{}) : BackendEvent(waiting);
  if ((has_original || !waiting.problem.empty()) && std::exchange(told_while_waiting_, event) != event) tell(event);
}

}  // namespace hansa::kubernetes
