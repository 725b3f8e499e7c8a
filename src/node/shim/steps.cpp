#include "src/node/shim/steps.hpp"

#include <unistd.h>

#include <string>

#include "src/node/shim/remnants.hpp"

namespace hansa {
namespace {

bool exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

// Only the user who called sbatch can start steps. If the socket is gone, the job may have deleted $HANSA_STEPS too.
bool may_have_steps(const RunSpec& spec) {
  if (spec.switch_user || spec.isolation.own_steps) return false;
  const bool has_stand_in = !spec.variable("HANSA_SLURM_PROLOG").empty();
  return !has_stand_in || exists(spec.variable("HANSA_STEPS")) || !exists(spec.socket);
}

}  // namespace

void kill_steps(const RunSpec& spec, const ProcessIdentity& wrapper) {
  if (may_have_steps(spec)) kill_remnants({.run = spec.run, .wrapper = wrapper, .cgroups = {}});
}

}  // namespace hansa
