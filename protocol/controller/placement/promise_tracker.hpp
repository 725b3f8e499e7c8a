// PromiseTracker: what hosts of this site's jobs promised with their bids, what became of it, and what is remembered.
//
// A promise is made with an award, and what hosts say of their runs tells whether it is kept. A site's reputation comes
// of that; it is written down now and then, and is there again after a restart.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/effects.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/market/promises.hpp"

namespace hansa {

class PromiseTracker {
 public:
  // `keep_every`: how often what changed of reputations is written down. The origin outlives the tracker.
  PromiseTracker(SiteName self, const PromiseOptions& promises, const ReputationOptions& reputation,
                 Duration keep_every, const Origin& origin)
      : self_(std::move(self)), keep_every_(keep_every), origin_(origin), promises_(promises, reputation) {}

  // From the documents of the journal.
  void restore(Now now, const std::map<std::string, std::string>& documents);

  // An award to offer.site, whose run should start by offer.start.
  void made(Instant now, const JobId& job, const HomeOffer& offer) { promises_.made(now, job, offer); }
  // What a host says, before the origin hears it: afterwards nobody may have the job any more.
  void hear(Now now, const SiteName& from, const Refused& m);
  void hear(Now now, const SiteName& from, const Progress& m);
  void hear(Now now, const SiteName& from, const Finished& m);
  void hear(Now now, const SiteName& from, const Return& m);
  // The job changed; null when it is gone.
  void follow(Now now, const JobId& id, const Origin::Job* job);

  // At most so often, and all that changed meanwhile in one commit.
  void keep_reputation(Now now, Effects& out);

  // Jobs to look at again because they have not started as promised. Those of hosts that are not heard of are left.
  template <class Hears>
  std::vector<JobId> take_overdue(Instant now, Hears hears_of) {
    return promises_.take_overdue(now, hears_of);
  }
  // Where a job waits longer than was promised, and when it may be expected to start there by now.
  std::optional<HomeOffer> overdue(Instant now, const JobId& job) const { return promises_.overdue(now, job); }
  std::optional<HomeOffer> waiting(Instant now, const JobId& job) const { return promises_.waiting(now, job); }

  // It is taken out of a queue in which it stood since then. Forgotten when it starts.
  void moved(const JobId& job, Instant since) { ++moves_.try_emplace(job, Moves{since}).first->second.count; }
  std::uint32_t moves_of(const JobId& job) const { return moves_.contains(job) ? moves_.at(job).count : 0; }
  Duration waited(Instant now, const JobId& job) const {
    return moves_.contains(job) ? now - moves_.at(job).since : Duration{0};
  }

  const Reputation& reputation() const { return promises_.reputation(); }
  std::optional<Instant> deadline() const { return promises_.deadline(); }

 private:
  bool speaks_of_its_run(const SiteName& from, const RunKey& run) const;

  SiteName self_;
  Duration keep_every_;
  const Origin& origin_;
  Promises promises_;
  struct Moves {
    Instant since;
    std::uint32_t count = 0;
  };
  std::map<JobId, Moves> moves_;
  Instant kept_{};
};

}  // namespace hansa
