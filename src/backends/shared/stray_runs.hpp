// StrayRuns: answers each StopStrayRuns once all runs that it stops have ended.
#pragma once

#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "hansa/ports/backend.hpp"

namespace hansa {

class StrayRuns {
 public:
  // Keeps a run from starting. If it is running already, asks it to stop and returns true.
  using Stop = std::function<bool(const RunKey& run)>;
  // Keeps a run from starting. If it has started already and may go on, returns it.
  using Spare = std::function<std::optional<SparedRun>(const RunKey& run)>;

  explicit StrayRuns(std::function<void(StrayRunsStopped)> tell) : tell_(std::move(tell)) {}

  // `runs` are all runs of the backend. Those that the command does not list as known are strays.
  void stop(const StopStrayRuns& command, const std::vector<RunKey>& runs, const Stop& stop_run,
            const Spare& spare = {}) {
    const std::set<RunKey> known(command.known.begin(), command.known.end());
    Hunt hunt;
    for (const auto& run : runs) {
      if (known.contains(run)) continue;
      if (auto spared = command.spares && spare ? spare(run) : std::nullopt) {
        hunt.found.spared.push_back(std::move(*spared));
        continue;
      }
      hunt.found.stopped.push_back(run);
      if (stop_run(run)) hunt.alive.insert(run);
    }
    if (hunt.alive.empty()) return tell_(std::move(hunt.found));
    hunts_.push_back(std::move(hunt));
  }

  // Notes the end of any run, and answers each StopStrayRuns that was waiting only for this run.
  void ended(const RunKey& run) {
    for (auto& hunt : hunts_) {
      hunt.alive.erase(run);
      if (hunt.alive.empty()) tell_(std::move(hunt.found));
    }
    std::erase_if(hunts_, [](const Hunt& hunt) { return hunt.alive.empty(); });
  }

  void forget() { hunts_.clear(); }

 private:
  struct Hunt {
    std::set<RunKey> alive;
    StrayRunsStopped found;
  };

  std::function<void(StrayRunsStopped)> tell_;
  std::vector<Hunt> hunts_;
};

}  // namespace hansa
