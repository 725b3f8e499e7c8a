// Card: the one record of an accelerator, and how the driver's files lead to it.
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

// Numbers are on disk: append only.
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

  // Idle cards hold up to a tenth of their memory for the driver or a screen.
  bool is_filled() const { return memory_mib > 0 && use.memory_mib > static_cast<std::int64_t>(memory_mib / 5); }
  bool is_broken() const { return fault == CardFault::lost || fault == CardFault::errors; }
};
using Cards = std::vector<Card>;

// Where to look; tests have machines of their own.
struct CardPlace {
  std::string root;  // before /dev, /proc and /sys
  std::string search_path;
};
CardPlace this_machine();

// In the vendor's order. It starts no program, and asks no card anything.
Cards find_cards(const AcceleratorVendor& vendor, const CardPlace& place);
// After a boot, NVIDIA's devices exist only once a program with root's rights has used them.
void make_missing_devices(const AcceleratorVendor& vendor, const CardPlace& place);
// "535.183.01"; empty if no driver of NVIDIA is loaded.
std::string nvidia_driver_version(const CardPlace& place);

// For people: "3 (GPU-5f1c…)".
std::string name_of(const Card& card);
// Empty for a card that takes jobs.
Reason why_faulty(const Card& card, const std::string& node);

// Of a list in the table of vendors.
std::vector<std::string> entries_of(std::string_view list);
// Shorter names come first, so 2 comes before 10.
std::vector<std::string> paths_matching(std::string_view patterns, const std::string& root = {});
// Empty if it can't be read.
std::string driver_file_text(const std::string& path);

}  // namespace hansa
