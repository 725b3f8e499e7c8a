// RunTimes: learns what fraction of its time limit a job really uses, by user and kind of job.
//
// A kind is a job's name without its digits. A new kind is estimated like its user's other jobs. A new user has no
// history, so the time limit is used.
#pragma once

#include <map>
#include <string>

#include "hansa/types/job.hpp"

namespace hansa {

class RunTimes {
 public:
  static constexpr std::size_t kinds_max = 16'384;
  static std::string kind_of(const JobRequest& request);

  void learn(const JobRequest& request, Duration elapsed);
  // The expected run time. It is always positive, and never above a positive time limit.
  Duration expected(const JobRequest& request) const;
  bool has_learned() const { return has_learned_; }

 private:
  struct Use {
    double elapsed_s = 0, limits_s = 0;  // sums in which older runs fade
    int runs = 0;
    std::uint64_t last_run = 0;
  };
  std::map<std::string, Use> uses_;
  std::uint64_t runs_ = 0;
  bool has_learned_ = false;
};

}  // namespace hansa
