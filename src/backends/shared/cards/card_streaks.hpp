// CardStreaks: the cards on which the jobs of several users keep failing. The caller passes the current time.
//
// Problem: a card can be broken in a way that its driver does not report. It then ends each job at once, so it is
// always free and gets the next one.
// Idea: count each card's early failures as EarlyFailures counts those of a node, so one user alone makes no streak.
// Blame the card only if another card of its node has worked since the streak began. Otherwise the scripts, the driver
// or the node may be at fault.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/job.hpp"
#include "protocol/controller/api/early_failures.hpp"

namespace hansa {

struct RunOnCards {
  RunKey run;
  std::string user;
  Outcome outcome;
  std::string node;
  std::vector<std::string> ids;
};

class CardStreaks {
 public:
  struct Streak {
    std::string node;
    std::string id;
    bool neighbour_works = false;
  };

  // Counts a run's end, which may be reported more than once. Returns whether it counts as an early failure.
  bool ended(const RunOnCards& run);
  // Records that these cards worked from `started` to `until`. Their failures before `started` no longer count.
  void worked(const std::string& node, const std::vector<std::string>& ids, WallTime started, WallTime until);
  std::vector<Streak> streaks(WallTime now);

 private:
  EarlyFailures failures_;  // used with a node in place of a pool, and a card in place of a node
  std::map<std::string, std::map<std::string, WallTime>> worked_until_;  // by node and id
};

}  // namespace hansa
