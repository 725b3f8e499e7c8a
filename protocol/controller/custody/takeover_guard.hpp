// TakeoverGuard: stops a restored site whose original still runs.
//
// Problem: a copy that goes on waiting takes the site over when the original next stops, perhaps weeks later, with a
// journal that is weeks old. Idea: once peers or the fence show that the original lives, the copy notes that in its
// journal and stops. The daemon refuses to start with that note, and only an operator removes it. From the
// first refusal until that is decided, the copy takes no jobs, since the original would never learn of them.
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

  // Call these only for a restored site that still waits for answers (H49).
  void hear(Now now, const SiteName& from, const CustodyReport& m, Effects& out);
  void fenced_out(Now now, Effects& out);
  // An operator has declared the peer dead, so its refusal counts no more.
  void excuse(const SiteName& peer, Effects& out) { drop_refusal(peer, out); }

  // Why this site takes no jobs; empty while no peer reports its original.
  Reason objection() const;

 private:
  void drop_refusal(const SiteName& peer, Effects& out);
  void hold(Now now, const std::string& evidence, Effects& out);

  StoreId store_;
  std::set<SiteName> listeners_;  // the peers that have listened to this store, also before a restart
  std::set<SiteName> refusers_;   // the peers that have refused it instead, also before a restart
  std::set<SiteName> witnesses_;  // the refusers that still heard the original after the wait
  std::optional<Instant> first_refusal_;
  bool is_held_ = false;
};

}  // namespace hansa
