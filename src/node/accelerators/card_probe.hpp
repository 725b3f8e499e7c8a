// How hansa-probe is started on one card of this machine, outside any job. `hansa check` and the daemon both do that.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

#include "src/node/accelerators/cards.hpp"

namespace hansa {

inline constexpr const char* probe_name = "hansa-probe";

// The probe's first argument; "none" if the probe does not know the vendor.
const char* probe_runtime_of(const AcceleratorVendor& vendor);
// This process's environment plus the variables that select card `number`. Given an `id`, the probe checks the card's.
std::vector<std::string> probe_environment(const AcceleratorVendor& vendor, const std::string& number,
                                           const std::string& id);

// `untested`: the probe or the vendor's library is missing, which says nothing about the card.
enum class ProbeVerdict : std::uint8_t { passed, failed, untested };

class CardProbe {
 public:
  // `goes_on` is asked ten times a second while the probe runs. False ends the probe.
  explicit CardProbe(std::function<bool()> goes_on) : goes_on_(std::move(goes_on)) {}

  // Blocks for up to a minute.
  ProbeVerdict run(const AcceleratorVendor& vendor, const std::string& id);

 private:
  std::function<bool()> goes_on_;
  std::vector<std::pair<std::string, pid_t>> stuck_;  // by the card's id: probes that have outlived their kill
};

}  // namespace hansa
