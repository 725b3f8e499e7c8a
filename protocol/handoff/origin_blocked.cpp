// Origin: which jobs can't end, because a dependency of their own or of an earlier job can never be met.
//
// Only people read the answer. Such a job stays pending, since its user can still change the dependency.
#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {

// Looks at each job once, and at a limited number of them: a user's question must not hold the controller up.
class Origin::BlockerSearch {
 public:
  explicit BlockerSearch(const Origin& origin) : origin_(origin) {}

  // An array stands for all its tasks.
  std::optional<JobId> of(const JobId& id) {
    if (const auto known = found_.find(id); known != found_.end()) return known->second;
    if (looks_left_ == 0 || depth_ == depth_max) return std::nullopt;
    --looks_left_;
    ++depth_;
    auto blocker = of_record(id);
    if (!blocker && id.task == JobId::no_task) blocker = of_tasks(id);
    --depth_;
    return found_[id] = blocker;
  }

 private:
  static constexpr int depth_max = 100;

  // A task without a record waits in its array.
  std::optional<JobId> of_record(const JobId& id) {
    const auto* job = origin_.find(id);
    if (job == nullptr) job = origin_.find(array_of(id));
    if (job == nullptr || !is_pending(job->record)) return std::nullopt;
    const auto state = origin_.dependency_state(*job);
    if (state == DependencyState::never) return job->record.id;
    return state == DependencyState::waiting ? of_dependencies(job->record) : std::nullopt;
  }

  // Only tasks with aftercorr wait for other jobs. All others are split off once the array's dependencies are met.
  std::optional<JobId> of_tasks(const JobId& array) {
    const auto* whole = origin_.find(array);
    if (whole == nullptr || std::ranges::none_of(whole->record.request->dependencies, &Dependency::same_task))
      return std::nullopt;
    const auto& all = origin_.jobs();
    for (auto task = all.upper_bound(array); task != all.end() && task->first.number == array.number; ++task) {
      if (looks_left_ == 0) break;
      if (!is_pending(task->second.record)) continue;
      if (auto blocker = of(task->first)) return blocker;
    }
    return std::nullopt;
  }

  std::optional<JobId> of_dependencies(const JobRecord& record) {
    const auto& dependencies = record.request->dependencies;
    const bool one_is_enough = dependencies.front().alternative;
    std::optional<JobId> blocker;
    for (const auto& each : dependencies) {
      const auto state = origin_.state_of(record, each);
      if (state == DependencyState::never) continue;
      auto earlier = each.job;
      if (each.same_task && earlier.task == JobId::no_task) earlier.task = record.id.task;
      const bool waits = state == DependencyState::waiting && each.kind != DependencyKind::singleton;
      blocker = waits ? of(earlier) : std::nullopt;
      if (blocker.has_value() != one_is_enough) break;  // one open way is enough, or one blocked way is too many
    }
    return blocker;
  }

  const Origin& origin_;
  std::map<JobId, std::optional<JobId>> found_;
  int looks_left_ = 2'000;
  int depth_ = 0;
};

std::optional<JobId> Origin::blocker_of(const JobId& id) const {
  const auto* job = find(id);
  if (job == nullptr || job->record.request->dependencies.empty()) return std::nullopt;
  return BlockerSearch(*this).of(id);
}

}  // namespace hansa
