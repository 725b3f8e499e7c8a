#include "protocol/centre/passage_search.hpp"

#include <algorithm>

#include "protocol/handoff/rules.hpp"

namespace hansa {
namespace {

// These hold a store in hex: the one whose search is complete, and the one for which a site need not answer.
constexpr const char* complete_document = "centre/complete";
constexpr std::string_view excused_documents = "centre/excused/";

// Fills one page. `tell` returns nothing for a run that does not belong into the answer.
template <class Runs, class Tell>
void fill_page(const Runs& runs, PassagesTold& answer, Tell tell) {
  constexpr std::size_t passages_max = 64;
  constexpr std::size_t bytes_max = 1U << 20U;
  std::size_t bytes = 0;
  for (auto at = runs.upper_bound(answer.asked.after); at != runs.end(); ++at) {
    auto told = tell(at->second);
    if (!told) continue;
    bytes += told->passage.size();
    answer.passages.push_back(std::move(*told));
    if (answer.passages.size() < passages_max && bytes < bytes_max) continue;
    answer.more_after = at->first;
    return;
  }
}

PassageState state_of(const ToldPassage& told) {
  switch (told.state) {
    case RunState::started:
      return PassageState::started;
    case RunState::returned:
      return PassageState::returned;
    case RunState::finished:
      return PassageState::finished;
    default:  // a Confirm of the former daemon may still be on its way
      return PassageState::accepted;
  }
}

}  // namespace

PassagesTold tell_passages(const Host& host, const SiteName& centre, const AskPassages& ask) {
  PassagesTold answer{.asked = ask, .links = all_links};
  fill_page(host.runs(), answer, [&](const Host::Run& run) -> std::optional<ToldPassage> {
    const auto& record = run.record;
    if (record.origin != centre || !record.request->route->exists() || record.state == RunState::revoked) return {};
    const auto state = record.stopping || run.collecting ? RunState::started : record.state;
    return ToldPassage{.passage = record.request->route->passage,
                       .state = state,
                       .outputs_kept = record.outputs_kept,
                       .outcome = state == RunState::finished ? record.outcome : Rare<Outcome>(),
                       .return_reason = record.return_reason};
  });
  return answer;
}

// A run that is only awarded is left out: the asker never passed its Accepted on, so it can't start.
PassagesTold tell_passages(const Transit& transit, const SiteName& centre, const AskPassages& ask,
                           std::uint32_t links) {
  PassagesTold answer{.asked = ask, .links = links};
  fill_page(transit.passages(), answer, [&](const Passage& passage) -> std::optional<ToldPassage> {
    if (passage.origin != centre || passage.state == PassageState::awarded || passage.state == PassageState::revoked)
      return {};
    ToldPassage told{.passage = passage.request->route->passage,
                     .outputs_kept = passage.outputs_kept,
                     .outcome = passage.outcome,
                     .return_reason = passage.return_reason};
    if (passage.state == PassageState::started) told.state = RunState::started;
    if (passage.state == PassageState::returned) told.state = RunState::returned;
    if (passage.state == PassageState::finished) told.state = RunState::finished;
    return told;
  });
  return answer;
}

void PassageSearch::restore(const std::map<std::string, std::string>& documents) {
  const auto complete = documents.find(complete_document);
  is_complete_ = complete != documents.end() && complete->second == to_hex(store_);
  for (auto at = documents.lower_bound(std::string(excused_documents));
       at != documents.end() && at->first.starts_with(excused_documents); ++at) {
    if (at->second == to_hex(store_)) answers_[{at->first.substr(excused_documents.size())}].links = all_links;
  }
}

void PassageSearch::greeted(const SiteName& site) {
  if (is_complete_) return;
  auto& answer = answers_[site];
  answer.tries = 0;
  answer.ask_again = next_ = {};
}

void PassageSearch::excuse(const SiteName& site, Effects& out) {
  if (is_complete_) return;
  answers_[site].links = all_links;
  out.persist.emplace_back(PutDocument{std::string(excused_documents) + site.value, to_hex(store_)});
}

// A site of an older release was never given a run by a centre.
std::uint32_t PassageSearch::links_of(const SiteName& site) const {
  const auto* record = neighbours_.record_of(site);
  if (record != nullptr && !std::ranges::contains(record->labels, through_centres_label)) return all_links;
  const auto answer = answers_.find(site);
  return answer == answers_.end() ? 0 : answer->second.links;
}

std::uint32_t PassageSearch::links_known(CentreSide hosts) const {
  if (is_complete_ || !rule(Rule::centre_awaits_its_hosts)) return all_links;
  auto links = knows_its_peers_ ? all_links : 0;
  for (const auto& peer : neighbours_.on(hosts)) links = std::min(links, links_of(peer.site));
  return links;
}

std::uint32_t PassageSearch::links_known_for(const SiteName& origin) const {
  return std::min(all_links, links_known(opposite(neighbours_.side_of(origin))) + 1);
}

std::vector<SiteName> PassageSearch::awaited() const {
  std::vector<SiteName> sites;
  for (const auto side : {CentreSide::inner, CentreSide::outer}) {
    for (const auto& peer : neighbours_.on(side)) {
      if (!is_complete_ && links_of(peer.site) < all_links) sites.push_back(peer.site);
    }
  }
  return sites;
}

void PassageSearch::ask(Now now, const SiteName& site, Effects& out) {
  constexpr Backoff pauses{.first = std::chrono::seconds(1), .last = std::chrono::seconds(15)};
  auto& answer = answers_[site];
  answer.ask_again = now.instant + pauses.after(answer.tries++);
  out.send.push_back({site, AskPassages{.store = store_, .after = answer.after}});
}

// A centre that has lost its disk has also lost its members, until it has joined again and heard of them all.
void PassageSearch::tick(Now now, Effects& out) {
  if (is_complete_ || now.instant < next_) return;
  next_ = now.instant + std::chrono::seconds(1);
  const auto& peers = neighbours_.peers();
  if (!peers.known().empty() && now.instant - peers.last_added() >= list_settles_in_) knows_its_peers_ = true;
  const auto sites = awaited();
  for (const auto& site : sites) {
    if (now.instant >= answers_[site].ask_again && neighbours_.link(site).connected) ask(now, site, out);
  }
  if (!knows_its_peers_ || !sites.empty()) return;
  is_complete_ = true;
  answers_.clear();
  out.persist.emplace_back(PutDocument{complete_document, to_hex(store_)});
}

std::vector<Passage> PassageSearch::step(Now now, const SiteName& from, const PassagesTold& told, Effects& out) {
  const auto asked = answers_.find(from);
  if (asked == answers_.end() || asked->second.links >= all_links ||
      told.asked != AskPassages{store_, asked->second.after})
    return {};
  auto& answer = asked->second;
  answer.links_of_pages = answer.after == RunKey{} ? told.links : std::min(answer.links_of_pages, told.links);
  answer.after = told.more_after.value_or(RunKey{});
  if (told.more_after) {
    answer.tries = 0;
    ask(now, from, out);
  } else if (answer.links_of_pages > answer.links) {
    answer = {.links = answer.links_of_pages, .ask_again = now.instant + std::chrono::seconds(1)};
  }
  std::vector<Passage> passages;
  const auto hidden = neighbours_.names_beside(from);
  for (const auto& each : told.passages) {
    auto passage = decode_passage(signatures_.unseal(each.passage).value_or(""));
    if (!passage || passage->host != from) continue;
    passage->state = state_of(each);
    passage->is_answered = passage->is_over();  // an origin that lacks the end asks, since the centre has a new store
    passage->outputs_kept = each.outputs_kept;
    passage->return_reason = each.return_reason;
    if (passage->state == PassageState::finished) {
      passage->outcome = hidden.outcome(*each.outcome);
      passage->outcome.edit().where = passage->pool;
    }
    passages.push_back(std::move(*passage));
  }
  return passages;
}

}  // namespace hansa
