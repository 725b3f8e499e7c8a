#include "src/backends/shared/environment/slurm_environment.hpp"

#include <algorithm>
#include <cctype>

#include "hansa/types/job_number.hpp"
#include "src/backends/shared/environment/allocation_text.hpp"
#include "src/backends/shared/environment/option_variables.hpp"
#include "src/backends/shared/environment/shown_names.hpp"

namespace hansa {

using Variables = std::map<std::string, std::string>;

bool tells_of_submission(std::string_view variable) {
  const auto name = variable.substr(0, variable.find('='));
  return name.starts_with("SLURM_ARRAY_") || name == "SLURM_JOB_NAME" || name == "SLURM_SUBMIT_DIR" ||
         name == "SLURM_SUBMIT_HOST" || name == "SLURM_JOB_ID" || name == "SLURM_JOBID" ||
         name == "SLURM_RESTART_COUNT";
}

std::string slurm_per_node(std::uint64_t each, std::size_t nodes) {
  return std::to_string(each) + (nodes > 1 ? "(x" + std::to_string(nodes) + ")" : "");
}

std::string slurm_tasks_per_node(std::uint64_t tasks, std::size_t nodes) {
  if (nodes == 0) return "0";
  const auto more = static_cast<std::size_t>(tasks % nodes);
  if (more == 0) return slurm_per_node(tasks / nodes, nodes);
  return slurm_per_node(tasks / nodes + 1, more) + "," + slurm_per_node(tasks / nodes, nodes - more);
}

std::string slurm_node_list(const Allocation& allocation) {
  if (allocation.nodes.size() == 1) return allocation.pool + "-" + std::to_string(allocation.nodes.front().node);
  const auto where = format_where(allocation);
  return allocation.pool + "-" + where.substr(allocation.pool.size());
}

static void add_if(const std::string& name, const std::string& value, Variables& out) {
  if (!value.empty()) out[name] = value;
}

static void add_names(const StartRun& start, const JobPayload& payload, const JobPlace& place, Variables& out) {
  const auto& job = start.run.job;
  const auto id = std::to_string(slurm_number(job));
  out["SLURM_JOB_ID"] = out["SLURM_JOBID"] = id;
  out["SLURM_JOB_NAME"] = start.request->name;
  out["SLURM_JOB_USER"] = shown_user(start, payload);
  out["SLURM_JOB_PARTITION"] = start.allocation.pool;
  out["SLURM_CLUSTER_NAME"] = shown_host(start, place.site);
  out["SLURM_SUBMIT_DIR"] = place.submit_folder.empty() ? place.work_folder : place.submit_folder;
  if (const auto restarts = start.request->home->restarts; restarts > 0)
    out["SLURM_RESTART_COUNT"] = std::to_string(restarts);
  out["SLURM_SUBMIT_HOST"] = shown_origin(start);
  if (job.task == JobId::no_task) return;
  out["SLURM_ARRAY_JOB_ID"] = std::to_string(job.number);
  out["SLURM_ARRAY_TASK_ID"] = std::to_string(job.task);
}

// One node is this machine, whose name leads somewhere; of several, all are played by it under their declared names.
static void add_nodes(const StartRun& start, const JobPlace& place, Variables& out) {
  const auto& allocation = start.allocation;
  const auto nodes = allocation.nodes.size();
  const auto list = nodes == 1 && !place.machine.empty() ? place.machine : slurm_node_list(allocation);
  const auto cores = allocation.per_node.cores;
  out["SLURM_JOB_NUM_NODES"] = out["SLURM_NNODES"] = std::to_string(nodes);
  out["SLURM_JOB_NODELIST"] = out["SLURM_NODELIST"] = list;
  add_if("SLURMD_NODENAME", place.machine, out);
  out["SLURM_CPUS_ON_NODE"] = std::to_string(cores);
  out["SLURM_JOB_CPUS_PER_NODE"] = slurm_per_node(cores, nodes);
  for (const auto* first : {"SLURM_NODEID", "SLURM_PROCID", "SLURM_LOCALID"}) out[first] = "0";
}

// Without a number of tasks, Slurm counts as many on a node as its cores have room for. --ntasks-per-node stands as it
// is given, also where the job has fewer.
static void add_tasks(const StartRun& start, const PassedOptions& passed, Variables& out) {
  const auto nodes = start.allocation.nodes.size();
  const auto tasks = !passed.tasks_implied && passed.tasks_on(nodes) > 0 ? passed.tasks_on(nodes) : nodes;
  const auto room = start.allocation.per_node.cores / std::max<std::uint64_t>(1, passed.count("cpus-per-task"));
  out["SLURM_NTASKS"] = out["SLURM_NPROCS"] = std::to_string(tasks);
  out["SLURM_TASKS_PER_NODE"] = !passed.tasks_implied || passed.has("gpus-per-task")
                                    ? slurm_tasks_per_node(tasks, nodes)
                                    : slurm_per_node(room, nodes);
  const bool is_spread = start.request->resources.spread.parts > 0 && nodes > start.request->resources.nodes;
  if (const auto each = passed.count("ntasks-per-node"); each * nodes >= tasks && !is_spread)
    out["SLURM_TASKS_PER_NODE"] = slurm_per_node(each, nodes);
}

static void add_memory(const StartRun& start, const PassedOptions& passed, Variables& out) {
  const auto& asked = start.request->resources;
  const bool gets_more = asked.exclusive && asked.per_node.memory_mib > 0;
  const auto per_node = gets_more ? asked.per_node.memory_mib : start.allocation.per_node.memory_mib;
  if (passed.count("mem-per-cpu") == 0 && per_node > 0) out["SLURM_MEM_PER_NODE"] = std::to_string(per_node);
  if (passed.count("mem-per-cpu") > 0) out["SLURM_MEM_PER_CPU"] = std::to_string(passed.count("mem-per-cpu"));
  if (passed.count("mem-per-gpu") > 0) out["SLURM_MEM_PER_GPU"] = std::to_string(passed.count("mem-per-gpu"));
}

// Scripts count with SLURM_GPUS, and the host's Slurm may have been told a model that the user did not name.
Variables variables_unknown_to_slurm(const PassedOptions& passed) {
  Variables out;
  auto account = passed.account.value_or("");
  for (auto& c : account) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  add_if("SLURM_JOB_ACCOUNT", account, out);
  add_if("SLURM_OPEN_MODE", passed.open_mode.value_or("").substr(0, 1), out);
  add_if("SLURM_JOB_QOS", passed.qos.value_or(""), out);
  add_if("SLURM_JOB_DEPENDENCY", passed.text("dependency"), out);
  add_if("SLURM_MPI_TYPE", passed.mpi.value_or(""), out);
  for (const auto* option : gpu_options) {
    if (passed.text(option) == std::to_string(passed.count(option))) repeat_option(option, passed, out);
  }
  return out;
}

static void add_gpus(const StartRun& start, Variables& out) {
  const auto& allocation = start.allocation;
  const auto each = allocation.per_node.accelerators;
  if (each == 0 || allocation.nodes.empty()) return;
  const auto& request = start.request->resources;
  const auto asked = request.exclusive && request.per_node.accelerators > 0 ? request.per_node.accelerators : each;
  out["SLURM_GPUS"] = std::to_string(std::min(asked, each) * allocation.nodes.size());
  out["SLURM_GPUS_PER_NODE"] = std::to_string(std::min(asked, each));
  out["SLURM_GPUS_ON_NODE"] = std::to_string(each);
  out["SLURM_JOB_GPUS"] = format_indices(allocation.nodes.front().accelerators);
}

void add_slurm_variables(const StartRun& start, const JobPayload& payload, const JobPlace& place, Variables& out) {
  add_names(start, payload, place, out);
  add_nodes(start, place, out);
  const auto& passed = payload.passed_through;
  add_tasks(start, passed, out);
  add_memory(start, passed, out);
  add_gpus(start, out);
  repeat_options(passed, out);
  for (const auto& [name, value] : variables_unknown_to_slurm(passed)) out[name] = value;
}

}  // namespace hansa
