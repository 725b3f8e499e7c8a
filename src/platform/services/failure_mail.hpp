// FailureMail: reads the log of a replica that failed, and mails the end of that log to the service's submitter.
#pragma once

#include "src/platform/services/surroundings.hpp"

namespace hansa::serving {

class FailureMail {
 public:
  FailureMail(JobView replica, Reason cause, Instant now)
      : replica_(std::move(replica)), cause_(std::move(cause)), begun_(now) {}

  // Returns false once the mail is sent. After a minute, the mail is sent with as much of the log as has been read.
  bool tick(Instant now, const Surroundings& around);

 private:
  JobView replica_;
  Reason cause_;
  Instant begun_;
  Awaited<LogPiece> piece_;
  std::uint64_t offset_ = 0;
  std::string end_of_log_;
};

// Each line begins with "> ", since mailers obey some characters at the start of a line.
std::string quoted_lines(std::string_view text);

}  // namespace hansa::serving
