#include "src/backends/process/run_supervisor.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <cerrno>

#include "messages/streams.hpp"
#include "src/backends/shared/environment/accelerators.hpp"
#include "src/base/os/step_log.hpp"
#include "src/base/os/unix_socket.hpp"
#include "src/base/text/pattern.hpp"
#include "src/node/run/process_handle.hpp"
#include "src/node/shim/exec/exec_server.hpp"
#include "src/node/shim/run_steps.hpp"
#include "src/node/shim/wrapper.hpp"

namespace hansa {

RunSupervisor::RunSupervisor(BackendSettings settings, BackendAbilities abilities, Account account, RunFolders folders,
                             Cgroups cgroups, MachineDevices devices, std::unique_ptr<CardWatch> cards,
                             JobIsolation isolation)
    : ShimBackend(std::move(settings), std::move(abilities), std::move(account), std::move(folders)),
      cgroups_(std::move(cgroups)),
      devices_(std::move(devices)),
      cards_(std::move(cards)),
      isolation_(std::move(isolation)),
      root_(open_folder(folders_.root())) {
  if (!cgroups_.scope_manager().empty()) scopes_ = std::make_unique<ScopeQueue>(cgroups_.scope_manager());
  loop_.start([this](std::uint64_t token) { on_ready(token); });
  cards_->start([this] { loop_.post([this] { report_cards(); }); });
}

RunSupervisor::~RunSupervisor() {
  cards_->stop();
  loop_.stop();
  for (const auto& [run, live] : live_) {
    if (is_trial(run)) ask_to_stop(run, StopRequest::cancelled);
  }
  cgroups_.remove_slices();
}

Result<RunSteps> RunSupervisor::steps_of(const RunKey& run) {
  const auto sight = see_run(control_of(run).get());
  if (sight.standing != Standing::running) return RunSteps{};
  return with_ended_steps(steps_among({.run = file_name(run), .wrapper = sight.claim.wrapper, .cgroups = {}}),
                          step_log_of(run));
}

Status RunSupervisor::signal(const RunKey& run, const RunSignal& signal) {
  const auto sight = see_run(control_of(run).get());
  if (sight.standing != Standing::running) return does_not_run();
  auto left = leave_signal(run, signal);
  if (left) sight.wrapper.signal(wake_signal);
  return left;
}

Result<int> RunSupervisor::open_exec(const RunKey& run) {
  if (Fd exec = unix_socket_at(folders_.control_of(run) + "/" + exec_file, ::connect); exec.valid())
    return exec.release();
  const bool is_running = see_run(control_of(run).get()).standing == Standing::running;
  return refusal(is_running ? ReasonCode::stream_wrapper_unable : ReasonCode::stream_job_not_running);
}

void RunSupervisor::report_cards() {
  auto faulty = cards_->faulty_cards();
  if (!is_listened_to() || faulty == reported_cards_) return;
  reported_cards_ = faulty;
  tell(LoadReported{.uses = std::move(faulty)});
}

// The planner hears of a faulty card before it hears that the card is free.
void RunSupervisor::hear_of_cards(const RunKey& run, const UseReport& report) {
  if (cards_->job_ended(run, report)) report_cards();
}

void RunSupervisor::count_for_cards(const RunKey& run, const RunCards& cards, const UseReport&,
                                    const Outcome& outcome) {
  cards_->count(run, cards, outcome);
  report_cards();
}

void RunSupervisor::note_cards_of(const RunKey& run, const RunSpec& spec) {
  if (spec.cards.vendor.empty()) return;
  std::vector<std::uint32_t> numbers;
  for (const auto& number :
       find_matches("[0-9]+", spec.variable("HANSA_STEP_DEVICES") + spec.variable("SLURM_JOB_GPUS"), 0))
    numbers.push_back(static_cast<std::uint32_t>(std::strtoul(number.c_str(), nullptr, 10)));
  cards_->job_takes(run, spec.cards.vendor, std::move(numbers));
  report_cards();
}

void RunSupervisor::keep(const RunKey& run, LiveRun live) {
  live.token = next_token_;
  next_token_ += 2;
  by_token_[live.token] = run;
  loop_.watch(live.wrapper.end(), live.token);
  if (live.notify.valid()) loop_.watch(live.notify, live.token + 1);
  live_.insert_or_assign(run, std::move(live));
}

// A wrapper that this daemon did not start, or that won the claim against the one it did.
void RunSupervisor::adopt(const RunKey& run, RunSight sight) {
  if (live_.contains(run)) return;
  const auto spec = RunSpec::from_text(read_file_at(control_of(run).get(), "spec").value_or("")).value_or(RunSpec{});
  note_cards_of(run, spec);
  keep(run, {.wrapper = std::move(sight.wrapper),
             .told_started = true,
             .started = WallTime{sight.claim.made_at_ms},
             .devices = devices_shown(spec.environment)});
}

void RunSupervisor::on_ready(std::uint64_t token) {
  if (const auto exited = exiting_.extract(token)) return void(exited.mapped().reap());
  const bool is_notify = token % 2 == 1;
  const auto found = by_token_.find(token - (is_notify ? 1 : 0));
  if (found == by_token_.end()) return;  // ended while this event waited
  const RunKey run = found->second;
  auto& live = live_.at(run);
  if (is_notify) {
    on_notify(run, live);
    if (live.notify.valid() || ::faccessat(control_of(run).get(), "status", F_OK, 0) != 0) return;
    exiting_.emplace(live.token, std::move(live.wrapper));
    return on_wrapper_end(run, wrapper_done);
  }
  while (live.notify.valid()) on_notify(run, live);
  on_wrapper_end(run, live.wrapper.reap());
}

void RunSupervisor::on_notify(const RunKey& run, LiveRun& live) {
  std::int64_t time_ms = 0;
  if (::read(live.notify.get(), &time_ms, sizeof time_ms) != sizeof time_ms) {
    loop_.unwatch(live.notify);
    live.notify.reset();
  } else if (!std::exchange(live.told_started, true)) {
    live.started = WallTime{time_ms};
    tell(RunStarted{.run = run, .at = live.started});
  } else {
    live.devices.clear();
    hear_of_cards(run, UseReport::read(control_of(run).get()));
    tell(UnitsFreed{run});
  }
}

void RunSupervisor::on_wrapper_end(const RunKey& run, int exit_code) {
  const auto& live = live_.at(run);
  const auto stop = live.stop;
  const bool forget = live.forget;
  by_token_.erase(live.token);
  live_.erase(run);
  settle(run, exit_code);
  if (const auto other = live_.find(run); other != live_.end()) {
    // Another wrapper has the claim: what was asked of ours is meant for it.
    other->second.forget = forget;
    if (stop != StopRequest::by_hand) ask_to_stop(run, stop);
  } else if (forget) {
    drop_folder(run);
  }
  if (!live_.contains(run)) stray_is_over(run);
}

// The clock may have been set forward since the claim. A run is no older than its wrapper, whose age the kernel knows.
static WallTime start_by_present_clock(const Claim& claim) {
  constexpr std::int64_t error_max_ms = 1'000;
  const auto born_ms = static_cast<std::int64_t>(claim.wrapper.start_ticks) * 1'000 / ::sysconf(_SC_CLK_TCK);
  const auto earliest = wall_ms() - boottime_us() / 1'000 + born_ms;
  return {earliest > claim.made_at_ms + error_max_ms ? earliest : claim.made_at_ms};
}

void RunSupervisor::on(const LookForRun& command) {
  const auto& run = command.run;
  RunFound found{.run = run};
  // After a restart many are looked for that never had a folder.
  if (::faccessat(root_.get(), file_name(run).c_str(), F_OK, 0) != 0 && errno == ENOENT) return tell(std::move(found));
  auto sight = look(run);
  switch (sight.standing) {
    case Standing::untouched:
      break;
    case Standing::host_claimed:
    case Standing::never_ran:
      found.state = FoundState::claimed;
      break;
    case Standing::running:
      found.state = FoundState::running;
      found.started = start_by_present_clock(sight.claim);
      adopt(run, std::move(sight));
      break;
    case Standing::orphaned:
    case Standing::ended:
      return tell(found_ended(run, sight.status));
  }
  tell(std::move(found));
}

void RunSupervisor::on(const ForgetRun& command) {
  const auto live = live_.find(command.run);
  if (live == live_.end()) return drop_folder(command.run);
  live->second.forget = true;
  ask_to_stop(command.run, StopRequest::cancelled);
}

}  // namespace hansa
