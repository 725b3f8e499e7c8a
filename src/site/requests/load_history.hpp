// LoadHistory: how busy this site was in each minute of the last day. Kept in a file that nothing depends on.
#pragma once

#include <condition_variable>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "hansa/types/api.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

class LoadHistory {
 public:
  LoadHistory(std::string path, AskController controller, std::function<WallTime()> clock);

  std::vector<LoadSample> samples() const;  // any thread; the oldest first

 private:
  void run(const std::stop_token& stop);
  void add(const SiteList& sites, const SiteStatus& status);
  void save() const;

  const std::string path_;
  const AskController controller_;
  const std::function<WallTime()> clock_;
  mutable std::mutex mutex_;
  std::vector<LoadSample> samples_;
  std::jthread thread_;
};

}  // namespace hansa
