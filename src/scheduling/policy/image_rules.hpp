// What the table [images] of the policy means.
#pragma once

#include <optional>
#include <string>

#include "hansa/types/volume.hpp"
#include "src/scheduling/policy/rules.hpp"

namespace hansa {

// Why the site does not run one of the images among these volumes. `guest` is null for its own users.
std::optional<Reason> against_images(const ImageRules& rules, const std::vector<Volume>& volumes,
                                     const GuestAsk* guest);

// Where the daemon fetches a repository: its registry, or a mirror. Nothing unless the operator lists the registry.
std::optional<std::string> repository_to_fetch(const ImageRules& rules, const std::string& repository);

}  // namespace hansa
