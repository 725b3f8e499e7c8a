#include "src/backends/process/played_nodes.hpp"

#include "hansa/types/host_list.hpp"
#include "src/backends/shared/environment/allocation_text.hpp"

namespace hansa {
namespace {

std::string address_of_node(std::size_t index) {
  constexpr std::size_t per_block = 254;
  return "127.0." + std::to_string(index / per_block) + "." + std::to_string(index % per_block + 1);
}

// A job without a private view can't get its own /etc/hosts, so its nodes are named by their addresses.
void name_played_nodes(RunSpec& spec) {
  const auto names = expand_host_list(spec.variable("SLURM_JOB_NODELIST"));
  if (!names) return;
  std::vector<std::string> addresses;
  for (const auto& name : *names) {
    addresses.push_back(address_of_node(addresses.size()));
    if (!spec.hidden.empty()) spec.hosts += addresses.back() + " " + name + "\n";
  }
  if (!spec.hidden.empty()) return;
  for (const char* list : {"SLURM_JOB_NODELIST", "SLURM_NODELIST"})
    spec.set_variable(list, compact_host_list(addresses));
}

}  // namespace

void simulate_nodes(const Allocation& allocation, RunSpec& spec) {
  if (allocation.nodes.size() < 2) return;
  name_played_nodes(spec);
  // Turn off Open MPI's shared memory: it is named by the machine, so ranks of two simulated nodes would collide.
  if (spec.variable("OMPI_MCA_btl").empty()) spec.set_variable("OMPI_MCA_btl", "self,tcp");
  // A job in an image gets only the first node's devices, so its steps need no list.
  if (allocation.per_node.accelerators == 0 || !spec.mounts.image.empty()) return;
  std::string devices;
  for (const auto& node : allocation.nodes) devices += format_indices(node.accelerators) + ";";
  spec.set_variable("HANSA_STEP_DEVICES", devices);
}

}  // namespace hansa
