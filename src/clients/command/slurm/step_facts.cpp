#include "src/clients/command/slurm/step_facts.hpp"

#include <algorithm>
#include <cmath>
#include <ctime>
#include <set>

#include "hansa/types/host_list.hpp"
#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/slurm/squeue_columns.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/times.hpp"

namespace hansa::client {
namespace {

using Step = const nlohmann::json&;

std::string figure_of_step(double number) {
  return std::to_string(static_cast<std::int64_t>(number));
}

double seconds_of_step(Step step) {
  const auto now = static_cast<double>(std::time(nullptr));
  const auto time = [&](const char* field) { return parse_utc(text_of(step, field)).value_or(now); };
  return std::floor(number_of(step, "elapsed_s", std::max(0.0, time("ended") - time("started"))));
}

std::string node_count_of_step(Step step) {
  const auto nodes = expand_host_list(text_of(step, "nodes"));
  return std::to_string(nodes ? nodes->size() : 1);
}

std::string peak_of_step(Step step) {
  return step.contains("memory_peak_bytes") ? figure_of_step(number_of(step, "memory_peak_bytes") / 1024) + "K" : "";
}

// Only the largest task's peak memory is recorded, so this is empty for a step with several tasks.
std::string peak_of_only_task(Step step) {
  return number_of(step, "tasks") == 1 ? peak_of_step(step) : "";
}

std::string use_of_only_task(Step step) {
  const auto peak = peak_of_only_task(step);
  return peak.empty() ? "" : "cpu=" + clock_time(number_of(step, "cpu_s")) + ",mem=" + peak;
}

std::string mean_cpu_of_step(Step step) {
  return step.contains("cpu_s") ? clock_time(number_of(step, "cpu_s") / std::max(1.0, number_of(step, "tasks"))) : "";
}

struct StepFact {
  std::string_view names;  // the field names, each with a space before and after it
  std::string (*of)(Step step);
};

constexpr StepFact all_step_facts[] = {
    {" AllocCPUS NCPUS ReqCPUS ", [](Step step) { return text_of(step, "cores"); }},
    {" AllocNodes NNodes ReqNodes ", node_count_of_step},
    {" AllocTRES ", [](Step step) { return "cpu=" + text_of(step, "cores") + ",node=" + node_count_of_step(step); }},
    {" AveCPU ", mean_cpu_of_step},
    {" AveRSS ", peak_of_only_task},
    {" CPUTime ", [](Step step) { return clock_time(seconds_of_step(step) * number_of(step, "cores")); }},
    {" CPUTimeRAW ", [](Step step) { return figure_of_step(seconds_of_step(step) * number_of(step, "cores")); }},
    {" Elapsed ", [](Step step) { return clock_time(seconds_of_step(step)); }},
    {" ElapsedRaw ", [](Step step) { return figure_of_step(seconds_of_step(step)); }},
    {" Eligible Start Submit ", [](Step step) { return slurm_time_text(text_of(step, "started")); }},
    {" End ",
     [](Step step) { return text_of(step, "ended").empty() ? "Unknown" : slurm_time_text(text_of(step, "ended")); }},
    {" ExitCode ", exit_code_and_signal},
    {" JobName ", [](Step step) { return text_of(step, "name"); }},
    {" MaxRSS ", peak_of_step},
    {" NodeList ", [](Step step) { return text_of(step, "nodes"); }},
    {" NTasks ", [](Step step) { return text_of(step, "tasks"); }},
    {" State ", [](Step step) { return step.contains("state") ? text_of(step, "state") : "RUNNING"; }},
    {" TotalCPU ", [](Step step) { return clock_time(number_of(step, "cpu_s")); }},
    {" TRESUsageInAve TRESUsageInMax TRESUsageInMin TRESUsageInTot ", use_of_only_task},
};

// Builds the step "batch". Its CPU time is the job's minus the other steps'. Slurm shows its timeout as CANCELLED.
nlohmann::json accounted_script(const nlohmann::json& job, const std::vector<nlohmann::json>& others) {
  auto step = has_run(job) ? object_of(job, "outcome") : nlohmann::json::object();
  step.update(batch_step(job));
  const auto state = job_fact("State", job);
  step["state"] = state == "TIMEOUT" ? "CANCELLED" : state;
  step["ended"] = text_of(job, "ended");
  for (const auto& other : others) {
    if (has_run(job)) step["cpu_s"] = number_of(step, "cpu_s") - number_of(other, "cpu_s");
  }
  return step;
}

}  // namespace

nlohmann::json batch_step(const nlohmann::json& job) {
  return {{"step", "batch"},
          {"name", "batch"},
          {"nodes", squeue_value('B', job)},
          {"tasks", 1},
          {"cores", squeue_value('c', job)},
          {"started", text_of(job, "started")}};
}

std::vector<nlohmann::json> accounted_steps(Daemon& daemon, const nlohmann::json& job) {
  static std::set<std::string> silent_hosts;  // not asked again, as each request would wait for a timeout
  std::vector<nlohmann::json> steps;
  if (text_of(job, "started").empty()) return steps;
  const bool runs = text_of(job, "state") == "RUNNING" && !silent_hosts.contains(text_of(job, "host"));
  if (runs || number_of(object_of(job, "outcome"), "steps") > 0) {
    const auto answer = read_json(daemon, "/v1/jobs/" + escape(text_of(job, "id")) + "/steps");
    if (!answer && answer.error().kind == ErrorKind::unreachable) silent_hosts.insert(text_of(job, "host"));
    for (const char* list : {"ended", "steps"}) {
      for (auto& step : answer ? list_of(*answer, list) : nlohmann::json::array()) steps.push_back(std::move(step));
    }
  }
  std::sort(steps.begin(), steps.end(), [](Step a, Step b) { return number_of(a, "step") < number_of(b, "step"); });
  steps.insert(steps.begin(), accounted_script(job, steps));
  return steps;
}

std::string step_fact(const std::string& name, const nlohmann::json& job, const nlohmann::json& step) {
  const auto is_among = [word = " " + name + " "](std::string_view names) { return names.find(word) != names.npos; };
  if (name.starts_with("JobID")) return job_fact(name, job) + "." + text_of(step, "step");
  const bool has_all = name == "AllocTRES" && text_of(step, "cores") == job_fact("AllocCPUS", job);
  if (has_all || is_among(" Account Cluster Suspended ")) return job_fact(name, job);
  for (const auto& fact : all_step_facts) {
    if (is_among(fact.names)) return fact.of(step);
  }
  const bool is_script = text_of(step, "step") == "batch";
  return is_script && is_among(" Command Dependency ReqTRES Restarts StdErr StdOut ") ? job_fact(name, job) : "";
}

}  // namespace hansa::client
