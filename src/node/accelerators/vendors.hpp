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

struct VendorNaming {
  std::string_view model_prefix;
  const char* chips;              // a regular expression whose first group is a chip's name
  std::string_view command = {};  // lists the cards
  const char* product = nullptr;  // matches once for each of them; its first group is the product's name
};

// Each text is a space-separated list of paths. The last part of a path is a pattern of fnmatch(3).
struct VendorFiles {
  std::string_view cards;
  std::string_view of_each_card = {};  // further devices; '#' stands for the number in the card's name
  std::string_view shared = {};        // devices that all cards need
  std::string_view software = {};      // folders outside the system's that a sandbox must show
  unsigned pci_vendor = 0;             // set if other vendors' devices have the same names
};

// The driver files that a job in an image needs from the host. Each list is space-separated, as in VendorFiles.
struct VendorDriver {
  std::string_view needed = {};  // a job in an image can use a card only if a mounted path contains this text
  std::string_view paths = {};
  std::string_view library_folders = {};
  std::string_view libraries = {};  // prefixes of names in the host's ld.so.cache
  std::string_view programs = {};
};

struct AcceleratorVendor {
  std::string_view name;
  std::array<std::string_view, 3> words;  // a pool's model is this vendor's if it contains one, ignoring case
  std::array<DeviceVariable, 3> variables;
  VendorNaming naming;
  VendorFiles files;
  CardInterface interface = CardInterface::none;
  VendorDriver driver = {};
};

std::span<const AcceleratorVendor> accelerator_vendors();
// Finds the vendor whose name or chip occurs in `model`. Returns null for an unknown model.
const AcceleratorVendor* find_vendor(std::string_view model);
// An unknown model counts as NVIDIA's, whose variable several other runtimes read too. The operator is warned of that.
const AcceleratorVendor& vendor_of(std::string_view model);

// The vendor's chip that is a word of the text, in lower case letters and digits: "v100". Empty if there is none.
std::string chip_in(const std::string& text, const AcceleratorVendor& vendor);

}  // namespace hansa
