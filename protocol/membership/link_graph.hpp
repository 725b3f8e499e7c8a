// Link graph: which other members have a link to each other, as their records say.
//
// Between carriers and provinces some pairs of sites have no link, for good. Each site lists in its signed record the
// members that it lastingly lacks a link to. Two members count as linked unless one lists the other, or both only dial
// out. From that a site works out who can probe a member for it, and who must carry news across a missing link.
//
// The graph is hearsay, and may be seconds old. A wrong answer costs a probe or delays news until the next exchange of
// views; no job depends on it.
#pragma once

#include <cstddef>
#include <set>

#include "protocol/membership/view.hpp"

namespace hansa {

class LinkGraph {
 public:
  // So many sites pass news across one missing link, so that the loss of one of them loses no news.
  static constexpr std::size_t relays_for_a_gap = 2;

  // `own_links` are the sites to which this one has a connection now. The arguments outlive this object.
  LinkGraph(const SiteName& self, const View& view, const std::set<SiteName>& own_links);

  bool are_linked(const SiteRecord& a, const SiteRecord& b) const;
  // Whether neither can dial the other. False if no member announces an endpoint, as links are then configured.
  bool neither_listens(const SiteRecord& a, const SiteRecord& b) const;
  // Whether a chain of links leads from this site to `target`, through members that have not failed.
  bool leads_to(const Member& target) const;
  // Whether this site is among the few that pass news from `source` on to `target`. It must have a link to both.
  bool is_relay(const Member& source, const Member& target) const;

 private:
  const SiteName& self_;
  const View& view_;
  const std::set<SiteName>& own_links_;
};

}  // namespace hansa
