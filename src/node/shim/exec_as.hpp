// `hansa-shim --exec` sets resource limits and the user, and executes a program. It starts sbatch, whose job gets both.
//
// Doing the same with a shell's ulimit and setpriv takes five times as long as this static program.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hansa {

inline constexpr std::string_view exec_as_option = "--exec";

struct ExecUser {
  uid_t uid = 0;
  gid_t gid = 0;
  std::vector<gid_t> groups;
};

// The arguments between the wrapper's name and the program to execute. If `open_files` is 0, no limit is changed.
std::vector<std::string> exec_as_words(std::uint64_t open_files, const std::optional<ExecUser>& user);

// `words`: those after the option, and a null. Returns only when it fails, with a shell's exit code.
int exec_as(char** words);

}  // namespace hansa
