#include "protocol/controller/api/passed_runs.hpp"

#include <algorithm>

#include "hansa/types/job_matching.hpp"
#include "hansa/types/job_rights.hpp"
#include "messages/jobs.hpp"
#include "protocol/centre/centre.hpp"
#include "protocol/controller/api/guest_runs.hpp"

namespace hansa {
namespace {

bool is_listed(const Transit& transit, const Caller& caller, const Passage& passage) {
  if (!sees_guest(caller, passage.origin, *passage.request)) return false;
  const auto next = transit.passages().upper_bound(passage.run);
  const bool is_last = next == transit.passages().end() || next->first.job != passage.run.job;
  return !passage.is_over() || (passage.state == PassageState::finished && is_last);
}

JobView view_of_passage(const Centre& centre, const Passage& passage) {
  const auto& request = *passage.request;
  JobView view{.id = passage.run.job,
               .id_text = format_job(passage.origin, passage.run.job),
               .name = request.name,
               .user = request.user + "@" + passage.origin.value,
               .origin = passage.origin,
               .host = passage.host,
               .host_is_final = passage.state >= PassageState::started,
               .where = passage.pool,
               .resources = describe(request.resources),
               .time_limit = request.resources.time_limit,
               .epoch = passage.run.epoch.value,
               .submitted = passage.awarded_at,
               .request = without_home(passage.request)};
  view.started = passage.started_at;
  if (passage.is_over()) {
    view.outcome = *passage.outcome;
    view.state = to_word(view.outcome->state);
    view.reason = view.outcome->reason.why();
    view.started = view.outcome->started;
    view.ended = view.outcome->ended;
    view.outputs_home = passage.is_answered && !passage.outputs_kept;
  } else if (passage.is_cancelled()) {
    view.state = "COMPLETING";
    view.reason = ReasonCode::cancelling;
  } else if (!centre.neighbours().hears_of(passage.host)) {
    view.state = "UNKNOWN";
    view.reason = {ReasonCode::awaiting_host, {{"site", passage.host.value}}};
  } else {
    view.state = view.host_is_final ? "RUNNING" : "PENDING";
  }
  return view;
}

}  // namespace

std::vector<JobView> passed_runs(const Centre& centre, const Caller& caller, bool with_ended) {
  std::vector<JobView> views;
  for (const auto& [run, passage] : centre.transit().passages()) {
    if ((with_ended || !passage.is_over()) && is_listed(centre.transit(), caller, passage))
      views.push_back(view_of_passage(centre, passage));
  }
  return views;
}

std::vector<JobView> passed_runs_of(const Centre& centre, const Caller& caller, const JobName& name) {
  std::vector<JobView> views;
  for_runs_numbered(centre.transit().passages(), name, [&](const Passage& passage) {
    if (site_in_job_name(passage.origin, passage.run.job.store) == name.site &&
        is_listed(centre.transit(), caller, passage))
      views.push_back(view_of_passage(centre, passage));
  });
  return views;
}

std::optional<ApiReply> cancel_passed_runs(Now now, const SiteName& self, const Caller& caller, const ActOnJob& call,
                                           Centre& centre, Effects& out) {
  const auto runs = call.act == JobAct::cancel ? passed_runs_of(centre, caller, call.job) : std::vector<JobView>();
  if (runs.empty()) return std::nullopt;
  if (!caller.is_operator) return only_operators_cancel_guests(call);
  if (call.states.empty() && std::ranges::all_of(runs, [](const JobView& run) { return run.outcome.has_value(); }))
    return refusal({ReasonCode::job_ended, {{"job", text_of(call.job)}, {"state", runs.front().state}}});
  for (const auto& run : runs) {
    if (call.states.empty() || is_one_of(run.state, call.states))
      centre.transit().cancel(now, {.job = run.id, .epoch = {run.epoch}}, cancelled_by_operator(self, call), out);
  }
  return ApiAnswer{Acknowledged{}};
}

}  // namespace hansa
