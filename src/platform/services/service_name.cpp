#include <algorithm>
#include <cctype>

#include "hansa/types/job_rights.hpp"
#include "src/platform/services/service_access.hpp"

namespace hansa {

std::string ServiceName::path() const {
  constexpr std::string_view prefix = "org:";
  auto owner = party.starts_with(prefix) ? party.substr(prefix.size()) : party;
  std::ranges::replace_if(
      owner, [](unsigned char c) { return c >= 0x80 || (std::isalnum(c) == 0 && c != '_'); }, '-');
  return std::string(service_paths) + owner + "/" + name;
}

bool ServiceName::holds(std::string_view target) const {
  const auto start = path();
  const auto rest = target.substr(std::min(target.size(), start.size()));
  return target.starts_with(start) && (rest.empty() || rest.front() == '/' || rest.front() == '?');
}

ServiceName service_of(const JobRequest& request) {
  return {party_of(person_of(request)), request.home->options->service};
}

ServiceName service_of(const Caller& caller, const std::string& name) {
  return {party_of(person_of(caller)), name};
}

}  // namespace hansa
