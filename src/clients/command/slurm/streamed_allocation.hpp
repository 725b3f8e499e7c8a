// An allocation of srun or salloc that is reached through streams, and so may be at any site.
//
// Its job only waits for an exit code. One stream runs the user's command. Another brings that code afterwards, so the
// command's output has arrived before the job ends. When that stream breaks, the job ends at once.
#pragma once

#include "src/api/job_options/submit_form.hpp"
#include "src/clients/command/shared/verb.hpp"

namespace hansa::client {

struct StreamedAllocation {
  SubmitForm form;
  std::vector<std::string> program;  // as its user wrote it; empty: a shell
  std::vector<std::string> starter;  // the words that are put before `program`, such as srun and its options
  bool is_session = false;           // interactive: it gets a terminal if its user has one, and stops when idle
  bool at_once = false;
  bool talks = false;
};

Outcome run_streamed_allocation(Context& context, const StreamedAllocation& wanted);

// Internal first arguments of srun inside the job: "hold" waits for the exit code, and "own" delivers it.
inline constexpr const char* hold_option = "--allocation=hold";
inline constexpr const char* own_option = "--allocation=own";
Outcome hold_allocation();
Outcome own_allocation();

}  // namespace hansa::client
