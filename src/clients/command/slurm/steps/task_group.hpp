// The processes of a step: started together, signalled together, and awaited.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "hansa/types/run_steps.hpp"
#include "src/base/os/fd.hpp"
#include "src/clients/command/slurm/steps/step_plan.hpp"

namespace hansa::client {

// Replaces this process; says why not and exits with 2 or 13 if it can't, as a task of Slurm does.
[[noreturn]] void become_program(const std::vector<std::string>& words, const StepVariables& variables);
// As shells have it: 128 and the signal.
int shell_code(int wait_status);
// Blocks the signals that srun passes on, and SIGCHLD: they are read from the descriptor.
Fd catch_signals();

struct TaskStart {
  std::vector<std::string> words;
  StepVariables variables;
  int input = 0, output = 1, error = 2;
  std::string label;  // before each of its lines; empty: it writes by itself
};

// What ends the tasks that still run. A time of 0 is no limit.
struct StepLimits {
  std::chrono::seconds time{0};
  std::chrono::seconds after_first_exit{0};
  bool ends_with_first_failure = false;
};

class TaskGroup {
 public:
  // False when there is no process or pipe for it.
  bool start(const TaskStart& task);
  // The highest exit code.
  int wait(const StepLimits& limits);
  // As accounting has it, without its time: a task's own failure counts before a signal.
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
  std::map<pid_t, std::string> running_;  // with what messages call each
  std::vector<Labelled> streams_;
  std::vector<std::string> marks_;  // in the environment of each process of this step
  int worst_ = 0;
  int worst_status_ = 0;
  StepEnd end_;
};

}  // namespace hansa::client
