// TakeoverGuard: stops a restored site whose original still runs.
//
// Problem: a restored copy that keeps waiting takes the site over when the original next stops, perhaps weeks later,
// with an outdated journal. Idea: once peers or the backend show that the original lives, the copy notes that in its
// journal and stops. The daemon refuses to start until an operator removes the note. While peers refuse the copy, it
// takes no jobs, since the original would never learn of them.
//
// Invariant: no single peer can stop a site that any peer has listened to. Contract:
// docs/contributors/protocol/04-handoff.md, "Two daemons of one site".
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "protocol/effects.hpp"

namespace hansa {

class TakeoverGuard {
 public:
  explicit TakeoverGuard(const StoreId& store) : store_(store) {}
  void restore(const std::map<std::string, std::string>& documents);

  // Both report evidence that the original daemon lives. Call them only while a restored site awaits answers (H49).
  void hear(Now now, const SiteName& from, const CustodyReport& m, Effects& out);
  void fenced_out(Now now, Effects& out);
  // Forgets that this peer refused the restored site. Call it when an operator has declared the peer dead.
  void excuse(const SiteName& peer, Effects& out) { drop_refusal(peer, out); }

  // Returns why this restored site takes no jobs: peers say that its original may still run. Empty if it may take jobs.
  Reason objection() const;

 private:
  void drop_refusal(const SiteName& peer, Effects& out);
  void hold(Now now, const std::string& evidence, Effects& out);

  StoreId store_;
  std::set<SiteName> listeners_;  // the peers that have accepted this restored site; kept in the journal
  std::set<SiteName> refusers_;   // the peers that refuse it in favour of the original; kept in the journal
  std::set<SiteName> witnesses_;  // the refusers that still hear the original after DaemonWatch::silence
  std::optional<Instant> first_refusal_;
  bool is_held_ = false;
};

}  // namespace hansa
