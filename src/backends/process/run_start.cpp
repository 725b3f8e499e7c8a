// From a command to a wrapper that runs.
#include <fcntl.h>

#include <algorithm>

#include "messages/access.hpp"
#include "src/backends/process/cgroup_way.hpp"
#include "src/backends/process/played_nodes.hpp"
#include "src/backends/process/run_supervisor.hpp"
#include "src/backends/shared/environment/accelerators.hpp"
#include "src/base/os/layer_record.hpp"
#include "src/base/os/process_limits.hpp"
#include "src/node/run/process_handle.hpp"
#include "src/node/run/short_tmp.hpp"

namespace hansa {

void RunSupervisor::on(const StartRun& command) {
  const auto& run = command.run;
  if (const auto live = live_.find(run); live != live_.end()) {
    if (live->second.told_started) tell(RunStarted{.run = run, .at = live->second.started});
    return;  // else the event is on its way
  }
  auto sight = look(run);
  if (sight.standing == Standing::untouched) return start_untouched(command);
  if (sight.standing == Standing::ended && sight.status.elapsed_us > 0)
    tell(RunStarted{.run = run, .at = WallTime{sight.status.started_ms}});
  settle(run, 0);
}

// The claim comes first: what is said to have failed must never start after all. While a full disk refuses it, the
// same start may be commanded again and succeed.
void RunSupervisor::fail_start(const RunKey& run, const Reason& why) {
  if (is_trial(run)) return end_trial(run, why);
  if (claim_for_host(run) == HostClaim::no_room) {
    return loop_.post_later([this, run, why] {
      if (!live_.contains(run) && look(run).standing == Standing::untouched) fail_start(run, why);
    });
  }
  tell(StartFailed{.run = run, .why = why});
}

// A daemon that was started with other pools may have given the device to a run that goes on.
bool RunSupervisor::has_busy_device(const RunSpec& spec) const {
  const auto wanted = devices_shown(spec.environment);
  return std::any_of(live_.begin(), live_.end(), [&](const auto& live) {
    const auto& held = live.second.devices;
    return std::find_first_of(held.begin(), held.end(), wanted.begin(), wanted.end()) != held.end();
  });
}

// A job without accelerators can't open them either, where jobs have a view of their own.
void RunSupervisor::hide_devices(const Allocation& allocation, RunSpec& spec) const {
  if (spec.hidden.empty() || allocation.per_node.accelerators > 0) return;
  const auto nodes = accelerator_nodes(own_.device_folder);
  spec.hidden.insert(spec.hidden.end(), nodes.begin(), nodes.end());
}

// Once its folder is gone it is wanted no more.
void RunSupervisor::start_later(const StartRun& command) {
  loop_.post_later([this, command] {
    if (control_of(command.run).valid()) on(command);
  });
}

void RunSupervisor::start_untouched(const StartRun& ordered) {
  if (!abilities().offers(ordered.network)) return fail_start(ordered.run, ReasonCode::network_not_available);
  // It was queued before a restart with less isolation.
  if (ordered.origin == settings_.site && is_platform_user(ordered.request->user) && !abilities().isolates_guests)
    return fail_start(ordered.run, ReasonCode::host_cannot_isolate);
  if (!(abilities_.takes_layers && is_bounded(ordered)) && LayerRecord::exists_beside(folders_.work_of(ordered.run)))
    return fail_start(ordered.run, ReasonCode::host_cannot_isolate);
  if (layout_.takes_guest_id(ordered) && !layout_.account_of(ordered) && folders_.make(ordered.run))
    return start_later(ordered);
  auto command = ordered;
  command.allocation = devices_.on_machine(std::move(command.allocation));
  complete_memory(command);
  const auto payload = payload_of(command);
  if (!payload) return fail_start(command.run, reason_of(payload.error()));
  auto spec = layout_.specify(command, *payload, true);
  if (!spec) return fail_start(command.run, reason_of(spec.error()));
  if (looking_) spec->preparation.clear();  // the start of the daemon must not wait for it
  spec->nice = static_cast<int>(own_.nice);
  spec->open_files = static_cast<std::int64_t>(settings_.open_files);
  // Without MEMLOCK: a login may lock a few MiB, and RDMA needs more.
  if (!payload->passed_through.propagate)
    spec->launch.limits =
        limits_among(spec->launch.limits.value_or(""), "AS,CORE,CPU,DATA,FSIZE,NOFILE,NPROC,RSS,STACK");
  isolation_.apply(settings_, command, *spec);
  hide_devices(command.allocation, *spec);
  cards_->describe(spec->cards, command.allocation);
  simulate_nodes(command.allocation, *spec);
  spec->scope = cgroups_.scope_of(spec->run);
  if (const auto bounded = bound_guest(command, *spec); !bounded)
    return fail_start(command.run, reason_of(bounded.error()));
  spec->cgroups = cgroups_.plan(spec->run, command.allocation, spec->limits);
  shorten_tmp(*spec, false);
  const auto laid_out = layout_.lay_out(command, *payload, *spec);
  if (!laid_out) return fail_start(command.run, reason_of(laid_out.error()));
  watch_disk_of(command.run, *spec);
  if (has_busy_device(*spec)) return start_later(ordered);
  auto wrapper = start_wrapper(settings_.shim_path, folders_.control_of(command.run), scopes_ != nullptr, lost_.mark());
  if (!wrapper) return fail_start(command.run, reason_of(wrapper.error()));
  note_cards_of(command.run, *spec);
  if (scopes_) {
    scopes_->add({.process = wrapper->pid,
                  .name = scope_name(spec->run),
                  .description = "Hansa job " + command.job_name + " at " + settings_.site.value,
                  .cpu_weight = cpu_weight_of(own_.nice)},
                 open_patiently([&] { return ::fcntl(wrapper->notify.get(), F_DUPFD_CLOEXEC, 0); }));
  }
  keep(command.run, {.wrapper = std::move(wrapper->handle),
                     .notify = std::move(wrapper->notify),
                     .devices = devices_shown(spec->environment)});
}

}  // namespace hansa
