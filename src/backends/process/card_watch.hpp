// CardWatch: reads the health and use of this machine's accelerator cards in its own event loop. Any thread may call.
//
// It watches the vendors of which the machine has a card at this start of the daemon, or had one at the last. A card
// keeps its number even when it, or a card before it, has gone.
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

  // The pools with their cards' memory and driver. A pool runs no images if its driver can't be mounted into one.
  std::vector<Pool> measured_pools() const { return pools_; }
  // `changed` is called in the watch's thread whenever a card has left the offer or returned.
  void start(std::function<void()> changed);
  void stop();

  // Adds the cards' ids to a run's spec, and says whether its wrapper should check the cards before the start.
  void describe(RunCards& cards, const Allocation& on_machine) const;
  // Records that a job uses these cards, so that their used memory is not blamed on a process outside Hansa.
  void job_takes(const RunKey& run, const std::string& vendor, std::vector<std::uint32_t> numbers);
  // Takes over the faults that the run's wrapper has seen. Returns whether any of its cards is faulty.
  bool job_ended(const RunKey& run, const UseReport& report);
  // Records the run's outcome for each of its cards. A card on which jobs keep failing is no longer offered.
  void count(const RunKey& run, const RunCards& cards, const Outcome& outcome);

  std::vector<CardState> cards() const;
  std::vector<LoadReported::Use> faulty_cards() const;

 private:
  struct Watched {
    Cards cards;  // by number; a card that was never seen has no id
    bool has_hung = false;
    std::set<std::uint32_t> jobs_ended_on = {};  // cards whose job just ended, so its memory may still show as used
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
  bool is_withdrawn(Vendor vendor, const Card& card) const;  // the caller holds mutex_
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
  int pauses_ = 0;  // ticks since the cards were last read
  std::atomic<bool> is_stopping_{false};
  std::optional<EventLoop> loop_;
};

}  // namespace hansa
