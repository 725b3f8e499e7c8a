// CdiFiles: the specifications of the Container Device Interface that this machine has for one pool.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "src/node/accelerators/cards.hpp"
#include "src/node/run/run_cards.hpp"

namespace hansa {

class CdiFiles {
 public:
  explicit CdiFiles(const CdiChoice& choice);

  // Finds the entry that has this card's device and no other card's. Entry names may number the cards differently.
  std::optional<CdiEdits> for_card(const Card& card, const Cards& all) const;
  // Finds the entry by its name. For device 3 that is "3", or "gpu3" in the kind "vendor.com/gpu", or else "all".
  std::optional<CdiEdits> for_number(const std::string& number) const;
  // False if the files were taken only because the machine has a single CDI kind, which might be a network card's.
  bool are_sure() const { return are_sure_; }
  // The path and error of an unreadable CDI file, or empty. It matters only if no other file describes the devices.
  const std::string& broken() const { return broken_; }

 private:
  void read(const std::string& path);

  std::vector<CdiSpec> specs_;  // a later one overrides an earlier one
  std::string broken_;
  bool are_sure_ = false;
};

}  // namespace hansa
