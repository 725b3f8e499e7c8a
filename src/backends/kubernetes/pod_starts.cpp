// From a command to pods, and from pods that are ready to the start claim.
#include <fcntl.h>

#include <cstring>

#include "hansa/types/host_list.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/backends/kubernetes/pod_supervisor.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/base/os/sync_folder.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa::kubernetes {

void PodSupervisor::on(const StartRun& command) {
  const auto& key = command.run;
  if (is_granted(key)) runs_.at(key).told_started = false;
  if (runs_.contains(key)) return look_at(key);
  if (const auto status = status_on_disk(key)) return tell_status(key, *status);
  if (read_claim(control_of(key).get()))
    return tell(StartFailed{.run = key, .claim_lost = true, .why = ReasonCode::start_revoked});
  if (const auto prepared = prepare(command); !prepared) return fail_start(key, reason_of(prepared.error()));
  look_at(key);
}

Status PodSupervisor::prepare(const StartRun& command, const FillAttempt& attempt) {
  const auto payload = payload_of(command);
  if (!payload) return payload.error();
  const auto* pool = pool_called(command.allocation.pool);
  if (pool == nullptr || command.allocation.nodes.empty()) return refusal(ReasonCode::no_pool_fits);
  // A template may have been changed since the site said which networks it gives.
  if (command.network != GuestNetwork::host && json_at(pool->pod_template, {"spec", "hostNetwork"}) == true)
    return refusal({ReasonCode::label_missing, {{"label", separate_network_label}}});
  const auto local = without_mounts(command);
  auto spec = layout_.specify(local, *payload, false);
  if (!spec) return spec.error();
  show_logs_in_copy(command, *payload, settings_.site, *spec);
  if (auto laid = layout_.lay_out(local, *payload, *spec); !laid) return laid;
  const auto plan =
      plan_pods(command, *payload, *pool, settings_, {attempt.copies ? "" : own_.volume_claim, free_port()}, *spec);
  if (!plan) return plan.error();
  const auto control = control_of(command.run);
  if (!replace_file_at(control.get(), user_spec_file, spec->to_text(), {}) ||
      !replace_file_at(control.get(), "stdout", "", {}) ||
      (!spec->join_stderr && !replace_file_at(control.get(), "stderr", "", {})))
    return overloaded({ReasonCode::run_file_not_written, {{"file", "spec"}, {"error", std::strerror(errno)}}});
  PodRun run{pool->pool.name, plan->image, plan->checkpoint, Duration(spec->time_limit_us), plan->grace};
  run.notice = Duration(spec->term_notice_us);
  run.has_shards = plan->pods > 1 && !plan->checkpoint.empty();
  const auto prefix = new_pod_prefix(command.job_name);
  run.network_policy = network_policy_manifest(settings_.site, prefix, command, cluster_.daemon_address);
  for (const auto& share : command.allocation.nodes) run.planned.push_back(share.node);
  for (std::size_t i = 0; i < plan->pods; ++i) {
    const auto name = prefix + "-" + std::to_string(i);
    const PodIdentity identity{
        settings_.site, name, i, server_.secret_of(name), cluster_.daemon_address, command.allocation.nodes[i].node};
    run.pods.push_back({.name = name, .manifest = pod_manifest(*plan, *pool, identity, cluster_.programs_of(*pool))});
  }
  run.first_port = plan->first_port;
  run.claim = {.command = std::make_shared<StartRun>(command), .attempt = attempt};
  const auto served = put_filler_first(run, *plan, *pool);
  keep(command.run, std::move(run), served);
  return success();
}

bool PodSupervisor::may_be_placed(const PodRun& run) const {
  return run.pods.size() == 1 ||
         std::ranges::none_of(runs_, [&](const auto& other) { return holds_up(other.second, run); });
}

// Picks ports below the ranges of NodePorts and outgoing connections. At random, because other sites may share nodes.
int PodSupervisor::free_port() const {
  constexpr int lowest = 20'000, choices = 4'500;
  std::set<int> taken;
  for (const auto& [key, run] : runs_) taken.insert(run.first_port);
  while (true) {
    const int port = lowest + ports_per_run * static_cast<int>(::arc4random_uniform(choices));
    if (!taken.contains(port) || std::ssize(taken) >= choices) return port;
  }
}

void PodSupervisor::look_at_unclaimed(const RunKey& key, PodRun& run) {
  if (look_at_claim(key, run)) return;
  if (run.placed_since == end_of_time && !may_be_placed(run)) return;
  run.placed_since = std::min(run.placed_since, now());
  const auto hindrance = hindrance_of(run, now());
  if (hindrance.kind == Hindrance::none) return grant(key, run);
  run.hindered_since = hindrance.kind == Hindrance::obstacle ? std::min(run.hindered_since, now()) : end_of_time;
  const bool takes_files = std::ranges::none_of(run.pods, [](const RunPod& pod) { return pod.instance.empty(); });
  const bool is_late = (run.hindered_since < end_of_time && now() - run.hindered_since > start_timeout_of(run)) ||
                       (!takes_files && now() - run.placed_since > own_.pull_timeout);
  if (hindrance.kind == Hindrance::failure || is_late) {
    blame_nodes(key, run);
    return fail_start(key, said(hindrance.text.empty() ? "the pod did not come up in time" : hindrance.text));
  }
  for (auto& pod : run.pods) ask_for_pod(pod);
}

// Creates the pod, or else reads its events: only those say why a container is not created, such as a failed mount.
void PodSupervisor::ask_for_pod(RunPod& pod) {
  const auto& name = pod.name;
  if (!pod.manifest.is_null() && now() >= pod.create_at) return create_pod(pod);
  if (!pod.instance.empty() || now() < pod.ask_warnings_at) return;
  pod.ask_warnings_at = now() + std::chrono::minutes(2) + pod_silence;  // the kubelet retries within two minutes
  calls_.ask_warnings(name, [this, name](const ApiReply& reply) {
    learn(name, [&](PodRun&, RunPod& asked) {
      // Unchanged events mean that the last warning was not repeated and is over. The node may be pulling the image.
      const auto events = reply.ok() ? reply.body.value("items", Json()).dump() : "";
      asked.refusal = std::exchange(asked.events, events) == events ? "" : latest_warning(reply.body);
    });
  });
}

void PodSupervisor::on_created(const std::string& name, const ApiReply& reply) {
  if (!reply.ok() && !is_transient_refusal(reply) && known_.contains(name) && !is_granted(known_.at(name).run))
    return fail_start(RunKey(known_.at(name).run), said(reply.problem));
  learn(name, [&](PodRun&, RunPod& pod) {
    pod.refusal = reply.problem;
    pod.create_at = now() + std::chrono::seconds(3);
    if (!reply.ok()) return;
    pod.manifest = nullptr;
    pod.ask_warnings_at = now() + pod_silence;
  });
}

// The pods outlive a power cut of the daemon's machine, so all that the next daemon needs of them is synced.
void PodSupervisor::grant(const RunKey& key, PodRun& run) {
  const auto control = control_of(key);
  const auto folder = folders_.control_of(key);
  const Fd spec(::openat(control.get(), "spec", O_RDONLY | O_CLOEXEC));
  const bool is_written = ::fsync(spec.get()) == 0 &&
                          replace_file(folder + "/pods", run.to_text(), {.is_synced = true}) &&
                          sync_folder_of(folder) && sync_folder_of(folders_.of(key));
  const Claim claim{.wrapper = {.boot = "pods"}, .made_at_ms = wall_ms()};
  if (!is_written || make_claim(control.get(), claim) != ClaimAttempt::won || ::fsync(control.get()) != 0) {
    const Reason why{ReasonCode::run_file_not_written, {{"file", "claim"}, {"error", std::strerror(errno)}}};
    ::unlinkat(control.get(), "claim", 0);
    return fail_start(key, why);
  }
  run.granted = now();
  failing_.started(key.job, run);
  run.claim.command.reset();
  look_at_granted(key, run);
}

// "a100[node3]": the nodes that the scheduler has chosen so far.
static std::string where_scheduled(const PodRun& run) {
  std::vector<std::string> nodes;
  for (const auto& pod : run.pods) {
    if (pod.state && !pod.state->node.empty()) nodes.push_back(pod.state->node);
  }
  return run.pool + "[" + compact_host_list(nodes) + "]";
}

// claim_for_host() may fail on a full disk. The run still can't start, because a grant must be written to disk too.
void PodSupervisor::fail_start(const RunKey& key, const Reason& cause) {
  const auto why = with_claim_named(key, cause);
  const auto where = runs_.contains(key) ? where_scheduled(runs_.at(key)) : "";
  drop(key);
  claim_for_host(key);
  tell(StartFailed{.run = key, .why = why, .where = where});
}

}  // namespace hansa::kubernetes
