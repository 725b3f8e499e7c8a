// Tells the integrated graphics of an AMD or Intel processor from a discrete card.
#pragma once

#include <optional>
#include <string>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

// Decides by the driver's files in /sys. Returns nullopt if they don't tell.
std::optional<bool> is_built_in(const AcceleratorVendor& vendor, const Card& card, const CardPlace& place);

// Decides by the product name that the vendor's tool prints. This is weaker evidence: AMD's tool also prints "AMD
// Radeon Graphics" for a card that is newer than the tool.
bool names_built_in(const AcceleratorVendor& vendor, const std::string& product);

}  // namespace hansa
