// What the gateway asks the daemon about a caller's development machines. Any thread; every call may block.
//
// Requests and answers are the JSON of the API.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/api.hpp"

namespace hansa {

struct MachineStart {
  std::string name;
  std::string request;
  bool is_quote = false;
  // Reads and checks a job as POST /v1/jobs does for this caller.
  std::function<Result<Submission>(std::string job)> read_job;
};

struct MachineTime {
  std::optional<std::uint64_t> time_s;  // the new running time, from the machine's start; unset: as before
  std::optional<std::uint64_t> more_s;  // is added to the running time
};

class MachineAccess {
 public:
  virtual ~MachineAccess() = default;
  virtual Result<std::string> list(const Caller& caller) = 0;
  virtual Result<std::string> start(const Caller& caller, const MachineStart& start) = 0;
  virtual Result<std::string> stop(const Caller& caller, const std::string& name) = 0;
  virtual Result<std::string> set_time(const Caller& caller, const std::string& name, const MachineTime& time) = 0;
};

}  // namespace hansa
