// invariant(): states what must hold of this site's own state, and ends the event if it does not.
//
// Use it for what the code itself guarantees, right before something is persisted or sent. Never use it for input:
// refuse bad input from peers, users, files or a batch system. It is always on, so it must cost as little as the change
// that it checks. It throws, because the effects of the event are then dropped as a whole; the state in memory is
// unusable afterwards. docs/contributors/decisions/0018-failed-invariants.md says what the daemon does next.
#pragma once

#include <stdexcept>
#include <string>

#include "hansa/types/ids.hpp"

namespace hansa {

class InvariantFailed : public std::logic_error {
 public:
  InvariantFailed(const char* rule, const JobId& about, const char* file, int line)
      : std::logic_error(rule), job(about), where(file) {
    where = where.substr(where.find_last_of('/') + 1) + ":" + std::to_string(line);
  }

  JobId job;          // its number is 0 if the failure concerns no single job
  std::string where;  // "origin.cpp:82"
};

// `rule` says what must hold, as a sentence.
inline void invariant(bool holds, const char* rule, const JobId& job = {}, const char* file = __builtin_FILE(),
                      int line = __builtin_LINE()) {
  if (!holds) [[unlikely]]
    throw InvariantFailed(rule, job, file, line);
}

}  // namespace hansa
