#include "protocol/controller/api/guest_runs.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "messages/access.hpp"
#include "messages/jobs.hpp"
#include "protocol/controller/api/job_lookup.hpp"

namespace hansa {

bool has_ended_here(const RunRecord& run) {
  return run.state == RunState::finished || (run.state == RunState::returned && run.outcome->started.known());
}

bool is_shown(const Host& host, const RunRecord& run) {
  if (run.state <= RunState::started) return true;
  const auto next = host.runs().upper_bound(run.key);
  return has_ended_here(run) && (next == host.runs().end() || next->first.job != run.key.job);
}

std::vector<const Host::Run*> shown_runs_of(const Host& host, const JobName& name) {
  std::vector<const Host::Run*> found;
  for_runs_numbered(host.runs(), name, [&](const Host::Run& run) {
    const auto& record = run.record;
    if (site_in_job_name(record.origin, record.key.job.store) == name.site && is_shown(host, record))
      found.push_back(&run);
  });
  return found;
}

Error only_operators_cancel_guests(const ActOnJob& call) {
  Reason why(ReasonCode::operators_only, {{"act", "cancel a guest here"}});
  why.add(quoting({ReasonCode::job_elsewhere, {{"job", text_of(call.job)}, {"site", call.job.site.value}}}, "next",
                  {ReasonCode::act_there, {{"act", "cancel"}}}));
  return refusal(std::move(why));
}

Reason cancelled_by_operator(const SiteName& self, const ActOnJob& call) {
  Reason why(ReasonCode::cancelled_by_operator, {{"site", self.value}});
  if (!call.reason.empty()) why.values.emplace_back("why", call.reason);
  return why;
}

bool cancels_guest(const SiteName& self, const Caller& caller, const ActOnJob& call, const Host& host) {
  if (call.act != JobAct::cancel || call.job.site == self) return false;
  const auto runs = shown_runs_of(host, call.job);
  return !runs.empty() && sees_guest(caller, call.job.site, *runs.front()->record.request);
}

ApiReply cancel_guest(Now now, const SiteName& self, const Caller& caller, const ActOnJob& call, const JobViews& views,
                      Host& host, Effects& out) {
  if (!caller.is_operator) return only_operators_cancel_guests(call);
  const auto runs = shown_runs_of(host, call.job);
  const auto has_ended = [](const Host::Run* run) { return has_ended_here(run->record); };
  if (call.states.empty() && std::all_of(runs.begin(), runs.end(), has_ended)) {
    const auto completed = [](const Host::Run* run) { return run->record.outcome->state == FinalState::completed; };
    const auto worst = std::find_if_not(runs.begin(), runs.end() - 1, completed);
    const auto state = to_word((*worst)->record.outcome->state);
    return refusal({ReasonCode::job_ended, {{"job", text_of(call.job)}, {"state", state}}});
  }
  const auto why = cancelled_by_operator(self, call);
  for (const auto* run : runs) {
    if (call.states.empty() || is_one_of(views.state_of(*run), call.states))
      host.cancel(now, run->record.key, why, out);
  }
  return ApiAnswer{Acknowledged{}};
}

}  // namespace hansa
