#include "src/clients/command/slurm/squeue_steps.hpp"

#include <algorithm>
#include <ctime>

#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_numbers.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/step_facts.hpp"
#include "src/clients/command/text/amounts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/output.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

template <char Letter>
std::string as_of_job(const StepRow& row) {
  return Listing<JobRow>::find(job_columns(), Letter)->value(row.of_job);
}

std::string step_id(const StepRow& row) {
  return slurm_shown_id(*row.of_job.job) + "." + text_of(row.step, "step");
}

std::string step_name(const StepRow& row) {
  return text_of(row.step, "name");
}

std::string step_nodes(const StepRow& row) {
  return text_of(row.step, "nodes");
}

std::string step_time(const StepRow& row) {
  const auto now = static_cast<double>(std::time(nullptr));
  return format_elapsed(std::max(0.0, now - parse_utc(text_of(row.step, "started")).value_or(now)));
}

constexpr Column<StepRow> columns_of_steps[] = {
    {'b', "tres-per-job", "TRES_PER_JOB", nullptr, "(null)"},
    {'i', "StepID", "STEPID", step_id},
    {'j', "StepName", "NAME", step_name},
    {'l', "TimeLimit", "TIME_LIMIT", nullptr, "UNLIMITED"},
    {'u', "UserName", "USER", as_of_job<'u'>},
    {'A', "NumTasks", "TASKS", [](const StepRow& row) { return text_of(row.step, "tasks"); }},
    {'M', "TimeUsed", "TIME", step_time},
    {'N', "Nodes", "NODELIST", step_nodes},
    {'P', "Partition", "PARTITION", as_of_job<'P'>},
    {'S', "StartTime", "START_TIME", [](const StepRow& row) { return slurm_time_text(text_of(row.step, "started")); }},
    {'U', "UserID", "UID", as_of_job<'U'>},
    {0, "ArrayJobID", "ARRAY_JOB_ID", as_of_job<'F'>},
    {0, "ArrayTaskID", "ARRAY_TASK_ID", as_of_job<'K'>},
    {0, "Cluster", "CLUSTER", [](const StepRow& row) { return text_of(*row.of_job.job, "origin"); }},
    {0, "JobID", "JOB_ID", as_of_job<'A'>},
    {0, "Name", "NAME", step_name},
    {0, "NodeList", "NODELIST", step_nodes},
    {0, "NumCPUs", "NUM_CPUS", [](const StepRow& row) { return text_of(row.step, "cores"); }},
    {0, "StepState", "STATE", nullptr, "RUNNING"},
    {0, "cpus-per-tres", "CPUS_PER_TRES", nullptr, "(null)"},
    {0, "CPUFreq", "CPU_FREQ", nullptr, "N/A"},
    {0, "mem-per-tres", "MEM_PER_TRES", nullptr, "(null)"},
    {0, "Network", "NETWORK", nullptr, "(null)"},
    {0, "ResvPort", "RESERVED_PORTS", nullptr, "(null)"},
    {0, "tres-bind", "TRES_BIND", nullptr, "(null)"},
    {0, "tres-freq", "TRES_FREQ", nullptr, "(null)"},
    {0, "tres-per-node", "TRES_PER_NODE", nullptr, "(null)"},
    {0, "tres-per-socket", "TRES_PER_SOCKET", nullptr, "(null)"},
    {0, "tres-per-step", "TRES_PER_STEP", nullptr, "(null)"},
    {0, "tres-per-task", "TRES_PER_TASK", nullptr, "(null)"},
};

}  // namespace

Listing<StepRow>::Columns step_columns() {
  return columns_of_steps;
}

Result<std::vector<StepRow>> steps_of(Daemon& daemon, const JobRow& job, const std::set<std::string>& wanted) {
  std::vector<StepRow> rows;
  if (slurm_state_of(*job.job) != "RUNNING") return rows;
  const auto id = text_of(*job.job, "id");
  const auto answer = read_json(daemon, "/v1/jobs/" + escape(id) + "/steps");
  if (!answer && answer.error().kind == ErrorKind::unreachable) return answer.error();
  if (!answer) complain("the steps of job " + slurm_shown_id(*job.job) + " are not known: " + answer.error().text);
  auto steps = answer ? list_of(*answer, "steps") : nlohmann::json::array();
  steps.push_back(batch_step(*job.job));
  for (auto& step : steps) {
    const auto is_named = [&](const std::string& name) {
      return wanted.contains(name) || wanted.contains(name + "." + text_of(step, "step"));
    };
    if (wanted.empty() || is_named(slurm_shown_id(*job.job)) || is_named(slurm_job_id(*job.job)) || is_named(id))
      rows.push_back({job, std::move(step)});
  }
  return rows;
}

}  // namespace hansa::client
