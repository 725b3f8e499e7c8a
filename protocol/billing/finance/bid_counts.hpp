// BidCounts: how many calls of each origin this host has won and lost, by month and pool.
//
// Origins do not tell the losing bidders. So a call for bids counts as lost until an award for it arrives.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "protocol/billing/records/context.hpp"
#include "protocol/billing/records/records.hpp"

namespace hansa::billing {

class BidCounts {
 public:
  explicit BidCounts(const Context& site) : site_(site) {}
  void restore(const Documents& documents);

  // Counts the bids that answer one call. Bids without ids are quotes, and don't count.
  void offered(Now now, const SiteName& origin, const std::vector<Bid>& bids);
  void awarded(const BidId& bid);

  // Saves the counts with a commit that is made anyway. On their own, they cause at most one commit an hour.
  void keep_if_due(Now now, Effects& out);
  void keep(Effects& out);

  std::vector<BidCount> all() const;

 private:
  struct OpenCall {
    Instant until;
    BidCount* lost_in = nullptr;
    bool was_free = false;
    std::vector<std::pair<std::string, std::vector<BidId>>> bids{};  // the bid ids, by pool
  };

  BidCount& to_change(const BidCount& like);

  const Context& site_;
  std::map<std::string, BidCount> counts_;  // by the keys of their documents
  std::set<std::string> changed_;
  std::optional<Instant> changed_since_;
  std::deque<OpenCall> open_;  // the oldest first
};

}  // namespace hansa::billing
