// Divides a job's resources among its steps through one file. The file's length counts the steps, and a lock on a byte
// claims a core or an accelerator of a node. The kernel releases the locks when srun ends, however it ends.
#pragma once

#include <chrono>
#include <optional>

#include "hansa/types/run_steps.hpp"
#include "src/base/os/fd.hpp"
#include "src/clients/command/slurm/steps/step_plan.hpp"

namespace hansa::client {

class StepLedger {
 public:
  StepLedger();

  std::uint32_t next_step() const;
  // Waits for enough free cores and accelerators, locks them, and writes them into `plan`. False after `patience`.
  bool take(StepPlan& plan, std::optional<std::chrono::seconds> patience, bool is_quiet) const;

 private:
  bool lock(int command, short type, off_t at, off_t bytes) const;
  std::vector<std::uint32_t> gather(off_t first, std::uint32_t all, std::size_t wanted) const;
  bool take_node(const StepPlan& plan, std::uint32_t index, StepNode& node) const;
  bool take_now(StepPlan& plan) const;

  const Fd file_;
  const off_t first_byte_;
};

// Appends the step to the job's log of steps, if the job has one.
void note_step(const RunStep& step);
WallTime step_clock();

}  // namespace hansa::client
