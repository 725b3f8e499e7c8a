#include "src/clients/command/slurm/steps/step_plan.hpp"

#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <numeric>

#include "hansa/types/host_list.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/files/stream_path.hpp"

namespace hansa::client {
namespace {

// The first number after the last colon of a text such as "4", "2-4" or "gpu:a100:2"; 0 if there is none.
std::uint32_t count_of_option(const std::string& text) {
  std::uint32_t number = 0;
  std::from_chars(text.data() + (text.rfind(':') + 1), text.data() + text.size(), number);
  return number;
}

Result<std::vector<std::string>> nodes_for_step(const Args& args, std::vector<std::string> nodes) {
  auto named = expand_host_list(args.last("nodelist").value_or(""));
  auto excluded = expand_host_list(args.last("exclude").value_or(""));
  if (!named || !excluded) return (named ? excluded : named).error();
  for (const auto& name : *named) {
    if (std::find(nodes.begin(), nodes.end(), name) == nodes.end()) return refusal("the job has no node " + name);
  }
  nodes.erase(
      nodes.begin(),
      nodes.begin() + std::min<std::ptrdiff_t>(count_of_option(args.last("relative").value_or("")), std::ssize(nodes)));
  for (const auto& name : *excluded) std::erase(nodes, name);
  return named->empty() ? nodes : *named;
}

std::vector<StepTask> spread_tasks(std::uint32_t tasks, std::uint32_t nodes, bool in_turns) {
  std::vector<StepTask> spread;
  for (std::uint32_t task = 0; task < tasks; ++task) spread.push_back({task % nodes, task / nodes});
  if (!in_turns) std::stable_sort(spread.begin(), spread.end(), [](auto a, auto b) { return a.node < b.node; });
  return spread;
}

// Writes the tasks per node in Slurm's notation: "3(x2),2" for 8 tasks on 3 nodes.
std::string tasks_on_nodes(std::size_t tasks, std::size_t nodes) {
  const auto group = [](std::size_t each, std::size_t count) {
    return std::to_string(each) + (count > 1 ? "(x" + std::to_string(count) + ")" : "");
  };
  const auto more = tasks % nodes;
  return (more > 0 ? group(tasks / nodes + 1, more) + "," : "") + group(tasks / nodes, nodes - more);
}

// Narrows each vendor's device variable to `kept`. The variables describe srun's own node, so other nodes' devices come
// from HANSA_STEP_DEVICES.
void keep_devices(const std::vector<std::uint32_t>& kept, std::uint32_t of_job, std::uint32_t node,
                  StepVariables& variables) {
  const auto by_node = split(variables.contains("HANSA_STEP_DEVICES") ? variables["HANSA_STEP_DEVICES"] : "", ';');
  for (auto& [name, value] : variables) {
    if (!is_device_variable(name)) continue;
    const bool is_of_a_node = node < by_node.size() && std::ranges::count(by_node, value) > 0;
    const auto devices = split(is_of_a_node ? by_node[node] : value, ',');
    if (devices.size() != of_job) continue;
    value.clear();
    for (const auto index : kept) value += (value.empty() ? "" : ",") + devices[index % of_job];
  }
  // HIP_VISIBLE_DEVICES counts within the devices that ROCR_VISIBLE_DEVICES leaves visible.
  if (!variables.contains("ROCR_VISIBLE_DEVICES") || variables["ROCR_VISIBLE_DEVICES"].empty()) return;
  auto& of_hip = variables["HIP_VISIBLE_DEVICES"] = "0";
  for (std::size_t index = 1; index < kept.size(); ++index) of_hip += "," + std::to_string(index);
}

// A step has all of the job's cores on its nodes, unless it or its job says how many a task needs (as in Slurm 24.11).
void share_out_nodes(const Args& args, std::uint32_t cores_per_task, StepPlan& plan) {
  const bool is_exact = !args.has("whole") && (cores_per_task > 0 || args.has("exact") || args.has("exclusive") ||
                                               args.has("cpus-per-gpu") || args.has("threads-per-core"));
  for (const auto& task : plan.tasks) plan.nodes[task.node].cores += std::max(1u, cores_per_task);
  for (std::size_t i = 0; i < plan.nodes.size(); ++i) {
    auto& node = plan.nodes[i];
    node.index = plan.allowed_nodes[i];
    node.cores = is_exact ? std::min(node.cores, plan.cores_of_job) : plan.cores_of_job;
    node.gpus.resize(plan.gpus);
    std::iota(node.gpus.begin(), node.gpus.end(), 0);
  }
  if (args.has("relative")) plan.allowed_nodes.resize(plan.nodes.size());
}

std::vector<std::uint32_t> places_among(const std::vector<std::string>& all, const std::vector<std::string>& some) {
  std::vector<std::uint32_t> places;
  places.reserve(some.size());
  for (const auto& name : some)
    places.push_back(static_cast<std::uint32_t>(std::ranges::find(all, name) - all.begin()));
  return places;
}

// With --exclusive a job has all accelerators of a node, but its steps get only as many as the job asked for.
std::vector<std::uint32_t> gpus_asked_for(std::uint32_t of_job, const StepVariables& job) {
  const auto asked = job.find("SLURM_GPUS_PER_NODE");
  const auto count = asked == job.end() ? 0 : count_of_option(asked->second);
  std::vector<std::uint32_t> gpus(count > 0 ? std::min(count, of_job) : of_job);
  std::iota(gpus.begin(), gpus.end(), 0);
  return gpus;
}

std::vector<std::uint32_t> gpus_of_task(const StepPlan& plan, std::uint32_t local, std::vector<std::uint32_t> of_step) {
  if (plan.gpus_per_task > 0) {
    const auto first = of_step.begin() + std::ptrdiff_t{local} * plan.gpus_per_task;
    return {first, first + plan.gpus_per_task};
  }
  if (plan.tasks_per_gpu > 0 && !of_step.empty()) return {of_step[local / plan.tasks_per_gpu % of_step.size()]};
  return of_step;
}

}  // namespace

Result<StepPlan> plan_step(const Args& args, StepVariables job) {
  constexpr std::uint64_t tasks_max = 65'536;
  for (const std::string name : {"ntasks", "nodes", "cpus-per-task", "ntasks-per-node"}) {
    if (args.has(name) && count_of_option(*args.last(name)) == 0)
      return usage_error("--" + name + " '" + *args.last(name) + "' is no number above 0");
  }
  const auto count = [&](const char* option, const char* variable = "") {
    return count_of_option(args.last(option).value_or(job[variable]));
  };
  const auto all_nodes = expand_host_list(job["SLURM_JOB_NODELIST"]);
  auto nodes = all_nodes ? nodes_for_step(args, *all_nodes) : all_nodes;
  if (!nodes) return nodes.error();
  if (nodes->empty() || count("nodes") > nodes->size())
    return refusal("Only allocated " + std::to_string(nodes->size()) + " nodes asked for " +
                   std::to_string(count("nodes")));
  auto allowed = places_among(*all_nodes, *nodes);
  if (const auto wanted = count("nodes", "SLURM_JOB_NUM_NODES"); wanted > 0 && wanted < nodes->size())
    nodes->resize(wanted);
  const auto per_node = std::max(count("ntasks-per-node"), count("tasks-per-node"));
  std::uint64_t tasks = count("ntasks", "SLURM_NTASKS");
  const bool one_a_node = tasks == 0 || (tasks == all_nodes->size() && nodes->size() < tasks);
  if (!args.has("ntasks") && (per_node > 0 || one_a_node)) tasks = std::max(1u, per_node) * nodes->size();
  nodes->resize(std::min<std::size_t>(nodes->size(), per_node > 0 ? (tasks + per_node - 1) / per_node : tasks));

  const auto cores_per_node = count_of_option(job["SLURM_CPUS_ON_NODE"]);
  const auto node_count = static_cast<std::uint32_t>(nodes->size());
  const auto most_on_node = (tasks + node_count - 1) / node_count;
  const auto cores_per_task = std::max(1u, count("cpus-per-task"));
  StepPlan plan{.nodes_of_job = *all_nodes,
                .allowed_nodes = std::move(allowed),
                .nodes = std::vector<StepNode>(node_count),
                .cores_of_job = cores_per_node,
                .gpus_per_task = count("gpus-per-task", "SLURM_GPUS_PER_TASK"),
                .tasks_per_gpu = count("ntasks-per-gpu", "SLURM_NTASKS_PER_GPU"),
                .gpus_of_job = count_of_option(job["SLURM_GPUS_ON_NODE"])};
  const bool shares_cores = args.has("overcommit") || job.contains("SLURM_OVERCOMMIT");
  if (tasks > tasks_max || (most_on_node * cores_per_task > cores_per_node && !shares_cores))
    return refusal("Unable to create step for job " + job["SLURM_JOB_ID"] +
                   ": More processors requested than permitted");
  plan.gpus = std::max({count("gres"), count("gpus-per-node"), count("gpus") / node_count,
                        plan.gpus_per_task * static_cast<std::uint32_t>(most_on_node)});
  if (plan.gpus > plan.gpus_of_job)
    return refusal("Unable to create step for job " + job["SLURM_JOB_ID"] + ": it has fewer accelerators");
  const auto binding = args.last("gpu-bind").value_or(job["SLURM_GPU_BIND"]);
  if (binding.ends_with("none") || binding.ends_with("closest"))  // no device is known to be nearer than another
    plan.gpus_per_task = plan.tasks_per_gpu = 0;
  const bool in_turns = args.last("distribution").value_or(job["SLURM_DISTRIBUTION"]).starts_with("cyclic");
  plan.tasks = spread_tasks(static_cast<std::uint32_t>(tasks), node_count, in_turns);
  share_out_nodes(args, count("cpus-per-task", "SLURM_CPUS_PER_TASK"), plan);
  return plan;
}

std::vector<std::string> StepPlan::node_names() const {
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const auto& node : nodes) names.push_back(nodes_of_job[node.index]);
  return names;
}

std::uint32_t StepPlan::cores() const {
  return std::accumulate(nodes.begin(), nodes.end(), 0u, [](auto sum, const auto& node) { return sum + node.cores; });
}

bool is_device_variable(std::string_view name) {
  return name.contains("_VISIBLE_") || name == "ZE_AFFINITY_MASK" || name == "GPU_DEVICE_ORDINAL";
}

StepVariables task_variables(const StepPlan& plan, std::size_t task, std::uint64_t step, StepVariables job) {
  const auto [node, local] = plan.tasks[task];
  const auto& [index, cores, gpus] = plan.nodes[node];
  job["SLURM_PROCID"] = std::to_string(task);
  job["SLURM_LOCALID"] = std::to_string(local);
  job["SLURM_NODEID"] = std::to_string(node);
  job["SLURMD_NODENAME"] = plan.nodes_of_job[index];
  job["SLURM_STEP_ID"] = job["SLURM_STEPID"] = std::to_string(step);
  job["SLURM_NTASKS"] = job["SLURM_NPROCS"] = job["SLURM_STEP_NUM_TASKS"] = std::to_string(plan.tasks.size());
  job["SLURM_NNODES"] = job["SLURM_STEP_NUM_NODES"] = std::to_string(plan.nodes.size());
  job["SLURM_TASKS_PER_NODE"] = job["SLURM_STEP_TASKS_PER_NODE"] = tasks_on_nodes(plan.tasks.size(), plan.nodes.size());
  job["SLURM_STEP_NODELIST"] = compact_host_list(plan.node_names());
  job["HANSA_STEP_CORES"] = std::to_string(plan.cores());
  job["SLURM_LAUNCH_NODE_IPADDR"] = job["SLURM_SRUN_COMM_HOST"] = "127.0.0.1";
  const auto own = gpus_of_task(plan, local, gpus.empty() ? gpus_asked_for(plan.gpus_of_job, job) : gpus);
  if (!own.empty()) keep_devices(own, plan.gpus_of_job, index, job);
  return job;
}

std::string expand_step_file(const std::string& pattern, StepVariables task, std::string_view kept) {
  if (pattern.contains('\\') && !kept.empty()) return pattern;
  task.emplace("SLURM_ARRAY_JOB_ID", task["SLURM_JOB_ID"]);
  task.emplace("SLURM_ARRAY_TASK_ID", "4294967294");
  const std::map<char, const char*> variables{
      {'j', "SLURM_JOB_ID"},   {'A', "SLURM_ARRAY_JOB_ID"}, {'a', "SLURM_ARRAY_TASK_ID"},
      {'x', "SLURM_JOB_NAME"}, {'u', "SLURM_JOB_USER"},     {'t', "SLURM_PROCID"},
      {'n', "SLURM_NODEID"},   {'N', "SLURMD_NODENAME"},    {'s', "SLURM_STEP_ID"}};
  auto escaped = pattern;
  for (auto at = escaped.find('%'); at != std::string::npos; at = escaped.find('%', at + 1)) {
    const auto letter = escaped.find_first_not_of("0123456789", at + 1);
    if (letter == std::string::npos) break;
    const bool is_kept = kept.contains(escaped[letter]);
    if (escaped[letter] == 'J') escaped.replace(letter, 1, "j.%s");
    if (is_kept) escaped.insert(at, "%");
    at = letter + (is_kept ? 1 : 0);
  }
  return staging::expand_stream_path(escaped, [&](char letter) {
    return variables.contains(letter) ? task[variables.at(letter)] : std::string{'%', letter};
  });
}

StepVariables current_variables() {
  StepVariables variables;
  for (char** each = ::environ; *each != nullptr; ++each) {
    const std::string text = *each;
    variables.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  }
  return variables;
}

std::vector<std::string> as_environment(const StepVariables& variables) {
  std::vector<std::string> environment;
  environment.reserve(variables.size());
  for (const auto& [name, value] : variables) environment.push_back(name + "=" + value);
  return environment;
}

}  // namespace hansa::client
