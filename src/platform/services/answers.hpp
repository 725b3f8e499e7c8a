// Answers: judges the replicas and versions of one service by how they answer its clients.
//
// An error alone proves nothing, because the request may have been bad. So a replica is only compared with the others:
// it is broken if it keeps failing requests that the others answer, for the same keys and the same route.
#pragma once

#include <map>
#include <set>
#include <string>

#include "src/platform/services/service_access.hpp"

namespace hansa::serving {

class Answers {
 public:
  // A replica's version is the number of its job.
  void note(Instant now, const JobId& replica, const RequestKind& kind, bool has_failed);
  // An answer from 400 to 499. It counts only against an update that has answered nothing well.
  void note_refusal(Instant now, const JobId& replica, const std::string& route);
  // Call it when a request is given to the replica.
  void note_turn(Instant now, const JobId& replica, const std::string& route);
  void forget(const JobId& replica) { streaks_.erase(replica); }
  void forget_versions_before(std::uint64_t version) {
    records_.erase(records_.begin(), records_.lower_bound(version));
  }

  // Whether the replica, or its version, has failed the last requests of this route. It still gets one now and then,
  // as a trial.
  bool is_avoided(Instant now, const JobId& replica, const std::string& route) const;
  bool is_broken(Instant now, const JobId& replica) const;

  bool has_served(std::uint64_t version) const;
  // Whether the version has had only errors on a route that was asked for after `since`, and no older one fails there
  // too. If it has served nothing and an older one serves that route, the time does not matter.
  bool is_worse_than_older(std::uint64_t version, Instant since) const;
  // Whether the version has served nothing, but since then has failed or refused a route that an older one serves.
  // A route that it keeps refusing counts too, until an older version has answered it.
  bool has_yet_to_serve(std::uint64_t version, Instant since) const;
  bool had_request_after(Instant since) const { return last_request_ > since; }

 private:
  // The errors in a row of one replica on one route, and how the others answered those clients meanwhile.
  struct Streak {
    Instant begun;
    Instant last_turn;
    unsigned errors = 0;
    std::set<std::string> keys{};
    unsigned good_elsewhere = 0;
    unsigned errors_elsewhere = 0;
    unsigned passed_over = 0;  // the requests that went to others since its last turn
  };
  // Of one version on one route.
  struct Record {
    bool was_served = false;
    unsigned errors = 0;  // in a row
    unsigned refusals = 0;
    Instant last_answer{};
    unsigned passed_over = 0;  // the requests that went to other versions since its last turn
  };

  // The record of the newest version before this one that has served the route; or null.
  const Record* older_record(std::uint64_t version, const std::string& route) const;
  // Whether no version before this one is known to have answered the route, well or badly.
  bool is_new_route(std::uint64_t version, const std::string& route) const;
  bool fails_route(std::uint64_t version, const std::string& route, const Record& record) const;

  void note_for_replicas(Instant now, const JobId& replica, const RequestKind& kind, bool has_failed);

  std::map<JobId, std::map<std::string, Streak>> streaks_;
  std::map<std::uint64_t, std::map<std::string, Record>> records_;
  std::optional<Instant> last_request_;
};

}  // namespace hansa::serving
