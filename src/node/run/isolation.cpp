#include "src/node/run/isolation.hpp"

namespace hansa {

static constexpr std::pair<const char*, bool RunIsolation::*> isolation_switches[] = {
    {"is_guest", &RunIsolation::is_guest},
    {"shares_socket", &RunIsolation::shares_socket},
    {"own_processes", &RunIsolation::own_processes},
    {"own_root", &RunIsolation::own_root},
    {"own_steps", &RunIsolation::own_steps},
    {"own_ipc", &RunIsolation::own_ipc},
    {"own_sockets", &RunIsolation::own_sockets},
    {"hides_account", &RunIsolation::hides_account},
    {"hides_session", &RunIsolation::hides_session},
    {"locks_cgroups", &RunIsolation::locks_cgroups},
    {"gains_no_rights", &RunIsolation::gains_no_rights}};

void RunIsolation::add_to(FieldText& out) const {
  for (const auto& [name, member] : isolation_switches) out.add(name, this->*member);
  out.add("network", static_cast<std::int64_t>(network));
  out.add("call_filter", static_cast<std::int64_t>(call_filter));
  out.add("guest", guest);
  for (const auto& range : reachable) out.add("reachable", range);
  out.add("network_helper", network_helper);
  for (const auto& path : of_account) out.add("of_account", path);
  for (const auto& path : read_only) out.add("read_only", path);
}

RunIsolation RunIsolation::from(const FieldText& in) {
  RunIsolation isolation{.call_filter = static_cast<CallFilter>(in.number("call_filter")),
                         .network = static_cast<GuestNetwork>(in.number("network")),
                         .network_helper = std::string(in.find("network_helper")),
                         .of_account = in.all("of_account"),
                         .read_only = in.all("read_only"),
                         .reachable = in.all("reachable"),
                         .guest = std::string(in.find("guest"))};
  for (const auto& [name, member] : isolation_switches) isolation.*member = in.number(name) != 0;
  return isolation;
}

}  // namespace hansa
