// CardReader: asks the driver for its cards' use and health, by their identities.
//
// A call can take ten seconds, or hang in the driver for ever. Call it only where nothing else waits for the caller.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

class CardReader {
 public:
  // `goes_on` is asked ten times a second while a tool runs. False ends the tool.
  CardReader(
      const AcceleratorVendor& vendor, CardPlace place, std::function<bool()> goes_on = [] { return true; })
      : vendor_(vendor), place_(std::move(place)), goes_on_(std::move(goes_on)) {}

  // Returns false if the driver gives no answer. The cards then keep their faults, and their use is not measured.
  bool read(Cards& cards);
  // Whether the last tool had to be killed.
  bool has_hung() const { return has_hung_; }

 private:
  bool ask_driver(Cards& cards);
  bool ask_nvidia_smi(Cards& cards, bool singly);
  bool read_sysfs(Cards& cards) const;
  std::string run_tool(std::vector<std::string> words);

  const AcceleratorVendor& vendor_;
  CardPlace place_;
  std::function<bool()> goes_on_;
  bool has_hung_ = false;
  pid_t stuck_ = 0;  // a tool that has outlived its kill; no other is started beside it
};

}  // namespace hansa
