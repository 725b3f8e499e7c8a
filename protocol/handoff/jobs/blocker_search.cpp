// Finds the job that keeps another from ending, because one of its dependencies can never be met.
//
// The answer is only shown to users. The job stays pending, since its user can still change the dependency.
#include "protocol/handoff/jobs/dependency_check.hpp"

namespace hansa {
namespace {

// Visits each job once, and a limited number of jobs, so that a user's question does not delay the controller.
class BlockerSearch {
 public:
  explicit BlockerSearch(const DependencyCheck& check) : check_(check) {}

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

  // A task that was not split off has no record, so its array's record answers for it.
  std::optional<JobId> of_record(const JobId& id) {
    const auto* job = check_.jobs.get(id);
    if (job == nullptr) job = check_.jobs.get(array_of(id));
    if (job == nullptr || !is_pending(job->record)) return std::nullopt;
    const auto state = check_.state_of(job->record);
    if (state == DependencyState::never) return job->record.id;
    return state == DependencyState::waiting ? of_dependencies(job->record) : std::nullopt;
  }

  // Searches an array's tasks. Only with aftercorr can a task be blocked while its array is not.
  std::optional<JobId> of_tasks(const JobId& array) {
    const auto* whole = check_.jobs.get(array);
    if (whole == nullptr || !waits_by_task(*whole->record.request)) return std::nullopt;
    for (const auto task : check_.jobs.totals().tasks_of(array).waiting) {
      if (looks_left_ == 0) break;
      if (auto blocker = of({array.store, array.number, task})) return blocker;
    }
    return std::nullopt;
  }

  std::optional<JobId> of_dependencies(const JobRecord& record) {
    const auto& dependencies = record.request->dependencies;
    const bool one_is_enough = dependencies.front().alternative;
    std::optional<JobId> blocker;
    for (const auto& each : dependencies) {
      const auto state = check_.state_of(record, each);
      if (state == DependencyState::never) continue;
      const bool waits = state == DependencyState::waiting && each.kind != DependencyKind::singleton;
      blocker = waits ? of(awaited_by(record, each)) : std::nullopt;
      // One alternative that is not blocked frees the job. Without alternatives, one blocked dependency blocks it.
      if (blocker.has_value() != one_is_enough) break;
    }
    return blocker;
  }

  const DependencyCheck& check_;
  std::map<JobId, std::optional<JobId>> found_;
  int looks_left_ = 2'000;
  int depth_ = 0;
};

}  // namespace

std::optional<JobId> find_blocker(const DependencyCheck& check, const JobId& id) {
  const auto* job = check.jobs.get(id);
  if (job == nullptr || job->record.request->dependencies.empty()) return std::nullopt;
  return BlockerSearch(check).of(id);
}

}  // namespace hansa
