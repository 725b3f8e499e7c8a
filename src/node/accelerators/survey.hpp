// Which models of accelerators this machine has: by each vendor's tool or, where that names none, by the driver's
// files.
#pragma once

#include <string>
#include <vector>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

struct FoundAccelerator {
  std::string model;         // "nvidia-a100"; the vendor alone where nothing names the chip
  std::string chip;          // "a100"; may be empty
  bool is_built_in = false;  // into the processor; it still takes one of the vendor's numbers
};

// In the order of the vendor's numbers. Its tool has ten seconds.
std::vector<FoundAccelerator> find_accelerators(const AcceleratorVendor& vendor, const CardPlace& place);

}  // namespace hansa
