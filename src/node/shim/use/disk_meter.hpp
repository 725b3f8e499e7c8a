// DiskMeter: how much of its disk a session has used.
#pragma once

#include "hansa/types/run_use.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

class DiskMeter {
 public:
  explicit DiskMeter(const RunSpec& spec);

  // Writes the figures into `use`. This may walk all of the run's files.
  void read(RunUse& use);

 private:
  void measure();

  const RunSpec& spec_;
  std::string run_;  // the run's folder
  std::uint64_t used_bytes_ = 0;
  std::uint64_t limit_bytes_ = 0;
  std::int64_t due_us_ = 0;
};

}  // namespace hansa
