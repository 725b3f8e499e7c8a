#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include <cstring>
#include <fstream>

#include "hansa/types/host_list.hpp"
#include "hansa/types/job.hpp"
#include "src/api/job_options/submit_form.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/slurm/steps/pod_step.hpp"
#include "src/clients/command/slurm/steps/srun_options.hpp"
#include "src/clients/command/slurm/steps/step_ledger.hpp"
#include "src/clients/command/slurm/steps/steps.hpp"
#include "src/clients/command/slurm/steps/task_group.hpp"

namespace hansa::client {
namespace {

// The files of --output, --error and --input, and copies of srun's own input.
class StepStreams {
 public:
  StepStreams(const Args& args, std::size_t tasks) : args_(args), tasks_(tasks) {}

  Status connect(TaskStart& task) {
    task.output = output("output", task, 1);
    task.error = output("error", task, task.output == 1 ? 2 : task.output);
    task.input = input(task);
    return problem_.empty() ? success() : refusal(problem_);
  }

  // Copies srun's input to each task's pipe. A child process does that, because the writes may block.
  void copy_input() {
    input_.reset();
    if (!copies_.empty() && ::fork() == 0) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      ::signal(SIGPIPE, SIG_IGN);
      char piece[16'384];
      for (ssize_t count = 0; (count = ::read(0, piece, sizeof piece)) > 0;) {
        for (const auto& copy : copies_) write_all(copy.get(), {piece, static_cast<std::size_t>(count)});
      }
      ::_exit(0);
    }
    copies_.clear();
  }

 private:
  // The file for one of a task's streams. Empty if the task uses srun's own stream.
  std::string file_of(const char* option, const TaskStart& task) const {
    const auto pattern = args_.last(option).value_or(args_.has("pty") ? "0" : "all");
    if (pattern == "all" || pattern == task.variables.at("SLURM_PROCID")) return {};
    return pattern == "none" || parse_count(pattern) ? "/dev/null" : expand_step_file(pattern, task.variables);
  }

  Fd open(const std::string& name, int flags) {
    Fd file(::open(name.c_str(), flags | O_CLOEXEC, 0666));
    if (!file.valid()) problem_ = "can't open " + name + ": " + std::strerror(errno);
    return file;
  }

  int output(const char* option, const TaskStart& task, int otherwise) {
    const auto name = file_of(option, task);
    if (name.empty()) return otherwise;
    const bool appends = args_.last("open-mode").value_or(from_environment("SLURM_OPEN_MODE")).starts_with('a');
    if (!outputs_.contains(name)) outputs_[name] = open(name, O_WRONLY | O_CREAT | O_APPEND | (appends ? 0 : O_TRUNC));
    return outputs_[name].get();
  }

  int input(const TaskStart& task) {
    if (const auto name = file_of("input", task); !name.empty()) return (input_ = open(name, O_RDONLY)).get();
    struct stat facts {};
    int ends[2];
    if (tasks_ == 1 || ::fstat(0, &facts) != 0 || S_ISCHR(facts.st_mode) || ::pipe2(ends, O_CLOEXEC) != 0) return 0;
    copies_.emplace_back(ends[1]);
    return (input_ = Fd(ends[0])).get();
  }

  const Args& args_;
  const std::size_t tasks_;
  std::map<std::string, Fd> outputs_;
  Fd input_;
  std::vector<Fd> copies_;
  std::string problem_;
};

// Finds the task's command in a --multi-prog file, whose lines are like "0-3 ./worker %t %o".
Result<std::vector<std::string>> program_of_task(const std::vector<std::string>& words, std::int32_t task) {
  std::ifstream file(words[0]);
  for (std::string ranks, line; file >> ranks && std::getline(file, line);) {
    const auto listed = parse_array(ranks == "*" ? std::to_string(task) : ranks);
    if (!listed || !std::binary_search(listed->tasks.begin(), listed->tasks.end(), task)) continue;
    const auto offset = std::lower_bound(listed->tasks.begin(), listed->tasks.end(), task) - listed->tasks.begin();
    std::erase(line, '\r');
    for (const auto& [mark, number] : {std::pair{"%t", std::ptrdiff_t{task}}, {"%o", offset}}) {
      for (auto at = line.find(mark); at != std::string::npos; at = line.find(mark))
        line.replace(at, 2, std::to_string(number));
    }
    std::vector<std::string> program{"/bin/sh", "-c", "exec" + line + " \"$@\""};
    program.insert(program.end(), words.begin(), words.end());
    return program;
  }
  return refusal("'" + words[0] + "' can't be read, or names no program for task " + std::to_string(task));
}

StepVariables exported_to_step(const Args& args) {
  auto variables = current_variables();
  const auto words = args.last("export").value_or("ALL");
  if (!in_capitals(words).starts_with("ALL")) {
    std::erase_if(variables, [](const auto& each) {
      return !each.first.starts_with("SLURM") && !each.first.starts_with("HANSA_") && !is_device_variable(each.first);
    });
  }
  for (const auto& [name, value] : exported(words, ::environ)) variables[name] = value;
  if (const auto zone = from_environment("HANSA_TIME_ZONE"); !zone.empty()) variables.emplace("TZ", zone);
  if (const auto cores = args.last("cpus-per-task")) variables["SLURM_CPUS_PER_TASK"] = *cores;
  return variables;
}

Status prepare_local_step(const Args& args) {
  for (const auto& [name, value] : args.given) {
    if (!is_srun_option(name)) return usage_error("unknown option --" + name);
    if (name.ends_with("prolog") || name.ends_with("epilog"))
      complain("--" + name + " has no effect at a host without Slurm");
  }
  if (const auto mpi = args.last("mpi").value_or(from_environment("SLURM_MPI_TYPE")); !mpi.empty() && mpi != "none")
    return refusal(
        "this host can't start MPI programs by PMI: use mpirun, or ask for a host with Slurm by #HANSA --label pmi");
  if (const auto folder = args.last("chdir"); folder && ::chdir(folder->c_str()) != 0)
    return refusal("can't enter " + *folder + ": " + std::strerror(errno));
  return success();
}

// Returns nullopt if the option is absent, and 0 if it has no value.
Result<std::optional<std::chrono::seconds>> seconds_of_option(const Args& args, const std::string& name) {
  if (!args.has(name)) return std::optional<std::chrono::seconds>();
  const auto count = parse_count(args.last(name)->empty() ? "0" : *args.last(name));
  if (!count) return usage_error("--" + name + " '" + *args.last(name) + "' is no number of seconds");
  return std::optional(std::chrono::seconds(*count));
}

Result<StepLimits> limits_of_step(const Args& args) {
  const auto time = args.has("time") ? parse_sbatch_time(*args.last("time")) : std::uint64_t{0};
  if (!time) return time.error();
  const auto wait = seconds_of_option(args, "wait");
  if (!wait) return wait.error();
  return StepLimits{.time = std::chrono::seconds(*time),
                    .after_first_exit = wait->value_or(std::chrono::seconds(0)),
                    .ends_with_first_failure = args.last("kill-on-bad-exit").value_or("0") != "0"};
}

Status await_share(const Args& args, const StepLedger& ledger, StepPlan& plan) {
  const auto patience = seconds_of_option(args, "immediate");
  if (!patience) return patience.error();
  const bool overlaps = args.has("overlap") || args.has("interactive") || args.has("external-launcher");
  if (overlaps || ledger.take(plan, *patience, args.has("quiet"))) return success();
  return refusal("Unable to create step for job " + from_environment("SLURM_JOB_ID") + ": Requested nodes are busy");
}

}  // namespace

Outcome run_local_step(const Args& args) {
  if (auto prepared = prepare_local_step(args); !prepared) return prepared.error();
  const auto limits = limits_of_step(args);
  if (!limits) return limits.error();
  const auto job = exported_to_step(args);
  auto plan = plan_step(args, job);
  if (!plan) return plan.error();
  const StepLedger ledger;
  if (auto taken = await_share(args, ledger, *plan); !taken) return taken.error();
  const auto count = plan->tasks.size();
  RunStep step{.number = ledger.next_step(),
               .name = name_of_step(args),
               .nodes = compact_host_list(plan->node_names()),
               .tasks = static_cast<std::uint32_t>(count),
               .cores = plan->cores(),
               .started = step_clock()};
  note_step(step);
  PodStep pods;
  if (!pods.lend_folder(plan->node_names())) return 1;
  StepStreams streams(args, count);
  TaskGroup group;
  for (std::size_t i = 0; i < count; ++i) {
    const auto words = args.has("multi-prog") ? program_of_task(args.words, static_cast<std::int32_t>(i)) : args.words;
    if (!words) return words.error();
    TaskStart task{.words = *words, .variables = task_variables(*plan, i, step.number, job)};
    task.variables["HANSA_STEP_NAME"] = step.name;
    const auto rank = std::to_string(i);
    if (args.has("label")) task.label = std::string(std::to_string(count - 1).size() - rank.size(), ' ') + rank + ": ";
    pods.lead_to_its_pod(task);
    if (auto connected = streams.connect(task); !connected) return connected.error();
    if (!group.start(task)) return refusal("can't start task " + rank + ": " + std::strerror(errno));
  }
  streams.copy_input();
  const int code = group.wait(*limits);
  step.end = group.end();
  step.end->at = step_clock();
  note_step(step);
  return pods.take_folder_back() ? code : std::max(code, 1);
}

}  // namespace hansa::client
