// The processes of a step: started together, signalled together, and awaited.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "hansa/types/run_steps.hpp"
#include "src/base/os/fd.hpp"
#include "src/clients/command/slurm/steps/step_plan.hpp"

namespace hansa::client {

// Executes the program. If that fails, it says why and exits with errno, such as 2 or 13, as a task of Slurm does.
[[noreturn]] void become_program(const std::vector<std::string>& words, const StepVariables& variables);
// The exit code as a shell reports it: 128 plus the signal's number if a signal ended the process.
int shell_code(int wait_status);
// Blocks SIGCHLD and the signals that srun passes on, and returns a signalfd from which to read them.
Fd catch_signals();

struct TaskStart {
  std::vector<std::string> words;
  StepVariables variables;
  int input = 0, output = 1, error = 2;
  std::string label;  // put before each line of output; if empty, the task writes to its streams directly
};

// What ends the tasks that still run. A time of 0 is no limit.
struct StepLimits {
  std::chrono::seconds time{0};
  std::chrono::seconds after_first_exit{0};
  bool ends_with_first_failure = false;
};

class TaskGroup {
 public:
  // Returns false if the task's process or pipes can't be created.
  bool start(const TaskStart& task);
  // Waits for all tasks, and returns their highest exit code.
  int wait(const StepLimits& limits);
  // The step's end for accounting, with the time left unset. A task's own failure takes precedence over a signal.
  const StepEnd& end() const { return end_; }

 private:
  struct Labelled {
    Fd pipe;
    int target = 1;
    std::string label;
    std::string line;
  };
  Fd labelled(int target, const std::string& label);
  static bool copy_lines(Labelled& stream);
  void take_signals();
  void await_news();
  void reap();
  void kill_leftovers() const;
  void signal_all(int signal) const;

  Fd signals_ = catch_signals();
  std::map<pid_t, std::string> running_;  // each task's name for messages, by process id
  std::vector<Labelled> streams_;
  std::vector<std::string> marks_;  // NAME=VALUE pairs by which the processes of this step are recognised
  int worst_ = 0;
  int worst_status_ = 0;
  StepEnd end_;
};

}  // namespace hansa::client
