// Options of sbatch that a job carries to its host (JobPayload::passed_through). Any client may have written them.
#pragma once

#include <array>
#include <charconv>
#include <cstdint>
#include <map>
#include <string>

namespace hansa {

inline constexpr std::array gpu_options{"gpus", "gpus-per-node", "gpus-per-socket", "gpus-per-task"};

class PassedOptions {
 public:
  explicit PassedOptions(const std::map<std::string, std::string>& options) : options_(options) {}

  bool has(const std::string& name) const { return options_.contains(name); }
  std::string text(const std::string& name) const { return has(name) ? options_.at(name) : ""; }

  // The number in "4", "2048M" or "a100:2"; 0 without one.
  std::uint64_t count(const std::string& name) const {
    const auto value = text(name);
    std::uint32_t number = 0;
    std::from_chars(value.data() + (value.rfind(':') + 1), value.data() + value.size(), number);
    return number;
  }

  // Clients send "ntasks" with every job, also when its user gave no number of tasks.
  bool names_tasks() const { return !has("ntasks-implied"); }
  // Likewise "cpus-per-task", where it follows from --cpus-per-gpu and --gpus-per-task.
  bool names_cores_of_task() const { return !has("cpus-per-task-implied"); }

  // Of a job on so many nodes. With a range of nodes, --ntasks-per-node alone leaves their number open.
  bool counts_tasks_by_node() const { return has("ntasks-by-node"); }
  std::uint64_t tasks_on(std::uint64_t nodes) const {
    return counts_tasks_by_node() ? nodes * count("ntasks-per-node") : count("ntasks");
  }

 private:
  const std::map<std::string, std::string>& options_;
};

}  // namespace hansa
