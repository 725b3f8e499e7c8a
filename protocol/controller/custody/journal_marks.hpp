// JournalMarks: notices an outdated journal when nothing on its own machine shows that it is outdated.
//
// Problem: after a snapshot is rolled back, or on a cloned machine, a start looks like any restart. Idea: a working
// site keeps a counter in its journal, and sends each value, signed, to the holders of its copies: a "mark". At its
// start, a daemon asks its peers for their highest mark. One above its own counter proves its journal outdated.
//
// Invariants: (1) a mark is on disk before it is sent; (2) only this site's own signature is proof. Contract:
// docs/contributors/protocol/04-handoff.md, "A snapshot or a cloned machine".
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "hansa/ports/signatures.hpp"
#include "hansa/ports/store.hpp"
#include "protocol/effects.hpp"

namespace hansa {

class JournalMarks {
 public:
  // The time between marks, so a journal that is this far behind is noticed. A start waits as long for silent peers.
  static constexpr Duration period = std::chrono::seconds(5);

  JournalMarks(const StoredState& stored, const DaemonId& daemon, const Signatures& signatures);

  // --- This site's own marks.
  // Whether the journal is outdated, or not yet confirmed by peers. Meanwhile no job is accepted, changed or placed.
  bool is_in_doubt() const { return is_waiting_ || is_outdated_; }
  bool is_outdated() const { return is_outdated_; }
  void await(Now now, const std::vector<SiteName>& peers);
  // Schedules another request for this peer's highest mark, because the first request or its answer may get lost.
  void connected(Now now, const SiteName& peer);
  std::optional<Instant> asks_again() const { return asks_again_; }
  std::vector<SiteName> take_unanswered(Now now, const std::set<SiteName>& links);
  void hear(Now now, const SiteName& from, const std::string& mark, Effects& out);
  bool is_behind(const std::string& mark) const { return count_of(mark) > count_; }
  // Sends marks again to a peer that has just asked or answered (H44). It may have missed marks, or lost them.
  void renew(Now now, const SiteName& peer, Effects& out);
  void journal_changed(Now now);
  // Sends the next mark to `holders`. With `has_work`, marks follow every `period` even if the journal does not change.
  void mark(Now now, const std::vector<SiteName>& holders, bool has_work, Effects& out);
  std::optional<Instant> deadline() const;

  // --- The marks of other sites.
  // The store that a mark names; nothing if the text is no mark.
  static std::optional<StoreId> store_of(const std::string& mark);
  void keep(const StoreId& store, const std::string& mark, Effects& out);
  std::string highest_of(const StoreId& store) const;

 private:
  std::string make_mark(const StoreId& store, std::uint64_t count) const;
  std::optional<std::uint64_t> count_of(const std::string& mark) const;

  StoreId store_;
  DaemonId daemon_;
  const Signatures& signatures_;
  std::uint64_t opened_at_ = 0, count_ = 0;
  bool is_waiting_ = false, is_outdated_ = false;
  std::vector<std::string> of_former_stores_;  // very high marks that outdate each journal from before a restore
  std::set<SiteName> answered_;
  std::optional<Instant> waits_until_, asks_again_, first_answer_, next_;
  int repeats_ = 0;  // how often to repeat the mark: marks are not acknowledged, and may get lost
  std::map<std::string, std::string> kept_;  // other sites' marks, by document name
};

}  // namespace hansa
