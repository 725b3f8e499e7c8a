#include "src/node/run/batch_environment.hpp"

#include <algorithm>
#include <array>

namespace hansa {
namespace {

using VariableMap = std::map<std::string, std::string>;

// Since Slurm 23.11 sbatch tells MPI launchers to give srun this option. Without it, their step gets one task's share.
constexpr std::string_view launcher_option = "--external-launcher";

struct Launcher {
  const char* arguments;
  const char* bootstrap;  // names the launcher's start method, if any; sbatch sets both only for the method "slurm"
};
constexpr std::array launchers{Launcher{"OMPI_MCA_plm_slurm_args", ""}, Launcher{"PRTE_MCA_plm_slurm_args", ""},
                               Launcher{"HYDRA_LAUNCHER_EXTRA_ARGS", "HYDRA_BOOTSTRAP"},
                               Launcher{"I_MPI_HYDRA_BOOTSTRAP_EXEC_EXTRA_ARGS", "I_MPI_HYDRA_BOOTSTRAP"}};

// Variables that the job must not inherit from the wrapper: they come from the daemon, a shell, or the wrapper's log.
constexpr std::array wrappers_own{"HOME",   "USER",  "LOGNAME", "SHELL",  "PATH", "LD_LIBRARY_PATH", "TZ",
                                  "LC_ALL", "SHLVL", "PWD",     "OLDPWD", "_",    "SLURM_JWT",       "SLURM_OPEN_MODE"};

VariableMap by_name(const std::vector<std::string>& variables) {
  VariableMap map;
  for (const auto& each : variables) {
    if (const auto equals = each.find('='); equals != std::string::npos)
      map.emplace(each.substr(0, equals), each.substr(equals + 1));
  }
  return map;
}

std::string value_in(const VariableMap& variables, const std::string& name) {
  const auto found = variables.find(name);
  return found == variables.end() ? "" : found->second;
}

VariableMap set_by_slurm(VariableMap given, const RunSpec& spec) {
  const auto of_login = " " + value_in(given, std::string(login_variables)) + " ";
  for (const auto* name : wrappers_own) given.erase(name);
  std::erase_if(given, [&](const auto& variable) {
    const auto& name = variable.first;
    const auto begins_with = [&](const std::string& beginning) { return (name + "=").starts_with(beginning); };
    if (std::any_of(spec.inherited.begin(), spec.inherited.end(), begins_with)) return false;
    return begins_with("HANSA_") || begins_with("BASH_FUNC_") || of_login.contains(" " + name + " ");
  });
  if (value_in(given, "TMPDIR") == "/tmp") given.erase("TMPDIR");  // Slurm's default; a prolog's choice stays
  return given;
}

// Drops sbatch's launcher variables where the user has set their own, as sbatch would had it seen the user's values.
void leave_launchers_to_user(const VariableMap& own, VariableMap& slurms) {
  for (const auto& [arguments, bootstrap] : launchers) {
    const bool starts_otherwise = own.contains(bootstrap) && own.at(bootstrap) != "slurm";
    if (starts_otherwise) slurms.erase(bootstrap);
    if (starts_otherwise || own.contains(arguments)) slurms.erase(arguments);
  }
}

// Whether the spec's value beats Slurm's. Hansa sets SLURM* itself, and a prolog's *PATH lacks the user's folders.
bool is_kept_from_spec(std::string_view name) {
  return name.starts_with("SLURM") || name.ends_with("PATH");
}

// Sets the vendor's device variables to Slurm's CUDA_VISIBLE_DEVICES, which counts from 0 if Slurm hides the other
// devices. If gres.conf suppresses that variable, the node's own numbers are used.
void name_accelerators(const RunSpec& spec, const VariableMap& slurms, VariableMap& job) {
  const auto of_node = value_in(slurms, "SLURM_JOB_GPUS");
  if (of_node.empty() || of_node == "NoDevFiles") return job.merge(by_name(spec.without_accelerators));
  const std::string cuda = "CUDA_VISIBLE_DEVICES";
  for (const auto& name : spec.accelerator_variables) {
    if (name != cuda) job.emplace(name, slurms.contains(cuda) ? slurms.at(cuda) : of_node);
  }
}

}  // namespace

std::vector<std::string> batch_environment(const RunSpec& spec, const std::vector<std::string>& of_wrapper) {
  auto job = by_name(spec.environment);
  auto slurms = set_by_slurm(by_name(of_wrapper), spec);
  leave_launchers_to_user(job, slurms);
  // Slurm 23.11 replaced this variable by SLURM_TRES_PER_TASK, and the srun of 24.05 and 24.11 dies if it finds both.
  if (!slurms.contains("SLURM_GPUS_PER_TASK")) job.erase("SLURM_GPUS_PER_TASK");
  for (const auto& [name, value] : slurms) {
    if (!job.contains(name) || !is_kept_from_spec(name)) job[name] = value;
  }
  if (spec.isolation.own_steps) {
    drop_launcher_variables_of_sbatch(job);
  } else if (slurms.contains("SLURM_JOB_ID")) {
    job["HANSA_SLURM_JOB_ID"] = slurms.at("SLURM_JOB_ID");
  }
  name_accelerators(spec, slurms, job);
  std::vector<std::string> variables;
  variables.reserve(job.size());
  for (const auto& [name, value] : job) variables.push_back(std::string(name).append("=").append(value));
  return variables;
}

void drop_launcher_variables_of_sbatch(std::map<std::string, std::string>& environment) {
  for (const auto& [arguments, bootstrap] : launchers) {
    if (value_in(environment, arguments) != launcher_option) continue;
    environment.erase(arguments);
    if (value_in(environment, bootstrap) == "slurm") environment.erase(bootstrap);
  }
}

}  // namespace hansa
