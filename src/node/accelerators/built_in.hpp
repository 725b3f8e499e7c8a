// Tells the graphics that are built into a processor of AMD or Intel from a card.
#pragma once

#include <optional>
#include <string>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

// By the driver's files. Nothing if they don't tell.
std::optional<bool> is_built_in(const AcceleratorVendor& vendor, const Card& card, const CardPlace& place);

// By the name that the vendor's tool prints. This is weaker evidence: AMD's tool also calls a card that is newer than
// the tool "AMD Radeon Graphics".
bool names_built_in(const AcceleratorVendor& vendor, const std::string& product);

}  // namespace hansa
