// The order in which a site prefers members as the holders of its copies.
//
// The order follows from signed records alone, so every member can tell where to look for the copies of an absent site.
// Ties are broken by rendezvous hashing: a member that comes or goes changes the choice only of the origins that it
// keeps copies for.
#pragma once

#include <string_view>
#include <vector>

#include "hansa/types/site.hpp"

namespace hansa {

// A site's record has one such label for each member that its operator has named as a holder.
inline constexpr std::string_view holder_label = "hansa:holder=";

// The members without the origin, best first: those that it names, then those whose region is nearest to its own, then
// those with the greatest hash of the two names.
std::vector<SiteName> rank_holders(const SiteRecord& origin, const std::vector<const SiteRecord*>& members);

// The same order as others work it out. It leaves out the members to which the origin has no link. Releases 0.5.0 and
// older announce no missing links, and go by the hash alone.
std::vector<SiteName> likely_holders(const SiteRecord& origin, const std::vector<const SiteRecord*>& members);

}  // namespace hansa
