// JobSelection: the jobs that a JobSelector selects for a caller: this origin's by number, then the copies of adopted
// origins, then the guests. Lists and actions both take their jobs from here.
//
// A JobView is built only for the jobs on the requested page, unless the selector asks where a job is.
#pragma once

#include <list>
#include <set>
#include <string_view>
#include <variant>
#include <vector>

#include "hansa/types/job_matching.hpp"
#include "protocol/controller/api/array_views.hpp"
#include "protocol/controller/api/copy_views.hpp"
#include "protocol/controller/api/name_index.hpp"
#include "protocol/controller/api/passed_runs.hpp"
#include "protocol/copies/shelf.hpp"

namespace hansa {

class JobSelection {
 public:
  struct Sources {
    const SiteName& self;
    const Origin& origin;
    const Host& host;
    const Shelf& shelf;
    const Custodian& custodian;
    const JobViews& views;
    const ArrayViews& arrays;
    const CopyViews& copies;
    NameIndex& names;
    const Centre* centre;  // null at other sites
  };

  // The arguments must outlive this object, and no job may change before it is destroyed.
  JobSelection(const Sources& sources, Now now, const Caller& caller, const ListJobs& call);

  JobList page();
  // Of all rows, whatever the page. An array's own row stands for the tasks that still wait in it.
  std::vector<JobName> names() const;

 private:
  using Source = std::variant<const Origin::Job*, const Host::Run*, const JobView*>;
  struct Row {
    int urgency;
    WallTime submitted;
    Source source;
  };

  std::set<JobId> named_ids() const;
  void offer_own();
  void offer_named(const JobId& id);
  void offer_range(JobId first, const JobId& last);
  void offer_job(const Origin::Job& job);
  void offer_waiting_task(const JobId& task);
  void offer_copies();
  void offer_guests();
  void offer(const JobFacts& facts, const Source& source);
  void offer(JobView view);
  bool is_in_phase(bool has_ended) const;
  bool has_enough() const;
  JobView view_of(const Source& source) const;

  Sources in_;
  Now now_;
  const Caller& caller_;
  const ListJobs& call_;
  const JobSelector& selector_;
  std::list<JobView> built_;  // the views that rows point to
  std::vector<Row> rows_;
};

}  // namespace hansa
