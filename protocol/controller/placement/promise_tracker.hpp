// PromiseTracker: what hosts promised in their bids for this site's jobs, and whether they kept it.
//
// A promise begins with an award, and the host's reports on the run show whether it is kept. That determines the site's
// reputation, which is saved now and then, and restored after a restart.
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
  // `keep_every`: how often changed reputations are saved. The origin must outlive the tracker.
  PromiseTracker(SiteName self, const PromiseOptions& promises, const ReputationOptions& reputation,
                 Duration keep_every, const Origin& origin)
      : self_(std::move(self)), keep_every_(keep_every), origin_(origin), promises_(promises, reputation) {}

  void restore(Now now, const std::map<std::string, std::string>& documents);

  // Records an award to offer.site, whose run should start by offer.start.
  void made(Instant now, const JobId& job, const HomeOffer& offer) { promises_.made(now, job, offer); }
  // Pass a host's message here before Origin handles it, because the job may have no host afterwards.
  void hear(Now now, const SiteName& from, const Refused& m);
  void hear(Now now, const SiteName& from, const Progress& m);
  void hear(Now now, const SiteName& from, const Finished& m);
  void hear(Now now, const SiteName& from, const Return& m);
  // Call it when a job has changed. `job` is null when it is gone.
  void follow(Now now, const JobId& id, const Origin::Job* job);

  // Saves all changed reputations in one commit, at most once in `keep_every`.
  void keep_reputation(Now now, Effects& out);

  // Returns the jobs that have not started as promised. Jobs at hosts for which `hears_of` is false are skipped.
  template <class Hears>
  std::vector<JobId> take_overdue(Instant now, Hears hears_of) {
    return promises_.take_overdue(now, hears_of);
  }
  // If the job has waited beyond its promised start, returns its host and the start that is now expected there.
  std::optional<HomeOffer> overdue(Instant now, const JobId& job) const { return promises_.overdue(now, job); }
  std::optional<HomeOffer> waiting(Instant now, const JobId& job) const { return promises_.waiting(now, job); }

  // Counts a move out of a queue in which the job has waited from `since`. The count is dropped when the job starts.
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
