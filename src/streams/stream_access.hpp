// How the gateway opens streams into running jobs. Only a job's submitter may.
//
// Any thread; no call blocks. A stream is a non-blocking Unix socket, and closing that ends the stream.
#pragma once

#include <string>

#include "hansa/types/api.hpp"
#include "src/os/adapter.hpp"
#include "src/os/fd.hpp"

namespace hansa {

class StreamAccess {
 public:
  virtual ~StreamAccess() = default;

  // Whether the job is the caller's own, and is at a host.
  virtual Status may_open(const Caller& caller, const JobName& job) const = 0;
  // The socket carries frames (frames/frames.hpp), from `open` to `exit` or `failed`.
  virtual Result<Fd> open(const Caller& caller, const JobName& job) = 0;
  // The socket carries the plain bytes of a port, by number or name. The answer comes from any thread.
  virtual void connect(const Caller& caller, const JobName& job, const std::string& port, AnswerTo<Fd> answer) = 0;
};

}  // namespace hansa
