// JobTotals: how many jobs are at each stage, in all and in each array, so that no question walks an array's tasks.
#pragma once

#include <map>
#include <set>

#include "protocol/handoff/jobs/job_stage.hpp"

namespace hansa {

class JobTotals {
 public:
  // Of the tasks that were split off one array.
  struct Tasks {
    StageCounts stages;
    std::set<std::int32_t> waiting;  // the tasks at JobStage::waiting
    std::set<std::int32_t> lacking;  // and those at JobStage::completed_lacking

    // A task is active from its split until it is done.
    std::size_t active() const { return stages.before(first_done_stage); }
    bool operator==(const Tasks&) const = default;
  };

  void add(const JobId& id, JobStage stage) {
    all_.add(stage);
    if (id.task == JobId::no_task) return;
    auto& tasks = arrays_[array_of(id)];
    tasks.stages.add(stage);
    if (stage == JobStage::waiting) tasks.waiting.insert(id.task);
    if (stage == JobStage::completed_lacking) tasks.lacking.insert(id.task);
  }

  // `stage` is the one with which the job was added.
  void remove(const JobId& id, JobStage stage) {
    all_.remove(stage);
    if (id.task == JobId::no_task) return;
    const auto array = arrays_.find(array_of(id));
    auto& tasks = array->second;
    tasks.stages.remove(stage);
    tasks.waiting.erase(id.task);
    tasks.lacking.erase(id.task);
    if (tasks.stages == StageCounts{}) arrays_.erase(array);
  }

  const StageCounts& all() const { return all_; }
  // Empty for a task, and for a job that is no array.
  const Tasks& tasks_of(const JobId& array) const {
    static const Tasks none;
    const auto found = arrays_.find(array);
    return found == arrays_.end() ? none : found->second;
  }
  bool operator==(const JobTotals&) const = default;

 private:
  StageCounts all_;
  std::map<JobId, Tasks> arrays_;
};

}  // namespace hansa
