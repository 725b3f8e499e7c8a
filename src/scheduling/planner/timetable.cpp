#include "src/scheduling/planner/timetable.hpp"

#include <algorithm>
#include <queue>

namespace hansa {
namespace {

// A group's line, from its first on.
struct Strand {
  Group::Line::const_iterator at;
  Group::Line::const_iterator end;
};

struct LaterFirst {
  bool operator()(const Strand& a, const Strand& b) const { return *b.at < *a.at; }
};

// Walks the runs of all lines of all open pools in order. A group enters when the walk reaches its front.
class LineWalk {
 public:
  LineWalk(const WaitingLine& line, std::size_t pool_count) : open(pool_count, 1) {
    for (std::size_t pool = 0; pool < pool_count; ++pool) {
      for (const bool ready : {true, false}) {
        const auto& fronts = line.fronts(pool, ready);
        sources_.push_back({pool, ready, fronts.begin(), fronts.end()});
      }
    }
  }

  std::optional<Queued> next() {
    admit();
    if (strands_.empty()) return std::nullopt;
    auto strand = strands_.top();
    strands_.pop();
    const auto queued = *strand.at;
    if (++strand.at != strand.end && is_open(queued)) strands_.push(strand);
    return queued;
  }

  std::vector<char> open;

 private:
  struct Source {
    std::size_t pool;
    bool ready;
    std::set<Front>::const_iterator at;
    std::set<Front>::const_iterator end;
  };

  bool is_open(const Queued& queued) const {
    const auto& choices = queued.run->second.group->key->choices;
    return std::any_of(choices.begin(), choices.end(), [&](const Choice& choice) { return open[choice.pool] != 0; });
  }

  // Brings in every group whose front comes before all that are in the walk.
  void admit() {
    while (auto* source = earliest_source()) {
      if (!strands_.empty() && strands_.top().at->place() < source->at->place) return;
      auto& group = *source->at->group;
      const auto place = source->at->place;
      const bool ready = source->ready;
      const auto& line = group.line(ready);
      strands_.push({line.begin(), line.end()});
      for (auto& other : sources_) {  // the same group stands in the line of each of its pools
        if (other.ready == ready && other.at != other.end && other.at->place == place) ++other.at;
      }
    }
  }

  Source* earliest_source() {
    Source* earliest = nullptr;
    for (auto& source : sources_) {
      if (source.at == source.end || !open[source.pool]) continue;
      if (earliest == nullptr || source.at->place < earliest->at->place) earliest = &source;
    }
    return earliest;
  }

  std::vector<Source> sources_;
  std::priority_queue<Strand, std::vector<Strand>, LaterFirst> strands_;
};

}  // namespace

Timetable::Timetable(const std::vector<PoolLedger>& ledgers, const WaitingLine& line, const EasyOptions& options,
                     Instant now, std::optional<Timetable> earlier)
    : built_at_(now) {
  for (const auto& ledger : ledgers) {
    const auto size = 1 + ledger.node_count() + ledger.commitments().size();
    const auto depth = std::min(options.timetable_depth, std::max<std::size_t>(8, options.timetable_steps_max / size));
    auto profile = earlier ? std::move(earlier->pools_[pools_.size()].profile) : Profile(ledger, now);
    if (earlier) profile.update(ledger, now);
    pools_.push_back({.profile = std::move(profile), .depth = depth, .last_start = now});
    units_.push_back(std::max<std::uint64_t>(1, ledger.pool().units()));
    steps_ += size;
  }
  LineWalk walk(line, ledgers.size());
  while (const auto queued = walk.next()) {
    place(ledgers, *queued, walk.open);
    for (std::size_t pool = 0; pool < pools_.size(); ++pool) {
      walk.open[pool] = pools_[pool].placed < pools_[pool].depth;
    }
  }
}

void Timetable::place(const std::vector<PoolLedger>& ledgers, const Queued& queued, const std::vector<char>& open) {
  const auto& key = *queued.run->second.group->key;
  const Choice* best = nullptr;
  Booking booking;
  for (const auto& choice : key.choices) {
    if (!open[choice.pool]) continue;
    const auto& table = pools_[choice.pool];
    steps_ += ledgers[choice.pool].node_count() + ledgers[choice.pool].commitments().size() + table.placed;
    auto earliest = table.profile.earliest(choice.shape, queued.run->second.terms.expected_run, built_at_);
    if (best != nullptr && earliest.start >= booking.start) continue;
    best = &choice;
    booking = std::move(earliest);
  }
  if (best == nullptr) return;
  const auto start = booking.start;
  starts_[queued.run->first] = queued.run->second.has_hold ? built_at_ : start;
  auto& table = pools_[best->pool];
  ++table.placed;
  table.last = queued.place();
  pools_[key.choices.front().pool].unit_seconds_placed += unit_seconds_of(key);
  if (queued.run->second.has_hold) return;  // its units are taken already
  table.profile.reserve(booking);
  const auto& terms = queued.run->second.terms;
  table.bookings.push_back({queued.place().order, terms.order_if_late(), terms.latest - start, std::move(booking)});
  misses_a_bound_ = misses_a_bound_ || start > terms.bound;
  horizon_ = std::max(horizon_, start);
  table.last_start = std::max(table.last_start, start);
}

bool Timetable::ends_before(const RunKey& run, const Waiting& waiting) const {
  const auto& choices = waiting.group->key->choices;
  return !starts_.contains(run) && std::all_of(choices.begin(), choices.end(), [&](const Choice& choice) {
    const auto& table = pools_[choice.pool];
    return table.placed >= table.depth && table.last < waiting.place;
  });
}

Duration Timetable::drain_time(std::size_t pool, std::uint64_t unit_seconds) const {
  return std::chrono::microseconds(
      static_cast<std::int64_t>(1e6 * static_cast<double>(unit_seconds) / static_cast<double>(units_[pool])));
}

Instant Timetable::start_of(const WaitingRun& run, const WaitingLine& line) const {
  if (const auto known = starts_.find(run.first); known != starts_.end()) return known->second;
  const auto& choices = run.second.group->key->choices;
  if (choices.empty()) return end_of_time;
  const auto pool = choices.front().pool;
  const auto& table = pools_[pool];
  const auto waiting = line.queued_unit_seconds(pool);
  const auto behind = waiting - std::min(waiting, table.unit_seconds_placed);
  const auto arrivals = static_cast<double>(line.arrivals() - std::min(line.arrivals(), table.last.arrival));
  const auto arrival = run.second.place.arrival;
  const auto after = static_cast<double>(arrival - std::min(arrival, table.last.arrival));
  const double share = arrivals > 0 ? std::min(1.0, after / arrivals) : 1.0;
  return table.last_start + drain_time(pool, static_cast<std::uint64_t>(share * static_cast<double>(behind)));
}

// The digest asks the same after every event, so the last answers are kept.
Instant Timetable::start_within(Instant order, const Choice& choice, Duration length) const {
  constexpr std::size_t answers_max = 8;
  const auto& table = pools_[choice.pool];
  // It delays others by its share of the pool's time; by more, since few of the pool's units are about to be free.
  const auto part = std::min(1.0, 4 * static_cast<double>(choice.units) / static_cast<double>(units_[choice.pool]));
  const auto delay = std::chrono::ceil<Duration>(length * part);
  std::vector<char> ahead(table.bookings.size());
  std::ranges::transform(table.bookings, ahead.begin(), [&](const Placed& placed) {
    return placed.order <= order || (placed.leeway < delay && placed.order_if_late <= order);
  });
  for (const auto& [behind, answer] : table.asked_within) {
    if (answer.shape == choice.shape && answer.length == length && behind == ahead) return answer.start;
  }
  std::vector<const Booking*> bookings;
  for (std::size_t i = 0; i < ahead.size(); ++i) {
    if (ahead[i] != 0) bookings.push_back(&table.bookings[i].booking);
  }
  const auto start = table.profile.earliest_beside(bookings, choice.shape, length, built_at_).start;
  if (table.asked_within.size() >= answers_max) table.asked_within.erase(table.asked_within.begin());
  table.asked_within.push_back({std::move(ahead), {choice.shape, length, start}});
  return start;
}

Instant Timetable::start_behind(Instant order, const Choice& choice, Duration length, const WaitingLine& line) const {
  const auto& table = pools_[choice.pool];
  if (!table.bookings.empty() && order < table.last.order) return start_within(order, choice, length);
  const auto waiting = line.queued_unit_seconds(choice.pool);
  const auto behind = waiting - std::min(waiting, table.unit_seconds_placed);
  auto& known = table.last_asked;
  if (known.shape != choice.shape || known.length != length)
    known = {choice.shape, length, table.profile.earliest(choice.shape, length, built_at_).start};
  return behind == 0 ? known.start : std::max(known.start, table.last_start + drain_time(choice.pool, behind));
}

}  // namespace hansa
