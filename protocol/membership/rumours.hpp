// Rumours: claims against members to which this site has a link, while it checks them.
//
// An accuser may simply lack a link to the accused. So a site that has one asks the member itself before it suspects it
// or repeats the claim. A rumour is kept until its time is up, also when the member answers sooner: a flood of claims
// then causes one probe in that time, and not one for each claim.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

struct Rumour {
  SiteName site;
  Instant heard_at;
  Instant ends_at;
  std::map<SiteName, SiteName> accusers{};  // each with the site that passed its claim on
};

class Rumours {
 public:
  // More accusers than `accusers_max` would not shorten a suspicion.
  explicit Rumours(std::size_t accusers_max) : accusers_max_(accusers_max) {}

  // Returns true if the rumour is new, so that the member must be probed.
  bool add(Rumour rumour, const SiteName& accuser, const SiteName& heard_from) {
    const auto site = rumour.site;
    const auto [kept, is_new] = rumours_.try_emplace(site, std::move(rumour));
    if (kept->second.accusers.size() < accusers_max_) kept->second.accusers.emplace(accuser, heard_from);
    return is_new;
  }
  void forget(const SiteName& site) { rumours_.erase(site); }

  std::vector<Rumour> take_ended(Instant now) {
    std::vector<Rumour> ended;
    for (const auto& [site, rumour] : rumours_) {
      if (now >= rumour.ends_at) ended.push_back(rumour);
    }
    for (const auto& rumour : ended) forget(rumour.site);
    return ended;
  }
  std::optional<Instant> deadline() const {
    std::optional<Instant> earliest;
    for (const auto& [site, rumour] : rumours_) earliest = std::min(earliest.value_or(rumour.ends_at), rumour.ends_at);
    return earliest;
  }
  // Time in which this site did not run.
  void postpone(Duration by) {
    for (auto& [site, rumour] : rumours_) rumour.ends_at += by;
  }

 private:
  std::size_t accusers_max_;
  std::map<SiteName, Rumour> rumours_;
};

}  // namespace hansa
