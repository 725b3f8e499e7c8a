// The list of a run's misses (hansa/types/misses.hpp), which its wrapper appends to and its origin reads.
//
// A record is one letter for its kind, a path, and a zero byte. The path is absolute, or begins with "./" for the job's
// folder or with "~/" for its home folder. It names the first part of the sought path that the job did not find.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace hansa {

enum class MissKind : char {
  sought = 's',  // the job looked this name up
  listed = 'l',  // the job read the names in this folder, which the host shows without the files of home
  broken = 'b',  // the list lacks misses, because it is full or its writer died; the path is empty
};

inline constexpr std::uint64_t miss_list_bytes_max = 64U << 20U;

// SQLite, ssh and Java take the home folder from passwd, not from HOME. If the two differ at the job's own site, this
// folder is among those that the host shows, and stands for the one in passwd.
inline constexpr std::string_view account_home_stand_in = "~/.account-home";

// The list's name in a run's control folder.
inline constexpr const char* miss_list_file = "misses";

// The path of the list, from the path of the run's work folder or of its kept home folder.
inline std::string miss_list_beside(const std::string& folder) {
  return folder.substr(0, folder.rfind('/')) + "/control/" + miss_list_file;
}

inline std::string miss_record(MissKind kind, std::string_view path) {
  return static_cast<char>(kind) + std::string(path) + '\0';
}

}  // namespace hansa
