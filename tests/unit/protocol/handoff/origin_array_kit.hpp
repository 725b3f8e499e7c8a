// An origin with what the tests of arrays and those of dependencies both need.
#pragma once

#include "tests/support/handoff_kit.hpp"

namespace hansa::test {

struct OriginArrayKit : OriginKit {
  JobId submit_array(std::int32_t tasks, std::uint32_t parallel_max = 0, bool held = false) {
    ArraySpec array{.parallel_max = parallel_max};
    for (std::int32_t task = 1; task <= tasks; ++task) array.tasks.push_back(task);
    return submit({.request = request, .array = array, .held = held});
  }
  JobId task(const JobId& array, std::int32_t index) const {
    return {.store = array.store, .number = array.number, .task = index};
  }
  void end(const JobId& id, FinalState how = FinalState::completed) {
    award(id);
    hear(taihu, Accepted{.run = run(id), .number = number(1)});
    hear(taihu, Finished{.run = run(id), .outcome = {.state = how}});
  }
  std::size_t split_count(const JobId& array) const {
    return static_cast<std::size_t>(std::count_if(origin.jobs().begin(), origin.jobs().end(), [&](const auto& job) {
      return job.first.number == array.number && job.first.task != JobId::no_task;
    }));
  }
};

}  // namespace hansa::test
