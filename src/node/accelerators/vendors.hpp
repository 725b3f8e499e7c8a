// The table of vendors: how each one's accelerators are named, found, read and given to a job.
//
// docs/contributors/internals/accelerators.md has the source of each entry.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace hansa {

inline constexpr std::string_view device_numbers = "#";  // stands for "2,5": the job's devices
inline constexpr std::string_view not_set = "-";         // the variable is removed

// A runtime that does not find its variable uses every device of the machine. So a job without accelerators gets all
// variables of the table, each with the value that its runtime reads as "none".
struct DeviceVariable {
  std::string_view name;
  std::string_view with;     // its value for a job that has devices of this vendor
  std::string_view without;  // its value for a job that has no accelerators
};

// The driver's interface that tells the cards' order, use and health.
enum class CardInterface : std::uint8_t { none, nvidia, kfd, ascend, cambricon };

// How a card gets its model's name.
struct VendorNaming {
  std::string_view model_prefix;
  const char* chips;              // a regular expression whose first group is a chip's name
  std::string_view command = {};  // lists the cards
  const char* product = nullptr;  // matches once for each of them; its first group is the product's name
};

// Each is a list with spaces between its entries. The last part of a path is a pattern of fnmatch(3).
struct VendorFiles {
  std::string_view cards;
  std::string_view of_each_card = {};  // further devices; '#' stands for the number in the card's name
  std::string_view shared = {};        // devices that all cards need
  std::string_view software = {};      // outside the system's folders, for a sandbox
  unsigned pci_vendor = 0;             // where other vendors' devices have the same names
};

// What an image needs of the host. The lists are as above.
struct VendorDriver {
  std::string_view needed = {};  // a part of the path without which no job in an image can use a card
  std::string_view paths = {};
  std::string_view library_folders = {};
  std::string_view libraries = {};  // by the beginnings of their names in the host's cache of libraries
  std::string_view programs = {};
};

struct AcceleratorVendor {
  std::string_view name;
  std::array<std::string_view, 3> words;  // one of them is part of the model of such a pool, in any case
  std::array<DeviceVariable, 3> variables;
  VendorNaming naming;
  VendorFiles files;
  CardInterface interface = CardInterface::none;
  VendorDriver driver = {};
};

std::span<const AcceleratorVendor> accelerator_vendors();
// By the vendor's name or by a chip of its own; null for an unknown model.
const AcceleratorVendor* find_vendor(std::string_view model);
// NVIDIA for an unknown model, of which the operator is warned: several vendors' runtimes read the same variable.
const AcceleratorVendor& vendor_of(std::string_view model);

// The vendor's chip that is a word of the text, in lower case letters and digits: "v100". Empty if there is none.
std::string chip_in(const std::string& text, const AcceleratorVendor& vendor);

}  // namespace hansa
