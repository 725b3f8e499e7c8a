#include "protocol/copies/holder_choice.hpp"

#include <algorithm>
#include <utility>

namespace hansa {

bool HolderChoice::has_begun(Instant now, const std::vector<Candidate>& ranked, std::size_t peers) {
  const auto linked = std::ranges::count(ranked, true, &Candidate::is_linked);
  if (linked > 0 && !begins_at_) begins_at_ = now + dial_patience;
  if (linked > 0 && std::cmp_greater_equal(linked, peers)) begins_at_ = now;
  return now >= begins_at_.value_or(end_of_time);
}

void HolderChoice::review(Instant now, const std::vector<Candidate>& ranked, std::size_t peers) {
  if (!has_begun(now, ranked, peers)) return;
  const auto unlinked_before = std::exchange(unlinked_since_, {});
  std::vector<SiteName> silent;
  answering_.clear();
  for (const auto& [site, is_linked, unanswered_since] : ranked) {
    if (!is_linked) {
      const auto since = unlinked_before.contains(site) ? unlinked_before.at(site) : now;
      if (std::ranges::count(holders_, site) == 0 || now - since >= link_patience) continue;
      unlinked_since_[site] = since;
    }
    const bool is_silent = unanswered_since && now - *unanswered_since >= answer_patience;
    (is_silent ? silent : answering_).push_back(site);
  }
  answering_.resize(std::min(answering_.size(), wanted_));
  holders_ = answering_;
  holders_.insert(holders_.end(), silent.begin(), silent.end());
  holders_.resize(std::min(holders_.size(), wanted_));
}

}  // namespace hansa
