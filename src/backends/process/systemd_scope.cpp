#include "src/backends/process/systemd_scope.hpp"

#include <systemd/sd-bus.h>

#include <chrono>
#include <cstdint>
#include <cstring>
#include <limits>
#include <thread>

#include "src/backends/process/cgroup_files.hpp"
#include "src/backends/process/cgroup_way.hpp"

namespace hansa {
namespace {

constexpr std::chrono::seconds systemd_patience{5};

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
  ~ManagerBus() { sd_bus_flush_close_unref(bus); }
  ManagerBus(const ManagerBus&) = delete;
  ManagerBus& operator=(const ManagerBus&) = delete;

  template <class... Values>
  Status call(const char* method, const char* types, const Values&... values) {
    sd_bus_error error{};
    if (problem >= 0)
      problem = sd_bus_call_method(bus, "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                                   "org.freedesktop.systemd1.Manager", method, &error, nullptr, types, values...);
    if (problem >= 0) return success();
    auto failed = unreachable(error.message != nullptr ? error.message : std::strerror(-problem));
    sd_bus_error_free(&error);
    return failed;
  }

  sd_bus* bus = nullptr;
  int problem = 0;  // negative: errno
};

Status start_scope(ManagerBus& systemd, const ScopeOrder& order) {
  constexpr std::uint64_t no_limit = std::numeric_limits<std::uint64_t>::max();
  constexpr int properties = 6, other_units = 0;
  return systemd.call("StartTransientUnit", "ssa(sv)a(sa(sv))", order.name.c_str(), "fail", properties,  //
                      "Description", "s", order.description.c_str(),                                     //
                      "Slice", "s", jobs_slice,                                                          //
                      "PIDs", "au", 1, static_cast<std::uint32_t>(order.process),                        //
                      "Delegate", "b", 1,                        // the run's wrapper divides it
                      "TasksMax", "t", no_limit,                 // else it is systemd's default for services
                      "CollectMode", "s", "inactive-or-failed",  // nothing of it stays
                      other_units);
}

}  // namespace

Result<std::string> enter_new_scope(const std::string& manager, const ScopeOrder& order) {
  ManagerBus systemd(manager);
  if (auto started = start_scope(systemd, order); !started) return started.error();
  // The answer comes before the move.
  const auto deadline = std::chrono::steady_clock::now() + systemd_patience;
  auto group = cgroup_of(std::to_string(order.process), "");
  while (!group.ends_with("/" + order.name)) {
    if (std::chrono::steady_clock::now() > deadline)
      return unreachable("systemd did not move the process into " + order.name + "; journalctl -u " + order.name +
                         " says why");
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
    group = cgroup_of(std::to_string(order.process), "");
  }
  // Before version 253, systemd stops a scope in which a process ran out of memory, unless it is abandoned. The job
  // goes on without that program, as elsewhere, so a refusal changes little.
  [[maybe_unused]] const auto abandoned = systemd.call("AbandonScope", "s", order.name.c_str());
  return group;
}

}  // namespace hansa
