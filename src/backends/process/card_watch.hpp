// CardWatch: the health and use of this machine's cards, read in an event loop of its own. Any thread.
//
// It watches the vendors of which the machine has a card at the start, or had one at the last. A card keeps its number
// also when it, or one before it, has gone.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/process/failing_cards.hpp"
#include "src/backends/process/machine_devices.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/base/os/event_loop.hpp"
#include "src/node/accelerators/card_reader.hpp"
#include "src/node/accelerators/use_file.hpp"

namespace hansa {

class CardWatch {
 public:
  // Reads the cards once before it returns. A file in `folder` keeps them for the next start.
  CardWatch(const BackendSettings& settings, MachineDevices devices, const std::string& folder);
  ~CardWatch();

  // The pools with their cards' memory and driver. One whose driver can't be given to an image runs no images.
  std::vector<Pool> measured_pools() const { return pools_; }
  // `changed` is called in the watch's thread whenever a card has left the offer or returned.
  void start(std::function<void()> changed);
  void stop();

  // Completes what a run's wrapper is told.
  void describe(RunCards& cards, const Allocation& on_machine) const;
  // What a job's own processes hold does not count as foreign.
  void job_takes(const RunKey& run, const std::string& vendor, std::vector<std::uint32_t> numbers);
  // Takes over the faults that the run's wrapper has seen. Returns whether any of its cards is faulty.
  bool job_ended(const RunKey& run, const UseReport& report);
  // Counts how a run has ended. A card on which jobs keep failing then leaves the offer.
  void count(const RunKey& run, const RunCards& cards, const Outcome& outcome);

  std::vector<CardState> cards() const;
  std::vector<LoadReported::Use> faulty_cards() const;

 private:
  struct Watched {
    Cards cards;  // by number; one that was never seen has no id
    bool has_hung = false;
    std::set<std::uint32_t> jobs_ended_on = {};  // since the reading began, which may still show their memory
  };
  using Vendor = const AcceleratorVendor*;
  struct Job {
    Vendor vendor = nullptr;
    std::vector<std::uint32_t> numbers;
    WallTime since;
  };

  void measure(const BackendSettings& settings, Pool& pool) const;
  void remember_cards(const std::string& folder) const;
  Instant tick(const std::function<void()>& changed);
  bool look_at(Vendor vendor);
  bool has_job(Vendor vendor, std::uint32_t number) const;
  void for_each_card(const std::function<void(const Pool&, std::size_t, const Card&)>& visit) const;

  // card_watch_failures.cpp
  bool is_withdrawn(Vendor vendor, const Card& card) const;  // under the lock
  void count_survivors();
  Cards idle_cards(Vendor vendor) const;
  void probe_failing_cards(Vendor vendor);
  void probe_neighbour_of(Vendor vendor, const Card& suspect);

  const MachineDevices devices_;
  const bool skips_busy_;
  std::vector<Pool> pools_;
  std::map<Vendor, CardReader> readers_;
  mutable std::mutex mutex_;
  std::map<Vendor, Watched> vendors_;
  std::map<RunKey, Job> jobs_;
  FailingCards failing_;
  CardProbe probe_{[this] { return !is_stopping_; }};
  int pauses_ = 0;  // since the last reading
  std::atomic<bool> is_stopping_{false};
  std::optional<EventLoop> loop_;
};

}  // namespace hansa
