#include "src/backends/wrapper/steps.hpp"

#include <unistd.h>

#include <string>
#include <string_view>

#include "src/backends/wrapper/remnants.hpp"

namespace hansa {
namespace {

// Empty when the job has no such variable.
std::string value_of(std::string_view name_and_sign, const RunSpec& spec) {
  for (const auto& variable : spec.environment) {
    if (variable.starts_with(name_and_sign)) return variable.substr(name_and_sign.size());
  }
  return {};
}

bool exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

// Only the user who submitted a job can start steps in it. A job that emptied its $TMPDIR removed the socket too.
bool may_have_steps(const RunSpec& spec) {
  if (spec.switch_user) return false;
  const bool has_stand_in = !value_of("HANSA_SLURM_PROLOG=", spec).empty();
  return !has_stand_in || exists(value_of("HANSA_STEPS=", spec)) || !exists(spec.socket);
}

}  // namespace

void kill_steps(const RunSpec& spec, const ProcessIdentity& wrapper) {
  if (may_have_steps(spec)) kill_remnants({.run = spec.run, .wrapper = wrapper, .cgroups = {}});
}

}  // namespace hansa
