#include "src/backends/process/logind.hpp"

#include <algorithm>
#include <cctype>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace hansa {
namespace {

// The files in logind's order: the main file, then the drop-ins by name. Of two with one name, the one in /etc counts.
std::vector<std::filesystem::path> logind_files(const std::filesystem::path& root) {
  std::map<std::string, std::filesystem::path> by_name;
  for (const auto* base : {"etc", "run", "usr/local/lib", "usr/lib"}) {
    const auto folder = root / base / "systemd";
    std::error_code error;
    if (std::filesystem::exists(folder / "logind.conf", error)) by_name.emplace("", folder / "logind.conf");
    for (const auto& entry : std::filesystem::directory_iterator(folder / "logind.conf.d", error)) {
      if (entry.path().extension() == ".conf") by_name.emplace(entry.path().filename(), entry.path());
    }
  }
  std::vector<std::filesystem::path> files;
  files.reserve(by_name.size());
  for (const auto& [name, path] : by_name) files.push_back(path);
  return files;
}

bool is_remove_ipc_on(const std::filesystem::path& root) {
  constexpr std::string_view key = "RemoveIPC=";
  std::string value = "yes";
  for (const auto& path : logind_files(root)) {
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
      std::erase_if(line, [](unsigned char letter) { return std::isspace(letter) != 0; });
      if (line.starts_with(key)) value = line.substr(key.size());
    }
  }
  std::transform(value.begin(), value.end(), value.begin(), [](unsigned char letter) { return std::tolower(letter); });
  return !std::set<std::string>{"0", "no", "n", "false", "f", "off"}.contains(value);
}

}  // namespace

// logind spares system accounts (uid below 1000). Root's daemon is affected, as it runs jobs under people's accounts.
bool logind_removes_ipc(const std::filesystem::path& root, uid_t daemon) {
  constexpr uid_t first_person = 1000;
  std::error_code error;
  const bool has_systemd = std::filesystem::exists(root / "run/systemd/system", error);
  return has_systemd && (daemon == 0 || daemon >= first_person) && is_remove_ipc_on(root);
}

}  // namespace hansa
