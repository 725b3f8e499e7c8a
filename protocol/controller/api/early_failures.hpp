// EarlyFailures: finds the nodes and pools on which jobs of several users keep failing soon after their start.
//
// Problem: a broken node ends each job at once, so it is always free and gets the next one. But an exit code does not
// tell a broken node from a broken script.
// Idea: each node, each pool and the site count their failures since a run last worked there. Only a few failures of
// each user count. Runs are ordered by their start, so an old job that ends well does not vouch for its node.
//
// Runs may be reported in any order, and more than once, as they are after a restart.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/nodes.hpp"

namespace hansa {

class EarlyFailures {
 public:
  static constexpr std::chrono::milliseconds soon = std::chrono::minutes(2);
  static constexpr std::chrono::milliseconds remembered_for = std::chrono::hours(6);

  struct Failure {
    RunKey run;
    SiteName origin;
    WallTime started;
    Reason why;
  };
  using Nodes = std::vector<std::string>;  // empty: not known

  void failed(const std::string& pool, const Nodes& nodes, const std::string& user, const Failure& failure);
  // Records that a run has completed, or has lasted longer than `soon`.
  void worked(const std::string& pool, const Nodes& nodes, WallTime started);
  // Returns only the narrowest places: a pool is left out if one of its nodes has a streak.
  std::vector<FailureStreak> streaks(WallTime now);

 private:
  struct History {
    WallTime worked;
    std::map<std::string, std::vector<Failure>> by_user;  // failures of runs that started after `worked`, oldest first

    void add(const std::string& user, const Failure& failure);
    void forget_until(WallTime time);
    bool is_streak() const;
    FailureStreak streak_at(const NodePlace& place) const;
  };
  std::vector<History*> histories_of(const std::string& pool, const Nodes& nodes);

  std::map<NodePlace, History, std::greater<>> places_;  // nodes come before their pool, and pools before the site
};

}  // namespace hansa
