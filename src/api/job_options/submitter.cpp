#include "src/api/job_options/submitter.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cctype>

#include "messages/options.hpp"
#include "src/base/os/process_limits.hpp"

namespace hansa::client {

// Slurm takes any letter case, and RLIMIT_STACK for STACK.
Status sbatch_propagate(const std::string& value, SubmitForm& form) {
  constexpr std::string_view prefix = "RLIMIT_";
  std::string names = value.empty() ? "ALL" : value;
  for (auto& letter : names) letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  for (auto at = names.find(prefix); at != std::string::npos; at = names.find(prefix)) names.erase(at, prefix.size());
  bool are_known = !names.contains('=');
  for_each_limit(names,
                 [&](auto name, auto) { are_known = are_known && (name == "NONE" || !soft_limits(name).empty()); });
  if (!are_known) return usage_error(ReasonCode::propagate_invalid);
  form.passed_through.propagate = names;
  return success();
}

void inherit_from_this_process(SubmitForm& form) {
  auto& passed = form.passed_through;
  const auto mask = ::umask(0);
  ::umask(mask);
  passed.umask = mask;
  passed.group = ::getegid();
  passed.limits = soft_limits(passed.propagate.value_or("ALL"));
}

}  // namespace hansa::client
