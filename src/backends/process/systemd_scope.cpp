#include "src/backends/process/systemd_scope.hpp"

#include <systemd/sd-bus.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <thread>

#include "src/backends/process/cgroup_files.hpp"
#include "src/backends/process/cgroup_way.hpp"

namespace hansa {
namespace {

constexpr std::chrono::seconds systemd_patience{5};
constexpr const char* systemd_service = "org.freedesktop.systemd1";
constexpr const char* jobs_slice_object = "/org/freedesktop/systemd1/unit/hansa_2eslice";

// One connection for each call: systemd sends every event of the machine to each client that stays connected, and drops
// all connections when it is upgraded.
struct ManagerBus {
  explicit ManagerBus(const std::string& socket) {
    problem = sd_bus_new(&bus);
    if (problem >= 0) problem = sd_bus_set_address(bus, ("unix:path=" + socket).c_str());
    if (problem >= 0)
      problem = sd_bus_set_method_call_timeout(bus, std::chrono::microseconds(systemd_patience).count());
    if (problem >= 0) problem = sd_bus_start(bus);
  }
  ~ManagerBus() {
    sd_bus_error_free(&error);
    sd_bus_flush_close_unref(bus);
  }
  ManagerBus(const ManagerBus&) = delete;
  ManagerBus& operator=(const ManagerBus&) = delete;

  template <class... Values>
  Status call(const char* method, const char* types, const Values&... values) {
    if (problem < 0) return unreachable(std::strerror(-problem));
    sd_bus_error_free(&error);
    const int done = sd_bus_call_method(bus, systemd_service, "/org/freedesktop/systemd1",
                                        "org.freedesktop.systemd1.Manager", method, &error, nullptr, types, values...);
    if (done >= 0) return success();
    const std::string text = error.message != nullptr ? error.message : std::strerror(-done);
    return done == -ETIMEDOUT || unit_existed() ? overloaded(text) : unreachable(text);
  }
  bool unit_existed() const { return sd_bus_error_has_name(&error, "org.freedesktop.systemd1.UnitExists") != 0; }

  sd_bus_error error{};  // the error of the last call
  sd_bus* bus = nullptr;
  int problem = 0;  // the result of connecting; a negative errno on failure
};

Status start_scope(ManagerBus& systemd, const ScopeOrder& order) {
  constexpr std::uint64_t no_limit = std::numeric_limits<std::uint64_t>::max();
  constexpr int properties = 7, other_units = 0;
  return systemd.call("StartTransientUnit", "ssa(sv)a(sa(sv))", order.name.c_str(), "fail", properties,  //
                      "Description", "s", order.description.c_str(),                                     //
                      "Slice", "s", jobs_slice,                                                          //
                      "PIDs", "au", 1, static_cast<std::uint32_t>(order.process),                        //
                      "CPUWeight", "t", order.cpu_weight,                                                //
                      "Delegate", "b", 1,                        // the run's wrapper makes subgroups
                      "TasksMax", "t", no_limit,                 // instead of systemd's default limit
                      "CollectMode", "s", "inactive-or-failed",  // remove the unit even if it failed
                      other_units);
}

bool is_in_scope(const ScopeOrder& order) {
  return cgroup_of(std::to_string(order.process), "").ends_with("/" + order.name);
}

// The slice's description records the CPUWeight that Hansa set. If the two differ later, the operator has changed it.
std::string slice_description(std::uint64_t weight) {
  return "Hansa jobs (backend.nice asks for CPUWeight=" + std::to_string(weight) + ")";
}

bool operator_has_set_weight(ManagerBus& systemd) {
  constexpr std::uint64_t unset = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t weight = unset;
  char* description = nullptr;
  sd_bus_get_property_trivial(systemd.bus, systemd_service, jobs_slice_object, "org.freedesktop.systemd1.Slice",
                              "CPUWeight", nullptr, 't', &weight);
  sd_bus_get_property_string(systemd.bus, systemd_service, jobs_slice_object, "org.freedesktop.systemd1.Unit",
                             "Description", nullptr, &description);
  const bool is_ours = description != nullptr && description == slice_description(weight);
  std::free(description);
  return weight != unset && !is_ours;
}

}  // namespace

Result<std::string> enter_new_scope(const std::string& manager, const ScopeOrder& order) {
  ManagerBus systemd(manager);
  const auto started = start_scope(systemd, order);
  // An earlier attempt may have made the scope, though its answer came too late.
  if (!started && !(systemd.unit_existed() && is_in_scope(order))) return started.error();
  // systemd answers before it has moved the process, so wait for the move.
  const auto deadline = std::chrono::steady_clock::now() + systemd_patience;
  while (!is_in_scope(order)) {
    if (std::chrono::steady_clock::now() > deadline)
      return overloaded("systemd did not move the process into " + order.name + "; journalctl -u " + order.name +
                        " says why");
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  // Before version 253, systemd stops a scope in which a process ran out of memory, unless the scope is abandoned. A
  // failure of this call is ignored, because it matters only in that case.
  [[maybe_unused]] const auto abandoned = systemd.call("AbandonScope", "s", order.name.c_str());
  return cgroup_of(std::to_string(order.process), "");
}

Result<std::string> enter_new_scope_patiently(const std::string& manager, const ScopeOrder& order) {
  const auto deadline = std::chrono::steady_clock::now() + 5 * systemd_patience;
  while (true) {
    auto entered = enter_new_scope(manager, order);
    if (entered || entered.error().kind != ErrorKind::overloaded || std::chrono::steady_clock::now() > deadline)
      return entered;
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
}

Status weigh_jobs_slice(const std::string& manager, std::uint64_t weight) {
  constexpr int until_reboot = 1, properties = 2;
  ManagerBus systemd(manager);
  if (operator_has_set_weight(systemd)) return success();
  return systemd.call("SetUnitProperties", "sba(sv)", jobs_slice, until_reboot, properties,  //
                      "CPUWeight", "t", weight,                                              //
                      "Description", "s", slice_description(weight).c_str());
}

}  // namespace hansa
