#include "src/clients/command/slurm/squeue_columns.hpp"

#include <algorithm>
#include <ctime>
#include <nlohmann/json.hpp>

#include "hansa/types/host_list.hpp"
#include "src/api/job_options/formats.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/jobs/job_states.hpp"
#include "src/clients/command/shared/local_users.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

using Shown = const JobRow&;

const char* relative_time_format(const std::tm& time) {
  const auto now = std::time(nullptr);
  std::tm today{};
  localtime_r(&now, &today);
  const auto days = time.tm_year == today.tm_year ? time.tm_yday - today.tm_yday : 400;
  if (days == 0) return "%H:%M:%S";
  if (days == -1 || days == 1) return days < 0 ? "Ystday %H:%M" : "Tomorr %H:%M";
  if (days > 1 && days < 7) return "%a %H:%M";
  return days > 365 ? "%-d %b %Y" : "%-d %b %H:%M";
}

std::string slurm_time_of(double unix_s) {
  static const auto wanted = from_environment("SLURM_TIME_FORMAT");
  const auto whole = static_cast<std::time_t>(unix_s);
  std::tm time{};
  localtime_r(&whole, &time);
  const char* format = wanted == "relative"   ? relative_time_format(time)
                       : wanted.contains('%') ? wanted.c_str()
                                              : "%Y-%m-%dT%H:%M:%S";
  char text[256];
  return {text, std::strftime(text, sizeof text, format, &time)};
}

bool waits(Shown row) {
  return text_of(*row.job, "state") == "PENDING";
}

std::string submit_time(Shown row) {
  return slurm_time_text(text_of(*row.job, "submitted"));
}

std::string deadline_time(Shown row) {
  return slurm_time_text(text_of(object_of(*row.job, "request"), "deadline"));
}

std::string start_time(Shown row) {
  return slurm_time_text(text_of(*row.job, waits(row) ? "expected_start" : "started"));
}

// For a running job, this is when its time limit will end it.
std::string end_time(Shown row) {
  const auto ended = text_of(*row.job, "ended");
  const auto started = parse_utc(text_of(*row.job, "started"));
  if (!ended.empty() || !started) return slurm_time_text(ended);
  return slurm_time_of(*started + number_of(*row.job, "time_limit_s"));
}

std::string limit_less(double used_s, Shown row) {
  const auto limit = number_of(*row.job, "time_limit_s");
  if (row.is_strict && limit >= static_cast<double>(*parse_time("UNLIMITED"))) return "UNLIMITED";
  return format_elapsed(std::max(0.0, limit - used_s));
}

std::string pending_seconds(Shown row) {
  const auto time = [&](const char* field) { return parse_utc(text_of(*row.job, field)); };
  const auto until = time("started").value_or(time("ended").value_or(static_cast<double>(std::time(nullptr))));
  return std::to_string(static_cast<std::int64_t>(std::max(0.0, until - time("submitted").value_or(until))));
}

std::string job_state(Shown row) {
  return row.is_strict ? slurm_state_of(*row.job) : text_of(*row.job, "state");
}

// Slurm's reason for a failed job. Empty if the job has not failed, or if the output need not match Slurm's.
std::string failure_word(Shown row) {
  const auto state = row.is_strict ? text_of(*row.job, "state") : "";
  if (state == "FAILED") return "NonZeroExitCode";
  return state == "TIMEOUT" ? "TimeLimit" : state == "OUT_OF_MEMORY" ? "OutOfMemory" : "";
}

std::string job_reason(Shown row) {
  const bool in_conflict = text_of(*row.job, "reason_code") == "results_in_conflict";
  if (auto word = failure_word(row); !word.empty() && !in_conflict) return word;
  const auto reason = text_of(*row.job, "reason");
  return reason.empty() ? "None" : reason == "Held" ? "JobHeldUser" : reason;
}

bool has_no_priority(Shown row) {
  return row.is_strict && text_of(*row.job, "reason") == "Held";
}

// Every job that is not held has the priority 1, which Slurm prints as a fraction of 2^32.
std::string priority_as_share(Shown row) {
  return !row.is_strict ? "1" : has_no_priority(row) ? "0.00000000000000" : "0.00000000023283";
}

std::string job_nodes(Shown row) {
  if (row.is_strict) return node_list_of(*row.job);
  const auto host = text_of(*row.job, "host");
  const auto where = text_of(*row.job, "where");
  return waits(row) || host.empty() ? "" : host + (where.empty() ? "" : ":" + where);
}

std::string nodes_or_reason(Shown row) {
  return waits(row) || !failure_word(row).empty() ? "(" + job_reason(row) + ")" : job_nodes(row);
}

std::string batch_host(Shown row) {
  const auto host = text_of(*row.job, "host");
  if (!row.is_strict) return waits(row) || host.empty() ? "N/A" : host + ":" + first_node(*row.job);
  const auto hosts = expand_host_list(node_list_of(*row.job));
  return hosts && !hosts->empty() ? hosts->front() : "n/a";
}

// A task's index, such as "7", or the waiting tasks of an array, such as "8-20%4".
std::string tasks_in_line(Shown row) {
  return text_of(*row.job, text_of(*row.job, "task").empty() ? "array_waiting" : "task");
}

std::uint64_t requested(Shown row, const char* field) {
  const auto& job = *row.job;
  return static_cast<std::uint64_t>(number_of(job.contains("request") ? job["request"] : job, field));
}

std::string typed(Shown row, const char* option) {
  return submitted_option(*row.job, option);
}

// Counts the allocated nodes once they are known: a job that asked only for tasks, or for a range, may have got more.
std::uint64_t node_count(Shown row) {
  const auto nodes = expand_host_list(waits(row) ? "" : nodes_given(*row.job));
  return nodes && !nodes->empty() ? nodes->size() : requested(row, "nodes");
}

// With --ntasks the total is fixed, so the cores do not grow with the number of nodes that the job got.
std::uint64_t core_count(Shown row) {
  const bool is_shared_out = !typed(row, "ntasks").empty() || requested(row, "nodes_max") <= requested(row, "nodes");
  return (is_shared_out ? requested(row, "nodes") : node_count(row)) * requested(row, "cores_per_node");
}

std::string task_count(Shown row) {
  if (auto tasks = typed(row, "ntasks"); !tasks.empty()) return tasks;
  const auto each = parse_count(typed(row, "ntasks-per-node"));
  return std::to_string(node_count(row) * (each ? *each : 1));
}

std::string memory_asked(Shown row) {
  const auto per_core = parse_memory(row.is_strict ? typed(row, "mem-per-cpu") : "");
  const auto mib = (per_core ? *per_core : requested(row, "memory_bytes_per_node")) >> 20;
  if (mib == 0) return "0";
  return row.converts && mib % 1024 == 0 ? std::to_string(mib / 1024) + "G" : std::to_string(mib) + "M";
}

std::string gpus_per_node(Shown row) {
  const auto count = requested(row, "accelerators_per_node");
  return count > 0 ? "gres/gpu:" + std::to_string(count) : "";
}

std::string typed_behind(std::string_view beginning, Shown row, const char* option) {
  const auto value = typed(row, option);
  return value.empty() ? "" : std::string(beginning) + value;
}

std::string features_asked(Shown row) {
  auto text = typed(row, "constraint");
  if (!text.empty()) return text;
  for (const auto& label : list_of(object_of(*row.job, "request"), "labels")) {
    if (label.is_string()) text += (text.empty() ? "" : "&") + label.get<std::string>();
  }
  return text;
}

std::string sockets_cores_threads(Shown row) {
  std::string text;
  for (const char* option : {"sockets-per-node", "cores-per-socket", "threads-per-core"})
    text += (text.empty() ? "" : ":") + (typed(row, option).empty() ? "*" : typed(row, option));
  return text;
}

std::string flag_text(bool is_set) {
  return is_set ? "1" : "0";
}

bool has_typed(Shown row, const char* option) {
  return object_of(object_of(*row.job, "submission"), "options").contains(option);
}

std::string code_of_end(const char* fact, Shown row) {
  return row.is_strict ? split(job_fact(fact, *row.job), ':').front() : job_fact(fact, *row.job);
}
std::string exit_code(Shown row) {
  return code_of_end("ExitCode", row);
}

const LocalUser& owner(Shown row) {
  return local_user(text_of(*row.job, "user"));
}

constexpr std::string_view null = "(null)";

constexpr Column<JobRow> columns_of_jobs[] = {
    {'a', "Account", "ACCOUNT", [](Shown row) { return job_fact("Account", *row.job); }, null},
    {'b', "tres-per-node", "TRES_PER_NODE", gpus_per_node, "N/A"},
    {'c', "MinCpus", "MIN_CPUS", [](Shown row) { return std::to_string(requested(row, "cores_per_node")); }},
    {'d', "MinTmpDisk", "MIN_TMP_DISK", [](Shown row) { return typed(row, "tmp"); }, "0"},
    {'e', "EndTime", "END_TIME", end_time, "N/A"},
    {'f', "Feature", "FEATURES", features_asked, null},
    {'g', "GroupName", "GROUP", [](Shown row) { return owner(row).group; }, "N/A"},
    {'h', "OverSubscribe", "OVER_SUBSCRIBE",
     [](Shown row) { return std::string(flag_of(object_of(*row.job, "request"), "exclusive") ? "NO" : "OK"); }},
    {'i', "JobArrayID", "JOBID", [](Shown row) { return slurm_shown_id(*row.job); }},
    {'j', "Name", "NAME", [](Shown row) { return text_of(*row.job, "name"); }},
    {'k', "Comment", "COMMENT", [](Shown row) { return job_fact("Comment", *row.job); }, null},
    {'l', "TimeLimit", "TIME_LIMIT", [](Shown row) { return limit_less(0, row); }},
    {'m', "MinMemory", "MIN_MEMORY", memory_asked},
    {'n', "ReqNodes", "REQ_NODES", [](Shown row) { return typed(row, "nodelist"); }},
    {'o', "Command", "COMMAND", [](Shown row) { return job_fact("Command", *row.job); }, null},
    {'p', "Priority", "PRIORITY", priority_as_share},
    {'q', "QOS", "QOS", [](Shown row) { return job_fact("QOS", *row.job); }, null},
    {'r', "Reason", "REASON", job_reason},
    {'s', "SelectJobInfo", ""},
    {'t', "StateCompact", "ST", [](Shown row) { return std::string(compact_state(job_state(row))); }},
    {'u', "UserName", "USER", [](Shown row) { return text_of(*row.job, "user"); }},
    {'v', "Reservation", "RESERVATION", [](Shown row) { return typed(row, "reservation"); }, null},
    {'w', "WCKey", "WCKEY", [](Shown row) { return typed(row, "wckey"); }, null},
    {'x', "ExcNodes", "EXC_NODES", [](Shown row) { return typed(row, "exclude"); }},
    {'y', "Nice", "NICE", nullptr, "0"},
    {'z', "SCT", "S:C:T", sockets_cores_threads},
    {'A', "JobID", "JOBID", [](Shown row) { return slurm_job_id(*row.job); }},
    {'B', "BatchHost", "EXEC_HOST", batch_host},
    {'C', "NumCPUs", "CPUS", [](Shown row) { return std::to_string(core_count(row)); }},
    {'D', "NumNodes", "NODES", [](Shown row) { return std::to_string(node_count(row)); }},
    {'E', "Dependency", "DEPENDENCY", [](Shown row) { return job_fact("Dependency", *row.job); }, null},
    {'F', "ArrayJobID", "ARRAY_JOB_ID", [](Shown row) { return slurm_array_job_id(*row.job); }},
    {'G', "GroupID", "GROUP", [](Shown row) { return owner(row).gid; }, "N/A"},
    {'H', "Sockets", "SOCKETS_PER_NODE", [](Shown row) { return typed(row, "sockets-per-node"); }, "*"},
    {'I', "Cores", "CORES_PER_SOCKET", [](Shown row) { return typed(row, "cores-per-socket"); }, "*"},
    {'J', "Threads", "THREADS_PER_CORE", [](Shown row) { return typed(row, "threads-per-core"); }, "*"},
    {'K', "ArrayTaskID", "ARRAY_TASK_ID", tasks_in_line, "N/A"},
    {'L', "TimeLeft", "TIME_LEFT", [](Shown row) { return limit_less(run_seconds(*row.job), row); }},
    {'M', "TimeUsed", "TIME", [](Shown row) { return format_elapsed(run_seconds(*row.job)); }},
    {'N', "NodeList", "NODELIST", job_nodes},
    {'O', "Contiguous", "CONTIGUOUS", [](Shown row) { return flag_text(has_typed(row, "contiguous")); }},
    {'P', "Partition", "PARTITION", [](Shown row) { return pool_of(*row.job); }},
    {'Q', "PriorityLong", "PRIORITY", [](Shown row) { return flag_text(!has_no_priority(row)); }},
    {'R', "ReasonList", "NODELIST(REASON)", nodes_or_reason},
    {'S', "StartTime", "START_TIME", start_time, "N/A"},
    {'T', "State", "STATE", job_state},
    {'U', "UserID", "UID", [](Shown row) { return owner(row).uid; }, "N/A"},
    {'V', "SubmitTime", "SUBMIT_TIME", submit_time, "N/A"},
    {'W', "Licenses", "LICENSES", [](Shown row) { return typed(row, "licenses"); }, null},
    {'X', "CoreSpec", "CORE_SPEC", [](Shown row) { return typed(row, "core-spec"); }, "N/A"},
    {'Y', "SchedNodes", "SCHEDNODES", nullptr, null},
    {'Z', "WorkDir", "WORK_DIR", [](Shown row) { return job_fact("WorkDir", *row.job); }, null},

    {0, "AccrueTime", "ACCRUE_TIME", submit_time, "N/A"},
    {0, "AllocNodes", "ALLOC_NODES", [](Shown row) { return text_of(*row.job, "origin"); }},
    {0, "Cluster", "CLUSTER", [](Shown row) { return text_of(*row.job, "origin"); }},
    {0, "cpus-per-task", "CPUS_PER_TASK", [](Shown row) { return typed(row, "cpus-per-task"); }, "1"},
    {0, "cpus-per-tres", "CPUS_PER_TRES", [](Shown row) { return typed_behind("gres:gpu:", row, "cpus-per-gpu"); },
     "N/A"},
    {0, "CPUsPerTask", "CPUS_PER_TASK", [](Shown row) { return typed(row, "cpus-per-task"); }, "1"},
    {0, "DerivedEC", "DERIVED_EC", [](Shown row) { return code_of_end("DerivedExitCode", row); }},
    {0, "EligibleTime", "ELIGIBLE_TIME", submit_time, "N/A"},
    {0, "exit_code", "EXIT_CODE", exit_code},
    {0, "Gres", "TRES_PER_NODE", gpus_per_node, "N/A"},
    {0, "MaxCPUs", "MAX_CPUS", [](Shown row) { return std::to_string(core_count(row)); }},
    {0, "MaxNodes", "MAX_NODES",
     [](Shown row) { return std::to_string(std::max(node_count(row), requested(row, "nodes_max"))); }},
    {0, "mem-per-tres", "MEM_PER_TRES", [](Shown row) { return typed_behind("gres:gpu:", row, "mem-per-gpu"); }, "N/A"},
    {0, "Network", "NETWORK", [](Shown row) { return typed(row, "network"); }, null},
    {0, "Nodes", "NODELIST", job_nodes},
    {0, "NTPerCore", "NTASKS_PER_CORE", [](Shown row) { return typed(row, "ntasks-per-core"); }, "N/A"},
    {0, "NTPerNode", "NTASKS_PER_NODE", [](Shown row) { return typed(row, "ntasks-per-node"); }, "0"},
    {0, "NTPerSocket", "NTASKS_PER_SOCKET", [](Shown row) { return typed(row, "ntasks-per-socket"); }, "N/A"},
    {0, "NumTasks", "TASKS", task_count},
    {0, "Origin", "ORIGIN", [](Shown row) { return text_of(*row.job, "origin"); }},
    {0, "PendingTime", "PENDING_TIME", pending_seconds},
    {0, "Prefer", "PREFER", [](Shown row) { return typed(row, "prefer"); }, null},
    {0, "Profile", "PROFILE", [](Shown row) { return typed(row, "profile"); }, "NotSet"},
    {0, "ReqSwitch", "REQ_SWITCH", [](Shown row) { return typed(row, "switches"); }, "0"},
    {0, "Requeue", "REQUEUE", [](Shown row) { return flag_text(flag_of(object_of(*row.job, "request"), "requeue")); }},
    {0, "RestartCnt", "RESTART_COUNT", [](Shown row) { return job_fact("Restarts", *row.job); }},
    {0, "Shared", "OVER_SUBSCRIBE", [](Shown row) { return squeue_value('h', *row.job); }},
    {0, "SiblingsActive", "ACTIVE_SIBLINGS", [](Shown row) { return text_of(*row.job, "host"); }, "NA"},
    {0, "StdErr", "STDERR", [](Shown row) { return job_fact("StdErr", *row.job); }, null},
    {0, "StdOut", "STDOUT", [](Shown row) { return job_fact("StdOut", *row.job); }, null},
    {0, "tres", "TRES_ALLOC", [](Shown row) { return job_fact("AllocTRES", *row.job); }},
    {0, "tres-alloc", "TRES_ALLOC", [](Shown row) { return job_fact("AllocTRES", *row.job); }},
    {0, "tres-bind", "TRES_BIND", [](Shown row) { return typed_behind("gpu:", row, "gpu-bind"); }, "N/A"},
    {0, "tres-freq", "TRES_FREQ", [](Shown row) { return typed_behind("gpu:", row, "gpu-freq"); }, "N/A"},
    {0, "tres-per-job", "TRES_PER_JOB", [](Shown row) { return typed_behind("gres:gpu:", row, "gpus"); }, "N/A"},
    {0, "tres-per-socket", "TRES_PER_SOCKET",
     [](Shown row) { return typed_behind("gres:gpu:", row, "gpus-per-socket"); }, "N/A"},
    {0, "tres-per-task", "TRES_PER_TASK", [](Shown row) { return typed_behind("gres:gpu:", row, "gpus-per-task"); },
     "N/A"},

    // Columns for features that Hansa lacks. They show what Slurm prints for a job that does not use the feature.
    {0, "admin_comment", "ADMIN_COMMENT", nullptr, null},
    {0, "AllocSID", "ALLOC_SID", nullptr, "0"},
    {0, "AssocID", "ASSOC_ID", nullptr, "0"},
    {0, "BatchFlag", "BATCH_FLAG", nullptr, "1"},
    {0, "BoardsPerNode", "BOARDS_PER_NODE", nullptr, "0"},
    {0, "BurstBuffer", "BURST_BUFFER", nullptr, null},
    {0, "BurstBufferState", "BURST_BUFFER_STATE", nullptr, null},
    {0, "ClusterFeature", "CLUSTER_FEATURES", nullptr, null},
    {0, "Container", "CONTAINER", nullptr, null},
    {0, "ContainerID", "CONTAINER_ID", nullptr, null},
    {0, "CPUFreq", "CPU_FREQ", nullptr, "N/A"},
    {0, "CronJob", "CRON_JOB", nullptr, "No"},
    {0, "Deadline", "DEADLINE", deadline_time, "N/A"},
    {0, "DelayBoot", "DELAY_BOOT", nullptr, "0:00"},
    {0, "HetJobID", "HET_JOB_ID", nullptr, "N/A"},
    {0, "HetJobIDSet", "HET_JOB_ID_SET", nullptr, "N/A"},
    {0, "HetJobOffset", "HET_JOB_OFFSET", nullptr, "N/A"},
    {0, "LastSchedEval", "LAST_SCHED_EVAL", nullptr, "N/A"},
    {0, "MCSLabel", "MCSLABEL", nullptr, null},
    {0, "MinTime", "TIME_MIN", nullptr, "0:00"},
    {0, "NTPerBoard", "NTASKS_PER_BOARD", nullptr, "0"},
    {0, "OriginRaw", "ORIGIN_RAW", nullptr, "NA"},
    {0, "PreemptTime", "PREEMPT_TIME", nullptr, "N/A"},
    {0, "Reboot", "REBOOT", nullptr, "0"},
    {0, "ResizeTime", "RESIZE_TIME", nullptr, "N/A"},
    {0, "ResvPort", "RESERVED_PORTS", nullptr, "N/A"},
    {0, "SiblingsActiveRaw", "ACTIVE_SIBLINGS_RAW", nullptr, "NA"},
    {0, "SiblingsViable", "VIABLE_SIBLINGS", nullptr, "NA"},
    {0, "SiblingsViableRaw", "VIABLE_SIBLINGS_RAW", nullptr, "NA"},
    {0, "SPerBoard", "SOCKETS_PER_BOARD", nullptr, "0"},
    {0, "StdIn", "STDIN", nullptr, "/dev/null"},
    {0, "system_comment", "SYSTEM_COMMENT", nullptr, null},
    {0, "Wait4Switch", "WAIT4SWITCH", nullptr, "0:00"},
};

}  // namespace

Listing<JobRow>::Columns job_columns() {
  return columns_of_jobs;
}

std::string squeue_value(char letter, const nlohmann::json& job) {
  return Listing<JobRow>::find(columns_of_jobs, letter)->value({.job = &job});
}

std::string squeue_value(const std::string& name, const nlohmann::json& job) {
  return Listing<JobRow>::find(columns_of_jobs, 0, name)->value({.job = &job});
}

double run_seconds(const nlohmann::json& job) {
  if (has_run(job)) return number_of(job["outcome"], "elapsed_s");
  const auto started = parse_utc(text_of(job, "started"));
  return started ? std::max(0.0, static_cast<double>(std::time(nullptr)) - *started) : 0;
}

std::string submitted_option(const nlohmann::json& job, const char* name) {
  return text_of(object_of(object_of(job, "submission"), "options"), name);
}

std::string slurm_time_text(const std::string& utc) {
  const auto time = parse_utc(utc);
  return time ? slurm_time_of(*time) : "";
}

}  // namespace hansa::client
