#include "src/clients/command/slurm/scontrol_show.hpp"

#include <algorithm>
#include <cmath>
#include <map>

#include "hansa/types/host_list.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/sinfo_columns.hpp"
#include "src/clients/command/slurm/squeue_columns.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"

namespace hansa::client {
namespace {

using RecordLine = std::vector<std::pair<const char*, std::string>>;
using Record = std::vector<RecordLine>;

void print_record(const Record& record, bool one_line) {
  std::string text;
  for (const auto& line : record) {
    if (!text.empty() && !one_line) text += "\n  ";
    for (const auto& [name, value] : line)
      text.append(text.empty() ? "" : " ").append(name).append("=").append(value.empty() ? "(null)" : harmless(value));
  }
  print(text + (one_line ? "\n" : "\n\n"));
}

Record job_record(const nlohmann::json& job) {
  const auto fact = [&](const char* name) { return job_fact(name, job); };
  const auto column = [&](char letter) {
    const auto text = squeue_value(letter, job);
    return text == "N/A" ? "Unknown" : text;
  };
  RecordLine names{{"JobId", fact("JobIDRaw")}, {"JobName", fact("JobName")}};
  if (const auto tasks = text_of(job, text_of(job, "task").empty() ? "array_waiting" : "task"); !tasks.empty())
    names.insert(names.begin() + 1, {{"ArrayJobId", text_of(job, "number")}, {"ArrayTaskId", tasks}});
  const auto deadline = slurm_time_text(text_of(object_of(job, "request"), "deadline"));
  const auto cores_of_task = submitted_option(job, "cpus-per-task");
  const auto* memory_kind = submitted_option(job, "mem-per-cpu").empty() ? "MinMemoryNode" : "MinMemoryCPU";
  auto reason = fact("Reason");
  std::replace(reason.begin(), reason.end(), ' ', '_');
  return {names,
          {{"UserId", fact("User")}, {"GroupId", fact("GID").empty() ? "" : fact("Group") + "(" + fact("GID") + ")"}},
          {{"Priority", reason == "JobHeldUser" ? "0" : "1"},
           {"Nice", "0"},
           {"Account", fact("Account")},
           {"QOS", fact("QOS")}},
          {{"JobState", slurm_state_of(job)}, {"Reason", reason}, {"Dependency", fact("Dependency")}},
          {{"Requeue", flag_of(object_of(job, "request"), "requeue") ? "1" : "0"},
           {"Restarts", fact("Restarts")},
           {"BatchFlag", "1"},
           {"ExitCode", fact("ExitCode")}},
          {{"RunTime", fact("Elapsed")}, {"TimeLimit", fact("Timelimit")}, {"TimeMin", "N/A"}},
          {{"SubmitTime", fact("Submit")}, {"EligibleTime", fact("Eligible")}},
          {{"StartTime", column('S')}, {"EndTime", column('e')}, {"Deadline", deadline.empty() ? "N/A" : deadline}},
          {{"Partition", fact("Partition")}, {"Site", text_of(job, "host")}},
          {{"NodeList", column('N')}},
          {{"BatchHost", column('B')}},
          {{"NumNodes", column('D')},
           {"NumCPUs", column('C')},
           {"NumTasks", squeue_value("NumTasks", job)},
           {"CPUs/Task", cores_of_task.empty() ? "1" : cores_of_task}},
          {{"TRES", fact("AllocTRES")}},
          {{"MinCPUsNode", column('c')}, {memory_kind, column('m')}, {"OverSubscribe", column('h')}},
          {{"Command", fact("Command")}},
          {{"WorkDir", fact("WorkDir")}},
          {{"Comment", fact("Comment")}},
          {{"StdErr", fact("StdErr")}},
          {{"StdIn", "/dev/null"}},
          {{"StdOut", fact("StdOut")}}};
}

Outcome show_job_records(Daemon& daemon, const std::string& id, bool one_line) {
  bool has_jobs = false;
  const auto show = [&](const nlohmann::json& job) {
    has_jobs = true;
    print_record(job_record(job), one_line);
  };
  const auto shown = id.empty() ? for_each_job(daemon, {{.source = JobSource::own}}, show)
                                : for_named_jobs(daemon, id, {{.phase = JobPhase::any}}, show);
  if (!shown) return invalid_job(shown.error());
  if (!has_jobs) print("No jobs in the system\n");
  return 0;
}

std::vector<std::string> node_names(const nlohmann::json& pool) {
  std::vector<std::string> names(static_cast<std::size_t>(number_of(pool, "nodes")));
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = node_name(pool, i);
  return names;
}

// Sites report free units by pool, not by node. So all nodes of a partly used pool show as MIXED.
Record node_record(const std::string& name, const nlohmann::json& pool) {
  const auto free = number_of(pool, "units_free");
  const auto* state = text_of(pool, "state") != "alive" ? "DOWN"
                      : flag_of(pool, "draining")       ? "DRAIN"
                      : free == 0                       ? "ALLOCATED"
                      : free < number_of(pool, "units") ? "MIXED"
                                                        : "IDLE";
  const auto model = text_of(pool, "model");
  const auto gpus = text_of(pool, "accelerators_per_node");
  return {{{"NodeName", name}},
          {{"CPUTot", text_of(pool, "cores_per_node")}},
          {{"Gres", gpus == "0" ? "" : "gpu:" + model + (model.empty() ? "" : ":") + gpus}},
          {{"RealMemory", std::to_string(static_cast<std::uint64_t>(number_of(pool, "memory_bytes_per_node")) >> 20)}},
          {{"State", state}},
          {{"Partitions", text_of(pool, "pool")}, {"Site", text_of(pool, "site")}}};
}

// Inside a job, the names in SLURM_JOB_NODELIST are accepted too, as nodes of the job's pool.
Outcome show_nodes(const nlohmann::json& pools, const std::string& list, bool one_line) {
  auto wanted = expand_host_list(list);
  if (!wanted) return wanted.error();
  const auto own = expand_host_list(from_environment("SLURM_JOB_NODELIST"));
  for (const auto& pool : pools) {
    auto names = node_names(pool);
    const bool is_own = text_of(pool, "site") == from_environment("HANSA_SITE") &&
                        text_of(pool, "pool") == from_environment("SLURM_JOB_PARTITION");
    if (is_own && own && !list.empty()) names.insert(names.end(), own->begin(), own->end());
    for (const auto& name : names) {
      if (list.empty() || std::erase(*wanted, name) > 0) print_record(node_record(name, pool), one_line);
    }
  }
  return wanted->empty() ? Outcome(0) : not_found("Node " + wanted->front() + " not found");
}

Record partition_record(const nlohmann::json& pool) {
  const auto names = node_names(pool);
  const auto nodes_max = number_of(pool, "nodes_max"), time_max = number_of(pool, "time_limit_max_s");
  const auto cores = names.size() * static_cast<std::size_t>(number_of(pool, "cores_per_node"));
  const bool is_up = text_of(pool, "state") == "alive" && !flag_of(pool, "draining");
  return {{{"PartitionName", text_of(pool, "pool")}},
          {{"AllowGroups", "ALL"}, {"AllowAccounts", "ALL"}, {"AllowQos", "ALL"}},
          {{"Default", "NO"},
           {"MaxNodes", nodes_max > 0 ? std::to_string(std::llround(nodes_max)) : "UNLIMITED"},
           {"MaxTime", time_max > 0 ? clock_time(time_max) : "UNLIMITED"}},
          {{"Nodes", compact_host_list(names)}},
          {{"State", is_up ? "UP" : "DOWN"},
           {"TotalCPUs", std::to_string(cores)},
           {"TotalNodes", std::to_string(names.size())}},
          {{"Site", text_of(pool, "site")}}};
}

// A job runs at one site, so each site's pool has its own record. Among those of one name, this site's comes first.
Outcome show_partitions(const nlohmann::json& pools, const std::string& wanted, bool one_line) {
  std::multimap<std::pair<std::string, bool>, Record> records;
  for (const auto& pool : pools) {
    if (wanted.empty() || wanted == text_of(pool, "pool"))
      records.emplace(std::pair(text_of(pool, "pool"), !flag_of(pool, "self")), partition_record(pool));
  }
  for (const auto& each : records) print_record(each.second, one_line);
  return records.empty() ? not_found("Partition " + wanted + " not found") : Outcome(0);
}

Outcome show_hosts(const std::string& given, bool as_list) {
  const auto hosts = expand_host_list(given.empty() ? from_environment("SLURM_JOB_NODELIST") : given);
  if (!hosts) return hosts.error();
  if (hosts->empty()) return usage_error("host list is empty");
  for (const auto& line : as_list ? std::vector{compact_host_list(*hosts)} : *hosts) print(line + "\n");
  return 0;
}

Outcome show_configuration(Daemon& daemon) {
  const auto version = read_json(daemon, "/v1/version");
  if (!version) return version.error();
  print("ClusterName             = " + text_of(*version, "site") +
        "\nMaxArraySize            = " + text_of(object_of(*version, "limits"), "array_tasks_max") +
        "\nSLURM_VERSION           = " + std::string(slurm_version) + "\n");
  return 0;
}

}  // namespace

Outcome scontrol_show(Daemon& daemon, const std::string& entity, const std::string& name, bool one_line) {
  const auto is = [&](std::string_view word) { return !entity.empty() && word.starts_with(entity); };
  if (is("JOBS") || is("JOBID")) return show_job_records(daemon, name, one_line);
  if (is("HOSTNAMES") || is("HOSTLIST")) return show_hosts(name, !is("HOSTNAMES"));
  if (is("CONFIG")) return show_configuration(daemon);
  if (!is("NODES") && !is("PARTITIONS")) return usage_error("show job, node, partition, hostnames, hostlist or config");
  const auto capacity = read_json(daemon, "/v1/capacity");
  if (!capacity) return capacity.error();
  return (is("NODES") ? show_nodes : show_partitions)(list_of(*capacity, "pools"), name, one_line);
}

}  // namespace hansa::client
