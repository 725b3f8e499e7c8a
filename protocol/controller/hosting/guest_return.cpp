#include "protocol/controller/hosting/guest_return.hpp"

#include <vector>

#include "protocol/market/admission.hpp"

namespace hansa {

void return_waiting_guests(Now now, const SiteName& self, Host& host, Effects& out) {
  std::vector<RunKey> waiting;
  for (const auto& [key, run] : host.runs()) {
    if (run.record.origin != self && !Host::occupies(run)) waiting.push_back(key);
  }
  for (const auto& key : waiting) host.give_back(now, key, ReturnReason::drained, ReasonCode::site_draining, out);
}

void return_stuck_guests(Now now, const SiteName& self, const std::string& problem, Host& host, Planner& planner,
                         Effects& out) {
  std::vector<RunKey> stuck;
  for (const auto& [key, run] : host.runs()) {
    const auto state = run.record.state;
    const bool unstarted = state == RunState::accepted || state == RunState::confirmed;
    if (!unstarted || run.record.origin == self) continue;
    const auto& request = *run.record.request;
    if (problem.empty() && (!request.wishes.rental.empty() || planner.estimate(request, now.instant))) continue;
    stuck.push_back(key);
  }
  for (const auto& key : stuck) {
    const auto limit = against_limits(planner.pools(), host.find(key)->record.request->resources);
    const auto why = problem.empty() ? limit.value_or(ReasonCode::no_pool_fits) : said(problem);
    host.give_back(now, key, ReturnReason::drained, why, out);
  }
}

}  // namespace hansa
