#include "src/backends/slurm/slurm_limits.hpp"

#include <cctype>
#include <sstream>

#include "src/base/os/process_limits.hpp"

namespace hansa {

static std::string limits_of_key(const std::string& configuration, const std::string& key, const char* otherwise) {
  const auto at = configuration.find("\n" + key + " ");
  std::string word, sign, value;
  if (at != std::string::npos) std::istringstream(configuration.substr(at)) >> word >> sign >> value;
  if (value.empty() || value == "(null)") return otherwise;
  for (auto& letter : value) letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  return value;
}

std::string propagated_limits(const std::string& configuration) {
  const auto taken = limits_of_key(configuration, "PropagateResourceLimits", "ALL");
  const auto left = limits_of_key(configuration, "PropagateResourceLimitsExcept", "NONE");
  std::string names;
  for (const auto& [name, what] : limit_names) {
    if (names_limit(taken, name) && !names_limit(left, name)) names.append(names.empty() ? "" : ",").append(name);
  }
  return names;
}

}  // namespace hansa
