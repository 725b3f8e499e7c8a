// Timetable: when each of the first runs of the line is expected to start, and what is left for one that joins its end.
//
// Problem: with 100,000 waiting runs an exact plan costs too much, and it is wrong anyway, since runs end before their
// limits. Idea: the first few hundred of each pool's line are placed one by one, each in the earliest gap that delays
// nobody before it (conservative backfilling). The rest is a mass of work that drains through the pool behind them.
// The mass is read live from the line, so that a timetable that is some milliseconds old still knows what joined since.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "src/scheduling/planner/options.hpp"
#include "src/scheduling/planner/pool_ledger.hpp"
#include "src/scheduling/planner/profile.hpp"
#include "src/scheduling/planner/waiting_line.hpp"

namespace hansa {

class Timetable {
 public:
  // It takes over the profiles of an `earlier` timetable of the same pools.
  Timetable(const std::vector<PoolLedger>& ledgers, const WaitingLine& line, const EasyOptions& options, Instant now,
            std::optional<Timetable> earlier);

  // Of a run that waits.
  Instant start_of(const WaitingRun& run, const WaitingLine& line) const;
  // Of a request that joins the line behind all runs up to this place, and behind those that it would make late.
  Instant start_behind(Instant order, const Choice& choice, Duration length, const WaitingLine& line) const;
  // The last start of those that were placed one by one.
  Instant horizon() const { return horizon_; }
  // Whether one of them starts later than the bound on its wait.
  bool misses_a_bound() const { return misses_a_bound_; }

  // Whether it stands behind all that were placed one by one: then it is told of without a new timetable.
  bool ends_before(const RunKey& run, const Waiting& waiting) const;

  // What building it took.
  std::uint64_t steps() const { return steps_; }

 private:
  struct Answer {
    Shape shape;
    Duration length{0};
    Instant start;
  };
  struct AnswerWithin {
    std::vector<char> ahead;  // which of the bookings
    Answer answer;
  };
  struct Placed {
    Instant order;
    Instant order_if_late;
    Duration leeway;  // until it is late
    Booking booking;
  };
  struct PoolTable {
    Profile profile;
    std::vector<Placed> bookings;  // by their order
    mutable Answer last_asked;     // equal requests come in a row
    mutable std::vector<AnswerWithin> asked_within;
    std::size_t depth = 0;  // so many of its line are placed one by one
    std::size_t placed = 0;
    std::uint64_t unit_seconds_placed = 0;
    Instant last_start;  // of those placed
    Place last;          // of those placed, in the line
  };
  void place(const std::vector<PoolLedger>& ledgers, const Queued& queued, const std::vector<char>& open);
  Instant start_within(Instant order, const Choice& choice, Duration length) const;
  // How long the whole pool needs for so much work.
  Duration drain_time(std::size_t pool, std::uint64_t unit_seconds) const;

  Instant built_at_;
  Instant horizon_ = Instant::min();
  bool misses_a_bound_ = false;
  std::uint64_t steps_ = 0;
  std::vector<PoolTable> pools_;
  std::vector<std::uint64_t> units_;
  std::map<RunKey, Instant> starts_;
};

}  // namespace hansa
