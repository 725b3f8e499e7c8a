// What a job needs of the host to use a card: devices, groups and the driver's files.
#pragma once

#include "src/node/accelerators/cards.hpp"
#include "src/node/run/run_cards.hpp"

namespace hansa {

// The folder inside an image in which the driver's libraries are mounted one by one.
inline constexpr const char* driver_folder = "/run/hansa-driver";

// Fills in `access` of the `wanted` cards from the vendor's CDI file, or from the table in vendors.cpp if that file is
// missing or stale. `all` has the vendor's cards on this machine. The table's driver files need `with_driver`.
void describe_access(const AcceleratorVendor& vendor, const CdiChoice& choice, const Cards& all, bool with_driver,
                     Cards& wanted);

// Whether `card.access` includes the driver files that a job in an image needs.
bool has_driver(const AcceleratorVendor& vendor, const Card& card);

// The path of the host's ldconfig, which is statically linked and so also runs in an image. Empty if there is none.
std::string ldconfig_program();

}  // namespace hansa
