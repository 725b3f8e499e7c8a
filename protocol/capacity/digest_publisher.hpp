// DigestPublisher: when this site's own digest is worth telling the federation.
//
// Every digest is carried to every site, so it is told on a meaningful change only: a pool's free units, its wholly
// free nodes or the most that is free on one node cross a threshold (0 is always one), or an expected wait differs from
// what the others work with by more than a part of itself. Never more often than a set interval; now and then in any
// case, so that a lost one does not mislead for long.
//
// Nobody reports changes to it, so nobody can forget to. After any event it asks for a digest, at most once an
// interval, and compares that with the one it told. A difference that is no news is told a little later.
#pragma once

#include <optional>
#include <vector>

#include "hansa/types/site.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct PublisherOptions {
  // Raising it saves bytes everywhere and lets others work with older numbers. Sane: 100 ms to 10 s.
  Duration interval_min = std::chrono::milliseconds(500);
  // After changes that were no news. Sane: 10 s to 10 min.
  Duration interval_max = std::chrono::seconds(30);
  // While nothing changes. Push-pull repairs a lost digest long before.
  Duration interval_at_rest = std::chrono::hours(1);
  // Parts of what a pool has; crossing one is news. More of them: finer numbers, more bytes.
  std::vector<double> thresholds{0.05, 0.25, 0.5, 0.75};
  // By what part of itself an expected wait must move, and by how much at least. Raising them saves bytes.
  double wait_change = 0.3;
  Duration wait_change_min = std::chrono::seconds(5);
};

class DigestPublisher {
 public:
  DigestPublisher(std::vector<Pool> pools, PublisherOptions options);

  // An event was handled, whatever it was.
  void after_event() { is_seen_ = false; }
  // A peer may count units as taken until the next digest, so one follows even if it says nothing new.
  void repeat_soon() { is_owed_ = true; }
  // A peer has found the free units of the last digest held. If any are free at the next look, that is news.
  void repeat_if_room() { tells_of_room_ = true; }
  // Whether a digest should be made and offered now.
  bool wants(Instant now) const;
  // Whether this one is to be published; if so it counts as published.
  bool offer(Instant now, bool draining, const std::vector<PoolDigest>& digest);
  // When wants() becomes true without any other call.
  Instant deadline() const;

 private:
  Instant due_anyway() const { return *told_at_ + (is_owed_ ? options_.interval_max : options_.interval_at_rest); }
  bool is_news(Instant now, bool draining, const std::vector<PoolDigest>& digest) const;
  bool is_news(Instant now, const Pool& pool, const PoolDigest& digest, const PoolDigest& told) const;
  bool differs(const std::vector<PoolDigest>& digest) const;
  int level(std::uint64_t free, std::uint64_t all) const;
  bool wait_moved(Instant now, std::uint32_t wait_s, std::uint32_t told_s) const;

  std::vector<Pool> pools_;
  PublisherOptions options_;
  bool is_seen_ = false;  // a digest was offered since the last event
  bool is_owed_ = false;  // one is to be told within interval_max
  bool tells_of_room_ = false;
  bool told_draining_ = false;
  std::vector<PoolDigest> told_;
  std::optional<Instant> told_at_;
  std::optional<Instant> looked_at_;
};

}  // namespace hansa
