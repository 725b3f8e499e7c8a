// Whether this site's system gives a job what its own site would.
#pragma once

#include <optional>

#include "hansa/types/job.hpp"
#include "hansa/types/provisions.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa {

// A site without a provider runs no programs, and lacks nothing.
inline std::optional<Reason> why_not_provided(const PlacementWishes& wishes, const Provider* provider) {
  const auto lacking = provider == nullptr ? "" : provider->first_lacking(wishes.provisions);
  if (lacking.empty()) return std::nullopt;
  const std::string name(cut_to_bytes(std::string_view(lacking).substr(lacking.find(':') + 1), 255));
  if (lacking.starts_with(zone_prefix)) return Reason(ReasonCode::host_lacks_zone, {{"zone", name}});
  if (lacking.starts_with(locale_prefix)) return Reason(ReasonCode::host_lacks_locale, {{"locale", name}});
  if (lacking.starts_with(no_locale_prefix)) return Reason(ReasonCode::home_lacks_locale, {{"locale", name}});
  if (lacking.starts_with(path_prefix)) return Reason(ReasonCode::host_lacks_file, {{"path", name}});
  return Reason(ReasonCode::label_missing, {{"label", cut_to_bytes(lacking, 255)}});
}

}  // namespace hansa
