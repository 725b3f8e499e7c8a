// Becomes another program, with the limits of jobs and as another user: for sbatch, which hands both on to its job.
//
// A shell for the limits and setpriv for the user take five times as long as this static program.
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

// What comes between the wrapper's name and the other program's. `open_files` 0: the limits stay.
std::vector<std::string> exec_as_words(std::uint64_t open_files, const std::optional<ExecUser>& user);

// `words`: those after the option, and a null. Returns only when it fails, with a shell's exit code.
int exec_as(char** words);

}  // namespace hansa
