// Card: describes one accelerator. The functions below find a machine's cards in the driver's files.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/reason.hpp"
#include "hansa/types/run_use.hpp"
#include "src/node/accelerators/cdi_spec.hpp"
#include "src/node/accelerators/vendors.hpp"

namespace hansa {

// These values are stored on disk: add new ones only at the end.
enum class CardFault : std::uint8_t { none, lost, errors, divided, filled };

struct Card {
  // From the driver's files, by find_cards().
  std::uint32_t number = 0;  // as the vendor's tools and variables count
  std::string id;            // its UUID, else its bus address, else the name of its device
  std::string bus = {};      // "0000:3b:00.0"; may be empty
  std::vector<std::string> devices = {};

  // From CardReader.
  std::string product = {};
  std::uint64_t memory_mib = 0;
  CardSample use = {};
  CardFault fault = CardFault::none;

  // From describe_access(): all that a job needs to use it.
  CdiEdits access = {};

  // Whether over a fifth of the memory is in use. An idle card holds up to a tenth, for the driver or a screen.
  bool is_filled() const { return memory_mib > 0 && use.memory_mib > static_cast<std::int64_t>(memory_mib / 5); }
  bool is_broken() const { return fault == CardFault::lost || fault == CardFault::errors; }
};
using Cards = std::vector<Card>;

// Where to look for the driver's files and the vendor's tools. Tests point it at a fake machine.
struct CardPlace {
  std::string root;  // a prefix for /dev, /proc and /sys
  std::string search_path;
};
CardPlace this_machine();

// Returns the cards in the vendor's order. It only reads the driver's files: it starts no tool and queries no card.
Cards find_cards(const AcceleratorVendor& vendor, const CardPlace& place);
// Runs NVIDIA's tools to create its device files, which after a boot exist only once a privileged program needs them.
void make_missing_devices(const AcceleratorVendor& vendor, const CardPlace& place);
// "535.183.01"; empty if no driver of NVIDIA is loaded.
std::string nvidia_driver_version(const CardPlace& place);

// For people: "3 (GPU-5f1c…)".
std::string name_of(const Card& card);
Reason why_faulty(const Card& card, const std::string& node);

// Splits a list at its spaces, such as the lists in the table of vendors.
std::vector<std::string> entries_of(std::string_view list);
// Expands space-separated globs below `root`. Shorter paths come first, so that nvidia2 comes before nvidia10.
std::vector<std::string> paths_matching(std::string_view patterns, const std::string& root = {});
// Returns an empty text if the file can't be read.
std::string driver_file_text(const std::string& path);

}  // namespace hansa
