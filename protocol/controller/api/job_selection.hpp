// JobSelection: filters, sorts and pages a list of jobs. A JobView is built only for the jobs on the requested page.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa {

class JobSelection {
 public:
  explicit JobSelection(const ListJobs& call) : call_(call) {}

  void offer(const SiteName& origin, const JobRecord& job, std::string_view state, std::function<JobView()> view);
  void offer(const RunRecord& guest, std::string_view state, std::function<JobView()> view);
  void offer(JobView job);
  JobList page();

 private:
  struct Facts {
    const SiteName& origin;
    const JobId& id;
    std::string_view name, user, state;
    WallTime submitted;
  };
  struct Row {
    int urgency;
    WallTime submitted;
    std::function<JobView()> view;
  };
  bool matches(const Facts& job) const;

  const ListJobs& call_;
  std::vector<Row> rows_;
};

}  // namespace hansa
