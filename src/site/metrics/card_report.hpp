// CardReport: the state of the site's accelerators, for `hansa status` and /metrics. Any thread.
//
// The file state/checks has a line for each pool that `hansa check` has tried.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "hansa/types/api.hpp"

namespace hansa {

class CardReport {
 public:
  // `declared` are the pools of the configuration. They are used if the backend reports no pools itself.
  CardReport(const Backend& backend, std::vector<Pool> declared, const std::string& state_folder);

  Status note_check(const std::string& pool, bool has_passed);
  void add_problems(WallTime now, std::vector<SiteProblem>& problems);
  std::string metrics() const;

 private:
  std::vector<Pool> pools() const;

  const Backend& backend_;
  const std::vector<Pool> declared_;
  const std::string path_;
  std::mutex mutex_;
  std::map<std::string, bool> has_passed_;  // by pool
  std::map<std::string, WallTime> since_;   // when each present problem began, by its text
};

}  // namespace hansa
