// Trial jobs start as a guest does. One inspects its sandbox before the site opens; the others are empty scripts.
#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/guests.hpp"
#include "src/backends/process/run_supervisor.hpp"
#include "src/backends/shared/run_miss_list.hpp"
#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/text/split.hpp"
#include "src/node/shim/limits/folder_layer.hpp"

namespace hansa {
namespace {

std::string last_line_printed(const Fd& control) {
  auto text = read_file_at(control.get(), "stdout", 1u << 20).value_or("");
  text.resize(trimmed_at_end(text).size());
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

// An older wrapper would start a job without the files of its layer.
bool wrapper_takes_layers(const std::string& shim) {
  return printed_by({shim, std::string(takes_layers_option)}, std::chrono::minutes(1)) == takes_layers_option;
}

}  // namespace

void RunSupervisor::try_job() {
  start_untouched(trial_command(settings_, "#!/bin/sh\n", abilities_.usual_network));
}

GuestTrial RunSupervisor::look_around_as_guest() {
  return try_with_miss_layers(settings_, [this] {
    auto seen = looking_.emplace().get_future();
    loop_.post([this] {
      auto command = look_around_command(settings_, abilities_.usual_network);
      if (!layout_.account_of(command)) command.account = layout_.account().name;  // don't wait for a free guest uid
      start_untouched(command);
    });
    return seen.get();
  });
}

void RunSupervisor::earn_labels() {
  if (!abilities_.bounds_guests) return announce_no_sandbox(abilities_);
  if (::geteuid() == 0 && own_.limits && own_.guest_disks) {
    disk_formatter_ = find_program("mke2fs", "/usr/sbin:/sbin");
    if (disk_formatter_.empty()) disk_formatter_ = "mke2fs";
  }
  auto trial = look_around_as_guest();
  Reason no_disk = ReasonCode::remedy_root_disk;
  if (trial.failure.code == ReasonCode::guest_disk_not_made) {
    no_disk = quoting(ReasonCode::remedy_loop, "why", trial.failure);
    disk_formatter_.clear();
    trial = look_around_as_guest();
  }
  trial.outside = printed_by(look_around_words(folders_.root()), std::chrono::minutes(1)).value_or("");
  trial.shared_uid = layout_.account().uid;
  trial.no_memory_limit = ReasonCode::remedy_cgroups;
  trial.no_disk = no_disk;
  abilities_.takes_layers = !disk_formatter_.empty() && wrapper_takes_layers(settings_.shim_path);
  announce_denials(trial, abilities_);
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

// Root squash on the runs' folder fails even a trial that passed: it may work for `nobody`, but not for real users.
void RunSupervisor::end_trial(const RunKey& run, const Reason& why_failed) {
  const auto read = [&](const char* name) { return read_file_at(control_of(run).get(), name, 1u << 20).value_or(""); };
  GuestTrial seen{.inside = read("stdout"),
                  .spec = RunSpec::from_text(read("spec")).value_or(RunSpec{}),
                  .failure = why_failed,
                  .has_misses = has_misses_of_trial(control_of(run).get())};
  drop_folder(run);
  if (auto asked = std::exchange(looking_, std::nullopt)) return asked->set_value(std::move(seen));
  const auto powerless = why_root_is_squashed(folders_.root(), layout_.account());
  const auto& why = powerless.empty() ? why_failed : powerless;
  trials_.ended(why.empty() ? why : failed_trial(why));
}

}  // namespace hansa
