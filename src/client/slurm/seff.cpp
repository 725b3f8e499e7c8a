#include <cstdio>

#include "src/client/jobs/job_list.hpp"
#include "src/client/slurm/commands.hpp"
#include "src/client/slurm/job_facts.hpp"
#include "src/client/text/json_read.hpp"
#include "src/client/text/text_width.hpp"

namespace hansa::client {

static void print_efficiency(const nlohmann::json& job) {
  const auto request = object_of(job, "request");
  const auto outcome = object_of(job, "outcome");
  const auto percent = [](double part, double all) { return all > 0 ? 100 * part / all : 0; };
  const auto core_time = number_of(outcome, "elapsed_s") * std::stod(job_fact("AllocCPUS", job));
  const auto used_mib = number_of(outcome, "memory_peak_bytes") / (1 << 20);
  const auto asked_mib = number_of(request, "memory_bytes_per_node") / (1 << 20);
  std::printf("CPU Utilized: %s\nCPU Efficiency: %.2f%% of %s core-walltime\nJob Wall-clock time: %s\n",
              job_fact("TotalCPU", job).c_str(), percent(number_of(outcome, "cpu_s"), core_time),
              clock_time(core_time).c_str(), job_fact("Elapsed", job).c_str());
  std::printf("Memory Utilized: %.2f MB\nMemory Efficiency: %.2f%% of %.2f MB\n", used_mib,
              percent(used_mib, asked_mib), asked_mib);
}

Outcome alias_seff(Context& context, const Args& args) {
  if (args.words.size() != 1) return usage_error("name one job");
  if (auto named = check_jobs(args.words); !named) return named.error();
  const auto job = read_json(context.daemon, "/v1/jobs/" + escape(args.words.front()));
  if (!job) return job.error();
  const auto line = [](const char* label, const std::string& value) { print(label + (": " + harmless(value)) + "\n"); };
  const auto state = job_fact("State", *job);
  line("Job ID", job_fact("JobIDRaw", *job));
  if (!text_of(*job, "task").empty()) line("Array Job ID", job_fact("JobID", *job));
  line("Cluster", job_fact("Cluster", *job));
  line("User/Group", job_fact("User", *job) + "/" + job_fact("Group", *job));
  line("State", state + (has_run(*job) ? " (exit code " + text_of(object_of(*job, "outcome"), "exit_code") + ")" : ""));
  line("Nodes", job_fact("NNodes", *job));
  line("Cores per node", text_of(object_of(*job, "request"), "cores_per_node"));
  has_run(*job) ? print_efficiency(*job) : print("Efficiency is measured when a job or a task has run to its end.\n");
  return 0;
}

}  // namespace hansa::client
