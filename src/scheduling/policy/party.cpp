#include "src/scheduling/policy/party.hpp"

#include <algorithm>

#include "src/scheduling/policy/matching.hpp"

namespace hansa {
namespace {

// The site in a pattern of users: "wujiang" in "ana@wujiang", and "*" in "ana".
std::string_view site_in_pattern(std::string_view pattern) {
  const auto at = pattern.find('@');
  return at == std::string_view::npos ? "*" : pattern.substr(at + 1);
}

// A pseudonym tells only whether its user belongs to an organisation.
bool may_hide_user(std::string_view pattern, std::string_view pseudonym) {
  if (pattern.starts_with("org:")) return is_platform_user(pseudonym);
  return pattern.starts_with('*') || !is_platform_user(pseudonym);
}

}  // namespace

bool is_for_everybody(std::string_view pattern) {
  return !pattern.empty() && pattern.find_first_not_of('*') == std::string_view::npos;
}

Party::Party(const SiteName& name)
    : site_(std::string_view(name.value).substr(0, name.value.find('.'))),
      is_behind_centre_(name.value.contains('.')) {}

bool Party::is_allowed_by(const Patterns& sites, bool has_regions) const {
  if (!is_behind_centre_ || has_regions) return is_meant(sites, site_);
  return sites.empty() || std::ranges::any_of(sites, is_for_everybody);
}

bool Party::is_user_allowed_by(const Patterns& users, std::string_view user, bool has_regions) const {
  if (!is_behind_centre_ || has_regions) return is_user_meant(users, user, site_);
  return users.empty() || std::ranges::any_of(users, [&](const std::string& pattern) {
           return is_for_everybody(site_in_pattern(pattern)) && is_user_meant({pattern}, user, site_);
         });
}

Meant Party::is_refused_by(const Patterns& sites) const {
  if (is_meant(sites, site_)) return Meant::yes;
  return is_behind_centre_ ? Meant::perhaps : Meant::no;
}

Meant Party::is_user_refused_by(const Patterns& users, std::string_view user) const {
  if (is_user_meant(users, user, site_)) return Meant::yes;
  const auto may_mean_user = [&](const std::string& pattern) { return may_hide_user(pattern, user); };
  return is_behind_centre_ && std::ranges::any_of(users, may_mean_user) ? Meant::perhaps : Meant::no;
}

}  // namespace hansa
