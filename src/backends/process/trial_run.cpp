// The trial job: an empty script that starts as a guest's does. The site hears only the verdict.
#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "protocol/wire/codec.hpp"
#include "src/backends/process/run_supervisor.hpp"

namespace hansa {
namespace {

// The limits leave room for backend.environment. No pool counts them.
StartRun trial_command(const BackendSettings& settings) {
  JobRequest request;
  request.name = request.user = "hansa-trial";
  request.resources.time_limit = std::chrono::minutes(1);
  JobPayload payload;
  payload.script = "#!/bin/sh\n";
  return {.run = next_trial_run(),
          .job_name = "hansa-trial",
          .origin = SiteName{settings.site.value + "-trial"},
          .request = Shared<JobRequest>(std::move(request)),
          .payload = EncodedPayload(encode(payload)),
          .allocation = {.pool = settings.pools.empty() ? "" : settings.pools.front().name,
                         .per_node = {.cores = 1, .memory_mib = 1024},
                         .nodes = {NodeShare{}}}};
}

std::string last_line_printed(const Fd& control) {
  auto text = read_file_at(control.get(), "stdout", 1u << 20).value_or("");
  text.erase(text.find_last_not_of(" \r\n") + 1);
  text = text.substr(text.rfind('\n') + 1, 300);
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  return shown_as_utf8(text);
}

Reason why_it_failed(const Outcome& outcome, const std::string& printed, const std::string& environment_file) {
  if (outcome.state == FinalState::completed) return {};
  return said(outcome.reason.text() + (printed.empty() ? "" : ", after it printed '" + printed + "'") +
              (environment_file.empty() ? "" : "; look at " + environment_file));
}

}  // namespace

void RunSupervisor::try_job() {
  auto command = trial_command(settings_);
  command.network = abilities().usual_network;
  start_untouched(command);
}

void RunSupervisor::tell(BackendEvent event) {
  if (const auto* started = std::get_if<RunStarted>(&event); started && is_trial(started->run)) return;
  if (const auto* failed = std::get_if<StartFailed>(&event); failed && is_trial(failed->run))
    return end_trial(failed->run, failed->why);
  const auto* ended = std::get_if<RunEnded>(&event);
  if (ended == nullptr || !is_trial(ended->run)) return ShimBackend::tell(std::move(event));
  const auto printed = last_line_printed(control_of(ended->run));
  end_trial(ended->run, why_it_failed(ended->outcome, printed, settings_.environment_file));
}

// A squashed root may get through as `nobody`, but can run no job of a local user.
void RunSupervisor::end_trial(const RunKey& run, const Reason& why_failed) {
  drop_folder(run);
  const auto powerless = why_root_is_powerless(folders_.root(), layout_.account());
  const auto& why = powerless.empty() ? why_failed : powerless;
  trials_.ended(why.empty() ? why : failed_trial(why));
}

}  // namespace hansa
