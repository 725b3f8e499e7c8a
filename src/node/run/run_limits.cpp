#include "src/node/run/run_limits.hpp"

namespace hansa {

static constexpr std::pair<const char*, std::int64_t RunLimits::*> limit_figures[] = {
    {"disk_share_bytes", &RunLimits::disk_share_bytes},
    {"disk_reserve_bytes", &RunLimits::disk_reserve_bytes},
    {"input_bytes", &RunLimits::input_bytes},
    {"processes_max", &RunLimits::processes_max},
    {"memory_share_mib", &RunLimits::memory_share_mib}};

void RunLimits::add_to(FieldText& out) const {
  if (!apply()) return;
  out.add("disk_formatter", disk_formatter);
  for (const auto& [name, member] : limit_figures) out.add(name, this->*member);
}

RunLimits RunLimits::from(const FieldText& in) {
  RunLimits read{.disk_formatter = std::string(in.find("disk_formatter"))};
  for (const auto& [name, member] : limit_figures) read.*member = in.number(name);
  return read;
}

}  // namespace hansa
