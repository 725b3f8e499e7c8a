// Transit: a centre's part in the handoff. It is a host to each run's origin, and an origin to its host.
//
// The real origin and the real host still talk to each other. Transit passes each message on under the run's other
// name, and notes in the passage what it has seen. It speaks for itself only where one end can't see the other: when
// the host has lost the run, and when an award has led to nothing.
//
// Invariants: (1) a passage is on disk before its Award leaves, and is `accepted` on disk before Accepted leaves;
// (2) Transit never makes up Accepted, Confirm or a grant; (3) an end that the host no longer repeats is repeated from
// here. Contract: docs/contributors/protocol/11-centres.md.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocol/centre/passage.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

class Transit {
 public:
  // How long an award may stay unanswered. Its origin has given it up long before.
  static constexpr Duration award_patience = std::chrono::minutes(1);

  struct End {
    RunKey run;
    bool was_accepted = false;  // false: the run can't have started
    bool operator==(const End&) const = default;
  };

  Transit(const StoreId& store, const HostOptions& options) : store_(store), options_(options) {}
  // Takes up the passages of this store. Those of a backup are dropped, since they may be out of date.
  void restore(Now now, std::vector<Passage> passages, Duration uptime, Effects& out);

  // Stores a new passage, or one that a host has returned.
  void open(Now now, Passage passage, Effects& out);

  // --- From a run's origin. Those that return a bool return false for a run without a passage.
  // `task` is the award as the host is to get it.
  void award(const Passage& passage, AwardTask task, Effects& out) const;
  bool step(Now now, const SiteName& from, const Revoke& message, Effects& out);
  void step(Now now, const SiteName& from, const Confirm& message, Effects& out) const;
  void step(Now now, const SiteName& from, const FinishedAck& message, Effects& out);
  void step(Now now, const SiteName& from, const ReturnAck& message, Effects& out);
  void step(Now now, const SiteName& from, const OutputsAck& message, Effects& out);
  void step(Now now, const SiteName& from, const Renewed& message, Effects& out) const;

  // --- From a run's host.
  bool step(Now now, const SiteName& from, const Accepted& message, Effects& out);
  bool step(Now now, const SiteName& from, const Finished& message, Effects& out);
  bool step(Now now, const SiteName& from, const Return& message, Effects& out);
  void step(Now now, const SiteName& from, const Refused& message, Effects& out);
  void step(Now now, const SiteName& from, const Progress& message, Effects& out);
  void step(Now now, const SiteName& from, const Revoked& message, Effects& out);
  void step(Now now, const SiteName& from, const Renew& message, Effects& out) const;

  // --- Other events.
  void host_store_believed(Now now, const SiteName& host, const StoreId& store, Effects& out);
  // An operator has declared the site dead. Runs there count as lost, and nobody waits for its acknowledgements.
  void forget(Now now, const SiteName& site, Forgotten& counts, Effects& out);
  // The centre's operator ends an open run. `why` has the code cancelled_by_operator.
  void cancel(Now now, const RunKey& run, const Reason& why, Effects& out);
  // The origin has got the run's charge, or none will come.
  void settle_charge(Now now, const RunKey& run, Effects& out);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return timers_.next(); }

  // --- Views. Passages are keyed by the run as its origin names it.
  const std::map<RunKey, Passage>& passages() const { return passages_; }
  const std::set<RunKey>& open_runs() const { return open_; }
  // The runs that have ended, and whose files are still at their hosts.
  const std::set<RunKey>& runs_with_files() const { return with_files_; }
  const Passage* find(const RunKey& run) const;
  const Passage* find_from(const SiteName& origin, const RunKey& run) const;
  const Passage* find_at_host(const RunKey& run_at_host) const;
  // The passages that have ended since the last call.
  std::vector<End> take_ended() { return std::exchange(ended_, {}); }
  // Whether a passage was written since the last call.
  bool take_changed() { return std::exchange(has_changed_, false); }

 private:
  friend struct InsideView;

  Passage* of_origin(const SiteName& from, const RunKey& run);
  Passage* of_host(const SiteName& from, const RunKey& run_at_host);
  Passage& put(Passage passage);
  void commit(Now now, Passage& passage, Effects& out);
  void arm(Now now, const Passage& passage);
  std::optional<Instant> expiry(Now now, const Passage& passage) const;
  void end(Now now, Passage& passage, PassageState state, Effects& out);
  void give_up(Now now, Passage& passage, Effects& out);
  void report_lost(Now now, Passage& passage, Effects& out);
  void report_lost_files(Now now, Passage& passage, Effects& out);
  void report_cancelled(Now now, Passage& passage, Effects& out);
  void ask(Now now, Passage& passage, PassageQuestion question, Effects& out);
  void acknowledge(Now now, Passage& passage, Effects& out);
  void drop(const Passage& passage, Effects& out);
  static void say_end(const Passage& passage, Effects& out);
  static void say_question(const Passage& passage, Effects& out);
  static void stop_at_host(const Passage& passage, Effects& out);

  // Sends the message on, with the name that the run has at the receiver.
  template <class Said>
  static void to_host(const Passage& passage, Said message, Effects& out) {
    message.run = passage.run_at_host();
    out.send_durable.push_back({passage.host, std::move(message)});
  }
  template <class Said>
  static void to_origin(const Passage& passage, Said message, Effects& out) {
    message.run = passage.run;
    out.send_durable.push_back({passage.origin, std::move(message)});
  }

  StoreId store_;
  HostOptions options_;
  Uptime uptime_;
  std::map<RunKey, Passage> passages_;
  std::map<RunKey, RunKey> by_run_at_host_;
  std::set<RunKey> open_;
  std::set<RunKey> with_files_;
  std::map<RunKey, std::uint32_t> tries_;  // how often a question or an end was repeated
  Timers<RunKey> timers_;
  std::vector<End> ended_;
  bool has_changed_ = false;
};

}  // namespace hansa
