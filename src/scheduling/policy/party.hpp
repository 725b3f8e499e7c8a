// Party: the site that a rule is asked about. It is a site with a name, or an unnamed site behind a centre.
//
// A centre widens no consent. So a rule that allows the centre by name allows nobody behind it, and a rule that refuses
// other sites by name must assume that they are behind the centre.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "src/scheduling/policy/rules.hpp"

namespace hansa {

// Whether a rule's names mean a party. `perhaps`: a centre hides the name that would tell.
enum class Meant : std::uint8_t { no, perhaps, yes };

// Only a rule that keeps or refuses can be in doubt. It then applies, unless the operator has opted into centres.
inline bool rule_applies(Meant meant, const PolicyRules& rules) {
  return meant == Meant::yes || (meant == Meant::perhaps && !rules.through_centres);
}

// Whether the pattern matches every name.
bool is_for_everybody(std::string_view pattern);

class Party {
 public:
  using Patterns = std::vector<std::string>;

  // `site` must outlive the party. It is the centre, if `is_behind_centre`.
  Party(const SiteName& site, bool is_behind_centre) : site_(site.value), is_behind_centre_(is_behind_centre) {}
  explicit Party(const GuestAsk& ask) : Party(ask.origin, ask.request.route->exists()) {}
  // Also takes a result of name_of_owner().
  explicit Party(const SiteName& name);

  bool is_behind_centre() const { return is_behind_centre_; }

  // For a rule that allows or grants. An empty list means everybody. With `has_regions`, the rule also names regions,
  // which the caller checks. Only then does the centre's name stand for the sites behind it.
  bool is_allowed_by(const Patterns& sites, bool has_regions = false) const;
  bool is_user_allowed_by(const Patterns& users, std::string_view user, bool has_regions = false) const;

  // For a rule that keeps or refuses. An empty list means everybody.
  Meant is_refused_by(const Patterns& sites) const;
  Meant is_user_refused_by(const Patterns& users, std::string_view user) const;

 private:
  std::string_view site_;
  bool is_behind_centre_ = false;
};

}  // namespace hansa
