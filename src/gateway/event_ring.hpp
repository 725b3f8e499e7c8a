// The last events, kept for whoever watches: a stream that broke goes on where it was, and one whose reader is slow
// takes from here when it can.
//
// Problem: a queue for each reader either grows without bound or loses events in silence.
// Idea: there is one bounded ring, and each reader is a place in it. Who falls behind the ring's beginning, while
// connected or between two connections, is told how many events it lost.
//
// An id is "LIFE.NUMBER": a new life of the daemon counts on from the last event that was saved (event_file.hpp). A
// crash may have lost later ones, whose numbers are then used again. The life tells them apart.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa::gateway {

// Where a reader is: it has seen everything up to `number`.
struct EventPlace {
  std::uint64_t number = 0;
  bool of_another_life = false;  // so it may have missed events that were never saved
};

struct NumberedEvent {
  std::string life;
  std::uint64_t number = 0;
  FederationEvent event;
};

class EventRing {
 public:
  // `life` must differ from that of the daemon's earlier lives.
  EventRing(std::size_t events_max, std::uint32_t life);

  // From any thread.
  void add(const FederationEvent& event);
  // Takes the events of earlier lives, in their order and before any add(). Those before a gap count as lost.
  void restore(NumberedEvent saved);
  // The events that follow this number and are still kept.
  std::vector<NumberedEvent> since(std::uint64_t number) const;
  std::size_t capacity() const { return events_.size(); }

  // Of a reader that wants what happens from now on.
  EventPlace end() const;
  // Of one that comes back with the last id it saw, with "0" for all that is kept, or with "-50" for the
  // last 50. Nothing when it is no id.
  std::optional<EventPlace> place_of(std::string_view id) const;

  struct Piece {
    std::string text;  // as the stream has it; empty: there is nothing new
    std::uint64_t lost = 0;
    EventPlace next;
  };
  // What follows a place: at least one event, if there is any, and about `bytes_max` at most.
  // Without the events of jobs that the reader does not see.
  Piece after(const EventPlace& place, std::size_t bytes_max, const Caller& reader) const;

 private:
  std::string lost_text(const EventPlace& place, std::uint64_t through) const;

  const std::string life_;
  mutable std::mutex mutex_;
  struct Kept {
    std::string life;
    FederationEvent event;
    std::string text;  // as the stream has it, once somebody wanted it
  };
  std::uint64_t gone() const;  // how many are no longer kept
  Kept& kept(std::uint64_t number) const { return events_[number % events_.size()]; }
  const std::string& text_of(std::uint64_t number) const;
  mutable std::vector<Kept> events_;  // number N at N modulo their count, all there from the start
  std::uint64_t last_ = 0;
  std::uint64_t never_restored_ = 0;                                // the events up to this number
  std::map<std::string, std::uint64_t, std::less<>> last_of_life_;  // of earlier lives
};

}  // namespace hansa::gateway
