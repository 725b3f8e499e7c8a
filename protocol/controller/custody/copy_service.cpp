#include "protocol/controller/custody/copy_service.hpp"

#include "messages/copies.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/copies/holders.hpp"

namespace hansa {

CopyService::CopyService(const CopierOptions& options, const DaemonId& daemon, Parts parts)
    : of_(parts),
      holders_max_(options.holders),
      copier_(
          parts.origin, parts.crypto,
          [&policy = parts.policy](const JobRequest& request, const SiteName& site) {
            return policy.why_not_sent(request, site).has_value();
          },
          daemon, options),
      choice_(options.holders) {}

void CopyService::link(Now now, const SiteName& peer, bool up) {
  copier_.link(now, peer, up);
  review_soon();
}

std::vector<HolderChoice::Candidate> CopyService::candidates() const {
  std::vector<const SiteRecord*> records;
  for (const auto& peer : of_.peers.known()) {
    if (const auto* member = of_.membership.find(peer.site)) records.push_back(&member->record->value);
  }
  std::vector<HolderChoice::Candidate> ranked;
  for (const auto& site : rank_holders(of_.membership.own_record()->value, records)) {
    ranked.push_back(
        {.site = site,
         .is_linked = of_.membership.reach(site) == Reach::own_link,
         .unanswered_since = earlier_of(copier_.unanswered_since(site), of_.billing.holders.unanswered_since(site))});
  }
  return ranked;
}

bool CopyService::review(Now now, Effects& out) {
  constexpr Duration review_every = std::chrono::seconds(1);
  if (std::exchange(peers_, of_.peers.size()) != of_.peers.size()) review_soon();
  if (now.instant < next_review_ || holders_max_ == 0 || of_.membership.own_record() == nullptr) return false;
  next_review_ = now.instant + review_every;
  const auto before = holders();
  choice_.review(now.instant, candidates(), of_.peers.size());
  copier_.set_holders(now, holders());
  of_.billing.holders.follow(now);
  of_.billing.possible_holders.follow(now, out);
  const bool are_enough = choice_.answering().size() >= wanted();
  too_few_since_ = are_enough ? std::nullopt : std::optional(too_few_since_.value_or(now.wall));
  return holders() != before;
}

void CopyService::tick(Now now, Effects& out) {
  copier_.tick(now, out);
  of_.billing.holders.tick(now, out);
}

std::optional<Instant> CopyService::deadline() const {
  return earlier_of(copier_.deadline(), of_.billing.holders.deadline());
}

// A site with a single peer gets no warning, because status names that peer when it fails.
void CopyService::add_problems(Now now, std::vector<SiteProblem>& problems) const {
  const auto add = [&](Reason what, WallTime since) {
    problems.push_back({.what = std::move(what), .since = since, .is_warning = true});
  };
  for (const auto& site : of_.billing.possible_holders.awaited(now.instant))
    add({ReasonCode::restore_awaits_holder, {{"site", site.value}}}, now.wall);
  const bool are_dialled = now.instant - of_.peers.last_added() >= HolderChoice::link_patience;
  if (!too_few_since_ || wanted() < 2 || !are_dialled) return;
  const auto& answering = choice_.answering();
  add(answering.empty() ? Reason(ReasonCode::copies_at_no_holder)
                        : Reason(ReasonCode::copies_at_one_holder, {{"site", answering.front().value}}),
      *too_few_since_);
}

void CopyService::fill(SiteFigures& figures) const {
  figures.holders = choice_.answering().size();
  figures.holders_wanted = wanted();
}

}  // namespace hansa
