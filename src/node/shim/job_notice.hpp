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

  // Whether any process still lives that the job's leader had started before the notice.
  bool has_survivors() const;
  // Whether any process still lives that had a handler for the notice's signal, and so may be saving its state.
  bool has_savers() const;
  // Whether the signal killed all of the job's processes at once, without a chance to save.
  bool was_fatal() const { return was_fatal_; }
  // Whether the signal killed the only writer of a checkpoint file. That can happen even if the script traps it.
  bool has_cut_a_save() const { return has_cut_a_save_; }

 private:
  std::vector<ProcessIdentity> processes_, savers_;
  bool was_fatal_ = false;
  bool has_cut_a_save_ = false;
};

}  // namespace hansa
