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

  // The entry that has this card's device and no other card's. An entry's name may count in another order.
  std::optional<CdiEdits> for_card(const Card& card, const Cards& all) const;
  // Device 3 is called "3", "gpu3" in the kind "vendor.com/gpu", or is part of "all".
  std::optional<CdiEdits> for_number(const std::string& number) const;
  // Whether the files surely describe the pool. A machine's only kind may be that of a network card.
  bool are_sure() const { return are_sure_; }
  // A file that can't be read, with the reason. It matters only if no other describes the devices.
  const std::string& broken() const { return broken_; }

 private:
  void read(const std::string& path);

  std::vector<CdiSpec> specs_;  // a later one overrides an earlier one
  std::string broken_;
  bool are_sure_ = false;
};

}  // namespace hansa
