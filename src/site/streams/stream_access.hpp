// How the gateway opens streams into running jobs. Only a job's submitter may open one.
//
// Any thread; no call blocks. A stream is a non-blocking Unix socket, and closing that ends the stream.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "hansa/types/api.hpp"
#include "src/base/os/adapter.hpp"
#include "src/base/os/fd.hpp"

namespace hansa {

// A connection to a job's port. Its socket carries plain bytes.
struct PortStream {
  Fd socket;
  // After the socket has ended: true if the job closed the connection, false if the stream broke on its way.
  std::shared_ptr<const std::atomic<bool>> was_closed_by_job;
};

class StreamAccess {
 public:
  virtual ~StreamAccess() = default;

  // Whether the job is the caller's own, and is at a host.
  virtual Status may_open(const Caller& caller, const JobName& job) const = 0;
  // The socket carries frames (frames/frames.hpp), from `open` to `exit` or `failed`.
  virtual Result<Fd> open(const Caller& caller, const JobName& job) = 0;
  // Connects to a port of the job, given by number or name. `answer` is called from any thread.
  virtual void connect(const Caller& caller, const JobName& job, const std::string& port,
                       AnswerTo<PortStream> answer) = 0;
};

}  // namespace hansa
