// BackupSchedule: starts a backup when the newest is older than the interval, and reports failures. Any thread.
//
// A hansa-init child makes the backup, because closing the journal's file in this process would drop SQLite's locks.
#pragma once

#include <mutex>
#include <string>

#include "hansa/ports/clock.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/config/backup_config.hpp"
#include "src/site/requests/api_service.hpp"

namespace hansa {

class BackupSchedule {
 public:
  BackupSchedule(SiteName site, std::string config_path, std::string state_folder, const Clock& clock,
                 AdapterHost& host);

  // Applies the [backup] settings. Call it at the start and at each reload.
  void follow(const BackupConfig& config);
  void report(DaemonHealth& health) const;
  std::string metrics() const;

 private:
  struct Known {
    BackupConfig config;
    WallTime since;  // when this folder was configured
    WallTime newest;
    Instant retry_at{};
    SiteProblem failure;
    bool is_on_own_disk = false;
  };

  Known known() const;
  bool back_up_if_due();
  WallTime look_into(const std::string& folder);
  void back_up(const std::string& folder);

  const SiteName site_;
  const std::string config_path_;
  const std::string state_folder_;
  const Clock& clock_;
  const std::atomic<bool>& stopping_;
  mutable std::mutex mutex_;
  Known known_;
  Adapter<> adapter_;
};

}  // namespace hansa
