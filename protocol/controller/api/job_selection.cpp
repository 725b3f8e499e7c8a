#include "protocol/controller/api/job_selection.hpp"

#include <algorithm>
#include <cctype>

#include "protocol/controller/api/job_views.hpp"

#include "hansa/types/platform_user.hpp"

namespace hansa {
namespace {

bool has_part(std::string_view text, std::string_view part) {
  const auto same = [](unsigned char a, unsigned char b) { return std::tolower(a) == std::tolower(b); };
  return std::search(text.begin(), text.end(), part.begin(), part.end(), same) != text.end();
}

int urgency_of(std::string_view state) {
  if (state == "COMPLETED" || state == "CANCELLED") return 0;
  if (state == "PENDING") return 1;
  return state == "RUNNING" || state == "CONFIGURING" || state == "COMPLETING" ? 2 : 3;
}

}  // namespace

bool JobSelection::matches(const Facts& job) const {
  if (!call_.states.empty() && !is_one_of(job.state, call_.states)) return false;
  if (!call_.user.empty() && call_.user != job.user && !names_organisation_of(call_.user, job.user)) return false;
  if (!call_.name.empty() && call_.name != job.name) return false;
  if (job.submitted < call_.from || (call_.until.known() && job.submitted >= call_.until)) return false;
  return call_.search.empty() || has_part(job.name, call_.search) ||
         has_part(format_job(job.origin, job.id), call_.search);
}

void JobSelection::offer(const SiteName& origin, const JobRecord& job, std::string_view state,
                         std::function<JobView()> view) {
  if (matches({origin, job.id, job.request->name, job.request->user, state, job.submitted}))
    rows_.push_back({urgency_of(state), job.submitted, std::move(view)});
}

void JobSelection::offer(const RunRecord& guest, std::string_view state, std::function<JobView()> view) {
  const auto user = guest.request->user + "@" + guest.origin.value;
  if (matches({guest.origin, guest.key.job, guest.request->name, user, state, guest.accepted_at}))
    rows_.push_back({urgency_of(state), guest.accepted_at, std::move(view)});
}

void JobSelection::offer(JobView job) {
  if (!matches({job.origin, job.id, job.name, job.user, job.state, job.submitted})) return;
  rows_.push_back({urgency_of(job.state), job.submitted, {}});
  rows_.back().view = [made = std::move(job)] { return made; };
}

JobList JobSelection::page() {
  const auto key = [&](const Row& row) {
    return std::pair(call_.order == JobOrder::attention ? row.urgency : 0, row.submitted);
  };
  const auto before = [&](const Row& a, const Row& b) { return key(a) < key(b); };
  if (call_.order != JobOrder::number && !std::is_sorted(rows_.begin(), rows_.end(), before))
    std::stable_sort(rows_.begin(), rows_.end(), before);
  const bool is_falling = call_.order == JobOrder::newest || call_.order == JobOrder::attention;
  JobList list{.total = rows_.size()};
  for (auto at = call_.offset; at < rows_.size() && list.jobs.size() < call_.limit; ++at)
    list.jobs.push_back(rows_[is_falling ? rows_.size() - 1 - at : at].view());
  return list;
}

}  // namespace hansa
