// ArrayViews: shows an array as one job, with the combined state of its tasks.
//
// A task becomes a job of its own when it is split off, and the array's record ends with the last split. Users still
// see the array as running while any task runs, and as COMPLETED only if every task completed.
#pragma once

#include "hansa/types/api.hpp"
#include "protocol/controller/api/job_views.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class ArrayViews {
 public:
  // The arguments that are passed by reference must outlive this object.
  ArrayViews(const Origin& origin, const JobViews& views) : origin_(origin), views_(views) {}

  // For a job that is no array, this is the job's ordinary view.
  JobView view(Now now, const Origin::Job& job) const;
  // Whether the job has ended and its outputs are home. For an array, that must hold for all its tasks.
  bool is_over(const Origin::Job& job) const;
  // Whether all tasks of the array are split off, so that the array's own record no longer counts as a job.
  bool is_fully_split(const Origin::Job& job) const;

 private:
  const Origin& origin_;
  const JobViews& views_;
};

bool is_task_of(const JobId& id, const JobId& array);
// Whether the job has ended and its outputs are home. An array must also have no tasks left to split off.
bool is_settled(const JobRecord& record);

}  // namespace hansa
