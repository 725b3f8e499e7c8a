#include "src/site/config/setting.hpp"

namespace hansa {

std::vector<Setting> backup_settings() {
  return {
      optional_path_setting({"backup", "folder",
                             "Where the daemon writes backups, best on another machine's disk. They hold the site's "
                             "keys. Empty: no automatic backups."},
                            HANSA_AT(backup.folder)),
      duration_setting({"backup", "interval_s", "The time from one backup to the next."}, HANSA_AT(backup.interval),
                       std::chrono::seconds(60), std::chrono::seconds(604'800)),
      number_setting({"backup", "keep_days",
                      "For how many days one backup of each day is kept. One backup of each hour is kept for a day, "
                      "and the newest six are always kept."},
                     HANSA_AT(backup.keep_days), 1, 3'660),
      switch_setting({"backup", "datasets", "Include the data sets that users have uploaded."},
                     HANSA_AT(backup.datasets)),
      switch_setting({"backup", "templates", "Include the catalogue of templates, and the files that it names."},
                     HANSA_AT(backup.templates)),
      switch_setting(
          {"backup", "inputs", "Include the input files, checkpoints and volumes of jobs that have not ended."},
          HANSA_AT(backup.inputs)),
  };
}

}  // namespace hansa
