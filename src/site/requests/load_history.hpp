// LoadHistory: how busy this site was in each minute of the last day. Kept in a file that nothing depends on.
#pragma once

#include <mutex>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/requests/ask_controller.hpp"

namespace hansa {

class LoadHistory {
 public:
  LoadHistory(std::string path, AskController controller, std::function<WallTime()> clock, AdapterHost& adapters);

  void start() const;                       // starts sampling; call it once the controller runs
  std::vector<LoadSample> samples() const;  // any thread; the oldest first

 private:
  void take_sample();
  void add(const SiteList& sites, const SiteStatus& status);
  void save() const;

  const std::string path_;
  const AskController controller_;
  const std::function<WallTime()> clock_;
  mutable std::mutex mutex_;
  std::vector<LoadSample> samples_;
  std::uint64_t ticks_ = 0;
  Adapter<> adapter_;
};

}  // namespace hansa
