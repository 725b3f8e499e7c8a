#include "protocol/controller/api/array_views.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "hansa/types/job.hpp"
#include "hansa/types/missing_results.hpp"
#include "messages/outlook.hpp"

namespace hansa {
namespace {

// What is said of many that are in several states: the one that is furthest on its way.
constexpr std::array<std::string_view, 5> furthest_first = {"RUNNING", "COMPLETING", "CONFIGURING", "UNKNOWN",
                                                            "PENDING"};

class TaskSum {
 public:
  void add(std::string_view state, std::size_t count = 1) {
    if (count > 0) states_[state] += count;
  }
  void add(const JobId& task, const Ended& ended, std::size_t count = 1) {
    const auto& outcome = *ended.outcome;
    add(to_word(outcome.state), count);
    add_missing(task, outcome.missing);
    conflicts_ += outcome.conflicts;
    // The worst of them stands for all: one that failed before any that completed, then the highest exit code.
    const auto rank = [](const Outcome& o) { return std::pair(o.state != FinalState::completed, o.exit.code); };
    if (!decides_ || rank(outcome) > rank(*decides_)) decides_ = &outcome;
    ended_ = std::max(ended_, outcome.ended.unix_ms);
  }

  void describe(JobView& view) const {
    view.array_counts = states_;
    view.reason = states_.empty() ? ReasonCode::none : ReasonCode::tasks;
    for (const auto& [state, count] : states_) view.reason.values.emplace_back(state, count);
    const auto state =
        std::find_if(furthest_first.begin(), furthest_first.end(), [&](auto word) { return states_.contains(word); });
    view.outputs_home = state == furthest_first.end();
    view.outcome.reset();
    if (!view.outputs_home) {
      view.state = *state;
      return;
    }
    if (decides_ == nullptr) return;
    view.state = to_word(decides_->state);
    view.ended = {ended_};
    mark_missing(view.reason, missing_);
    if (conflicts_ > 0) view.reason.add({ReasonCode::results_in_conflict, {{"count", conflicts_}}});
    view.outcome = Outcome{.state = decides_->state,
                           .exit = decides_->exit,
                           .reason = view.reason,
                           .ended = {ended_},
                           .missing = missing_,
                           .conflicts = conflicts_};
  }

 private:
  // A task's results lie in a folder of its number, as hansa fetch has them.
  void add_missing(const JobId& task, const MissingResults& missing) {
    const auto folder = task.task == JobId::no_task ? std::string() : std::to_string(task.task) + "/";
    for (const auto& one : missing.named) missing_.add({folder + one.path, one.why});
    missing_.count += missing.count - std::min<std::uint64_t>(missing.count, missing.named.size());
  }

  std::map<std::string_view, std::size_t> states_;  // by words that are constants
  const Outcome* decides_ = nullptr;
  std::int64_t ended_ = 0;
  MissingResults missing_;
  std::uint64_t conflicts_ = 0;
};

// The tasks that still waited in an array when it was cancelled. Older releases did not count them.
std::size_t tasks_dropped(const Ended& array) {
  const auto* tasks = array.outcome->reason.coded->find("tasks");
  const auto* count = tasks != nullptr ? std::get_if<double>(&tasks->value) : nullptr;
  return count != nullptr ? static_cast<std::size_t>(*count) : 0;
}

}  // namespace

bool is_task_of(const JobId& id, const JobId& array) {
  return id.store == array.store && id.number == array.number && id.task != JobId::no_task;
}

bool is_settled(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  return ended && ended->outputs_home && record.array->empty();
}

JobView ArrayViews::view(Now now, const Origin::Job& job) const {
  auto view = views_.view(now, job);
  const auto& array = job.record.id;
  if (const auto blocker = origin_.blocker_of(array)) {
    view.blocked_by = format_job(view.origin, *blocker);
    if (*blocker != array) view.next.add({ReasonCode::next_blocked, {{"other", view.blocked_by}}});
  }
  if (view.array_tasks_waiting > 0) view.array_counts["PENDING"] = view.array_tasks_waiting;
  if (job.record.held) view.array_tasks_held = view.array_tasks_waiting;
  const auto* own = std::get_if<Ended>(&job.record.state);
  const auto dropped = own ? tasks_dropped(*own) : 0;
  if (dropped > 0) view.array_counts["CANCELLED"] = dropped;
  if (!origin_.has_tasks(array)) return view;
  TaskSum sum;
  sum.add("PENDING", job.record.array->tasks.size());
  if (own && own->outcome->state != FinalState::completed) sum.add(array, *own, std::max<std::size_t>(dropped, 1));
  const auto& jobs = origin_.jobs();
  for (auto task = jobs.upper_bound(array); task != jobs.end() && is_task_of(task->first, array); ++task) {
    const auto* ended = std::get_if<Ended>(&task->second.record.state);
    if (ended && ended->outputs_home) {
      sum.add(task->first, *ended);
      const auto until = origin_.results_kept_until(*ended);
      auto& first = view.results_kept_until;
      if (until.known() && (!first.known() || until.unix_ms < first.unix_ms)) first = until;
    } else {
      sum.add(views_.state_of(task->second));
      if (task->second.record.held && !ended) ++view.array_tasks_held;
      if (task->second.record.held && view.next.code != ReasonCode::next_release)
        view.next = {ReasonCode::next_release, {{"job", view.id_text}}};
    }
  }
  sum.describe(view);
  view.reason.add(remark_on_misses(*job.record.earlier->missed, view.id_text));
  return view;
}

bool ArrayViews::is_over(const Origin::Job& job) const {
  return is_settled(job.record) && origin_.jobs().stages_of(job.record.id).before(first_home_stage) == 0;
}

bool ArrayViews::is_fully_split(const Origin::Job& job) const {
  return job.record.id.task == JobId::no_task && is_settled(job.record) && origin_.has_tasks(job.record.id);
}

}  // namespace hansa
