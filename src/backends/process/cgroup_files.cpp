#include "src/backends/process/cgroup_files.hpp"

#include <fstream>
#include <sstream>

namespace hansa {

static bool lists_controller(const std::string& list, const std::string& controller) {
  std::istringstream names(list);
  for (std::string each; std::getline(names, each, ',');)
    if (each == controller) return true;
  return false;
}

std::optional<std::string> cgroup_mount(const std::string& controller) {
  std::ifstream mounts("/proc/self/mounts");
  std::string device, folder, type, options, rest;
  while (mounts >> device >> folder >> type >> options && std::getline(mounts, rest)) {
    if (controller.empty() && type == "cgroup2") return folder;
    if (!controller.empty() && type == "cgroup" && lists_controller(options, controller)) return folder;
  }
  return std::nullopt;
}

std::string cgroup_of(const std::string& process, const std::string& controller) {
  std::ifstream groups("/proc/" + process + "/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const auto first = line.find(':');
    const auto second = line.find(':', first + 1);
    if (second == line.npos) continue;
    const auto list = line.substr(first + 1, second - first - 1);
    if (controller.empty() ? list.empty() : lists_controller(list, controller)) return line.substr(second + 1);
  }
  return "/";
}

bool has_cgroup_word(const std::string& path, const std::string& word) {
  std::ifstream file(path);
  for (std::string each; file >> each;)
    if (each == word) return true;
  return false;
}

}  // namespace hansa
