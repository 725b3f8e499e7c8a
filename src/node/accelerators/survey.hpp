// Finds the models of this machine's accelerators, by the vendor's tool or, failing that, by the driver's files.
#pragma once

#include <string>
#include <vector>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

struct FoundAccelerator {
  std::string model;         // "nvidia-a100"; the vendor alone where nothing names the chip
  std::string chip;          // "a100"; may be empty
  bool is_built_in = false;  // integrated graphics, which still take one of the vendor's device numbers
};

// Returns the cards in the vendor's numbering. The vendor's tool gets ten seconds to answer.
std::vector<FoundAccelerator> find_accelerators(const AcceleratorVendor& vendor, const CardPlace& place);

}  // namespace hansa
