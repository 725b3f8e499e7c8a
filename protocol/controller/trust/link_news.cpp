#include "protocol/controller/trust/link_news.hpp"

#include <algorithm>

#include "messages/health.hpp"
#include "messages/link_causes.hpp"
#include "messages/links.hpp"

namespace hansa {
namespace {

// A name with two addresses, for example, may fail in two ways by turns.
constexpr int repetitions_logged_max = 3;

// What makes two causes the same, whatever their figures are.
std::string identity_of_cause(const Reason& why) {
  return std::string(to_word(why.code)).append(why.text("endpoint")).append(why.text("name"));
}

bool is_breach(const Reason& why) {
  return why.code == ReasonCode::link_bad_frames || why.code == ReasonCode::link_false_signatures ||
         why.code == ReasonCode::link_no_common_version;
}

}  // namespace

void LinkNews::tick(Now now, Effects& out) {
  if (looked_at_ && now.instant - *looked_at_ < std::chrono::milliseconds(500)) return;
  causes_.reports().ask_those_due(now, out);
  look(now, out);
  looked_at_ = now.instant;
}

void LinkNews::look(Now now, Effects& out) {
  auto current = causes_.of_all(now);
  if (auto own = causes_.own(now); !own.empty()) current[self_] = std::move(own);
  std::erase_if(outages_, [&](const auto& entry) {
    const auto& [site, outage] = entry;
    if (current.contains(site)) return false;
    if (!outage.told.empty() && causes_.is_linked(site))
      out.events.push_back({.kind = "link_restored", .at = now.wall, .site = site});
    return true;
  });
  for (auto& [site, why] : current) tell(now, site, std::move(why), out);
}

void LinkNews::tell(Now now, const SiteName& site, Reason why, Effects& out) {
  auto& outage = outages_.try_emplace(site, Outage{.since = now.instant}).first->second;
  const bool is_certain = causes_.is_cut_off(now, site) || why.code == ReasonCode::link_fell_silent;
  // Members refuse a new site until gossip has brought them its certificate.
  const auto wait = why.code == ReasonCode::most_members_refuse ? 5 * patience : patience;
  if (outage.told.empty() && !is_certain && now.instant - outage.since < wait) return;
  const auto identity = identity_of_cause(why);
  if (identity != identity_of_cause(outage.told) && ++outage.logged[identity] <= repetitions_logged_max) {
    out.events.push_back(
        {.kind = is_breach(why) ? "peer_cut_off" : "link_failed", .at = now.wall, .site = site, .text = to_text(why)});
  }
  outage.told = std::move(why);
}

void LinkNews::explain(Now now, std::vector<SiteProblem>& problems, Effects& out) {
  look(now, out);
  for (const auto& [site, outage] : outages_) {
    if (!outage.told.empty()) add_problem(now, site, outage, problems);
  }
  const auto clears_network = [](const auto& entry) {
    return !entry.second.told.empty() && std::string_view(step_of(entry.second.told)) != "route";
  };
  for (auto& problem : problems) {
    if (problem.what.code == ReasonCode::no_site_reached && std::ranges::any_of(outages_, clears_network))
      problem.what = ReasonCode::no_site_linked;
  }
  std::stable_partition(problems.begin(), problems.end(), [](const SiteProblem& each) { return !each.is_warning; });
}

void LinkNews::add_problem(Now now, const SiteName& site, const Outage& outage,
                           std::vector<SiteProblem>& problems) const {
  const WallTime since{now.wall.unix_ms - (now.instant - outage.since) / std::chrono::milliseconds(1)};
  const auto& why = outage.told;
  if (site == self_) {
    const auto is_it = [&](const SiteProblem& each) { return each.what.code == why.code; };
    if (std::ranges::none_of(problems, is_it)) problems.push_back({.what = why, .since = since});
    return;
  }
  const auto lacks_cause = std::ranges::find_if(problems, [&](const SiteProblem& each) {
    return each.what.code == ReasonCode::only_others_reach && each.what.text("site") == site.value;
  });
  if (lacks_cause != problems.end()) {
    lacks_cause->what.values.emplace_back("why", why);
    lacks_cause->since = since;
    return;
  }
  const Reason missing(ReasonCode::link_missing, {{"site", site.value}, {"why", why}});
  problems.push_back({.what = causes_.is_linked(site) ? why : missing, .since = since, .is_warning = true});
}

}  // namespace hansa
