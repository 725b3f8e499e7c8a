#include "src/node/shim/exec_as.hpp"

#include <grp.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>

#include "src/node/shim/job_launch.hpp"

namespace hansa {
namespace {

// The words are: open files, then the user, the group and the other groups if there is a user, then "--".
std::optional<std::vector<std::uint32_t>> take_numbers(char**& words) {
  std::vector<std::uint32_t> numbers;
  for (; *words != nullptr && std::string_view(*words) != "--"; ++words) {
    const char* end = *words + std::strlen(*words);
    const auto read = std::from_chars(*words, end, numbers.emplace_back());
    if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  }
  if (*words == nullptr || *++words == nullptr || numbers.empty() || numbers.size() == 2) return std::nullopt;
  return numbers;
}

int say_failure(const char* program, const char* what, int code) {
  std::fprintf(stderr, "%s can't be %s: %s\n", program, what, std::strerror(errno));
  return code;
}

}  // namespace

std::vector<std::string> exec_as_words(std::uint64_t open_files, const std::optional<ExecUser>& user) {
  std::vector<std::string> words{std::string(exec_as_option),
                                 std::to_string(std::min<std::uint64_t>(open_files, UINT32_MAX))};
  if (user) {
    words.insert(words.end(), {std::to_string(user->uid), std::to_string(user->gid)});
    for (const auto group : user->groups) words.push_back(std::to_string(group));
  }
  words.emplace_back("--");
  return words;
}

int exec_as(char** words) {
  constexpr int not_executable = 126, not_found = 127;
  const auto numbers = take_numbers(words);
  if (!numbers) return errno = EINVAL, say_failure("hansa-shim --exec", "understood", 2);
  if (const auto open_files = numbers->front(); open_files > 0) take_limits_of_jobs(open_files);
  if (numbers->size() > 1) {
    const uid_t uid = (*numbers)[1];
    const gid_t gid = (*numbers)[2];
    if (::setgroups(numbers->size() - 3, numbers->data() + 3) != 0 || ::setresgid(gid, gid, gid) != 0 ||
        ::setresuid(uid, uid, uid) != 0 || ::getuid() != uid)
      return say_failure(*words, "started as the job's user", not_executable);
  }
  ::execvp(*words, words);
  return say_failure(*words, "started", errno == ENOENT ? not_found : not_executable);
}

}  // namespace hansa
