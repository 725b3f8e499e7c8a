#include "src/backends/shared/shim_backend.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>
#include <variant>

#include "src/backends/shared/guests/sandboxed_command.hpp"
#include "src/backends/shared/run_miss_list.hpp"
#include "src/backends/shared/run_sight.hpp"
#include "src/base/os/step_log.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/short_tmp.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {

StopRequest request_for(StopReason reason) {
  switch (reason) {
    case StopReason::cancelled:
    case StopReason::reclaimed:
      return StopRequest::cancelled;
    case StopReason::lease_out:
      return StopRequest::lease_out;
    case StopReason::returned:
      return StopRequest::returned;
  }
  return StopRequest::cancelled;
}

ShimBackend::ShimBackend(BackendSettings settings, BackendAbilities abilities, Account account, RunFolders folders)
    : settings_(std::move(settings)),
      folders_(std::move(folders)),
      layout_(settings_, std::move(account), folders_),
      abilities_(std::move(abilities)) {
  for (auto& folder : folders_.left_aside()) sweeper_.sweep(std::move(folder));
}

BackendAbilities ShimBackend::abilities() const {
  const std::lock_guard lock(abilities_mutex_);
  return abilities_;
}

Status ShimBackend::run_as_guest(const GuestCommand& command) {
  std::unique_lock lock(abilities_mutex_);
  auto settings = settings_;
  lock.unlock();
  return run_in_sandbox(std::move(settings), layout_.account(), command);
}

void ShimBackend::perform(const BackendCommand& command) {
  loop_.post([this, command] {
    waiting_.push_back(command);
    if (in_charge()) perform_waiting();
  });
}

void ShimBackend::perform_waiting() {
  for (const auto& command : std::exchange(waiting_, {})) {
    const auto* stop = std::get_if<StopRun>(&command);
    if (stop != nullptr && stop->reason == StopReason::reclaimed) {
      reclaim(*stop);
    } else {
      std::visit([this](const auto& each) { on(each); }, command);
    }
  }
}

Result<std::string> ShimBackend::folder_of(const RunKey& run) {
  // Don't recreate an ended run's folder: it may just have been deleted, and an empty one would pass for its results.
  if (::faccessat(control_of(run).get(), "status", F_OK, 0) != 0) {
    if (const auto made = folders_.make(run); !made) return made.error();
  }
  if (folders_.lacks_work(run)) return not_found(ReasonCode::file_no_room);
  return files_of(run) + "/work";
}

// The link to a guest's own disk goes through /proc/PID, so it is valid only while the run's wrapper is running.
std::string ShimBackend::files_of(const RunKey& run) const {
  const auto link = folders_.of(run) + live_link;
  const bool is_live =
      ::access(link.c_str(), F_OK) == 0 && see_run(control_of(run).get()).standing == Standing::running;
  return is_live ? link : folders_.of(run);
}

bool ShimBackend::has_running_job(const RunKey& run) const {
  const auto control = control_of(run);
  const auto claim = read_claim(control.get());
  return claim && !claim->by_host && ::faccessat(control.get(), "status", F_OK, 0) != 0;
}

bool ShimBackend::leave_notice(const RunKey& run, const RunNotice& notice) const {
  const auto control = control_of(run);
  return read_notice(control.get()) || write_file_at(control.get(), notice_file, notice.to_text(), 0644);
}

void ShimBackend::reclaim(const StopRun& command) {
  if (!has_running_job(command.run)) return on(command);
  const auto now_ms = wall_ms();
  if (leave_notice(command.run, {now_ms, now_ms + command.notice.count() / 1'000, ReasonCode::reclaimed}))
    return pass_notice_on(command.run);
  loop_.post_later([this, command] { reclaim(command); });
}

Status ShimBackend::leave_signal(const RunKey& run, const RunSignal& signal) const {
  if (!has_running_job(run)) return does_not_run();
  if (add_signal(control_of(run).get(), signal)) return success();
  return refusal(std::string("the job's host can't note the signal: ") + std::strerror(errno));
}

void ShimBackend::tell(BackendEvent event) {
  if (const auto* failed = std::get_if<StartFailed>(&event)) {
    hear_of_cards(failed->run, UseReport::read(control_of(failed->run).get()));
    forget_environment(failed->run);
    ::unlink((folders_.of(failed->run) + live_link).c_str());
    if (!failed->claim_lost) trials_.doubt();
  }
  if (const auto* load = std::get_if<LoadReported>(&event); load != nullptr && load->offer) {
    const std::lock_guard lock(abilities_mutex_);
    abilities_.pools = settings_.pools = load->offer->pools;
    abilities_.labels = load->offer->labels;
  }
  settings_.handler->on_event(std::move(event));
}

RunSpec ShimBackend::forget_environment(const RunKey& run) const {
  const auto control = control_of(run);
  auto spec = RunSpec::from_text(read_file_at(control.get(), "spec").value_or("")).value_or(RunSpec{});
  if (spec.environment.empty()) return spec;
  remove_tmp_link(spec);  // a killed wrapper leaves its TMPDIR link in /tmp behind
  spec.environment.clear();
  ::unlinkat(control.get(), user_spec_file, 0);
  write_file_at(control.get(), "spec", spec.to_text(), 0600);
  ::unlinkat(control.get(), "spec.new", 0);  // the write left the old spec here, with its environment
  return spec;
}

std::string ShimBackend::step_log_of(const RunKey& run) const {
  return step_log_beside(files_of(run) + "/tmp" + steps_file);
}

RunSteps ShimBackend::kept_steps(const RunKey& run) const {
  auto steps = read_step_log(folders_.control_of(run) + "/steps");
  if (!steps.empty()) return steps;
  steps = read_step_log(step_log_of(run));
  keep_steps(run, steps);
  return steps;
}

void ShimBackend::keep_steps(const RunKey& run, const RunSteps& steps) const {
  if (!steps.empty()) write_file_at(control_of(run).get(), "steps", steps_as_text(steps), 0600);
}

// `where` begins with the pool's name: "a100[3]".
void ShimBackend::note_software(const std::string& where, WallTime changed) {
  const std::lock_guard lock(abilities_mutex_);
  auto& latest = software_changed_[where.substr(0, where.find('['))];
  latest = std::max(latest, changed);
}

WallTime ShimBackend::software_changed(const std::string& pool) const {
  const std::lock_guard lock(abilities_mutex_);
  const auto found = software_changed_.find(pool);
  return found == software_changed_.end() ? WallTime() : found->second;
}

RunEnded ShimBackend::end_of(const RunKey& run, RunStatus status) {
  if (const auto notice = read_notice(control_of(run).get())) end_by_notice(status, notice->given_ms, notice->reason);
  auto steps = kept_steps(run);
  ::unlink((folders_.of(run) + live_link).c_str());
  guest_room_.release(run);
  folders_.keep_home(run);
  if (auto temporary = folders_.set_aside(run, "tmp")) sweeper_.sweep(std::move(*temporary));
  sweeper_.look_soon();
  const auto spec = forget_environment(run);
  auto outcome = outcome_of(status, spec);
  if (spec.misses.are_listed) outcome.miss_list_bytes = close_miss_list(control_of(run).get(), status);
  note_software(spec.where, WallTime{status.software_changed_ms});
  if (const auto pulse = read_pulse(control_of(run).get())) {
    outcome.usage.batch_job = static_cast<std::uint32_t>(pulse->batch_job);
    outcome.usage.batch_nodes = static_cast<std::uint32_t>(status.nodes);
  }
  const auto report = UseReport::read(control_of(run).get());
  if (report.use.summary.exists()) outcome.use = report.use.summary;
  if (!spec.cards.vendor.empty()) count_for_cards(run, spec.cards, report, outcome);
  hear_of_cards(run, report);
  add_steps(std::move(steps), spec, outcome);
  return {.run = run, .outcome = std::move(outcome), .by_lease = by_lease(status)};
}

RunFound ShimBackend::found_ended(const RunKey& run, const RunStatus& status) {
  auto end = end_of(run, status);
  return {.run = run, .state = FoundState::ended, .outcome = std::move(end.outcome), .by_lease = end.by_lease};
}

void ShimBackend::tell_never_started(const RunKey& run) {
  tell(ClaimDecided{.run = run, .won = true});
  Outcome outcome{.state = FinalState::cancelled, .reason = ReasonCode::stopped_before_start};
  outcome.ended = WallTime{wall_ms()};
  tell(RunEnded{.run = run, .outcome = std::move(outcome)});
}

ShimBackend::HostClaim ShimBackend::claim_for_host(const RunKey& run) {
  const auto made = folders_.make(run);
  if (!made) return made.error().kind == ErrorKind::overloaded ? HostClaim::no_room : HostClaim::failed;
  const auto control = control_of(run);
  const auto attempt = make_claim(control.get(), {.by_host = true, .made_at_ms = wall_ms()});
  if (attempt == ClaimAttempt::won) {
    ::unlinkat(control.get(), "status.new", 0);  // this file only reserved disk space for the run's status
    forget_environment(run);
    return HostClaim::ours;
  }
  const int error = errno;
  const auto claim = read_claim(control.get());
  if (claim && claim->by_host) return HostClaim::ours;
  if (claim || attempt == ClaimAttempt::taken) return HostClaim::taken;
  return error == ENOSPC || error == EDQUOT ? HostClaim::no_room : HostClaim::failed;
}

void ShimBackend::drop_folder(const RunKey& run) {
  if (auto folder = folders_.set_aside(run)) sweeper_.sweep(std::move(*folder));
}

void ShimBackend::watch_disk_of(const RunKey& run, const RunSpec& spec) {
  guest_room_.watch(run, spec);
  if (spec.limits.apply()) sweeper_.look_soon();
}

void ShimBackend::look_at_disk() {
  if (!site_listens_) return;  // the site would not learn which results were deleted
  // One measurement serves all, because each is a request to the servers of a shared file system.
  const auto space = guest_room_.keep_ahead(space_at(folders_.root()));
  for (const auto& each : guest_room_.overdrawn(space.free_bytes))
    loop_.post([this, each] { end_run(each.first, each.second); });
  sweeper_.look_every(guest_room_.safe_pause());
  for (const auto& run : disk_.make_room(space)) loop_.post([this, run] { tell_results_deleted(run); });
  for (const auto& run : disk_.too_large(std::bind_front(&GuestRoom::has, &guest_room_)))
    loop_.post([this, run] { end_run(run, StopRequest::disk_limit); });
}

// Reports the run's end again, now saying that the results that had not come home were deleted for lack of space.
void ShimBackend::tell_results_deleted(const RunKey& run) {
  const auto status = RunStatus::from_text(read_file_at(control_of(run).get(), "status").value_or(""));
  auto end = end_of(run, status.value_or(RunStatus{}));
  end.outcome.missing.add({.path = {}, .why = ReasonCode::file_no_room});
  tell(std::move(end));
}

void ShimBackend::on(const ExtendLease& command) {
  const auto control = control_of(command.run);
  if (!control.valid()) return;
  // A failed write is safe to ignore: the lease then keeps its earlier, shorter end.
  write_lease(control.get(), {.until_us = command.lease_until.time_since_epoch().count(),
                              .boot = layout_.boot(),
                              .skew_us = settings_.clock_skew.count()});
}

void ShimBackend::on(const StopStrayRuns& command) {
  if (!site_listens_.exchange(true)) site_listens();
  auto order = command;
  auto runs = folders_.all();
  for (const auto& run : find_runs_without_folder()) {
    std::erase(order.known, run);
    if (std::ranges::count(runs, run) == 0) runs.push_back(run);
  }
  strays_.stop(
      order, runs, [this](const RunKey& run) { return stop_stray(run); },
      [this](const RunKey& run) { return spare_stray(run); });
}

// A wrapper that was killed together with its job has noted no time, so the run's end is used.
WallTime ShimBackend::killed_at(const RunKey& run) const {
  const auto status = RunStatus::from_text(read_file_at(control_of(run).get(), "status").value_or(""));
  if (!status) return {};
  return {status->killed_ms == 0 && status->signal == SIGKILL ? status->ended_ms : status->killed_ms};
}

}  // namespace hansa
