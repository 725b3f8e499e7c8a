#include <cstdio>

#include "src/clients/command/jobs/job_list.hpp"
#include "src/clients/command/jobs/job_use.hpp"
#include "src/clients/command/slurm/commands.hpp"
#include "src/clients/command/slurm/job_facts.hpp"
#include "src/clients/command/text/json_read.hpp"
#include "src/clients/command/text/text_width.hpp"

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

static void print_samples(const nlohmann::json& summary, bool is_running) {
  const auto print_figure = [](const std::string& label, const nlohmann::json& figures, double unit, const char* sign) {
    if (!figures.empty())
      std::printf("%s: %.2f%s mean, %.2f%s peak\n", label.c_str(), number_of(figures, "mean") / unit, sign,
                  number_of(figures, "peak") / unit, sign);
  };
  if (is_running) print_figure("CPU Load", object_of(summary, "cpu_percent"), 1, "%");
  if (is_running) print_figure("Memory", object_of(summary, "memory_bytes"), 1 << 20, " MB");
  for (int number = 0; const auto& card : list_of(summary, "accelerators")) {
    const auto name = "GPU " + std::to_string(number++);
    print_figure(name + " Utilization", object_of(card, "load_percent"), 1, "%");
    print_figure(name + " Memory", object_of(card, "memory_bytes"), 1 << 20, " MB");
  }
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
  print_samples(object_of(use_of_job(context.daemon, *job), "summary"), !has_run(*job));
  return 0;
}

}  // namespace hansa::client
