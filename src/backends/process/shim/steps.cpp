#include "src/backends/process/shim/steps.hpp"

#include <unistd.h>

#include <algorithm>

#include "src/backends/process/remnants.hpp"

namespace hansa {
namespace {

std::string steps_file(const RunSpec& spec) {
  return spec.tmp_folder + "/.steps";
}

bool exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

// Only the user who submitted a job can start steps in it. A job that emptied its $TMPDIR removed the socket too.
bool may_have_steps(const RunSpec& spec) {
  if (spec.switch_user) return false;
  const bool has_stand_in = std::ranges::find(spec.environment, steps_variable(spec)) != spec.environment.end();
  return !has_stand_in || exists(steps_file(spec)) || !exists(spec.socket);
}

}  // namespace

std::string steps_variable(const RunSpec& spec) {
  return "HANSA_SLURM_STEPS=" + steps_file(spec);
}

void kill_steps(const RunSpec& spec, const ProcessIdentity& wrapper) {
  if (may_have_steps(spec)) kill_remnants({.run = spec.run, .wrapper = wrapper, .cgroups = {}});
}

}  // namespace hansa
