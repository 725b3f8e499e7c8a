#include "src/client/command/local_users.hpp"

#include <unistd.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>

namespace hansa::client {
namespace {

// Name, password, number, and of a user the group.
using AccountLine = std::array<std::string, 4>;

AccountLine line_of_account(const char* path, const std::string& name_or_number) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    std::istringstream text(line);
    AccountLine fields;
    for (auto& field : fields) std::getline(text, field, ':');
    if (!fields[2].empty() && (fields[0] == name_or_number || fields[2] == name_or_number)) return fields;
  }
  return {};
}

}  // namespace

const LocalUser& local_user(const std::string& name_or_uid) {
  static std::map<std::string, LocalUser> known;
  const auto [entry, is_new] = known.try_emplace(name_or_uid);
  if (is_new) {
    const auto line = line_of_account("/etc/passwd", name_or_uid);
    entry->second = {
        .name = line[0], .uid = line[2], .gid = line[3], .group = line_of_account("/etc/group", line[3])[0]};
  }
  return entry->second;
}

std::string name_of_user(const std::string& name_or_uid) {
  const bool is_number = !name_or_uid.empty() && name_or_uid.find_first_not_of("0123456789") == std::string::npos;
  const auto name = is_number ? line_of_account("/etc/passwd", name_or_uid)[0] : "";
  return name.empty() ? name_or_uid : name;
}

std::string user_name() {
  const char* of_job = std::getenv("HANSA_JOB_USER");
  if (of_job != nullptr) return of_job;
  const auto mine = std::to_string(geteuid());
  if (auto name = name_of_user(mine); name != mine) return name;
  for (const auto* variable : {"USER", "LOGNAME"}) {
    if (const auto* value = std::getenv(variable); value && *value) return value;
  }
  return "uid-" + mine;
}

}  // namespace hansa::client
