// Handles the reports of the pods' agents and of the API server, and reports the cluster's load to the site.
#include "src/backends/kubernetes/pod_supervisor.hpp"

#include <sys/timerfd.h>

#include "messages/pod_jobs.hpp"
#include "messages/streams.hpp"
#include "src/node/run/boot_timer.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/sign_of_life.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa::kubernetes {

PodSupervisor::PodSupervisor(BackendSettings settings, BackendAbilities abilities, RunFolders folders, Cluster cluster)
    : ShimBackend(std::move(settings), std::move(abilities), Account{.name = "nobody"}, std::move(folders)),
      cluster_(std::move(cluster)),
      timer_(make_boot_timer()) {
  take_up_granted_runs();
  ClusterView::Listener listener{
      .on_pods =
          [this](std::map<std::string, Json> pods) { loop_.post([this, all = std::move(pods)] { on_pods(all); }); },
      .on_pod =
          [this](Json pod, bool gone) {
            loop_.post([this, one = std::move(pod), gone] { on_pod(pod_name(one), one, gone); });
          },
      .on_load_changed = [this] { load_has_changed_ = true; }};
  view_ = std::make_unique<ClusterView>(*cluster_.client, settings_.site, std::move(listener));
  constexpr timespec every{.tv_sec = 0, .tv_nsec = 500'000'000};
  const itimerspec ticks{every, every};
  ::timerfd_settime(timer_.get(), 0, &ticks, nullptr);
  loop_.post([this] { loop_.watch(timer_, 1); });
  server_.start();
  loop_.start([this](std::uint64_t) { tick(); });
}

PodSupervisor::~PodSupervisor() {
  loop_.stop();
  cluster_.client->stop();
  view_.reset();
  calls_.stop();
  server_.stop();
}

std::string PodSupervisor::machines_of(const RunKey& run) const {
  const auto granted = PodRun::from_text(read_file_at(control_of(run).get(), "pods").value_or(""));
  return granted ? host_list_of(granted->pods.size()) : "";
}

// Stores the run's use of resources. The node's name comes from the agent, because the wrapper does not know it.
void PodSupervisor::keep_use(const RunKey& run, const Report& report) {
  auto use = UseReport::from_text(report.use);
  use.node = report.node;
  node_cards_.hear_running(run, use);
  write_file_at(control_of(run).get(), use_file, use.to_text(), 0600);
}

Result<RunSteps> PodSupervisor::steps_of(const RunKey& run) {
  const std::lock_guard lock(mutex_);
  return steps_.contains(run) ? steps_.at(run) : RunSteps{};
}

void PodSupervisor::keep_restless_file(const RunKey& key, const PodRun& run) {
  const auto pod =
      std::ranges::find_if(run.pods, [](const RunPod& each) { return !each.report.restless_file.empty(); });
  const std::lock_guard lock(mutex_);
  restless_files_[key] = pod == run.pods.end() ? "" : pod->report.restless_file;
}

std::string PodSupervisor::restless_file_of(const RunKey& run) const {
  const std::lock_guard lock(mutex_);
  return restless_files_.contains(run) ? restless_files_.at(run) : "";
}

Status PodSupervisor::signal(const RunKey& run, const RunSignal& signal) {
  auto left = leave_signal(run, signal);
  loop_.post([this, run] {
    if (runs_.contains(run)) known_.at(runs_.at(run).pods.front().name).link->wake();
  });
  return left;
}

Result<int> PodSupervisor::open_exec(const RunKey& run) {
  const auto claim = read_claim(control_of(run).get());
  if (!claim || claim->by_host) return refusal(ReasonCode::stream_job_not_running);
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return overloaded({ReasonCode::stream_too_many, {{"detail", settings_.site.value}}});
  loop_.post([this, run, far = std::make_shared<Fd>(ends[1])] {
    if (runs_.contains(run)) known_.at(runs_.at(run).pods.front().name).link->ask_for_exec(std::move(*far));
  });
  return ends[0];
}

Status PodSupervisor::fetch_workspace(const RunKey& run, const std::atomic<bool>& cancelled) {
  std::unique_lock lock(mutex_);
  const auto link = first_links_.contains(run) ? first_links_.at(run) : nullptr;
  lock.unlock();
  return link ? link->fetch_workspace(std::chrono::seconds(30), cancelled) : success();
}

const PodPool* PodSupervisor::pool_called(const std::string& name) const {
  const auto found = std::ranges::find_if(cluster_.pools, [&](const PodPool& each) { return each.pool.name == name; });
  return found == cluster_.pools.end() ? nullptr : &*found;
}

// Must run before the server starts, because an agent whose run is unknown is told to end.
void PodSupervisor::take_up_granted_runs() {
  for (const auto& key : folders_.all()) {
    const auto control = control_of(key);
    const auto claim = read_claim(control.get());
    if (!claim || claim->by_host || status_on_disk(key)) continue;
    auto run = PodRun::from_text(read_file_at(control.get(), "pods").value_or(""));
    if (!run) continue;
    run->granted = now() - std::chrono::milliseconds(wall_ms() - claim->made_at_ms);
    run->stop = read_stop(control.get());
    const bool was_heard_running = last_sign_of_life_ms(control.get(), 0, INT64_MAX) > claim->made_at_ms + 1'000;
    for (auto& pod : run->pods) pod.started_by = was_heard_running ? now() : end_of_time;
    keep(key, std::move(*run), {});
    const auto& kept = runs_.at(key);
    for (std::size_t i = 0; i < kept.pods.size(); ++i)
      known_.at(kept.pods[i].name).link->give(orders_for(kept, i, now()));
  }
}

void PodSupervisor::keep(const RunKey& key, PodRun run, const std::vector<std::string>& volumes) {
  const auto shards =
      run.has_shards ? std::make_shared<CheckpointShards>(folders_.of(key), run.checkpoint, run.pods.size()) : nullptr;
  for (std::size_t i = 0; i < run.pods.size(); ++i) {
    const auto& name = run.pods[i].name;
    run.pods[i].heard = now();
    const auto reported = [this, name](const std::string& instance, const Report& report) {
      loop_.post([=, this] { on_report(name, instance, report); });
    };
    const auto fetched = [this, name](const Status& status) {
      loop_.post([=, this] {
        learn(name, [&](PodRun&, RunPod& pod) {
          pod.has_results = pod.has_results || status.ok();
          if (!status && status.error().kind != ErrorKind::unreachable)
            pod.no_room_since = std::min(pod.no_room_since, now());
        });
      });
    };
    auto link = std::make_shared<PodLink>(
        PodLink::Place{folders_.of(key), i, volumes, run.checkpoint, settings_.disk.free_bytes_min / 2, shards},
        PodLink::Listener{reported, fetched});
    server_.add(name, link);
    if (i == 0) {
      const std::lock_guard lock(mutex_);
      first_links_[key] = link;
    }
    known_[name] = {key, i, std::move(link)};
  }
  runs_.emplace(key, std::move(run));
}

void PodSupervisor::drop(const RunKey& key) {
  const auto run = runs_.extract(key);
  if (!run) return;
  for (const auto& pod : run.mapped().pods) {
    server_.remove(pod.name);
    known_.erase(pod.name);
    if (seen_.contains(pod.name)) tend(pod.name, seen_.at(pod.name));
  }
  const std::lock_guard lock(mutex_);
  steps_.erase(key);
  restless_files_.erase(key);
  first_links_.erase(key);
}

void PodSupervisor::learn(const std::string& name, const std::function<void(PodRun&, RunPod&)>& change) {
  const auto known = known_.find(name);
  if (known == known_.end()) return;
  const auto key = known->second.run;
  auto& run = runs_.at(key);
  change(run, run.pods[known->second.index]);
  look_at(key);
}

void PodSupervisor::on_report(const std::string& name, const std::string& instance, const Report& report) {
  learn(name, [&](PodRun& run, RunPod& pod) {
    if (run.granted && instance != pod.instance) return;
    pod.instance = instance;
    pod.heard = now();
    if (&pod == &run.pods.front() && report.use != pod.report.use) keep_use(known_.at(name).run, report);
    if (report.stage >= pod.report.stage || !run.granted) pod.report = report;
    if (report.is_terminating) pod.terminating_since = std::min(pod.terminating_since, now());
    if (report.started_ms > 0) pod.started_by = std::min(pod.started_by, now());
    if (&pod != &run.pods.front() || report.stage != PodStage::running) return;
    const auto& key = known_.at(name).run;
    give_sign_of_life(control_of(key).get());
    keep_restless_file(key, run);
    const std::lock_guard lock(mutex_);
    steps_[key] = report.steps;
  });
}

// A pod that is missing from `pods` is gone, unless it is so new that it may have been created after the list was made.
void PodSupervisor::on_pods(const std::map<std::string, Json>& pods) {
  has_listed_pods_ = true;
  std::erase_if(seen_, [&](const auto& each) { return !pods.contains(each.first); });
  for (auto& [key, run] : runs_) {
    for (auto& pod : run.pods) pod.is_gone = !pods.contains(pod.name) && (pod.state || run.granted);
  }
  for (const auto& [name, pod] : pods) on_pod(name, pod, false);
}

void PodSupervisor::on_pod(const std::string& name, const Json& pod, bool is_gone) {
  const auto state = state_of_pod(pod);
  if (is_gone) {
    seen_.erase(name);
    for (auto& [key, run] : runs_) {  // the pod's quota is free again, so refused pods can be retried now
      for (auto& each : run.pods) each.create_at = std::min(each.create_at, now());
    }
  } else {
    seen_[name].state = state;
  }
  learn(name, [&](PodRun&, RunPod& known) {
    known.state = state;
    known.is_gone = is_gone;
  });
}

void PodSupervisor::tick() {
  std::uint64_t ticks = 0;
  if (::read(timer_.get(), &ticks, sizeof ticks) <= 0) return;
  std::vector<RunKey> keys;
  for (const auto& [key, run] : runs_) keys.push_back(key);
  for (const auto& key : keys) look_at(key);
  for (auto& [name, pod] : seen_) tend(name, pod);
  await_earlier_pods();
  report_load();
  if (load_ && load_->problem.empty()) policies_.sweep(std::bind_front(&PodSupervisor::has_pods_of, this));
}

void PodSupervisor::look_at(const RunKey& key) {
  const auto found = runs_.find(key);
  if (found == runs_.end()) return;
  if (found->second.granted) return look_at_granted(key, found->second);
  look_at_unclaimed(key, found->second);
}

// Gives a run's pod the daemon's current address, or deletes a pod that has no run, by force if the deletion hangs.
void PodSupervisor::tend(const std::string& name, SeenPod& pod) {
  const bool is_witness = name.ends_with(witness_suffix) && known_.contains(name.substr(0, name.rfind(witness_suffix)));
  if (is_witness || now() < pod.change_at) return;
  if (known_.contains(name)) {
    if (pod.state.daemon_address == cluster_.daemon_address) return;
    calls_.tell_address(name, cluster_.daemon_address);
  } else {
    if (may_have_other_daemon(pod)) return;
    pod.unwanted_since = std::min(pod.unwanted_since, now());
    const bool is_stuck = now() - pod.unwanted_since > settings_.grace + 2 * results_grace;
    if (pod.state.is_deleted && !is_stuck) return;
    // A forced deletion gives no proof that the pod is dead. A daemon that waits for earlier pods needs that proof.
    calls_.remove(name, is_stuck && in_charge());
  }
  pod.change_at = now() + std::chrono::seconds(5);
}

void PodSupervisor::site_listens() {
  load_.emplace().problem = "not told yet";
  report_load();
}

void PodSupervisor::report_load() {
  if (!load_) return;
  if (load_has_changed_.exchange(false) || now() >= ask_load_at_) {  // polling detects a silent API server
    look_at_cluster();
    ask_load_at_ = now() + std::chrono::seconds(5);
  }
  LoadReported load = cluster_load_;
  std::erase_if(load.uses, [this](const auto& use) { return !use.foreign && !runs_.contains(use.run); });
  for (auto& use : load.uses) {
    const auto* run = use.foreign ? nullptr : &runs_.at(use.run);
    if (run != nullptr && run->time_limit > Duration{0})
      use.end = run->granted.value_or(run->placed_since) + run->time_limit;
  }
  for (const auto& [key, run] : runs_) {
    if (run.granted) {
      if (auto trouble = trouble_of(run, now()); !trouble.empty()) load.troubles[key] = std::move(trouble);
      continue;
    }
    auto reason = hindrance_of(run, now()).text;
    if (run.placed_since == end_of_time) reason = "another job on several nodes is being placed";
    if (run.claim.waits) reason.clear();
    if (run.claim.waits || !run.claim.fills.empty())
      reason = to_text(Reason(ReasonCode::pod_claim_is_filled)) + (reason.empty() ? "" : ": " + reason);
    if (!reason.empty()) load.waits.push_back({.run = key, .reason = std::move(reason)});
  }
  if (load == *load_) return;
  load_ = load;
  tell(std::move(load));
}

}  // namespace hansa::kubernetes
