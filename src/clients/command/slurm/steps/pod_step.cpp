#include "src/clients/command/slurm/steps/pod_step.hpp"

#include <sys/socket.h>

#include <algorithm>

#include "src/base/os/find_program.hpp"
#include "src/base/os/helper_path.hpp"

namespace hansa::client {
namespace {

bool is_among_pods() {
  return !from_environment("HANSA_POD_STEP_SECRET").empty();
}

std::string this_pod() {
  return "pod" + from_environment("HANSA_POD_INDEX");
}

bool is_done(const Fd& lender) {
  char byte = 0;
  return ::read(lender.get(), &byte, 1) == 1;
}

}  // namespace

bool PodStep::lend_folder(const std::vector<std::string>& nodes) {
  for (const auto& node : nodes) {
    if (!is_among_pods() || node == this_pod()) continue;
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return false;
    lenders_.emplace_back(ends[0]);
    const Fd other(ends[1]);
    if (::fork() != 0) continue;
    for (const int stream : {0, 1}) ::dup2(other.get(), stream);
    become_program({helper_path("hansa-pod"), "--lend-folder", node}, current_variables());
  }
  return std::ranges::all_of(lenders_, is_done);
}

// The pods return their changes one after the other, so that the newer of two versions of a file stays.
bool PodStep::take_folder_back() const {
  const auto gives_back = [](const Fd& lender) { return ::shutdown(lender.get(), SHUT_WR) == 0 && is_done(lender); };
  return std::ranges::count_if(lenders_, gives_back) == std::ssize(lenders_);
}

void PodStep::lead_to_its_pod(TaskStart& task) const {
  if (!is_among_pods()) return;
  auto& variables = task.variables;
  variables["SLURM_LAUNCH_NODE_IPADDR"] = variables["SLURM_SRUN_COMM_HOST"] = this_pod();
  if (const auto node = variables["SLURMD_NODENAME"]; node != this_pod())
    task.words.insert(task.words.begin(), {helper_path("hansa-pod"), "--task", node});
}

}  // namespace hansa::client
