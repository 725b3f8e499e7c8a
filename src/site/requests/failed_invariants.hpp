// FailedInvariants: which invariants this site's daemon has failed, over its restarts.
//
// A restart repairs state that was wrong only in memory. If the same invariant fails within a day for the same job, or
// for the third time, restarts will not help, and the daemon starts read-only. The file has one line per failure. The
// operator deletes it once the cause is gone. Lines of another version are ignored, so an upgrade starts as usual.
#pragma once

#include <optional>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

class FailedInvariants {
 public:
  FailedInvariants(std::string path, std::string version) : path_(std::move(path)), version_(std::move(version)) {}

  // `job` is the job's name, or empty. `rule` is the invariant's text.
  Status add(WallTime at, const std::string& job, const std::string& rule) const;
  // Why the site must be read-only, and what its operator can do; nothing when it may start as usual.
  std::optional<std::string> problem() const;

 private:
  std::string path_;
  std::string version_;
};

}  // namespace hansa
