#include "protocol/billing/finance/bid_counts.hpp"

#include <algorithm>
#include <utility>

namespace hansa::billing {
namespace {

constexpr Table<BidCount> bid_count_table{"billing/bids/"};

std::string key_of_count(const BidCount& count) {
  return std::to_string(count.month) + "/" + count.origin.value + "/" + count.pool;
}

}  // namespace

void BidCounts::restore(const Documents& documents) {
  for (const auto& count : bid_count_table.load(documents)) counts_[key_of_count(count)] = count;
}

BidCount& BidCounts::to_change(const BidCount& like) {
  return counts_.try_emplace(*changed_.insert(key_of_count(like)).first, like).first->second;
}

void BidCounts::offered(Now now, const SiteName& origin, const std::vector<Bid>& bids) {
  while (!open_.empty() && open_.front().until < now.instant) open_.pop_front();
  OpenCall call;
  const Bid* soonest = nullptr;
  for (const auto& bid : bids) {
    if (bid.bids.empty()) continue;
    call.bids.emplace_back(bid.pool, bid.bids);
    if (soonest == nullptr || bid.earliest_start < soonest->earliest_start) soonest = &bid;
  }
  if (soonest == nullptr) return;
  call.until = now.instant + soonest->valid_for;
  call.lost_in = &to_change({site_.month_at(now.wall), soonest->pool, origin});
  call.was_free = soonest->earliest_start < std::chrono::minutes(1);  // a batch system needs a moment
  ++(call.was_free ? call.lost_in->lost_free : call.lost_in->lost_busy);
  open_.push_back(std::move(call));
}

// An award follows its bid closely, so the search begins with the newest call.
void BidCounts::awarded(const BidId& bid) {
  for (auto call = open_.rbegin(); call != open_.rend(); ++call) {
    for (const auto& [pool, ids] : call->bids) {
      if (std::find(ids.begin(), ids.end(), bid) == ids.end()) continue;
      if (call->lost_in == nullptr) return;  // another task of this call has already counted it as won
      auto& lost = to_change(*std::exchange(call->lost_in, nullptr));
      --(call->was_free ? lost.lost_free : lost.lost_busy);
      ++to_change({lost.month, pool, lost.origin}).won;
      return;
    }
  }
}

void BidCounts::keep_if_due(Now now, Effects& out) {
  if (changed_.empty()) return;
  if (!changed_since_) changed_since_ = now.instant;
  if (now.instant >= *changed_since_ + std::chrono::minutes(out.persist.empty() ? 60 : 1)) keep(out);
}

void BidCounts::keep(Effects& out) {
  for (const auto& key : std::exchange(changed_, {})) bid_count_table.put(key, counts_.at(key), out);
  changed_since_.reset();
}

std::vector<BidCount> BidCounts::all() const {
  std::vector<BidCount> counts;
  for (const auto& [key, count] : counts_) {
    if (count.won + count.lost_free + count.lost_busy > 0) counts.push_back(count);
  }
  return counts;
}

}  // namespace hansa::billing
