#include "protocol/handoff/jobs/arrays.hpp"

#include <algorithm>

namespace hansa {

void Arrays::count_in_window(const JobTable& jobs, const JobRecord& task) {
  auto& unstarted = windows_[array_of(task.id)];
  if (!has_begun(task) && !task.held) {
    unstarted.insert(task.id.task);
  } else if (const auto* array = unstarted.erase(task.id.task) > 0 ? jobs.get(array_of(task.id)) : nullptr) {
    wake(array->record);
  }
}

// Each split writes the array's remaining tasks to the journal, so a long array is split in batches.
std::size_t Arrays::tasks_to_split(const JobTable& jobs, const JobRecord& array, std::size_t window,
                                   const std::function<bool(const JobId&)>& can_never_start) {
  const auto left = array.array->tasks.size();
  const auto room_below = [left](std::size_t limit, std::size_t used, std::size_t batch) {
    const auto room = std::min(left, limit - std::min(limit, used));
    return room < std::min(batch, left) ? 0 : room;
  };
  auto& unstarted = windows_[array.id];
  if (waits_by_task(*array.request))
    std::erase_if(unstarted, [&](std::int32_t task) {
      return can_never_start({array.id.store, array.id.number, task});
    });
  const auto in_window = room_below(window, unstarted.size(), window / 4);
  const std::size_t limit = array.array->parallel_max;
  if (limit == 0) return in_window;
  const auto active = jobs.totals().tasks_of(array.id).active();
  return std::min(in_window, room_below(limit, active, std::min(limit / 100, left / 4'096)));
}

}  // namespace hansa
