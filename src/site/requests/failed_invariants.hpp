// FailedInvariants: which invariants this site's daemon has failed, over its restarts.
//
// A restart mends what was wrong in memory alone. A daemon that fails the same invariant within a day for the same job,
// or for the third time, would fail for ever: it starts read-only instead. The file has one line a failure, for the
// operator to read, and to delete once the cause is gone. Lines of another version don't count: an upgrade starts as
// usual.
#pragma once

#include <optional>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

class FailedInvariants {
 public:
  FailedInvariants(std::string path, std::string version) : path_(std::move(path)), version_(std::move(version)) {}

  // `job`: its name, or empty. `rule`: the invariant's sentence.
  Status add(WallTime at, const std::string& job, const std::string& rule) const;
  // Why the site must be read-only, and what its operator can do; nothing when it may start as usual.
  std::optional<std::string> problem() const;

 private:
  std::string path_;
  std::string version_;
};

}  // namespace hansa
