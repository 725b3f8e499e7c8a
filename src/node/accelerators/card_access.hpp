// What a job needs of the host to use a card: devices, groups and the driver's files.
#pragma once

#include "src/node/accelerators/cards.hpp"
#include "src/node/run/run_cards.hpp"

namespace hansa {

// Where an image finds the driver's single libraries.
inline constexpr const char* driver_folder = "/run/hansa-driver";

// Fills in `access` of the `wanted` cards: from the vendor's CDI file, or from the table of vendors where that file is
// missing or names files that are gone. `all` has the vendor's cards on this machine. The table's driver is looked for
// only `with_driver`.
void describe_access(const AcceleratorVendor& vendor, const CdiChoice& choice, const Cards& all, bool with_driver,
                     Cards& wanted);

// Whether a job in an image can use this card.
bool has_driver(const AcceleratorVendor& vendor, const Card& card);

// The host's own program, which is static. Empty if there is none.
std::string ldconfig_program();

}  // namespace hansa
