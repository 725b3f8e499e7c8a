#include "src/site/backup/backup_schedule.hpp"

#include <sys/prctl.h>
#include <sys/resource.h>

#include <csignal>
#include <cstring>

#include "messages/health.hpp"
#include "protocol/admission/options.hpp"
#include "src/base/log/log.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/site/backup/backup_names.hpp"
#include "src/site/metrics/metric_text.hpp"
#include "src/site/staging/volumes/disk_space.hpp"

namespace hansa {
namespace {

std::string backup_failure(const SubprocessEnd& end) {
  constexpr std::string_view prefix = "hansa: ";
  if (end.start_error != 0) return std::string("hansa-init: ") + std::strerror(end.start_error);
  if (!end.err.starts_with(prefix)) return "hansa-init ended with " + std::to_string(end.code);
  return end.err.substr(prefix.size(), end.err.find('\n') - prefix.size());
}

}  // namespace

BackupSchedule::BackupSchedule(SiteName site, std::string config_path, std::string state_folder, const Clock& clock,
                               AdapterHost& host)
    : site_(std::move(site)),
      config_path_(std::move(config_path)),
      state_folder_(std::move(state_folder)),
      clock_(clock),
      stopping_(host.stopping()),
      adapter_(host, timer_adapter("backup", std::chrono::seconds(5), [this] { return back_up_if_due(); })) {}

void BackupSchedule::follow(const BackupConfig& config) {
  const std::lock_guard lock(mutex_);
  if (config.folder != known_.config.folder) known_ = {.since = clock_.now().wall};
  known_.config = config;
  known_.retry_at = {};
  if (!config.folder.empty()) adapter_.tell([](AdapterState& timer) { timer.tick(); });
}

BackupSchedule::Known BackupSchedule::known() const {
  const std::lock_guard lock(mutex_);
  return known_;
}

bool BackupSchedule::back_up_if_due() {
  const auto plan = known();
  if (plan.config.folder.empty() || stopping_) return false;
  const auto due = later(look_into(plan.config.folder), plan.config.interval);
  const auto now = clock_.now();
  if (now.instant >= plan.retry_at && (now.wall >= due || !plan.failure.what.empty())) back_up(plan.config.folder);
  return true;
}

WallTime BackupSchedule::look_into(const std::string& folder) {
  WallTime newest;
  for (const auto& backup : backups_in(folder, site_.value)) {
    if (backup.made <= clock_.now().wall) newest = backup.made;
  }
  const bool is_on_own_disk = newest.known() && staging::on_one_disk(folder, state_folder_);
  const std::lock_guard lock(mutex_);
  if (folder != known_.config.folder) return newest;
  if (newest > known_.newest && newest > known_.failure.since) known_.failure = {};  // somebody has made one by hand
  known_.newest = newest;
  known_.is_on_own_disk = is_on_own_disk;
  return newest;
}

void BackupSchedule::back_up(const std::string& folder) {
  const auto stand_back = [] {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::setpriority(PRIO_PROCESS, 0, 5);
  };
  const auto end = run_subprocess(
      {.words = {helper_path("hansa-init"), "--add-backup", config_path_, folder}, .before_exec = stand_back},
      [this](pid_t) { return !stopping_; });
  if (end.was_stopped) return;
  look_into(folder);
  const auto now = clock_.now();
  const std::lock_guard lock(mutex_);
  if (folder != known_.config.folder) return;
  if (end.code == 0) {
    known_.failure = {};
    return log_event(LogSeverity::info, "backup_made", {{"path", folder}});
  }
  const auto why = backup_failure(end);
  const auto since = known_.failure.since.known() ? known_.failure.since : now.wall;
  known_.failure = {.what = {ReasonCode::backup_failed, {{"why", why}}}, .since = since, .is_warning = true};
  known_.retry_at = now.instant + std::chrono::minutes(1);
  log_event(LogSeverity::warn, "backup_failed", {{"path", folder}, {"text", why}});
}

void BackupSchedule::report(DaemonHealth& health) const {
  const auto plan = known();
  if (plan.config.folder.empty()) return;
  health.last_backup = plan.newest;
  if (!plan.failure.what.empty()) health.problems.push_back(plan.failure);
  if (plan.is_on_own_disk) {
    health.problems.push_back({.what = {ReasonCode::backup_on_own_disk, {{"folder", plan.config.folder}}},
                               .since = plan.since,
                               .is_warning = true});
  }
  const auto last = plan.newest.known() ? plan.newest : plan.since;
  const auto overdue = later(last, 2 * plan.config.interval);
  if (clock_.now().wall <= overdue) return;
  health.problems.push_back(
      {.what = {ReasonCode::backup_overdue, {{"at", format_utc_seconds(last)}, {"folder", plan.config.folder}}},
       .since = overdue,
       .is_warning = true});
}

std::string BackupSchedule::metrics() const {
  const auto plan = known();
  if (plan.config.folder.empty()) return "";
  MetricText out;
  out.gauge("hansa_backup_timestamp_seconds", "When the newest automatic backup was made; 0 without one.");
  out.sample(static_cast<std::uint64_t>(plan.newest.unix_ms / 1'000));
  out.gauge("hansa_backup_interval_seconds", "The time from one automatic backup to the next.");
  out.sample(static_cast<std::uint64_t>(seconds(plan.config.interval)));
  return out.text();
}

}  // namespace hansa
