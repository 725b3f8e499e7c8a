// FairShares: what is written to the journal, and what people are shown.
#include <algorithm>
#include <cmath>
#include <set>

#include "hansa/types/job_rights.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/controller/shares/fair_shares.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {

void FairShares::restore(Now now, const std::map<std::string, std::string>& stored) {
  kept_at_ = now.instant;
  const auto document = stored.find(documents::shares);
  if (document == stored.end()) return;
  const auto kept = decode<KeptShares>(document->second);
  if (!kept) return;
  const auto age_ms = std::clamp<std::int64_t>(now.wall.unix_ms - kept->as_of.unix_ms, 0, 1'000'000'000'000);
  const auto as_of = now.instant - std::chrono::milliseconds(age_ms);
  for (const auto& share : kept->shares) {
    auto& restored = account(open(share.name));
    restored.here = {share.here, as_of};
    restored.everywhere = {share.everywhere, as_of};
    restored.weight = std::clamp(share.weight, weight_min, weight_max);
    weigh(restored);
  }
}

// All accounts are saved as one document, so the pause between saves grows with their number, up to an hour.
void FairShares::keep_if_due(Now now, Effects& out) {
  const auto pause = std::min<Duration>(std::chrono::seconds(30) * accounts_.size(), std::chrono::hours(1));
  if (!out.persist.empty() && now.instant >= kept_at_ + pause) keep(now, out);
}

// Accounts whose usage has decayed to nearly zero are not saved, so they disappear at the next restart.
void FairShares::keep(Now now, Effects& out) {
  if (!has_news_ && runs_here_.empty() && jobs_away_.empty()) return;
  KeptShares kept{.shares = {}, .as_of = now.wall};
  for (const auto& each : accounts_) {
    const auto& everywhere = each.everywhere.at(now.instant);
    if (everywhere.usage >= 0.5) kept.shares.push_back({each.name, each.here.at(now.instant), everywhere, each.weight});
  }
  kept_at_ = now.instant;
  has_news_ = false;
  out.persist.emplace_back(PutDocument{documents::shares, encode(kept)});
}

ShareView FairShares::view_of(Instant now, const Account& account) const {
  const auto here = account.here.at(now).usage;
  const bool is_origin = account.name.budget.empty() && account.name.user.empty();
  return {.name = account.name,
          .weight = account.weight,
          .usage = is_origin ? here : account.everywhere.at(now).usage,
          .usage_here = here};
}

// Lists the accounts that the caller may see. Top-level ones show usage at this site, the others usage at all sites.
ShareList FairShares::list(Instant now, const Caller& caller) const {
  const auto usage_of = [&](const Account& each) { return (each.parent ? each.everywhere : each.here).at(now).usage; };
  std::map<const Account*, std::pair<double, double>> sums;  // (weight, usage) by parent; never iterated
  std::set<const Account*> own;
  std::set<const Account*> hidden;
  for (const auto& each : accounts_) {
    sums[each.parent].first += each.weight;
    sums[each.parent].second += usage_of(each);
    if (each.name.origin == self_ && each.name.user == person_of(caller)) own.insert({&each, each.parent});
    if (sees_work_of(caller, each.name.user)) continue;
    hidden.insert(&each);
    if (!each.name.budget.empty()) hidden.insert(each.parent);
  }
  ShareList list{.site = self_, .enabled = enabled_, .shares = {}};
  for (const auto& [name, id] : ids_) {
    const auto& each = accounts_[id - 1];
    if (hidden.contains(&each) && !own.contains(&each)) continue;
    const auto [weights, usage] = sums[each.parent];
    auto& view = list.shares.emplace_back(view_of(now, each));
    view.part_by_weight = each.weight / weights;
    view.part_of_usage = usage > 0 ? usage_of(each) / usage : 0;
    view.factor = std::exp2(-view.part_of_usage / view.part_by_weight);
  }
  return list;
}

}  // namespace hansa
