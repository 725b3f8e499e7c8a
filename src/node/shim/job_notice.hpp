// JobNotice: how a job learns that it must leave, and which of its processes may use the time until then.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <vector>

#include "src/node/shim/remnants.hpp"

namespace hansa {

class JobNotice {
 public:
  // Writes $HANSA_NOTICE, then sends the signal.
  JobNotice(const RunSpec& spec, const RunMarks& marks, pid_t leader, std::int64_t deadline_ms);

  // Whether a process lives that the leader had started by then.
  bool has_survivors() const;
  // Whether one of them lives that has a handler for the signal.
  bool has_savers() const;
  // Whether the signal ended all of them, wherever they were in their work.
  bool was_fatal() const { return was_fatal_; }
  // Whether it ended the only writer of a file in the checkpoint folder, as it can beside a script that traps it.
  bool has_cut_a_save() const { return has_cut_a_save_; }

 private:
  std::vector<ProcessIdentity> processes_, savers_;
  bool was_fatal_ = false;
  bool has_cut_a_save_ = false;
};

}  // namespace hansa
