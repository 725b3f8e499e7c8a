// SlurmSupervisor: runs pass from one daemon to another that has no record of them.
//
// Before a run is submitted, all that its host must know of it is noted in its control folder. The note is sealed with
// the site's key, because a job may be able to write there.
#include <unistd.h>

#include "protocol/wire/codec.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"

namespace hansa {

static constexpr const char* run_note_file = "note";
static constexpr std::size_t run_note_bytes_max = std::size_t{256} << 20;

bool SlurmSupervisor::in_charge() {
  const auto state = fence_.look(now());
  return state == Fence::State::held || state == Fence::State::unmade;
}

// Checks each Fence::beat if another daemon owns the runs. The site hears no event before its first command, so a
// refusal is reported only once a command waits.
void SlurmSupervisor::watch_fence() {
  alarms_.after(Fence::beat, [this] { watch_fence(); });
  notice_waiting_runs();
  if (in_charge()) return perform_waiting();
  const auto state = fence_.look(now());
  if (state == Fence::State::watching || (state == Fence::State::refused && !has_waiting())) return;
  if (std::exchange(fence_told_, state) != state) settings_.handler->on_event(FencedOut{state == Fence::State::lost});
}

// A failed write is ignored: the run still works, but a daemon that takes over will stop it as a stray.
void SlurmSupervisor::note_run(const StartRun& command, JobPayload payload) const {
  if (settings_.signatures == nullptr) return;
  payload.environment.clear();
  for (auto& variant : payload.variants) variant.environment.clear();
  const SparedRun note{command.run,        command.origin,    command.request,
                       command.allocation, command.agreement, encode(payload)};
  write_file_at(control_of(command.run).get(), run_note_file, settings_.signatures->seal(encode(note)), 0600);
}

void SlurmSupervisor::drop_note(const RunKey& run) const {
  ::unlinkat(control_of(run).get(), run_note_file, 0);
}

std::optional<SparedRun> SlurmSupervisor::spare_stray(const RunKey& run) {
  if (settings_.signatures == nullptr || fence_.look(now()) != Fence::State::held) return std::nullopt;
  const auto sealed = read_file_at(control_of(run).get(), run_note_file, run_note_bytes_max);
  if (!sealed || revoke_start(run)) return std::nullopt;
  auto note = decode<SparedRun>(settings_.signatures->unseal(*sealed).value_or(""));
  const auto sight = see(run);
  if (!note || note->run != run || sight.standing < SlurmStanding::running) return std::nullopt;
  note->started = WallTime{sight.claim.made_at_ms};
  if (sight.standing == SlurmStanding::ended) note->ended = WallTime{sight.status.ended_ms};
  return std::move(*note);
}

}  // namespace hansa
