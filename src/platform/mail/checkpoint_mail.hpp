// CheckpointMail: tells a user that no copy of a job's checkpoint succeeds, once for a job or a whole array.
#pragma once

#include <mutex>
#include <set>

#include "src/platform/services/surroundings.hpp"

namespace hansa {

class CheckpointMail {
 public:
  CheckpointMail(AskController controller, std::function<void(serving::Mail)> send)
      : controller_(std::move(controller)), send_(std::move(send)) {}

  // Any thread; does not wait.
  void tell_of(const std::string& job);

 private:
  bool is_first_for(std::uint64_t number);

  const AskController controller_;
  const std::function<void(serving::Mail)> send_;
  std::mutex mutex_;
  std::set<std::uint64_t> told_;  // the numbers of the latest jobs
};

}  // namespace hansa
