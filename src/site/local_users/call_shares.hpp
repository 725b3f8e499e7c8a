// CallShares: how many calls of running jobs may be open between this site and each other one.
//
// Long-polling calls (with "wait=") have their own limit. An origin does not learn that a job has abandoned one, and
// abandoned calls must not block that user's other calls, such as squeue.
#pragma once

#include <string_view>

#include "src/base/os/shared_resources.hpp"

namespace hansa {

class CallShares {
 public:
  Share take(const ShareHolder& holder, std::string_view http_request) {
    const bool waits = http_request.substr(0, http_request.find('\r')).contains("wait=");
    return (waits ? waiting_ : others_).take(holder);
  }

 private:
  Shares waiting_{rule_of(SharedResource::job_calls).limits};
  Shares others_{rule_of(SharedResource::job_calls).limits};
};

}  // namespace hansa
